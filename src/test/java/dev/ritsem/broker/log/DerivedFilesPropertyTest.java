package dev.ritsem.broker.log;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.log.KeyedModel.Transaction;
import dev.ritsem.broker.log.KeyedModel.Written;
import dev.ritsem.broker.log.compaction.CleanerLimits;
import dev.ritsem.broker.log.compaction.LogCompaction;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.broker.log.disk.LogFileNames;
import dev.ritsem.broker.log.manifest.OpenState;
import dev.ritsem.broker.log.read.TimestampAndOffset;
import dev.ritsem.broker.log.recovery.ProducerSnapshots;
import dev.ritsem.broker.log.repair.LogVerification;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.testing.Seeds;
import dev.ritsem.wire.record.BatchBuilder;
import dev.ritsem.wire.record.Compression;
import dev.ritsem.wire.record.ControlRecordType;
import dev.ritsem.wire.record.LogRecord;
import dev.ritsem.wire.record.RecordBatch;
import dev.ritsem.wire.record.ValidatedBatches;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Every file of a partition but its records is damaged in every way, while the log is open and
 * between its starts. Reads, aborted transactions, time lookups, duplicates, retention and
 * compaction stay those of a model. At most, a reader must retry after a rebuild.
 */
class DerivedFilesPropertyTest {
  @Test
  @Tag("pre-merge")
  void damagedDerivedFilesChangeNoAnswer() {
    Seeds.forEach(DerivedFilesPropertyTest.class, 12, seed -> new Run(seed, 2_000, 1).run());
  }

  /** Such indexes have several blocks, of which only the last is in memory. */
  @Test
  @Tag("pre-merge")
  void thisHoldsForLargeIndexes() {
    Seeds.forEach(DerivedFilesPropertyTest.class, 8, seed -> new Run(seed, 80_000, 40).run());
  }

  /** One life of one log. */
  private static final class Run {
    private static final TopicIdPartition ID = new TopicIdPartition(new TopicId(1, 2), "t", 0);
    private static final Path DIRECTORY = Path.of("/data/t-0");
    private static final CleanerLimits LIMITS = new CleanerLimits(1 << 20, 0.9, 4096, 1 << 20);
    private static final long RETENTION_MS = 60_000;
    private static final int STEPS = 250;

    private final SimulatedDisk disk = new SimulatedDisk();
    private final ManualClock clock = new ManualClock(1_700_000_000_000L);
    private final KeyedModel model = new KeyedModel();
    private final List<String> history = new ArrayList<>();

    /** The batches of producers, by their first offset. */
    private final NavigableMap<Long, ValidatedBatches> sent = new TreeMap<>();

    private final Random random;
    private final AnyFileDamage damage;
    private final LogConfig config;
    private final int appendsPerStep;
    private final boolean sparesCopy;
    private Log log;
    private long cleanedUpTo;
    private long committed;
    private int leaderEpoch;

    Run(long seed, int segmentBytes, int appendsPerStep) {
      this.random = Seeds.random(seed);
      this.damage = new AnyFileDamage(disk, random);
      this.appendsPerStep = appendsPerStep;
      this.config =
          LogConfig.defaults()
              .with(
                  TopicSettings.CLEANUP_POLICY,
                  List.of(random.nextBoolean() ? "compact" : "delete"))
              .with(TopicSettings.RETENTION_MS, RETENTION_MS)
              .with(TopicSettings.SEGMENT_BYTES, segmentBytes)
              .with(TopicSettings.INDEX_INTERVAL_BYTES, random.nextInt(200))
              .withProducerIdExpirationMs(Long.MAX_VALUE);
      this.sparesCopy = random.nextBoolean();
      disk.stampWith(clock::nowMs);
      this.log = Log.open(disk, DIRECTORY, ID, config, clock, OpenState.UNKNOWN);
    }

    void run() {
      try {
        for (int step = 0; step < STEPS; step++) {
          step();
        }
        scrub();
        assertThat(scrub()).as("damaged files after a scrub").isZero();
        check();
      } catch (AssertionError | RuntimeException e) {
        int from = Math.max(0, history.size() - 40);
        throw new AssertionError(
            e + "\nlast steps: " + String.join("; ", history.subList(from, history.size())), e);
      }
    }

