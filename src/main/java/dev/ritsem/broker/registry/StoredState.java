package dev.ritsem.broker.registry;

import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

/**
 * The newest state that is known to be stored. Calls that wait share it, because a state of their
 * own would keep all that was replaced since. Thread-safe.
 */
final class StoredState {
  private record Reading(long number, RegistryState state) {}

  private final AtomicLong readings = new AtomicLong();
  private final AtomicReference<Reading> newest =
      new AtomicReference<>(new Reading(0, RegistryState.EMPTY));

  /** Completes when {@link #get} has all changes that were acknowledged before this call. */
  CompletionStage<Void> catchUp(RegistryWriter writer) {
    // Numbered by the state machine, because the results can arrive here in another order.
    return writer
        .decide(state -> RegistryDecision.of(new Reading(readings.incrementAndGet(), state)))
        .thenAccept(reading -> newest.accumulateAndGet(reading, StoredState::later));
  }

  private static Reading later(Reading one, Reading other) {
    return one.number() > other.number() ? one : other;
  }

  /** An empty state before the first {@link #catchUp}. */
  RegistryState get() {
    return Objects.requireNonNull(newest.get()).state();
  }
}
