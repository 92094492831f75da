package dev.ritsem.broker.replication.replica;

import static dev.ritsem.broker.replication.replica.ReplicaPhase.CLOSING;
import static dev.ritsem.broker.replication.replica.ReplicaPhase.FOLLOWING;
import static dev.ritsem.broker.replication.replica.ReplicaPhase.IDLE;
import static dev.ritsem.broker.replication.replica.ReplicaPhase.LEADING;
import static dev.ritsem.broker.replication.replica.ReplicaPhase.OFFLINE;
import static dev.ritsem.broker.replication.replica.ReplicaPhase.OPENING;
import static dev.ritsem.broker.replication.replica.ReplicaPhase.STANDBY;

import akka.actor.typed.ActorRef;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.log.ClosedLog;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.config.LogConfig;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state of a replica in its lifecycle. Immutable: each event returns the next state, or throws
 * an {@link IllegalStateException} if it is not allowed in the current phase.
 *
 * <p>One actor at a time causes the events: the {@link LogOwner} while it runs, and otherwise its
 * parent or the supervisor.
 *
 * @param status what requests see. A replica that starts from idle shows its idle role until it has
 *     a new one
 * @param owner takes the requests; null unless the replica's actors serve it
 * @param log the last log that was opened, even if it is closed by now; null before that, while the
 *     replica is idle, and after its deletion
 * @param closedLog the state of the log from the time when the replica becomes idle until its
 *     actors start
 */
record ReplicaLifecycle(
    ReplicaPhase phase,
    ReplicaStatus status,
    @Nullable ActorRef<LogOwnerCommand> owner,
    @Nullable Log log,
    @Nullable ClosedLog closedLog) {

  static ReplicaLifecycle initial(LogConfig config) {
    return new ReplicaLifecycle(OPENING, ReplicaStatus.starting(config), null, null, null);
  }

  /** The replica's actors have started. */
  ReplicaLifecycle started(ActorRef<LogOwnerCommand> newOwner) {
    return new ReplicaLifecycle(move(OPENING, IDLE, OPENING), status, newOwner, log, null);
  }

  ReplicaLifecycle opened(Log opened) {
    return new ReplicaLifecycle(move(STANDBY, OPENING), status, owner, opened, closedLog);
  }

  /** The log is closed for a repair, and will be opened again. */
  ReplicaLifecycle repairing() {
    return new ReplicaLifecycle(move(OPENING, STANDBY), status, owner, log, closedLog);
  }

  /** The replica leads, follows or stands down. */
  ReplicaLifecycle inRole(ReplicaStatus role) {
    ReplicaPhase wanted =
        switch (role.role()) {
          case LEADER -> LEADING;
          case FOLLOWER -> FOLLOWING;
          case OFFLINE -> STANDBY;
        };
    return new ReplicaLifecycle(
        move(wanted, STANDBY, LEADING, FOLLOWING), role, owner, log, closedLog);
  }

  ReplicaLifecycle idle(IdleState idle) {
    boolean hasNeverStarted = phase == OPENING && owner == null;
    return new ReplicaLifecycle(
        hasNeverStarted ? IDLE : move(IDLE, LEADING, FOLLOWING),
        ReplicaStatus.idle(status.config(), idle),
        null,
        null,
        idle.log());
  }

  /**
   * @param reason the error for requests from now on
   */
  ReplicaLifecycle closing(ErrorCode reason) {
    return refusing(move(CLOSING, OPENING, STANDBY, LEADING, FOLLOWING, OFFLINE), reason);
  }

  /**
   * @param reason the error for requests from now on
   */
  ReplicaLifecycle offline(ErrorCode reason) {
    return refusing(OFFLINE, reason);
  }

  ReplicaLifecycle reconfigured(LogConfig config) {
    return new ReplicaLifecycle(phase, status.with(config), owner, log, closedLog);
  }

  /** The files of the log are deleted. */
  ReplicaLifecycle deleted() {
    return new ReplicaLifecycle(phase, status, owner, null, closedLog);
  }

  private ReplicaLifecycle refusing(ReplicaPhase wanted, ErrorCode reason) {
    return new ReplicaLifecycle(
        wanted,
        ReplicaStatus.offline(status.leaderEpoch(), status.config(), reason),
        null,
        log,
        closedLog);
  }

  private ReplicaPhase move(ReplicaPhase wanted, ReplicaPhase... from) {
    if (!List.of(from).contains(phase)) {
      throw new IllegalStateException("A replica cannot go from %s to %s".formatted(phase, wanted));
    }
    return wanted;
  }
}
