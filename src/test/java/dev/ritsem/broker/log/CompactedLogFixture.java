package dev.ritsem.broker.log;

import dev.ritsem.broker.log.compaction.CleanerLimits;
import dev.ritsem.broker.log.compaction.LogCompaction;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.wire.record.BatchBuilder;
import dev.ritsem.wire.record.Compression;
import dev.ritsem.wire.record.LogRecord;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;

/** A compacted log whose test closes the segments itself. */
public abstract class CompactedLogFixture extends LogFixture {
  public static final CleanerLimits LIMITS = new CleanerLimits(1 << 12, 0.9, 4096, 1 << 20);

  @BeforeEach
  void enableCompaction() {
    configure(config.with(TopicSettings.CLEANUP_POLICY, List.of("compact")));
  }

  public void configure(LogConfig changed) {
    config = changed;
    log.reconfigure(config);
  }

  /** Writes a committed, closed and flushed segment, with one batch for each key. */
  public void segment(String... keys) {
    for (String key : keys) {
      put(new BatchBuilder(Compression.NONE), clock.nowMs(), key);
    }
    closeSegment();
  }

  public void put(BatchBuilder builder, long timestampMs, String... keys) {
    try (builder) {
      for (String key : keys) {
        builder.append(
            timestampMs, StandardCharsets.UTF_8.encode(key), ByteBuffer.allocate(10), List.of());
      }
      log.appendAsLeader(TestBatches.validated(builder.build(), clock.nowMs()), 0);
    }
    log.advanceHighWatermark(Long.MAX_VALUE);
  }

  public void closeSegment() {
    log.advanceHighWatermark(Long.MAX_VALUE);
    log.roll();
    log.flush();
  }

  public LogCompaction begin(long cleanedUpTo, CleanerLimits limits) {
    return LogCompaction.begin(
        log, log.cleaning().candidate(cleanedUpTo), limits, /* deletionsExpire= */ true);
  }

  public LogCompaction.Result compact(long cleanedUpTo) {
    return Compactions.finish(begin(cleanedUpTo, LIMITS));
  }

  public List<Long> committedOffsets() {
    return new CommittedLogReader(log.view())
        .read(500).committed.stream().map(LogRecord::offset).toList();
  }
}
