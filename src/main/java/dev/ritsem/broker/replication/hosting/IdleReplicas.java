package dev.ritsem.broker.replication.hosting;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.log.ClosedLog;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.broker.replication.replica.IdleRoles;
import dev.ritsem.broker.replication.replica.IdleState;
import dev.ritsem.broker.replication.replica.ReplicaEntity;
import dev.ritsem.broker.replication.replica.ReplicaHandle;
import dev.ritsem.broker.replication.replica.ReplicaRegistry;
import dev.ritsem.broker.replication.replica.ReplicaState.Assignment;
import dev.ritsem.broker.replication.replica.ReplicaStatus;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The replicas that are not used. They have no actors and no open logs, so that a start, its memory
 * and its open files grow with what is used.
 *
 * <p>A replica begins idle if it has no files yet, or the last stop closed its log in order. It
 * becomes idle again when it was not used between two checks of the retention: {@link
 * IdlingBehavior}. Neither compaction, tiered storage nor delayed delivery may work on it. It is
 * started by the first request that needs its records, by new records of its leader, by a change of
 * these conditions, and when its oldest records expire. Used on the supervisor's thread only.
 */
final class IdleReplicas {
  /** Prefix of the topics of the nodes, which read them without a fetch request. */
  private static final String OWN_TOPICS = "__";

  /** How many logs are closed at the same time. */
  private static final int CLOSING_MAX = 16;

  private final IdleRoles roles;
  private final LogDirectoryPlacement placement;
  private final ReplicaRegistry registry;
  private final Clock clock;
  private final Consumer<ReplicaHandle> start;
  private final Map<TopicIdPartition, ReplicaHandle> idle = new HashMap<>();

  /**
   * Replicas whose logs are being closed, with the commands that wait for it. By name, because a
   * new topic of the same name must wait for the files.
   */
  private final Map<TopicPartition, List<ReplicaSupervisor.Command>> closing = new HashMap<>();

  /** Replicas that were found unused and wait, because closing a log takes the disk's time. */
  private final Deque<ReplicaEntityRef> unused = new ArrayDeque<>();

  /**
   * @param start requests the start of a replica; called on any thread
   */
  IdleReplicas(
      IdleRoles roles,
      LogDirectoryPlacement placement,
      ReplicaRegistry registry,
      Clock clock,
      Consumer<ReplicaHandle> start) {
    this.roles = roles;
    this.placement = placement;
    this.registry = registry;
    this.clock = clock;
    this.start = start;
  }

  /** The log of a replica that can begin idle; null if it must be started. */
  @Nullable ClosedLog logOf(TopicIdPartition id, LogConfig config) {
    if (!canBeIdle(id, config)) {
      return null;
    }
    ClosedLog log = placement.place(id).takeClosed(id);
    return log == null || log.hasExpired(config, clock.nowMs()) ? null : log;
  }

  /** Adds a replica. */
  void add(ReplicaHandle replica, ClosedLog log) {
    replica.becomeIdle(new IdleState(log, () -> start.accept(replica)));
    registry.add(replica);
    idle.put(replica.id(), replica);
  }

  /**
   * Gives an idle replica its role.
   *
   * @param assignment null for no role
   * @return false if there is none, or it must be started
   */
  boolean follow(TopicIdPartition id, @Nullable Assignment assignment, LogConfig config) {
    ReplicaHandle replica = idle.get(id);
    IdleState state = replica == null ? null : replica.idle();
    if (replica == null
        || state == null
        || state.isNeeded()
        || !canBeIdle(id, config)
        || (assignment != null
            && assignment.recovery().deletedBefore() > state.log().logStartOffset())
        || state.log().hasExpired(config, clock.nowMs())) {
      return false;
    }
    roles.assign(replica, state, assignment);
    replica.reconfigure(config);
    return true;
  }

  private boolean canBeIdle(TopicIdPartition id, LogConfig config) {
    return !id.topic().startsWith(OWN_TOPICS)
        && config.deletes()
        && !config.compacts()
        && !config.isTiered()
        && !config.isMirror()
        && !config.value(TopicSettings.DELAYED_DELIVERY);
  }