    private void step() {
      int dice = random.nextInt(100);
      if (dice < 55) {
        for (int i = 0; i < appendsPerStep; i++) {
          write();
        }
      } else if (dice < 70) {
        damageOne();
      } else if (dice < 73) {
        damage.remember(derivedFiles());
      } else if (dice < 78) {
        note("idle");
        log.footprint().closeIdleFiles();
        log.footprint().closeIdleFiles();
      } else if (dice < 85) {
        removeOldRecords();
      } else if (dice < 87) {
        truncate();
      } else if (dice < 89) {
        scrub();
      } else if (dice < 94) {
        restart();
        check();
      } else {
        check();
      }
    }

    private void note(String what) {
      history.add(what + " [" + log.logStartOffset() + "," + log.view().logEndOffset() + ")");
    }

    private void write() {
      long producerId = random.nextInt(4) - 1L;
      Transaction open = model.openTransaction(producerId);
      long offset = log.view().logEndOffset();
      if (open != null && random.nextInt(2) == 0) {
        boolean abort = random.nextInt(3) > 0;
        ControlRecordType outcome = abort ? ControlRecordType.ABORT : ControlRecordType.COMMIT;
        ByteBuffer marker =
            BatchBuilder.endTransaction(outcome, 1, producerId, (short) 0, clock.nowMs());
        log.appendAsLeader(TestBatches.validated(marker, clock.nowMs()), leaderEpoch);
        model.end(open, offset, abort);
      } else {
        append(producerId, offset);
      }
      log.advanceHighWatermark(Long.MAX_VALUE);
      clock.advanceMs(random.nextInt(2_000 / appendsPerStep));
    }

    private void append(long producerId, long offset) {
      // The newest record of a segment is often not its last one.
      long timestampMs = clock.nowMs() + (random.nextInt(40) == 0 ? 30_000 / appendsPerStep : 0);
      String key = "key-" + random.nextInt(8);
      Transaction transaction = producerId < 0 ? null : model.join(producerId, offset);
      int sequence = model.lastSequences().getOrDefault(producerId, -1) + 1;
      try (BatchBuilder builder = new BatchBuilder(Compression.NONE)) {
        if (producerId >= 0) {
          builder.producer(producerId, (short) 0, sequence).transactional(true);
          model.sent(producerId, offset, sequence);
        }
        builder.append(timestampMs, UTF_8.encode(key), UTF_8.encode("value"), List.of());
        ValidatedBatches batch = TestBatches.validated(builder.build(), timestampMs);
        assertThat(log.appendAsLeader(batch, leaderEpoch).firstOffset()).isEqualTo(offset);
        if (producerId >= 0) {
          sent.put(offset, batch);
        }
      }
      model.records.put(offset, new Written(offset, key, "value", timestampMs, transaction));
    }

    /** The records before the first segment are deleted, so one of its snapshots must remain. */
    private List<Path> derivedFiles() {
      long firstBase = log.published().segments().get(0).baseOffset();
      String spared =
          sparesCopy
              ? ProducerSnapshots.copyName(firstBase)
              : LogFileNames.of(firstBase, LogFileNames.PRODUCER_SNAPSHOT);
      return disk.files().stream()
          .filter(file -> !file.toString().endsWith(LogFileNames.LOG))
          .filter(file -> !file.toString().endsWith(LogFileNames.DELETED))
          .filter(file -> !file.endsWith(spared))
          .sorted()
          .toList();
    }

    private void damageOne() {
      List<Path> files = derivedFiles();
      if (!files.isEmpty()) {
        note(damage.toOneOf(files));
      }
    }

    private void removeOldRecords() {
      note(config.compacts() ? "compaction" : "retention");
      log.flush();
      if (config.compacts()) {
        compact();
        return;
      }
      log.applyRetention();
      rebuild();
      log.applyRetention();
      Map<Long, Written> deleted = model.records.headMap(log.logStartOffset());
      assertThat(deleted.values())
          .allMatch(one -> clock.nowMs() - one.timestampMs() > RETENTION_MS);
      deleted.clear();
    }

    /** No rebuild comes first: compaction must not need an index. */
    private void compact() {
      CleanableLog target = log.cleaning().candidate(cleanedUpTo);
      if (target.dirtyBytes() > 0) {
        LogCompaction compaction = LogCompaction.begin(log, target, LIMITS, true);
        run(compaction);
        cleanedUpTo = compaction.result().cleanedUpToOffset();
        // The markers on which it has built are committed.
        committed = log.view().logEndOffset();
      }
    }

