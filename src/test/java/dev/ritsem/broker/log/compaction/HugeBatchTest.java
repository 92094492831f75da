package dev.ritsem.broker.log.compaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.log.Compactions;
import dev.ritsem.broker.log.LogFixture;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.config.TopicSettings;
import java.util.List;
import org.junit.jupiter.api.Test;

class HugeBatchTest extends LogFixture {
  /** The batch and its replacement would be in memory together. */
  @Test
  void aLogWithABatchAboveTheLimitIsNotCompacted() {
    log.reconfigure(LogConfig.defaults().with(TopicSettings.CLEANUP_POLICY, List.of("compact")));
    append("x".repeat(10_000));
    log.roll();
    log.flush();

    assertThatThrownBy(() -> compact(10_000))
        .isInstanceOfSatisfying(
            WireException.class,
            refused -> assertThat(refused.error()).isEqualTo(ErrorCode.MESSAGE_TOO_LARGE));
    assertThat(log.integrity().isSuspect()).isFalse();
    assertThat(compact(11_000).cleanedUpToOffset()).isOne();
  }

  private LogCompaction.Result compact(int batchBytesMax) {
    CleanerLimits limits = new CleanerLimits(1 << 12, 0.9, 4096, 1 << 20, batchBytesMax);
    return Compactions.finish(
        LogCompaction.begin(log, log.cleaning().candidate(0), limits, /* deletionsExpire= */ true));
  }
}
