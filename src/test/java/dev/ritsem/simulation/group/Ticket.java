package dev.ritsem.simulation.group;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.coordinator.ResponseCallback;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The reply of a request that has reached a coordinator: counts the answers, and hands the first
 * one to the network.
 */
final class Ticket<R> implements ResponseCallback<R> {
  private final String what;
  private final SimulatedGroupCoordinator coordinator;
  private final GroupMutation mutation;
  private final GroupObserver observer;
  private final Consumer<Answer<R>> network;
  private int answers;

  /**
   * What a client gets.
   *
   * @param response null if it was refused
   */
  record Answer<R>(@Nullable R response, ErrorCode error, int leaderEpoch) {}

  Ticket(
      String what,
      SimulatedGroupCoordinator coordinator,
      GroupMutation mutation,
      GroupObserver observer,
      Consumer<Answer<R>> network) {
    this.what = what;
    this.coordinator = coordinator;
    this.mutation = mutation;
    this.observer = observer;
    this.network = network;
    observer.arrived(this);
  }

  @Override
  public void send(R response) {
    answer(new Answer<>(mutation.response(response), ErrorCode.NONE, coordinator.leaderEpoch()));
  }

  @Override
  public void refuse(ErrorCode error, @Nullable String message) {
    answer(new Answer<>(null, error, coordinator.leaderEpoch()));
  }

  private void answer(Answer<R> answer) {
    coordinator.note(
        what + ": " + (answer.response() == null ? answer.error() : answer.response()));
    for (int i = mutation.answersOf(what); i > 0; i--) {
      answers++;
      observer.answered(this);
      network.accept(answer);
    }
  }

  int answers() {
    return answers;
  }

  SimulatedGroupCoordinator coordinator() {
    return coordinator;
  }

  @Override
  public String toString() {
    return what + " at " + coordinator;
  }
}
