package dev.ritsem.simulation;

import dev.ritsem.base.SystemTopics;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.broker.log.SimulatedDisk;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.simulation.invariant.CommittedLog;
import dev.ritsem.simulation.invariant.ScannedReplica;
import dev.ritsem.simulation.invariant.ScannedReplica.Garbage;
import dev.ritsem.simulation.invariant.StoredBatch;
import dev.ritsem.wire.record.RecordBatch;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** The committed records that one replica is certain to keep if it crashes now. */
final class CrashSurvivors {
  private static final int SECTOR_BYTES = 512;

  /** In the trash, the name has the recovery point and the high watermark. */
  private static final Pattern TRASH = Pattern.compile("\\.(\\d+)\\.(\\d+)\\.[a-z]+-trash$");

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
    long kept = Math.max(recoveryPoint(), checkpoint("replication-offset-checkpoint"));
    BitSet missing = log.requiredFrom(Math.max(kept, log.deletableBefore()));
    missing.andNot(files.intact());
    for (Garbage garbage : files.garbage()) {
      ByteBuffer bytes = ByteBuffer.wrap(SegmentScanner.content(disk, garbage.file()));
      int position = positionAfterRot(bytes, garbage);
      StoredBatch next = position < 0 ? null : StoredBatch.at(bytes, position);
      if (next != null && isOffsetConfirmed(bytes, garbage, position)) {
        missing.clear(startOf(garbage), (int) next.baseOffset());
      } else if (garbage.afterOffset() >= kept || endOf(garbage, next, files) >= kept) {
        missing.set((int) Math.max(startOf(garbage), kept));
      }
    }
    int cut = missing.nextSetBit(0);
    return cut < 0 ? files.intact() : files.intact().get(0, cut);
  }

  /** The batch before garbage can have any base offset, because that may be damaged too. */
  private int startOf(Garbage garbage) {
    return (int) Math.max(0, Math.min(garbage.afterOffset(), log.endOffset()));
  }

  /** The offset after garbage, if that may hide the end of the log; otherwise -1. */
  private long endOf(Garbage garbage, @Nullable StoredBatch next, ScannedReplica files) {
    if (next != null) {
      return next.baseOffset();
    }
    return SegmentScanner.baseOffsetOf(garbage.file()) == scanner.activeBaseOffset(disk)
        ? files.intact().nextSetBit(startOf(garbage))
        : -1;
  }

  /** Whether the replica keeps the last committed record, or would miss it. */
  boolean knowsEnd() {
    return Math.max(offsets().length(), recoveryPoint()) >= log.endOffset();
  }

  /**
   * The position of the committed batch that follows garbage in its file; -1 if there is none, or
   * if the garbage has a sector of zeros or looks like a torn batch, because an interrupted write
   * can leave these.
   */
  private int positionAfterRot(ByteBuffer bytes, Garbage garbage) {
    for (int position = garbage.position(); position < bytes.limit(); position++) {
      StoredBatch batch = StoredBatch.at(bytes, position);
      if (batch != null && !scanner.forgeries().contains(garbage.file(), position, batch)) {
        return log.contains(batch) && batch.baseOffset() >= garbage.afterOffset() ? position : -1;
      }
      if (looksTorn(bytes, position, garbage.afterOffset())) {
        return -1;
      }
      int sectorEnd = Math.min(bytes.limit(), (position / SECTOR_BYTES + 1) * SECTOR_BYTES);
      if ((position == garbage.position() || position % SECTOR_BYTES == 0)
          && hasOnlyZeros(bytes, position, sectorEnd)) {
        return -1;
      }
    }
    return -1;
  }

  /**
   * No checksum covers a base offset. Either the header of the garbage counts up to that of the
   * batch at a position, or a valid batch from there on is continued by the next header.
   */
  private boolean isOffsetConfirmed(ByteBuffer bytes, Garbage garbage, int position) {
    RecordBatch damaged = RecordBatch.at(bytes, garbage.position());
    long offsets = RecordBatch.at(bytes, position).baseOffset() - garbage.afterOffset();
    if (damaged.recordsCount() == offsets
        && damaged.lastOffsetDelta() + 1L == offsets
        && isOneBatch(bytes, garbage.position(), position)) {
      return true;
    }
    return SegmentScanner.baseOffsetOf(garbage.file()) < scanner.activeBaseOffset(disk)
        || SegmentScanner.batchesIn(bytes.array()).tailMap(position).entrySet().stream()
            .anyMatch(stored -> {
              int end = stored.getKey() + stored.getValue().sizeInBytes();
              return end + Long.BYTES <= bytes.limit()
                  && bytes.getLong(end) == stored.getValue().nextOffset();
            });
  }

  /** Whether the length or the checksum of a damaged batch shows that it ends at a position. */
  private static boolean isOneBatch(ByteBuffer bytes, int from, int to) {
    RecordBatch header = RecordBatch.at(bytes, from);
    CRC32C checksum = new CRC32C();
    int covered = Math.min(to, from + RecordBatch.ATTRIBUTES_AT);
    checksum.update(bytes.array(), covered, to - covered);
    return header.sizeInBytes() == to - from || checksum.getValue() == header.storedCrc();
  }

  /**
   * Whether a header has a possible length that reaches beyond the file, and no checksum disproves
   * that length. The batches behind it may then be part of a record's value.
   */
  private boolean looksTorn(ByteBuffer bytes, int position, long afterOffset) {
    if (position + RecordBatch.HEADER_BYTES > bytes.limit()) {
      return false;
    }
    RecordBatch header = RecordBatch.at(bytes, position);
    if (header.magic() != RecordBatch.MAGIC_V2
        || header.baseOffset() < afterOffset
        || header.sizeInBytes() <= bytes.limit() - position
        || header.sizeInBytes() > batchBytesMax()) {
      return false;
    }
    CRC32C checksum = new CRC32C();
    for (int at = position + RecordBatch.ATTRIBUTES_AT; at < bytes.limit(); at++) {
      checksum.update(bytes.get(at));
      if (checksum.getValue() == header.storedCrc()) {
        return bytes.limit() % SECTOR_BYTES == 0;
      }
    }
    return true;
  }

  /** The brokers create that topic themselves, with segments of the default size. */
  private int batchBytesMax() {
    return log.partition().topic().equals(SystemTopics.REMOTE_LOG_METADATA)
        ? LogConfig.defaults().batchBytesMax()
        : ClusterScenario.SEGMENT_BYTES_MAX;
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
      Matcher trash = TRASH.matcher(directory.toString());
      if (trash.find()) {
        return Long.parseLong(trash.group(fileName.startsWith("recovery") ? 1 : 2));
      }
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
