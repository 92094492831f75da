package shop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import akka.actor.ActorSystem;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.common.errors.RecordDeserializationException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.serialization.LongDeserializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Test;

/** The client alone, with TLS and SCRAM, against the node that ApplicationsIT has started. */
class ClientTest {
  @Test
  void ordersAreShippedAndErrorsHaveKafkasTypes() throws Exception {
    ActorSystem system = ActorSystem.create();
    try {
      Orders orders = new Orders(system, connection());
      assertEquals("delete", orders.createTopics());
      orders.placeAndShip();

      assertEquals(Orders.CODECS, orders.shipped(new StringDeserializer()));
      assertEquals(Orders.CODECS.size(), orders.count());
      assertInstanceOf(
          TopicExistsException.class,
          assertThrows(ExecutionException.class, orders::createTopics).getCause());
      assertInstanceOf(
          RecordDeserializationException.class,
          assertThrows(ExecutionException.class, () -> orders.shipped(new LongDeserializer()))
              .getCause());
    } finally {
      system.terminate();
    }
  }

  static Map<String, String> connection() throws Exception {
    Properties file = new Properties();
    try (Reader in = Files.newBufferedReader(Path.of(System.getProperty("connection")))) {
      file.load(in);
    }
    Map<String, String> properties = new HashMap<>();
    file.stringPropertyNames().forEach(name -> properties.put(name, file.getProperty(name)));
    return properties;
  }
}
