package dev.ritsem.broker.replication.replica;

import akka.actor.typed.ActorRef;
import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.LeaderEpoch;
import dev.ritsem.base.limit.Shrinking;
import dev.ritsem.broker.log.ClosedLog;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.read.LogView;
import dev.ritsem.broker.replication.PartitionView;
import dev.ritsem.broker.replication.Role;
import dev.ritsem.broker.replication.role.VerificationGuards;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The idle state of a replica: it has no actors, and its log is not open. It answers what the last
 * state of the log can answer. The first request that needs more has the replica started, and waits
 * for the owner of the log. Toward other replicas it has an {@link IdleRole}. Thread-safe.
 */
public final class IdleState {
  private final ClosedLog log;
  private final Runnable start;

  private volatile @Nullable View view;
  private volatile @Nullable IdleRole duty;

  // Guarded by this.
  private final List<LogOwnerCommand> waiting = Shrinking.list();

  /** How many of {@link #waiting} were sent to the last owner. */
  private int returned;

  private @Nullable VerificationGuards guards;
  private @Nullable ActorRef<LogOwnerCommand> owner;
  private @Nullable CompletableFuture<Void> opened;
  private boolean needed;
  private boolean ended;

  /**
   * A role of the replica.
   *
   * @param replicas of a leader: all of the partition; else empty
   */
  record View(Role role, LeaderEpoch leaderEpoch, List<BrokerId> replicas, LogView log) {}

  /**
   * @param start requests the start of the replica
   */
  public IdleState(ClosedLog log, Runnable start) {
    this.log = log;
    this.start = start;
  }

  public ClosedLog log() {
    return log;
  }

  /** From now on requests see this role. */
  void show(Role role, LeaderEpoch epoch, List<BrokerId> replicas) {
    View before = view;
    if (before == null
        || before.role() != role
        || !before.leaderEpoch().equals(epoch)
        || !before.replicas().equals(replicas)) {
      LogView shown =
          role == Role.LEADER ? log.view(epoch.value(), this::whenOpen) : log.view(this::whenOpen);
      view = new View(role, epoch, replicas, shown);
    }
  }

  /** The replica neither leads nor follows from now on. */
  void standDown() {
    view = null;
    take(null);
  }

  /** Null without a role. */
  @Nullable View view() {
    return view;
  }

  /** The replica as clients see it; null without a role. */
  @Nullable PartitionView view(LogConfig config) {
    View now = view;
    return now == null
        ? null
        : new PartitionView(
            now.role(),
            now.leaderEpoch().value(),
            now.log(),
            config,
            ErrorCode.NONE,
            now.role() == Role.LEADER ? log.logEndOffset() : 0);
  }

  boolean leads() {
    View now = view;
    return now != null && now.role() == Role.LEADER;
  }

  @Nullable IdleRole duty() {
    return duty;
  }

  /** The duty, if it is of this leader epoch. */
  @Nullable IdleRole dutyIn(LeaderEpoch epoch) {
    IdleRole now = duty;
    return now != null && now.leaderEpoch().equals(epoch) ? now : null;
  }

  /** Ends the duty, and has another one or none. */
  void take(@Nullable IdleRole next) {
    IdleRole before = duty;
    duty = next;
    if (before != null) {
      before.end();
    }
  }

  /** The caller ends the duty of this leader epoch; null if there is none. */
  @Nullable IdleRole handOver(LeaderEpoch epoch) {
    IdleRole given = dutyIn(epoch);
    if (given != null) {
      duty = null;
    }
    return given;
  }

  /** The replica starts now, whatever the reason. */
  public void begin() {
    synchronized (this) {
      needed = true;
    }
    IdleRole now = duty;
    if (now != null) {
      now.pause();
    }
  }

  /** Whether something has requested the start. */
  public synchronized boolean isNeeded() {
    return needed;
  }

  /** Has the replica started. */
  public void need() {
    synchronized (this) {
      if (needed || ended) {
        return;
      }
      needed = true;
    }
    start.run();
  }

  /** Complete when the replica has its role, or has failed. */
  public CompletableFuture<Void> whenOpen() {
    CompletableFuture<Void> result;
    synchronized (this) {
      if (opened == null) {
        opened = new CompletableFuture<>();
      }
      result = opened;
      if (ended) {
        result.complete(null);
      }
    }
    need();
    return result.copy();
  }

  /**
   * Sends a request to the owner of the log, in order, as soon as there is one.
   *
   * @return false if too many wait, or the replica has ended
   */
  boolean tellOwner(LogOwnerCommand request) {
    synchronized (this) {
      if (owner != null) {
        owner.tell(request);
        return true;
      }
      if (ended || waiting.size() >= LogOwner.STASHED_MAX) {
        return false;
      }
      waiting.add(request);
    }
    need();
    return true;
  }

  /**
   * Adds a request that the last owner of the log has received while the replica became idle. Its
   * sender may have sent others since, which follow it.
   */
  void giveBack(LogOwnerCommand request) {
    synchronized (this) {
      if (owner == null && !ended && waiting.size() < LogOwner.STASHED_MAX) {
        waiting.add(returned, request);
        returned++;
      } else {
        UndeliveredRequests.answer(request);
        return;
      }
    }
    need();
  }

  /** The guards of transactions that begin in this log; its next leader takes them over. */
  synchronized VerificationGuards guards() {
    if (guards == null) {
      guards = new VerificationGuards();
    }
    return guards;
  }

  /** The owner of the log has started. */
  synchronized void attach(ActorRef<LogOwnerCommand> newOwner) {
    owner = newOwner;
    waiting.forEach(newOwner::tell);
    waiting.clear();
  }

  /**
   * The replica has its role, or is offline. Requests without an owner are refused.
   *
   * @param taken the guards of the leader that it is now; null if it does not lead
   */
  void end(@Nullable VerificationGuards taken) {
    take(null);
    VerificationGuards given = guards();
    if (given != taken) {
      given.forgetAll();
    }
    List<LogOwnerCommand> refused;
    CompletableFuture<Void> waited;
    synchronized (this) {
      ended = true;
      refused = List.copyOf(waiting);
      waiting.clear();
      waited = opened;
    }
    refused.forEach(UndeliveredRequests::answer);
    if (waited != null) {
      waited.complete(null);
    }
  }
}
