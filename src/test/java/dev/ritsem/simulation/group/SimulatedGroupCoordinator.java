package dev.ritsem.simulation.group;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.coordinator.ResponseCallback;
import dev.ritsem.broker.coordinator.SimulatedEntity;
import dev.ritsem.broker.coordinator.SimulatedEntity.Append;
import dev.ritsem.broker.coordinator.group.GroupStateMachine;
import dev.ritsem.broker.coordinator.group.GroupTypes;
import dev.ritsem.broker.coordinator.group.record.GroupEvent;
import dev.ritsem.broker.coordinator.group.type.GroupRequest;
import dev.ritsem.simulation.group.Ticket.Answer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The group's coordinator on one broker in one leader epoch. It loads the group and serves requests
 * until the broker learns about a newer epoch. One append is pending at a time; later records form
 * the next batch.
 */
final class SimulatedGroupCoordinator {
  private static final long NEVER = Long.MAX_VALUE;

  private final GroupEnvironment environment;
  private final int broker;
  private final int leaderEpoch;
  private final List<Append> waiting = new ArrayList<>();
  private @Nullable SimulatedEntity<GroupEvent, GroupRequest, GroupStateMachine> entity;
  private boolean isAppending;
  private boolean isOver;
  private long wakesAtMs = NEVER;

  SimulatedGroupCoordinator(GroupEnvironment environment, int broker, int leaderEpoch) {
    this.environment = environment;
    this.broker = broker;
    this.leaderEpoch = leaderEpoch;
  }

  int broker() {
    return broker;
  }

  int leaderEpoch() {
    return leaderEpoch;
  }

  void note(String answer) {
    environment.trace.note(broker + " at " + leaderEpoch + " answers: " + answer);
  }

  void load(List<Append> log) {
    if (isOver) {
      return;
    }
    SimulatedEntity<GroupEvent, GroupRequest, GroupStateMachine> loaded =
        new SimulatedEntity<>(
            GroupScenario.GROUP,
            environment.machines,
            GroupTypes.RECORDS,
            environment.clock,
            waiting::add);
    log.forEach(append -> append.records().forEach(loaded::replay));
    entity = loaded;
    loaded.loaded(environment.image());
    afterwards();
  }

  /** A request has arrived. */
  <R> void ask(
      String what,
      Function<ResponseCallback<R>, GroupRequest> request,
      Consumer<Answer<R>> network) {
    Ticket<R> ticket =
        new Ticket<>(what, this, environment.mutation, environment.observer, network);
    GroupRequest asked = request.apply(ticket);
    if (isOver) {
      asked.refuse(ErrorCode.NOT_COORDINATOR, null);
    } else if (entity == null) {
      asked.refuse(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS, null);
    } else {
      entity.handle(asked);
      afterwards();
    }
  }

  void topicsChanged() {
    if (entity != null && !isOver) {
      entity.topicsChanged(environment.image());
      afterwards();
    }
  }

  void written(List<Append> batch) {
    settle(loaded -> batch.forEach(loaded::written));
  }

  void unknown(List<Append> batch, ErrorCode error) {
    settle(loaded -> batch.forEach(append -> loaded.unknown(append, error)));
  }

  /** What waits behind it was built on it, and is void too. */
  void refused(List<Append> batch, ErrorCode error) {
    waiting.clear();
    settle(loaded -> loaded.refused(batch.get(0), error));
  }

  private void settle(Consumer<SimulatedEntity<GroupEvent, GroupRequest, GroupStateMachine>> how) {
    isAppending = false;
    if (entity != null && !isOver) {
      how.accept(entity);
      afterwards();
    }
  }

  /** The log has refused an append because another broker leads. */
  void lostLeadership() {
    resign();
  }

  /** It learns that its leader epoch is over. */
  void resign() {
    if (isOver) {
      return;
    }
    isOver = true;
    environment.hostsNoMore(this);
    if (entity != null) {
      entity.unloaded();
    }
  }

  /** Its process is killed; no client is notified. */
  void die() {
    isOver = true;
    entity = null;
    environment.observer.died(this);
  }

  private void afterwards() {
    if (entity == null || isOver) {
      return;
    }
    if (!isAppending && !waiting.isEmpty()) {
      isAppending = true;
      environment.log.append(this, List.copyOf(waiting));
      waiting.clear();
    }
    long next = entity.nextTimerInMs();
    long atMs = next == NEVER ? NEVER : environment.scheduler.nowMs() + next;
    if (atMs < wakesAtMs && environment.mutation.hasTimers()) {
      wakesAtMs = atMs;
      environment.scheduler.afterMs(next, () -> wake(atMs));
    }
  }

  private void wake(long atMs) {
    if (entity == null || isOver || atMs != wakesAtMs) {
      return;
    }
    wakesAtMs = NEVER;
    entity.timeReached();
    afterwards();
  }

  @Override
  public String toString() {
    return "broker %d in epoch %d%s"
        .formatted(broker, leaderEpoch, isOver ? " (over)" : entity == null ? " (loading)" : "");
  }
}
