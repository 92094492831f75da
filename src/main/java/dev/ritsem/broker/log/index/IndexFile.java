package dev.ritsem.broker.log.index;

import dev.ritsem.broker.log.disk.CorruptFileException;
import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.log.disk.DiskFile;
import dev.ritsem.broker.log.disk.Removal;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * A file of entries of one size that only grows at its end. Kafka's index formats have no checksum,
 * so this class keeps one, and no byte of the file is used before it has matched: the whole file
 * when it is loaded, and each block of {@link IndexEntries} when it is read again. After a mismatch
 * the index is damaged until it is rebuilt. The file is not mapped, because an unreadable or
 * truncated mapping raises an error that no caller can handle.
 *
 * <p>One thread at a time changes the index; any thread searches it.
 */
public final class IndexFile {
  /** The checksum of an index that another program has written and that was not loaded yet. */
  public static final long UNKNOWN_CHECKSUM = Long.MAX_VALUE;

  /** The checksum of a damaged index, which no file matches. */
  public static final long DAMAGED_CHECKSUM = Long.MAX_VALUE - 1;

  public static final long EMPTY_CHECKSUM = 0;

  private final Disk disk;
  private final int entryBytes;

  // Guarded by this.
  private Path path;
  private long expectedChecksum = UNKNOWN_CHECKSUM;
  private int writtenCount;

  /** Null unless the index is loaded or being rebuilt. */
  private @Nullable IndexEntries entries;

  /** The entries for searches; null unless the index is loaded and intact. */
  private volatile @Nullable IndexEntries published;

  /** Why the index cannot be searched; null if it can. */
  private volatile @Nullable String damage;

  private volatile boolean foreign;

  /** Whether the index was searched since the last call of {@link #unloadIfUnused}. */
  private volatile boolean used;

  private volatile Runnable damageListener = () -> {};

  /** Whether this process has written something that may not survive a crash of the machine. */
  private volatile boolean unforced;

  /** A use of the entries. */
  interface Search<T> {
    @Nullable T in(IndexEntries entries) throws IOException;
  }

  /** The index in a file, which is read when entries are needed. */
  IndexFile(Disk disk, Path path, int entryBytes) {
    this.disk = disk;
    this.path = path;
    this.entryBytes = entryBytes;
  }

  /** An index that is known to have no entries. */
  static IndexFile empty(Disk disk, Path path, int entryBytes) {
    IndexFile index = new IndexFile(disk, path, entryBytes);
    index.setEntries(IndexEntries.none(index));
    return index;
  }

  /** An empty index with a file; a file of that name is emptied. */
  static IndexFile create(Disk disk, Path path, int entryBytes) throws IOException {
    IndexFile created = empty(disk, path, entryBytes);
    created.createEmpty();
    return created;
  }

  /** Gives an index without entries its file. */
  synchronized void createEmpty() throws IOException {
    try (DiskFile file = disk.open(path)) {
      if (file.size() == 0) {
        return;
      }
    }
    truncateFile(0);
  }

  public synchronized Path path() {
    return path;
  }

  int entryBytes() {
    return entryBytes;
  }

  // Checksums and damage.

  /** The checksum that the file has after {@link #write}. Reads nothing. */
  public synchronized long checksum() {
    if (damage != null) {
      return DAMAGED_CHECKSUM;
    }
    return entries == null ? expectedChecksum : entries.checksum();
  }

  /** Sets the {@link #checksum} with which the file was closed. Before its first use. */
  public void expect(long checksum, boolean isForeign) {
    foreign = isForeign;
    boolean contradicts;
    synchronized (this) {
      expectedChecksum = checksum;
      contradicts = checksum == DAMAGED_CHECKSUM || (entries != null && !isExpected(entries));
    }
    if (contradicts) {
      markDamaged(checksum == DAMAGED_CHECKSUM ? "it has no checksum" : "it is missing");
    }
  }

