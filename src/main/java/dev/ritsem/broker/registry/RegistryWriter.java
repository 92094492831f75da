package dev.ritsem.broker.registry;

import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Reads and changes the registry where its state is. Thread-safe; does not block. */
@FunctionalInterface
interface RegistryWriter {
  /**
   * Makes a decision with the newest state.
   *
   * @param decide quick, because it runs on an event loop
   * @return completes when all changes up to this one are stored at the in-sync replicas. Fails
   *     with a {@link RegistryException}
   */
  <R> CompletionStage<R> decide(Function<RegistryState, RegistryDecision<R>> decide);
}
