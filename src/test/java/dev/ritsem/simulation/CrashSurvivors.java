package dev.ritsem.simulation;

import dev.ritsem.log.SimulatedDisk;
import dev.ritsem.model.TopicPartition;
import dev.ritsem.record.RecordBatch;
import dev.ritsem.simulation.invariant.CommittedLog;
import dev.ritsem.simulation.invariant.ScannedReplica;
import dev.ritsem.simulation.invariant.ScannedReplica.Garbage;
import dev.ritsem.simulation.invariant.StoredBatch;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** The committed records that one replica is certain to keep if it crashes now. */
final class CrashSurvivors {
  private static final int SECTOR_BYTES = 512;

  private final CommittedLog log;
  private final SegmentScanner scanner;
  private final SimulatedDisk disk;

  CrashSurvivors(CommittedLog log, SegmentScanner scanner, SimulatedDisk disk) {
    this.log = log;
    this.scanner = scanner;
    this.disk = disk;
  }

  BitSet offsets() {
    ScannedReplica files = scanner.scan(disk);
    if (!Exclusion.NEWEST_RECORDS.applies()) {
      return files.intact();
    }
    boolean cutsAnywhere =
        Exclusion.RECOVERY_CUTS.applies() && !files.garbage().stream().allMatch(this::isBitRot);
    long kept =
        cutsAnywhere ? 0 : Math.max(recoveryPoint(), checkpoint("replication-offset-checkpoint"));
    BitSet missing = log.requiredFrom(Math.max(kept, log.deletableBefore()));
    missing.andNot(files.intact());
    for (Garbage garbage : files.garbage()) {
      StoredBatch original = log.at(garbage.afterOffset());
      if (original != null && isBitRot(garbage)) {
        missing.clear((int) original.baseOffset(), (int) original.nextOffset());
      } else if (garbage.afterOffset() >= kept) {
        missing.set((int) garbage.afterOffset());
      }
    }
    int cut = missing.nextSetBit(0);
    return cut < 0 ? files.intact() : files.intact().get(0, cut);
  }

  /** Whether the replica keeps the last committed record, or would miss it. */
  boolean knowsEnd() {
    return Math.max(offsets().length(), recoveryPoint()) >= log.endOffset();
  }

  /** Whether one batch has its header and no sector of zeros, and an intact one follows it. */
  private boolean isBitRot(Garbage garbage) {
    StoredBatch original = log.at(garbage.afterOffset());
    if (original == null) {
      return false;
    }
    ByteBuffer bytes = ByteBuffer.wrap(SegmentScanner.content(disk, garbage.file()));
    int end = garbage.position() + original.sizeInBytes();
    StoredBatch next = end < bytes.limit() ? StoredBatch.at(bytes, end) : null;
    if (next == null || next.baseOffset() != original.nextOffset() || !log.contains(next)) {
      return false;
    }
    RecordBatch damaged = RecordBatch.at(bytes, garbage.position());
    int sectorEnd = (garbage.position() / SECTOR_BYTES + 1) * SECTOR_BYTES;
    return damaged.baseOffset() == original.baseOffset()
        && damaged.sizeInBytes() == original.sizeInBytes()
        && damaged.partitionLeaderEpoch() == original.leaderEpoch()
        && damaged.magic() == RecordBatch.MAGIC_V2
        && !hasOnlyZeros(bytes, garbage.position(), Math.min(sectorEnd, end));
  }

  private static boolean hasOnlyZeros(ByteBuffer bytes, int from, int to) {
    return IntStream.range(from, to).allMatch(position -> bytes.get(position) == 0);
  }

  private long recoveryPoint() {
    return checkpoint("recovery-point-offset-checkpoint");
  }

  /** The replica's offset in a checkpoint file; 0 if that is damaged or has no line for it. */
  private long checkpoint(String fileName) {
    TopicPartition name = log.partition().topicPartition();
    Pattern line = Pattern.compile("(?m)^%s %d (\\d+)\n".formatted(name.topic(), name.partition()));
    for (Path directory : scanner.directories(disk)) {
      Path file = directory.resolveSibling(fileName);
      if (disk.exists(file)) {
        byte[] bytes = SegmentScanner.content(disk, file);
        Matcher found = line.matcher(new String(bytes, StandardCharsets.US_ASCII));
        return !scanner.forgeries().contains(bytes) && found.find()
            ? Long.parseLong(found.group(1))
            : 0;
      }
    }
    return 0;
  }
}
