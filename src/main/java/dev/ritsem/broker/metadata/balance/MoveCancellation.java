package dev.ritsem.broker.metadata.balance;

import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.metadata.topic.InSyncRacks;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The end of a move before its time. Records may have been committed on its targets; these stay
 * unless two of the old replicas have the records, too, and the old replicas that have them span
 * enough racks.
 */
final class MoveCancellation {
  private MoveCancellation() {}

  /** The replicas that the partition gets instead; null for those that it had before. */
  static @Nullable List<BrokerId> replicas(PartitionRegistration moving, InSyncRacks racks) {
    if (!needsTargets(moving, racks)) {
      return null;
    }
    List<BrokerId> replicas = new ArrayList<>(moving.targetReplicas());
    int count = replicas.size();
    replicas.removeIf(one -> moving.addingReplicas().contains(one) && !moving.isComplete(one));
    moving.removingReplicas().stream()
        .sorted(Comparator.comparing(one -> !moving.isComplete(one)))
        .limit(count - replicas.size())
        .forEach(replicas::add);
    return replicas;
  }

  /** False if all targets are needed: then the move can only wait for them. */
  static boolean changes(PartitionRegistration moving, InSyncRacks racks) {
    return !moving.targetReplicas().equals(replicas(moving, racks));
  }

  private static boolean needsTargets(PartitionRegistration moving, InSyncRacks racks) {
    List<BrokerId> targets = moving.addingReplicas();
    List<BrokerId> complete = targets.stream().filter(moving::isComplete).toList();
    List<BrokerId> others =
        moving.replicas().stream()
            .filter(one -> !targets.contains(one) && moving.isComplete(one))
            .toList();
    return !complete.isEmpty()
        && (others.size() < 2
            || targets.containsAll(moving.isr())
            || racks.areNeeded(complete, others));
  }
}
