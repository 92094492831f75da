package dev.ritsem.broker.replication.hosting;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class OverdueShareTest {
  private final OverdueShare share = new OverdueShare();

  @Test
  void quickOverdueLogsGetAsMuchTimeAsSlowOthers() {
    int overdueRuns = 0;
    for (long now = 0; now < 2_000; ) {
      boolean isOverdue = share.isNext(true, true, now);
      overdueRuns += isOverdue ? 1 : 0;
      now += isOverdue ? 1 : 100;
    }

    assertThat(overdueRuns).isBetween(900, 1_000);
  }

  @Test
  void overdueLogsGoFirstAfterAnIdleTime() {
    assertThat(share.isNext(true, false, 0)).isTrue();
    assertThat(share.isNext(false, false, 1_000)).isFalse();

    assertThat(share.isNext(true, true, 2_000)).isTrue();
  }
}
