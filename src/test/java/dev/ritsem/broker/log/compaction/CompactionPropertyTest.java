package dev.ritsem.broker.log.compaction;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.broker.log.CleanableLog;
import dev.ritsem.broker.log.CommittedLogReader;
import dev.ritsem.broker.log.KeyedModel;
import dev.ritsem.broker.log.KeyedModel.Transaction;
import dev.ritsem.broker.log.KeyedModel.Written;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.LogWork;
import dev.ritsem.broker.log.PowerCutDisk;
import dev.ritsem.broker.log.PowerCutDisk.PowerCut;
import dev.ritsem.broker.log.SimulatedDisk;
import dev.ritsem.broker.log.TestBatches;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.broker.log.disk.LogFileNames;
import dev.ritsem.broker.log.manifest.OpenState;
import dev.ritsem.broker.log.read.LogView;
import dev.ritsem.broker.log.read.TimestampAndOffset;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.testing.Seeds;
import dev.ritsem.wire.record.BatchBuilder;
import dev.ritsem.wire.record.Compression;
import dev.ritsem.wire.record.ControlRecordType;
import dev.ritsem.wire.record.LogRecord;
import dev.ritsem.wire.record.RecordBatch;
import dev.ritsem.wire.record.RecordIterator;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Random appends to a compacted log, with compactions that are repeated, interrupted, and hit by a
 * power loss at any disk operation. A reader sees the last value or the tombstone of each key, no
 * record of an aborted transaction, and nothing that was not written. Offsets, timestamps, lookups,
 * producers and open transactions equal those of a log without compaction. If old segments also
 * expire, this holds from the log start on.
 */
@Tag("pre-merge")
class CompactionPropertyTest {
  private static final int SEEDS = 25;
  private static final int STEPS = 250;

  @Test
  void aReaderSeesForEachKeyExactlyTheLastValueOrItsTombstone() {
    Seeds.forEach(
        CompactionPropertyTest.class,
        SEEDS,
        seed -> new Run(Seeds.random(seed), List.of("compact")).run(STEPS));
  }

  @Test
  void withRetentionThisHoldsForTheRemainingSegments() {
    long[] expired = new long[1];
    Seeds.forEach(
        CompactionPropertyTest.class,
        SEEDS,
        seed -> {
          Run run = new Run(Seeds.random(seed), List.of("compact", "delete"));
          run.run(STEPS);
          expired[0] += run.expired;
        });
    assertThat(expired[0]).as("segments that expired").isGreaterThan(SEEDS);
  }

  /** One life of one log. */
  private static final class Run {
    private static final TopicIdPartition ID = new TopicIdPartition(new TopicId(1, 2), "t", 0);
    private static final Path DIRECTORY = Path.of("/data/t-0");
    private static final List<Compression> CODECS = List.of(Compression.values());
    private static final int PRODUCERS = 3;
    private static final int OPERATIONS_MAX = 120;

    private final Random random;
    private final SimulatedDisk disk = new SimulatedDisk();
    private final PowerCutDisk power = new PowerCutDisk(disk);
    private final ManualClock clock = new ManualClock(1_700_000_000_000L);
    private final KeyedModel model = new KeyedModel();
    private final List<String> history = new ArrayList<>();
    private final LogConfig config;
    private final int keys;
    private Log log;
    private long recoveryPoint;
    private long cleanedUpTo;
    private int values;

    /** Old segments are removed, and with them the producers' sequences. */
    private final boolean expires;

    private long expired;

    Run(Random random, List<String> policy) {
      this.random = random;
      this.expires = policy.contains("delete");
      this.keys = 1 + random.nextInt(12);
      this.config =
          LogConfig.defaults()
              .with(TopicSettings.CLEANUP_POLICY, policy)
              .with(TopicSettings.RETENTION_MS, 60_000L + random.nextInt(600_000))
              .with(TopicSettings.RETENTION_BYTES, 3_000L + random.nextInt(10_000))
              .with(TopicSettings.SEGMENT_BYTES, 500 + random.nextInt(2000))
              .with(TopicSettings.INDEX_INTERVAL_BYTES, random.nextInt(400))
              .with(TopicSettings.DELETE_RETENTION_MS, random.nextInt(3) * 20_000L)
              .with(TopicSettings.FILE_DELETE_DELAY_MS, 10_000L)
              .withProducerIdExpirationMs(Long.MAX_VALUE);
      this.log = open(OpenState.UNKNOWN);
    }

