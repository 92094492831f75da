package dev.ritsem.log;

import dev.ritsem.log.disk.AtomicFile;
import dev.ritsem.log.disk.CorruptFileException;
import dev.ritsem.log.disk.Disk;
import dev.ritsem.log.disk.LogFileNames;
import dev.ritsem.log.disk.Removal;
import dev.ritsem.log.producer.ProducerSnapshotFile;
import dev.ritsem.log.producer.ProducerSnapshotFile.Origin;
import dev.ritsem.log.producer.ProducerState;
import dev.ritsem.model.TopicIdPartition;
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
final class ProducerSnapshots {
  static final String COPY_SUFFIX = ".producers";

  private final Disk disk;
  private final Path directory;
  private final int partitionHash;

  ProducerSnapshots(Disk disk, Path directory, TopicIdPartition id) {
    this.disk = disk;
    this.directory = directory;
    this.partitionHash = (id.topicId() + ":" + id.partition()).hashCode();
  }

  /** The snapshot file for an offset: it has the state before that record. */
  Path at(long offset) {
    return LogFileNames.file(directory, offset, LogFileNames.PRODUCER_SNAPSHOT);
  }

  /** Kafka ignores this name, and so does a command that removes all files of a segment. */
  static String copyName(long offset) {
    return "copy-" + offset + COPY_SUFFIX;
  }

  NavigableSet<Long> offsets() throws IOException {
    return PartitionFiles.snapshots(disk, directory);
  }

  /**
   * The state before an offset; null if no file has it. The copy comes first: it was checked while
   * the leader epoch of the record before it was still known.
   */
  @Nullable List<ProducerState> read(long offset, LogHistory history) throws IOException {
    List<ProducerState> copy = offset == history.firstBase() ? readCopy(offset, history) : null;
    return copy != null ? copy : readOriginal(offset, history);
  }

  @Nullable List<ProducerState> readOriginal(long offset, LogHistory history) throws IOException {
    return read(at(offset), offset, history);
  }

  @Nullable List<ProducerState> readCopy(long offset, LogHistory history) throws IOException {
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

  void write(long offset, LogHistory history, Collection<ProducerState> producers)
      throws IOException {
    AtomicFile.replace(disk, at(offset), encode(offset, history, producers));
  }

  void writeDurably(long offset, LogHistory history, Collection<ProducerState> producers)
      throws IOException {
    AtomicFile.replaceDurably(disk, at(offset), encode(offset, history, producers));
  }

  /** Does not wait for the disk: the original is durable, and a scrub restores a lost copy. */
  void writeCopy(long offset, LogHistory history, Collection<ProducerState> producers)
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

  void remove(long offset) throws IOException {
    Removal.delete(disk, at(offset));
    Removal.delete(disk, directory.resolve(copyName(offset)));
  }

  void removeOthers(long kept) throws IOException {
    for (long snapshot : offsets()) {
      if (snapshot != kept) {
        remove(snapshot);
      }
    }
  }

  void removeAfter(long offset) throws IOException {
    for (long snapshot : offsets().tailSet(offset, false)) {
      remove(snapshot);
    }
  }
}
