package dev.ritsem.client;

import akka.actor.ActorSystem;
import akka.event.Logging;
import akka.stream.javadsl.Source;
import dev.ritsem.client.internal.transport.InProcessConnector;
import dev.ritsem.client.internal.transport.TcpConnector;
import dev.ritsem.client.internal.transport.TransportConnector;
import dev.ritsem.node.RitsemNode;
import dev.ritsem.testkit.ClusterPlan;
import dev.ritsem.testkit.RitsemCluster;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * The brokers for tests of the streams API: one in memory and a real node, both reachable by TCP
 * and in-process, and an actor system for the streams.
 */
final class StreamsTestCluster {
  private static final long WAIT_SECONDS = 60;

  /** A broker and the way to it. */
  enum Way {
    FAKE_TCP,
    FAKE_IN_PROCESS,
    NODE_TCP,
    NODE_IN_PROCESS;

    boolean isFake() {
      return this == FAKE_TCP || this == FAKE_IN_PROCESS;
    }
  }

  private final FakeBroker fake;
  private final RitsemCluster cluster;
  private final AtomicInteger topics = new AtomicInteger();

  StreamsTestCluster() throws IOException {
    fake = new FakeBroker();
    cluster = RitsemCluster.start(ClusterPlan.of(1).with("auto.create.topics.enable", "false"));
    // Streams fail here on purpose.
    system().eventStream().setLogLevel(Logging.levelFor("off").get().asInt());
  }

  ActorSystem system() {
    return cluster.system().classicSystem();
  }

  RitsemNode node() {
    return cluster.runningNodes().get(0);
  }

  static <T> T get(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(WAIT_SECONDS, TimeUnit.SECONDS);
  }

  /** A new topic at the broker of this way. */
  String createTopic(Way way, int partitions) throws Exception {
    String name = "t" + topics.incrementAndGet();
    if (way.isFake()) {
      synchronized (fake.cluster()) {
        fake.cluster().createTopic(name, partitions);
      }
    } else {
      try (Admin admin = admin(way)) {
        get(admin.createTopic(new NewTopic(name, partitions, (short) 1)));
      }
    }
    return name;
  }

  /** The offset that the group has committed; -1 if it has none. */
  static long committed(Map<TopicPartition, OffsetAndMetadata> offsets, TopicPartition partition) {
    OffsetAndMetadata found = offsets.get(partition);
    return found == null ? -1 : found.offset();
  }

  Admin admin(Way way) {
    return Admin.create(AdminSettings.create().withConnector(connector(way)), cluster.system());
  }

  TransportConnector connector(Way way) {
    return switch (way) {
      case FAKE_TCP -> TcpConnector.plaintext(fake.servers());
      case FAKE_IN_PROCESS -> new InProcessConnector(fake);
      case NODE_TCP -> TcpConnector.plaintext(cluster.bootstrapServers());
      case NODE_IN_PROCESS -> (TransportConnector) cluster.inProcess();
    };
  }

  ProducerSettings<String, String> producing(Way way) {
    return ProducerSettings.create(new StringSerializer(), new StringSerializer())
        .withConnector(connector(way));
  }

  ConsumerSettings<String, String> consuming(Way way) {
    return ConsumerSettings.create(new StringDeserializer(), new StringDeserializer())
        .withConnector(connector(way));
  }

  /** A member of the group that starts at the earliest offset. */
  ConsumerSettings<String, String> member(Way way, String group) {
    return consuming(way).withGroupId(group).withAutoOffsetReset("earliest");
  }

  /**
   * Writes the same number of records to each partition: {@code p:i} is record i of partition p.
   */
  void produceEach(Way way, String topic, int partitions, int each, String padding)
      throws Exception {
    get(
        Source.range(0, partitions * each - 1)
            .map(i ->
                new ProducerRecord<>(
                    topic, i % partitions, "k", i % partitions + ":" + i / partitions + padding))
            .runWith(Producer.sink(producing(way)), cluster.system()));
  }

  /** The values that {@link #produceEach} wrote to a partition. */
  static List<String> valuesOf(int partition, int first, int count) {
    return IntStream.range(first, first + count).mapToObj(i -> partition + ":" + i).toList();
  }

  /** Stops everything. */
  void close() throws IOException {
    fake.close();
    cluster.close();
  }
}
