package dev.ritsem.broker.log.segment;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.log.ActiveFile;
import dev.ritsem.broker.log.CommittedLogReader;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.LogFixture;
import dev.ritsem.broker.log.SimulatedDisk;
import dev.ritsem.broker.log.TwinLogFixture;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.disk.BrokenLogException;
import dev.ritsem.broker.log.disk.LogIoException;
import dev.ritsem.broker.log.manifest.LogManifest;
import dev.ritsem.broker.log.manifest.OpenState;
import dev.ritsem.broker.log.read.LogView;
import dev.ritsem.broker.log.repair.LogRepair;
import dev.ritsem.broker.log.repair.LogVerification;
import dev.ritsem.broker.log.repair.RepairedLogPropertyTest;
import dev.ritsem.broker.log.repair.SegmentPatch;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.wire.record.RecordBatch;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;

/** A log that is used, reopened and repaired as a follower does that, on a disk that damages it. */
public final class DamagedFollower {
  private static final int REPAIRS_MAX = 10;

  private final SimulatedDisk disk = new SimulatedDisk();
  private final Log leader;
  private final LogConfig config;
  private final ManualClock clock;
  private LogManifest journaled = LogManifest.EMPTY;
  private Log log;
  private boolean isCutOrLost;

  public DamagedFollower(Log leader, ManualClock clock) {
    this.leader = leader;
    this.config = leader.config();
    this.clock = clock;
    disk.stampWith(clock::nowMs);
    this.log = open(OpenState.UNKNOWN);
  }

  public Log log() {
    return log;
  }

  private Log open(OpenState state) {
    return Log.open(disk, LogFixture.DIRECTORY, LogFixture.ID, config, clock, state);
  }

  /** Runs a change; a log that fails is recovered as after a crash. Returns whether it has run. */
  public boolean attempt(Runnable change) {
    try {
      change.run();
      journal();
      return true;
    } catch (LogIoException | BrokenLogException failed) {
      ActiveFile.rescue(log);
      log.abandon();
      reopen(/* isClean= */ false);
      return false;
    }
  }

  void journal() {
    journaled = log.integrity().manifest();
    log.integrity().journaled(journaled);
  }

  public void restart(boolean isClean) {
    if (isClean && !attempt(log::close)) {
      return;
    }
    disk.killProcess();
    reopen(isClean);
  }

  /** The machine loses what was not flushed, and the follower copies it again. */
  public void losePower(Random random) {
    disk.crash(random);
    reopen(/* isClean= */ false);
  }

  private void reopen(boolean isClean) {
    log =
        open(
            new OpenState(isClean, log.recoveryPoint(), log.logStartOffset(), log.highWatermark())
                .with(journaled, Math.max(0, leader.view().latestEpoch())));
    journal();
  }

  /** Copies what the leader has beyond this log's end. */
  public void fetch() {
    for (int attempts = 0; !attempt(this::appendRest); attempts++) {
      assertThat(attempts).as("failed attempts to append").isLessThan(REPAIRS_MAX);
    }
  }

  private void appendRest() {
    if (log.view().logEndOffset() < leader.logStartOffset()) {
      log.truncateFullyAndStartAt(leader.logStartOffset());
    }
    while (log.view().logEndOffset() < leader.view().logEndOffset()) {
      long end = log.view().logEndOffset();
      if (!leader.view().purgeMark().from(end).equals(log.view().purgeMark().from(end))) {
        log.cleaning().continueFrom(leader.view().purgeMark());
      }
      journal();
      log.appendAsFollower(readLeader(log.view().logEndOffset()));
    }
    log.advanceHighWatermark(leader.highWatermark());
    log.deleteRecordsBefore(leader.logStartOffset());
  }

  private ByteBuffer readLeader(long offset) {
    return CommittedLogReader.bytes(leader.view().read(offset, 200, true, Long.MAX_VALUE));
  }

  public void truncateTo(long offset) {
    Runnable truncation =
        () -> {
          if (offset < log.view().logEndOffset()) {
            log.prepareTruncation(offset);
            journal();
          }
          log.truncateTo(offset);
        };
    for (int attempts = 0; !attempt(truncation); attempts++) {
      assertThat(attempts).as("failed attempts to truncate").isLessThan(REPAIRS_MAX);
    }
  }

  /** A compaction may refuse to go on, because it meets damage or misses a marker. */
  public void compact() {
    try {
      attempt(() -> RepairedLogPropertyTest.compact(log));
    } catch (WireException refused) {
      assertThat(refused.error()).isEqualTo(ErrorCode.CORRUPT_MESSAGE);
    }
  }

