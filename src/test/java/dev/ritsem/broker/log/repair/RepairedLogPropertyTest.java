package dev.ritsem.broker.log.repair;

import static dev.ritsem.broker.log.LogFixture.DIRECTORY;
import static dev.ritsem.broker.log.LogFixture.ID;
import static dev.ritsem.broker.log.LogFixture.NOW_MS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.broker.log.CommittedLogReader;
import dev.ritsem.broker.log.CompactedLogFixture;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.LogCleaning;
import dev.ritsem.broker.log.LogWork;
import dev.ritsem.broker.log.SimulatedDisk;
import dev.ritsem.broker.log.TestBatches;
import dev.ritsem.broker.log.compaction.LogCompaction;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.broker.log.manifest.OpenState;
import dev.ritsem.broker.log.read.LogRead;
import dev.ritsem.broker.log.read.LogView;
import dev.ritsem.broker.log.segment.DamagedFollower;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.testing.Seeds;
import dev.ritsem.wire.record.BatchBuilder;
import dev.ritsem.wire.record.BatchIterator;
import dev.ritsem.wire.record.Compression;
import dev.ritsem.wire.record.ControlRecordType;
import dev.ritsem.wire.record.LogRecord;
import dev.ritsem.wire.record.RecordBatch;
import dev.ritsem.wire.record.ValidatedBatches;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A follower's log is damaged at random times while it is in use. Until it is repaired it serves
 * only what was written, and afterwards clients cannot tell it from its leader's. Without a cluster
 * around it, a run takes milliseconds.
 */
public class RepairedLogPropertyTest {
  private static final int STEPS = 80;
  private static final int PRODUCERS = 3;
  private static final long RETENTION_MS = 150_000;

  @Test
  @Tag("pre-merge")
  void aRepairedLogEqualsThatOfItsLeader() {
    Seeds.forEach(RepairedLogPropertyTest.class, 250, seed -> new Run(seed).run());
  }

  @Test
  @Tag("nightly")
  void alsoInManyMoreRuns() {
    Seeds.forEach(RepairedLogPropertyTest.class, 2_500, seed -> new Run(seed).run());
  }

  public static void compact(Log log) {
    if (log.config().compacts()) {
      LogCleaning cleaning = log.cleaning();
      LogWork compaction =
          LogCompaction.begin(
              log,
              cleaning.candidate(0),
              CompactedLogFixture.LIMITS,
              /* deletionsExpire= */ !log.integrity().isSuspect());
      for (LogWork.Step step = compaction.step();
          !(step instanceof LogWork.End);
          step = compaction.step()) {
        if (step instanceof LogWork.Commit commit && !commit.change().test(log)) {
          compaction.abandon();
          return;
        }
      }
    }
  }

  private record Written(int leaderEpoch, long nextOffset, long timestampMs) {}

  static final class Run {
    private final Random random;
    private final ManualClock clock = new ManualClock(NOW_MS);
    private final Log leader;
    private final DamagedFollower follower;

    /** By base offset. */
    private final NavigableMap<Long, Written> written = new TreeMap<>();

    private final List<String> steps = new ArrayList<>();
    private int epoch;
    private boolean isDamaged;

    Run(long seed) {
      random = Seeds.random(Seeds.scramble(seed));
      LogConfig config =
          LogConfig.defaults()
              .with(TopicSettings.SEGMENT_BYTES, 600)
              .with(TopicSettings.RETENTION_MS, RETENTION_MS)
              .with(TopicSettings.DELETE_RETENTION_MS, 2L)
              .with(TopicSettings.INDEX_INTERVAL_BYTES, 150)
              .with(
                  TopicSettings.CLEANUP_POLICY,
                  List.of(random.nextBoolean() ? "compact" : "delete"));
      leader = Log.open(new SimulatedDisk(), DIRECTORY, ID, config, clock, OpenState.UNKNOWN);
      follower = new DamagedFollower(leader, clock);
    }

    void run() {
      try {
        for (int i = 0; i < STEPS; i++) {
          step();
        }
        healAndCompare();
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError(
            "%s%ncompacts: %s%n%s"
                .formatted(e, leader.config().compacts(), String.join("\n", steps)),
            e);
      }
    }

