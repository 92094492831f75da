package dev.ritsem.broker.coordinator;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.base.concurrent.HeapExhaustion;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A query of the state machines of many partitions, each on its own thread. Completes when all
 * partitions have answered. Thread-safe.
 *
 * @param <M> the state machines
 * @param <T> the results
 */
final class StateMachineQuery<M, T> {
  private static final Logger logger = LoggerFactory.getLogger(StateMachineQuery.class);

  private final Function<? super M, ? extends @Nullable T> view;
  private final CompletableFuture<List<T>> done = new CompletableFuture<>();
  private final Queue<T> found = new ConcurrentLinkedQueue<>();

  /** Partitions without an answer, plus one while the partitions are being counted. */
  private final AtomicInteger open = new AtomicInteger(1);

  StateMachineQuery(Function<? super M, ? extends @Nullable T> view) {
    this.view = view;
  }

  CompletableFuture<List<T>> done() {
    return done;
  }

  /** False once the query has failed or timed out, so that the partitions stop working on it. */
  boolean isAwaited() {
    return !done.isDone();
  }

  /** Another partition has to answer. */
  void expect() {
    open.incrementAndGet();
  }

  void ask(M machine) {
    try {
      T result = view.apply(machine);
      if (result != null) {
        found.add(result);
      }
    } catch (RuntimeException | Error e) {
      HeapExhaustion.report(e);
      // The query is code of another component: its exception must not stop the state machine.
      logger.error("A state machine query failed", e);
    }
  }

  /** All state machines of a partition were asked, or its coordinator has stopped. */
  void answered() {
    if (open.decrementAndGet() == 0) {
      done.complete(new ArrayList<>(found));
    }
  }

  void fail(ErrorCode error, String message) {
    done.completeExceptionally(new WireException(error, message));
  }
}
