package dev.ritsem.broker.metadata.topic;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.metadata.controller.ControllerResult;
import dev.ritsem.broker.metadata.controller.DuplicateNames;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.topic.TopicEvent.PartitionChange;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;

/**
 * The controller's logic for partition reassignments (KIP-455). A reassignment first adds the new
 * replicas; {@link NextPartitionRegistration} completes it when all of them are in the ISR. Until
 * then it can be cancelled or replaced; replicas that only the replaced one added are removed
 * immediately.
 */
final class Reassignments {
  private final LeaderElection election;

  Reassignments(LeaderElection election) {
    this.election = election;
  }

  /**
   * Starts and cancels reassignments.
   *
   * @param factorMayChange whether the replication factor may change (KIP-860)
   */
  ControllerResult<List<PartitionResult>> alter(
      ClusterImage image, List<NewReassignment> wanted, boolean factorMayChange) {
    Set<TopicPartition> repeated =
        DuplicateNames.in(wanted.stream().map(NewReassignment::partition).toList());
    List<PartitionResult> results = new ArrayList<>();
    List<PartitionChange> changes = new ArrayList<>();
    for (NewReassignment reassignment : wanted) {
      TopicPartition partition = reassignment.partition();
      try {
        if (repeated.contains(partition)) {
          throw new WireException(
              ErrorCode.INVALID_REQUEST,
              "Partition " + partition + " is specified more than once.");
        }
        alter(image, reassignment, factorMayChange, changes);
        results.add(PartitionResult.success(partition));
      } catch (WireException e) {
        results.add(new PartitionResult(partition, e.error(), e.getMessage()));
      }
    }
    return new ControllerResult<>(PartitionChanges.events(changes), results);
  }

  private static TopicImage requireTopic(ClusterImage image, TopicPartition wanted) {
    TopicImage topic = TopicsImage.of(image).find(wanted.topic());
    if (topic == null) {
      throw unknown("Unable to find a topic named %s.".formatted(wanted.topic()));
    }
    return topic;
  }

  private static PartitionRegistration require(TopicImage topic, TopicPartition wanted) {
    PartitionRegistration partition = topic.partition(wanted.partition());
    if (partition == null) {
      throw unknown(
          "Unable to find partition %s:%s.".formatted(wanted.topic(), wanted.partition()));
    }
    return partition;
  }

  private static WireException unknown(String message) {
    return new WireException(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, message);
  }

  private void alter(
      ClusterImage image,
      NewReassignment wanted,
      boolean factorMayChange,
      List<PartitionChange> changes) {
    TopicImage topic = requireTopic(image, wanted.partition());
    PartitionRegistration before = require(topic, wanted.partition());
    List<Integer> brokerIds = wanted.brokerIds();
    List<BrokerId> target;
    if (brokerIds == null) {
      if (!before.reassigning()) {
        throw new WireException(ErrorCode.NO_REASSIGNMENT_IN_PROGRESS);
      }
      target = without(before.replicas(), before.addingReplicas());
    } else {
      PartitionPlanner.checkAssignment(image, brokerIds, 0);
      checkFactor(before, brokerIds.size(), factorMayChange);
      target = brokerIds.stream().map(BrokerId::new).toList();
      PartitionPlanner.checkNotCordoned(image, without(target, before.replicas()));
      election
          .racks(image, topic)
          .checkMove(
              wanted.partition(), without(before.replicas(), before.addingReplicas()), target);
    }
    NextPartitionRegistration next = reassigned(image, topic, before, target, wanted);
    next.decide()
        .ifPresent(after ->
            changes.add(new PartitionChange(topic.id(), wanted.partition().partition(), after)));
  }

  private NextPartitionRegistration reassigned(
      ClusterImage image,
      TopicImage topic,
      PartitionRegistration before,
      List<BrokerId> target,
      NewReassignment wanted) {
    List<BrokerId> origin = without(before.replicas(), before.addingReplicas());
    List<BrokerId> adding = without(target, origin);
    List<BrokerId> removing = without(origin, target);
    List<BrokerId> replicas = new ArrayList<>(target);
    replicas.addAll(removing);
    if (!election.uncleanAllowed(image, topic) && Collections.disjoint(before.isr(), replicas)) {
      throw new WireException(
          ErrorCode.INVALID_REPLICA_ASSIGNMENT,
          "Unable to revert partition assignment for %s:%s because it would require an unclean leader election."
              .formatted(wanted.partition().topic(), wanted.partition().partition()));
    }
    if (!election.uncleanAllowed(image, topic) && dropsLastGoodCopy(before, replicas)) {
      throw new WireException(
          ErrorCode.INVALID_REPLICA_ASSIGNMENT,
          "Unable to revert partition assignment for %s:%s because an added replica may have the last good copy of some records."
              .formatted(wanted.partition().topic(), wanted.partition().partition()));
    }
    if (dropsNeededRack(election.racks(image, topic), before, replicas)) {
      throw new WireException(
          ErrorCode.INVALID_REPLICA_ASSIGNMENT,
          ("Unable to revert partition assignment for %s:%s because committed records would remain in"
                  + " fewer racks than ritsem.min.insync.racks. Wait until the other replicas are in sync.")
              .formatted(wanted.partition().topic(), wanted.partition().partition()));
    }
    return election.next(image, topic, before).withReplicas(replicas, adding, removing);
  }

  /** A cancelled or replaced reassignment removes its added replicas without waiting for a copy. */
  private static boolean dropsLastGoodCopy(PartitionRegistration before, List<BrokerId> kept) {
    PartitionRecovery recovery = before.recovery();
    List<BrokerId> dropped = without(before.replicas(), kept);
    boolean intactRemains =
        kept.stream().anyMatch(id -> before.isComplete(id) && !recovery.isDamaged(id));
    return recovery.reports().stream()
            .anyMatch(report -> dropped.contains(report.broker()) && report.keepsLastCopy())
        || (!intactRemains
            && dropped.stream()
                .anyMatch(id ->
                    before.isComplete(id)
                        || (recovery.comparing() && recovery.candidates().contains(id))));
  }

  private static boolean dropsNeededRack(
      InSyncRacks racks, PartitionRegistration before, List<BrokerId> kept) {
    return racks.areNeeded(
        without(before.replicas(), kept).stream().filter(id -> !before.isArriving(id)).toList(),
        kept.stream().filter(before::isComplete).toList());
  }

  private static void checkFactor(
      PartitionRegistration before, int factor, boolean factorMayChange) {
    int present = before.targetReplicas().size();
    if (!factorMayChange && factor != present) {
      throw new WireException(
          ErrorCode.INVALID_REPLICATION_FACTOR,
          "The replication factor is changed from %s to %s".formatted(present, factor));
    }
  }

  private static List<BrokerId> without(List<BrokerId> ids, List<BrokerId> others) {
    return ids.stream().filter(id -> !others.contains(id)).toList();
  }
}
