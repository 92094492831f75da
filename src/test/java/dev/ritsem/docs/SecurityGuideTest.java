package dev.ritsem.docs;

import static org.assertj.core.api.Assertions.assertThat;

import akka.Done;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import dev.ritsem.client.Connector;
import dev.ritsem.client.ProducerResult;
import dev.ritsem.client.ProducerSettings;
import dev.ritsem.client.SecuredNode;
import dev.ritsem.client.SendProducer;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The TLS and SASL snippets of docs/guides/develop/add-the-library.md. */
@Tag("pre-merge")
@Timeout(120)
class SecurityGuideTest {
  @TempDir private static Path directory;
  private static ActorSystem<Void> system;
  private static SecuredNode node;

  @BeforeAll
  static void start() throws Exception {
    system = ActorSystem.create(Behaviors.empty(), "shop");
    node = new SecuredNode(directory);
  }

  @AfterAll
  static void stop() throws Exception {
    node.close();
    system.terminate();
    system.getWhenTerminated().toCompletableFuture().get(60, TimeUnit.SECONDS);
  }

  @Test
  void thePropertiesOfKafkasClients() throws Exception {
    node.changeScramPassword(SecuredNode.PASSWORD);
    String servers = node.saslSslServers();
    Path authorities = node.authorities();
    String login =
        "org.apache.kafka.common.security.scram.ScramLoginModule required"
            + " username=\"%s\" password=\"%s\";"
                .formatted(SecuredNode.USERNAME, SecuredNode.PASSWORD);

    Map<String, String> properties = new HashMap<>();
    properties.put("bootstrap.servers", servers);
    properties.put("security.protocol", "SASL_SSL");
    properties.put("ssl.truststore.type", "PEM");
    properties.put("ssl.truststore.location", authorities.toString());
    properties.put("sasl.mechanism", "SCRAM-SHA-256");
    properties.put("sasl.jaas.config", login);
    ProducerSettings<String, String> producerSettings =
        ProducerSettings.create(properties, new StringSerializer(), new StringSerializer());

    assertWrites(producerSettings, "invoices");
  }

  @Test
  void tlsAndAPassword() throws Exception {
    String servers = node.saslSslServers();
    SSLContext sslContext = node.trusting();
    String password = SecuredNode.PASSWORD;

    ProducerSettings<String, String> producerSettings =
        ProducerSettings.create(new StringSerializer(), new StringSerializer())
            .withConnector(Connector.tls(servers, sslContext, "billing", password));

    assertWrites(producerSettings, "reminders");
  }

  private static void assertWrites(ProducerSettings<String, String> settings, String topic)
      throws Exception {
    SendProducer<String, String> producer = SendProducer.create(settings, system);
    ProducerResult<String, String, Done> sent =
        producer
            .send(new ProducerRecord<>(topic, "first"))
            .toCompletableFuture()
            .get(60, TimeUnit.SECONDS);
    assertThat(sent.offset()).isEqualTo(0);
    producer.closeAsync().toCompletableFuture().get(60, TimeUnit.SECONDS);
  }
}
