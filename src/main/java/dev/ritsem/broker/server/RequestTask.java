package dev.ritsem.broker.server;

import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.base.concurrent.HeapExhaustion;
import dev.ritsem.wire.protocol.MalformedRequestException;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The work for one request. Whatever it throws ends the client's connection and nothing else: a
 * request without a response would block all later ones of its connection.
 */
public final class RequestTask {
  private static final Logger log = LoggerFactory.getLogger(RequestTask.class);

  private static final String SOME_REQUEST = "a request";

  private RequestTask() {}

  /** Runs work on another thread, where the {@link RequestDispatcher} does not see its failure. */
  public static void run(Executor executor, RequestContext context, Reply reply, Runnable work) {
    executor.execute(() -> attempt(context.api().name, reply, work, () -> {}));
  }

  /** Runs work on this thread, in a callback or a timer. */
  public static void guard(Reply reply, Runnable work) {
    guard(reply, work, () -> {});
  }

  /** The same for work that has something to give up before its connection is closed. */
  public static void guard(Reply reply, Runnable work, Runnable giveUp) {
    attempt(SOME_REQUEST, reply, work, giveUp);
  }

  /** Calls back with the result or the failure of a stage; the other one is null. */
  public static <T> void onComplete(
      Reply reply, CompletionStage<T> stage, BiConsumer<? super T, ? super Throwable> callback) {
    Callbacks.onComplete(
        stage, (value, failure) -> guard(reply, () -> callback.accept(value, failure)));
  }

  /** The end of a chain of stages that leads to the response unless it fails. */
  public static void closeOnFailure(Reply reply, CompletionStage<?> stage) {
    Callbacks.onComplete(
        stage,
        (value, failure) -> {
          if (failure != null) {
            failed(SOME_REQUEST, reply, CompletionCause.of(failure));
          }
        });
  }

  // An Error, such as StackOverflowError, would otherwise end the node.
  private static void attempt(String request, Reply reply, Runnable work, Runnable giveUp) {
    try {
      work.run();
    } catch (RuntimeException | Error fault) {
      try {
        giveUp.run();
      } finally {
        failed(request, reply, fault);
      }
    }
  }

  /** Closes the connection of a request that has failed; its log line names the client. */
  static void failed(String request, Reply reply, Throwable fault) {
    switch (fault) {
      case Error _ -> {
        // The trace of a deep recursion has a thousand lines, and a client can repeat it.
        StackTraceElement[] trace = fault.getStackTrace();
        reply.closeConnection(
            "%s failed: %s%s"
                .formatted(request, fault, trace.length == 0 ? "" : " at " + trace[0]));
        HeapExhaustion.report(fault);
      }
      case MalformedRequestException _ ->
          reply.closeConnection("%s was rejected: %s".formatted(request, fault.getMessage()));
      case RejectedExecutionException _, CancellationException _ ->
          reply.closeConnection("%s failed: its threads are busy or stopping".formatted(request));
      default -> {
        log.error("{} failed", request, fault);
        reply.closeConnection("%s failed: %s".formatted(request, fault));
      }
    }
  }
}