    private void step() {
      switch (random.nextInt(26)) {
        case 0, 1 -> damage();
        case 2 -> elect();
        case 3 -> note("roll", () -> follower.attempt(() -> follower.log().roll()));
        case 4, 5 -> note("flush", () -> follower.attempt(() -> follower.log().flush()));
        case 6 -> note("kill", () -> follower.restart(/* isClean= */ false));
        case 7 -> note("stop", () -> follower.restart(/* isClean= */ true));
        case 8 -> note("compact", follower::compact);
        case 9 -> note("compact the leader", this::compactLeader);
        case 10 -> deleteRecords();
        case 11 -> applyRetention();
        case 12 -> healAndCompare();
        case 13, 14 -> read();
        case 16 -> note("lose power", () -> follower.losePower(random));
        case 15 -> lookUpTime();
        default -> produce();
      }
    }

    private void note(String step, Runnable action) {
      steps.add(step);
      action.run();
    }

    /** Afterwards no record counts as fresh or as verified, and so none is served unchecked. */
    private void damage() {
      if (leader.config().compacts() && isDamaged) {
        // A second fault can hide that a batch has moved; only a comparison finds that.
        healAndCompare();
      }
      isDamaged = true;
      steps.add("damage " + follower.damage(random));
      clock.advanceMs(60_000);
    }

    private void produce() {
      long producer = random.nextInt(PRODUCERS);
      if (leader.producers().hasOpenTransaction(producer, (short) 0) && random.nextBoolean()) {
        endTransaction(producer);
      } else {
        append("records", producer, TestBatches.validated(batchOf(producer), clock.nowMs()));
      }
    }

    private void endTransaction(long producer) {
      ControlRecordType outcome =
          random.nextBoolean() ? ControlRecordType.COMMIT : ControlRecordType.ABORT;
      append(outcome.name(), producer, TestBatches.marker(producer, outcome, clock.nowMs()));
    }

    private void append(String what, long producer, ValidatedBatches batch) {
      long offset = leader.view().logEndOffset();
      leader.appendAsLeader(batch, epoch);
      written.put(offset, new Written(epoch, leader.view().logEndOffset(), clock.nowMs()));
      if (random.nextInt(3) > 0) {
        leader.advanceHighWatermark(Long.MAX_VALUE);
      }
      clock.advanceMs(1);
      note(
          "produce at %d, committed below %d: producer %d %s"
              .formatted(offset, leader.highWatermark(), producer, what),
          follower::fetch);
    }

    /** Only the first producer has no transactions. */
    private ByteBuffer batchOf(long producer) {
      int sequence =
          leader.producers().listing().stream()
              .filter(known -> known.producerId() == producer)
              .mapToInt(known -> known.lastSequence() + 1)
              .findAny()
              .orElse(0);
      try (BatchBuilder builder =
          new BatchBuilder(Compression.NONE)
              .producer(producer, (short) 0, sequence)
              .transactional(producer > 0)) {
        for (int records = 1 + random.nextInt(3); records > 0; records--) {
          ByteBuffer key = ByteBuffer.wrap(new byte[] {(byte) random.nextInt(8)});
          ByteBuffer value = random.nextInt(4) == 0 ? null : ByteBuffer.allocate(4);
          builder.append(clock.nowMs(), key, value, List.of());
        }
        return builder.build();
      }
    }

    /** The new leader lacks the uncommitted records. */
    private void elect() {
      long offset = leader.highWatermark();
      leader.truncateTo(offset);
      written.tailMap(offset).clear();
      leader.startEpoch(++epoch);
      note("truncate to " + offset, () -> follower.truncateTo(offset));
    }

    private void compactLeader() {
      leader.flush();
      compact(leader);
    }

    private void deleteRecords() {
      Long offset = written.floorKey(random.nextLong(leader.view().lastStableOffset() + 1));
      if (offset != null && !leader.config().compacts()) {
        leader.deleteRecordsBefore(offset);
        note("delete before " + offset, follower::fetch);
      }
    }

