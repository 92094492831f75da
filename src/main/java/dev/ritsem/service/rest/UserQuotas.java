package dev.ritsem.service.rest;

import akka.pattern.Patterns;
import dev.ritsem.broker.http.HttpException;
import dev.ritsem.broker.security.access.RequestAccess;
import dev.ritsem.service.ServiceContext;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * Charges what HTTP clients write and read to the quotas of their users, as the listeners of this
 * node do: the next request of a user above a quota waits. Thread-safe.
 */
record UserQuotas(ServiceContext node) {

  /** Clients have to repeat requests that would wait for longer. */
  private static final int WAIT_MS_MAX = 10_000;

  /**
   * Waits until the user may write.
   *
   * @throws HttpException if that takes long; says how long
   */
  CompletionStage<Boolean> mayWrite(RequestAccess user) {
    return after(written(user, 0), user, "producer_byte_rate");
  }

  /** The same for reading. */
  CompletionStage<Boolean> mayRead(RequestAccess user) {
    return after(read(user, 0), user, "consumer_byte_rate");
  }

  private CompletionStage<Boolean> after(int waitMs, RequestAccess user, String quota) {
    if (waitMs > WAIT_MS_MAX) {
      throw HttpException.tooManyRequests(
          "%s has exceeded the quota %s".formatted(user.request().principal().getName(), quota),
          TimeUnit.MILLISECONDS.toSeconds(waitMs));
    }
    return waitMs == 0
        ? CompletableFuture.completedFuture(true)
        : Patterns.after(
            Duration.ofMillis(waitMs),
            node.system(),
            () -> CompletableFuture.completedFuture(true));
  }

  /** Charges written bytes. Returns for how many ms the user must not write more. */
  int written(RequestAccess user, int bytes) {
    return node.chargeWritten(user, RestService.CLIENT_ID, bytes);
  }

  /** Charges read bytes. Returns for how many ms the user must not read more. */
  int read(RequestAccess user, long bytes) {
    return node.chargeRead(user, RestService.CLIENT_ID, bytes);
  }
}
