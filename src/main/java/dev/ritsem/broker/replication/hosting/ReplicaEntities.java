package dev.ritsem.broker.replication.hosting;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.RecipientRef;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.broker.replication.dispatch.ActorDispatchers;
import dev.ritsem.broker.replication.replica.LogOwner;
import dev.ritsem.broker.replication.replica.ReplicaEntity;
import dev.ritsem.broker.replication.replica.ReplicaHandle;
import dev.ritsem.broker.replication.replica.ReplicaRegistry;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * This broker's replicas, each from its start until its actor has stopped. Used on the supervisor's
 * thread, except for {@link #behaviorOf}.
 */
final class ReplicaEntities {
  private final ReplicaRegistry registry;
  private final Map<TopicIdPartition, ReplicaEntityRef> assigned = new HashMap<>();

  /** Replicas in deletion. A replica of the same name starts only after their end. */
  private final Map<TopicPartition, ReplicaEntityRef> deleting = new HashMap<>();

  /** Replicas without an actor yet, by entity id. A start and a shutdown race to remove one. */
  private final Map<String, ReplicaHandle> starting = new ConcurrentHashMap<>();

  private final ReplicaEntity.Node node;
  private final int eventLoops;
  private final ActorRef<LogOwner.Closed> closed;
  private final Function<String, RecipientRef<ReplicaEntity.Command>> entities;

  /**
   * How many actors have stopped without passivation. Commands for such an actor may still be on
   * their way, so this is a part of later entity ids.
   */
  private int crashes;

  ReplicaEntities(
      ActorContext<?> supervisor,
      ReplicaSupervisor.Parts parts,
      ReplicaEntity.Node node,
      ActorRef<LogOwner.Closed> closed) {
    this.closed = closed;
    this.registry = parts.registry();
    this.node = node;
    this.eventLoops = parts.eventLoops();
    this.entities = parts.host().start(supervisor, parts.self(), this::behaviorOf);
  }

  private Behavior<ReplicaEntity.Command> behaviorOf(
      String entityId, Consumer<ActorRef<ReplicaEntity.Command>> passivate) {
    ReplicaHandle partition = starting.remove(entityId);
    return partition == null
        ? Behaviors.stopped()
        : ReplicaEntity.create(
            new ReplicaEntity.Parts(
                partition,
                node,
                ActorDispatchers.eventLoopOf(partition.id(), eventLoops),
                passivate));
  }

  /** Adds a replica, whose actor starts with the first command. */
  ReplicaEntityRef start(ReplicaHandle partition) {
    TopicIdPartition id = partition.id();
    String entityId = id.topicId() + ":" + id.partition() + (crashes == 0 ? "" : "." + crashes);
    starting.put(entityId, partition);
    ReplicaEntityRef replica = new ReplicaEntityRef(partition, entityId, entities.apply(entityId));
    registry.add(partition);
    assigned.put(id, replica);
    return replica;
  }

  /** The replica has closed or deleted its log: its actor can stop. */
  void passivate(ReplicaHandle partition) {
    ReplicaEntityRef replica = of(partition);
    if (replica != null) {
      replica.passivate();
    }
  }

  private @Nullable ReplicaEntityRef of(ReplicaHandle partition) {
    ReplicaEntityRef deleted = deleting.get(partition.id().topicPartition());
    return deleted != null && deleted.partition() == partition
        ? deleted
        : assigned.get(partition.id());
  }

  /** The replicas that are not being deleted. */
  Collection<ReplicaEntityRef> assigned() {
    return Collections.unmodifiableCollection(assigned.values());
  }

  Set<TopicIdPartition> ids() {
    return Set.copyOf(assigned.keySet());
  }

  /** The replica, unless it is being deleted. */
  @Nullable ReplicaEntityRef find(TopicIdPartition id) {
    return assigned.get(id);
  }

  int deletingCount() {
    return deleting.size();
  }

  /** The topics of the replicas that are being deleted. */
  Set<TopicId> deletingTopics() {
    return deleting.values().stream()
        .map(replica -> replica.partition().id().topicId())
        .collect(Collectors.toUnmodifiableSet());
  }

  int size() {
    return assigned.size() + deleting.size();
  }

  boolean isDeleting(TopicPartition partition) {
    return deleting.containsKey(partition);
  }

  /**
   * Deletes a replica with its files; returns it, or null if there is none.
   *
   * @param reason the error for the requests that it has not answered
   */
  @Nullable ReplicaEntityRef delete(TopicIdPartition id, ErrorCode reason) {
    return end(id, new ReplicaEntity.Delete(reason));
  }

  /** Like {@link #delete}, but only closes the log. */
  @Nullable ReplicaEntityRef close(TopicIdPartition id, ErrorCode reason) {
    return end(id, new ReplicaEntity.Close(reason, closed));
  }

  private @Nullable ReplicaEntityRef end(TopicIdPartition id, ReplicaEntity.Command last) {
    ReplicaEntityRef replica = assigned.remove(id);
    ReplicaHandle partition = registry.find(id.topicId(), id.partition());
    if (partition != null) {
      registry.remove(partition);
    }
    if (replica != null) {
      deleting.put(id.topicPartition(), replica);
      replica.tell(last);
    }
    return replica;
  }

  /** The replica's actor has stopped. Returns whether it was deleted. */
  boolean stopped(ReplicaHandle partition) {
    ReplicaEntityRef replica = of(partition);
    if (replica == null || !replica.isPassivating()) {
      crashes++;
    }
    if (deleting.remove(partition.id().topicPartition(), replica)) {
      return true;
    }
    assigned.remove(partition.id());
    return false;
  }

  /** Replicas that have not started yet must not open a log any more. */
  void abandonStarts() {
    assigned.values().removeIf(replica -> starting.remove(replica.entityId()) != null);
    deleting.values().removeIf(replica -> starting.remove(replica.entityId()) != null);
  }

  boolean isEmpty() {
    return assigned.isEmpty() && deleting.isEmpty();
  }
}
