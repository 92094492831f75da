package dev.ritsem.server;

import com.sun.management.UnixOperatingSystemMXBean;
import dev.ritsem.calls.WireJson;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsPartition;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsResult;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsTopic;
import org.apache.kafka.common.protocol.types.RawTaggedField;

/**
 * What operators need to know of a log directory, and Kafka's response has no field for. It is in a
 * tagged field of DescribeLogDirs from version 2 on, which other clients skip.
 *
 * @param strays partitions that are set aside: the cluster's metadata do not know them, or a
 *     follower has replaced their records
 * @param files of the whole node
 * @param copies in the remote storage, of the partitions that the node leads
 * @param integrity of the whole node; only its first directory has it
 */
public record LogDirectoryDetails(
    List<Stray> strays,
    OpenFiles files,
    Map<TopicPartition, RemoteCopy> copies,
    IntegrityReport integrity) {
  /** Far from the tags that Kafka gives, which count from 0. */
  private static final int STRAYS_TAG = 10_100;

  private static final int OPEN_FILES_TAG = 10_101;
  private static final int INTEGRITY_TAG = 10_103;

  public LogDirectoryDetails {
    strays = List.copyOf(strays);
    copies = Map.copyOf(copies);
  }

  public LogDirectoryDetails(List<Stray> strays, OpenFiles files) {
    this(strays, files, Map.of());
  }

  public LogDirectoryDetails(
      List<Stray> strays, OpenFiles files, Map<TopicPartition, RemoteCopy> copies) {
    this(strays, files, copies, IntegrityReport.NONE);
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

  /** Adds the details to a response of at least version 2, except for those of partitions. */
  public void addTo(DescribeLogDirsResult result) {
    if (!strays.isEmpty()) {
      String lines =
          strays.stream()
              .map(one -> one.sizeInBytes() + " " + one.name())
              .collect(Collectors.joining("\n"));
      add(result, STRAYS_TAG, lines);
    }
    if (!integrity.equals(IntegrityReport.NONE)) {
      add(result, INTEGRITY_TAG, WireJson.write(integrity));
    }
    if (files.areMany()) {
      add(result, OPEN_FILES_TAG, files.open() + " " + files.limit());
    }
  }

  private static void add(DescribeLogDirsResult result, int tag, String text) {
    result
        .unknownTaggedFields()
        .add(new RawTaggedField(tag, text.getBytes(StandardCharsets.UTF_8)));
  }

  /** The details in a response; none if it comes from another system. */
  public static LogDirectoryDetails of(DescribeLogDirsResult result) {
    List<Stray> strays = new ArrayList<>();
    OpenFiles files = OpenFiles.UNKNOWN;
    IntegrityReport integrity = IntegrityReport.NONE;
    for (RawTaggedField field : result.unknownTaggedFields()) {
      String text = new String(field.data(), StandardCharsets.UTF_8);
      if (field.tag() == STRAYS_TAG) {
        text.lines()
            .map(line -> line.split(" ", 2))
            .forEach(parts -> strays.add(new Stray(parts[1], Long.parseLong(parts[0]))));
      } else if (field.tag() == INTEGRITY_TAG) {
        integrity = WireJson.read(text, IntegrityReport.class);
      } else if (field.tag() == OPEN_FILES_TAG) {
        String[] parts = text.split(" ", 2);
        files = new OpenFiles(Long.parseLong(parts[0]), Long.parseLong(parts[1]));
      }
    }
    return new LogDirectoryDetails(strays, files, copies(result), integrity);
  }

  private static Map<TopicPartition, RemoteCopy> copies(DescribeLogDirsResult result) {
    Map<TopicPartition, RemoteCopy> copies = new HashMap<>();
    for (DescribeLogDirsTopic topic : result.topics()) {
      for (DescribeLogDirsPartition partition : topic.partitions()) {
        RemoteCopy copy = RemoteCopy.in(partition);
        if (copy != null) {
          copies.put(new TopicPartition(topic.name(), partition.partitionIndex()), copy);
        }
      }
    }
    return copies;
  }
}
