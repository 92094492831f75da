package dev.ritsem.broker.log.index;

import dev.ritsem.broker.log.disk.CorruptFileException;
import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.log.index.IndexEntries.Field;
import java.io.IOException;
import java.nio.ByteBuffer;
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
  private static final int ENTRY_BYTES = 34;
  private static final short CURRENT_VERSION = 0;

  private static final Field VERSION = new Field(0, Short.BYTES);
  private static final Field PRODUCER_ID = new Field(2, Long.BYTES);
  private static final Field FIRST_OFFSET = new Field(10, Long.BYTES);
  private static final Field LAST_OFFSET = new Field(18, Long.BYTES);
  private static final Field LAST_STABLE_OFFSET = new Field(26, Long.BYTES);

  private final IndexFile file;
  private int appended;
  private volatile boolean present;

  private TransactionIndex(IndexFile file, boolean present) {
    this.file = file;
    this.present = present;
  }

  /**
   * The index of an existing segment.
   *
   * @param present whether there is a file
   */
  public static TransactionIndex of(Disk disk, Path path, boolean present) {
    return new TransactionIndex(
        present ? new IndexFile(disk, path, ENTRY_BYTES) : IndexFile.empty(disk, path, ENTRY_BYTES),
        present);
  }

  public boolean isPresent() {
    return present;
  }

  /** How many transactions there were after the last append; 0 before. For the log's writer. */
  public int appended() {
    return appended;
  }

  public IndexFile file() {
    return file;
  }

  /** Writes at once, so that a flush of the segment includes the entry. */
  public void append(AbortedTransaction aborted) throws IOException {
    add(aborted);
    IndexEntries entries = file.latest();
    appended = entries == null ? appended + 1 : entries.count();
    file.write();
  }

  private void add(AbortedTransaction aborted) throws IOException {
    if (!present && file.damage() == null) {
      create();
    }
    file.append(encode(List.of(aborted)));
  }

  /** The content of a file with these entries. */
  public static ByteBuffer encode(List<AbortedTransaction> entries) {
    ByteBuffer content = ByteBuffer.allocate(entries.size() * ENTRY_BYTES);
    for (AbortedTransaction aborted : entries) {
      content
          .putShort(CURRENT_VERSION)
          .putLong(aborted.producerId())
          .putLong(aborted.firstOffset())
          .putLong(aborted.lastOffset())
          .putLong(aborted.lastStableOffset());
    }
    return content.flip();
  }

  /** Creates the file of an index without entries. */
  public void create() throws IOException {
    file.createEmpty();
    present = true;
  }

  /**
   * Adds the transactions of this segment that overlap a range.
   *
   * @return whether later segments can have none
   * @throws CorruptFileException if the index is damaged
   */
  public boolean collect(long fromOffset, long upToOffset, List<AbortedTransaction> overlapping)
      throws IOException {
    Boolean isComplete =
        file.search(entries -> {
          for (int i = entries.countBelow(LAST_OFFSET, fromOffset); i < entries.count(); i++) {
            AbortedTransaction aborted = entry(entries, i);
            if (aborted.firstOffset() < upToOffset) {
              overlapping.add(aborted);
            }
            if (aborted.lastStableOffset() >= upToOffset) {
              return true;
            }
          }
          return false;
        });
    if (isComplete == null) {
      throw new CorruptFileException(file.path(), "it must be rebuilt");
    }
    return isComplete;
  }

  /** Removes all entries, even if the file is damaged. */
  public void reset() throws IOException {
    replace(List.of());
  }

  /** Replaces all entries, even if the file is damaged. */
  public void replace(List<AbortedTransaction> all) throws IOException {
    if (!present && all.isEmpty()) {
      file.confirmEmpty();
      return;
    }
    file.beginRebuild();
    present = true;
    for (AbortedTransaction aborted : all) {
      add(aborted);
    }
    file.write();
    file.endRebuild();
  }

  /** Drops the transactions whose marker lies at or after an offset. */
  public void truncateToOffset(long offset) throws IOException {
    file.truncate(LAST_OFFSET, offset);
  }

  /** Whether the index is not damaged, and its entries can be those of a segment. */
  public boolean isSound(long baseOffset) throws IOException {
    return Boolean.TRUE.equals(file.search(entries -> areSound(entries, baseOffset)));
  }

  private static boolean areSound(IndexEntries entries, long baseOffset) throws IOException {
    long before = baseOffset - 1;
    for (int i = 0; i < entries.count(); i++) {
      AbortedTransaction aborted = entry(entries, i);
      if (entries.get(i, VERSION) != CURRENT_VERSION
          || aborted.lastOffset() <= before
          || aborted.firstOffset() > aborted.lastOffset()) {
        return false;
      }
      before = aborted.lastOffset();
    }
    return true;
  }

  private static AbortedTransaction entry(IndexEntries entries, int index) throws IOException {
    return new AbortedTransaction(
        entries.get(index, PRODUCER_ID),
        entries.get(index, FIRST_OFFSET),
        entries.get(index, LAST_OFFSET),
        entries.get(index, LAST_STABLE_OFFSET));
  }
}
