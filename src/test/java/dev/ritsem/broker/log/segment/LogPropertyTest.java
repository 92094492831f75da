package dev.ritsem.broker.log.segment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.OffsetRange;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.LogAppend;
import dev.ritsem.broker.log.LogComparison;
import dev.ritsem.broker.log.ModelLog;
import dev.ritsem.broker.log.SimulatedDisk;
import dev.ritsem.broker.log.TestBatches;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.broker.log.disk.LogFileNames;
import dev.ritsem.broker.log.disk.LogIoException;
import dev.ritsem.broker.log.manifest.LogManifest;
import dev.ritsem.broker.log.manifest.OpenState;
import dev.ritsem.broker.log.manifest.PartitionMetadataFile;
import dev.ritsem.broker.log.read.LogView;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.testing.Seeds;
import dev.ritsem.wire.record.BatchBuilder;
import dev.ritsem.wire.record.ControlRecordType;
import dev.ritsem.wire.record.RecordBatch;
import dev.ritsem.wire.record.ValidatedBatches;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Random;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * After any sequence of operations a log has a prefix of the appended records, including all
 * flushed ones. Offsets have no gaps; producers, epochs and aborted transactions equal those of a
 * simple model.
 */
class LogPropertyTest {
  private static final int SEEDS = 80;
  private static final int STEPS = 400;

  @Test
  void afterAnyOperationsTheLogHasAPrefixWithAllFlushedRecords() {
    Seeds.forEach(LogPropertyTest.class, SEEDS, seed -> new Run(Seeds.random(seed)).run(STEPS));
  }

  /** One life of one log, through crashes and restarts. */
  private static final class Run {
    private static final TopicIdPartition ID = new TopicIdPartition(new TopicId(1, 2), "t", 0);
    private static final Path DIRECTORY = Path.of("/data/t-0");
    private static final int PRODUCERS = 3;

    private final Random random;
    private final SimulatedDisk disk = new SimulatedDisk();
    private final ManualClock clock = new ManualClock(1_700_000_000_000L);
    private final ModelLog model = new ModelLog();
    private final Map<Long, Integer> nextSequences = new HashMap<>();
    private final Map<Long, Integer> producerEpochs = new HashMap<>();
    private final List<String> history = new ArrayList<>();
    private final LogConfig config;
    private Log log;
    private int leaderEpoch;
    private OpenState checkpoint = OpenState.UNKNOWN;

    Run(Random random) {
      this.random = random;
      this.config =
          LogConfig.defaults()
              .with(TopicSettings.SEGMENT_BYTES, 500 + random.nextInt(2000))
              .with(TopicSettings.INDEX_INTERVAL_BYTES, random.nextInt(400))
              .with(TopicSettings.SEGMENT_MS, 50_000L)
              .with(TopicSettings.RETENTION_MS, random.nextBoolean() ? -1L : 200_000L)
              .with(TopicSettings.RETENTION_BYTES, random.nextBoolean() ? -1L : 6_000L)
              .with(TopicSettings.FILE_DELETE_DELAY_MS, 10_000L)
              .withProducerIdExpirationMs(Long.MAX_VALUE);
      this.log = open(OpenState.UNKNOWN);
    }

    void run(int steps) {
      try {
        for (int step = 0; step < steps; step++) {
          step();
          comparison().checkOffsets();
          comparison().checkRandomRead();
          if (step % 25 == 24) {
            comparison().checkAll();
          }
        }
        restart("crash");
        comparison().checkAll();
      } catch (AssertionError | RuntimeException | IOException e) {
        int from = Math.max(0, history.size() - 60);
        throw new AssertionError(
            e + "\nlast steps: " + String.join("; ", history.subList(from, history.size())), e);
      }
    }

    private void step() throws IOException {
      int dice = random.nextInt(100);
      if (dice < 30) {
        appendPlain();
      } else if (dice < 55) {
        appendIdempotent();
      } else if (dice < 62) {
        endTransaction();
      } else if (dice < 66) {
        refuseGap();
      } else if (dice < 70) {
        note("roll");
        log.roll();
      } else if (dice < 78) {
        flush();
      } else if (dice < 81) {
        writeCheckpoint();
      } else if (dice < 84) {
        truncate();
      } else if (dice < 86) {
        deleteRecords();
      } else if (dice < 90) {
        note("retention");
        log.applyRetention();
        model.logStartOffset = log.view().logStartOffset();
      } else if (dice < 92) {
        clock.advanceMs(random.nextInt(60_000));
        log.removeDeletedFiles();
        log.footprint().closeIdleFiles();
        log.footprint().closeIdleFiles();
      } else if (dice < 94) {
        leaderEpoch += 1 + random.nextInt(2);
      } else if (dice < 95) {
        appendToFullDisk();
      } else {
        restart(
            switch (random.nextInt(6)) {
              case 0, 1 -> "crash";
              case 2 -> "kill";
              case 3 -> "corrupt";
              case 4 -> "index loss";
              default -> "stop";
            });
        comparison().checkAll();
      }
    }

