package dev.ritsem.broker.replication.hosting;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.WireException;
import dev.ritsem.base.concurrent.Waiter;
import dev.ritsem.broker.log.disk.NioDisk;
import dev.ritsem.broker.log.read.LogRead;
import dev.ritsem.broker.log.read.LogView;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.metadata.topic.TopicEvent.TopicConfigsChanged;
import dev.ritsem.broker.metadata.topic.TopicEvent.TopicCreated;
import dev.ritsem.broker.metadata.topic.TopicEvent.TopicDeleted;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.replication.BrokerTopicMetrics;
import dev.ritsem.broker.replication.DeleteRecordsResult;
import dev.ritsem.broker.replication.Partition;
import dev.ritsem.broker.replication.PartitionRead;
import dev.ritsem.broker.replication.Role;
import dev.ritsem.broker.replication.replica.ReplicaHandle;
import dev.ritsem.broker.replication.replica.ReplicaPhase;
import dev.ritsem.broker.replication.role.AppendOutcomes;
import dev.ritsem.broker.replication.role.Batches;
import dev.ritsem.broker.replication.role.Leaders;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.testing.Patience;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Replicas that need no actor and no open log after a clean restart, until they are used. */
@Tag("pre-merge")
class IdleReplicasTest {
  private static final TopicId TOPIC = new TopicId(1, 1);
  private static final int PARTITIONS = 3;
  private static final ClusterImage IMAGE =
      Leaders.cluster(ReplicationTestNode.CLUSTER_ID, ReplicationTestNode.SELF).apply(created());

  @TempDir Path home;

  private final ManualClock clock = new ManualClock(1_700_000_000_000L);
  private final AppendOutcomes answers = new AppendOutcomes();

  private static TopicCreated created() {
    List<BrokerId> self = List.of(ReplicationTestNode.SELF);
    return new TopicCreated(
        new TopicImage(
            "topic",
            TOPIC,
            Collections.nCopies(PARTITIONS, PartitionRegistration.initial(self, self)),
            Map.of()));
  }

  private ReplicationTestNode start() {
    ReplicationTestNode node = ReplicationTestNode.start(IMAGE, NioDisk.INSTANCE, home, clock);
    node.awaitReady();
    return node;
  }

  /** A node that stopped in order with two records in the first partition. */
  private void stopWithRecords() {
    try (ReplicationTestNode node = start()) {
      node.leader("topic", 0).append(Batches.allReplicas("a", "b"), answers);
      assertThat(answers.next().error()).isEqualTo(ErrorCode.NONE);
    }
  }

  private static LogView log(Partition partition) {
    return partition.view().leaderLog(PartitionRead.NO_EPOCH);
  }

  private static int bytesFrom(Partition partition, long offset) throws Exception {
    CompletableFuture<Void> opening = log(partition).opening(offset);
    if (opening != null) {
      opening.get(20, TimeUnit.SECONDS);
    }
    LogRead read = log(partition).read(offset, 1000, true, Long.MAX_VALUE);
    int bytes = read.records().sizeInBytes();
    read.records().release();
    return bytes;
  }

  @Test
  void theHistoryIsTheJournalsIndexAndTheCountersOfEachTopicOnce() {
    try (ReplicationTestNode node = start()) {
      Partition partition = node.leader("topic", 0);
      partition.append(Batches.allReplicas("a"), answers);
      assertThat(answers.next().error()).isEqualTo(ErrorCode.NONE);
      partition.metrics().count(BrokerTopicMetrics.Event.BYTES_IN);

      long counters = partition.metrics().heapBytes();
      assertThat(counters).isGreaterThan(2_000);
      assertThat(node.replicas().historyBytes()).isStrictlyBetween(counters, 2 * counters);
    }
  }

  @Test
  void anIdleReplicaAnswersWithoutItsLog() {
    stopWithRecords();
    for (int life = 0; life < 2; life++) {
      try (ReplicationTestNode node = start()) {
        Partition partition = node.leader("topic", 0);
        assertThat(log(partition).logEndOffset()).isEqualTo(2);
        assertThat(log(partition).read(2, 100, true, Long.MAX_VALUE).isEmpty()).isTrue();
        CompletableFuture<Void> notified = new CompletableFuture<>();
        Waiter waiter = partition.awaitProgress(2, false, () -> notified.complete(null));
        assertThat(notified).isNotDone();
        waiter.cancel();
        assertThat(partition.isIdle()).isTrue();
        assertThat(node.leader("topic", 1).isIdle()).isTrue();
      }
    }
  }

  @Test
  void itStartsWithTheFirstAppendAndKeepsTheOrder() throws Exception {
    stopWithRecords();
    try (ReplicationTestNode node = start()) {
      Partition partition = node.leader("topic", 0);
      for (int i = 0; i < 50; i++) {
        partition.append(Batches.allReplicas("value " + i), answers);
      }
      for (int i = 0; i < 50; i++) {
        assertThat(answers.next().baseOffset()).isEqualTo(2 + i);
      }
      assertThat(partition.isIdle()).isFalse();
      assertThat(bytesFrom(partition, 0)).isPositive();
      assertThat(node.leader("topic", 1).isIdle()).isTrue();
    }
  }

