package dev.ritsem.broker.replication.hosting;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.config.Settings;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.broker.log.disk.NioDisk;
import dev.ritsem.broker.log.read.LogView;
import dev.ritsem.broker.metadata.broker.BrokerEvent.BrokerRegistered;
import dev.ritsem.broker.metadata.broker.BrokerRegistration;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.metadata.topic.TopicEvent.PartitionChange;
import dev.ritsem.broker.metadata.topic.TopicEvent.PartitionsChanged;
import dev.ritsem.broker.metadata.topic.TopicEvent.TopicConfigsChanged;
import dev.ritsem.broker.metadata.topic.TopicEvent.TopicCreated;
import dev.ritsem.broker.metadata.topic.TopicEvent.TopicDeleted;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.replication.DeleteRecordsResult;
import dev.ritsem.broker.replication.Partition;
import dev.ritsem.broker.replication.PartitionRead;
import dev.ritsem.broker.replication.ReplicationSettings;
import dev.ritsem.broker.replication.Role;
import dev.ritsem.broker.replication.replica.ReplicaHandle;
import dev.ritsem.broker.replication.role.AppendOutcomes;
import dev.ritsem.broker.replication.role.AppendResult;
import dev.ritsem.broker.replication.role.Batches;
import dev.ritsem.broker.replication.role.Leaders;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.testing.Patience;
import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReplicasTest {
  private static final TopicId FIRST_ID = new TopicId(1, 1);
  private static final TopicId SECOND_ID = new TopicId(2, 2);
  private static final TopicId THIRD_ID = new TopicId(3, 3);
  private static final long NEXT_BROKER_EPOCH = Leaders.BROKER_EPOCH + 1;
  private static final BrokerId OTHER = new BrokerId(2);
  private static final ClusterImage FORMATTED =
      Leaders.cluster(ReplicationTestNode.CLUSTER_ID, ReplicationTestNode.SELF);

  @TempDir Path home;

  private final AppendOutcomes answers = new AppendOutcomes();
  private final AtomicBoolean leaseAfterStart = new AtomicBoolean();

  @Test
  void aNewTopicCanBeWrittenAndReadByNameAndById() {
    try (ReplicationTestNode node = ReplicationTestNode.start(FORMATTED, home)) {
      node.publish(topicCreated(FIRST_ID, 3));
      Partition partition = node.leader("topic", 2);
      partition.append(Batches.allReplicas("a", "b"), answers);
      assertThat(answers.next().error()).isEqualTo(ErrorCode.NONE);
      assertThat(node.replicas().find(FIRST_ID, 2)).isSameAs(partition);
      assertThat(node.replicas().find(FIRST_ID, 3)).isNull();
      assertThat(node.replicas().find(new TopicPartition("topic", 3))).isNull();
      PartitionRead read = read(partition, 0);
      assertThat(read.highWatermark()).isEqualTo(2);
      assertThat(read.log().records().sizeInBytes()).isPositive();
      read.log().records().release();
    }
  }

  @Test
  void afterAnImageItsLeadersLead() {
    try (ReplicationTestNode node = ReplicationTestNode.start(FORMATTED, home)) {
      for (int round = 1; round <= 20; round++) {
        node.publish(topicCreated(new TopicId(7, round), "topic-" + round, 5));
        node.awaitPublished();
        for (int partition = 0; partition < 5; partition++) {
          Partition found = node.replicas().find(new TopicId(7, round), partition);
          assertThat(found).isNotNull();
          assertThat(found.view().role()).isEqualTo(Role.LEADER);
        }
      }
    }
  }

  @Test
  void aCleanRestartPreservesEverything() {
    ClusterImage image = FORMATTED.apply(topicCreated(FIRST_ID, 3));
    try (ReplicationTestNode node = ReplicationTestNode.start(image, home)) {
      node.awaitReady();
      node.leader("topic", 1).append(Batches.allReplicas("a", "b"), answers);
      answers.next();
    }
    try (ReplicationTestNode node = ReplicationTestNode.start(image, home)) {
      node.awaitReady();
      assertThat(read(node.leader("topic", 1), 0).highWatermark()).isEqualTo(2);
    }
  }

  @Test
  void aKillPreservesAcknowledgedRecords() {
    ClusterImage image = FORMATTED.apply(topicCreated(FIRST_ID, 1));
    for (int life = 0; life < 3; life++) {
      ReplicationTestNode node = ReplicationTestNode.start(image, home);
      try {
        node.awaitReady();
        assertThat(node.leader("topic", 0).view().leaderLog(-1).logEndOffset()).isEqualTo(life);
        node.leader("topic", 0).append(Batches.leaderOnly("in life " + life), answers);
        assertThat(answers.next().baseOffset()).isEqualTo(life);
      } finally {
        node.terminate();
      }
    }
  }

  @Test
  void aDeletedTopicIsUnknownImmediatelyAndItsDirectoriesAreRemoved() {
    try (ReplicationTestNode node = ReplicationTestNode.start(FORMATTED, home)) {
      node.publish(topicCreated(FIRST_ID, 2));
      Partition partition = node.leader("topic", 0);
      node.leader("topic", 1);
      node.publish(new TopicDeleted(FIRST_ID));
      Patience.await("it is not found", () -> node.replicas().find(FIRST_ID, 0) == null);
      Patience.await(
          "the owner knows",
          () -> partition.view().offlineReason() == ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
      partition.append(Batches.leaderOnly("too late"), answers);
      assertThat(answers.next().error()).isEqualTo(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
      Patience.await("no directory is left", () -> partitionDirectories().isEmpty());
    }
  }

  /** Clients get the new leader with this error only. */
  @Test
  void aReplicaThatWasMovedAwaySaysThatItDoesNotLead() {
    try (ReplicationTestNode node = ReplicationTestNode.start(FORMATTED, home)) {
      node.awaitReady();
      node.publish(topicCreated(FIRST_ID, 1));
      Partition partition = node.leader("topic", 0);
      List<BrokerId> both = List.of(ReplicationTestNode.SELF, OTHER);
      node.publish(changed(new PartitionRegistration(both, both, ReplicationTestNode.SELF, 1, 1)));
      node.awaitPublished();
      partition.append(Batches.allReplicas("not acknowledged"), answers);
      node.publish(moved(OTHER, 2, 2));
      assertThat(answers.next().error()).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
      partition.append(Batches.allReplicas("too late"), answers);
      assertThat(answers.next().error()).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
      Patience.await("no directory is left", () -> partitionDirectories().isEmpty());
    }
  }

  @Test
  void aTopicThatWasDeletedWhileTheNodeWasDownIsClearedAway() {
    ClusterImage both = FORMATTED.apply(topicCreated(FIRST_ID, 1)).apply(other());
    try (ReplicationTestNode node = ReplicationTestNode.start(both, home)) {
      node.awaitReady();
      node.openAll();
    }
    assertThat(partitionDirectories()).containsExactlyInAnyOrder("topic-0", "other-0");
    try (ReplicationTestNode node =
        ReplicationTestNode.start(both.apply(new TopicDeleted(FIRST_ID)), home)) {
      node.awaitReady();
      Patience.await(
          "only the other topic is left", () -> partitionDirectories().equals(List.of("other-0")));
    }
  }

  @Test
  void aRecreatedTopicBeginsEmpty() {
    ClusterImage before = FORMATTED.apply(topicCreated(FIRST_ID, 1));
    try (ReplicationTestNode node = ReplicationTestNode.start(before, home)) {
      node.leader("topic", 0).append(Batches.leaderOnly("old"), answers);
      answers.next();
      node.publish(new TopicDeleted(FIRST_ID), topicCreated(SECOND_ID, 1));
      Patience.await(
          "the new one leads",
          () -> {
            Partition found = node.replicas().find(SECOND_ID, 0);
            return found != null && found.view().role() == Role.LEADER;
          });
      assertThat(node.leader("topic", 0).view().leaderLog(-1).logEndOffset()).isZero();
    }
    // Again while the node is down.
    ClusterImage after =
        before
            .apply(new TopicDeleted(FIRST_ID))
            .apply(topicCreated(SECOND_ID, 1))
            .apply(new TopicDeleted(SECOND_ID))
            .apply(topicCreated(THIRD_ID, 1));
    try (ReplicationTestNode node = ReplicationTestNode.start(after, home)) {
      node.awaitReady();
      assertThat(node.leader("topic", 0).id().topicId()).isEqualTo(THIRD_ID);
      assertThat(node.leader("topic", 0).view().leaderLog(-1).logEndOffset()).isZero();
    }
  }

  @Test
  void aChangedSettingCountsFromTheNextRequestOn() {
    PartitionRegistration withoutFollower =
        new PartitionRegistration(
            List.of(ReplicationTestNode.SELF, OTHER),
            List.of(ReplicationTestNode.SELF),
            ReplicationTestNode.SELF,
            0,
            0);
    try (ReplicationTestNode node = ReplicationTestNode.start(FORMATTED, home)) {
      node.publish(
          new TopicCreated(new TopicImage("topic", FIRST_ID, List.of(withoutFollower), Map.of())));
      Partition partition = node.leader("topic", 0);
      node.publish(new TopicConfigsChanged(FIRST_ID, Map.of("min.insync.replicas", "2"), Set.of()));
      Patience.await(
          "the setting is there",
          () -> partition.view().config().value(TopicSettings.MIN_INSYNC_REPLICAS) == 2);
      partition.append(Batches.allReplicas("a"), answers);
      assertThat(answers.next().error()).isEqualTo(ErrorCode.NOT_ENOUGH_REPLICAS);
    }
  }

  @Test
  void aReplicaStopsToLeadAndLeadsAgain() {
    try (ReplicationTestNode node = ReplicationTestNode.start(FORMATTED, home)) {
      node.publish(topicCreated(FIRST_ID, 1));
      Partition partition = node.leader("topic", 0);
      List<BrokerId> both = List.of(ReplicationTestNode.SELF, OTHER);
      node.publish(changed(new PartitionRegistration(both, both, OTHER, 1, 1)));
      Patience.await("it follows", () -> partition.view().role() == Role.FOLLOWER);
      partition.append(Batches.leaderOnly("a"), answers);
      assertThat(answers.next().error()).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
      List<BrokerId> alone = List.of(ReplicationTestNode.SELF);
      node.publish(changed(new PartitionRegistration(both, alone, ReplicationTestNode.SELF, 2, 2)));
      Patience.await("it leads", () -> partition.view().role() == Role.LEADER);
      partition.append(Batches.allReplicas("a"), answers);
      assertThat(answers.next().currentLeaderEpoch()).isEqualTo(2);
    }
  }

  @Test
  void deletedRecordsStayDeletedAfterAKill() throws Exception {
    ClusterImage image = FORMATTED.apply(topicCreated(FIRST_ID, 1));
    ReplicationTestNode node = ReplicationTestNode.start(image, home);
    try {
      Partition partition = node.leader("topic", 0);
      partition.append(Batches.leaderOnly("a", "b", "c"), answers);
      answers.next();
      DeleteRecordsResult deleted =
          partition.deleteRecords(2).toCompletableFuture().get(60, TimeUnit.SECONDS);
      assertThat(deleted).isEqualTo(DeleteRecordsResult.deleted(2));
    } finally {
      node.terminate();
    }
    try (ReplicationTestNode again = ReplicationTestNode.start(image, home)) {
      assertThat(again.leader("topic", 0).view().leaderLog(-1).logStartOffset()).isEqualTo(2);
    }
  }

  @Test
  void newPartitionsUseTheDirectoryWithTheFewestAndAreFoundAgain() {
    List<Path> logDirs = List.of(home.resolve("disk-1"), home.resolve("disk-2"));
    ManualClock clock = new ManualClock(1_700_000_000_000L);
    ClusterImage image = FORMATTED.apply(topicCreated(FIRST_ID, 10));
    for (int life = 0; life < 2; life++) {
      try (ReplicationTestNode node =
          ReplicationTestNode.withLogDirs(image, NioDisk.INSTANCE, home, logDirs, clock)) {
        node.awaitReady();
        node.openAll();
      }
      assertThat(logDirs).allSatisfy(dir -> assertThat(partitionDirectories(dir)).hasSize(5));
    }
  }

  @Test
  void aHungLogDirectoryLeavesThreadsToTheOthers() {
    List<Path> logDirs = List.of(home.resolve("disk-1"), home.resolve("disk-2"));
    ManualClock clock = new ManualClock(1_700_000_000_000L);
    FaultyDisk faulty = new FaultyDisk(NioDisk.INSTANCE);
    // The pool of this node has four threads.
    Settings settings =
        Settings.of(
            ReplicationSettings.all(),
            Map.of(
                ReplicationSettings.BACKGROUND_THREADS.name(), new Settings.Given("2", "a test")));
    ClusterImage image = FORMATTED.apply(topicCreated(FIRST_ID, 40));
    CompletableFuture<Void> recovered = new CompletableFuture<>();
    try (ReplicationTestNode node =
        ReplicationTestNode.withSettings(settings, image, faulty.disk(), home, logDirs, clock)) {
      node.awaitReady();
      node.openAll();
      faulty.beforeEach(path -> {
        if (path.contains("disk-1")) {
          recovered.join();
        }
      });
      try {
        node.publish(new TopicDeleted(FIRST_ID));
        Patience.await("the logs of the healthy disk are deleted", () -> !hasTopic(logDirs.get(1)));
        assertThat(hasTopic(logDirs.get(0))).isTrue();
      } finally {
        recovered.complete(null);
      }
      Patience.await("the other logs are deleted", () -> !hasTopic(logDirs.get(0)));
    }
  }

  private static boolean hasTopic(Path logDir) {
    return IntStream.range(0, 40).anyMatch(i -> Files.exists(logDir.resolve("topic-" + i)));
  }

  @Test
  void aFailedLogDirectoryTakesOnlyItsPartitionsOffline() {
    List<Path> logDirs = List.of(home.resolve("disk-1"), home.resolve("disk-2"));
    ManualClock clock = new ManualClock(1_700_000_000_000L);
    FaultyDisk faulty = new FaultyDisk(NioDisk.INSTANCE);
    ClusterImage image = FORMATTED.apply(topicCreated(FIRST_ID, 4));
    try (ReplicationTestNode node =
        ReplicationTestNode.withLogDirs(image, faulty.disk(), home, logDirs, clock)) {
      node.awaitReady();
      node.openAll();
      faulty.refuse("write");
      node.leader("topic", 0).append(Batches.leaderOnly("a"), answers);
      assertThat(answers.next().error()).isEqualTo(ErrorCode.KAFKA_STORAGE_ERROR);
      Patience.await(
          "two partitions are offline",
          () ->
              node.replicas().all().stream()
                      .filter(one -> one.view().role() == Role.OFFLINE)
                      .count()
                  == 2);
      faulty.refuseNothing();
      for (Partition partition : node.replicas().all()) {
        partition.append(Batches.leaderOnly("b"), answers);
        boolean offline = partition.view().role() == Role.OFFLINE;
        assertThat(answers.next().error())
            .isEqualTo(offline ? ErrorCode.KAFKA_STORAGE_ERROR : ErrorCode.NONE);
      }
    }
  }

  @Test
  void theBudgetAwaitsTheLogsOfAStartButNotOneThatCannotBeOpened() {
    FaultyDisk faulty = new FaultyDisk(NioDisk.INSTANCE);
    ManualClock clock = new ManualClock(1_700_000_000_000L);
    ClusterImage image = FORMATTED.apply(topicCreated(FIRST_ID, 2));
    ReplicationTestNode killed = ReplicationTestNode.start(image, home);
    killed.awaitReady();
    killed.openAll();
    killed.terminate();

    try (ReplicationTestNode node =
        ReplicationTestNode.start(ClusterImage.EMPTY, faulty.disk(), home, clock)) {
      Patience.await("it awaits the logs", node.memory()::areLogsOpening);
      faulty.lackHandles("topic-0");
      node.tell(image);

      Patience.await("it awaits no log", () -> !node.memory().areLogsOpening());
      assertThat(Objects.requireNonNull(node.replicas().find(FIRST_ID, 0)).view().log()).isNull();
      assertThat(Objects.requireNonNull(node.replicas().find(FIRST_ID, 1)).view().log())
          .isNotNull();
      faulty.refuseNothing();
    }
  }

  @Test
  @Tag("pre-merge")
  void aReplicaWithoutFileHandlesIsOpenedLaterAndTheOthersContinue() {
    FaultyDisk faulty = new FaultyDisk(NioDisk.INSTANCE);
    ManualClock clock = new ManualClock(1_700_000_000_000L);
    ClusterImage image = FORMATTED.apply(topicCreated(FIRST_ID, 1));
    try (ReplicationTestNode node = ReplicationTestNode.start(image, faulty.disk(), home, clock)) {
      node.awaitReady();
      node.leader("topic", 0).append(Batches.leaderOnly("a"), answers);
      assertThat(answers.next().error()).isEqualTo(ErrorCode.NONE);

      faulty.lackHandles("");
      node.publish(other());
      TopicPartition created = new TopicPartition("other", 0);
      node.leader("other", 0).append(Batches.leaderOnly("b"), answers);
      assertThat(answers.next().error().retriable()).isTrue();
      Patience.await(
          "its log cannot be opened",
          () ->
              node.replicas().find(created) instanceof ReplicaHandle replica
                  && replica.status().offlineReason() == ErrorCode.KAFKA_STORAGE_ERROR);
      Objects.requireNonNull(node.replicas().find(created))
          .append(Batches.leaderOnly("b"), answers);
      assertThat(answers.next().error()).isEqualTo(ErrorCode.KAFKA_STORAGE_ERROR);
      node.leader("topic", 0).append(Batches.leaderOnly("c"), answers);
      assertThat(answers.next().error()).isEqualTo(ErrorCode.NONE);

      faulty.refuseNothing();
      Patience.await("it is open", () -> node.leader("other", 0).view().role() == Role.LEADER);
      node.leader("other", 0).append(Batches.leaderOnly("b"), answers);
      assertThat(answers.next().error()).isEqualTo(ErrorCode.NONE);
      assertThat(partitionDirectories()).containsExactlyInAnyOrder("topic-0", "other-0");
    }
  }

  @Test
  @Tag("pre-merge")
  void aLogThatIsBrokenByAPassingFaultKeepsWhatWasAcknowledged() {
    FaultyDisk faulty = new FaultyDisk(NioDisk.INSTANCE);
    ManualClock clock = new ManualClock(1_700_000_000_000L);
    ClusterImage image = FORMATTED.apply(topicCreated(FIRST_ID, 1));
    try (ReplicationTestNode node = ReplicationTestNode.start(image, faulty.disk(), home, clock)) {
      node.awaitReady();
      node.leader("topic", 0).append(Batches.leaderOnly("a"), answers);
      assertThat(answers.next().baseOffset()).isZero();

      faulty.refuseWith(ClosedByInterruptException::new);
      faulty.refuseBelow("topic-0", "write", "truncate");
      node.leader("topic", 0).append(Batches.leaderOnly("b"), answers);
      assertThat(answers.next().error()).isEqualTo(ErrorCode.KAFKA_STORAGE_ERROR);
      faulty.refuseNothing();

      // It may not have noticed the failure yet, and refuse this one, too.
      Patience.await(
          "it leads again, and the first record is there",
          () -> {
            node.leader("topic", 0).append(Batches.leaderOnly("b"), answers);
            return answers.next().baseOffset() == 1;
          });
    }
  }

  @Test
  @Tag("pre-merge")
  @SuppressWarnings("ReferenceEquality")
  void aLogThatCannotBeOpenedIsRetriedUntilItCan() {
    FaultyDisk faulty = new FaultyDisk(NioDisk.INSTANCE);
    ManualClock clock = new ManualClock(1_700_000_000_000L);
    ClusterImage image = FORMATTED.apply(topicCreated(FIRST_ID, 1));
    try (ReplicationTestNode node = ReplicationTestNode.start(image, faulty.disk(), home, clock)) {
      Partition first = node.leader("topic", 0);
      first.append(Batches.leaderOnly("a"), answers);
      assertThat(answers.next().baseOffset()).isZero();

      faulty.refuseBelow("topic-0", "write", "open");
      first.append(Batches.leaderOnly("b"), answers);
      assertThat(answers.next().error()).isEqualTo(ErrorCode.KAFKA_STORAGE_ERROR);
      Patience.await(
          "the first retry has failed",
          () -> {
            Partition retried = node.replicas().find(FIRST_ID, 0);
            return retried != null
                && retried != first
                && retried.view().offlineReason() == ErrorCode.KAFKA_STORAGE_ERROR;
          });
      faulty.refuseNothing();

      node.leader("topic", 0).append(Batches.leaderOnly("b"), answers);
      assertThat(answers.next().baseOffset()).isOne();
    }
  }

  @Test
  void corruptFilesOfAPartitionTakeNoOtherOffline() {
    FaultyDisk faulty = new FaultyDisk(NioDisk.INSTANCE);
    ManualClock clock = new ManualClock(1_700_000_000_000L);
    ClusterImage image = FORMATTED.apply(topicCreated(FIRST_ID, 3));
    try (ReplicationTestNode node = ReplicationTestNode.start(image, faulty.disk(), home, clock)) {
      node.awaitReady();
      node.openAll();
      faulty.refuseBelow("topic-1", "write", "rename");
      node.leader("topic", 1).append(Batches.leaderOnly("a"), answers);
      assertThat(answers.next().error()).isEqualTo(ErrorCode.KAFKA_STORAGE_ERROR);
      // The deletion of a partition fails too, and comes after the first probe.
      node.publish(other());
      node.leader("other", 0).append(Batches.leaderOnly("b"), answers);
      assertThat(answers.next().error()).isEqualTo(ErrorCode.NONE);
      node.publish(new TopicDeleted(FIRST_ID));
      Patience.await(
          "all that can be removed is",
          () -> partitionDirectories().equals(List.of("other-0", "topic-1")));
      faulty.refuseNothing();

      node.publish(topicCreated(SECOND_ID, 3));
      for (int partition = 0; partition < 3; partition++) {
        node.leader("topic", partition).append(Batches.leaderOnly("c"), answers);
        AppendResult stored = answers.next();
        assertThat(stored.error()).isEqualTo(ErrorCode.NONE);
        assertThat(stored.baseOffset()).as("nothing of the earlier topic").isZero();
      }
    }
  }

  @Test
  @Tag("pre-merge")
  void aReplicaThatCannotJournalItsRoleIsOfflineAndTheOthersContinue() {
    FaultyDisk faulty = new FaultyDisk(NioDisk.INSTANCE);
    ManualClock clock = new ManualClock(1_700_000_000_000L);
    ClusterImage image = FORMATTED.apply(topicCreated(FIRST_ID, 1));
    try (ReplicationTestNode node = ReplicationTestNode.start(image, faulty.disk(), home, clock)) {
      Partition sound = node.leader("topic", 0);
      node.openAll();
      sound.append(Batches.leaderOnly("first"), answers);
      answers.next();
      Log log = Objects.requireNonNull(((ReplicaHandle) sound).log());
      Patience.await(
          "its epoch is journaled", () -> !log.integrity().journaled().epochs().isEmpty());
      faulty.refuse("force");
      node.publish(other());
      node.leader("other", 0).append(Batches.leaderOnly("a"), answers);
      assertThat(answers.next().error().retriable()).isTrue();
      Patience.await(
          "it is offline",
          () -> {
            Partition found = node.replicas().find(new TopicPartition("other", 0));
            return found != null && found.view().offlineReason() == ErrorCode.KAFKA_STORAGE_ERROR;
          });
      sound.append(Batches.leaderOnly("a"), answers);
      assertThat(answers.next().error()).isEqualTo(ErrorCode.NONE);
      faulty.refuseNothing();
      node.publish(new TopicConfigsChanged(FIRST_ID, Map.of("min.insync.replicas", "2"), Set.of()));
      Patience.await(
          "the node follows the next image",
          () -> sound.view().config().value(TopicSettings.MIN_INSYNC_REPLICAS) == 2);

      node.leader("other", 0).append(Batches.leaderOnly("a"), answers);
      assertThat(answers.next().error()).as("after a retry").isEqualTo(ErrorCode.NONE);
    }
  }

  @Test
  void aNodeThatStopsRefusesAndDoesNotHang() {
    ReplicationTestNode node =
        ReplicationTestNode.start(FORMATTED.apply(topicCreated(FIRST_ID, 1)), home);
    Partition partition = node.leader("topic", 0);
    node.close();
    partition.append(Batches.leaderOnly("a"), answers);
    assertThat(answers.next().error()).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
  }

  private static TopicCreated topicCreated(TopicId id, int partitions) {
    return topicCreated(id, "topic", partitions);
  }

  private static TopicCreated topicCreated(TopicId id, String name, int partitions) {
    List<BrokerId> self = List.of(ReplicationTestNode.SELF);
    return new TopicCreated(
        new TopicImage(
            name,
            id,
            Collections.nCopies(partitions, PartitionRegistration.initial(self, self)),
            Map.of()));
  }

  private static TopicCreated other() {
    return topicCreated(new TopicId(9, 9), "other", 1);
  }

  private static PartitionsChanged changed(PartitionRegistration registration) {
    return new PartitionsChanged(List.of(new PartitionChange(FIRST_ID, 0, registration)));
  }

  @Test
  void oldImagesDuringAStartRemoveNothing() {
    try (ReplicationTestNode node = ReplicationTestNode.start(FORMATTED, home)) {
      node.publish(topicCreated(FIRST_ID, 1));
      node.leader("topic", 0).append(Batches.allReplicas("a"), answers);
      assertThat(answers.next().isStored()).isTrue();
    }
    AtomicBoolean lease = new AtomicBoolean();
    ClusterImage before = FORMATTED.apply(topicCreated(FIRST_ID, 1));
    try (ReplicationTestNode node =
        ReplicationTestNode.member(
            ReplicationTestNode.Member.with(lease::get),
            before,
            home,
            new ManualClock(1_700_000_000_000L))) {
      node.publish(moved(OTHER, 1, 1));
      node.publish(moved(ReplicationTestNode.SELF, 2, 2));
      node.awaitPublished();
      lease.set(true);
      assertThat(read(node.leader("topic", 0), 0).highWatermark()).as("it came back").isOne();
      node.publish(moved(OTHER, 3, 3));
      Patience.await("now it is gone for good", () -> partitionDirectories().isEmpty());
    }
  }

  @Test
  void anOldImageDuringAStartLeavesTheFilesOfARecreatedTopic() {
    ClusterImage old = FORMATTED.apply(topicCreated(FIRST_ID, 1));
    ClusterImage recreated =
        old.apply(new TopicDeleted(FIRST_ID)).apply(topicCreated(SECOND_ID, 1));
    appendAndStop(recreated);

    try (ReplicationTestNode node = startUnregistered(old)) {
      node.openAll();
      node.tell(recreated.apply(registeredAgain()));
      node.awaitPublished();
      leaseAfterStart.set(true);

      assertThat(read(node.leader("topic", 0), 0).highWatermark()).isOne();
    }
  }

  @Test
  void aRecreatedTopicReplacesTheOldFilesWhenTheImageHasTheRegistration() {
    ClusterImage old = FORMATTED.apply(topicCreated(FIRST_ID, 1));
    appendAndStop(old);

    try (ReplicationTestNode node =
        startUnregistered(
            old.apply(new TopicDeleted(FIRST_ID)).apply(topicCreated(SECOND_ID, 1)))) {
      node.publish(registeredAgain());
      node.awaitPublished();
      leaseAfterStart.set(true);

      Partition partition = node.leader("topic", 0);
      assertThat(partition.id().topicId()).isEqualTo(SECOND_ID);
      assertThat(partition.view().leaderLog(-1).logEndOffset()).isZero();
    }
  }

  @Test
  void aStopOnAnOldImageIsNotOrderlyForLogsThatWereNotOpened() {
    ClusterImage old = FORMATTED.apply(topicCreated(FIRST_ID, 1));
    ClusterImage recreated =
        old.apply(new TopicDeleted(FIRST_ID)).apply(topicCreated(SECOND_ID, 1));
    Path cleanMark = home.resolve("data/.kafka_cleanshutdown");

    for (ClusterImage stale : List.of(old, FORMATTED)) {
      appendAndStop(recreated);
      startUnregistered(stale).close();
      assertThat(cleanMark).doesNotExist();
    }
    startUnregistered(recreated).close();
    assertThat(cleanMark).exists();
  }

  @Test
  void aStopOnAnOldImageIsNotOrderlyForALogWithoutATopicId() throws IOException {
    appendAndStop(FORMATTED.apply(topicCreated(FIRST_ID, 1)));
    Files.delete(home.resolve("data/topic-0/partition.metadata"));

    startUnregistered(FORMATTED).close();

    assertThat(home.resolve("data/.kafka_cleanshutdown")).doesNotExist();
  }

  private void appendAndStop(ClusterImage image) {
    try (ReplicationTestNode node = ReplicationTestNode.start(image, home)) {
      node.leader("topic", 0).append(Batches.allReplicas("a"), answers);
      assertThat(answers.next().isStored()).isTrue();
    }
  }

  /** A node without its lease, whose image lacks {@link #registeredAgain}. */
  private ReplicationTestNode startUnregistered(ClusterImage image) {
    ReplicationTestNode node =
        ReplicationTestNode.member(
            ReplicationTestNode.Member.with(leaseAfterStart::get, NEXT_BROKER_EPOCH),
            image,
            home,
            new ManualClock(1_700_000_000_000L));
    node.awaitReady();
    return node;
  }

  private static BrokerRegistered registeredAgain() {
    return new BrokerRegistered(
        new BrokerRegistration(
            ReplicationTestNode.SELF, new UUID(1, 1), NEXT_BROKER_EPOCH, List.of(), null, true));
  }

  @Test
  void aReplacedLeaderDoesNotContinueWithANewLease() {
    AtomicBoolean lease = new AtomicBoolean();
    try (ReplicationTestNode node =
        ReplicationTestNode.member(
            ReplicationTestNode.Member.with(lease::get),
            FORMATTED,
            home,
            new ManualClock(1_700_000_000_000L))) {
      node.publish(topicCreated(FIRST_ID, 1));
      node.awaitPublished();
      Partition partition = node.replicas().find(new TopicPartition("topic", 0));
      assertThat(partition).isNotNull();
      node.publish(moved(OTHER, 1, 1));
      node.awaitPublished();
      lease.set(true);
      partition.append(Batches.allReplicas("late"), answers);
      assertThat(answers.next().error()).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    }
  }

  /** The only replica is on another broker. */
  private static PartitionsChanged moved(BrokerId to, int leaderEpoch, int partitionEpoch) {
    return new PartitionsChanged(
        List.of(
            new PartitionChange(
                FIRST_ID,
                0,
                new PartitionRegistration(
                    List.of(to), List.of(to), to, leaderEpoch, partitionEpoch))));
  }

  private static PartitionRead read(Partition partition, long offset) {
    LogView log = partition.view().log();
    CompletableFuture<Void> opening = log == null ? null : log.opening(offset);
    if (opening != null) {
      opening.join();
    }
    return PartitionRead.of(
        partition.view(),
        new PartitionRead.Request(
            offset, PartitionRead.NO_EPOCH, PartitionRead.NO_EPOCH, 1 << 20, true, false, true));
  }

  private List<String> partitionDirectories() {
    return partitionDirectories(home.resolve("data"));
  }

  private static List<String> partitionDirectories(Path logDir) {
    try (Stream<Path> entries = Files.list(logDir)) {
      return entries
          .filter(Files::isDirectory)
          .map(path -> path.getFileName().toString())
          .filter(name -> name.matches("(topic|other)-\\d+"))
          .sorted()
          .toList();
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }
}