    private void applyRetention() {
      note("retention", () -> follower.attempt(() -> follower.log().applyRetention()));
      long start = follower.log().logStartOffset();
      if (start > leader.logStartOffset()) {
        assertThat(written.lowerEntry(start).getValue().timestampMs())
            .as("the time of the last deleted batch")
            .isLessThan(clock.nowMs() - RETENTION_MS);
        leader.deleteRecordsBefore(start);
      }
    }

    private void lookUpTime() {
      Map.Entry<Long, Written> batch =
          written.floorEntry(random.nextLong(leader.view().logEndOffset() + 1));
      if (batch != null
          && !leader.config().compacts()
          && follower.log().view().logEndOffset() == leader.view().logEndOffset()) {
        long timestampMs = batch.getValue().timestampMs();
        steps.add("look up the time of " + batch.getKey());
        follower.unlessDamaged(view ->
            assertThat(view.offsetForTimestamp(timestampMs))
                .as("the offset for a time")
                .isEqualTo(leader.view().offsetForTimestamp(timestampMs)));
      }
    }

    private void read() {
      LogView view = follower.log().view();
      if (view.logStartOffset() < view.logEndOffset()) {
        long offset = random.nextLong(view.logStartOffset(), view.logEndOffset());
        steps.add("read " + offset);
        follower.unlessDamaged(current -> {
          if (current.mayBlock(offset)) {
            current.readAhead(offset, 200);
          }
          LogRead read = current.read(offset, 200, true, Long.MAX_VALUE);
          BatchIterator.over(CommittedLogReader.bytes(read)).forEach(this::assertWritten);
        });
      }
    }

    private void assertWritten(RecordBatch batch) {
      assertThat(batch.hasValidCrc()).as("the checksum at %d", batch.baseOffset()).isTrue();
      assertThat(written.get(batch.baseOffset()))
          .as("the batch at %d", batch.baseOffset())
          .isNotNull()
          .returns(batch.partitionLeaderEpoch(), Written::leaderEpoch)
          .returns(batch.nextOffset(), Written::nextOffset);
    }

    private void healAndCompare() {
      note("heal", follower::heal);
      isDamaged = false;
      // A transaction whose marker was damaged and then deleted holds readers until the next one.
      for (long producer = 1; producer < PRODUCERS; producer++) {
        if (leader.producers().hasOpenTransaction(producer, (short) 0)) {
          endTransaction(producer);
        }
      }
      leader.advanceHighWatermark(Long.MAX_VALUE);
      follower.fetch();
      LogView view = follower.log().view();
      assertThat(view.logStartOffset()).isEqualTo(leader.logStartOffset());
      assertThat(view.lastStableOffset())
          .as("last stable offset")
          .isEqualTo(leader.view().lastStableOffset());
      assertThat(committed(view)).as("committed records").isEqualTo(committed(leader.view()));
      for (RecordBatch batch : new CommittedLogReader(view).read(200).batches) {
        assertWritten(batch);
        assertThat(view.epochAt(batch.lastOffset())).isEqualTo(batch.partitionLeaderEpoch());
      }
      if (leader.logStartOffset() == 0) {
        assertThat(sequences(follower.log())).as("sequences").isEqualTo(sequences(leader));
      }
    }

    private static Map<Long, Integer> sequences(Log log) {
      Map<Long, Integer> sequences = new TreeMap<>();
      log.producers().listing().forEach(one -> sequences.put(one.producerId(), one.lastSequence()));
      return sequences;
    }

    /** The offsets that compaction cannot remove. */
    private List<Long> committed(LogView view) {
      Map<Object, Long> latest = new HashMap<>();
      for (LogRecord record : new CommittedLogReader(view).read(200).committed) {
        if (!leader.config().compacts()) {
          latest.put(record.offset(), record.offset());
        } else if (record.value() == null) {
          latest.remove(record.key());
        } else {
          latest.put(record.key(), record.offset());
        }
      }
      return latest.values().stream().sorted().toList();
    }
  }
}
