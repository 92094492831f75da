package dev.ritsem.client.internal.cluster;

import dev.ritsem.base.ErrorCode;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/**
 * A topic in the cluster metadata.
 *
 * @param id {@link Uuid#ZERO_UUID} if the broker has no topic ids
 * @param error NONE, or why the partitions are unknown
 * @param partitions by number, without gaps
 */
public record TopicMetadata(
    String name, Uuid id, ErrorCode error, boolean internal, List<PartitionMetadata> partitions) {
  public TopicMetadata {
    partitions = List.copyOf(partitions);
  }

  /** Null if the topic has fewer partitions. */
  public @Nullable PartitionMetadata partition(int number) {
    return number >= 0 && number < partitions.size() ? partitions.get(number) : null;
  }

  public boolean isUsable() {
    return error == ErrorCode.NONE && !partitions.isEmpty();
  }
}
