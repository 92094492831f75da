package dev.ritsem.broker.http;

import dev.ritsem.base.limit.Limiter;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * A {@link Limiter} for the requests, consumers or streams of HTTP users that refuses with status
 * 429. Thread-safe.
 */
public final class UserLimit implements PendingWork {
  private static final int RETRY_S = 10;

  private final String what;
  private final int max;
  private final int ofUserMax;

  private final Limiter<String> held = new Limiter<>();

  /**
   * @param what in the plural, for messages
   * @param max of all users together; those who hold few share a reserve beyond it
   */
  public UserLimit(String what, int max, int ofUserMax) {
    this.what = what;
    this.max = max;
    this.ofUserMax = ofUserMax;
  }

  /**
   * Refuses early what {@link #add} would refuse now, while the user can still get a status.
   *
   * @throws HttpException if the user or this node has as many as allowed
   */
  public void checkRoom(String user) {
    if (!held.hasRoomWithReserve(user, 1, max, ofUserMax)) {
      throw refusal(user);
    }
  }

  /**
   * Counts one more.
   *
   * @throws HttpException if the user or this node has as many as allowed
   */
  public void add(String user) {
    if (!held.tryAcquireWithReserve(user, 1, max, ofUserMax)) {
      throw refusal(user);
    }
  }

  private HttpException refusal(String user) {
    return HttpException.tooManyRequests(
        held.heldBy(user) >= ofUserMax
            ? String.format(
                Locale.ROOT,
                "the per-user limit of %,d %s on this node has been reached; close some or let them finish",
                ofUserMax,
                what)
            : String.format(
                Locale.ROOT,
                "this node has reached its limit of %,d %s; try another node",
                max,
                what),
        RETRY_S);
  }

  /** One has ended. */
  public void remove(String user) {
    held.release(user, 1);
  }

  /**
   * Does some work that counts until it ends, even if the client has left before.
   *
   * @return fails with an {@link HttpException}, without the work, if the user or this node holds
   *     too much already
   */
  @Override
  public <T> CompletionStage<T> during(String user, Supplier<CompletionStage<T>> work) {
    add(user);
    return CompletableFuture.completedFuture(user)
        .thenCompose(begun -> work.get())
        .whenComplete((done, failure) -> remove(user));
  }
}
