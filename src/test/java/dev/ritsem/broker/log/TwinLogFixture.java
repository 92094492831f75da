package dev.ritsem.broker.log;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.OffsetRange;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.log.manifest.OpenState;
import dev.ritsem.broker.log.repair.LogRepair;
import dev.ritsem.broker.log.repair.LogVerification;
import dev.ritsem.broker.log.repair.SegmentPatch;
import dev.ritsem.wire.record.LogRecord;
import dev.ritsem.wire.record.RecordsSlice;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;

/** A log with records of three leader epochs, and an intact twin from which it can be repaired. */
public abstract class TwinLogFixture extends LogFixture {
  public static final int RECORDS = 40;

  public final SimulatedDisk twinDisk = new SimulatedDisk();

  public final Log twin = Log.open(twinDisk, DIRECTORY, ID, config, clock, OpenState.UNKNOWN);

  public final List<String> written = new ArrayList<>();

  @BeforeEach
  void appendInThreeEpochs() {
    disk.stampWith(clock::nowMs);
    for (int i = 0; i < RECORDS; i++) {
      written.add("value-" + i);
      for (Log copy : List.of(log, twin)) {
        copy.appendAsLeader(TestBatches.of(NOW_MS, written.get(i)), i / 15);
        copy.advanceHighWatermark(Long.MAX_VALUE);
      }
    }
    log.flush();
    clock.advanceMs(2_000);
  }

  public List<Path> segments() {
    return disk.filesBelow(DIRECTORY).stream()
        .filter(file -> file.toString().endsWith(".log"))
        .toList();
  }

  public long bytesSetAside() throws IOException {
    long bytes = 0;
    for (Path file : disk.files()) {
      if (!file.startsWith(DIRECTORY) && file.toString().endsWith(".log")) {
        bytes += disk.content(file).length;
      }
    }
    return bytes;
  }

  public long damagedOffsets() {
    return log.integrity().damage().stream().mapToLong(OffsetRange::size).sum();
  }

  public void restart(Runnable meanwhile) {
    reopenAfter(() -> {
      log.close();
      meanwhile.run();
    });
  }

  public void reopenAfter(Runnable closing) {
    closing.run();
    log =
        open(
            new OpenState(true, log.recoveryPoint(), 0, log.highWatermark())
                .with(log.integrity().manifest(), 2));
  }

  /** Reads as a consumer does, and checks each record. Returns the offset at which it must wait. */
  public long readUntilError() {
    long offset = 0;
    while (offset < log.view().logEndOffset()) {
      if (log.view().mayBlock(offset)) {
        log.view().readAhead(offset, 300);
      }
      try {
        List<LogRecord> records =
            records(log.view().read(offset, 300, true, Long.MAX_VALUE).records());
        assertThat(records).as("at offset %d", offset).isNotEmpty();
        for (LogRecord record : records) {
          assertThat(record.offset()).isEqualTo(offset);
          assertThat(
                  StandardCharsets.UTF_8.decode(Objects.requireNonNull(record.value())).toString())
              .isEqualTo(written.get((int) offset++));
        }
      } catch (WireException damaged) {
        assertThat(damaged.error()).isEqualTo(ErrorCode.KAFKA_STORAGE_ERROR);
        break;
      }
    }
    return offset;
  }

  /** Patches the damage, and replicates what is missing at the end. */
  public void repair() {
    List<SegmentPatch> patches = SegmentPatch.forDamageOf(log);
    for (SegmentPatch patch : patches) {
      while (!patch.isComplete()) {
        assertThat(patch.add(fromTwin(patch.nextOffset()))).isTrue();
      }
      assertThat(patch.fits()).isTrue();
    }
    reopenAfter(() -> new LogRepair.Patch(patches).run(log));
    while (log.view().logEndOffset() < RECORDS) {
      log.appendAsFollower(fromTwin(log.view().logEndOffset()));
    }
    log.advanceHighWatermark(RECORDS);
    run(LogVerification.of(log, /* suspectOnly= */ true));
    assertThat(log.integrity().isSuspect()).isFalse();
    clock.advanceMs(2_000);
  }

  public ByteBuffer fromTwin(long offset) {
    RecordsSlice records = twin.view().read(offset, 1, true, Long.MAX_VALUE).records();
    try {
      return records.toByteBuffer();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } finally {
      records.release();
    }
  }

  public static void run(LogWork work) {
    LogWork.Step step = work.step();
    while (step instanceof LogWork.More) {
      step = work.step();
    }
  }
}
