package dev.ritsem.broker.log.compaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.base.limit.PeakMemory;
import dev.ritsem.base.limit.SharedBudget;
import dev.ritsem.broker.log.CommittedLogReader;
import dev.ritsem.broker.log.Compactions;
import dev.ritsem.broker.log.LogFixture;
import dev.ritsem.broker.log.LogWork;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.testing.Seeds;
import dev.ritsem.wire.record.BatchBuilder;
import dev.ritsem.wire.record.BatchRules;
import dev.ritsem.wire.record.BatchValidator;
import dev.ritsem.wire.record.Compression;
import dev.ritsem.wire.record.LogRecord;
import dev.ritsem.wire.record.Origin;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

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

  @ParameterizedTest
  @EnumSource(names = {"NONE", "LZ4"})
  void aLargeBatchWaitsForMemory(Compression codec) {
    log.reconfigure(LogConfig.defaults().with(TopicSettings.CLEANUP_POLICY, List.of("compact")));
    byte[] value = new byte[3 << 20];
    Seeds.random(1).nextBytes(value);
    try (BatchBuilder batch = new BatchBuilder(codec)) {
      batch.append(clock.nowMs(), ByteBuffer.allocate(1), ByteBuffer.allocate(1), List.of());
      batch.append(clock.nowMs(), ByteBuffer.allocate(1), ByteBuffer.wrap(value), List.of());
      log.appendAsLeader(
          BatchValidator.validate(batch.build(), BatchRules.INTERNAL, clock.nowMs(), Origin.CLIENT),
          0);
    }
    log.advanceHighWatermark(Long.MAX_VALUE);
    log.roll();
    log.flush();
    SharedBudget<String> budget = new SharedBudget<>(16 << 20);
    SharedBudget<String>.Claim others = budget.pin("mallory", 64 << 20);
    LogCompaction compaction =
        LogCompaction.begin(
            log,
            log.cleaning().candidate(0),
            new CleanerLimits(1 << 12, 0.9, 4096, 1 << 20),
            new PeakMemory(budget, "cleaner"),
            /* salt= */ 0,
            /* deletionsExpire= */ true);

    assertThat(firstPause(compaction)).as("reading").isInstanceOf(LogWork.Later.class);
    // Small owners get a sixteenth, which is now enough to read the batch, but not to rewrite it.
    budget.limitTo(64 << 20);
    assertThat(compaction.step()).isInstanceOf(LogWork.More.class);
    assertThat(firstPause(compaction)).as("rewriting").isInstanceOf(LogWork.Later.class);
    others.release();

    assertThat(Compactions.finish(compaction).cleanedUpToOffset()).isEqualTo(2);
    assertThat(new CommittedLogReader(log.view()).read(500).committed)
        .map(LogRecord::offset)
        .containsExactly(1L);
    assertThat(log.integrity().isSuspect()).isFalse();
    assertThat(budget.used()).isZero();
  }

  private static LogWork.Step firstPause(LogCompaction compaction) {
    LogWork.Step step = compaction.step();
    while (step instanceof LogWork.More) {
      step = compaction.step();
    }
    return step;
  }

  private LogCompaction.Result compact(int batchBytesMax) {
    CleanerLimits limits = new CleanerLimits(1 << 12, 0.9, 4096, 1 << 20, batchBytesMax);
    return Compactions.finish(
        LogCompaction.begin(log, log.cleaning().candidate(0), limits, /* deletionsExpire= */ true));
  }
}
