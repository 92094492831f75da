package dev.ritsem.broker.log.recovery;

import dev.ritsem.base.OffsetRange;
import dev.ritsem.broker.log.digest.LogDigest;
import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.log.disk.LogFileNames;
import dev.ritsem.broker.log.disk.LogIoException;
import dev.ritsem.broker.log.disk.Removal;
import dev.ritsem.broker.log.flush.LogFlusher;
import dev.ritsem.broker.log.manifest.LogManifest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * The empty file {@code OFFSET.copied}, which says that the log has copied records from that offset
 * on, and that they were not compared with all replicas since. A record that a follower receives
 * long after it was written comes from the leader's disk, with whatever has happened to it there.
 * So the copy is no second witness for it. The {@link LogManifest} repeats the offset, in case the
 * file is lost. Changed by the log's writer.
 */
public final class CopyMark {
  static final String SUFFIX = ".copied";

  private final Disk disk;
  private final Path directory;
  private final LogFlusher flusher;

  /** The offsets in the names of the files. */
  private final NavigableSet<Long> files = new TreeSet<>();

  /** The lowest of them. */
  private volatile long from;

  /** No record from this offset on is a copy. */
  private long to;

  public CopyMark(Disk disk, Path directory, LogFlusher flusher, LoadedLog loaded) {
    this.flusher = flusher;
    this.disk = disk;
    this.directory = directory;
    loaded.copyMarkNames().forEach(name -> LogFileNames.offset(name, SUFFIX).ifPresent(files::add));
    this.from = files.isEmpty() ? LogDigest.NOT_COPIED : files.first();
    this.to = files.isEmpty() ? 0 : loaded.logEndOffset();
  }

  /** Returns the names of a directory's marks, after it has created that of the manifest. */
  static List<String> restore(Disk disk, Path directory, PartitionFiles found, LogManifest manifest)
      throws IOException {
    List<String> names = new ArrayList<>(found.namesEndingIn(SUFFIX));
    String journaled = LogFileNames.of(manifest.copiedFrom(), SUFFIX);
    if (manifest.copiedFrom() != LogDigest.NOT_COPIED && !names.contains(journaled)) {
      disk.open(directory.resolve(journaled)).close();
      names.add(journaled);
    }
    return names;
  }

  /** The first copied offset, or {@link LogDigest#NOT_COPIED}. Any thread. */
  public long from() {
    return from;
  }

  /** Whether the log has unconfirmed copies. Any thread. */
  public boolean exists() {
    return from != LogDigest.NOT_COPIED;
  }

  /** Marks offsets before their records are written. The flush of the records includes the mark. */
  public void add(OffsetRange copied) {
    if (copied.from() < from) {
      try {
        disk.open(file(copied.from())).close();
      } catch (IOException e) {
        throw new LogIoException("create", file(copied.from()), e);
      }
      flusher.nameAdded();
      files.add(copied.from());
      from = copied.from();
    }
    to = Math.max(to, copied.to());
  }

  /** Removes the mark if the offsets at which all replicas were equal include all copies. */
  public boolean confirm(OffsetRange equal) {
    if (from < equal.from() || to > equal.to()) {
      return false;
    }
    try {
      for (long offset : files) {
        Removal.delete(disk, file(offset));
      }
    } catch (IOException e) {
      throw new LogIoException("delete", file(from), e);
    }
    files.clear();
    from = LogDigest.NOT_COPIED;
    to = 0;
    return true;
  }

  public void truncatedTo(long logEndOffset) {
    to = Math.min(to, logEndOffset);
  }

  private Path file(long offset) {
    return LogFileNames.file(directory, offset, SUFFIX);
  }
}
