package dev.ritsem.node.internal.feature;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.metadata.balance.BalanceRequest.ControlBalancer;
import dev.ritsem.wire.calls.BalanceReport;
import dev.ritsem.wire.calls.BalancerCommand.Command;
import dev.ritsem.wire.calls.BalancerStatus;
import dev.ritsem.wire.calls.BalancerStatus.Phase;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class BalanceReportsTest {
  private static final BalanceReport REPORT =
      BalanceReport.of(new BalancerStatus(Phase.OFF, "off"), List.of());

  private final BalanceReports reports = new BalanceReports();
  private final List<CompletableFuture<BalanceReport>> begun = new ArrayList<>();

  private CompletableFuture<BalanceReport> request(@Nullable ControlBalancer command) {
    return reports.get(command, this::begin).toCompletableFuture();
  }

  private CompletionStage<BalanceReport> begin() {
    CompletableFuture<BalanceReport> work = new CompletableFuture<>();
    begun.add(work);
    return work;
  }

  @Test
  void equalRequestsShareAReport() {
    CompletableFuture<BalanceReport> first = request(null);
    CompletableFuture<BalanceReport> second = request(null);
    assertThat(begun).hasSize(1);

    begun.get(0).complete(REPORT);
    assertThat(first).isCompletedWithValue(REPORT);
    assertThat(second).isCompletedWithValue(REPORT);
    assertThat(request(null)).isNotDone();
    assertThat(begun).hasSize(2);
  }

  @Test
  void manyPlansDoNotStopTheReportOfWhatHappens() {
    for (int broker = 0; broker < 100; broker++) {
      CompletableFuture<BalanceReport> plan =
          request(new ControlBalancer(Command.EMPTY, List.of(new BrokerId(broker))));
      if (broker >= 10) {
        assertThat(plan)
            .failsWithin(Duration.ZERO)
            .withThrowableThat()
            .withCauseInstanceOf(WireException.class);
      }
    }
    assertThat(begun).hasSize(10);

    CompletableFuture<BalanceReport> state = request(null);
    begun.get(10).complete(REPORT);
    assertThat(state).isCompletedWithValue(REPORT);
  }
}
