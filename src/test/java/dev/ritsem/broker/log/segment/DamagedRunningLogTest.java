package dev.ritsem.broker.log.segment;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.log.CompactedLogFixture;
import dev.ritsem.broker.log.Compactions;
import dev.ritsem.broker.log.LogCleaning;
import dev.ritsem.broker.log.LogFixture;
import dev.ritsem.broker.log.TestBatches;
import dev.ritsem.broker.log.TwinLogFixture;
import dev.ritsem.broker.log.compaction.LogCompaction;
import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.broker.log.manifest.OpenState;
import dev.ritsem.broker.log.repair.LogVerification;
import dev.ritsem.wire.record.BatchBuilder;
import dev.ritsem.wire.record.Compression;
import dev.ritsem.wire.record.LogRecord;
import dev.ritsem.wire.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Flips a bit in a batch header of an open log, which then changes before anything has noticed. A
 * reader must get each record as it was written, or an error, also after a restart.
 */
class DamagedRunningLogTest {
  private static final int SEGMENTS = 3;
  private static final int BATCHES_PER_SEGMENT = 3;
  private static final int RECORDS_PER_BATCH = 2;
  private static final int BATCHES = SEGMENTS * BATCHES_PER_SEGMENT;

  // The lowest bit of each field that says where a batch is.
  private static final int OFFSET = (RecordBatch.LENGTH_AT - 1) * Byte.SIZE;
  private static final int LENGTH = (RecordBatch.PARTITION_LEADER_EPOCH_AT - 1) * Byte.SIZE;
  private static final int EPOCH = (RecordBatch.MAGIC_AT - 1) * Byte.SIZE;
  private static final int LAST_OFFSET_DELTA = (RecordBatch.BASE_TIMESTAMP_AT - 1) * Byte.SIZE;

  enum Policy {
    DELETE,
    COMPACT,
    /** The closed segments already have gaps. */
    COMPACTED_BEFORE
  }

  enum Stop {
    CRASH,
    CLEAN
  }

  private record Change(String name, Consumer<Running> action) {}

  @ParameterizedTest
  @EnumSource
  @Tag("pre-merge")
  void aBatchMovesOrGrows(Policy policy) throws IOException {
    flip(policy, OFFSET + 1, LAST_OFFSET_DELTA + 1);
  }

  @ParameterizedTest
  @EnumSource
  @Tag("nightly")
  void everyBitInTheLowestByteOfEachField(Policy policy) throws IOException {
    for (int bit = 0; bit < Byte.SIZE; bit++) {
      flip(policy, OFFSET + bit, LENGTH + bit, EPOCH + bit, LAST_OFFSET_DELTA + bit);
    }
  }

  private static void flip(Policy policy, int... bits) throws IOException {
    List<String> failures = new ArrayList<>();
    for (Change change : changes(policy)) {
      for (int batch = 0; batch < BATCHES; batch++) {
        for (int bit : bits) {
          for (Stop stop : Stop.values()) {
            Running running = new Running(policy);
            running.flip(batch, bit);
            try {
              change.action().accept(running);
              running.restartAndRead(stop);
            } catch (AssertionError | RuntimeException e) {
              failures.add(
                  "bit %d of batch %d, %s, %s, in %s: %s"
                      .formatted(bit, batch, change.name(), stop, running.stage, e));
            }
          }
        }
      }
    }
    assertThat(failures).isEmpty();
  }

  private static List<Change> changes(Policy policy) {
    List<Change> changes = new ArrayList<>();
    changes.add(new Change("an append", running -> running.append("new")));
    changes.add(new Change("a roll", Running::roll));
    // A segment with gaps loses its checksum when it is truncated; see "Limitations".
    int first = policy == Policy.COMPACTED_BEFORE ? BATCHES - BATCHES_PER_SEGMENT : 1;
    for (int batch = first; batch < BATCHES; batch++) {
      long offset = (long) batch * RECORDS_PER_BATCH;
      changes.add(new Change("a truncation to " + offset, running -> running.truncateTo(offset)));
      if (policy == Policy.DELETE) {
        changes.add(new Change("a deletion before " + offset, one -> one.deleteBefore(offset)));
      }
    }
    if (policy != Policy.DELETE) {
      changes.add(new Change("a compaction", Running::compact));
    }
    return changes;
  }

  /** A log of two closed segments and an active one, and the records that it must have. */
  private static final class Running extends LogFixture {
    private final NavigableMap<Long, String> keys = new TreeMap<>();

    /** The offsets that a compaction may have removed. */
    private final Set<Long> superseded = new HashSet<>();

    private int epoch;
    private String stage = "the change";

