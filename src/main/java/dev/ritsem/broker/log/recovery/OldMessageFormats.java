package dev.ritsem.broker.log.recovery;

import dev.ritsem.base.OffsetRange;
import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.log.disk.DiskFile;
import dev.ritsem.broker.log.disk.LogFileNames;
import dev.ritsem.broker.log.manifest.OpenState;
import dev.ritsem.broker.log.manifest.StoredTopicId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Keeps a log with messages in the formats v0 or v1 from being opened. Apache Kafka still serves
 * them. Ritsem cannot read them, and must not take them for damage.
 */
public final class OldMessageFormats {
  private OldMessageFormats() {}

  /**
   * Searches a partition that no Ritsem node has opened before, and changes nothing.
   *
   * @throws IOException if it has old messages
   */
  static void refuseForeign(Disk disk, Path directory, OpenState state) throws IOException {
    // Only Kafka leaves a recovery point without a manifest, and the takeover has searched its
    // logs.
    boolean takenOver = state.recoveryPoint() > 0 && state.manifest().flushedOffset() == 0;
    if (takenOver || StoredTopicId.read(disk, directory).filter(id -> !id.isKafkas()).isPresent()) {
      return;
    }
    for (Disk.Entry segment : segmentsIn(disk, directory)) {
      if (segment.sizeInBytes() > 0) {
        try (DiskFile file = disk.openForReading(segment.path())) {
          refuse(file, baseOffsetOf(segment).orElseThrow());
        }
      }
    }
  }

  /**
   * Searches one segment file.
   *
   * @throws IOException if it has old messages
   */
  static void refuse(DiskFile file, long baseOffset) throws IOException {
    Optional<OffsetRange> found = new OldFormatScan(baseOffset).search(file);
    if (found.isPresent()) {
      throw new IOException(
          ("offsets %s have message format v0 or v1, which Ritsem cannot read. No record was"
                  + " changed. Move the directory back to Apache Kafka, and mirror the topic")
              .formatted(found.get()));
    }
  }

  /** The segment files of a partition in order, with those of an interrupted compaction. */
  public static List<Disk.Entry> segmentsIn(Disk disk, Path directory) throws IOException {
    return disk.list(directory).stream()
        .filter(file -> baseOffsetOf(file).isPresent())
        .sorted(Comparator.comparing(Disk.Entry::name))
        .toList();
  }

  /** Creates the search of a file from {@link #segmentsIn}. */
  public static OldFormatScan scanOf(Disk.Entry segment) {
    return new OldFormatScan(baseOffsetOf(segment).orElseThrow());
  }

  private static OptionalLong baseOffsetOf(Disk.Entry file) {
    return LogFileNames.offset(
        file.name(), LogFileNames.LOG + (InterruptedSwap.isPart(file) ? LogFileNames.SWAP : ""));
  }
}
