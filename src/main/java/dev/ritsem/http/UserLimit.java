package dev.ritsem.http;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Limits how many requests, consumers or streams each user has at this node. A user at the limit
 * gets no further one, while other users still do. Thread-safe.
 */
public final class UserLimit {
  private static final int RETRY_S = 10;

  private final String what;
  private final int max;
  private final int ofUserMax;

  /** None is 0. Guarded by this, as the sum. */
  private final Map<String, Integer> byUser = new HashMap<>();

  private int sum;

  /**
   * @param what in the plural, for messages
   * @param max of all users together
   */
  public UserLimit(String what, int max, int ofUserMax) {
    this.what = what;
    this.max = max;
    this.ofUserMax = ofUserMax;
  }

  /**
   * Called before {@link #add}, when the user can still get a response.
   *
   * @throws HttpException if the user or this node has as many as allowed
   */
  public synchronized void checkRoom(String user) {
    int own = byUser.getOrDefault(user, 0);
    if (own >= ofUserMax || sum >= max) {
      throw HttpException.tooManyRequests(
          own >= ofUserMax
              ? "a user has at most %,d %s at a node; end others first".formatted(ofUserMax, what)
              : "this node has %,d %s already; try another one".formatted(max, what),
          RETRY_S);
    }
  }

  /** One has begun. */
  public void add(String user) {
    add(user, 1);
  }

  private synchronized void add(String user, int more) {
    byUser.merge(user, more, Integer::sum);
    sum += more;
  }

  /** One has ended. */
  public void remove(String user) {
    remove(user, 1);
  }

  private synchronized void remove(String user, int less) {
    byUser.computeIfPresent(user, (one, count) -> count == less ? null : count - less);
    sum -= less;
  }

  /**
   * Does some work that holds an amount until it ends, even if the client has left before.
   *
   * @return fails with an {@link HttpException}, without the work, if the user or this node holds
   *     too much already
   */
  public <T> CompletionStage<T> during(String user, int amount, Supplier<CompletionStage<T>> work) {
    checkRoom(user);
    add(user, amount);
    return CompletableFuture.completedFuture(user)
        .thenCompose(begun -> work.get())
        .whenComplete((done, failure) -> remove(user, amount));
  }
}
