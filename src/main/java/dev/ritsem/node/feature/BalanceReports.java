package dev.ritsem.node.feature;

import dev.ritsem.calls.BalanceReport;
import dev.ritsem.metadata.balance.BalanceRequest.ControlBalancer;
import dev.ritsem.model.ErrorCode;
import dev.ritsem.model.WireException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The reports of the balancer that are being made. A plan needs the loads of all nodes, and the
 * thread of the balancer. So equal requests share a report, and few commands are planned at the
 * same time. Thread-safe.
 */
final class BalanceReports {
  private static final int COMMANDS_MAX = 10;

  private final Map<Optional<ControlBalancer>, CompletableFuture<BalanceReport>> underWay =
      new HashMap<>();

  /**
   * A report.
   *
   * @param command null for what the balancer does by itself: this report is never refused
   * @param work makes the report
   */
  CompletionStage<BalanceReport> get(
      @Nullable ControlBalancer command, Supplier<CompletionStage<BalanceReport>> work) {
    Optional<ControlBalancer> key = Optional.ofNullable(command);
    CompletableFuture<BalanceReport> begun = new CompletableFuture<>();
    synchronized (this) {
      CompletableFuture<BalanceReport> before = underWay.get(key);
      if (before != null) {
        return before;
      }
      if (command != null && underWay.size() >= COMMANDS_MAX) {
        return CompletableFuture.failedStage(
            new WireException(
                ErrorCode.THROTTLING_QUOTA_EXCEEDED,
                "Too many plans are being made; try again in a few seconds."));
      }
      underWay.put(key, begun);
    }
    CompletionStage<BalanceReport> unused =
        CompletableFuture.completedFuture(key)
            .thenCompose(begins -> work.get())
            .whenComplete(
                (report, failure) -> {
                  end(key);
                  if (failure == null) {
                    begun.complete(report);
                  } else {
                    begun.completeExceptionally(failure);
                  }
                });
    return begun;
  }

  private synchronized void end(Optional<ControlBalancer> key) {
    underWay.remove(key);
  }
}