  /**
   * Whether Apache Kafka has written entries, so that the checksum does not vouch for them. Such an
   * index serves readers, but is rebuilt before anything is deleted or uploaded by it.
   */
  public boolean isForeign() {
    return foreign;
  }

  /** Why the index must be rebuilt; null if nothing is known against it. */
  public @Nullable String damage() {
    return damage;
  }

  /** Sets who is told, on any thread, when the index is found to be damaged. */
  public void reportDamageTo(Runnable listener) {
    damageListener = listener;
  }

  /** Stops all searches and appends until the index is rebuilt. */
  public void markDamaged(String reason) {
    synchronized (this) {
      if (damage != null) {
        return;
      }
      damage = reason;
      setEntries(null);
    }
    damageListener.run();
  }

  /**
   * Reads the whole file, and marks the index as damaged unless the file has exactly the entries
   * that were written to it. Blocks, mostly without a lock that the writer needs.
   *
   * @return whether the index was damaged; it may be rebuilt by now
   */
  public boolean verify() throws IOException {
    IndexEntries written;
    synchronized (this) {
      write();
      written = published;
    }
    if (written == null) {
      Integer count = search(IndexEntries::count);
      unload();
      return count == null;
    }
    try {
      IndexEntries found = readAll();
      if (found.checksum() != written.checksum() && !isAppendedTo(written, found)) {
        throw new CorruptFileException(path(), "checksum mismatch");
      }
      return false;
    } catch (CorruptFileException e) {
      return blame(written, e);
    }
  }

  private boolean isAppendedTo(IndexEntries written, IndexEntries found) throws IOException {
    return published != written
        && found.count() > written.count()
        && found.truncatedTo(written.count()).checksum() == written.checksum();
  }

  /**
   * An older snapshot does not match a file that was truncated or rebuilt since.
   *
   * @return whether the file is to blame
   */
  private boolean blame(IndexEntries used, CorruptFileException mismatch) {
    IndexEntries current = published;
    boolean isDamaged = current == null || used.isContinuedBy(current);
    if (isDamaged) {
      markDamaged(mismatch.reason());
    }
    return isDamaged;
  }

  /**
   * The CRC-32C that a copy of the file must have. Blocks.
   *
   * @throws CorruptFileException if the index is damaged
   */
  public long fileCrc() throws IOException {
    Long crc = search(IndexEntries::fileCrc);
    if (crc == null) {
      throw new CorruptFileException(path(), "it must be rebuilt");
    }
    return crc;
  }

  // Reading.

  /** Searches the entries; null if the index is damaged. */
  <T> @Nullable T search(Search<T> search) throws IOException {
    if (!used) {
      used = true;
    }
    IndexEntries known = published;
    IndexEntries current = known == null ? load() : known;
    if (current == null) {
      return null;
    }
    try {
      return search.in(current);
    } catch (CorruptFileException e) {
      blame(current, e);
      return null;
    } finally {
      current.trimCache();
    }
  }

  private synchronized @Nullable IndexEntries load() throws IOException {
    if (entries == null && damage == null) {
      try {
        IndexEntries found = readAll();
        if (!isExpected(found)) {
          throw new CorruptFileException(path, "checksum mismatch");
        }
        writtenCount = found.count();
        setEntries(found);
      } catch (CorruptFileException e) {
        markDamaged(e.reason());
      }
    }
    return published;
  }

  private boolean isExpected(IndexEntries found) {
    return expectedChecksum == UNKNOWN_CHECKSUM || found.checksum() == expectedChecksum;
  }

  private IndexEntries readAll() throws IOException {
    try (DiskFile file = openForReading()) {
      long bytes = file.size();
      if (bytes % entryBytes != 0 || bytes > Integer.MAX_VALUE) {
        throw new CorruptFileException(path(), "no index has a size of " + bytes + " bytes");
      }
      return IndexEntries.read(this, file, (int) (bytes / entryBytes));
    } catch (IOException e) {
      throw CorruptFileException.unlessPassing(path(), e);
    }
  }