    void run(int steps) {
      try {
        for (int step = 0; step < steps; step++) {
          step();
        }
        restart(false);
        outliveHorizons();
        check();
        log.close();
      } catch (AssertionError | RuntimeException e) {
        int from = Math.max(0, history.size() - 60);
        throw new AssertionError(
            e + "\nlast steps: " + String.join("; ", history.subList(from, history.size())), e);
      }
    }

    /** A reader of the batches must not miss records that are removed after a delete horizon. */
    private void outliveHorizons() {
      for (int round = 0; round < 3; round++) {
        append(-1);
        log.roll();
        log.flush();
        clean(Integer.MAX_VALUE);
        clock.advanceMs(60_000);
      }
      disk.killProcess();
      loseSnapshots();
      reopen(new OpenState(false, 0, 0, 0));
    }

    private void step() {
      int dice = random.nextInt(100);
      if (dice < 35) {
        append(-1);
      } else if (dice < 62) {
        append(expires ? -1 : 100 + random.nextInt(PRODUCERS));
      } else if (dice < 72) {
        endTransaction();
      } else if (dice < 78) {
        note("roll");
        log.roll();
      } else if (dice < 84) {
        note("flush");
        log.flush();
        recoveryPoint = log.recoveryPoint();
      } else if (dice < 87) {
        clock.advanceMs(random.nextInt(30_000));
        expire();
        log.removeDeletedFiles();
      } else if (dice < 92) {
        clean(Integer.MAX_VALUE);
        check();
      } else if (dice < 94) {
        clean(random.nextInt(8));
        check();
        if (random.nextBoolean()) {
          finishCleaningAndLosePower();
          check();
        }
      } else if (dice < 97) {
        cleanUntilThePowerGoes();
        check();
      } else {
        restart(random.nextBoolean());
        check();
      }
    }

    private void expire() {
      if (expires) {
        int segments = log.applyRetention();
        expired += segments;
        note(
            "%d segments expire, the log starts at %d"
                .formatted(segments, log.view().logStartOffset()));
      }
    }

    private void note(String what) {
      history.add(what + " [" + log.view().logEndOffset() + ")");
    }

    private Log open(OpenState state) {
      Log opened = Log.open(power.disk(), DIRECTORY, ID, config, clock, state);
      opened.advanceHighWatermark(Long.MAX_VALUE);
      return opened;
    }

    private void append(long producerId) {
      boolean open = model.openTransaction(producerId) != null;
      boolean transactional = producerId >= 0 && (open || random.nextBoolean());
      int sequence = model.lastSequences().getOrDefault(producerId, -1) + 1;
      int records = 1 + random.nextInt(4);
      long firstOffset = log.view().logEndOffset();
      Transaction transaction = transactional ? model.join(producerId, firstOffset) : null;
      Compression codec = CODECS.get(random.nextInt(CODECS.size()));
      try (BatchBuilder builder = new BatchBuilder(codec)) {
        if (producerId >= 0) {
          builder.producer(producerId, (short) 0, sequence).transactional(transactional);
        }
        for (int i = 0; i < records; i++) {
          add(builder, firstOffset + i, transaction);
        }
        log.appendAsLeader(TestBatches.validated(builder.build(), clock.nowMs()), 0);
      }
      if (producerId >= 0) {
        model.sent(producerId, firstOffset + records - 1, sequence + records - 1);
      }
      log.advanceHighWatermark(Long.MAX_VALUE);
      note("append " + records + (transactional ? " of " + producerId : ""));
    }

    private void add(BatchBuilder builder, long offset, @Nullable Transaction transaction) {
      String key = "key-" + random.nextInt(keys);
      String value = random.nextInt(4) == 0 ? null : "value-" + values++;
      long timestampMs = clock.nowMs() - random.nextInt(1000);
      builder.append(timestampMs, bytes(key), value == null ? null : bytes(value), List.of());
      model.records.put(offset, new Written(offset, key, value, timestampMs, transaction));
    }

