package dev.ritsem.log.index;

import dev.ritsem.log.disk.CorruptFileException;
import dev.ritsem.log.disk.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/**
 * The time index of a segment: an entry of 12 bytes means that no record up to and including an
 * offset is newer than a timestamp.
 *
 * <pre>
 *  offset size
 *       0   8  the largest timestamp so far, ms
 *       8   4  last offset of the batch that has it, relative to the segment's first offset
 * </pre>
 *
 * Both increase from entry to entry. The last entry of a closed segment is its largest timestamp.
 * There is no checksum, as in Kafka. An entry is compared with its batch before it is used. A
 * missing entry is not detected, and a search by time may then find a later record.
 */
public final class TimeIndex {
  public static final int ENTRY_BYTES = 12;

  private final IndexFile file;
  private final long baseOffset;

  private TimeIndex(IndexFile file, long baseOffset) {
    this.file = file;
    this.baseOffset = baseOffset;
  }

  public static TimeIndex create(Disk disk, Path path, long baseOffset) throws IOException {
    return new TimeIndex(IndexFile.create(disk, path, ENTRY_BYTES), baseOffset);
  }

  public static TimeIndex of(Disk disk, Path path, long baseOffset) {
    return new TimeIndex(IndexFile.of(disk, path, ENTRY_BYTES), baseOffset);
  }

  public IndexFile file() {
    return file;
  }

  public Entries entries() throws IOException {
    return new Entries(file.entries(), baseOffset);
  }

  public Entries noEntries() {
    return new Entries(IndexFile.noEntries(ENTRY_BYTES), baseOffset);
  }

  /** Adds an entry, unless the timestamp is no newer than that of the last one. */
  public void appendIfNewer(long timestampMs, long offset) throws IOException {
    Entries now = entries();
    int last = now.count() - 1;
    if (last >= 0 && (timestampMs <= now.timestampMs(last) || offset <= now.offset(last))) {
      return;
    }
    file.roomForEntry().putLong(timestampMs).putInt((int) (offset - baseOffset));
    file.publish();
  }

  /** Drops the entries of batches that end at or after an offset. */
  public void truncateToOffset(long offset) throws IOException {
    Entries now = entries();
    int kept = now.count();
    while (kept > 0 && now.offset(kept - 1) >= offset) {
      kept--;
    }
    file.truncate(kept);
  }

  /**
   * Validates the entries for a segment that ends at the given offset.
   *
   * @throws CorruptFileException if they are invalid
   */
  public void check(long endOffset) throws IOException {
    Entries now = entries();
    int last = now.count() - 1;
    if (last < 0) {
      return;
    }
    if (now.offset(last) < baseOffset
        || now.offset(last) >= endOffset
        || now.timestampMs(last) < now.timestampMs(0)) {
      throw new CorruptFileException(
          file.path(),
          "the last entry (timestamp %d, offset %d) is outside the segment (offsets %d to %d)"
              .formatted(now.timestampMs(last), now.offset(last), baseOffset, endOffset));
    }
  }

  /** An immutable snapshot of the entries. Entries are numbered from 0; -1 is none. */
  public record Entries(IndexFile.Entries file, long baseOffset) {
    public int count() {
      return file.count();
    }

    public long timestampMs(int index) {
      ByteBuffer buffer = file.buffer(index);
      return buffer.getLong(file.at(index));
    }

    public long offset(int index) {
      ByteBuffer buffer = file.buffer(index);
      return baseOffset + buffer.getInt(file.at(index) + Long.BYTES);
    }

    /** The last entry whose timestamp is below the given one, or -1: nothing older can match. */
    public int lastBelow(long timestampMs) {
      int low = 0;
      int high = count();
      while (low < high) {
        int middle = (low + high) >>> 1;
        if (timestampMs(middle) < timestampMs) {
          low = middle + 1;
        } else {
          high = middle;
        }
      }
      return low - 1;
    }
  }
}
