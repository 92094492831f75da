package dev.ritsem.broker.log.directory;

import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.log.disk.LogFileNames;
import dev.ritsem.broker.log.manifest.PartitionMetadataFile;
import dev.ritsem.broker.log.manifest.StoredTopicId;
import dev.ritsem.broker.log.manifest.StoredTopicId.Checksum;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Recognises partitions that Apache Kafka has written. The metadata of this node's cluster do not
 * know them, so a node must neither start on them nor remove them.
 *
 * <p>Both write the topic's id into {@code partition.metadata}, but only Ritsem adds a checksum. A
 * partition whose file is missing or damaged can be one of Ritsem after a crash.
 */
final class ForeignPartitions {
  /** Where Apache Kafka keeps the cluster's metadata, as a partition. */
  static final String KAFKA_METADATA = "__cluster_metadata-0";

  private static final Pattern PARTITION = Pattern.compile(".+-\\d{1,9}");

  private ForeignPartitions() {}

  /** Whether Apache Kafka has written the files of this partition's directory. */
  static boolean isForeign(Disk disk, Path partition) throws IOException {
    Optional<StoredTopicId> topic = PartitionMetadataFile.read(disk, partition);
    return topic.isPresent() && topic.get().isKafkas();
  }

  /**
   * Why a node must not use a log directory; empty if it can.
   *
   * @param formatted whether the directory has {@code meta.properties}, which Ritsem writes before
   *     the first partition
   * @param firstStart whether the node has no metadata of its own yet
   */
  static Optional<String> whyNotUsable(
      Disk disk, Path directory, boolean formatted, boolean firstStart) throws IOException {
    if (formatted && !firstStart) {
      return Optional.empty();
    }
    List<String> names = new ArrayList<>();
    boolean anyOwn = false;
    boolean anyForeign = false;
    for (Disk.Entry entry : disk.list(directory)) {
      if (entry.directory()
          && PARTITION.matcher(entry.name()).matches()
          && hasSegments(disk, entry.path())) {
        Optional<StoredTopicId> topic = PartitionMetadataFile.read(disk, entry.path());
        names.add(entry.name());
        anyOwn |= topic.isPresent() && topic.get().checksum() == Checksum.CONFIRMED;
        anyForeign |= topic.isPresent() && topic.get().isKafkas();
      }
    }
    // Beside Kafka's metadata, a partition with a checksum does not make the directory ours.
    if (names.isEmpty() || (anyOwn && !names.contains(KAFKA_METADATA))) {
      return Optional.empty();
    }
    String example = names.contains(KAFKA_METADATA) ? KAFKA_METADATA : names.get(0);
    if (anyForeign || names.contains(KAFKA_METADATA)) {
      return Optional.of(
          ("it contains partitions written by an Apache Kafka node, for example %s. Take"
                  + " them over with 'ritsem takeover', or set log.dirs to new directories")
              .formatted(example));
    }
    return formatted
        ? Optional.empty()
        : Optional.of(
            ("it contains partitions, for example %s, but no %s to identify their owner."
                    + " Restore that file, or use an empty directory")
                .formatted(example, MetaProperties.FILE_NAME));
  }

  private static boolean hasSegments(Disk disk, Path partition) throws IOException {
    return disk.list(partition).stream()
        .anyMatch(file -> LogFileNames.offset(file.name(), LogFileNames.LOG).isPresent());
  }
}
