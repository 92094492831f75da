package dev.ritsem.node.internal.takeover;

import dev.ritsem.broker.log.disk.AtomicFile;
import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.metadata.kraft.KraftTakeover;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Keeps Apache Kafka from starting on the directories of a Ritsem node. It would begin a cluster
 * without topics there, or vote for one; the brokers would then set the partitions aside.
 *
 * <p>The barrier is a file in the directory of Kafka's metadata log, which Kafka opens before it
 * does anything else. Kafka cannot read it, shows its first line, and ends.
 */
final class KafkaBarrier {
  /** Kafka keeps the id of a partition's topic in it. */
  private static final String FILE = "partition.metadata";

  private static final String TEXT =
      """
      Ritsem has the metadata of this node. To go back to Apache Kafka run 'ritsem release-to-kafka'
      """;

  private final Disk disk;
  private final Path log;
  private final Path barrier;

  KafkaBarrier(Disk disk, Path metadataDirectory) {
    this.disk = disk;
    this.log = metadataDirectory.resolve(KraftTakeover.DIRECTORY);
    this.barrier = log.resolve(FILE);
  }

  /** Whether Kafka cannot start here. */
  boolean isUp() throws IOException {
    return disk.exists(barrier) && AtomicFile.readText(disk, barrier).equals(TEXT);
  }

  /** Whether Kafka has metadata here that it can use. */
  boolean hasKafkasMetadata() throws IOException {
    return disk.exists(log)
        && !isUp()
        && disk.list(log).stream()
            .anyMatch(file -> file.name().endsWith(".log") || file.name().endsWith(".checkpoint"));
  }

  /** Puts it up where Kafka has no metadata. */
  void raise() throws IOException {
    if (hasKafkasMetadata()) {
      return;
    }
    disk.createDirectories(log);
    if (!isUp()) {
      AtomicFile.replaceDurably(disk, barrier, TEXT);
    }
    // Files may remain from an interrupted release, or from Kafka's attempt to start.
    keepOnly(barrier);
  }

  /** Removes all files of Kafka's metadata log but one. */
  void keepOnly(Path file) throws IOException {
    for (Disk.Entry entry : disk.list(log)) {
      if (!entry.path().equals(file) && !entry.path().equals(barrier)) {
        disk.delete(entry.path());
      }
    }
    disk.forceDirectory(log);
  }

  /** Lets Kafka start with what is in the directory by now. */
  void lower() throws IOException {
    if (isUp()) {
      disk.delete(barrier);
      disk.forceDirectory(log);
    }
  }
}