    private void run(LogWork work) {
      for (LogWork.Step step = work.step(); step != LogWork.End.DONE; step = work.step()) {
        assertThat(step).isNotEqualTo(LogWork.End.OVERTAKEN);
        if (step instanceof LogWork.Commit commit) {
          assertThat(commit.change().test(log)).isTrue();
        }
      }
    }

    private void truncate() {
      long end = log.view().logEndOffset();
      long offset =
          Math.max(
              Math.max(committed, log.logStartOffset()), end - random.nextInt(20 * appendsPerStep));
      note("truncation to " + offset);
      log.truncateTo(offset);
      leaderEpoch++;
      model.truncateTo(offset);
      sent.tailMap(offset).clear();
    }

    private int scrub() {
      note("scrub");
      LogVerification verification = LogVerification.of(log, /* suspectOnly= */ false);
      run(verification);
      rebuild();
      return verification.damagedDerivedFiles();
    }

    private void rebuild() {
      if (log.derivedFiles().prepareRebuild()) {
        log.derivedFiles().rebuild();
      }
    }

    private void restart() {
      boolean clean = random.nextBoolean();
      note(clean ? "stop" : "kill");
      if (clean) {
        log.close();
      }
      OpenState state =
          new OpenState(clean, log.recoveryPoint(), log.logStartOffset(), log.highWatermark())
              .with(log.integrity().manifest(), leaderEpoch);
      disk.killProcess();
      for (int i = random.nextInt(4); i > 0; i--) {
        damageOne();
      }
      log = Log.open(disk, DIRECTORY, ID, config, clock, state);
    }

    private void check() {
      note("check");
      assertThat(log.integrity().isSuspect()).isFalse();
      long stable =
          Math.max(log.logStartOffset(), model.lastStableOffset(log.view().logEndOffset()));
      assertThat(log.view().lastStableOffset()).isEqualTo(stable);
      CommittedLogReader reader = readCommitted();
      List<Long> offsets = reader.committed.stream().map(LogRecord::offset).toList();
      List<Long> written =
          model.records.headMap(stable).values().stream()
              .filter(record -> !record.isAborted())
              .map(Written::offset)
              .toList();
      if (config.compacts()) {
        assertThat(new HashSet<>(written).containsAll(offsets))
            .as("only committed records")
            .isTrue();
        assertThat(offsets)
            .containsAll(model.newest(stable).values().stream().map(Written::offset).toList());
      } else {
        assertThat(offsets).isEqualTo(written);
      }
      checkLookups(reader);
      checkDuplicates();
    }

    /** Each failed attempt has found another damaged transaction index. */
    private CommittedLogReader readCommitted() {
      for (int attempts = log.view().segmentCount(); ; attempts--) {
        try {
          return new CommittedLogReader(log.view()).read(1 + random.nextInt(3_000));
        } catch (WireException e) {
          assertThat(e.error()).isEqualTo(ErrorCode.KAFKA_STORAGE_ERROR);
          assertThat(attempts).as("attempts left").isPositive();
          rebuild();
        }
      }
    }

    private void checkLookups(CommittedLogReader reader) {
      for (int i = 0; i < 10 && !reader.all.isEmpty(); i++) {
        LogRecord wanted = reader.all.get(random.nextInt(reader.all.size()));
        assertThat(
                log.view().offsetForTimestamp(wanted.timestamp()).map(TimestampAndOffset::offset))
            .isEqualTo(
                reader.all.stream()
                    .filter(record -> record.timestamp() >= wanted.timestamp())
                    .map(LogRecord::offset)
                    .findFirst());
        ByteBuffer found =
            CommittedLogReader.bytes(log.view().read(wanted.offset(), 1, true, Long.MAX_VALUE));
        assertThat(RecordBatch.at(found, 0).baseOffset()).isEqualTo(wanted.offset());
      }
      assertThat(log.view().maxTimestampOffset().map(TimestampAndOffset::timestampMs))
          .isEqualTo(reader.all.stream().map(LogRecord::timestamp).max(Long::compare));
    }

    private void checkDuplicates() {
      Map<Long, Integer> sequences = new HashMap<>();
      log.producers().listing().forEach(one -> sequences.put(one.producerId(), one.lastSequence()));
      assertThat(sequences).isEqualTo(model.lastSequences());
      Map.Entry<Long, ValidatedBatches> newest = sent.lastEntry();
      if (newest != null) {
        ByteBuffer batch = newest.getValue().buffer();
        assertThat(log.producers().isDuplicate(RecordBatch.at(batch, batch.position()))).isTrue();
      }
    }
  }
}
