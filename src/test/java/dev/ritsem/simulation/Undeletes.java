package dev.ritsem.simulation;

import dev.ritsem.base.TopicId;
import dev.ritsem.broker.metadata.controller.ControllerSettings;
import dev.ritsem.broker.metadata.topic.DeletedTopic;
import dev.ritsem.broker.metadata.topic.DeletedTopicRequest.PurgeTopics;
import dev.ritsem.broker.metadata.topic.DeletedTopicRequest.UndeleteTopic;
import dev.ritsem.broker.metadata.topic.DeletedTopicsImage;
import dev.ritsem.broker.metadata.topic.PartitionDeletion.MissedMarker;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicRef;
import dev.ritsem.broker.metadata.topic.TopicRequest.DeleteTopics;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * An operator who deletes the clients' topic again and again, and undeletes it after a while. In
 * between, another topic sometimes takes the name and gets clients of its own. All clients keep
 * running, and all invariants hold throughout, for the files in the trash as well.
 */
final class Undeletes extends ClusterMutation {
  private static final int STEP_MS = 150;
  private static final int EXISTS_MS_MAX = 4_000;
  private static final int DELETED_MS_MAX = 4_000;
  private static final int ONE_IN_REUSED = 3;

  /** What the undeletes must have met. */
  enum Mechanism {
    REUSED_NAME_WITH_OFFSETS,
    MISSED_COMMIT_MARKER,
    CRASH_WHILE_DELETED,
    TIERED_SEGMENTS
  }

  private final Set<Mechanism> reached = EnumSet.noneOf(Mechanism.class);
  private long endMs;
  private long deleteAtMs;
  private long undeleteAtMs;
  private boolean reusesName = true;
  private boolean isDeletionPlanned;

  Set<Mechanism> reached() {
    return reached;
  }

  /** Without the operations that wait for a certain state of the topic, or replace it for good. */
  @Override
  ClusterScenario scenario(ClusterScenario drawn) {
    Set<Operator.Operation> operations = new TreeSet<>(drawn.operations());
    operations.removeAll(
        Set.of(
            Operator.Operation.RECREATE_TOPIC,
            Operator.Operation.ACCEPT_LOSS,
            Operator.Operation.ACCEPT_LOST_MARKER,
            Operator.Operation.DELETE_AFTER_FAILOVER));
    ClusterScenario scenario =
        drawn
            .with(drawn.faults(), operations)
            .withSettings(Map.of(ControllerSettings.DELETED_TOPIC_RETENTION_MS, "86400000"));
    return drawn.partitions() == 1 && drawn.segmentBytes() % 2 == 0
        ? scenario.withCoordinators()
        : scenario;
  }

  @Override
  boolean undeletes() {
    return true;
  }

  @Override
  boolean createsTopics() {
    return reusesName;
  }

  @Override
  void formed(Cluster cluster) {
    long nowMs = cluster.scheduler().nowMs();
    endMs = nowMs + faultsMs();
    deleteAtMs = nowMs + 1_000 + cluster.random().nextInt(EXISTS_MS_MAX);
    reusesName = false;
    step(cluster, cluster.observer().clientPartitions().getFirst().id().topicId());
  }

  /** Requests get lost or are decided late, so each step follows from the committed metadata. */
  private void step(Cluster cluster, TopicId original) {
    DeletedTopic deleted = DeletedTopicsImage.of(cluster.observer().image()).find(original);
    if (deleted == null) {
      whileItExists(cluster, original);
    } else {
      whileDeleted(cluster, deleted);
    }
    cluster.scheduler().afterMs(STEP_MS, () -> step(cluster, original));
  }

  private void whileItExists(Cluster cluster, TopicId original) {
    long nowMs = cluster.scheduler().nowMs();
    List<TopicId> others =
        DeletedTopicsImage.of(cluster.observer().image()).all().stream()
            .map(DeletedTopic::id)
            .toList();
    if (!others.isEmpty()) {
      Operator.ask(cluster, new PurgeTopics(others));
    }
    if (nowMs >= deleteAtMs && nowMs < endMs) {
      cluster.trace().fault("the topic is to be deleted");
      isDeletionPlanned = true;
      delete(cluster, original);
    }
  }

  private void whileDeleted(Cluster cluster, DeletedTopic deleted) {
    long nowMs = cluster.scheduler().nowMs();
    if (isDeletionPlanned) {
      isDeletionPlanned = false;
      undeleteAtMs =
          nowMs
              + cluster.random().nextInt(cluster.random().nextBoolean() ? STEP_MS : DELETED_MS_MAX);
      deleteAtMs = undeleteAtMs + cluster.random().nextInt(EXISTS_MS_MAX);
      reusesName = cluster.random().nextInt(ONE_IN_REUSED) == 0;
    }
    if (nowMs < undeleteAtMs) {
      return;
    }
    reusesName = false;
    TopicImage successor = TopicsImage.of(cluster.observer().image()).find(deleted.name());
    if (successor != null) {
      cluster.trace().fault("the new topic is to be deleted");
      delete(cluster, successor.id());
    } else {
      cluster.trace().fault("the topic is to be undeleted");
      note(cluster, deleted);
      Operator.ask(cluster, new UndeleteTopic(deleted.id()));
    }
  }

  private static void delete(Cluster cluster, TopicId topic) {
    Operator.ask(cluster, new DeleteTopics(List.of(TopicRef.of(topic)), null));
  }

  private void note(Cluster cluster, DeletedTopic deleted) {
    for (PartitionRegistration partition : deleted.topic().partitions()) {
      noteIf(
          partition.deletion().markers().stream().anyMatch(MissedMarker::committed),
          Mechanism.MISSED_COMMIT_MARKER);
      noteIf(!partition.recovery().candidates().isEmpty(), Mechanism.CRASH_WHILE_DELETED);
    }
    noteIf(
        deleted.nameWasReused() && cluster.scenario().groups(), Mechanism.REUSED_NAME_WITH_OFFSETS);
    noteIf(!cluster.tier().copies().isEmpty(), Mechanism.TIERED_SEGMENTS);
  }

  private void noteIf(boolean condition, Mechanism mechanism) {
    if (condition) {
      reached.add(mechanism);
    }
  }

  /** A fault can bring back files of which no running broker knows. */
  @Override
  @Nullable String obstacle(Cluster cluster) {
    return cluster.brokers().stream()
        .filter(broker -> cluster.scenario().sparesDisks())
        .flatMap(broker ->
            cluster.machine(broker).disk().directories().stream()
                .filter(directory -> directory.toString().endsWith("-trash"))
                .map(directory -> "broker %s still has %s".formatted(broker, directory)))
        .findFirst()
        .orElse(null);
  }
}
