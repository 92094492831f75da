package dev.ritsem.http.rest;

import dev.ritsem.http.HttpException;
import dev.ritsem.security.access.RequestAccess;
import dev.ritsem.server.quota.ClientQuotas;
import dev.ritsem.server.quota.ConnectionQuota;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;

/**
 * Charges what HTTP clients write and read to the quotas of their users, as the listeners of this
 * node do: the next request of a user above a quota waits. Thread-safe.
 *
 * @param quotas null if there are none
 */
record UserQuotas(Supplier<@Nullable ClientQuotas> quotas) {
  /** The client id of all HTTP clients. */
  private static final String CLIENT_ID = "http";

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

  private static CompletionStage<Boolean> after(int waitMs, RequestAccess user, String quota) {
    if (waitMs > WAIT_MS_MAX) {
      throw HttpException.tooManyRequests(
          "%s is above the quota %s".formatted(user.request().principal().getName(), quota),
          TimeUnit.MILLISECONDS.toSeconds(waitMs));
    }
    return waitMs == 0
        ? CompletableFuture.completedFuture(true)
        : CompletableFuture.supplyAsync(
            () -> true,
            CompletableFuture.delayedExecutor(waitMs, TimeUnit.MILLISECONDS, Runnable::run));
  }

  /** Charges written bytes. Returns for how many ms the user must not write more. */
  int written(RequestAccess user, int bytes) {
    return charge(user, ApiKeys.PRODUCE, bytes, 0);
  }

  /** Charges read bytes. Returns for how many ms the user must not read more. */
  int read(RequestAccess user, long bytes) {
    return charge(user, ApiKeys.FETCH, 0, bytes);
  }

  private int charge(RequestAccess user, ApiKeys api, int written, long read) {
    ClientQuotas all = quotas.get();
    if (all == null) {
      return 0;
    }
    ConnectionQuota quota = new ConnectionQuota(all, user.request().principal());
    if (read > 0) {
      quota.addFetched(CLIENT_ID, read);
    }
    int waitMs = quota.charge(api, api.latestVersion(), CLIENT_ID, written, null);
    // There is no connection that is not read meanwhile.
    quota.endThrottling();
    return waitMs;
  }
}
