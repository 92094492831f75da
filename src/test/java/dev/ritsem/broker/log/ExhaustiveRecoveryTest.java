package dev.ritsem.broker.log;

import static dev.ritsem.broker.log.LogFixture.DIRECTORY;
import static dev.ritsem.broker.log.LogFixture.ID;
import static dev.ritsem.broker.log.LogFixture.NOW_MS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.disk.LogFileNames;
import dev.ritsem.broker.log.manifest.OpenState;
import dev.ritsem.broker.log.repair.LogVerification;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.testing.Seeds;
import dev.ritsem.wire.record.RecordBatch;
import dev.ritsem.wire.record.RecordsSlice;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Opens a log of three committed batches after every kind of damage to its segment. No intact batch
 * may leave the log, no altered one may be served, and whatever is cut must be set aside.
 */
class ExhaustiveRecoveryTest {
  private static final Path SEGMENT = LogFileNames.file(DIRECTORY, 0, LogFileNames.LOG);

  /** Scaled down like the batches. */
  private static final int SECTOR_BYTES = 8;

  enum Stop {
    /** The default: nothing was flushed, and the high watermark is in its checkpoint. */
    CRASH,
    CRASH_AFTER_FLUSH,
    CLEAN
  }

  /** The records and the leader epoch of each batch, and whether an empty segment follows. */
  private record Shape(List<Integer> records, List<Integer> epochs, boolean rolled) {
    static final List<Shape> ALL =
        List.of(
            new Shape(List.of(1, 1, 1), List.of(0, 0, 0), false),
            new Shape(List.of(3, 3, 3), List.of(2, 2, 3), false),
            new Shape(List.of(2, 1, 4), List.of(1, 3, 3), false),
            new Shape(List.of(1, 2, 1), List.of(2, 3, 6), true),
            new Shape(List.of(1, 1, 1), List.of(0, 0, 0), true));

    /** The replica has followed a later leader, so only the log tells which epochs have records. */
    int roleEpoch() {
      return epochs.get(2) + 1;
    }
  }

  @ParameterizedTest
  @EnumSource
  @Tag("pre-merge")
  void everySingleBit(Stop stop) {
    for (StoppedLog stopped : StoppedLog.all(stop)) {
      for (int bit = 0; bit < stopped.bytes.length * Byte.SIZE; bit++) {
        byte[] damaged = stopped.bytes.clone();
        damaged[bit / Byte.SIZE] ^= (byte) (1 << (bit % Byte.SIZE));

        assertThat(stopped.recover(damaged))
            .as("batches served by %s with bit %d flipped", stopped, bit)
            .isEqualTo(2);
      }
    }
  }

  /** A batch with a wrong offset can then look like the last one, behind a gap. */
  @ParameterizedTest
  @EnumSource
  @Tag("pre-merge")
  void everyCutBehindABatchWithEveryBitOfItsHeader(Stop stop) {
    for (StoppedLog stopped : StoppedLog.all(stop)) {
      for (int batch = 0; batch < 2; batch++) {
        for (int bit = 0; bit < RecordBatch.CRC_AT * Byte.SIZE; bit++) {
          byte[] damaged = Arrays.copyOf(stopped.bytes, stopped.positions.get(batch + 1));
          damaged[stopped.positions.get(batch) + bit / Byte.SIZE] ^=
              (byte) (1 << (bit % Byte.SIZE));

          stopped.recover(damaged);
        }
      }
    }
  }

  @Test
  void randomCombinationsOfDamage() {
    randomCombinations(1, 300);
  }

  /** 100,000 combinations for each way to stop. */
  @Test
  @Tag("nightly")
  void manyRandomCombinationsOfDamage() {
    randomCombinations(100, 1_000);
  }

  private static void randomCombinations(int seeds, int perSeed) {
    Seeds.forEach(
        ExhaustiveRecoveryTest.class,
        seeds,
        seed -> {
          Random random = Seeds.random(Seeds.scramble(seed));
          for (Stop stop : Stop.values()) {
            List<StoppedLog> logs = StoppedLog.all(stop);
            for (int i = 0; i < perSeed; ) {
              StoppedLog stopped = logs.get(i % logs.size());
              byte[] damaged = stopped.bytes;
              for (int faults = 1 + random.nextInt(4); faults > 0; faults--) {
                damaged = damage(damaged, stopped, random);
              }
              if (!stopped.hasExchangedBatch(damaged)) {
                stopped.recover(damaged);
                i++;
              }
            }
          }
        });
  }

