package dev.ritsem.broker.log.segment;

import dev.ritsem.broker.log.disk.AtomicFile;
import dev.ritsem.broker.log.disk.CheckpointFile;
import dev.ritsem.broker.log.disk.CorruptFileException;
import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.log.index.IndexFile;
import dev.ritsem.broker.log.manifest.StoredTopicId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The checksums of a log's indexes between two starts, in a file of the partition's directory that
 * Kafka ignores. An index that does not have its checksum is rebuilt from the batches, so the file
 * may be lost or out of date. For the log's writer.
 */
public final class IndexChecksums {
  public static final String FILE_NAME = "index-checksums";

  private static final Logger LOG = LoggerFactory.getLogger(IndexChecksums.class);

  /** About how many lines the roll of a tiny segment writes at most, on average. */
  private static final int LINES_PER_ROLL = 500;

  private static final int TINY_SEGMENT_BYTES = 1 << 20;

  private final Disk disk;
  private final Path file;

  /** The content of the file, by the base offset of the segment. */
  private NavigableMap<Long, Line> lines = new TreeMap<>();

  private int rollsSinceWrite;

  /**
   * The checksums of one segment.
   *
   * @param sizeInBytes of the records that the indexes describe
   * @param foreign see {@link IndexFile#isForeign}
   */
  record Line(long sizeInBytes, long offsets, long times, long transactions, boolean foreign) {
    private static final int FIELDS = 6;

    private static final Line EMPTY = all(IndexFile.EMPTY_CHECKSUM, false);
    private static final Line KAFKAS = all(IndexFile.UNKNOWN_CHECKSUM, true);
    private static final Line DOUBTFUL = all(IndexFile.DAMAGED_CHECKSUM, false);

    private static Line all(long checksum, boolean foreign) {
      return new Line(0, checksum, checksum, checksum, foreign);
    }

    static Line of(Segment segment) {
      return new Line(
          segment.sizeInBytes(),
          segment.offsetIndex().file().checksum(),
          segment.timeIndex().file().checksum(),
          segment.transactionIndex().file().checksum(),
          segment.hasForeignIndexes());
    }

    void applyTo(Segment segment) {
      segment.offsetIndex().file().expect(offsets, foreign);
      segment.timeIndex().file().expect(times, foreign);
      segment.transactionIndex().file().expect(transactions, foreign);
    }

    private String text() {
      return sizeInBytes
          + " "
          + offsets
          + " "
          + times
          + " "
          + transactions
          + (foreign ? " 1" : " 0");
    }
  }

  private IndexChecksums(Disk disk, Path file) {
    this.disk = disk;
    this.file = file;
  }

  public static IndexChecksums read(Disk disk, Path directory) throws IOException {
    IndexChecksums checksums = new IndexChecksums(disk, directory.resolve(FILE_NAME));
    try {
      if (disk.exists(checksums.file)) {
        checksums.lines = checksums.readLines();
      }
    } catch (CorruptFileException e) {
      // A power loss before the next flush may leave anything.
      LOG.info("{}; rebuilding the indexes", e.getMessage());
    }
    return checksums;
  }

  private NavigableMap<Long, Line> readLines() throws IOException {
    NavigableMap<Long, Line> found = new TreeMap<>();
    for (String[] fields : CheckpointFile.readChecked(disk, file, Line.FIELDS)) {
      long[] numbers = new long[fields.length];
      for (int i = 0; i < fields.length; i++) {
        numbers[i] = CheckpointFile.number(file, fields[i]);
      }
      found.put(
          numbers[0], new Line(numbers[1], numbers[2], numbers[3], numbers[4], numbers[5] != 0));
    }
    return found;
  }

  /**
   * Tells the indexes of a log that is being opened which checksums they must have. Those without a
   * checksum count as damaged, unless Apache Kafka has written them: a takeover must not read the
   * whole log.
   *
   * @param flushedOffset of the manifest; Ritsem has written the records below it
   */
  public void applyTo(List<Segment> segments, long flushedOffset) throws IOException {
    long kafkasFrom = Long.MAX_VALUE;
    if (!lines.isEmpty()) {
      // After a rollback, Kafka has continued the log.
      kafkasFrom = Math.max(lines.lastKey() + 1, flushedOffset);
    } else if (segments.stream().anyMatch(segment -> segment.sizeInBytes() > 0) && isKafkas()) {
      kafkasFrom = 0;
    }
    for (Segment segment : segments) {
      Line line = lines.get(segment.baseOffset());
      if (segment.sizeInBytes() == 0) {
        line = Line.EMPTY;
      } else if (line == null || line.sizeInBytes() != segment.sizeInBytes()) {
        line = segment.baseOffset() >= kafkasFrom ? Line.KAFKAS : Line.DOUBTFUL;
      }
      line.applyTo(segment);
    }
  }

  private boolean isKafkas() throws IOException {
    return StoredTopicId.read(disk, Objects.requireNonNull(file.getParent()))
        .filter(StoredTopicId::isKafkas)
        .isPresent();
  }

  /** Like {@link #write}, unless only the active segment has changed, which a crash recovers. */
  public void writeAfterLoad(List<Segment> segments) throws IOException {
    Segment active = segments.getLast();
    if (active.hasForeignIndexes()
        || !linesOf(segments)
            .headMap(active.baseOffset())
            .equals(lines.headMap(active.baseOffset()))) {
      write(segments);
    }
  }

  /**
   * Like {@link #write}, when the last segment is closed. A long file is not written for each tiny
   * segment, which would stall the event loop: a crash only has a few small indexes rebuilt.
   */
  public void writeAtRoll(List<Segment> segments) throws IOException {
    rollsSinceWrite++;
    if (rollsSinceWrite > segments.size() / LINES_PER_ROLL
        || segments.getLast().sizeInBytes() >= TINY_SEGMENT_BYTES) {
      write(segments);
    }
  }

  /**
   * Stores the checksums of all segments of the log, without waiting for the disk.
   *
   * @return whether any has changed
   */
  public boolean write(List<Segment> segments) throws IOException {
    NavigableMap<Long, Line> current = linesOf(segments);
    if (current.equals(lines)) {
      return false;
    }
    List<String> text = new ArrayList<>();
    current.forEach((baseOffset, line) -> text.add(baseOffset + " " + line.text()));
    AtomicFile.replace(disk, file, CheckpointFile.checkedText(file, text));
    lines = current;
    rollsSinceWrite = 0;
    return true;
  }

  private static NavigableMap<Long, Line> linesOf(List<Segment> segments) {
    NavigableMap<Long, Line> current = new TreeMap<>();
    for (Segment segment : segments) {
      if (segment.sizeInBytes() > 0) {
        current.put(segment.baseOffset(), Line.of(segment));
      }
    }
    return current;
  }
}
