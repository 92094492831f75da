package dev.ritsem.broker.replication.replica;

import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.broker.replication.BrokerTopicMetrics;
import dev.ritsem.broker.replication.RepairMetrics;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * This broker's replicas by name and by topic id. Only {@code ReplicaSupervisor} adds and removes;
 * any thread reads, without a lock.
 */
public final class ReplicaRegistry {
  private static final ReplicaHandle[] NONE = {};

  private final ConcurrentHashMap<TopicPartition, ReplicaHandle> byName = new ConcurrentHashMap<>();

  /** By topic, then by partition number; arrays are replaced, never changed. */
  private final ConcurrentHashMap<TopicId, ReplicaHandle[]> byId = new ConcurrentHashMap<>();

  /** All replicas; null after a change, until they are asked for. */
  private volatile @Nullable List<ReplicaHandle> all;

  private final BrokerTopicMetrics allTopics = BrokerTopicMetrics.ofAllTopics();
  private final RepairMetrics repairMetrics = new RepairMetrics();

  /** The counters of a partition's topic, from its first partition here to its last. */
  public BrokerTopicMetrics metricsOf(TopicIdPartition id) {
    for (ReplicaHandle partition : byId.getOrDefault(id.topicId(), NONE)) {
      if (partition != null) {
        return partition.metrics();
      }
    }
    return allTopics.ofTopic(id.topic());
  }

  /** The heap that the counters of all topics take. */
  public long metricsBytes() {
    return all().stream()
        .map(ReplicaHandle::metrics)
        .distinct()
        .mapToLong(BrokerTopicMetrics::heapBytes)
        .sum();
  }

  public RepairMetrics repairMetrics() {
    return repairMetrics;
  }

  public BrokerTopicMetrics metricsOfAllTopics() {
    return allTopics;
  }

  public @Nullable ReplicaHandle find(TopicPartition topicPartition) {
    return byName.get(topicPartition);
  }

  public @Nullable ReplicaHandle find(TopicId topicId, int partition) {
    ReplicaHandle[] partitions = byId.getOrDefault(topicId, NONE);
    return partition >= 0 && partition < partitions.length ? partitions[partition] : null;
  }

  /** The same object until a replica is added or removed. */
  public List<ReplicaHandle> all() {
    List<ReplicaHandle> known = all;
    return known == null ? readAll() : known;
  }

  private synchronized List<ReplicaHandle> readAll() {
    List<ReplicaHandle> read = List.copyOf(byName.values());
    all = read;
    return read;
  }

  /**
   * A replica was added, removed, or is idle now: {@link #all} is another list. One that was read
   * meanwhile may lack the change.
   */
  public synchronized void changed() {
    all = null;
  }

  public void add(ReplicaHandle replica) {
    TopicIdPartition id = replica.id();
    byId.compute(
        id.topicId(),
        (topicId, partitions) -> {
          ReplicaHandle[] before = partitions == null ? NONE : partitions;
          int size = Math.max(before.length, id.partition() + 1);
          ReplicaHandle[] after = Arrays.copyOf(before, size);
          after[id.partition()] = replica;
          return after;
        });
    byName.put(id.topicPartition(), replica);
    changed();
  }

  /** Takes a replica out; another one of the same name, of a newer topic, stays. */
  public void remove(ReplicaHandle replica) {
    TopicIdPartition id = replica.id();
    byName.remove(id.topicPartition(), replica);
    changed();
    byId.computeIfPresent(
        id.topicId(),
        (topicId, partitions) -> {
          ReplicaHandle[] after = partitions.clone();
          after[id.partition()] = null;
          return Arrays.stream(after).allMatch(other -> other == null) ? null : after;
        });
  }
}
