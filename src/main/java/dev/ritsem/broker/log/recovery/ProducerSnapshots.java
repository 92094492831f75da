package dev.ritsem.broker.log.recovery;

import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.broker.log.disk.AtomicFile;
import dev.ritsem.broker.log.disk.CorruptFileException;
import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.log.disk.DiskFile;
import dev.ritsem.broker.log.disk.LogFileNames;
import dev.ritsem.broker.log.disk.Removal;
import dev.ritsem.broker.log.producer.ProducerSnapshotFile;
import dev.ritsem.broker.log.producer.ProducerSnapshotFile.Origin;
import dev.ritsem.broker.log.producer.ProducerState;
import dev.ritsem.broker.log.read.LogHistory;
import dev.ritsem.broker.log.segment.Segment;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.NavigableSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The producer snapshots in a partition's directory. A snapshot counts only for the {@link
 * LogHistory} that it was written for. The one at the first segment has a copy, because the records
 * from which it could be rebuilt are deleted. All methods block.
 */
public final class ProducerSnapshots {
  private static final Logger LOG = LoggerFactory.getLogger(ProducerSnapshots.class);

  static final String COPY_SUFFIX = ".producers";

  /** The modification time of a {@linkplain #confirm confirmed} snapshot: 1 January 2000. */
  private static final long CONFIRMED_MS = 946_684_800_000L;

  private final Disk disk;
  private final Path directory;
  private final int partitionHash;

  public ProducerSnapshots(Disk disk, Path directory, TopicIdPartition id) {
    this.disk = disk;
    this.directory = directory;
    this.partitionHash = (id.topicId() + ":" + id.partition()).hashCode();
  }

  /** The snapshot file for an offset: it has the state before that record. */
  public Path at(long offset) {
    return LogFileNames.file(directory, offset, LogFileNames.PRODUCER_SNAPSHOT);
  }

  /** Kafka ignores this name, and so does a command that removes all files of a segment. */
  public static String copyName(long offset) {
    return "copy-" + offset + COPY_SUFFIX;
  }

  /** The turn for a replay of this log, which is not taken yet. Does not block. */
  public ReplayTurn newReplayTurn() {
    return new ReplayTurn(ReplayTurn.PROCESS, disk, directory);
  }

  public NavigableSet<Long> offsets() throws IOException {
    return PartitionFiles.snapshots(disk, directory);
  }

  /**
   * The state before an offset; null if no file has it. The copy comes first: it was checked while
   * the leader epoch of the record before it was still known.
   */
  public @Nullable List<ProducerState> read(long offset, LogHistory history, ReplayTurn turn)
      throws IOException {
    Reading<List<ProducerState>> decoding =
        (open, file, expected) ->
            ProducerSnapshotFile.read(open, file, offset, expected, turn::awaitFor);
    List<ProducerState> copy =
        offset == history.firstBase() ? read(copyAt(offset), offset, history, decoding) : null;
    return copy != null ? copy : read(at(offset), offset, history, decoding);
  }

  /** Whether the snapshot itself is intact. Needs little memory. */
  public boolean hasOriginal(long offset, LogHistory history) throws IOException {
    return isIntact(at(offset), offset, history);
  }

  /** Like {@link #hasOriginal}, for the copy. */
  public boolean hasCopy(long offset, LogHistory history) throws IOException {
    return isIntact(copyAt(offset), offset, history);
  }

  private boolean isIntact(Path snapshot, long offset, LogHistory history) throws IOException {
    Reading<Path> check =
        (open, file, expected) -> {
          ProducerSnapshotFile.verify(open, file, offset, expected);
          return file;
        };
    return read(snapshot, offset, history, check) != null;
  }

  private interface Reading<T> {
    T of(DiskFile open, Path file, Origin expected) throws IOException;
  }

  /** Returns null if the file is missing or damaged. */
  private <T> @Nullable T read(Path file, long offset, LogHistory history, Reading<T> reading)
      throws IOException {
    try (DiskFile open = disk.openForReading(file)) {
      Origin expected = origin(offset, history);
      try {
        return reading.of(open, file, expected);
      } catch (InterruptedIOException e) {
        // This says nothing about the file.
        throw e;
      } catch (IOException e) {
        throw CorruptFileException.unlessPassing(file, e);
      }
    } catch (NoSuchFileException | CorruptFileException unusable) {
      return null;
    }
  }

  /** Like {@link #writeCopy}, with the bytes of an intact original. Needs little memory. */
  public void copyOriginal(long offset) throws IOException {
    copy(at(offset), copyAt(offset), /* isDurable= */ false);
  }

  /** Replaces a damaged original by its intact copy, durably. Needs little memory. */
  public void restoreOriginal(long offset) throws IOException {
    copy(copyAt(offset), at(offset), /* isDurable= */ true);
  }

