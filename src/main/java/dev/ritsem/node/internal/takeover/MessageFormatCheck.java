package dev.ritsem.node.internal.takeover;

import dev.ritsem.base.OffsetRange;
import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.log.disk.DiskFile;
import dev.ritsem.broker.log.recovery.OldFormatScan;
import dev.ritsem.broker.log.recovery.OldMessageFormats;
import dev.ritsem.broker.metadata.kraft.KraftTakeover;
import dev.ritsem.broker.metadata.kraft.KraftTakeover.Finding;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * Finds the partitions of a Kafka node that have messages in the formats v0 or v1, which prevent
 * the takeover. No file of Kafka records the formats reliably, so the first search reads every
 * batch header. Kafka may be running. A later search reads only what Kafka has written since.
 */
public final class MessageFormatCheck {
  private static final Pattern PARTITION = Pattern.compile(".+-\\d{1,9}");
  private static final long GIB = 1L << 30;
  private static final long PROGRESS_STEP_BYTES = 4 * GIB;

  private static final String ADVICE =
      "Ritsem cannot read the message formats v0 and v1. Let Kafka delete the segments with these"
          + " offsets, or mirror the topic. See docs/guides/migrate/from-kafka.md#old-message-formats";

  private final Disk disk;
  private final List<Path> logDirectories;
  private final Map<Path, OldFormatScan> scans = new HashMap<>();

  /** The fingerprint of the files in which the last search found nothing. */
  private Optional<String> passed = Optional.empty();

  MessageFormatCheck(Disk disk, List<Path> logDirectories) {
    this.disk = disk;
    this.logDirectories = logDirectories;
  }

  /**
   * One finding for each partition with old messages. Blocks.
   *
   * @param progress gets a line for every few gigabytes
   */
  public List<Finding> search(Consumer<String> progress) throws IOException {
    List<Disk.Entry> segments = segments();
    long totalBytes = segments.stream().mapToLong(Disk.Entry::sizeInBytes).sum();
    Map<String, OffsetRange> found = new LinkedHashMap<>();
    long bytes = 0;
    for (Disk.Entry segment : segments) {
      search(segment)
          .ifPresent(range -> found.merge(partitionOf(segment), range, MessageFormatCheck::span));
      long before = bytes;
      bytes += segment.sizeInBytes();
      if (bytes / PROGRESS_STEP_BYTES > before / PROGRESS_STEP_BYTES) {
        progress.accept(
            String.format(
                Locale.ROOT,
                "Checked the message format of %,d of %,d GiB",
                bytes / GIB,
                totalBytes / GIB));
      }
    }
    passed = found.isEmpty() ? Optional.of(fingerprint(segments)) : Optional.empty();
    return found.entrySet().stream()
        .map(one -> "partition %s (offsets %s)".formatted(one.getKey(), one.getValue()))
        .map(subject -> new Finding(true, subject, ADVICE))
        .toList();
  }

  private Optional<OffsetRange> search(Disk.Entry segment) throws IOException {
    if (segment.sizeInBytes() == 0) {
      return Optional.empty();
    }
    try (DiskFile file = disk.openForReading(segment.path())) {
      return scans
          .computeIfAbsent(segment.path(), path -> OldMessageFormats.scanOf(segment))
          .search(file);
    } catch (NoSuchFileException deletedByKafka) {
      return Optional.empty();
    }
  }

  /** The {@link #fingerprint} of the files of the last search, if it has found nothing. */
  Optional<String> passed() {
    return passed;
  }

  /** A hash of the paths and sizes of all segment files. */
  String fingerprint() throws IOException {
    return fingerprint(segments());
  }

  private static String fingerprint(List<Disk.Entry> segments) {
    StringBuilder files = new StringBuilder();
    segments.forEach(
        file -> files.append(file.path()).append(' ').append(file.sizeInBytes()).append('\n'));
    return UUID.nameUUIDFromBytes(files.toString().getBytes(StandardCharsets.UTF_8)).toString();
  }

  /** {@link ReplicaCheck} reports log directories that are missing. */
  private List<Disk.Entry> segments() throws IOException {
    List<Disk.Entry> segments = new ArrayList<>();
    for (Path directory : logDirectories) {
      for (Disk.Entry entry :
          disk.exists(directory) ? disk.list(directory) : List.<Disk.Entry>of()) {
        if (entry.directory()
            && PARTITION.matcher(entry.name()).matches()
            && !entry.name().equals(KraftTakeover.DIRECTORY)) {
          segments.addAll(segmentsIn(entry.path()));
        }
      }
    }
    segments.sort(Comparator.comparing(Disk.Entry::path));
    return segments;
  }

  private List<Disk.Entry> segmentsIn(Path partition) throws IOException {
    try {
      return OldMessageFormats.segmentsIn(disk, partition);
    } catch (NoSuchFileException deletedByKafka) {
      return List.of();
    }
  }

  private static String partitionOf(Disk.Entry segment) {
    return segment.path().getName(segment.path().getNameCount() - 2).toString();
  }

  private static OffsetRange span(OffsetRange first, OffsetRange later) {
    return new OffsetRange(first.from(), Math.max(first.to(), later.to()));
  }
}
