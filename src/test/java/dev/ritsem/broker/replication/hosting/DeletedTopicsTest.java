package dev.ritsem.broker.replication.hosting;

import static dev.ritsem.broker.replication.hosting.ReplicationTestNode.SELF;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.config.Settings;
import dev.ritsem.broker.log.SimulatedDisk;
import dev.ritsem.broker.log.config.LogSettings;
import dev.ritsem.broker.metadata.broker.BrokerEvent.BrokerRegistered;
import dev.ritsem.broker.metadata.broker.BrokersImage;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.metadata.topic.TopicEvent.PartitionChange;
import dev.ritsem.broker.metadata.topic.TopicEvent.PartitionsChanged;
import dev.ritsem.broker.metadata.topic.TopicEvent.TopicCreated;
import dev.ritsem.broker.metadata.topic.TopicEvent.TopicDeleted;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.replication.role.Leaders;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.testing.Patience;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What stays of deleted topics in the snapshot store of the replicas. */
class DeletedTopicsTest {
  private static final Path HOME = Path.of("/node");
  private static final TopicId HOSTED = new TopicId(1, 1);
  private static final TopicId MOVED = new TopicId(2, 2);
  private static final TopicId STAYING = new TopicId(3, 3);
  private static final Settings CHECKS_OFTEN =
      Settings.of(
          LogSettings.all(),
          Map.of(
              LogSettings.RETENTION_CHECK_INTERVAL_MS.name(), new Settings.Given("10", "a test")));

  private final SimulatedDisk disk = new SimulatedDisk();

  @Test
  void theSnapshotsOfDeletedTopicsAreRemovedAlsoIfTheirReplicaWasMovedAway() {
    ClusterImage image =
        cluster()
            .apply(created(HOSTED, "hosted"))
            .apply(created(MOVED, "moved"))
            .apply(created(STAYING, "staying"));
    try (ReplicationTestNode node = start(CHECKS_OFTEN, image)) {
      node.awaitReady();
      int epoch = 1;
      for (; snapshots() < 3; epoch++) {
        node.publish(ledBy(SELF, epoch, HOSTED, MOVED, STAYING));
        node.awaitPublished();
      }

      node.publish(ledBy(new BrokerId(2), epoch, MOVED), new TopicDeleted(HOSTED));
      Patience.await("the replica that may come back keeps its snapshot", () -> snapshots() == 2);

      node.publish(new TopicDeleted(MOVED));
      Patience.await("only the existing topic has a snapshot", () -> snapshots() == 1);
    }
  }

  @Test
  void theSnapshotsOfTheLastTopicAreRemovedToo() {
    try (ReplicationTestNode node = start(CHECKS_OFTEN, cluster().apply(created(HOSTED, "a")))) {
      awaitSnapshot(node);

      node.publish(new TopicDeleted(HOSTED));
      Patience.await("the snapshot is removed", () -> snapshots() == 0);
    }
  }

  @Test
  void aStartRemovesSnapshotsWithoutWaitingForTheRetentionCheck() {
    ClusterImage image = leaveSnapshot().apply(new TopicDeleted(HOSTED));

    try (ReplicationTestNode node =
        start(Settings.defaults(), image.apply(created(STAYING, "staying")))) {
      node.awaitReady();
      Patience.await("the snapshot is removed", () -> snapshots() == 0);
    }
  }

  @Test
  void aStartWithoutTopicsKeepsTheSnapshotsBecauseTheMetadataMayBeLost() {
    leaveSnapshot();

    try (ReplicationTestNode node = start(Settings.defaults(), cluster())) {
      node.awaitReady();
      node.publish(created(STAYING, "staying"));
      // Its recovery asks the snapshot store after any earlier request to remove snapshots.
      node.leader("staying", 0);
      assertThat(snapshots()).isOne();
    }
  }

  @Test
  void theTopicsOfAnOldImageDoNotProveThatTheMetadataAreIntact() {
    leaveSnapshot();
    List<Path> kept = snapshotFiles();
    ClusterImage unregistered =
        Leaders.cluster(ReplicationTestNode.CLUSTER_ID).apply(created(MOVED, "old"));

    try (ReplicationTestNode node = start(Settings.defaults(), unregistered)) {
      node.awaitReady();
      node.publish(
          new TopicDeleted(MOVED),
          new BrokerRegistered(Objects.requireNonNull(BrokersImage.of(cluster()).find(SELF))));
      node.awaitPublished();

      node.publish(created(STAYING, "staying"));
      // Its recovery asks the snapshot store after any earlier request to remove snapshots.
      node.leader("staying", 0);
      assertThat(snapshotFiles()).isEqualTo(kept);
    }
  }

  @Test
  void logsThatStayBecauseTheMetadataMayBeLostKeepTheirSnapshotsWhenTopicsAreCreated() {
    leaveSnapshot();
    List<Path> kept = snapshotFiles();

    try (ReplicationTestNode node = start(CHECKS_OFTEN, cluster())) {
      node.awaitReady();
      node.publish(created(MOVED, "new"));
      for (int epoch = 1; kept.containsAll(snapshotFiles()); epoch++) {
        node.publish(ledBy(SELF, epoch, MOVED));
        node.awaitPublished();
      }

      node.publish(new TopicDeleted(MOVED));
      Patience.await("the new snapshot is removed", () -> kept.containsAll(snapshotFiles()));
      assertThat(snapshotFiles()).isEqualTo(kept);
    }
  }

  private ClusterImage leaveSnapshot() {
    try (ReplicationTestNode node =
        start(Settings.defaults(), cluster().apply(created(HOSTED, "a")))) {
      awaitSnapshot(node);
      return node.image();
    }
  }

  private void awaitSnapshot(ReplicationTestNode node) {
    node.awaitReady();
    for (int epoch = 1; snapshots() == 0; epoch++) {
      node.publish(ledBy(SELF, epoch, HOSTED));
      node.awaitPublished();
    }
  }

  private static ClusterImage cluster() {
    return Leaders.cluster(ReplicationTestNode.CLUSTER_ID, SELF);
  }

  private ReplicationTestNode start(Settings settings, ClusterImage image) {
    return ReplicationTestNode.withSettings(
        settings,
        image,
        disk,
        HOME,
        List.of(HOME.resolve("data")),
        new ManualClock(1_700_000_000_000L));
  }

  /** A compacted replica is never idle, so it journals each role. */
  private static TopicCreated created(TopicId id, String name) {
    List<BrokerId> self = List.of(SELF);
    return new TopicCreated(
        new TopicImage(
            name,
            id,
            List.of(PartitionRegistration.initial(self, self)),
            Map.of("cleanup.policy", "compact")));
  }

  private static PartitionsChanged ledBy(BrokerId only, int epoch, TopicId... topics) {
    PartitionRegistration registration =
        new PartitionRegistration(List.of(only), List.of(only), only, epoch, epoch);
    return new PartitionsChanged(
        Stream.of(topics).map(topic -> new PartitionChange(topic, 0, registration)).toList());
  }

  private long snapshots() {
    return snapshotFiles().size();
  }

  private List<Path> snapshotFiles() {
    return disk.files().stream()
        .filter(file ->
            file.toString().endsWith(".snapshot") && file.startsWith(HOME.resolve("journal")))
        .toList();
  }
}
