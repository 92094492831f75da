package dev.ritsem.log.index;

import dev.ritsem.log.disk.AtomicFile;
import dev.ritsem.log.disk.CheckpointFile;
import dev.ritsem.log.disk.CorruptFileException;
import dev.ritsem.log.disk.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;

/**
 * The transactions whose abort marker lies in a segment, in the order of their markers. The file
 * appears with the first of them. An entry is 34 bytes:
 *
 * <pre>
 *  offset size
 *       0   2  version, 0
 *       2   8  producer id
 *      10   8  first offset of the transaction
 *      18   8  offset of the abort marker
 *      26   8  last stable offset after the marker
 * </pre>
 */
public final class TransactionIndex {
  static final int ENTRY_BYTES = 34;
  private static final short VERSION = 0;
  private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

  private final Disk disk;
  private final IndexFile file;
  private volatile boolean present;

  private TransactionIndex(Disk disk, IndexFile file, boolean present) {
    this.disk = disk;
    this.file = file;
    this.present = present;
  }

  /**
   * The index of an existing segment.
   *
   * @param present whether there is a file
   */
  public static TransactionIndex of(Disk disk, Path path, boolean present) {
    return new TransactionIndex(disk, IndexFile.of(disk, path, ENTRY_BYTES), present);
  }

  public boolean isPresent() {
    return present;
  }

  public IndexFile file() {
    return file;
  }

  /** Writes at once: an entry that is lost would show aborted records to readers. */
  public void append(AbortedTransaction aborted) throws IOException {
    create();
    file.roomForEntry()
        .putShort(VERSION)
        .putLong(aborted.producerId())
        .putLong(aborted.firstOffset())
        .putLong(aborted.lastOffset())
        .putLong(aborted.lastStableOffset());
    file.publish();
    file.write();
  }

  /** Makes the file, if there is none. */
  public void create() throws IOException {
    if (!present) {
      file.replace(NOTHING);
      present = true;
    }
  }

  /**
   * Adds the transactions of this segment that overlap a range.
   *
   * @return whether later segments can have none
   */
  public boolean collect(long fromOffset, long upToOffset, List<AbortedTransaction> overlapping)
      throws IOException {
    if (!present) {
      return false;
    }
    IndexFile.Entries entries = file.entries();
    for (int i = 0; i < entries.count(); i++) {
      AbortedTransaction aborted = entry(entries, i);
      if (aborted.lastOffset() >= fromOffset && aborted.firstOffset() < upToOffset) {
        overlapping.add(aborted);
      }
      if (aborted.lastStableOffset() >= upToOffset) {
        return true;
      }
    }
    return false;
  }

  /** Removes all entries, even if the file is corrupt. */
  public void reset() throws IOException {
    if (present) {
      file.replace(NOTHING);
    }
  }

  /** Drops the transactions whose marker lies at or after an offset. */
  public void truncateToOffset(long offset) throws IOException {
    if (!present) {
      return;
    }
    IndexFile.Entries entries = file.entries();
    int kept = entries.count();
    while (kept > 0 && entry(entries, kept - 1).lastOffset() >= offset) {
      kept--;
    }
    file.truncate(kept);
  }

  /** Whether the entries can be those of a segment. */
  public boolean isSound(long baseOffset) throws IOException {
    if (!present) {
      return true;
    }
    try {
      IndexFile.Entries entries = file.entries();
      long before = baseOffset - 1;
      for (int i = 0; i < entries.count(); i++) {
        AbortedTransaction aborted = entry(entries, i);
        if (entries.buffer(i).getShort(entries.at(i)) != VERSION
            || aborted.lastOffset() <= before
            || aborted.firstOffset() > aborted.lastOffset()) {
          return false;
        }
        before = aborted.lastOffset();
      }
      return true;
    } catch (NoSuchFileException | CorruptFileException e) {
      return false;
    }
  }

  /** CRC-32C of the file's bytes. */
  public long checksum() throws IOException {
    file.write();
    return CheckpointFile.checksum(AtomicFile.read(disk, file.path()));
  }

  private static AbortedTransaction entry(IndexFile.Entries entries, int index) {
    ByteBuffer buffer = entries.buffer(index);
    int at = entries.at(index);
    return new AbortedTransaction(
        buffer.getLong(at + 2),
        buffer.getLong(at + 10),
        buffer.getLong(at + 18),
        buffer.getLong(at + 26));
  }
}