    private LogComparison comparison() {
      return new LogComparison(log, model, random);
    }

    private void note(String what) {
      history.add(what + " [" + model.logStartOffset + "," + model.logEndOffset + ")");
    }

    private Log open(OpenState state) {
      return Log.open(disk, DIRECTORY, ID, config, clock, state);
    }

    private void appendPlain() {
      String[] values = new String[1 + random.nextInt(3)];
      for (int i = 0; i < values.length; i++) {
        values[i] = "v".repeat(random.nextInt(120));
      }
      append(TestBatches.of(timestamp(), values), false);
    }

    private long timestamp() {
      return clock.nowMs() - random.nextInt(1000);
    }

    private void append(ValidatedBatches batches, boolean abort) {
      LogAppend appended = log.appendAsLeader(batches, leaderEpoch);
      assertThat(appended.duplicate()).isFalse();
      assertThat(appended.firstOffset()).isEqualTo(model.logEndOffset);
      ByteBuffer buffer = batches.buffer();
      model.append(ModelLog.Batch.of(RecordBatch.at(buffer, buffer.position()), abort));
      note("append " + appended.firstOffset() + "-" + appended.lastOffset());
      if (random.nextInt(3) > 0) {
        long highWatermark =
            random.nextBoolean()
                ? model.logEndOffset
                : model.highWatermark
                    + random.nextInt((int) (model.logEndOffset - model.highWatermark) + 1);
        log.advanceHighWatermark(highWatermark);
        model.highWatermark = highWatermark;
      }
    }

    private void appendIdempotent() {
      long producerId = 100L + random.nextInt(PRODUCERS);
      ModelLog.Producer known = model.producers().get(producerId);
      boolean inTransaction = known != null && known.transactionFirstOffset >= 0;
      if (known != null && !known.window.isEmpty() && random.nextInt(4) == 0) {
        repeat(producerId, known);
        return;
      }
      boolean transactional = inTransaction || random.nextInt(3) == 0;
      int records = 1 + random.nextInt(3);
      int sequence = nextSequence(producerId, known);
      ValidatedBatches batches =
          transactional
              ? TestBatches.transactional(
                  producerId, epochOf(producerId), sequence, timestamp(), records)
              : TestBatches.idempotent(
                  producerId, epochOf(producerId), sequence, timestamp(), records);
      if (known == null && sequence != 0) {
        sendBack(batches);
      }
      append(batches, false);
      nextSequences.put(producerId, RecordBatch.incrementSequence(sequence, records));
    }

    /** An unknown producer must repeat its first batch if it does not begin with sequence 0. */
    private void sendBack(ValidatedBatches batches) {
      note("send back");
      assertThatThrownBy(() -> log.appendAsLeader(batches, leaderEpoch))
          .isInstanceOfSatisfying(
              WireException.class,
              refused -> assertThat(refused.error()).isEqualTo(ErrorCode.NOT_ENOUGH_REPLICAS));
    }

    private int epochOf(long producerId) {
      return producerEpochs.computeIfAbsent(producerId, id -> random.nextInt(3));
    }

    private int nextSequence(long producerId, ModelLog.@Nullable Producer known) {
      if (known != null && known.epoch == epochOf(producerId)) {
        return known.window.isEmpty()
            ? 0
            : RecordBatch.incrementSequence(known.window.getLast().lastSequence(), 1);
      }
      if (known != null) {
        return 0;
      }
      return random.nextBoolean() ? 0 : Integer.MAX_VALUE - random.nextInt(3);
    }

    /** Each of a producer's newest batches is known, also after restarts and truncations. */
    private void repeat(long producerId, ModelLog.Producer known) {
      ModelLog.Batch batch = known.window.get(random.nextInt(known.window.size()));
      if (batch.lastOffset() < model.logStartOffset || batch.producerEpoch() != known.epoch) {
        return;
      }
      producerEpochs.put(producerId, (int) known.epoch);
      int records = (int) (batch.lastOffset() - batch.baseOffset()) + 1;
      note("repeat " + batch.baseOffset());
      LogAppend repeated =
          log.appendAsLeader(
              TestBatches.idempotent(
                  producerId, batch.producerEpoch(), batch.baseSequence(), timestamp(), records),
              leaderEpoch);
      assertThat(repeated.duplicate()).isTrue();
      assertThat(repeated.firstOffset()).isEqualTo(batch.baseOffset());
      assertThat(repeated.lastOffset()).isEqualTo(batch.lastOffset());
    }

