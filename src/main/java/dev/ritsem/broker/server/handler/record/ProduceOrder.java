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
 * more of them than a connection may have unanswered.
 */
final class ProduceOrder {
  /** The requests behind one that waits; each connection's are used on its event loop. */
  private final Map<Connection, ArrayDeque<Task>> behind = new ConcurrentHashMap<>();

  /**
   * A request.
   *
   * @param work passes records on; returns what it waits for, or null if it has passed all. It is
   *     then called again
   */
  record Task(RequestContext context, Reply reply, Supplier<@Nullable CompletionStage<?>> work) {}

  /** Does the work now, or when the earlier requests have passed their records on. */
  void run(Task task) {
    ArrayDeque<Task> earlier = behind.isEmpty() ? null : behind.get(task.context().connection());
    if (earlier != null) {
      earlier.add(task);
      return;
    }
    CompletionStage<?> end = task.work().get();
    if (end != null) {
      ArrayDeque<Task> queue = new ArrayDeque<>();
      behind.put(task.context().connection(), queue);
      continueAfter(end, task, queue);
    }
  }

  private void continueAfter(CompletionStage<?> end, Task waiting, ArrayDeque<Task> queue) {
    Callbacks.onComplete(end, (done, failure) -> schedule(waiting, queue));
  }

  private void schedule(Task task, ArrayDeque<Task> queue) {
    RequestContext context = task.context();
    RequestTask.run(
        context.connection().eventLoop(), context, task.reply(), () -> runNext(task, queue));
  }

  private void runNext(Task task, ArrayDeque<Task> queue) {
    CompletionStage<?> end = null;
    try {
      end = task.work().get();
    } finally {
      Task next = end == null ? queue.poll() : null;
      if (end != null) {
        continueAfter(end, task, queue);
      } else if (next != null) {
        schedule(next, queue);
      } else {
        behind.remove(task.context().connection());
      }
    }
  }
}