  @Test
  void aReplicaDoesNotWaitUntilAllTopicsOfAnotherUserHaveStarted() {
    List<BrokerId> self = List.of(ReplicationTestNode.SELF);
    List<PartitionRegistration> one = List.of(PartitionRegistration.initial(self, self));
    int count = 400;
    ClusterImage image = IMAGE;
    for (int i = 0; i < count; i++) {
      image =
          image.apply(
              new TopicCreated(new TopicImage("many" + i, new TopicId(2, i), one, Map.of())));
    }
    try (ReplicationTestNode node =
        ReplicationTestNode.start(image, NioDisk.INSTANCE, home, clock)) {
      node.awaitReady();
      List<ReplicaHandle> many =
          IntStream.range(0, count)
              .mapToObj(i -> (ReplicaHandle) node.leader("many" + i, 0))
              .toList();
      ReplicaHandle other = (ReplicaHandle) node.leader("topic", 0);

      List<CompletableFuture<Void>> opened =
          many.stream().map(replica -> Objects.requireNonNull(replica.idle()).whenOpen()).toList();
      CompletableFuture<Long> withoutActors =
          Objects.requireNonNull(other.idle())
              .whenOpen()
              .thenApply(
                  open -> many.stream().filter(each -> each.phase() == ReplicaPhase.IDLE).count());

      assertThat(withoutActors.join()).isGreaterThan(count / 4);
      opened.forEach(CompletableFuture::join);
    }
  }

  @Test
  void aLogWhoseFilesHaveGoneMeanwhileDoesNotLeadBeforeTheControllerKnowsIt() throws Exception {
    stopWithRecords();
    try (ReplicationTestNode node = start()) {
      Partition partition = node.leader("topic", 0);
      assertThat(partition.isIdle()).isTrue();
      Path directory = home.resolve("data").resolve("topic-0");
      Files.move(directory, home.resolve("elsewhere"));
      partition.append(Batches.allReplicas("c"), answers);
      assertThat(answers.next().error()).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    }
    assertShortAndWithoutRole();
  }

  @Test
  void aLogThatHasLostRecordsDoesNotLeadBeforeTheControllerKnowsIt() throws Exception {
    stopWithRecords();
    try (ReplicationTestNode node = start()) {
      Files.write(home.resolve("data/topic-0/00000000000000000000.log"), new byte[0]);
      node.leader("topic", 0).append(Batches.allReplicas("c"), answers);
      assertThat(answers.next().error()).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    }
    assertShortAndWithoutRole();
  }

  @Test
  void aLogThatHasLostRecordsDuringAStopDoesNotClaimThem() throws Exception {
    stopWithRecords();
    Files.write(home.resolve("data/topic-0/00000000000000000000.log"), new byte[0]);
    assertShortAndWithoutRole();
  }

  private void assertShortAndWithoutRole() {
    try (ReplicationTestNode node = start()) {
      node.awaitReady();
      ReplicaHandle partition =
          (ReplicaHandle)
              Objects.requireNonNull(node.replicas().find(new TopicPartition("topic", 0)));
      assertThat(partition.view().role()).isEqualTo(Role.OFFLINE);
      assertThat(Objects.requireNonNull(partition.log()).integrity().requiredEnd()).isEqualTo(2);
    }
  }

  @Test
  void readersAtTheEndAreNotifiedOfTheFirstAppend() {
    stopWithRecords();
    try (ReplicationTestNode node = start()) {
      Partition partition = node.leader("topic", 0);
      CompletableFuture<Void> notified = new CompletableFuture<>();
      Waiter _ = partition.awaitProgress(2, false, () -> notified.complete(null));
      partition.append(Batches.allReplicas("c"), answers);
      assertThat(answers.next().baseOffset()).isEqualTo(2);
      Patience.await("the reader is notified", notified::isDone);
    }
  }

  @Test
  void aReaderOfRecordsWaitsUntilTheLogIsOpen() throws Exception {
    stopWithRecords();
    try (ReplicationTestNode node = start()) {
      Partition partition = node.leader("topic", 0);
      assertThatThrownBy(() -> log(partition).read(0, 100, true, Long.MAX_VALUE))
          .isInstanceOfSatisfying(
              WireException.class, e -> assertThat(e.error().retriable()).isTrue());
      assertThat(bytesFrom(partition, 0)).isPositive();
    }
  }

