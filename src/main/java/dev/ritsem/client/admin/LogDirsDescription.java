package dev.ritsem.client.admin;

import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/**
 * The log directories of a cluster's running brokers.
 *
 * @param missing the brokers that did not report their directories, by id, each with the reason
 */
public record LogDirsDescription(List<LogDir> known, Map<Integer, String> missing) {
  /**
   * One log directory.
   *
   * @param failed whether a disk error has taken it offline
   * @param usableBytes the free space of its disk; negative if unknown
   * @param partitionBytes the size of each replica in it
   */
  public record LogDir(
      int broker,
      String path,
      boolean failed,
      long usableBytes,
      Map<TopicPartition, Long> partitionBytes) {}

  /** The size in bytes of a partition's largest replica; 0 if no known directory has one. */
  public long bytesOf(TopicPartition partition) {
    return known.stream()
        .mapToLong(directory -> directory.partitionBytes().getOrDefault(partition, 0L))
        .max()
        .orElse(0);
  }
}