    private void refuseGap() {
      for (Map.Entry<Long, ModelLog.Producer> entry : model.producers().entrySet()) {
        ModelLog.Producer known = entry.getValue();
        if (!known.window.isEmpty()
            && known.window.getLast().lastOffset() >= model.logStartOffset) {
          note("gap");
          int next = RecordBatch.incrementSequence(known.window.getLast().lastSequence(), 2);
          try {
            log.appendAsLeader(
                TestBatches.idempotent(entry.getKey(), known.epoch, next, timestamp(), 1),
                leaderEpoch);
            fail("a gap in the sequences was accepted");
          } catch (WireException e) {
            assertThat(e.error()).isEqualTo(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);
          }
          return;
        }
      }
    }

    private void endTransaction() {
      for (Map.Entry<Long, ModelLog.Producer> entry : model.producers().entrySet()) {
        if (entry.getValue().transactionFirstOffset >= model.logStartOffset) {
          boolean abort = random.nextBoolean();
          ByteBuffer marker =
              BatchBuilder.endTransaction(
                  abort ? ControlRecordType.ABORT : ControlRecordType.COMMIT,
                  1,
                  entry.getKey(),
                  entry.getValue().epoch,
                  clock.nowMs());
          append(TestBatches.validated(marker, clock.nowMs()), abort);
          return;
        }
      }
    }

    private void flush() {
      note("flush");
      if (random.nextBoolean()) {
        log.flush();
        assertThat(log.recoveryPoint()).isEqualTo(model.logEndOffset);
      } else {
        log.flushUpTo(random.nextInt((int) model.logEndOffset + 1));
      }
    }

    private void writeCheckpoint() {
      note("checkpoint");
      checkpoint =
          new OpenState(
              false, log.recoveryPoint(), log.view().logStartOffset(), model.highWatermark);
    }

    private void truncate() {
      long span = model.logEndOffset - model.logStartOffset;
      long offset =
          random.nextInt(6) == 0
              ? Math.max(0, model.logStartOffset - random.nextInt(20))
              : model.logStartOffset + random.nextInt((int) Math.min(span, 100_000) + 1);
      note("truncate to " + offset);
      boolean nothingLeft = offset < firstSegment();
      log.truncateTo(offset);
      if (nothingLeft) {
        model.restartAt(offset);
      } else {
        model.truncateTo(offset);
      }
      model.logStartOffset = Math.min(model.logStartOffset, model.logEndOffset);
      forgetSequences();
      writeCheckpoint();
    }

    private void forgetSequences() {
      nextSequences.clear();
    }

    private void deleteRecords() {
      long span = model.highWatermark - model.logStartOffset;
      long offset = model.logStartOffset + random.nextInt((int) Math.max(0, span) + 1);
      note("delete records before " + offset);
      assertThat(log.deleteRecordsBefore(offset)).isEqualTo(offset);
      model.logStartOffset = offset;
    }

    private void appendToFullDisk() {
      note("full disk");
      disk.fullAfter(random.nextInt(60));
      try {
        log.appendAsLeader(
            TestBatches.of(timestamp(), "v".repeat(50), "v".repeat(50)), leaderEpoch);
        fail("a full disk took an append");
      } catch (LogIoException e) {
        assertThat(log.view().logEndOffset()).isEqualTo(model.logEndOffset);
      }
      disk.emptied();
    }

    private void restart(String how) throws IOException {
      note(how);
      long flushed = log.recoveryPoint();
      long endBefore = model.logEndOffset;
      boolean orderly = how.equals("stop") || (how.equals("index loss") && random.nextBoolean());
      if (orderly) {
        log.close();
        flushed = endBefore;
        writeCheckpoint();
      }
      switch (how) {
        case "crash" -> disk.crash(random);
        case "corrupt" -> {
          disk.killProcess();
          corruptTail(flushed);
        }
        case "index loss" -> {
          disk.killProcess();
          damageIndexes();
        }
        default -> disk.killProcess();
      }
      OpenState state =
          new OpenState(
              orderly,
              checkpoint.recoveryPoint(),
              checkpoint.logStartOffset(),
              checkpoint.highWatermark());
      // A replica journals its role before it appends. Only a log without a topic ID needs that.
      boolean hasTopicId = PartitionMetadataFile.read(disk, DIRECTORY).isPresent();
      log = open(hasTopicId ? state : state.with(LogManifest.EMPTY, leaderEpoch));
      truncateAtDamage(how);
      adopt(flushed, !orderly && (how.equals("crash") || how.equals("corrupt")));
    }

