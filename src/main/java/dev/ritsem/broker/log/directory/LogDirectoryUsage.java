package dev.ritsem.broker.log.directory;

import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.file.FileFaults;
import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.log.disk.LogFileNames;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The disk usage of a log directory. Files are read only of partitions that are not open: with many
 * partitions that takes most of the time.
 *
 * @param partitions the requested ones, in no particular order
 * @param strays all partitions that are set aside, by name
 * @param space of its file system
 */
public record LogDirectoryUsage(
    Path directory, List<OfPartition> partitions, List<OfStray> strays, Disk.Space space) {
  private static final Logger LOG = LoggerFactory.getLogger(LogDirectoryUsage.class);
  private static final Pattern PARTITION =
      Pattern.compile("(.+)-(\\d{1,9})(\\.[0-9a-f]+" + LogFileNames.FUTURE_DIRECTORY + ")?");

  public LogDirectoryUsage {
    partitions = List.copyOf(partitions);
    strays = List.copyOf(strays);
  }

  /**
   * The disk usage of a stray partition: see {@link StrayPartitions}.
   *
   * @param name of its directory
   * @param sizeInBytes of its segments, without their indexes; 0 if the directory cannot be read
   */
  public record OfStray(String name, long sizeInBytes) {}

  /**
   * The disk usage of a partition.
   *
   * @param sizeInBytes of its segments, without their indexes
   * @param isFuture whether this is an incomplete copy of a partition that moves here
   * @param newestSegment the first offset of the newest segment of such a copy
   */
  public record OfPartition(
      TopicPartition partition, long sizeInBytes, boolean isFuture, long newestSegment) {
    /** That of a partition without records. */
    public static OfPartition empty(TopicPartition partition) {
      return new OfPartition(partition, 0, false, 0);
    }
  }

  /**
   * Reads the sizes of partitions. May block.
   *
   * @param wanted selects the partitions
   * @param openSize the bytes of a partition that is open; empty for others
   * @throws IOException if the directory cannot be read
   */
  public static LogDirectoryUsage read(
      Disk disk,
      Path directory,
      Predicate<TopicPartition> wanted,
      Function<TopicPartition, OptionalLong> openSize)
      throws IOException {
    List<OfPartition> partitions = new ArrayList<>();
    List<OfStray> strays = new ArrayList<>();
    for (Disk.Entry entry : disk.list(directory)) {
      if (entry.directory() && StrayPartitions.isStray(entry.name())) {
        strays.add(ofStray(disk, entry));
        continue;
      }
      Matcher name = PARTITION.matcher(entry.name());
      if (!entry.directory() || !name.matches()) {
        continue;
      }
      TopicPartition partition = new TopicPartition(name.group(1), Integer.parseInt(name.group(2)));
      if (wanted.test(partition)) {
        boolean isFuture = name.group(3) != null;
        OptionalLong known = isFuture ? OptionalLong.empty() : openSize.apply(partition);
        partitions.add(
            known.isPresent()
                ? new OfPartition(partition, known.getAsLong(), false, 0)
                : ofPartition(disk, partition, entry.path(), isFuture));
      }
    }
    Set<TopicPartition> current =
        partitions.stream()
            .filter(one -> !one.isFuture())
            .map(OfPartition::partition)
            .collect(Collectors.toSet());
    // Such a copy was abandoned and awaits its removal.
    partitions.removeIf(one -> one.isFuture() && current.contains(one.partition()));
    strays.sort(Comparator.comparing(OfStray::name));
    return new LogDirectoryUsage(directory, partitions, strays, disk.space(directory));
  }

  /** One that cannot be read must not make its whole log directory look failed. */
  private static OfStray ofStray(Disk disk, Disk.Entry stray) throws IOException {
    try {
      return new OfStray(stray.name(), Segments.in(disk, stray.path()).bytes());
    } catch (IOException e) {
      if (FileFaults.isPassing(e)) {
        throw e;
      }
      LOG.warn("{}: its size is unknown: {}", stray.path(), FileFaults.explain(e));
      return new OfStray(stray.name(), 0);
    }
  }

  private static OfPartition ofPartition(
      Disk disk, TopicPartition partition, Path directory, boolean isFuture) throws IOException {
    Segments segments = Segments.in(disk, directory);
    return new OfPartition(partition, segments.bytes(), isFuture, segments.newest());
  }

  /** The .log files in a directory: their size, and the first offset of the last one. */
  private record Segments(long bytes, long newest) {
    static Segments in(Disk disk, Path directory) throws IOException {
      long bytes = 0;
      long newest = 0;
      try {
        for (Disk.Entry file : disk.list(directory)) {
          OptionalLong offset = LogFileNames.offset(file.name(), LogFileNames.LOG);
          if (offset.isPresent()) {
            bytes += file.sizeInBytes();
            newest = Math.max(newest, offset.getAsLong());
          }
        }
      } catch (NoSuchFileException deletedMeanwhile) {
        return new Segments(0, newest);
      }
      return new Segments(bytes, newest);
    }
  }
}
