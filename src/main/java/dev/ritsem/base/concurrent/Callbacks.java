package dev.ritsem.base.concurrent;

import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The end of a chain of stages that is never awaited. A stage keeps an exception of its callback to
 * itself, so these methods log it.
 */
public final class Callbacks {
  private static final Logger logger = LoggerFactory.getLogger(Callbacks.class);

  private Callbacks() {}

  /** Calls back with the result or the failure of a stage; the other one is null. */
  public static <T> void onComplete(
      CompletionStage<T> stage, BiConsumer<? super T, ? super Throwable> callback) {
    stage.whenComplete((value, failure) -> call(callback, value, failure));
  }

  /** Like {@link #onComplete(CompletionStage, BiConsumer)}, on an executor. */
  public static <T> void onComplete(
      CompletionStage<T> stage,
      BiConsumer<? super T, ? super Throwable> callback,
      Executor executor) {
    stage.whenCompleteAsync((value, failure) -> call(callback, value, failure), executor);
  }

  /** Calls back with the result of a stage whose failure is reported elsewhere. */
  public static <T> void onSuccess(CompletionStage<T> stage, Consumer<? super T> callback) {
    onComplete(
        stage,
        (value, failure) -> {
          if (failure == null) {
            callback.accept(value);
          }
        });
  }

  /** Like {@link #onSuccess(CompletionStage, Consumer)}, without the result. */
  public static void onSuccess(CompletionStage<?> stage, Runnable callback) {
    onSuccess(stage, value -> callback.run());
  }

  /** Logs the failure of a stage that should never fail. */
  public static void logFailure(CompletionStage<?> stage) {
    stage.whenComplete((value, failure) -> {
      if (failure != null) {
        log(CompletionCause.of(failure));
      }
    });
  }

  private static <T> void call(
      BiConsumer<? super T, ? super Throwable> callback, T value, Throwable failure) {
    try {
      callback.accept(value, failure);
    } catch (RuntimeException | Error fault) {
      log(fault);
    }
  }

  private static void log(Throwable fault) {
    HeapExhaustion.report(fault);
    if (fault instanceof RejectedExecutionException || fault instanceof CancellationException) {
      logger.debug("A callback did not run, because its threads are busy or stopping", fault);
    } else {
      logger.error("A callback failed; this is a bug", fault);
    }
  }
}