    Running(Policy policy) {
      if (policy != Policy.DELETE) {
        config = config.with(TopicSettings.CLEANUP_POLICY, List.of("compact"));
        log.reconfigure(config);
      }
      for (int batch = 0; batch < BATCHES; batch++) {
        if (batch > 0 && batch % BATCHES_PER_SEGMENT == 0) {
          roll();
        }
        epoch = batch / 4;
        // Compaction leaves the third batch between two gaps.
        append(batch % BATCHES_PER_SEGMENT == 1 || batch == 3 ? "repeated" : "batch " + batch);
      }
      if (policy == Policy.COMPACTED_BEFORE) {
        compact();
        journal();
        append("batch 2");
        roll();
      }
      clock.advanceMs(10_000);
    }

    void append(String key) {
      try (BatchBuilder builder = new BatchBuilder(Compression.NONE)) {
        for (int i = 0; i < RECORDS_PER_BATCH; i++) {
          keys.put(log.view().logEndOffset() + i, key);
          builder.append(
              NOW_MS, StandardCharsets.UTF_8.encode(key), ByteBuffer.allocate(1), List.of());
        }
        log.appendAsLeader(TestBatches.validated(builder.build(), NOW_MS), epoch);
      }
      log.advanceHighWatermark(Long.MAX_VALUE);
    }

    void roll() {
      log.roll();
      log.flush();
      journal();
    }

    private void journal() {
      log.integrity().journaled(log.integrity().manifest());
    }

    void flip(int batch, int bit) throws IOException {
      int before = batch;
      for (Segment segment : log.published().segments()) {
        byte[] bytes = disk.content(segment.file().path());
        for (int at = 0; at < bytes.length; ) {
          if (before-- == 0) {
            bytes[at + bit / Byte.SIZE] ^= (byte) (1 << (bit % Byte.SIZE));
            disk.put(segment.file().path(), bytes);
            return;
          }
          at += RecordBatch.at(ByteBuffer.wrap(bytes), at).sizeInBytes();
        }
      }
    }

    /** A log that loses earlier records with the cut must know that, and gets no others. */
    void truncateTo(long offset) {
      log.prepareTruncation(offset);
      journal();
      log.truncateTo(offset);
      keys.tailMap(offset).clear();
      superseded.removeIf(one -> one >= offset);
      journal();
      if (log.view().logEndOffset() == offset) {
        epoch++;
        append("after the truncation");
      }
    }

    void deleteBefore(long offset) {
      log.deleteRecordsBefore(offset);
      keys.headMap(offset).clear();
      log.applyRetention();
      journal();
      log.applyRetention();
    }

    void compact() {
      keys.forEach((offset, key) -> {
        if (keys.tailMap(offset, false).containsValue(key)) {
          superseded.add(offset);
        }
      });
      LogCleaning cleaning = log.cleaning();
      try {
        Compactions.finish(
            LogCompaction.begin(
                log,
                cleaning.candidate(0),
                CompactedLogFixture.LIMITS,
                /* deletionsExpire= */ true));
      } catch (WireException e) {
        assertThat(log.integrity().isSuspect()).as("the damage is reported: %s", e).isTrue();
      }
    }

    /** The first restart happens before any reader has found the damage. */
    void restartAndRead(Stop stop) {
      for (String start : List.of("the first start", "the second start")) {
        stage = start;
        restart(stop);
        readAll();
        stage = "the scrub after " + start;
        TwinLogFixture.run(LogVerification.of(log, /* suspectOnly= */ false));
        readAll();
      }
    }

    private void restart(Stop stop) {
      if (stop == Stop.CLEAN) {
        log.close();
      }
      OpenState state =
          new OpenState(
                  stop == Stop.CLEAN,
                  log.recoveryPoint(),
                  log.logStartOffset(),
                  log.highWatermark())
              .with(log.integrity().manifest(), epoch + 1);
      disk.killProcess();
      log = open(state);
    }

    private void readAll() {
      long end = log.view().logEndOffset();
      assertThat(end).as("log end offset").isLessThanOrEqualTo(keys.lastKey() + 1);
      assertThat(log.integrity().isShort())
          .as("is short at %d", end)
          .isEqualTo(end <= keys.lastKey());
      for (long offset : keys.headMap(end).keySet()) {
        try {
          read(offset);
        } catch (WireException e) {
          assertThat(e.error()).isEqualTo(ErrorCode.KAFKA_STORAGE_ERROR);
          assertThat(log.integrity().isSuspect()).as("the damage is reported").isTrue();
        }
      }
    }

    private void read(long offset) {
      log.view().readAhead(offset, 1_000);
      Map<Long, String> read = new TreeMap<>();
      for (LogRecord record :
          records(log.view().read(offset, 1_000, true, Long.MAX_VALUE).records())) {
        if (record.offset() >= offset) {
          read.put(
              record.offset(),
              StandardCharsets.UTF_8.decode(Objects.requireNonNull(record.key())).toString());
        }
      }
      assertThat(keys).as("what was written, for a read at %d", offset).containsAllEntriesOf(read);
      if (!superseded.contains(offset)) {
        assertThat(read).as("a read at %d", offset).containsKey(offset);
      }
    }
  }
}
