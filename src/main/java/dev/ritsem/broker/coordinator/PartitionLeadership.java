package dev.ritsem.broker.coordinator;

import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.replication.Partition;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The parameters of a {@link PartitionCoordinator} for one leadership of this broker.
 *
 * @param epochs of the leadership; only the coordinator uses and changes them
 * @param replica finds the replica; null as long as it is not open
 * @param handle for other threads
 * @param onLoaded called once, when the coordinator accepts requests
 * @param image has the outline of the newest topics, and never goes back to an older one
 */
record PartitionLeadership(
    TopicIdPartition id,
    LedEpochs epochs,
    Supplier<@Nullable Partition> replica,
    CoordinatorHandle handle,
    LoadListener onLoaded,
    Supplier<ClusterImage> image) {
  /** Receives the number of entities and records of a loaded partition. */
  @FunctionalInterface
  interface LoadListener {
    void loaded(int machineCount, long recordCount);
  }
}