  /** Takes out a replica that starts now, or was deleted; null if it is not idle. */
  @Nullable ReplicaHandle take(TopicIdPartition id) {
    ReplicaHandle replica = idle.remove(id);
    IdleState state = replica == null ? null : replica.idle();
    if (state != null) {
      state.begin();
      placement.place(id).reopens(state.log());
    }
    return replica;
  }

  /**
   * Closes the logs that are not used.
   *
   * @param replicas candidates that have an actor
   */
  void closeUnused(Stream<ReplicaEntityRef> replicas) {
    unused.clear();
    replicas.filter(this::isUnused).forEach(unused::add);
    closeNext();
  }

  boolean isUnused(ReplicaEntityRef replica) {
    ReplicaHandle partition = replica.partition();
    ReplicaStatus status = partition.status();
    // It may have been deleted or moved since it was found.
    return registry.find(partition.id().topicPartition()) == partition
        && status.log() != null
        && status.log().footprint().isUnused()
        && !partition.isMoving()
        && !isClosing(partition.id().topicPartition())
        && canBeIdle(partition.id(), status.config());
  }

  private void closeNext() {
    while (closing.size() < CLOSING_MAX && !unused.isEmpty()) {
      ReplicaEntityRef next = unused.remove();
      if (isUnused(next)) {
        closing.put(next.partition().id().topicPartition(), new ArrayList<>(0));
        next.tell(new ReplicaEntity.BecomeIdle());
      }
    }
  }

  /** Whether the log of a replica is being closed: then it must get no role, and not be deleted. */
  boolean isClosing(TopicPartition partition) {
    return closing.containsKey(partition);
  }

  /** Keeps a command until the replica is idle; false if it does not become idle. */
  boolean defer(TopicPartition partition, ReplicaSupervisor.Command command) {
    List<ReplicaSupervisor.Command> waiting = closing.get(partition);
    return waiting != null && waiting.add(command);
  }

  /**
   * The log of a replica was closed and its actor has stopped, or it stays in use.
   *
   * @return the commands that have waited
   */
  List<ReplicaSupervisor.Command> closed(ReplicaHandle replica) {
    List<ReplicaSupervisor.Command> waiting = closing.remove(replica.id().topicPartition());
    if (waiting == null) {
      return List.of();
    }
    if (replica.idle() != null) {
      idle.put(replica.id(), replica);
      registry.changed();
    }
    closeNext();
    return waiting;
  }

  boolean contains(TopicIdPartition id) {
    return idle.containsKey(id);
  }

  /**
   * The metadata have no replica here any more.
   *
   * @return the replica if it must start, to refuse the requests that wait for it; else null
   */
  @Nullable ReplicaHandle standDown(TopicIdPartition id) {
    ReplicaHandle replica = idle.get(id);
    IdleState state = replica == null ? null : replica.idle();
    if (replica == null || state == null) {
      return null;
    }
    if (state.isNeeded()) {
      return take(id);
    }
    roles.assign(replica, state, null);
    return null;
  }

  Set<TopicIdPartition> ids() {
    return Set.copyOf(idle.keySet());
  }

  /** Has the replicas started whose oldest records have expired, and expires producers. */
  void startExpired() {
    long nowMs = clock.nowMs();
    for (ReplicaHandle replica : idle.values()) {
      replica.expireIdleProducers(nowMs);
      IdleState state = replica.idle();
      if (state != null && state.log().hasExpired(replica.status().config(), nowMs)) {
        state.need();
      }
    }
  }

  /** Takes the replicas of a failed directory offline, and returns them. */
  List<TopicIdPartition> fail(ReplicaDirectory directory) {
    List<ReplicaHandle> here = new ArrayList<>(idle.values());
    here.removeIf(replica -> replica.home() != directory);
    here.forEach(replica -> replica.goOffline(ErrorCode.KAFKA_STORAGE_ERROR));
    List<TopicIdPartition> ids = here.stream().map(ReplicaHandle::id).toList();
    ids.forEach(idle::remove);
    return ids;
  }

  /** The node stops: their logs stay as they are. */
  void close() {
    unused.clear();
    idle.values().forEach(replica -> replica.goOffline(ErrorCode.NOT_LEADER_OR_FOLLOWER));
    idle.clear();
  }
}
