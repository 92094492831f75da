package dev.ritsem.replication.hosting;

import dev.ritsem.model.BrokerId;
import dev.ritsem.model.ErrorCode;
import dev.ritsem.model.TopicIdPartition;
import dev.ritsem.model.TopicPartition;
import dev.ritsem.replication.PartitionHandle;
import dev.ritsem.replication.PartitionReplica;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * This broker's replicas, each from its start until its actor has stopped. Used on the supervisor's
 * thread, except for {@link #ofEntity}.
 */
final class HostedReplicas {
  private final BrokerId self;
  private final ReplicaHost host;
  private final ReplicaRegistry registry;
  private final Map<TopicIdPartition, HostedReplica> assigned = new HashMap<>();

  /** Replicas in deletion. A replica of the same name starts only after their end. */
  private final Map<TopicPartition, HostedReplica> deleting = new HashMap<>();

  private final Map<String, PartitionHandle> entities = new ConcurrentHashMap<>();

  HostedReplicas(BrokerId self, ReplicaHost host, ReplicaRegistry registry) {
    this.self = self;
    this.host = host;
    this.registry = registry;
  }

  /** The replica of an actor that starts; null if it must not start any more. On any thread. */
  @Nullable PartitionHandle ofEntity(String entityId) {
    return entities.get(entityId);
  }

  HostedReplica start(PartitionHandle partition) {
    String entityId = ReplicaHost.entityId(partition.id(), self);
    entities.put(entityId, partition);
    host.start(entityId);
    registry.add(partition);
    HostedReplica replica = new HostedReplica(partition);
    assigned.put(partition.id(), replica);
    return replica;
  }

  /** The replica that waits for its actor; null if it is not assigned to this broker. */
  @Nullable HostedReplica awaitingActor(PartitionHandle partition) {
    HostedReplica replica = deleting.get(partition.id().topicPartition());
    if (replica == null || replica.partition() != partition) {
      replica = assigned.get(partition.id());
    }
    return replica == null || replica.partition() != partition || replica.isStarted()
        ? null
        : replica;
  }

  /** The replicas that are not being deleted. */
  Collection<HostedReplica> assigned() {
    return Collections.unmodifiableCollection(assigned.values());
  }

  Set<TopicIdPartition> ids() {
    return Set.copyOf(assigned.keySet());
  }

  /** The replica, unless it is being deleted. */
  @Nullable HostedReplica find(TopicIdPartition id) {
    return assigned.get(id);
  }

  boolean isDeletingAny() {
    return !deleting.isEmpty();
  }

  boolean isDeleting(TopicPartition partition) {
    return deleting.containsKey(partition);
  }

  /**
   * Deletes a replica with its files; returns it, or null if there is none.
   *
   * @param reason the error for the requests that it has not answered
   */
  @Nullable HostedReplica delete(TopicIdPartition id, ErrorCode reason) {
    HostedReplica replica = assigned.remove(id);
    PartitionHandle partition = registry.find(id.topicId(), id.partition());
    if (partition != null) {
      registry.remove(partition);
    }
    if (replica != null) {
      deleting.put(id.topicPartition(), replica);
      replica.tell(new PartitionReplica.Delete(reason));
    }
    return replica;
  }

  /** The replica's actor has stopped. Returns whether it was deleted. */
  boolean stopped(PartitionHandle partition) {
    TopicIdPartition id = partition.id();
    entities.remove(ReplicaHost.entityId(id, self), partition);
    HostedReplica deleted = deleting.get(id.topicPartition());
    if (deleted != null && deleted.partition() == partition) {
      deleting.remove(id.topicPartition());
      return true;
    }
    assigned.remove(id);
    return false;
  }

  /** Replicas that have not started yet must not open a log any more. */
  void abandonStarts() {
    entities.clear();
    assigned.values().removeIf(replica -> !replica.isStarted());
    deleting.values().removeIf(replica -> !replica.isStarted());
  }

  boolean isEmpty() {
    return assigned.isEmpty() && deleting.isEmpty();
  }
}
