package dev.ritsem.log.index;

import dev.ritsem.log.disk.AtomicFile;
import dev.ritsem.log.disk.CorruptFileException;
import dev.ritsem.log.disk.Disk;
import dev.ritsem.log.disk.DiskFile;
import dev.ritsem.log.disk.Removal;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * A file of entries of one size that only grows at its end. The entries written so far are mapped;
 * the newest ones are kept in memory and written a few thousand at a time, so that an append to the
 * index costs no system call and an index costs next to no heap. Entries that are lost in a crash
 * are rebuilt from the records.
 *
 * <p>One thread at a time appends; any thread reads the {@link Entries} it last published.
 */
public final class IndexFile {
  /** Entries kept in memory before they are written. */
  private static final int UNWRITTEN_MAX = 4096;

  private static final int FIRST_CAPACITY = 16;
  private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

  private final Disk disk;
  private final int entryBytes;
  private Path path;
  private volatile @Nullable Entries entries;

  /** Whether this process has written something that may not survive a crash of the machine. */
  private volatile boolean unforced;

  /**
   * @param entries what the file holds, or null to read it when needed
   */
  private IndexFile(Disk disk, Path path, int entryBytes, @Nullable Entries entries) {
    this.disk = disk;
    this.path = path;
    this.entryBytes = entryBytes;
    this.entries = entries;
  }

  /** An empty index; a file of that name is emptied. */
  static IndexFile create(Disk disk, Path path, int entryBytes) throws IOException {
    IndexFile created = new IndexFile(disk, path, entryBytes, noEntries(entryBytes));
    try (DiskFile file = disk.open(path)) {
      created.unforced = file.size() > 0;
    }
    if (created.unforced) {
      Removal.openEmpty(disk, path).close();
    }
    return created;
  }

  static Entries noEntries(int entryBytes) {
    return new Entries(NOTHING, 0, NOTHING, 0, entryBytes);
  }

  /** The index in a file, which is read when entries are needed. */
  static IndexFile of(Disk disk, Path path, int entryBytes) {
    return new IndexFile(disk, path, entryBytes, null);
  }

  /**
   * An immutable snapshot of the entries, for any thread.
   *
   * @param written entries that are in the file
   * @param unwritten entries after them
   */
  record Entries(
      ByteBuffer written, int writtenCount, ByteBuffer unwritten, int count, int entryBytes) {
    /** The buffer in which an entry lies; see {@link #at}. */
    ByteBuffer buffer(int index) {
      return index < writtenCount ? written : unwritten;
    }

    /** Where in its buffer an entry lies. */
    int at(int index) {
      return (index < writtenCount ? index : index - writtenCount) * entryBytes;
    }
  }

  public synchronized Path path() {
    return path;
  }

  /**
   * The entries now.
   *
   * @throws NoSuchFileException if there is no file
   * @throws CorruptFileException if its size is no multiple of an entry's
   */
  Entries entries() throws IOException {
    Entries known = entries;
    return known != null ? known : load();
  }

  /** Reserves space for an entry, which the caller writes and then {@link #publish}es. */
  ByteBuffer roomForEntry() throws IOException {
    Entries now = entries();
    int unwritten = now.count - now.writtenCount;
    if (unwritten >= UNWRITTEN_MAX) {
      write();
      now = entries();
      unwritten = 0;
    }
    ByteBuffer room = now.unwritten;
    if (room.capacity() < (unwritten + 1) * entryBytes) {
      int capacity = Math.max(FIRST_CAPACITY, Math.min(UNWRITTEN_MAX, unwritten * 2));
      room = ByteBuffer.allocate(capacity * entryBytes).put(room.duplicate().clear()).clear();
      entries = new Entries(now.written, now.writtenCount, room, now.count, entryBytes);
    }
    return room.position(unwritten * entryBytes);
  }

  /** Makes the entry in the reserved space visible to readers. */
  void publish() throws IOException {
    Entries now = entries();
    entries = new Entries(now.written, now.writtenCount, now.unwritten, now.count + 1, entryBytes);
  }

  /** Writes the entries in memory to the file, without forcing it. */
  public synchronized void write() throws IOException {
    Entries now = entries;
    if (now == null || now.count == now.writtenCount) {
      return;
    }
    int bytes = (now.count - now.writtenCount) * entryBytes;
    unforced = true;
    try (DiskFile file = disk.open(path)) {
      file.write(now.unwritten.slice(0, bytes), (long) now.writtenCount * entryBytes);
    }
    // Existing readers keep their buffers; new ones use the mapping.
    entries = new Entries(disk.map(path), now.count, NOTHING, now.count, entryBytes);
  }

  /** Keeps the first entries only. The file is replaced, since readers may have it mapped. */
  synchronized void truncate(int count) throws IOException {
    Entries now = entries();
    if (count >= now.count) {
      return;
    }
    ByteBuffer kept = ByteBuffer.allocate(count * entryBytes);
    for (int i = 0; i < count; i++) {
      kept.put(now.buffer(i).slice(now.at(i), entryBytes));
    }
    replace(kept.flip());
  }

  /** Replaces all entries. */
  public synchronized void replace(ByteBuffer content) throws IOException {
    unforced = true;
    AtomicFile.replace(disk, path, content.duplicate());
    int count = content.remaining() / entryBytes;
    entries = new Entries(disk.map(path), count, NOTHING, count, entryBytes);
  }

  /** Drops all entries in place; only for a file that is not mapped yet. */
  public synchronized void clear() throws IOException {
    unforced = true;
    Removal.openEmpty(disk, path).close();
    entries = noEntries(entryBytes);
  }

  /** Releases the memory of the entries, if all of them are in the file. */
  public synchronized void unload() {
    Entries now = entries;
    if (now != null && now.count == now.writtenCount) {
      entries = null;
    }
  }

  public synchronized void rename(Path to) throws IOException {
    try {
      Removal.rename(disk, path, to);
    } catch (NoSuchFileException e) {
      // The index was removed and is not needed.
      path = to;
      return;
    }
    path = to;
  }

  /** Forces new entries. Blocks, without a lock that the writer needs. */
  public void force() throws IOException {
    if (unforced) {
      // Later writes need another force.
      unforced = false;
      try {
        AtomicFile.force(disk, path());
      } catch (IOException | RuntimeException e) {
        unforced = true;
        throw e;
      }
    }
  }

  private synchronized Entries load() throws IOException {
    Entries known = entries;
    if (known != null) {
      return known;
    }
    ByteBuffer written = disk.map(path);
    if (written.limit() % entryBytes != 0) {
      throw new CorruptFileException(
          path,
          "the size of %d bytes is not a multiple of %d".formatted(written.limit(), entryBytes));
    }
    int count = written.limit() / entryBytes;
    Entries loaded = new Entries(written, count, NOTHING, count, entryBytes);
    entries = loaded;
    return loaded;
  }
}
