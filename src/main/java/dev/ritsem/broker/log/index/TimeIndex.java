package dev.ritsem.broker.log.index;

import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.log.index.IndexEntries.Field;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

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
 * Both increase from entry to entry. The last entry of a closed segment is its largest timestamp. A
 * search in a damaged index finds nothing.
 */
public final class TimeIndex {
  public static final int ENTRY_BYTES = 12;

  private static final Field TIMESTAMP = new Field(0, Long.BYTES);
  private static final Field OFFSET = new Field(8, Integer.BYTES);

  private final IndexFile file;
  private final long baseOffset;

  /** The largest timestamp so far, and the last offset of the batch that has it. */
  public record Entry(long timestampMs, long offset) {}

  private TimeIndex(IndexFile file, long baseOffset) {
    this.file = file;
    this.baseOffset = baseOffset;
  }

  public static TimeIndex create(Disk disk, Path path, long baseOffset) throws IOException {
    return new TimeIndex(IndexFile.create(disk, path, ENTRY_BYTES), baseOffset);
  }

  public static TimeIndex of(Disk disk, Path path, long baseOffset) {
    return new TimeIndex(new IndexFile(disk, path, ENTRY_BYTES), baseOffset);
  }

  public IndexFile file() {
    return file;
  }

  /** Adds an entry, unless the timestamp is no newer than that of the last one. */
  public void appendIfNewer(long timestampMs, long offset) throws IOException {
    IndexEntries entries = file.latest();
    Entry last = entries == null ? null : entry(entries, entries.count() - 1);
    if (last == null || (timestampMs > last.timestampMs() && offset > last.offset())) {
      file.append(
          ByteBuffer.allocate(ENTRY_BYTES)
              .putLong(timestampMs)
              .putInt((int) (offset - baseOffset)));
    }
  }

  /** Drops the entries of batches that end at or after an offset. */
  public void truncateToOffset(long offset) throws IOException {
    file.truncate(OFFSET, offset - baseOffset);
  }

  public @Nullable Entry last() throws IOException {
    return file.search(entries -> entry(entries, entries.count() - 1));
  }

  /** The last entry that is below both a timestamp and an offset: nothing before it is newer. */
  public @Nullable Entry lastBelow(long timestampMs, long offset) throws IOException {
    return file.search(entries ->
        entry(
            entries,
            Math.min(
                    entries.countBelow(TIMESTAMP, timestampMs),
                    entries.countBelow(OFFSET, offset - baseOffset))
                - 1));
  }

  private @Nullable Entry entry(IndexEntries entries, int index) throws IOException {
    return index < 0
        ? null
        : new Entry(entries.get(index, TIMESTAMP), baseOffset + entries.get(index, OFFSET));
  }
}
