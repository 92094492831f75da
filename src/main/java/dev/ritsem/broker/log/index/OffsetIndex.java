package dev.ritsem.broker.log.index;

import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.log.index.IndexEntries.Field;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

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
 * Both increase from entry to entry. A search in a damaged index finds nothing.
 */
public final class OffsetIndex {
  public static final int ENTRY_BYTES = 8;

  private static final Field OFFSET = new Field(0, Integer.BYTES);
  private static final Field POSITION = new Field(4, Integer.BYTES);

  private final IndexFile file;
  private final long baseOffset;

  /** The last offset and the position of a batch. */
  public record Entry(long lastOffset, int position) {}

  private OffsetIndex(IndexFile file, long baseOffset) {
    this.file = file;
    this.baseOffset = baseOffset;
  }

  public static OffsetIndex create(Disk disk, Path path, long baseOffset) throws IOException {
    return new OffsetIndex(IndexFile.create(disk, path, ENTRY_BYTES), baseOffset);
  }

  public static OffsetIndex of(Disk disk, Path path, long baseOffset) {
    return new OffsetIndex(new IndexFile(disk, path, ENTRY_BYTES), baseOffset);
  }

  public IndexFile file() {
    return file;
  }

  public void append(long lastOffset, int position) throws IOException {
    file.append(
        ByteBuffer.allocate(ENTRY_BYTES).putInt((int) (lastOffset - baseOffset)).putInt(position));
  }

  /** Drops the entries of batches that begin at or after a position. */
  public void truncateToPosition(int position) throws IOException {
    file.truncate(POSITION, position);
  }

  public int count() throws IOException {
    return Objects.requireNonNullElse(file.search(IndexEntries::count), 0);
  }

  public @Nullable Entry last() throws IOException {
    return file.search(entries -> entry(entries, entries.count() - 1));
  }

  /** The last entry whose batch ends at or before an offset. */
  public @Nullable Entry floor(long offset) throws IOException {
    return file.search(entries -> entry(entries, countUpTo(entries, offset) - 1));
  }

  /** The first entry whose batch ends after an offset. */
  public @Nullable Entry higher(long offset) throws IOException {
    return file.search(entries -> entry(entries, countUpTo(entries, offset)));
  }

  /** The last entry whose batch begins at or before a position. */
  public @Nullable Entry floorByPosition(long position) throws IOException {
    return file.search(entries -> entry(entries, entries.countBelow(POSITION, position + 1) - 1));
  }

  private int countUpTo(IndexEntries entries, long offset) throws IOException {
    return entries.countBelow(OFFSET, Math.min(offset - baseOffset, Integer.MAX_VALUE) + 1);
  }

  private @Nullable Entry entry(IndexEntries entries, int index) throws IOException {
    return index < 0 || index >= entries.count()
        ? null
        : new Entry(baseOffset + entries.get(index, OFFSET), (int) entries.get(index, POSITION));
  }
}
