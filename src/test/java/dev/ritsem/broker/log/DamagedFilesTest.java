package dev.ritsem.broker.log;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.IdSource;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.broker.log.directory.LogDirectory;
import dev.ritsem.broker.log.directory.TestLogDirectories;
import dev.ritsem.broker.log.manifest.OpenState;
import dev.ritsem.broker.log.read.TimestampAndOffset;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.testing.Seeds;
import dev.ritsem.wire.record.BatchBuilder;
import dev.ritsem.wire.record.ControlRecordType;
import dev.ritsem.wire.record.LogRecord;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Any file but the records themselves may be damaged in any way: the partition opens, and its
 * readers find the same as before.
 */
@Tag("pre-merge")
class DamagedFilesTest {
  private static final BrokerId NODE = new BrokerId(1);
  private static final Path DATA = Path.of("/data");
  private static final TopicIdPartition ID = new TopicIdPartition(new TopicId(1, 2), "t", 0);
  private static final LogConfig CONFIG =
      LogConfig.defaults()
          .with(TopicSettings.INTERNAL_SEGMENT_BYTES, 2_000)
          .with(TopicSettings.INDEX_INTERVAL_BYTES, 100);

  private final ManualClock clock = new ManualClock(100_000);

  /** What readers find in a log. */
  private record Content(
      long logStartOffset,
      long logEndOffset,
      List<String> records,
      List<String> committed,
      List<Optional<TimestampAndOffset>> byTime,
      List<Integer> epochs,
      int producers) {}

  @Test
  void aPartitionWithCorruptFilesHasTheSameRecords() {
    Seeds.forEach(DamagedFilesTest.class, 500, this::damageAndReopen);
  }

  private void damageAndReopen(long seed) {
    Random random = Seeds.random(seed);
    SimulatedDisk disk = new SimulatedDisk();
    LogDirectory directory = open(disk);
    // Every node has this journal. Without it, each reopening would count as a first start.
    disk.createDirectories(DATA.resolve("ritsem-decisions"));
    Log log = open(disk, directory, 0);
    write(log, directory, random);
    Content before = content(log);
    if (random.nextBoolean()) {
      log.close();
      directory.closeCleanly(List.of(log), 1);
    } else {
      directory.checkpoints().writeHighWatermarks(() -> List.of(log));
      directory.checkpoints().writeLogStartOffsets(() -> List.of(log));
      disk.killProcess();
    }

    String damage = damage(disk, random);
    LogDirectory directoryAgain = open(disk);
    assertThat(directoryAgain.partitions())
        .as(damage)
        .allSatisfy(one -> assertThat(one.belongsTo(ID.topicId())).isTrue());
    Log again = open(disk, directoryAgain, before.logStartOffset());
    again.advanceHighWatermark(again.view().logEndOffset());
    assertThat(content(again)).as(damage).isEqualTo(before);
    // The log continues as before, also after the next start.
    again.appendAsLeader(TestBatches.of(clock.nowMs(), "more"), again.view().latestEpoch() + 1);
    again.close();
    directoryAgain.closeCleanly(List.of(again), 1);
    Log last = open(disk, open(disk), before.logStartOffset());
    assertThat(last.view().logEndOffset()).as(damage).isEqualTo(before.logEndOffset() + 1);
    assertThat(content(last).committed()).as(damage).startsWith(first(before.committed()));
  }

  private static String[] first(List<String> committed) {
    return committed.toArray(String[]::new);
  }

  private LogDirectory open(SimulatedDisk disk) {
    return TestLogDirectories.openAll(
            disk, List.of(DATA), NODE, IdSource.from(Seeds.random(1)), clock)
        .get(0);
  }

  /**
   * @param journaledStart where records were deleted up to, which the replica's journal knows
   */
  private Log open(SimulatedDisk disk, LogDirectory directory, long journaledStart) {
    OpenState state = directory.stateOf(ID.topicPartition(), false);
    return Log.open(
        disk,
        directory.pathOf(ID.topicPartition()),
        ID,
        CONFIG,
        clock,
        new OpenState(
            state.cleanShutdown(),
            state.recoveryPoint(),
            Math.max(state.logStartOffset(), journaledStart),
            state.highWatermark()));
  }

  /** Plain, idempotent and transactional batches of some epochs, over several segments. */
  private void write(Log log, LogDirectory directory, Random random) {
    int epoch = 0;
    int[] sequences = new int[3];
    boolean[] open = new boolean[3];
    for (int i = 0; i < 60; i++) {
      epoch += random.nextInt(10) == 0 ? 1 + random.nextInt(2) : 0;
      clock.advanceMs(random.nextInt(20));
      long timestamp = clock.nowMs();
      int producer = random.nextInt(3);
      if (random.nextInt(3) == 0) {
        log.appendAsLeader(TestBatches.of(timestamp, "plain-" + i, "second"), epoch);
      } else if (open[producer] && random.nextInt(3) == 0) {
        end(log, producer, epoch, random.nextBoolean());
        open[producer] = false;
      } else {
        int records = 1 + random.nextInt(3);
        log.appendAsLeader(
            TestBatches.transactional(producer, 0, sequences[producer], timestamp, records), epoch);
        sequences[producer] += records;
        open[producer] = true;
      }
      log.advanceHighWatermark(log.view().logEndOffset());
      if (random.nextInt(20) == 0) {
        log.flush();
        directory.checkpoints().writeRecoveryPoints(() -> List.of(log));
      }
    }
    for (int producer = 0; producer < open.length; producer++) {
      if (open[producer]) {
        end(log, producer, epoch, random.nextBoolean());
      }
    }
    log.advanceHighWatermark(log.view().logEndOffset());
    if (random.nextInt(3) == 0) {
      log.deleteRecordsBefore(random.nextInt(10));
    }
  }

  private void end(Log log, int producer, int epoch, boolean commit) {
    log.appendAsLeader(
        TestBatches.validated(
            BatchBuilder.endTransaction(
                commit ? ControlRecordType.COMMIT : ControlRecordType.ABORT,
                0,
                producer,
                (short) 0,
                clock.nowMs()),
            clock.nowMs()),
        epoch);
  }

  private static Content content(Log log) {
    CommittedLogReader reader = new CommittedLogReader(log.view()).read(700);
    List<Optional<TimestampAndOffset>> byTime = new ArrayList<>();
    for (long time = 99_990; time < 101_300; time += 97) {
      byTime.add(log.view().offsetForTimestamp(time));
    }
    List<Integer> epochs = new ArrayList<>();
    for (long offset = log.view().logStartOffset(); offset < log.view().logEndOffset(); offset++) {
      epochs.add(log.view().epochAt(offset));
    }
    return new Content(
        log.view().logStartOffset(),
        log.view().logEndOffset(),
        texts(reader.all),
        texts(reader.committed),
        byTime,
        epochs,
        log.producers().listing().size());
  }

  private static List<String> texts(List<LogRecord> records) {
    return records.stream()
        .map(record -> record.offset() + "@" + record.timestamp() + "=" + text(record.value()))
        .toList();
  }

  private static String text(@Nullable ByteBuffer value) {
    return value == null ? "" : StandardCharsets.ISO_8859_1.decode(value.duplicate()).toString();
  }

  /** Damages one file that holds no records and does not say whose the directory is. */
  private static String damage(SimulatedDisk disk, Random random) {
    List<Path> files =
        disk.files().stream()
            .filter(file -> !file.toString().endsWith(".log"))
            .filter(file -> !file.toString().endsWith("meta.properties"))
            .sorted()
            .toList();
    return new AnyFileDamage(disk, random).toOneOf(files);
  }
}
