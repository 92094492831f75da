package dev.ritsem.broker.log.directory;

import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.broker.log.manifest.StoredTopicId;
import java.nio.file.Path;
import java.util.Optional;

/**
 * A partition that has files on this node.
 *
 * @param topicId from {@code partition.metadata}; empty if the file is missing or damaged
 */
public record PartitionDirectory(
    TopicPartition partition, Path path, Optional<StoredTopicId> topicId) {
  /** Whether the files belong to this topic or have no readable topic id. */
  public boolean belongsTo(TopicId topic) {
    return topicId.isEmpty() || topicId.get().isOf(topic);
  }

  /** Whether the files name a topic without a checksum that confirms it. */
  public boolean isUnconfirmed() {
    return topicId.isPresent() && topicId.get().isKafkas();
  }
}
