package dev.ritsem.model;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A limit on the asynchronous calls of each user that are under way; further calls wait in order.
 * The caller limits how many wait. Thread-safe.
 */
public final class CallLimiter {
  public static final int CALLS_MAX = 2;

  /** Guarded by this. */
  private final Map<Object, User> users = new HashMap<>();

  private static final class User {
    private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();
    private int underWay;
  }

  /**
   * Makes a call when it is its turn.
   *
   * @param later runs calls that had to wait
   */
  public <R> CompletionStage<R> call(
      Object user, Executor later, Supplier<? extends CompletionStage<R>> call) {
    CompletableFuture<Void> turn = new CompletableFuture<>();
    if (begins(user, () -> turn.complete(null))) {
      turn.complete(null);
    }
    return turn.thenCompose(begun -> call.get())
        .whenComplete(
            (reply, failure) -> {
              Runnable next = end(user);
              if (next != null) {
                later.execute(next);
              }
            });
  }

  private synchronized boolean begins(Object name, Runnable turn) {
    User user = users.computeIfAbsent(name, first -> new User());
    if (user.underWay == CALLS_MAX) {
      user.waiting.add(turn);
      return false;
    }
    user.underWay++;
    return true;
  }

  /** The next call takes the place of one that has ended; null if none waits. */
  private synchronized @Nullable Runnable end(Object name) {
    User user = users.get(name);
    Runnable next = user == null ? null : user.waiting.poll();
    if (user != null && next == null && --user.underWay == 0) {
      users.remove(name);
    }
    return next;
  }
}
