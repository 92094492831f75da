package dev.ritsem.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.time.SystemClock;
import dev.ritsem.testkit.ClusterPlan;
import dev.ritsem.testkit.RitsemCluster;
import dev.ritsem.wire.calls.BalancerCommand;
import dev.ritsem.wire.calls.BalancerCommand.Command;
import dev.ritsem.wire.calls.RitsemCalls;
import dev.ritsem.wire.transport.BlockingBrokerConnection;
import dev.ritsem.wire.transport.BrokerAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.EnvelopeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The balancer in a cluster with clients. Node 4 is new: it has no replica. */
@Tag("pre-merge")
class BalancedClusterTest {
  private static final String TOPIC = "rides";
  private static final int PARTITIONS = 200;
  private static final int RECORD_BYTES = 5_000;
  private static final Duration LIMIT = Duration.ofMinutes(3);

  /** One step of the clock, which goes faster than the machine's; shorter than a lease. */
  private static final Duration STEP = Duration.ofMillis(200);

  private static final int STEP_REAL_MS = 40;

  private RitsemCluster cluster;
  private Admin admin;
  private KafkaProducer<byte[], byte[]> producer;
  private final List<Future<RecordMetadata>> sent = new ArrayList<>();

  @BeforeEach
  void threeNodesHaveUnevenPartitions() throws Exception {
    cluster =
        RitsemCluster.start(
            ClusterPlan.of(4)
                .withManualClock()
                .with("broker.rack", "")
                .with("ritsem.cluster.profile", "safe"));
    Properties settings = new Properties();
    settings.put("bootstrap.servers", cluster.bootstrapServers());
    admin = Admin.create(settings);
    producer = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
    Map<Integer, List<Integer>> replicas = new HashMap<>();
    IntStream.range(0, PARTITIONS)
        .forEach(i -> replicas.put(i, i % 4 == 0 ? List.of(2, 3) : List.of(1, 2 + i % 2)));
    admin.createTopics(List.of(new NewTopic(TOPIC, replicas))).all().get(30, TimeUnit.SECONDS);
    produce();
  }

  @AfterEach
  void close() {
    producer.close(Duration.ofSeconds(5));
    admin.close(Duration.ofSeconds(5));
    cluster.close();
  }

  @Test
  void aNewNodeGetsItsShareWhileClientsWork() throws Exception {
    await(() -> replicas(4) >= 90 && !isMoving());
    assertThat(replicas(4)).isBetween(90, 110);

    startBalancer();
    await(
        () -> replicas().values().stream().allMatch(one -> one >= 90 && one <= 110) && !isMoving());
    for (Future<RecordMetadata> one : sent) {
      assertThat(one.get(30, TimeUnit.SECONDS).hasOffset()).isTrue();
    }
  }

  @Test
  @Tag("nightly")
  void aMoveEndsWhenItsTargetIsKilled() throws Exception {
    limit("1");
    await(this::isMoving);
    cluster.killNode(4);
    await(() -> !isMoving());

    assertThat(partitions())
        .allSatisfy(
            one -> assertThat(one.replicas()).extracting(Node::id).doesNotContain(4).hasSize(2));
  }

  private void limit(String bytesPerSecond) throws Exception {
    admin
        .incrementalAlterConfigs(
            Map.of(
                new ConfigResource(ConfigResource.Type.BROKER, ""),
                List.of(
                    new AlterConfigOp(
                        new ConfigEntry("ritsem.balance.bytes.per.second", bytesPerSecond),
                        AlterConfigOp.OpType.SET))))
        .all()
        .get(30, TimeUnit.SECONDS);
  }

  private void produce() {
    for (int partition = 0; partition < PARTITIONS; partition++) {
      sent.add(producer.send(new ProducerRecord<>(TOPIC, partition, null, new byte[RECORD_BYTES])));
    }
  }

  private void startBalancer() {
    BrokerAddress node = BrokerAddress.parseList(cluster.bootstrapServers()).get(0);
    BlockingBrokerConnection connection =
        new BlockingBrokerConnection(
            node,
            new BlockingBrokerConnection.Limits("test", 30_000, 30_000, 1 << 20),
            SystemClock.INSTANCE);
    try {
      ApiMessage start =
          RitsemCalls.CONTROL_BALANCER.request(new BalancerCommand(Command.START, List.of()));
      RitsemCalls.CONTROL_BALANCER.result(
          (EnvelopeResponseData) connection.exchange(ApiKeys.ENVELOPE, start, (short) 0));
    } finally {
      connection.close();
    }
  }

  /** Lets time pass until something is so. */
  private void await(BooleanSupplier condition) throws Exception {
    long end = System.nanoTime() + LIMIT.toNanos();
    for (int i = 0; i % 10 > 0 || !condition.getAsBoolean(); i++) {
      assertThat(System.nanoTime()).as("%s", replicas()).isLessThan(end);
      cluster.clock().advance(STEP);
      if (i % 50 == 0) {
        produce();
      }
      TimeUnit.MILLISECONDS.sleep(STEP_REAL_MS);
    }
  }

  private int replicas(int node) {
    return replicas().getOrDefault(node, 0);
  }

  private Map<Integer, Integer> replicas() {
    Map<Integer, Integer> counts = new HashMap<>();
    partitions().stream()
        .flatMap(one -> one.isr().stream())
        .map(Node::id)
        .forEach(node -> counts.merge(node, 1, Integer::sum));
    return counts;
  }

  private boolean isMoving() {
    return partitions().stream().anyMatch(one -> one.replicas().size() != 2);
  }

  private List<TopicPartitionInfo> partitions() {
    try {
      return Objects.requireNonNull(
              admin
                  .describeTopics(List.of(TOPIC))
                  .allTopicNames()
                  .get(30, TimeUnit.SECONDS)
                  .get(TOPIC))
          .partitions();
    } catch (Exception e) {
      throw new AssertionError(e);
    }
  }
}