    private void endTransaction() {
      long producerId = 100L + random.nextInt(PRODUCERS);
      Transaction open = model.openTransaction(producerId);
      if (open == null) {
        return;
      }
      boolean abort = random.nextBoolean();
      long offset = log.view().logEndOffset();
      ByteBuffer marker =
          BatchBuilder.endTransaction(
              abort ? ControlRecordType.ABORT : ControlRecordType.COMMIT,
              1,
              producerId,
              (short) 0,
              clock.nowMs());
      log.appendAsLeader(TestBatches.validated(marker, clock.nowMs()), 0);
      log.advanceHighWatermark(Long.MAX_VALUE);
      model.end(open, offset, abort);
      note((abort ? "abort " : "commit ") + producerId);
    }

    /** Cleans, with other things going on in between; given up after so many steps. */
    private void clean(int stepsMax) {
      note("clean " + (stepsMax == Integer.MAX_VALUE ? "" : "up to " + stepsMax + " steps"));
      CleanableLog target = log.cleaning().candidate(cleanedUpTo);
      if (target.dirtyBytes() == 0) {
        return;
      }
      int mapEntries = random.nextInt(4) == 0 ? 1 + random.nextInt(keys) : 1_000;
      CleanerLimits limits =
          new CleanerLimits(
              (long) mapEntries * OffsetMap.ENTRY_BYTES, 0.9, 200, 1 + random.nextInt(3_000));
      LogCompaction cleaning =
          LogCompaction.begin(log, target, limits, /* deletionsExpire= */ true);
      for (int steps = 0; steps < stepsMax; steps++) {
        LogWork.Step step = cleaning.step();
        if (step instanceof LogWork.Commit commit) {
          assertThat(commit.change().test(log)).isTrue();
        } else if (step == LogWork.End.DONE) {
          assertThat(cleaning.result().cleanedUpToOffset())
              .isGreaterThan(target.firstDirtyOffset());
          cleanedUpTo = cleaning.result().cleanedUpToOffset();
          note("cleaned up to " + cleanedUpTo);
          return;
        }
        assertThat(step).isNotEqualTo(LogWork.End.OVERTAKEN);
        if (random.nextInt(4) == 0 && power.isOn()) {
          append(-1);
        }
      }
      cleaning.abandon();
      assertThat(disk.files()).noneMatch(file -> file.toString().endsWith(LogFileNames.CLEANED));
    }

    private void finishCleaningAndLosePower() {
      clean(Integer.MAX_VALUE);
      note("all unflushed renames are lost");
      disk.undoUnforcedNames();
      comeBack(true);
    }

    private void cleanUntilThePowerGoes() {
      log.flush();
      recoveryPoint = random.nextBoolean() ? 0 : log.recoveryPoint();
      power.cutAfter(random.nextInt(OPERATIONS_MAX));
      try {
        clean(Integer.MAX_VALUE);
        power.restore();
      } catch (PowerCut e) {
        note("the power goes");
        comeBack(random.nextInt(3) > 0);
      }
    }

    private void restart(boolean orderly) {
      note(orderly ? "stop" : "crash");
      if (orderly) {
        log.close();
        disk.killProcess();
        reopen(new OpenState(true, log.recoveryPoint(), 0, 0));
      } else {
        comeBack(random.nextBoolean());
      }
    }

    /** Starts again, sometimes only at the second try. */
    private void comeBack(boolean lostPower) {
      die(lostPower);
      power.restore();
      if (random.nextInt(3) == 0) {
        power.cutAfter(random.nextInt(OPERATIONS_MAX));
        try {
          reopen(new OpenState(false, recoveryPoint, 0, 0));
          power.restore();
          return;
        } catch (PowerCut e) {
          note("the power goes again");
          power.restore();
          die(lostPower);
        }
      }
      reopen(new OpenState(false, recoveryPoint, 0, 0));
    }

    private void die(boolean lostPower) {
      if (lostPower) {
        disk.crash(random);
      } else {
        disk.killProcess();
      }
    }

    private void reopen(OpenState state) {
      if (random.nextBoolean()) {
        loseSnapshots();
      }
      log = open(state);
      model.truncateTo(log.view().logEndOffset());
      assertThat(log.view().logEndOffset()).isGreaterThanOrEqualTo(cleanedUpTo);
      note("opened");
    }

    private void loseSnapshots() {
      disk.files().stream()
          .filter(file -> file.toString().endsWith(LogFileNames.PRODUCER_SNAPSHOT))
          .forEach(disk::lose);
    }