    /** There is no other replica to repair the log from. */
    private void truncateAtDamage(String how) throws IOException {
      List<OffsetRange> damage =
          log.published().segments().stream()
              .flatMap(segment -> segment.health().damage().stream())
              .map(Damage::offsets)
              .toList();
      if (damage.isEmpty()) {
        return;
      }
      if (!how.equals("corrupt")) {
        assertThat(how).isEqualTo("crash");
        for (Segment segment : log.published().segments()) {
          ByteBuffer bytes = ByteBuffer.wrap(disk.content(segment.file().path()));
          assertThat(segment.health().damage())
              .allMatch(one ->
                  one.offsets().to() <= checkpoint.highWatermark()
                      || hasBatchThatLooksCommitted(bytes, one));
        }
      }
      log.truncateTo(damage.get(0).from());
    }

    /** A zeroed sector that ends within a header leaves a valid batch with a lower base offset. */
    private boolean hasBatchThatLooksCommitted(ByteBuffer bytes, Damage damage) {
      return IntStream.range(damage.position(), damage.endPosition())
          .filter(at -> RecordBatch.fits(bytes, at))
          .mapToObj(at -> RecordBatch.at(bytes, at))
          .filter(RecordBatch::hasValidCrc)
          .anyMatch(batch ->
              Math.max(batch.baseOffset(), damage.offsets().from()) < checkpoint.highWatermark());
    }

    /** After a restart the log may have fewer records, but all flushed ones. */
    private void adopt(long flushed, boolean mayLose) {
      LogView view = log.view();
      long end = view.logEndOffset();
      assertThat(end).isBetween(Math.min(flushed, model.logEndOffset), model.logEndOffset);
      if (!mayLose) {
        assertThat(end).isEqualTo(model.logEndOffset);
      }
      assertThat(view.logStartOffset())
          .isBetween(
              Math.min(checkpoint.logStartOffset(), end), Math.max(model.logStartOffset, end));
      if (firstSegment() == end && log.producers().listing().isEmpty()) {
        model.restartAt(end);
      } else {
        model.truncateTo(end);
        assertThat(model.logEndOffset).as("the log ends between two batches").isEqualTo(end);
      }
      model.logStartOffset = view.logStartOffset();
      model.highWatermark = view.highWatermark();
      forgetSequences();
      writeCheckpoint();
    }

    private void corruptTail(long flushed) throws IOException {
      Path file = newest(".log");
      byte[] content = disk.content(file);
      List<Integer> unflushed = new ArrayList<>();
      ByteBuffer bytes = ByteBuffer.wrap(content);
      int at = 0;
      while (RecordBatch.fits(bytes, at)) {
        if (RecordBatch.at(bytes, at).baseOffset() >= flushed) {
          unflushed.add(at);
        }
        at += RecordBatch.at(bytes, at).sizeInBytes();
      }
      if (!unflushed.isEmpty()) {
        int from = unflushed.get(random.nextInt(unflushed.size()));
        // The format's checksum leaves out what a leader fills in: base offset and epoch.
        int covered = RecordBatch.MAGIC_AT + random.nextInt(40);
        disk.corrupt(file, from + (random.nextInt(8) == 0 ? RecordBatch.LENGTH_AT : covered));
      }
    }

    private void damageIndexes() throws IOException {
      for (Path file : disk.filesBelow(DIRECTORY)) {
        String name = file.getFileName().toString();
        if ((name.endsWith(".index") || name.endsWith(".timeindex")) && random.nextInt(3) == 0) {
          int length = disk.content(file).length;
          switch (random.nextInt(3)) {
            case 0 -> disk.lose(file);
            case 1 -> disk.put(file, new byte[random.nextInt(5)]);
            default -> {
              // A time index is believed if its last entry is right; see TimeIndex.
              if (length > 0 && name.endsWith(".index")) {
                disk.corrupt(file, random.nextInt(length));
              }
            }
          }
        }
      }
    }

    private long firstSegment() {
      return disk.filesBelow(DIRECTORY).stream()
          .map(file -> LogFileNames.offset(file.getFileName().toString(), LogFileNames.LOG))
          .filter(OptionalLong::isPresent)
          .mapToLong(OptionalLong::getAsLong)
          .min()
          .orElseThrow();
    }

    private Path newest(String suffix) {
      return disk.filesBelow(DIRECTORY).stream()
          .filter(file -> file.getFileName().toString().matches("\\d{20}\\" + suffix))
          .max(Path::compareTo)
          .orElseThrow();
    }
  }
}