  private static byte[] damage(byte[] before, StoppedLog log, Random random) {
    byte[] bytes = before.clone();
    int at = random.nextInt(bytes.length);
    int count = 1 + random.nextInt(Math.min(100, bytes.length - at));
    int header = log.positions.get(random.nextInt(3)) + random.nextInt(RecordBatch.CRC_AT);
    switch (random.nextInt(9)) {
      case 0, 1 -> bytes[at] ^= (byte) (1 << random.nextInt(Byte.SIZE));
      case 2, 3 -> bytes[header % bytes.length] ^= (byte) (1 << random.nextInt(Byte.SIZE));
      case 4 -> Arrays.fill(bytes, at, at + count, (byte) 0);
      case 5 -> System.arraycopy(garbage(count, random), 0, bytes, at, count);
      case 6 -> {
        // A misdirected write moves bytes by whole sectors.
        int first = at % SECTOR_BYTES;
        int places = (bytes.length - count - first) / SECTOR_BYTES + 1;
        int from = first + SECTOR_BYTES * random.nextInt(places);
        System.arraycopy(before, from, bytes, at, count);
      }
      case 7 -> bytes = Arrays.copyOf(bytes, at + 1);
      default -> {
        bytes = Arrays.copyOf(bytes, bytes.length + count);
        System.arraycopy(garbage(count, random), 0, bytes, before.length, count);
      }
    }
    return bytes;
  }

  private static byte[] garbage(int count, Random random) {
    byte[] bytes = new byte[count];
    random.nextBytes(bytes);
    return bytes;
  }

  /** The files and checkpoints of an intact log whose process has ended. */
  private static final class StoppedLog {
    private final SimulatedDisk disk = new SimulatedDisk();
    private final ManualClock clock = new ManualClock(NOW_MS);
    private final Shape shape;
    private final Stop stop;
    private final OpenState state;
    private final byte[] bytes;

    /** Where each batch begins, and where the last one ends. */
    private final List<Integer> positions = new ArrayList<>(List.of(0));

    private final List<Long> offsets = new ArrayList<>(List.of(0L));

    static List<StoppedLog> all(Stop stop) {
      return Shape.ALL.stream().map(shape -> new StoppedLog(shape, stop)).toList();
    }