  private void copy(Path from, Path to, boolean isDurable) throws IOException {
    try (DiskFile source = disk.openForReading(from)) {
      AtomicFile.copy(disk, source, to, isDurable);
    } catch (NoSuchFileException e) {
      // Retention may have deleted the segment since the source was checked.
      if (disk.exists(from)) {
        throw e;
      }
    }
  }

  private Path copyAt(long offset) {
    return directory.resolve(copyName(offset));
  }

  public void write(long offset, LogHistory history, Collection<ProducerState> producers)
      throws IOException {
    boolean wasConfirmed = isConfirmed(offset) && hasOriginal(offset, history);
    AtomicFile.replace(disk, at(offset), encode(offset, history, producers));
    if (wasConfirmed) {
      confirm(offset);
    }
  }

  public void writeDurably(long offset, LogHistory history, Collection<ProducerState> producers)
      throws IOException {
    writeDurably(offset, history, encode(offset, history, producers));
  }

  /** Writes an {@linkplain #encode encoded} snapshot. */
  public void writeDurably(long offset, LogHistory history, ByteBuffer content) throws IOException {
    boolean wasConfirmed = isConfirmed(offset) && hasOriginal(offset, history);
    AtomicFile.replaceDurably(disk, at(offset), content.duplicate());
    if (wasConfirmed) {
      confirm(offset);
    }
  }

  /** Marks a snapshot whose records are known to be old. The mark stays if it is written again. */
  void confirm(long offset) throws IOException {
    disk.setLastModifiedMs(at(offset), CONFIRMED_MS);
  }

  boolean isConfirmed(long offset) throws IOException {
    try {
      return disk.lastModifiedMs(at(offset)) == CONFIRMED_MS;
    } catch (NoSuchFileException none) {
      return false;
    }
  }

  /** Notes when producers have expired by the newest confirmed snapshot. Writes no content. */
  public void expiredEarlyAt(long nowMs) throws IOException {
    Path file = directory.resolve(LogFileNames.EARLY_EXPIRY);
    if (!disk.exists(file)) {
      disk.open(file).close();
    }
    disk.setLastModifiedMs(file, nowMs);
  }

  /** The time of the last {@link #expiredEarlyAt}; 0 if none is known. */
  long earlyExpiryMs() {
    Path file = directory.resolve(LogFileNames.EARLY_EXPIRY);
    try {
      return disk.exists(file) ? disk.lastModifiedMs(file) : 0;
    } catch (IOException e) {
      LOG.warn("{} cannot be read ({}); expired producers may return", file, e.getMessage());
      return 0;
    }
  }

  /** Does not wait for the disk: the original is durable, and a scrub restores a lost copy. */
  public void writeCopy(long offset, ByteBuffer content) throws IOException {
    AtomicFile.replace(disk, copyAt(offset), content.duplicate());
  }

  /** The content of a snapshot, which takes far less memory than its producers. */
  public ByteBuffer encode(long offset, LogHistory history, Collection<ProducerState> producers)
      throws IOException {
    return ProducerSnapshotFile.encode(offset, origin(offset, history), producers);
  }

  private Origin origin(long offset, LogHistory history) throws IOException {
    return new Origin(partitionHash, history.epochBefore(offset));
  }

  public void remove(long offset) throws IOException {
    Removal.delete(disk, at(offset));
    Removal.delete(disk, copyAt(offset));
  }

  /**
   * Removes the snapshot of a segment that was deleted or merged. A confirmed one stays, in place
   * of earlier such ones: later snapshots may still list the producers that have expired by it.
   *
   * @param remaining the segments that the log still has
   */
  public void removeWithSegment(long baseOffset, List<Segment> remaining) throws IOException {
    if (!isConfirmed(baseOffset)) {
      remove(baseOffset);
      return;
    }
    Removal.delete(disk, copyAt(baseOffset));
    NavigableSet<Long> earlier = offsets().headSet(baseOffset, false);
    remaining.forEach(segment -> earlier.remove(segment.baseOffset()));
    for (long offset : earlier) {
      remove(offset);
    }
  }

  /** The offset of the newest intact snapshot that is confirmed; 0 if there is none. */
  long newestConfirmed(long logEndOffset, LogHistory history) throws IOException {
    for (long offset : offsets().headSet(logEndOffset, true).descendingSet()) {
      if (isConfirmed(offset) && hasOriginal(offset, history)) {
        return offset;
      }
    }
    return 0;
  }

  public void removeOthers(long kept) throws IOException {
    for (long snapshot : offsets()) {
      if (snapshot != kept) {
        remove(snapshot);
      }
    }
  }

  public void removeAfter(long offset) throws IOException {
    for (long snapshot : offsets().tailSet(offset, false)) {
      remove(snapshot);
    }
  }
}
