package dev.ritsem.wire.calls;

import dev.ritsem.wire.calls.LogDirectoryDetails.OpenFiles;
import dev.ritsem.wire.calls.LogDirectoryDetails.Stray;
import dev.ritsem.wire.protocol.PartitionOrder;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/**
 * What operators need to know of a broker's storage, and DescribeLogDirs has no field for.
 *
 * @param strays by the absolute path of their log directory
 * @param files of the process; unknown unless few more can be opened
 * @param copies of the broker's tiered partitions
 * @param restarts of the broker's actors, and of the broker because of them
 */
public record StorageReport(
    Map<String, List<Stray>> strays,
    OpenFiles files,
    List<Copy> copies,
    IntegrityReport integrity,
    List<Restart> restarts,
    ResourceReport resources) {
  /** The report for a broker that does not have the call, such as Apache Kafka's. */
  public static final StorageReport NONE =
      new StorageReport(
          Map.of(),
          OpenFiles.UNKNOWN,
          List.of(),
          IntegrityReport.NONE,
          List.of(),
          ResourceReport.NONE);

  /** How far a partition is copied to the remote storage. */
  public record Copy(String topic, int partition, RemoteCopy state) {
    private TopicPartition id() {
      return new TopicPartition(topic, partition);
    }
  }

  /**
   * The part about one log directory.
   *
   * @param partitions those in the directory
   * @param isFirst whether it is the broker's first directory, which stands for the whole broker
   */
  public LogDirectoryDetails of(String path, Set<TopicPartition> partitions, boolean isFirst) {
    Map<TopicPartition, RemoteCopy> own = PartitionOrder.newMap();
    copies.stream()
        .filter(copy -> partitions.contains(copy.id()))
        .forEach(copy -> own.put(copy.id(), copy.state()));
    return new LogDirectoryDetails(
        strays.getOrDefault(path, List.of()),
        files,
        own,
        isFirst ? integrity : IntegrityReport.NONE,
        isFirst ? restarts : List.of(),
        isFirst ? resources : ResourceReport.NONE);
  }
}
