package dev.ritsem.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.testkit.RitsemCluster;
import dev.ritsem.testkit.RitsemTest;
import dev.ritsem.testkit.TestTopic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A share group of Kafka's own clients on three nodes whose leaders are killed. */
@Tag("pre-merge")
@Timeout(300)
class ShareGroupFailoverTest {
  private static final int RECORDS = 600;
  private static final long LIMIT_NANOS = TimeUnit.SECONDS.toNanos(200);

  private final Set<String> confirmed = new HashSet<>();

  /**
   * Acknowledged without a response, or with an error. The group may have stored the
   * acknowledgement all the same, so these records may come again or not.
   */
  private final Set<String> unclear = new HashSet<>();

  @Test
  @RitsemTest(nodes = 3)
  void noConfirmedRecordComesAgainAndNoneIsLost(RitsemCluster cluster, @TestTopic String topic)
      throws Exception {
    String servers = cluster.bootstrapServers();
    startAtTheBeginning(servers);
    produce(servers, topic, 0, RECORDS);
    try (KafkaShareConsumer<String, String> one = consumer(servers);
        KafkaShareConsumer<String, String> two = consumer(servers)) {
      one.subscribe(List.of(topic));
      two.subscribe(List.of(topic));
      consume(List.of(one, two), RECORDS / 3);

      int killed = cluster.killLeader(topic, 0);
      consume(List.of(one, two), 2 * RECORDS / 3);

      cluster.startNode(killed);
      for (int i = 0; i < 3; i++) {
        // One of them coordinates the group, another one has its state.
        int next = cluster.runningNodes().get(i).nodeId();
        cluster.stopNode(next);
        cluster.startNode(next);
      }
      consume(List.of(one, two), RECORDS);
    }
    // New members have nothing in their buffers from the time before a failover.
    produce(servers, topic, RECORDS, RECORDS + 10);
    try (KafkaShareConsumer<String, String> consumer = consumer(servers)) {
      consumer.subscribe(List.of(topic));
      List<String> later =
          IntStream.range(RECORDS, RECORDS + 10).mapToObj(String::valueOf).toList();
      Set<String> read = new HashSet<>();
      long end = System.nanoTime() + LIMIT_NANOS;
      while (!read.containsAll(later) && System.nanoTime() < end) {
        consumer.poll(Duration.ofMillis(100)).forEach(record -> read.add(record.value()));
        assertThat(read).as("confirmed records come again").doesNotContainAnyElementsOf(confirmed);
      }
      assertThat(read).containsAll(later);
    }
  }

  private void consume(List<KafkaShareConsumer<String, String>> consumers, int upTo) {
    long end = System.nanoTime() + LIMIT_NANOS;
    while (acknowledged().size() < upTo && System.nanoTime() < end) {
      for (KafkaShareConsumer<String, String> consumer : consumers) {
        List<String> values = new ArrayList<>();
        for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofMillis(100))) {
          values.add(record.value());
          consumer.acknowledge(record, AcknowledgeType.ACCEPT);
        }
        Map<TopicIdPartition, Optional<KafkaException>> results = consumer.commitSync();
        if (!results.isEmpty() && results.values().stream().allMatch(Optional::isEmpty)) {
          confirmed.addAll(values);
        } else {
          unclear.addAll(values);
        }
      }
    }
    assertThat(acknowledged()).hasSizeGreaterThanOrEqualTo(upTo);
  }

  private Set<String> acknowledged() {
    Set<String> all = new HashSet<>(confirmed);
    all.addAll(unclear);
    return all;
  }

  private static void startAtTheBeginning(String servers) throws Exception {
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", servers))) {
      admin
          .incrementalAlterConfigs(
              Map.of(
                  new ConfigResource(ConfigResource.Type.GROUP, "workers"),
                  List.of(
                      new AlterConfigOp(
                          new ConfigEntry("share.auto.offset.reset", "earliest"),
                          AlterConfigOp.OpType.SET),
                      new AlterConfigOp(
                          new ConfigEntry("share.record.lock.duration.ms", "15000"),
                          AlterConfigOp.OpType.SET))))
          .all()
          .get();
    }
  }

  private static void produce(String servers, String topic, int from, int to) {
    try (KafkaProducer<String, String> producer =
        new KafkaProducer<>(
            Map.of("bootstrap.servers", servers), new StringSerializer(), new StringSerializer())) {
      for (int value = from; value < to; value++) {
        var _ = producer.send(new ProducerRecord<>(topic, String.valueOf(value)));
        if (value % 50 == 0) {
          producer.flush();
        }
      }
    }
  }

  private static KafkaShareConsumer<String, String> consumer(String servers) {
    return new KafkaShareConsumer<>(
        Map.of(
            "bootstrap.servers",
            servers,
            "group.id",
            "workers",
            "share.acknowledgement.mode",
            "explicit",
            "max.poll.records",
            "20"),
        new StringDeserializer(),
        new StringDeserializer());
  }
}