  /** Runs a reader. If the log refuses it, the log must know that something is wrong. */
  public void unlessDamaged(Consumer<LogView> reader) {
    try {
      reader.accept(log.view());
    } catch (WireException damaged) {
      assertThat(damaged.error()).isEqualTo(ErrorCode.KAFKA_STORAGE_ERROR);
      assertThat(log.integrity().isSuspect()).as("is suspect after %s", damaged).isTrue();
    } catch (LogIoException unreadable) {
      // Clients get KAFKA_STORAGE_ERROR for that too.
      assertThat(isCutOrLost).as("a file is cut or lost after %s", unreadable).isTrue();
    }
  }

  /** Scrubs the log, and repairs it from the leader until nothing is wrong. */
  public void heal() {
    for (int repairs = 0; repairs == 0 || log.integrity().isSuspect(); repairs++) {
      assertThat(repairs).as("repairs of %s", log.integrity().damage()).isLessThan(REPAIRS_MAX);
      attempt(() -> ActiveFile.check(log));
      scrub();
      if (!log.integrity().damage().isEmpty() || log.integrity().awaitsReplay()) {
        LogRepair repair =
            log.integrity().awaitsReplay() ? new LogRepair.Replay(log) : repairFromLeader();
        if (attempt(() -> repair.run(log))) {
          reopen(/* isClean= */ true);
        }
      }
      fetch();
      log.integrity().acceptEnd();
      scrub();
    }
    isCutOrLost = false;
  }

  private void scrub() {
    attempt(() -> TwinLogFixture.run(LogVerification.of(log, /* suspectOnly= */ false)));
  }

  private LogRepair repairFromLeader() {
    List<SegmentPatch> fitting = new ArrayList<>();
    for (SegmentPatch patch : SegmentPatch.forDamageOf(log)) {
      boolean continues = true;
      while (continues && !patch.isComplete()) {
        continues = patch.add(readLeader(patch.nextOffset()));
      }
      if (patch.isComplete() && patch.fits()) {
        fitting.add(patch);
      } else {
        patch.abandon();
      }
    }
    return fitting.isEmpty() ? new LogRepair.Recopy(log) : new LogRepair.Patch(fitting);
  }

  /** Damages one segment, and says how. */
  public String damage(Random random) {
    List<Segment> segments = log.published().segments();
    Segment segment = segments.get(random.nextInt(segments.size()));
    Path file = segment.file().path();
    if (mayHideMovedBatch(segment)) {
      return "nothing";
    }
    try {
      byte[] bytes = disk.exists(file) ? disk.content(file) : new byte[0];
      List<Integer> batches = new ArrayList<>();
      ByteBuffer buffer = ByteBuffer.wrap(bytes);
      for (int at = 0;
          RecordBatch.fits(buffer, at);
          at += RecordBatch.at(buffer, at).sizeInBytes()) {
        batches.add(at);
      }
      return batches.isEmpty()
          ? "nothing"
          : file.getFileName()
              + ": "
              + damage(file, bytes, batches.get(random.nextInt(batches.size())), random);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Among gaps, only a segment's checksum exposes a batch that has moved; see "Limitations". */
  private boolean mayHideMovedBatch(Segment segment) {
    return config.compacts()
        && segment.mayHaveGaps()
        && journaled.segments().stream()
            .noneMatch(known ->
                known.baseOffset() == segment.baseOffset()
                    && known.checksum() != Segment.UNKNOWN_CHECKSUM);
  }

  private String damage(Path file, byte[] bytes, int batch, Random random) {
    return switch (random.nextInt(10)) {
      case 0 -> {
        isCutOrLost = true;
        disk.lose(file);
        yield "lost";
      }
      case 1 -> {
        int size = batch + (random.nextBoolean() ? 0 : random.nextInt(RecordBatch.HEADER_BYTES));
        isCutOrLost = true;
        disk.put(file, Arrays.copyOf(bytes, size));
        yield "cut to " + size;
      }
      case 2 -> {
        int end = Math.min(bytes.length, batch + 1 + random.nextInt(200));
        Arrays.fill(bytes, batch, end, (byte) 0);
        disk.put(file, bytes);
        yield "zeros from %d to %d".formatted(batch, end);
      }
      default -> {
        int field =
            switch (random.nextInt(6)) {
              case 0 -> RecordBatch.LENGTH_AT - 1;
              case 1 -> RecordBatch.MAGIC_AT - 1;
              case 2 -> RecordBatch.BASE_TIMESTAMP_AT - 1;
              case 3 -> RecordBatch.ATTRIBUTES_AT + 1;
              default -> random.nextInt(RecordBatch.HEADER_BYTES);
            };
        int bit = random.nextInt(Byte.SIZE);
        bytes[batch + field] ^= (byte) (1 << bit);
        disk.put(file, bytes);
        yield "bit %d of byte %d in the batch at %d".formatted(bit, field, batch);
      }
    };
  }
}