  @Test
  void aKilledNodeLosesNothingOfIdleReplicas() throws Exception {
    try (ReplicationTestNode node = start()) {
      Partition partition = node.leader("topic", 0);
      partition.append(Batches.allReplicas("a", "b"), answers);
      assertThat(answers.next().error()).isEqualTo(ErrorCode.NONE);
      assertThat(partition.deleteRecords(1).toCompletableFuture().get(20, TimeUnit.SECONDS))
          .isEqualTo(DeleteRecordsResult.deleted(1));
    }
    ReplicationTestNode killed = start();
    try {
      assertThat(killed.leader("topic", 0).isIdle()).isTrue();
    } finally {
      killed.terminate();
    }
    try (ReplicationTestNode node = start()) {
      Partition partition = node.leader("topic", 0);
      assertThat(partition.isIdle()).isFalse();
      assertThat(log(partition).logStartOffset()).isEqualTo(1);
      assertThat(log(partition).logEndOffset()).isEqualTo(2);
    }
  }

  @Test
  void requestsThatNeedTheLogStartTheReplica() throws Exception {
    stopWithRecords();
    try (ReplicationTestNode node = start()) {
      assertThat(
              node.leader("topic", 0)
                  .deleteRecords(1)
                  .toCompletableFuture()
                  .get(20, TimeUnit.SECONDS))
          .isEqualTo(DeleteRecordsResult.deleted(1));
      assertThat(node.leader("topic", 1).producers()).isCompletedWithValue(List.of());
      assertThat(node.leader("topic", 1).isIdle()).as("it has no files").isTrue();
    }
  }

  @Test
  void itStartsWhenTheTopicIsCompactedFromNowOn() {
    stopWithRecords();
    try (ReplicationTestNode node = start()) {
      Partition partition = node.leader("topic", 0);
      node.publish(new TopicConfigsChanged(TOPIC, Map.of("cleanup.policy", "compact"), Set.of()));
      node.awaitPublished();
      assertThat(partition.isIdle()).isFalse();
      assertThat(partition.view().config().compacts()).isTrue();
      assertThat(log(partition).logEndOffset()).isEqualTo(2);
    }
  }

  @Test
  void aReplicaWithExpiredRecordsIsNotIdle() {
    stopWithRecords();
    clock.advanceMs(Duration.ofDays(8).toMillis());
    try (ReplicationTestNode node = start()) {
      assertThat(node.leader("topic", 0).isIdle()).isFalse();
      assertThat(node.leader("topic", 1).isIdle()).isTrue();
    }
  }

  @Test
  void theTopicsOfTheNodesAreOpen() {
    List<BrokerId> self = List.of(ReplicationTestNode.SELF);
    TopicImage state =
        new TopicImage(
            "__state",
            new TopicId(2, 2),
            List.of(PartitionRegistration.initial(self, self)),
            Map.of());
    ClusterImage image = IMAGE.apply(new TopicCreated(state));
    for (int life = 0; life < 2; life++) {
      try (ReplicationTestNode node =
          ReplicationTestNode.start(image, NioDisk.INSTANCE, home, clock)) {
        node.awaitReady();
        assertThat(node.leader("__state", 0).isIdle()).isFalse();
      }
    }
  }

  @Test
  void aDeletedTopicGoesWithItsFiles() {
    stopWithRecords();
    try (ReplicationTestNode node = start()) {
      Partition partition = node.leader("topic", 0);
      node.publish(new TopicDeleted(TOPIC));
      Patience.await(
          "its directories are renamed",
          () -> !Files.exists(home.resolve("data").resolve("topic-0")));
      assertThat(partition.view().offlineReason()).isEqualTo(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    }
  }

  @Test
  void aMoveThatAStopHasInterruptedGoesOn() throws Exception {
    List<Path> directories = List.of(home.resolve("data"), home.resolve("second"));
    stopWithRecords();
    ReplicationTestNode.withLogDirs(IMAGE, NioDisk.INSTANCE, home, directories, clock).close();
    Files.createDirectory(
        directories.get(1).resolve("topic-0.%s-future".formatted("0".repeat(33))));

    try (ReplicationTestNode node =
        ReplicationTestNode.withLogDirs(IMAGE, NioDisk.INSTANCE, home, directories, clock)) {
      node.awaitReady();
      Patience.await("it is there", () -> Files.exists(directories.get(1).resolve("topic-0")));
    }
  }

  @Test
  void itCanBeMovedToAnotherDirectory() throws Exception {
    List<Path> directories = List.of(home.resolve("data"), home.resolve("second"));
    stopWithRecords();
    try (ReplicationTestNode node =
        ReplicationTestNode.withLogDirs(IMAGE, NioDisk.INSTANCE, home, directories, clock)) {
      node.awaitReady();
      assertThat(node.leader("topic", 0).isIdle()).isTrue();
      assertThat(
              node.replicas()
                  .move(node.leader("topic", 0).id().topicPartition(), directories.get(1))
                  .toCompletableFuture()
                  .get(20, TimeUnit.SECONDS))
          .isEqualTo(ErrorCode.NONE);
      Patience.await("it is there", () -> Files.exists(directories.get(1).resolve("topic-0")));
      assertThat(log(Objects.requireNonNull(node.leader("topic", 0))).logEndOffset()).isEqualTo(2);
    }
  }
}
