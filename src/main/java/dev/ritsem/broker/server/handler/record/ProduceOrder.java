package dev.ritsem.broker.server.handler.record;

import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.broker.server.Connection;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.RequestTask;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the produce requests of a connection in order. Most are done with their records at once; if
 * one waits for schemas or its turn, the later ones of its connection wait behind it. There are no
 * more of them than a connection may have unanswered, or than a node still waits for.
 */
final class ProduceOrder {
  /** The requests behind one that waits, by {@link Connection#orderKey}. Used on its event loop. */
  private final Map<Object, ArrayDeque<Queued>> behind = new ConcurrentHashMap<>();

  /**
   * A request.
   *
   * @param work passes records on; returns what it waits for, or null if it has passed all. It is
   *     then called again
   * @param drop ends a request that has not begun and whose connection is lost; null if it has to
   *     go on
   */
  record Task(
      RequestContext context,
      Reply reply,
      Supplier<@Nullable CompletionStage<?>> work,
      @Nullable Runnable drop) {}

  /** A request in a queue, which listens for the end of its connection if it can be dropped. */
  private static final class Queued implements Runnable {
    final Task task;
    final ArrayDeque<Queued> queue;

    Queued(Task task, ArrayDeque<Queued> queue) {
      this.task = task;
      this.queue = queue;
    }

    void join() {
      queue.add(this);
      if (task.drop() != null) {
        task.context().connection().onClose(this);
      }
    }

    Task leave() {
      if (task.drop() != null) {
        task.context().connection().forgetOnClose(this);
      }
      return task;
    }

    /** Retries would pile up behind a slow request. */
    @Override
    public void run() {
      Runnable drop = task.drop();
      if (drop != null && task.context().connection().isLost() && queue.remove(this)) {
        RequestTask.guard(task.reply(), drop);
      }
    }
  }

  /** Does the work now, or when the earlier requests have passed their records on. */
  void run(Task task) {
    ArrayDeque<Queued> earlier =
        behind.isEmpty() ? null : behind.get(task.context().connection().orderKey());
    if (earlier != null) {
      new Queued(task, earlier).join();
      return;
    }
    CompletionStage<?> end = task.work().get();
    if (end != null) {
      ArrayDeque<Queued> queue = new ArrayDeque<>();
      behind.put(task.context().connection().orderKey(), queue);
      continueAfter(end, task, queue);
    }
  }

  private void continueAfter(CompletionStage<?> end, Task waiting, ArrayDeque<Queued> queue) {
    Callbacks.onComplete(end, (done, failure) -> schedule(waiting, queue));
  }

  private void schedule(Task task, ArrayDeque<Queued> queue) {
    RequestContext context = task.context();
    RequestTask.run(
        context.connection().eventLoop(), context, task.reply(), () -> runNext(task, queue));
  }

  private void runNext(Task task, ArrayDeque<Queued> queue) {
    CompletionStage<?> end = null;
    try {
      end = task.work().get();
    } finally {
      Queued next = end == null ? queue.poll() : null;
      if (end != null) {
        continueAfter(end, task, queue);
      } else if (next != null) {
        schedule(next.leave(), queue);
      } else {
        behind.remove(task.context().connection().orderKey());
      }
    }
  }
}
