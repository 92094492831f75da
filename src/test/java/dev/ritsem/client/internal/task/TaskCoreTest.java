package dev.ritsem.client.internal.task;

import static dev.ritsem.client.internal.task.SteppedTask.TIMER_MS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.client.admin.OffsetQuery;
import dev.ritsem.client.internal.state.ApplicationTopics;
import dev.ritsem.client.internal.time.Activity;
import dev.ritsem.client.internal.time.GraphSegment;
import dev.ritsem.client.internal.time.RepartitionHeaders;
import dev.ritsem.testkit.RitsemCluster;
import dev.ritsem.testkit.RitsemTest;
import dev.ritsem.wire.record.RecordHeader;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("pre-merge")
@RitsemTest(settings = {"offsets.topic.num.partitions=1", "transaction.state.log.num.partitions=1"})
class TaskCoreTest {
  private static final long PURGE_MS = 35_000;

  private RitsemCluster cluster;
  private String source;
  private String repartition;
  private SteppedTask task;
  private SteppedTask successor;

  @BeforeEach
  void createTasks(RitsemCluster shared) {
    cluster = shared;
    source = cluster.createTopic(1);
    repartition = cluster.createTopic(1);
    ApplicationTopics topics =
        new ApplicationTopics(
            "app-" + source,
            List.of(
                new GraphSegment(
                    0, List.of(new GraphSegment.Input(source, false, record -> 0)), List.of()),
                new GraphSegment(
                    1, List.of(new GraphSegment.Input(repartition, true, record -> 0)), List.of())),
            Set.of(),
            Set.of());
    cluster.createTopic(topics.changelog(), 1, 0, Map.of());
    task = new SteppedTask(cluster, topics);
    successor = new SteppedTask(cluster, topics);
    task.takeOver();
    process(task, source);
    task.awaitCommit();
  }

  @AfterEach
  void closeTasks() {
    task.close();
    successor.close();
  }

  @Test
  void anOutageIsNotIdleTime() {
    task.lose(request -> true);
    task.run(3 * TIMER_MS);
    task.lose(request -> false);

    assertTimerFiresOnlyLater();
  }

  @Test
  void aPauseIsNotIdleTime() {
    task.pause(3 * TIMER_MS);

    assertTimerFiresOnlyLater();
  }

  @Test
  void aBacklogInOneInputIsNotIdleTime() {
    send(source, 60);
    task.runUntil(() -> task.records() == 61);

    assertTimerFiresOnlyLater();
  }

  @Test
  void aStalledTransactionUpstreamIsNotIdleTime() {
    try (KafkaProducer<String, String> upstream = producer(Map.of("transactional.id", source))) {
      upstream.initTransactions();
      upstream.beginTransaction();
      send(upstream, source);
      task.run(3 * TIMER_MS);
      assertThat(task.records()).isOne();
      upstream.commitTransaction();
    }
    task.runUntil(() -> task.records() == 2);

    assertTimerFiresOnlyLater();
  }

  private void assertTimerFiresOnlyLater() {
    task.run(3_000);
    assertThat(task.timerFired()).as("fired early").isFalse();
    task.runUntil(task::timerFired);
  }

  @Test
  void onlyCommittedRecordsOfRepartitionTopicsArePurged() {
    process(task, source);
    process(task, repartition);
    task.handOver();
    task.takeOver();
    task.awaitCommit();
    task.lose(request -> request.api() == ApiKeys.END_TXN);
    process(task, repartition);
    task.run(PURGE_MS);
    assertThat(startOffset(repartition)).isEqualTo(1);

    task.lose(request -> false);

    task.runUntil(() -> startOffset(repartition) == 2);
    assertThat(startOffset(source)).isZero();
  }

  @Test
  void aLostPurgeIsRepeatedOnAQuietTopic() {
    task.lose(request -> request.api() == ApiKeys.DELETE_RECORDS);
    process(task, repartition);
    task.run(2 * PURGE_MS);
    assertThat(startOffset(repartition)).isZero();

    task.lose(request -> false);

    task.runUntil(() -> startOffset(repartition) == 1);
  }

  @Test
  void aZombieSurvivesThePurgeByItsSuccessor() {
    successor.takeOver();
    process(successor, repartition);
    successor.runUntil(() -> startOffset(repartition) == 1);

    task.runUntil(task::isStandby);

    task.takeOver();
    process(task, repartition);
    assertThat(task.records()).isEqualTo(2);
  }

  private void process(SteppedTask owner, String topic) {
    int before = owner.records();
    send(topic, 1);
    owner.runUntil(() -> owner.records() > before);
  }

  private void send(String topic, int batches) {
    try (KafkaProducer<String, String> producer = producer(Map.of())) {
      for (int batch = 0; batch < batches; batch++) {
        send(producer, topic);
      }
    }
  }

  private static void send(KafkaProducer<String, String> producer, String topic) {
    ProducerRecord<String, String> record = new ProducerRecord<>(topic, "value");
    RecordHeader progress = RepartitionHeaders.ofRecord(0, 0, Activity.ACTIVE);
    record.headers().add(progress.key(), Utils.toNullableArray(progress.value()));
    assertThat(producer.send(record)).succeedsWithin(Duration.ofMinutes(1));
  }

  private KafkaProducer<String, String> producer(Map<String, Object> extra) {
    Map<String, Object> properties = new HashMap<>(extra);
    properties.putAll(
        Map.of(
            "bootstrap.servers",
            cluster.bootstrapServers(),
            "linger.ms",
            0,
            "retry.backoff.ms",
            5));
    return new KafkaProducer<>(properties, new StringSerializer(), new StringSerializer());
  }

  private long startOffset(String topic) {
    TopicPartition partition = new TopicPartition(topic, 0);
    var offsets =
        cluster
            .admin()
            .listOffsets(Map.of(partition, OffsetQuery.earliest()))
            .toCompletableFuture()
            .join();
    return Objects.requireNonNull(offsets.get(partition)).offset();
  }
}
