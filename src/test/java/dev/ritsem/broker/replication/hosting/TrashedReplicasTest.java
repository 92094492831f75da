package dev.ritsem.broker.replication.hosting;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicId;
import dev.ritsem.broker.log.SimulatedDisk;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.topic.DeletedTopicEvent.TopicPurged;
import dev.ritsem.broker.metadata.topic.DeletedTopicEvent.TopicSoftDeleted;
import dev.ritsem.broker.metadata.topic.DeletedTopicEvent.TopicUndeleted;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.metadata.topic.TopicEvent.PartitionChange;
import dev.ritsem.broker.metadata.topic.TopicEvent.PartitionsChanged;
import dev.ritsem.broker.metadata.topic.TopicEvent.TopicCreated;
import dev.ritsem.broker.metadata.topic.TopicEvent.TopicDeleted;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicNames;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import dev.ritsem.broker.replication.Partition;
import dev.ritsem.broker.replication.Role;
import dev.ritsem.broker.replication.role.AppendOutcomes;
import dev.ritsem.broker.replication.role.Batches;
import dev.ritsem.broker.replication.role.Leaders;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.testing.Patience;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The files of a broker whose topics are deleted, undeleted and purged. */
class TrashedReplicasTest {
  private static final Path HOME = Path.of("/node");
  private static final Path DATA = HOME.resolve("data");
  private static final TopicId FIRST = new TopicId(1, 1);
  private static final TopicId SECOND = new TopicId(2, 2);
  private static final ClusterImage EMPTY =
      Leaders.cluster(ReplicationTestNode.CLUSTER_ID, ReplicationTestNode.SELF);

  private final SimulatedDisk disk = new SimulatedDisk();
  private final AppendOutcomes answers = new AppendOutcomes();

  @ParameterizedTest
  @ValueSource(ints = {1, TopicNames.LENGTH_MAX})
  void recordsReturnAfterARestartAndAnotherTopicOfTheName(int nameLength) {
    String name = "t".repeat(nameLength);
    ClusterImage image;
    try (ReplicationTestNode node = start(EMPTY)) {
      write(node, FIRST, name, "a", "b");
      node.publish(deleted(FIRST));
      write(node, SECOND, name, "other");
      image = node.image();
    }
    assertThat(directories("-trash")).singleElement().asString().endsWith(".0.2.2.clean-trash");

    try (ReplicationTestNode node = start(image)) {
      node.publish(deleted(SECOND));
      undelete(node, FIRST);

      assertThat(highWatermark(node, FIRST)).isEqualTo(2);
    }
  }

  @Test
  void aTopicThatWasDeletedAndCreatedAgainWhileTheNodeWasDownIsNoStray() {
    ClusterImage image = withRecords().apply(deleted(FIRST)).apply(created(SECOND, "t"));

    try (ReplicationTestNode node = start(image)) {
      node.leader("t", 0);
      node.publish(new TopicDeleted(SECOND));
      undelete(node, FIRST);

      assertThat(highWatermark(node, FIRST)).isEqualTo(2);
    }
    assertThat(directories("-stray")).isEmpty();
  }

  @Test
  void filesThatAreLostInTheTrashDoNotPassForAnEmptyLog() {
    ClusterImage image = inTrash();
    disk.loseDirectory(directories("-trash").getFirst());

    try (ReplicationTestNode node = start(image)) {
      undelete(node, FIRST);
      node.awaitPublished();

      Partition replica = Objects.requireNonNull(node.replicas().find(FIRST, 0));
      assertThat(replica.isSuspect()).isTrue();
      assertThat(replica.view().role()).isEqualTo(Role.OFFLINE);
    }
  }

  @Test
  void aPurgeRemovesTheFiles() {
    try (ReplicationTestNode node = start(inTrash())) {
      node.awaitReady();

      node.publish(new TopicPurged(FIRST));

      Patience.await("the files are gone", () -> directories("-trash").isEmpty());
    }
    assertThat(directories("-stray")).isEmpty();
  }

  @Test
  void filesThatTheMetadataDoNotExplainAreSetAside() {
    ClusterImage image = inTrash().apply(new TopicPurged(FIRST)).apply(created(SECOND, "other"));

    try (ReplicationTestNode node = start(image)) {
      node.awaitReady();

      Patience.await("the files are a stray", () -> directories("-stray").size() == 1);
    }
  }

  @Test
  void filesStayIfTheMetadataMayBeLost() {
    inTrash();

    try (ReplicationTestNode node = start(EMPTY)) {
      node.awaitReady();
    }

    assertThat(directories("-trash")).hasSize(1);
  }

  private ClusterImage withRecords() {
    try (ReplicationTestNode node = start(EMPTY)) {
      write(node, FIRST, "t", "a", "b");
      return node.image();
    }
  }

  private ClusterImage inTrash() {
    try (ReplicationTestNode node = start(withRecords())) {
      node.awaitReady();
      node.publish(deleted(FIRST));
      node.awaitPublished();
      return node.image();
    }
  }

  private ReplicationTestNode start(ClusterImage image) {
    return ReplicationTestNode.start(image, disk, HOME, new ManualClock(1_700_000_000_000L));
  }

  private void write(ReplicationTestNode node, TopicId id, String name, String... values) {
    node.publish(created(id, name));
    leader(node, id).append(Batches.allReplicas(values), answers);
    assertThat(answers.next().error()).isEqualTo(ErrorCode.NONE);
  }

  private static Partition leader(ReplicationTestNode node, TopicId id) {
    Patience.await(
        "the replica leads",
        () -> {
          Partition found = node.replicas().find(id, 0);
          return found != null && found.view().role() == Role.LEADER;
        });
    return Objects.requireNonNull(node.replicas().find(id, 0));
  }

  private static long highWatermark(ReplicationTestNode node, TopicId id) {
    return Objects.requireNonNull(leader(node, id).view().log()).highWatermark();
  }

  private static void undelete(ReplicationTestNode node, TopicId id) {
    node.publish(new TopicUndeleted(id));
    PartitionRegistration partition =
        Objects.requireNonNull(TopicsImage.of(node.image()).find(id)).partitions().getFirst();
    node.publish(
        new PartitionsChanged(
            List.of(
                new PartitionChange(
                    id, 0, partition.next(partition.isr(), ReplicationTestNode.SELF)))));
  }

  private List<Path> directories(String suffix) {
    return disk.directories().stream()
        .filter(one -> DATA.equals(one.getParent()) && one.toString().endsWith(suffix))
        .toList();
  }

  private static TopicSoftDeleted deleted(TopicId id) {
    return new TopicSoftDeleted(id, "a", 0, Long.MAX_VALUE);
  }

  private static TopicCreated created(TopicId id, String name) {
    List<BrokerId> self = List.of(ReplicationTestNode.SELF);
    return new TopicCreated(
        new TopicImage(name, id, List.of(PartitionRegistration.initial(self, self)), Map.of()));
  }
}