    StoppedLog(Shape shape, Stop stop) {
      this.shape = shape;
      this.stop = stop;
      Log log = open(disk, OpenState.UNKNOWN);
      for (int i = 0; i < 3; i++) {
        String[] values =
            Collections.nCopies(shape.records().get(i), "v" + i).toArray(String[]::new);
        log.appendAsLeader(TestBatches.of(NOW_MS + i, values), shape.epochs().get(i));
        positions.add(log.published().activeBytes());
        offsets.add(log.view().logEndOffset());
      }
      log.advanceHighWatermark(Long.MAX_VALUE);
      if (shape.rolled()) {
        log.roll();
      }
      if (stop == Stop.CRASH_AFTER_FLUSH) {
        log.flush();
      } else if (stop == Stop.CLEAN) {
        log.close();
      }
      state =
          new OpenState(stop == Stop.CLEAN, log.recoveryPoint(), 0, log.highWatermark())
              .with(log.integrity().manifest(), shape.roleEpoch());
      disk.killProcess();
      try {
        bytes = disk.content(SEGMENT);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    private Log open(SimulatedDisk on, OpenState with) {
      return Log.open(on, DIRECTORY, ID, LogConfig.defaults(), clock, with);
    }

    /**
     * Whether a misdirected write has put another valid batch under the offset of a batch. That is
     * an intact log with other records, which only a comparison with other replicas can reveal.
     */
    boolean hasExchangedBatch(byte[] damaged) {
      ByteBuffer buffer = ByteBuffer.wrap(damaged);
      return IntStream.range(0, 3)
          .filter(i -> RecordBatch.fits(buffer, positions.get(i)))
          .anyMatch(i -> {
            RecordBatch batch = RecordBatch.at(buffer, positions.get(i));
            return batch.baseOffset() == offsets.get(i)
                && batch.hasValidCrc()
                && batch.storedCrc()
                    != RecordBatch.at(ByteBuffer.wrap(bytes), positions.get(i)).storedCrc();
          });
    }

    /**
     * Opens the log with these bytes in its segment, scrubs it, and opens it again after another
     * crash. Returns the number of batches that it serves at first.
     */
    int recover(byte[] damaged) {
      SimulatedDisk copy = disk.copy();
      copy.put(SEGMENT, damaged.clone());
      String stage = "the first start";
      try {
        Log log = open(copy, state);
        checkNothingIsDestroyed(damaged, copy);
        int served = checkServed(log);
        stage = "the scrub";
        scrub(log);
        checkServed(log);
        stage = "the second start";
        OpenState next =
            new OpenState(false, log.recoveryPoint(), 0, state.highWatermark())
                .with(log.integrity().manifest(), shape.roleEpoch());
        copy.killProcess();
        log = open(copy, next);
        checkNothingIsDestroyed(damaged, copy);
        checkServed(log);
        return served;
      } catch (AssertionError | IOException | RuntimeException e) {
        throw new AssertionError(
            "%s, in %s%nintact  %s%ndamaged %s%n%s"
                .formatted(
                    this,
                    stage,
                    HexFormat.of().formatHex(bytes),
                    HexFormat.of().formatHex(damaged),
                    e),
            e);
      }
    }

    private static void scrub(Log log) {
      LogWork verification = LogVerification.of(log, /* suspectOnly= */ false);
      LogWork.Step step = verification.step();
      while (step instanceof LogWork.More) {
        step = verification.step();
      }
    }

    private void checkNothingIsDestroyed(byte[] damaged, SimulatedDisk after) throws IOException {
      byte[] kept = after.content(SEGMENT);
      for (int i = 0; i < 3; i++) {
        if (hasBatch(damaged, i)) {
          assertThat(hasBatch(kept, i)).as("intact batch %d is still in the log", i).isTrue();
        }
      }
      ByteArrayOutputStream all = new ByteArrayOutputStream();
      all.writeBytes(kept);
      for (Path file : after.files()) {
        if (!file.startsWith(DIRECTORY) && file.toString().endsWith(LogFileNames.LOG)) {
          all.writeBytes(after.content(file));
        }
      }
      assertThat(all.toByteArray()).as("the log and what was set aside").isEqualTo(damaged);
    }

    private boolean hasBatch(byte[] content, int batch) {
      int from = positions.get(batch);
      int to = positions.get(batch + 1);
      return content.length >= to && Arrays.equals(content, from, to, bytes, from, to);
    }

    private int checkServed(Log log) throws IOException {
      long end = log.view().logEndOffset();
      assertThat(end).as("log end offset").isIn(offsets);
      assertThat(log.integrity().isShort()).as("is short").isEqualTo(end < offsets.get(3));
      int served = 0;
      for (int i = 0; offsets.get(i) < end; i++) {
        byte[] read = read(log, offsets.get(i));
        if (read != null) {
          int from = positions.get(i);
          assertThat(from + read.length).as("end of a read of batch %d", i).isIn(positions);
          assertThat(read)
              .as("a read of batch %d", i)
              .isNotEmpty()
              .isEqualTo(Arrays.copyOfRange(bytes, from, from + read.length));
          served++;
        }
      }
      return served;
    }

    /** Reads as a fetch does; null if the log reports damage. */
    private static byte @Nullable [] read(Log log, long offset) throws IOException {
      try {
        log.view().readAhead(offset, 1_000);
        RecordsSlice records = log.view().read(offset, 1_000, true, Long.MAX_VALUE).records();
        ByteBuffer buffer = records.toByteBuffer();
        byte[] read = new byte[buffer.remaining()];
        buffer.get(read);
        records.release();
        return read;
      } catch (WireException e) {
        assertThat(e.error()).isEqualTo(ErrorCode.KAFKA_STORAGE_ERROR);
        assertThat(log.integrity().isSuspect()).as("the damage is reported").isTrue();
        return null;
      }
    }

    @Override
    public String toString() {
      return shape + " after " + stop;
    }
  }
}
