package dev.ritsem.base.limit;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.base.concurrent.FairExecutor;
import dev.ritsem.base.concurrent.IdleThreads;
import java.lang.management.ManagementFactory;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Matches the patterns of clients on one thread without other work, so that an expensive one delays
 * only other patterns. The account that has used the least time is next. Thread-safe; does not
 * block.
 */
public final class PatternThread {
  /** Patterns that wait for the thread; beyond that, the account with the most loses one. */
  private static final int WAITING_MAX = 1_000;

  /** Enough for the deepest recursion of a pattern of the maximum size. */
  private static final long STACK_BYTES = 64L << 20;

  private final FairExecutor turns;
  private final LongSupplier cpuNanos;

  /**
   * @param thread rejects tasks if too many wait
   * @param cpuNanos processor time of the current thread
   */
  public PatternThread(Executor thread, LongSupplier cpuNanos) {
    this.turns = FairExecutor.leastUsedFirst(thread, Integer.MAX_VALUE, cpuNanos);
    this.cpuNanos = cpuNanos;
  }

  /** The thread of a node; it ends when it is idle. */
  public static PatternThread start() {
    return new PatternThread(
        IdleThreads.of("ritsem-patterns", 1, WAITING_MAX, STACK_BYTES),
        ManagementFactory.getThreadMXBean()::getCurrentThreadCpuTime);
  }

  /**
   * The elements whose whole text matches, in order.
   *
   * @return fails with a {@link WireException}: INVALID_REGULAR_EXPRESSION if the pattern is
   *     malformed or too expensive, COORDINATOR_NOT_AVAILABLE if too many patterns wait
   */
  public <T> CompletionStage<List<T>> select(
      String account, String regex, Collection<T> from, Function<? super T, String> text) {
    return run(account, () -> selectInTask(regex, from, text));
  }

  /** The same for a task that {@link #run} runs; throws instead of failing. */
  public <T> List<T> selectInTask(
      String regex, Collection<T> from, Function<? super T, String> text) {
    return ClientPattern.compile(regex).select(from, text, cpuNanos);
  }

  /** Runs a task that belongs to a pattern, such as checks of permissions for what it matches. */
  public <T> CompletionStage<T> run(String account, Supplier<T> task) {
    CompletableFuture<T> result = new CompletableFuture<>();
    Runnable refuse =
        () ->
            result.completeExceptionally(
                new CompletionException(
                    new WireException(
                        ErrorCode.COORDINATOR_NOT_AVAILABLE,
                        "Too many patterns are waiting to be matched")));
    return result.completeAsync(task, work -> turns.executeOrShed(account, work, refuse));
  }
}