    private void check() {
      LogView view = log.view();
      if (!expires) {
        assertThat(view.logStartOffset()).isZero();
      }
      assertThat(view.lastStableOffset()).isEqualTo(model.lastStableOffset(view.logEndOffset()));
      CommittedLogReader reader = new CommittedLogReader(view).read(1 + random.nextInt(3_000));
      checkRecords(reader);
      checkNewest(reader, view.lastStableOffset());
      checkTimes(reader);
      checkOffsets(reader);
      Map<Long, Integer> sequences = new HashMap<>();
      log.producers().listing().forEach(one -> sequences.put(one.producerId(), one.lastSequence()));
      assertThat(sequences).isEqualTo(model.lastSequences());
      assertThat(disk.openFiles()).as("open files").isLessThanOrEqualTo(3);
    }

    private void checkRecords(CommittedLogReader reader) {
      for (RecordBatch batch : reader.batches) {
        if (!batch.isControl()) {
          for (LogRecord record : RecordIterator.toList(batch)) {
            Written written = model.records.get(record.offset());
            assertThat(written).as("offset %d", record.offset()).isNotNull();
            assertThat(text(record.key())).isEqualTo(written.key());
            assertThat(text(record.value())).isEqualTo(written.value());
            assertThat(record.timestamp()).isEqualTo(written.timestampMs());
          }
        }
      }
    }

    private void checkNewest(CommittedLogReader reader, long lastStableOffset) {
      Map<String, Long> seen = new HashMap<>();
      Set<String> cleaned = new HashSet<>();
      for (LogRecord record : reader.committed) {
        String key = String.valueOf(text(record.key()));
        seen.put(key, record.offset());
        assertThat(Objects.requireNonNull(model.records.get(record.offset())).isAborted())
            .isFalse();
        if (record.offset() < cleanedUpTo) {
          assertThat(cleaned.add(key)).as("%s is in the clean part once", key).isTrue();
        }
      }
      model
          .newest(lastStableOffset)
          .forEach((key, newest) -> {
            Long offset = seen.remove(key);
            if (newest.offset() < log.view().logStartOffset()) {
              assertThat(offset).as("what is left of %s", key).isNull();
            } else if (newest.value() != null || offset != null) {
              assertThat(offset).as("newest offset of %s", key).isEqualTo(newest.offset());
            }
          });
      assertThat(seen).isEmpty();
    }

    private void checkTimes(CommittedLogReader reader) {
      for (int i = 0; i < 5 && !reader.all.isEmpty(); i++) {
        long timestampMs =
            reader.all.get(random.nextInt(reader.all.size())).timestamp() + random.nextInt(3) - 1;
        Long expected =
            reader.all.stream()
                .filter(record -> record.timestamp() >= timestampMs)
                .map(LogRecord::offset)
                .findFirst()
                .orElse(null);
        assertThat(log.view().offsetForTimestamp(timestampMs).map(TimestampAndOffset::offset))
            .isEqualTo(Optional.ofNullable(expected));
      }
      long newest = reader.all.stream().mapToLong(LogRecord::timestamp).max().orElse(-1);
      assertThat(log.view().maxTimestampOffset().map(TimestampAndOffset::timestampMs).orElse(-1L))
          .isEqualTo(newest);
    }

    private void checkOffsets(CommittedLogReader reader) {
      for (int i = 0; i < 5 && !reader.batches.isEmpty(); i++) {
        LogView view = log.view();
        long start = view.logStartOffset();
        long offset = start + random.nextInt((int) (view.logEndOffset() - start));
        long expected =
            reader.batches.stream()
                .filter(batch -> batch.lastOffset() >= offset)
                .mapToLong(RecordBatch::baseOffset)
                .findFirst()
                .orElseThrow();
        ByteBuffer found =
            CommittedLogReader.bytes(log.view().read(offset, 1, true, Long.MAX_VALUE));
        assertThat(RecordBatch.at(found, 0).baseOffset()).isEqualTo(expected);
      }
    }

    private static ByteBuffer bytes(String text) {
      return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    private static @Nullable String text(@Nullable ByteBuffer bytes) {
      return bytes == null ? null : StandardCharsets.UTF_8.decode(bytes.duplicate()).toString();
    }
  }
}