  void read(ByteBuffer block, long position) throws IOException {
    try (DiskFile file = openForReading()) {
      file.read(block, position);
    } catch (IOException e) {
      throw CorruptFileException.unlessPassing(path(), e);
    }
  }

  private synchronized DiskFile openForReading() throws IOException {
    return disk.openForReading(path);
  }

  /** Releases the memory of the entries, if all of them are in the file. */
  public synchronized void unload() {
    IndexEntries now = published;
    if (now != null && now.count() > 0 && now.count() == writtenCount) {
      expectedChecksum = now.checksum();
      setEntries(null);
    }
  }

  /** Like {@link #unload}, unless the index was searched since the last call. */
  public void unloadIfUnused() {
    if (!used && published != null) {
      unload();
    }
    used = false;
  }

  // Writing.

  /** The entries that the next one follows, also during a rebuild; null if they are damaged. */
  synchronized @Nullable IndexEntries latest() throws IOException {
    return entries == null ? load() : entries;
  }

  /**
   * Adds an entry; a damaged index gets it when it is rebuilt. Entries are written a block at a
   * time, so that most appends cost no system call.
   */
  synchronized void append(ByteBuffer entry) throws IOException {
    IndexEntries now = latest();
    if (now != null) {
      if (now.isTailFull()) {
        write();
      }
      setEntries(now.with(entry));
    }
  }

  /** Writes the newest entries to the file, without forcing it. */
  public synchronized void write() throws IOException {
    IndexEntries now = entries;
    if (now == null || now.count() == writtenCount) {
      return;
    }
    unforced = true;
    try (DiskFile file = disk.open(path)) {
      file.write(now.bytesFrom(writtenCount), (long) writtenCount * entryBytes);
    }
    writtenCount = now.count();
  }

  /** Keeps only the entries in which an increasing field is below a value. */
  synchronized void truncate(IndexEntries.Field field, long value) throws IOException {
    IndexEntries kept = search(all -> all.truncatedTo(all.countBelow(field, value)));
    if (kept == null) {
      return;
    }
    if (kept.count() < writtenCount) {
      truncateFile(kept.count());
    }
    setEntries(kept);
  }

  /** The index is right without entries and without a file. */
  synchronized void confirmEmpty() {
    damage = null;
    foreign = false;
    writtenCount = 0;
    setEntries(IndexEntries.none(this));
  }

  /** Removes all entries. Searches find the index damaged until {@link #endRebuild}. */
  public synchronized void beginRebuild() throws IOException {
    if (damage == null) {
      damage = "it is being rebuilt";
    } else {
      // A new file avoids bad sectors.
      Removal.delete(disk, path);
    }
    setEntries(null);
    truncateFile(0);
    setEntries(IndexEntries.none(this));
  }

  /** The index has all its entries again. */
  public synchronized void endRebuild() {
    if (entries != null) {
      damage = null;
      foreign = false;
      published = entries;
    }
  }

  private void truncateFile(int count) throws IOException {
    unforced = true;
    Removal.openCut(disk, path, (long) count * entryBytes).close();
    writtenCount = count;
  }

  private synchronized void setEntries(@Nullable IndexEntries changed) {
    entries = changed;
    published = damage == null ? changed : null;
  }

  public synchronized void rename(Path to) throws IOException {
    if (disk.exists(path)) {
      Removal.rename(disk, path, to);
    }
    path = to;
  }

  /** Forces new entries. Blocks, without a lock that the writer needs. */
  public void force() throws IOException {
    if (unforced) {
      // Later writes need another force.
      unforced = false;
      try (DiskFile file = openForReading()) {
        file.force();
      } catch (NoSuchFileException e) {
        markDamaged("it is missing");
      } catch (IOException | RuntimeException e) {
        unforced = true;
        throw e;
      }
    }
  }
}
