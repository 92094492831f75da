package dev.ritsem.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.testing.Background;
import dev.ritsem.testing.Patience;
import dev.ritsem.testkit.RitsemCluster;
import dev.ritsem.testkit.RitsemTest;
import dev.ritsem.testkit.TestTopic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Transactions over partitions of three nodes in this JVM, with Kafka's own client: markers and
 * questions go between the nodes.
 */
@Tag("pre-merge")
@RitsemTest(
    nodes = 3,
    settings = {
      "min.insync.replicas=2",
      "offsets.topic.num.partitions=3",
      "transaction.state.log.num.partitions=3"
    })
@Timeout(600)
class ClusteredTransactionsTest {
  private static final String GROUP = "payers";
  private static final int PARTITIONS = 3;
  private static final long LIMIT_S = 120;

  private RitsemCluster cluster;
  private String topic;

  @BeforeEach
  void open(RitsemCluster all, @TestTopic(partitions = PARTITIONS) String created) {
    cluster = all;
    topic = created;
  }

  @Test
  void transactionsGoOnWhenTheNodeOfTheirCoordinatorStops() throws Exception {
    List<String> committed = new ArrayList<>();
    try (Admin admin = admin()) {
      committed.addAll(transactions("payer", 0, 20));
      int coordinator =
          Objects.requireNonNull(
                  admin
                      .describeTransactions(List.of("payer"))
                      .all()
                      .get(LIMIT_S, TimeUnit.SECONDS)
                      .get("payer"))
              .coordinatorId();

      CompletableFuture<?> stopping = Background.run(() -> cluster.stopNode(coordinator));
      committed.addAll(transactions("payer", 20, 40));
      stopping.get(LIMIT_S, TimeUnit.SECONDS);
      committed.addAll(transactions("payer", 40, 60));

      assertThat(read(committed.size())).containsExactlyInAnyOrderElementsOf(committed);
      // The markers are written after the producer has its response.
      Patience.await(
          "nothing stays open",
          () ->
              ends(admin, IsolationLevel.READ_COMMITTED)
                  .equals(ends(admin, IsolationLevel.READ_UNCOMMITTED)));
      assertThat(
              admin
                  .listConsumerGroupOffsets(GROUP)
                  .partitionsToOffsetAndMetadata()
                  .get(LIMIT_S, TimeUnit.SECONDS))
          .containsEntry(new TopicPartition(topic, 0), new OffsetAndMetadata(59));
    }
  }

  /** Runs some transactions and aborts every fourth; returns the committed records. */
  private List<String> transactions(String id, int from, int until) {
    List<String> committed = new ArrayList<>();
    try (KafkaProducer<String, String> producer =
            new KafkaProducer<>(
                Map.of(
                    "bootstrap.servers",
                    cluster.bootstrapServers(),
                    "transactional.id",
                    id,
                    "max.block.ms",
                    Long.toString(TimeUnit.SECONDS.toMillis(LIMIT_S))),
                new StringSerializer(),
                new StringSerializer());
        KafkaConsumer<String, String> nobody =
            new KafkaConsumer<>(
                Map.of("bootstrap.servers", cluster.bootstrapServers(), "group.id", GROUP),
                new StringDeserializer(),
                new StringDeserializer())) {
      ConsumerGroupMetadata group = nobody.groupMetadata();
      producer.initTransactions();
      for (int number = from; number < until; number++) {
        List<String> values = new ArrayList<>();
        for (int partition = 0; partition < PARTITIONS; partition++) {
          values.add(number + "/" + partition);
        }
        while (!run(producer, group, values, number)) {
          // The transaction was aborted: repeat it.
        }
        if (number % 4 != 3) {
          committed.addAll(values);
        }
      }
    }
    return committed;
  }

  /** Whether the transaction ended as it should; if not, it was aborted. */
  private boolean run(
      KafkaProducer<String, String> producer,
      ConsumerGroupMetadata group,
      List<String> values,
      int number) {
    producer.beginTransaction();
    try {
      for (int partition = 0; partition < PARTITIONS; partition++) {
        var _ = producer.send(new ProducerRecord<>(topic, partition, "k", values.get(partition)));
      }
      producer.flush();
      producer.sendOffsetsToTransaction(
          Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(number + 1)), group);
      if (number % 4 == 3) {
        producer.abortTransaction();
      } else {
        producer.commitTransaction();
      }
      return true;
    } catch (KafkaException failed) {
      producer.abortTransaction();
      return false;
    }
  }

  private Map<TopicPartition, Long> ends(Admin admin, IsolationLevel isolation) throws Exception {
    Map<TopicPartition, Long> ends = new HashMap<>();
    var results =
        admin
            .listOffsets(
                partitions().stream()
                    .collect(Collectors.toMap(one -> one, one -> OffsetSpec.latest())),
                new ListOffsetsOptions(isolation))
            .all()
            .get(LIMIT_S, TimeUnit.SECONDS);
    results.forEach((partition, end) -> ends.put(partition, end.offset()));
    return ends;
  }

  private List<String> read(int count) {
    List<String> values = new ArrayList<>();
    try (KafkaConsumer<String, String> consumer =
        new KafkaConsumer<>(
            Map.of(
                "bootstrap.servers",
                cluster.bootstrapServers(),
                "isolation.level",
                "read_committed"),
            new StringDeserializer(),
            new StringDeserializer())) {
      consumer.assign(partitions());
      consumer.seekToBeginning(partitions());
      while (values.size() < count) {
        consumer.poll(Duration.ofMillis(200)).forEach(record -> values.add(record.value()));
      }
      consumer.poll(Duration.ofMillis(200)).forEach(record -> values.add(record.value()));
    }
    return values;
  }

  private List<TopicPartition> partitions() {
    return IntStream.range(0, PARTITIONS).mapToObj(i -> new TopicPartition(topic, i)).toList();
  }

  private Admin admin() {
    return Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()));
  }
}
