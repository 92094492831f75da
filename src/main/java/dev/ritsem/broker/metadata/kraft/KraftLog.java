package dev.ritsem.broker.metadata.kraft;

import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.wire.record.BatchIterator;
import dev.ritsem.wire.record.LogRecord;
import dev.ritsem.wire.record.RecordBatch;
import dev.ritsem.wire.record.RecordIterator;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the directory in which a Kafka node keeps the cluster's metadata: the newest complete
 * snapshot, and the log behind it up to its last whole batch. Kafka may write it meanwhile.
 */
final class KraftLog {
  /** The name of the directory. */
  static final String DIRECTORY = "__cluster_metadata-0";

  private static final Pattern SEGMENT = Pattern.compile("(\\d{20})\\.log");

  /** The type of the control record that ends a complete snapshot. */
  private static final int SNAPSHOT_FOOTER = 4;

  private final Disk disk;
  private final KraftMetadata metadata = new KraftMetadata();
  private long endOffset;
  private int epoch;

  private record Snapshot(Path path, KraftSnapshotId id) {}

  private record Segment(Path path, long baseOffset) {}

  private KraftLog(Disk disk) {
    this.disk = disk;
  }

  /**
   * Reads the metadata.
   *
   * @throws KraftFormatException if records are missing, damaged or unknown
   */
  static KraftLog read(Disk disk, Path directory) throws IOException {
    List<Path> files = disk.list(directory).stream().map(Disk.Entry::path).toList();
    List<Segment> segments =
        files.stream()
            .map(KraftLog::segment)
            .filter(Objects::nonNull)
            .sorted(Comparator.comparingLong(Segment::baseOffset))
            .toList();
    KraftLog log = new KraftLog(disk);
    if (!log.readNewestSnapshot(files) && segments.isEmpty()) {
      throw new KraftFormatException(directory + " has neither a log nor a snapshot");
    }
    log.read(segments);
    return log;
  }

  /** What the cluster has at the end of the log. */
  KraftMetadata metadata() {
    return metadata;
  }

  /** The offset after the last record. */
  long endOffset() {
    return endOffset;
  }

  /** The epoch of the last record. Of two logs, the one with the higher epoch is newer. */
  int epoch() {
    return epoch;
  }

  private static @Nullable Segment segment(Path path) {
    Matcher name = SEGMENT.matcher(path.getFileName().toString());
    return name.matches() ? new Segment(path, Long.parseLong(name.group(1))) : null;
  }

  private static @Nullable Snapshot snapshot(Path path) {
    KraftSnapshotId id = KraftSnapshotId.ofFile(path.getFileName().toString());
    return id == null ? null : new Snapshot(path, id);
  }

  private boolean readNewestSnapshot(List<Path> files) throws IOException {
    List<Snapshot> newestFirst =
        files.stream()
            .map(KraftLog::snapshot)
            .filter(Objects::nonNull)
            .sorted(Comparator.comparing(Snapshot::id).reversed())
            .toList();
    for (Snapshot snapshot : newestFirst) {
      if (read(snapshot)) {
        endOffset = snapshot.id().endOffset();
        epoch = snapshot.id().epoch();
        return true;
      }
    }
    return false;
  }

  /** Whether a snapshot's file is whole: it ends with a footer, and each batch is valid. */
  static boolean isComplete(ByteBuffer snapshot) {
    boolean complete = false;
    for (RecordBatch batch : BatchIterator.over(snapshot)) {
      if (!batch.hasValidCrc()) {
        return false;
      }
      complete = batch.isControl() && isFooter(batch);
    }
    return complete;
  }

  /** Whether the snapshot is complete. */
  private boolean read(Snapshot snapshot) throws IOException {
    try {
      ByteBuffer content = disk.map(snapshot.path());
      if (!isComplete(content)) {
        return false;
      }
      BatchIterator.over(content).forEach(batch -> apply(batch, snapshot.path()));
      return true;
    } catch (NoSuchFileException deleted) {
      // A running Kafka has a newer one.
      return false;
    }
  }

  private static boolean isFooter(RecordBatch batch) {
    return RecordIterator.toList(batch).stream()
        .map(LogRecord::key)
        .anyMatch(key ->
            key != null
                && key.remaining() == 2 * Short.BYTES
                && key.getShort(key.position() + Short.BYTES) == SNAPSHOT_FOOTER);
  }

  private void read(List<Segment> segments) throws IOException {
    for (int i = 0; i < segments.size(); i++) {
      boolean isLast = i == segments.size() - 1;
      if (isLast || segments.get(i + 1).baseOffset() > endOffset) {
        read(segments.get(i));
      }
    }
  }

  private void read(Segment segment) throws IOException {
    if (segment.baseOffset() > endOffset) {
      throw new KraftFormatException(
          "%s: the records starting at offset %s are missing".formatted(segment.path(), endOffset));
    }
    ByteBuffer content = disk.map(segment.path());
    long nextOffset = segment.baseOffset();
    int position = 0;
    RecordBatch previous = null;
    for (RecordBatch batch : BatchIterator.over(content)) {
      if (!batch.hasValidCrc()) {
        break;
      }
      if (batch.baseOffset() != nextOffset
          || (previous != null && !hasEpochAfter(batch, previous))) {
        throw corrupt(segment, nextOffset);
      }
      previous = batch;
      nextOffset = batch.nextOffset();
      position += batch.sizeInBytes();
      if (batch.baseOffset() >= endOffset) {
        apply(batch, segment.path());
        endOffset = nextOffset;
        epoch = batch.partitionLeaderEpoch();
      }
    }
    // Kafka was killed, or is writing. If more segments follow, the gap before them is found.
    if (hasBatchFrom(content, position + 1)) {
      throw corrupt(segment, nextOffset);
    }
  }

  /** No checksum covers the epoch. Each leader begins its own with a control batch. */
  private static boolean hasEpochAfter(RecordBatch batch, RecordBatch previous) {
    return batch.partitionLeaderEpoch() == previous.partitionLeaderEpoch()
        || (batch.partitionLeaderEpoch() > previous.partitionLeaderEpoch() && batch.isControl());
  }

  private static boolean hasBatchFrom(ByteBuffer content, int position) {
    return IntStream.range(position, content.limit())
        .filter(at -> RecordBatch.fits(content, at))
        .mapToObj(at -> RecordBatch.at(content, at))
        .anyMatch(batch -> batch.magic() == RecordBatch.MAGIC_V2 && batch.hasValidCrc());
  }

  private static KraftFormatException corrupt(Segment segment, long offset) {
    return new KraftFormatException(
        "%s: the batch at offset %s is corrupt. Repair the metadata with Apache Kafka first"
            .formatted(segment.path(), offset));
  }

  private void apply(RecordBatch batch, Path file) {
    if (batch.isControl()) {
      return;
    }
    try (RecordIterator records = RecordIterator.over(batch)) {
      Consumer<LogRecord> change =
          record -> {
            ByteBuffer value = record.value();
            if (value == null) {
              throw new KraftFormatException("a record has no value");
            }
            metadata.apply(KraftRecordReader.read(value));
          };
      records.forEachRemaining(change);
    } catch (KraftFormatException e) {
      throw new KraftFormatException(
          "%s, offset %s: %s".formatted(file, batch.baseOffset(), e.getMessage()), e);
    }
  }
}
