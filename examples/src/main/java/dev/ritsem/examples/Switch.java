package dev.ritsem.examples;

import dev.ritsem.client.Admin;
import dev.ritsem.client.admin.LinkBacklog;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * Moves the service from one Ritsem cluster to another without losing a record: the steps of {@code
 * ritsem link switch}.
 *
 * @param standby of the cluster that has the link
 */
public record Switch(Admin standby, String link) {
  private static final int READINGS_MAX = 600;

  /**
   * If it fails before the promotion, the source stays fenced until {@link
   * Admin#unfenceLinkSource}.
   */
  public CompletionStage<LinkBacklog> run() {
    return drain(READINGS_MAX)
        .thenCompose(last -> standby.promoteLink(link).thenApply(done -> last));
  }

  /** The fence is repeated, because the source may have got new topics. */
  private CompletionStage<LinkBacklog> drain(int readingsLeft) {
    return standby
        .fenceLinkSource(link)
        .thenCompose(fenced -> standby.compareLink(link))
        .thenComposeAsync(
            backlog -> {
              if (backlog.isEmpty() && backlog.fence() == LinkBacklog.Fence.CLOSED) {
                return CompletableFuture.completedFuture(backlog);
              }
              if (readingsLeft == 0) {
                throw new IllegalStateException("The link is still behind: " + backlog);
              }
              return drain(readingsLeft - 1);
            },
            CompletableFuture.delayedExecutor(100, TimeUnit.MILLISECONDS));
  }
}
