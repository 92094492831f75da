package dev.ritsem.broker.log.segment;

import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.log.disk.DiskFile;
import dev.ritsem.broker.log.disk.Removal;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The .log file of a segment: open from the first {@link #acquire} to the last {@link #release}.
 * Holders are the writer (of the active segment, unless the log is idle), slices on their way out,
 * and a flush. Any thread.
 */
public final class SegmentFile {
  private final Disk disk;
  private Path path;
  private @Nullable DiskFile open;
  private int holders;

  /** Whether the writer may come back: then a reader opens the file for appends, too. */
  private boolean appendable;

  /**
   * @param successor the object through which the file is used from then on
   */
  private record Cut(int position, SegmentFile successor) {}

  private volatile @Nullable Cut cut;

  SegmentFile(Disk disk, Path path) {
    this.disk = disk;
    this.path = path;
  }

  public synchronized Path path() {
    return path;
  }

  public synchronized boolean isOpen() {
    return open != null;
  }

  /** Opens the file if it is closed; every call is matched by one {@link #release}. */
  public synchronized DiskFile acquire() throws IOException {
    DiskFile file = open;
    if (file == null) {
      file = appendable ? disk.open(path) : disk.openForReading(path);
      open = file;
    }
    holders++;
    return file;
  }

  /**
   * Like {@link #acquire}, but for writing too; creates the file. Must be the first call, or follow
   * one of this method and no {@link #endAppends}.
   */
  synchronized DiskFile acquireForWriting() throws IOException {
    if (open != null && !appendable) {
      throw new IllegalStateException(path + " is open read-only");
    }
    appendable = true;
    return acquire();
  }

  /** An open file stays readable after another process has removed it, until the next start. */
  public synchronized void requireExists() throws IOException {
    if (!disk.exists(path)) {
      throw new NoSuchFileException(path.toString());
    }
  }

  /** The size of the file that has this name now; -1 if there is none. */
  public long sizeOnDisk() throws IOException {
    return disk.sizeOf(path());
  }

  /** False if the file is missing, or is not the one that is open. Not during an append. */
  public synchronized boolean isInPlace() throws IOException {
    long size = sizeOnDisk();
    return size >= 0 && (open == null || open.size() == size);
  }

  /** Whether another file has taken the name of the open one, which is longer or complete. */
  public synchronized boolean hasWorseReplacement(int completeBytes) throws IOException {
    long size = sizeOnDisk();
    return open != null
        && size >= 0
        && size != open.size()
        && open.size() >= Math.min(size, completeBytes);
  }

  /** Moves the file that has taken the name of the open one to another directory. */
  public synchronized void setReplacementAside(Path directory) throws IOException {
    Removal.setAside(disk, path, directory.resolve(path.getFileName()));
  }

  /**
   * Copies the open file to its name if no file has that name any more.
   *
   * @return whether it did
   */
  public synchronized boolean restoreIfRemoved() throws IOException {
    DiskFile removed = open;
    if (removed == null || disk.exists(path)) {
      return false;
    }
    disk.createDirectories(Objects.requireNonNull(path.getParent()));
    try (DiskFile restored = disk.open(path)) {
      FileRanges.copy(removed, 0, removed.size(), restored, 0);
      restored.force();
    }
    return true;
  }

  /** Must be called before the file is truncated, and other batches take the place. */
  public void cutAt(int position, SegmentFile successor) {
    cut = new Cut(position, successor);
  }

  /** Whether a truncation has removed bytes before a position since this object was in use. */
  public boolean isCutBefore(int position) {
    for (Cut next = cut; next != null; next = next.successor().cut) {
      if (next.position() < position) {
        return true;
      }
    }
    return false;
  }

  /** The writer needs the file no more. */
  public synchronized void endAppends() {
    appendable = false;
  }

  public synchronized void release() {
    holders--;
    DiskFile file = open;
    if (holders == 0 && file != null) {
      open = null;
      try {
        file.close();
      } catch (IOException e) {
        // Closing writes nothing, and errors of earlier writes were reported then.
        return;
      }
    }
  }

  /**
   * Like {@link #rename}. A missing file gives up its name too, because another one may take it.
   */
  synchronized void retire(Path to) throws IOException {
    if (disk.exists(path)) {
      rename(to);
    }
    path = to;
  }

  /** Renames the file; its holders can go on. */
  synchronized void rename(Path to) throws IOException {
    Removal.rename(disk, path, to);
    path = to;
  }
}
