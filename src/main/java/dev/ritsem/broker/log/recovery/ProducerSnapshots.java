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
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.NavigableSet;
import org.jspecify.annotations.Nullable;

/**
 * The producer snapshots in a partition's directory. A snapshot counts only for the {@link
 * LogHistory} that it was written for. The one at the first segment has a copy, because the records
 * from which it could be rebuilt are deleted. All methods block.
 */
public final class ProducerSnapshots {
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

  public NavigableSet<Long> offsets() throws IOException {
    return PartitionFiles.snapshots(disk, directory);
  }

  /**
   * The state before an offset; null if no file has it. The copy comes first: it was checked while
   * the leader epoch of the record before it was still known.
   */
  public @Nullable List<ProducerState> read(long offset, LogHistory history) throws IOException {
    List<ProducerState> copy = offset == history.firstBase() ? readCopy(offset, history) : null;
    return copy != null ? copy : readOriginal(offset, history);
  }

  public @Nullable List<ProducerState> readOriginal(long offset, LogHistory history)
      throws IOException {
    return read(at(offset), offset, history);
  }

  /** Whether {@link #readOriginal} would succeed. Needs little memory. */
  public boolean hasOriginal(long offset, LogHistory history) throws IOException {
    Path file = at(offset);
    try (DiskFile open = disk.openForReading(file)) {
      Origin expected = origin(offset, history);
      try {
        ProducerSnapshotFile.verify(open, file, offset, expected);
        return true;
      } catch (IOException e) {
        throw CorruptFileException.unlessPassing(file, e);
      }
    } catch (NoSuchFileException | CorruptFileException unusable) {
      return false;
    }
  }

  public @Nullable List<ProducerState> readCopy(long offset, LogHistory history)
      throws IOException {
    return read(directory.resolve(copyName(offset)), offset, history);
  }

  private @Nullable List<ProducerState> read(Path file, long offset, LogHistory history)
      throws IOException {
    try {
      return ProducerSnapshotFile.read(
          AtomicFile.readDerived(disk, file), file, offset, origin(offset, history));
    } catch (NoSuchFileException | CorruptFileException unusable) {
      return null;
    }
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
    boolean wasConfirmed = isConfirmed(offset) && hasOriginal(offset, history);
    AtomicFile.replaceDurably(disk, at(offset), encode(offset, history, producers));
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

  /** Does not wait for the disk: the original is durable, and a scrub restores a lost copy. */
  public void writeCopy(long offset, LogHistory history, Collection<ProducerState> producers)
      throws IOException {
    AtomicFile.replace(
        disk, directory.resolve(copyName(offset)), encode(offset, history, producers));
  }

  private ByteBuffer encode(long offset, LogHistory history, Collection<ProducerState> producers)
      throws IOException {
    return ProducerSnapshotFile.encode(offset, origin(offset, history), producers);
  }

  private Origin origin(long offset, LogHistory history) throws IOException {
    return new Origin(partitionHash, history.epochBefore(offset));
  }

  public void remove(long offset) throws IOException {
    Removal.delete(disk, at(offset));
    Removal.delete(disk, directory.resolve(copyName(offset)));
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
