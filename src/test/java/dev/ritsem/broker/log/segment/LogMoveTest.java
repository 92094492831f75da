package dev.ritsem.broker.log.segment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.IdSource;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.broker.keyindex.KeyIndex;
import dev.ritsem.broker.log.KeyedBatches;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.SimulatedDisk;
import dev.ritsem.broker.log.TestBatches;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.broker.log.directory.LogDirectory;
import dev.ritsem.broker.log.directory.LogMove;
import dev.ritsem.broker.log.directory.TestLogDirectories;
import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.log.disk.DiskFile;
import dev.ritsem.broker.log.disk.LogFileNames;
import dev.ritsem.broker.log.disk.LogIoException;
import dev.ritsem.broker.log.manifest.OpenState;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.testing.Seeds;
import dev.ritsem.wire.record.RecordBatch;
import dev.ritsem.wire.record.RecordIterator;
import dev.ritsem.wire.record.RecordsSlice;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class LogMoveTest {
  private static final TopicIdPartition ID = new TopicIdPartition(new TopicId(1, 2), "orders", 0);
  private static final Path FROM = Path.of("/from");
  private static final Path TO = Path.of("/to");
  private static final int RECORDS = 60;
  private static final LogConfig CONFIG =
      LogConfig.defaults()
          .with(TopicSettings.SEGMENT_BYTES, 1_000)
          .with(TopicSettings.INDEX_INTERVAL_BYTES, 200);

  private static final Set<String> CHANGES =
      Set.of("open", "rename", "delete", "createDirectories", "forceDirectory", "write", "force");

  private final ManualClock clock = new ManualClock(1_000);
  private SimulatedDisk disk = new SimulatedDisk();

  /** Ends the process. */
  private static final class Crash extends Error {
    private static final long serialVersionUID = 1;
  }

  /** A disk that ends the process at one of its operations. */
  private final class LastOperation {
    private int left;

    LastOperation(int left) {
      this.left = left;
    }

    <T> T of(Class<T> type, T real) {
      return type.cast(
          Proxy.newProxyInstance(
              type.getClassLoader(),
              new Class<?>[] {type},
              (proxy, method, arguments) -> {
                if (CHANGES.contains(method.getName()) && left-- == 0) {
                  throw new Crash();
                }
                try {
                  Object result = method.invoke(real, arguments);
                  return result instanceof DiskFile file ? of(DiskFile.class, file) : result;
                } catch (InvocationTargetException e) {
                  throw e.getCause();
                }
              }));
    }
  }

  private List<LogDirectory> directories(Disk on, Path... paths) {
    return TestLogDirectories.openAll(
        on, List.of(paths), new BrokerId(1), IdSource.from(Seeds.random(1)), clock);
  }

  private Log open(Disk on, LogDirectory directory) {
    return Log.open(
        on,
        directory.pathOf(ID.topicPartition()),
        ID,
        CONFIG,
        clock,
        directory.stateOf(ID.topicPartition(), false));
  }

  @Test
  void theRestOfACutSegmentSurvivesAPowerLossAfterTheMove() throws IOException {
    List<LogDirectory> both = directories(disk, FROM, TO);
    Log log = open(disk, both.get(0));
    values(RECORDS).forEach(value -> append(log, value));
    Path segment = LogFileNames.file(log.directory(), 0, LogFileNames.LOG);
    byte[] rest = Arrays.copyOf(disk.content(segment), 500);
    disk.put(segment, rest);
    LogMove move = new LogMove(disk, log, both.get(0), both.get(1));
    log.close();

    move.complete();

    Path moved = both.get(1).pathOf(ID.topicPartition()).resolve(segment.getFileName());
    assertThat(disk.durableCopy().content(moved)).isEqualTo(rest);
  }

  /** They say which producers have expired early. */
  @Test
  void modificationTimesAreMovedToo() throws IOException {
    List<LogDirectory> both = directories(disk, FROM, TO);
    Log log = open(disk, both.get(0));
    Path stamp = log.directory().resolve(LogFileNames.EARLY_EXPIRY);
    disk.put(stamp, new byte[0]);
    disk.setLastModifiedMs(stamp, 12_345);
    LogMove move = new LogMove(disk, log, both.get(0), both.get(1));
    log.close();

    move.complete();

    Path moved = both.get(1).pathOf(ID.topicPartition()).resolve(stamp.getFileName());
    assertThat(disk.lastModifiedMs(moved)).isEqualTo(12_345);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aCopyOutlivesAnOriginalThatIsCutOrLost(boolean isLost) throws IOException {
    List<LogDirectory> both = directories(disk, FROM, TO);
    Log log = open(disk, both.get(0));
    values(RECORDS).forEach(value -> append(log, value));
    Path segment = LogFileNames.file(log.directory(), 0, LogFileNames.LOG);
    byte[] intact = disk.content(segment);
    LogMove move = new LogMove(disk, log, both.get(0), both.get(1));
    move.copy(Long.MAX_VALUE);
    log.close();
    if (isLost) {
      disk.lose(segment);
    } else {
      disk.put(segment, Arrays.copyOf(intact, 500));
    }

    move.complete();

    assertThat(disk.durableCopy().content(TO.resolve(FROM.relativize(segment)))).isEqualTo(intact);
  }

  enum Original {
    INTACT,
    UNREADABLE,
    LOST
  }

  @ParameterizedTest
  @EnumSource
  void anAbandonedCopyIsRemovedOnlyIfItsOriginalIsIntact(Original original) throws IOException {
    List<LogDirectory> both = directories(disk, FROM, TO);
    Log log = open(disk, both.get(0));
    values(RECORDS).forEach(value -> append(log, value));
    LogMove move = new LogMove(disk, log, both.get(0), both.get(1));
    move.copy(1_500);
    if (original == Original.UNREADABLE) {
      disk.breakSector(log.published().segments().get(3).file().path(), 0);
      assertThatThrownBy(move::step).isInstanceOf(LogIoException.class);
    } else if (original == Original.LOST) {
      disk.loseDirectory(log.directory());
      move.step();
    }

    move.abandon();

    assertCopyIsSetAside(both, original != Original.INTACT);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void theNextStartRemovesACopyOnlyIfItFindsTheOriginal(boolean isLost) throws IOException {
    List<LogDirectory> both = directories(disk, FROM, TO);
    Log log = open(disk, both.get(0));
    values(RECORDS).forEach(value -> append(log, value));
    new LogMove(disk, log, both.get(0), both.get(1)).copy(1_500);

    disk.killProcess();
    both = directories(disk, FROM, TO);
    if (isLost) {
      disk.loseDirectory(log.directory());
      append(open(disk, both.get(0)), "in a new log");
    }

    assertCopyIsSetAside(both, isLost);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aMissingFirstSegmentIsDeletedOnlyIfTheLogStartOffsetSaysSo(boolean isLost)
      throws IOException {
    List<LogDirectory> both = directories(disk, FROM, TO);
    Log log = open(disk, both.get(0));
    values(RECORDS).forEach(value -> append(log, value));
    new LogMove(disk, log, both.get(0), both.get(1)).copy(1_500);
    if (!isLost) {
      log.deleteRecordsBefore(log.published().segments().get(1).baseOffset());
    }
    both.get(0).checkpoints().writeLogStartOffsets(() -> List.of(log));

    disk.killProcess();
    disk.delete(LogFileNames.file(log.directory(), 0, LogFileNames.LOG));

    assertCopyIsSetAside(directories(disk, FROM, TO), isLost);
  }

  @Test
  void theLogOfAnotherTopicIsNoOriginal() throws IOException {
    List<LogDirectory> both = directories(disk, FROM, TO);
    Log log = open(disk, both.get(0));
    values(RECORDS).forEach(value -> append(log, value));
    new LogMove(disk, log, both.get(0), both.get(1)).copy(1_500);

    disk.killProcess();
    disk.loseDirectory(log.directory());
    TopicIdPartition other = new TopicIdPartition(new TopicId(-1, -2), "orders", 0);
    Log replacement = Log.open(disk, log.directory(), other, CONFIG, clock, OpenState.UNKNOWN);
    values(RECORDS).forEach(value -> append(replacement, value));

    assertCopyIsSetAside(directories(disk, FROM, TO), true);
  }

  private void assertCopyIsSetAside(List<LogDirectory> both, boolean expected) {
    LogDirectory to = both.get(1);
    to.removeDeleted();
    to.settleAbandonedCopies(both.subList(0, 1));

    assertThat(to.hasStrayOf(ID)).isEqualTo(expected);
    assertThat(
            disk.filesBelow(TO).stream()
                .anyMatch(file -> file.toString().endsWith(LogFileNames.LOG)))
        .isEqualTo(expected);
  }

  @Test
  void theKeyIndexIsCopiedWhileTheLogIsOpen() throws IOException {
    List<LogDirectory> both = directories(disk, FROM, TO);
    Log log =
        Log.open(
            disk,
            both.get(0).pathOf(ID.topicPartition()),
            ID,
            CONFIG.with(TopicSettings.KEY_INDEX, true),
            clock,
            OpenState.UNKNOWN);
    KeyIndex index = KeyedBatches.attachIndex(log);
    values(RECORDS).forEach(value -> append(log, value));
    index.maintain();
    Path run =
        disk.filesBelow(FROM).stream()
            .filter(file -> file.toString().endsWith(LogFileNames.KEY_RUN))
            .findFirst()
            .orElseThrow();
    byte[] content = disk.content(run);

    LogMove move = new LogMove(disk, log, both.get(0), both.get(1));
    move.copy(Long.MAX_VALUE);
    assertThat(disk.filesBelow(TO)).map(Path::getFileName).contains(run.getFileName());
    log.close();
    move.complete();

    assertThat(disk.content(TO.resolve(FROM.relativize(run)))).isEqualTo(content);
  }

  private static void append(Log log, String value) {
    log.appendAsLeader(TestBatches.of(1_000, value), 0);
    log.advanceHighWatermark(Long.MAX_VALUE);
  }

  private static List<String> values(int count) {
    List<String> values = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      values.add("value " + i);
    }
    return values;
  }

  private static List<String> read(Log log) {
    List<String> values = new ArrayList<>();
    long offset = log.view().logStartOffset();
    while (offset < log.view().logEndOffset()) {
      RecordsSlice slice = log.view().read(offset, 1 << 20, true, Long.MAX_VALUE).records();
      try {
        ByteBuffer bytes = slice.toByteBuffer();
        while (bytes.hasRemaining()) {
          RecordBatch batch = RecordBatch.at(bytes, bytes.position());
          assertThat(batch.hasValidCrc()).isTrue();
          RecordIterator.toList(batch)
              .forEach(
                  record -> values.add(StandardCharsets.UTF_8.decode(record.value()).toString()));
          offset = batch.lastOffset() + 1;
          bytes.position(bytes.position() + batch.sizeInBytes());
        }
      } catch (IOException e) {
        throw new AssertionError(e);
      } finally {
        slice.release();
      }
    }
    return values;
  }

  @Test
  void movesALogThatIsAppendedToTruncatedAndShortenedMeanwhile() {
    List<LogDirectory> both = directories(disk, FROM, TO);
    Log log = open(disk, both.get(0));
    values(RECORDS).forEach(value -> append(log, value));
    LogMove move = new LogMove(disk, log, both.get(0), both.get(1));
    assertThat(move.copy(1_500)).isPositive();
    log.truncateTo(30);
    for (int i = 0; i < 30; i++) {
      append(log, "other " + i);
    }
    move.copy(2_000);
    log.deleteRecordsBefore(20);
    log.applyRetention();
    move.copy(1_000);
    append(log, "last");
    List<String> expected = read(log);
    log.close();

    move.complete();
    OpenState state = move.state();

    Log moved = Log.open(disk, both.get(1).pathOf(ID.topicPartition()), ID, CONFIG, clock, state);
    assertThat(read(moved)).isEqualTo(expected).hasSize(41).endsWith("last");
    assertThat(both.get(0).partitions()).isEmpty();
  }

  /** The process may end before any operation of the disk, by itself or with the machine. */
  @Test
  void aCrashAtAnyMomentKeepsEveryRecord() {
    Random random = Seeds.random(7);
    int moment = 0;
    while (crashesAt(moment, random)) {
      moment++;
    }
    assertThat(moment).as("moments at which the process ended").isGreaterThan(50);
  }

  /** Whether the move was not complete before that operation. */
  private boolean crashesAt(int moment, Random random) {
    disk = new SimulatedDisk();
    List<LogDirectory> first = directories(disk, FROM, TO);
    Log filled = open(disk, first.get(0));
    values(RECORDS).forEach(value -> append(filled, value));
    filled.close();
    first.get(0).closeCleanly(List.of(filled), 1);
    first.get(1).closeCleanly(List.of(), 1);

    List<LogDirectory> both = directories(disk, FROM, TO);
    Disk mortal = new LastOperation(moment).of(Disk.class, disk);
    boolean crashed = false;
    try {
      LogDirectory from = directoryOn(mortal, both.get(0));
      LogDirectory to = directoryOn(mortal, both.get(1));
      Log log = open(disk, both.get(0));
      LogMove move = new LogMove(mortal, log, from, to);
      while (move.copy(2_000) > 0) {
        // In steps, as in a node.
      }
      log.close();
      move.complete();
    } catch (Crash end) {
      crashed = true;
    }
    if (random.nextBoolean()) {
      disk.crash(random);
    } else {
      disk.killProcess();
    }
    List<String> expected = values(RECORDS);
    if (random.nextInt(3) == 0) {
      // One directory cannot be read at the next start: what is served then must stay.
      expected = startWith(random.nextBoolean() ? TO : FROM, expected, false);
    }
    for (int start = 0; start < 2; start++) {
      expected = startWith(null, expected, true);
    }
    return crashed;
  }

  private List<String> startWith(@Nullable Path only, List<String> expected, boolean allOnline) {
    List<LogDirectory> online =
        only == null ? directories(disk, TO, FROM) : directories(disk, only);
    List<String> after = expected;
    LogDirectory here =
        online.stream().filter(one -> !one.partitions().isEmpty()).findFirst().orElse(null);
    if (here != null) {
      List<LogDirectory> others = online.stream().filter(one -> one != here).toList();
      try {
        LogMove.keepOne(disk, ID, here, others, allOnline);
        Log log = open(disk, here);
        assertThat(read(log)).isEqualTo(expected);
        append(log, "after " + expected.size());
        log.close();
        after = new ArrayList<>(expected);
        after.add("after " + expected.size());
      } catch (LogIoException offline) {
        assertThat(allOnline).as("whether a directory is offline").isFalse();
      }
    } else {
      assertThat(allOnline).as("whether a directory is offline").isFalse();
    }
    disk.killProcess();
    return after;
  }

  /** The same directory, with a disk that ends the process. */
  private LogDirectory directoryOn(Disk mortal, LogDirectory real) {
    real.close();
    return TestLogDirectories.openAll(
            mortal, List.of(real.path()), new BrokerId(1), IdSource.from(Seeds.random(1)), clock)
        .get(0);
  }
}
