package dev.ritsem.broker.copy;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;

/** Asynchronous steps that run one after the other. */
public final class InTurn {
  private InTurn() {}

  /** Begins each step on a thread when the one before has succeeded. */
  public static <T> CompletionStage<Void> each(
      List<T> elements, Function<T, CompletionStage<Void>> step, Executor thread) {
    CompletionStage<Void> done = CompletableFuture.completedFuture(null);
    for (T element : elements) {
      done = done.thenComposeAsync(before -> step.apply(element), thread);
    }
    return done;
  }
}
