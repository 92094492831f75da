package dev.ritsem.broker.server.share;

import dev.ritsem.base.concurrent.FairExecutor;
import dev.ritsem.base.limit.SharedBudget;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.coordinator.share.SharePartitionKey;
import dev.ritsem.broker.replication.Partition;
import dev.ritsem.broker.replication.Replicas;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The share partitions of the partitions that this broker leads. They are loaded when the first
 * member fetches, and dropped when a group has no session left here. Thread-safe.
 */
public final class SharePartitions {
  private final Parts parts;
  private final ShareStateTurns turns;
  private final Map<SharePartitionKey, SharePartition> all = new ConcurrentHashMap<>();

  /** The keys of {@link #all} by group. A key changes only within an update of its entry there. */
  private final Map<String, Set<SharePartitionKey>> keysByGroup = new ConcurrentHashMap<>();

  /**
   * What all share partitions need.
   *
   * @param blockingIo looks up offsets by time and reads dead letters; accounts take turns
   */
  public record Parts(
      SharePersister persister,
      DeadLetterQueue deadLetters,
      ShareGroupValues values,
      ShareMetrics metrics,
      SharedBudget<String> memory,
      ShareTimer timer,
      Clock clock,
      FairExecutor blockingIo) {}

  public SharePartitions(Parts parts) {
    this.parts = parts;
    this.turns = new ShareStateTurns(parts.timer());
  }

  /** All share partitions in memory. */
  Collection<SharePartition> all() {
    return all.values();
  }

  /** The share partition in memory, or null. */
  public @Nullable SharePartition find(SharePartitionKey key) {
    return all.get(key);
  }

  /**
   * The share partition of a partition that this broker leads; loads it if necessary.
   *
   * @param account is charged for it then
   */
  public SharePartition of(SharePartitionKey key, Partition partition, String account) {
    SharePartition known = all.get(key);
    if (known != null && known.leaderEpoch() == partition.view().leaderEpoch()) {
      return known;
    }
    SharePartition[] fresh = new SharePartition[1];
    SharePartition current =
        all.compute(
            key,
            (same, before) -> {
              if (before != null && before.leaderEpoch() == partition.view().leaderEpoch()) {
                return before;
              }
              if (before != null) {
                before.releaseMemory();
              }
              fresh[0] =
                  new SharePartition(
                      key, partition, account, parts, turns, one -> forget(key, one));
              index(key);
              return fresh[0];
            });
    if (fresh[0] != null) {
      if (known != null) {
        known.stopLoading();
      }
      fresh[0].load();
    }
    return current;
  }

  private void forget(SharePartitionKey key, SharePartition unused) {
    all.computeIfPresent(
        key,
        (same, current) -> {
          if (!current.equals(unused)) {
            return current;
          }
          keysByGroup.computeIfPresent(
              key.groupId(), (group, keys) -> keys.remove(key) && keys.isEmpty() ? null : keys);
          return null;
        });
    unused.releaseMemory();
  }

  private void index(SharePartitionKey key) {
    keysByGroup.compute(
        key.groupId(),
        (group, known) -> {
          Set<SharePartitionKey> keys = known == null ? ConcurrentHashMap.newKeySet(1) : known;
          keys.add(key);
          return keys;
        });
  }

  /** A group has no session left on this broker. */
  void unused(String groupId) {
    for (SharePartitionKey key : keysByGroup.getOrDefault(groupId, Set.of())) {
      SharePartition one = all.get(key);
      if (one != null) {
        one.closeIfIdle();
      }
    }
  }

  /**
   * Drops those whose replica this broker does not have any more. They would keep it, with the
   * state of its log, for as long as their group has a session.
   */
  public void dropOfRemovedReplicas(Replicas replicas) {
    all.forEach((key, one) -> {
      if (!one.partition().equals(replicas.find(key.topicId(), key.partition()))) {
        one.replicaRemoved();
      }
    });
  }
}
