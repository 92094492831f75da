package dev.ritsem.broker.registry;

import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The state as one call sees it: fixed during an attempt, and not held between attempts. */
final class CallState {
  private final StoredState stored;

  /** Null between attempts, which never overlap. */
  private @Nullable RegistryState current;

  CallState(StoredState stored) {
    this.stored = stored;
  }

  /** See {@link StoredState#catchUp}. */
  CompletionStage<Void> catchUp(RegistryWriter writer) {
    return stored.catchUp(writer);
  }

  /** Runs an attempt with the newest state. */
  <T> T during(Supplier<T> attempt) {
    current = stored.get();
    try {
      return attempt.get();
    } finally {
      current = null;
    }
  }

  RegistryState get() {
    return Objects.requireNonNull(current, "a call has a state only during an attempt");
  }
}
