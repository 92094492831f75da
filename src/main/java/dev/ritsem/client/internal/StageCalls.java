package dev.ritsem.client.internal;

import akka.stream.stage.AsyncCallback;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Calls from any thread to the core of a stage. Those without an answer fail when the stage ends.
 *
 * @param <C> type of the core
 */
public final class StageCalls<C> {
  private final AsyncCallback<Consumer<C>> stage;
  private final Map<Long, CompletableFuture<?>> open = new ConcurrentHashMap<>();
  private final AtomicLong asked = new AtomicLong();
  private volatile @Nullable RuntimeException ended;

  /**
   * Calls to a stage.
   *
   * @param stage runs a function on the core of the stage, and polls it afterwards
   */
  public StageCalls(AsyncCallback<Consumer<C>> stage) {
    this.stage = stage;
  }

  /** Calls the core, which completes the future. */
  public <T> CompletionStage<T> ask(BiConsumer<C, CompletableFuture<T>> question) {
    CompletableFuture<T> answer = new CompletableFuture<>();
    long key = asked.getAndIncrement();
    open.put(key, answer);
    RuntimeException end = ended;
    if (end != null) {
      answer.completeExceptionally(end);
    } else {
      stage.invoke(core -> question.accept(core, answer));
    }
    return answer.whenComplete((value, failure) -> open.remove(key));
  }

  /** Calls the core without an answer. */
  public void tell(Consumer<C> message) {
    stage.invoke(message);
  }

  /** Fails all calls, those to come too. */
  public void end(RuntimeException cause) {
    ended = cause;
    open.values().forEach(answer -> answer.completeExceptionally(cause));
  }
}
