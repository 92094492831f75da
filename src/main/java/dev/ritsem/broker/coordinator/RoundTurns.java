package dev.ritsem.broker.coordinator;

import dev.ritsem.base.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Lets all rounds over the entities of a partition share one {@link EntityTurns#TURN}, after which
 * they pause. A message of an actor to itself is no pause: the actor keeps its event loop, and with
 * it the sockets and partitions of that loop. For one actor.
 *
 * @param <R> rounds
 */
final class RoundTurns<R> {
  /** Steps before the actor looks at its other messages. */
  private static final int STEPS_PER_BATCH = 100;

  private final Clock clock;
  private final List<R> paused = new ArrayList<>();
  private long spentNanos;

  RoundTurns(Clock clock) {
    this.clock = clock;
  }

  /**
   * Runs a batch of a round's steps.
   *
   * @param step returns false if there was nothing to do
   * @return false if the turn was already over; the round is then kept for {@link #next}
   */
  boolean run(R round, BooleanSupplier step) {
    if (isOver()) {
      paused.add(round);
      return false;
    }
    long originNanos = clock.nanoTime() - spentNanos;
    for (int i = 0; i < STEPS_PER_BATCH && !isOver() && step.getAsBoolean(); i++) {
      spentNanos = clock.nanoTime() - originNanos;
    }
    return true;
  }

  /** Whether {@link #next} has to be called after a pause. */
  boolean needsNext() {
    return !paused.isEmpty();
  }

  /** Begins a turn, and returns the rounds that have waited for it, in order. */
  List<R> next() {
    spentNanos = 0;
    List<R> rounds = List.copyOf(paused);
    paused.clear();
    return rounds;
  }

  private boolean isOver() {
    return spentNanos >= EntityTurns.TURN.toNanos();
  }
}
