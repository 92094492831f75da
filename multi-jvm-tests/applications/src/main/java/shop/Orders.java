package shop;

import akka.actor.ClassicActorSystemProvider;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import dev.ritsem.client.Admin;
import dev.ritsem.client.Consumer;
import dev.ritsem.client.ConsumerSettings;
import dev.ritsem.client.Producer;
import dev.ritsem.client.ProducerEnvelope;
import dev.ritsem.client.ProducerSettings;
import dev.ritsem.client.Subscriptions;
import dev.ritsem.client.Transactional;
import dev.ritsem.client.state.State;
import dev.ritsem.client.state.StateSettings;
import dev.ritsem.client.state.StatefulApplication;
import dev.ritsem.client.state.Topic;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.Deserializer;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** What applications do with the client: administer, produce, consume, and copy in transactions. */
public final class Orders {
  /** One order for each codec. */
  public static final List<String> CODECS = List.of("none", "gzip", "snappy", "lz4", "zstd");

  private final ClassicActorSystemProvider system;
  private final Map<String, String> connection;
  private final String placed = "placed-" + UUID.randomUUID();
  private final String shipped = "shipped-" + UUID.randomUUID();

  public Orders(ClassicActorSystemProvider system, Map<String, String> connection) {
    this.system = system;
    this.connection = connection;
  }

  /** Creates the topics, and returns their cleanup policy. */
  public String createTopics() throws Exception {
    try (Admin admin = Admin.create(connection, system)) {
      await(admin.createTopic(new NewTopic(placed, 1, (short) 1)));
      await(admin.createTopic(new NewTopic(shipped, 1, (short) 1)));
      ConfigResource topic = new ConfigResource(ConfigResource.Type.TOPIC, placed);
      return await(admin.describeConfig(topic)).get("cleanup.policy").value();
    }
  }

  public void placeAndShip() throws Exception {
    for (String codec : CODECS) {
      await(
          Source.single(new ProducerRecord<String, String>(placed, codec))
              .runWith(Producer.sink(producer().withProperty("compression.type", codec)), system));
    }
    var shipping =
        Transactional.source(
                consumer(new StringDeserializer()).withGroupId(placed),
                Subscriptions.topics(placed))
            .take(CODECS.size())
            .map(order ->
                ProducerEnvelope.single(
                    new ProducerRecord<String, String>(shipped, order.record().value()),
                    order.committableOffset()));
    await(shipping.runWith(Transactional.sink(producer(), placed), system));
  }

  public <V> List<V> shipped(Deserializer<V> values) throws Exception {
    return await(
        Consumer.plainSource(consumer(values), Subscriptions.topics(shipped))
            .take(CODECS.size())
            .map(ConsumerRecord::value)
            .runWith(Sink.seq(), system));
  }

  /** Counts the orders with a stateful application. */
  public long count() throws Exception {
    var orders = new Topic<>(placed, Serdes.String(), Serdes.String());
    var count = State.json("count", Long.class);
    var counts = Topic.json(placed + "-counts", Long.class);
    var counter =
        StatefulApplication.start(
            StateSettings.create("count-" + placed, connection),
            app ->
                app.add(
                    app.source(orders)
                        .map(order -> order.withKey("all"))
                        .via(app.repartition("all", orders.keys(), orders.values()))
                        .via(app.aggregate(count, () -> 0L, (sum, order) -> sum + 1))
                        .to(app.sink(counts))),
            system);
    try {
      return await(
              Consumer.plainSource(
                      consumer(counts.values().deserializer()), Subscriptions.topics(counts.name()))
                  .take(CODECS.size())
                  .runWith(Sink.last(), system))
          .value();
    } finally {
      await(counter.shutdown());
    }
  }

  private ProducerSettings<String, String> producer() {
    return ProducerSettings.create(connection, new StringSerializer(), new StringSerializer());
  }

  private <V> ConsumerSettings<String, V> consumer(Deserializer<V> values) {
    return ConsumerSettings.create(connection, new StringDeserializer(), values)
        .withProperty("enable.auto.commit", "false")
        .withProperty("isolation.level", "read_committed")
        .withAutoOffsetReset("earliest");
  }

  private static <T> T await(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(1, TimeUnit.MINUTES);
  }
}
