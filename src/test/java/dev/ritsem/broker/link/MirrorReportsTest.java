package dev.ritsem.broker.link;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.TopicPartition;
import dev.ritsem.wire.calls.LinksReport.Progress;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** When a mirror counts as having the records of a restore point. */
class MirrorReportsTest {
  private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
  private static final RestorePoint POINT =
      new RestorePoint(
          1_000, 1_100, new TreeMap<>(), Set.of(), new TreeMap<>(Map.of(ORDERS, 98L)), Map.of());

  @Test
  void itNeedsTheEndAndALaterConfirmation() {
    assertThat(reported(98, 500).behind(POINT)).isEmpty();
    assertThat(reported(97, 500).behind(POINT)).containsExactly(ORDERS);
  }

  @Test
  void aLongerLogOfAnotherHistoryDoesNotCount() {
    assertThat(reported(100, 950).behind(POINT)).containsExactly(ORDERS);
    assertThat(reported(100, -1).behind(POINT)).containsExactly(ORDERS);
  }

  @Test
  void norDoesASilentLeader() {
    assertThat(new MirrorReports(2_000, Map.of()).behind(POINT)).containsExactly(ORDERS);
  }

  private static MirrorReports reported(long highWatermark, long lagMs) {
    return new MirrorReports(
        2_000,
        Map.of(
            ORDERS,
            new Progress("orders", 0, highWatermark, 0, lagMs, 0, /* isStopped= */ false, "")));
  }
}
