package dev.ritsem.base.limit;

import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/** The turns of one user on {@link AttemptThreads}. {@link #execute} is only for trivial tasks. */
public interface AttemptExecutor extends Executor {
  /**
   * Runs a task that may take long. It may be abandoned at any {@link TaskAttempt#checkpoint} and
   * then runs again, so its effects must come after the last one, or be safe to resume from.
   */
  <T> CompletionStage<T> attempt(Supplier<T> task);
}
