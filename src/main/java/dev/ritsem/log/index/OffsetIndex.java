package dev.ritsem.log.index;

import dev.ritsem.log.disk.CorruptFileException;
import dev.ritsem.log.disk.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/**
 * The positions of batches in a segment: an entry of 8 bytes for about every {@code
 * index.interval.bytes}.
 *
 * <pre>
 *  offset size
 *       0   4  last offset of a batch, relative to the segment's first offset
 *       4   4  position of that batch in the .log file
 * </pre>
 *
 * Both increase from entry to entry. There is no checksum, as in Kafka; a damaged index is rebuilt.
 */
public final class OffsetIndex {
  public static final int ENTRY_BYTES = 8;

  private final IndexFile file;
  private final long baseOffset;

  private OffsetIndex(IndexFile file, long baseOffset) {
    this.file = file;
    this.baseOffset = baseOffset;
  }

  public static OffsetIndex create(Disk disk, Path path, long baseOffset) throws IOException {
    return new OffsetIndex(IndexFile.create(disk, path, ENTRY_BYTES), baseOffset);
  }

  public static OffsetIndex of(Disk disk, Path path, long baseOffset) {
    return new OffsetIndex(IndexFile.of(disk, path, ENTRY_BYTES), baseOffset);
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

  public void append(long lastOffset, int position) throws IOException {
    file.roomForEntry().putInt((int) (lastOffset - baseOffset)).putInt(position);
    file.publish();
  }

  /** Drops the entries of batches that begin at or after a position. */
  public void truncateToPosition(int position) throws IOException {
    Entries now = entries();
    file.truncate(now.firstAtOrAfter(position));
  }

  /**
   * Validates the entries for a segment of the given size.
   *
   * @throws CorruptFileException if they are invalid
   */
  public void check(int segmentBytes) throws IOException {
    Entries now = entries();
    int last = now.count() - 1;
    if (last >= 0
        && (now.lastOffset(last) < baseOffset
            || now.position(last) < 0
            || now.position(last) >= segmentBytes)) {
      throw new CorruptFileException(
          file.path(),
          "the last entry (offset %d, position %d) is outside the segment (base offset %d, %d bytes)"
              .formatted(now.lastOffset(last), now.position(last), baseOffset, segmentBytes));
    }
  }

  /** An immutable snapshot of the entries. Entries are numbered from 0; -1 is none. */
  public record Entries(IndexFile.Entries file, long baseOffset) {
    public int count() {
      return file.count();
    }

    public long lastOffset(int index) {
      return baseOffset + relativeOffset(index);
    }

    public int position(int index) {
      ByteBuffer buffer = file.buffer(index);
      return buffer.getInt(file.at(index) + Integer.BYTES);
    }

    /** The last entry whose batch ends at or before an offset, or -1. */
    public int floor(long offset) {
      long relative = offset - baseOffset;
      int low = 0;
      int high = count();
      while (low < high) {
        int middle = (low + high) >>> 1;
        if (relativeOffset(middle) <= relative) {
          low = middle + 1;
        } else {
          high = middle;
        }
      }
      return low - 1;
    }

    /** The first entry whose batch begins at or after a position; the count if there is none. */
    public int firstAtOrAfter(long position) {
      int low = 0;
      int high = count();
      while (low < high) {
        int middle = (low + high) >>> 1;
        if (position(middle) < position) {
          low = middle + 1;
        } else {
          high = middle;
        }
      }
      return low;
    }

    private int relativeOffset(int index) {
      ByteBuffer buffer = file.buffer(index);
      return buffer.getInt(file.at(index));
    }
  }
}
