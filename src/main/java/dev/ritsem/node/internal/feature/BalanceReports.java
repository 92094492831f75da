package dev.ritsem.node.internal.feature;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.base.concurrent.SingleFlight;
import dev.ritsem.broker.metadata.balance.BalanceRequest.ControlBalancer;
import dev.ritsem.wire.calls.BalanceReport;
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

  private final SingleFlight<Optional<ControlBalancer>, BalanceReport> reports =
      new SingleFlight<>();

  /**
   * A report.
   *
   * @param command null for what the balancer does by itself: this report is never refused
   * @param work makes the report
   */
  CompletionStage<BalanceReport> get(
      @Nullable ControlBalancer command, Supplier<CompletionStage<BalanceReport>> work) {
    return reports
        .tryRun(
            Optional.ofNullable(command), command == null ? Integer.MAX_VALUE : COMMANDS_MAX, work)
        .orElseGet(() ->
            CompletableFuture.failedStage(
                new WireException(
                    ErrorCode.THROTTLING_QUOTA_EXCEEDED,
                    "Too many plans are being computed; try again in a few seconds.")));
  }
}
