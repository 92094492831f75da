package dev.ritsem.wire.calls;

import com.sun.management.UnixOperatingSystemMXBean;
import dev.ritsem.wire.protocol.PartitionOrder;
import java.lang.management.ManagementFactory;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/**
 * What operators need to know of a log directory, and Kafka's response has no field for.
 *
 * @param strays partitions that are set aside: the cluster's metadata do not know them, or a
 *     follower has replaced their records
 * @param files of the whole node
 * @param copies in the remote storage, of the partitions that the node leads
 * @param integrity of the whole node; only its first directory has it
 * @param restarts of the node's actors; only its first directory has them
 * @param resources of the whole node; only its first directory has them
 */
public record LogDirectoryDetails(
    List<Stray> strays,
    OpenFiles files,
    Map<TopicPartition, RemoteCopy> copies,
    IntegrityReport integrity,
    List<Restart> restarts,
    ResourceReport resources) {

  public LogDirectoryDetails {
    strays = List.copyOf(strays);
    copies = Collections.unmodifiableMap(PartitionOrder.copyOf(copies));
    restarts = List.copyOf(restarts);
  }

  public LogDirectoryDetails(List<Stray> strays, OpenFiles files) {
    this(strays, files, Map.of());
  }

  public LogDirectoryDetails(
      List<Stray> strays, OpenFiles files, Map<TopicPartition, RemoteCopy> copies) {
    this(strays, files, copies, IntegrityReport.NONE, List.of(), ResourceReport.NONE);
  }

  /**
   * A stray partition.
   *
   * @param name of its directory
   */
  public record Stray(String name, long sizeInBytes) {}

  /**
   * The open files and sockets of a process.
   *
   * @param limit 0 if it is not known
   */
  public record OpenFiles(long open, long limit) {
    public static final OpenFiles UNKNOWN = new OpenFiles(0, 0);

    private static final int MANY_PERCENT = 90;

    /** The numbers of this process. */
    public static OpenFiles now() {
      return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
          ? new OpenFiles(unix.getOpenFileDescriptorCount(), unix.getMaxFileDescriptorCount())
          : UNKNOWN;
    }

    /** Whether few more can be opened. */
    public boolean areMany() {
      return limit > 0 && open * 100 >= limit * MANY_PERCENT;
    }
  }
}
