package dev.ritsem.log;

import dev.ritsem.log.disk.Disk;
import dev.ritsem.log.disk.LogFileNames;
import dev.ritsem.log.disk.Removal;
import dev.ritsem.log.producer.ProducerSnapshotFile;
import dev.ritsem.log.producer.ProducerState;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;

/** The producer snapshots in a partition's directory. For the log's writer. */
final class ProducerSnapshots {
  private final Disk disk;
  private final Path directory;

  ProducerSnapshots(Disk disk, Path directory) {
    this.disk = disk;
    this.directory = directory;
  }

  /** The snapshot file for an offset: it has the state before that record. */
  Path at(long offset) {
    return LogFileNames.file(directory, offset, LogFileNames.PRODUCER_SNAPSHOT);
  }

  void write(long offset, Collection<ProducerState> producers) throws IOException {
    ProducerSnapshotFile.write(disk, at(offset), offset, producers);
  }

  void remove(long offset) throws IOException {
    Removal.delete(disk, at(offset));
  }

  void removeOthers(long kept) throws IOException {
    for (long snapshot : PartitionFiles.snapshots(disk, directory)) {
      if (snapshot != kept) {
        remove(snapshot);
      }
    }
  }

  void removeAfter(long offset) throws IOException {
    for (long snapshot : PartitionFiles.snapshots(disk, directory).tailSet(offset, false)) {
      remove(snapshot);
    }
  }
}
