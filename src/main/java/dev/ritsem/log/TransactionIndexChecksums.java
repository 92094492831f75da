package dev.ritsem.log;

import dev.ritsem.log.disk.AtomicFile;
import dev.ritsem.log.disk.CheckpointFile;
import dev.ritsem.log.disk.CorruptFileException;
import dev.ritsem.log.disk.Disk;
import dev.ritsem.log.index.TransactionIndex;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checksums of the transaction indexes of closed segments, in a file of the partition's directory
 * that Kafka ignores. Kafka's format has none, and unlike the other indexes this one cannot be
 * compared with the batches where it is used: an entry that is missing or wrong would show aborted
 * records to readers. An index that does not have its checksum is made again from the batches, so
 * the file may be lost or out of date. For the log's writer.
 */
final class TransactionIndexChecksums {
  static final String FILE_NAME = "transaction-index-checksums";

  private static final Logger LOG = LoggerFactory.getLogger(TransactionIndexChecksums.class);

  private final Disk disk;
  private final Path file;

  /** By the base offset of the segment. */
  private final Map<Long, Long> checksums;

  /** Whether the file is unreadable, so that even a missing index may have existed. */
  private boolean corrupt;

  private TransactionIndexChecksums(Disk disk, Path file, Map<Long, Long> checksums) {
    this.disk = disk;
    this.file = file;
    this.checksums = checksums;
  }

  static TransactionIndexChecksums read(Disk disk, Path directory) throws IOException {
    Path file = directory.resolve(FILE_NAME);
    Map<Long, Long> checksums = new TreeMap<>();
    try {
      checksums.putAll(CheckpointFile.readChecksums(disk, file));
    } catch (NoSuchFileException e) {
      // No segment with a transaction index was closed yet, or Kafka closed it.
      return new TransactionIndexChecksums(disk, file, checksums);
    } catch (CorruptFileException e) {
      // A power loss before the next flush may leave anything.
      LOG.info("{}; rebuilding the transaction indexes", e.getMessage());
      TransactionIndexChecksums unknown = new TransactionIndexChecksums(disk, file, checksums);
      unknown.corrupt = true;
      return unknown;
    }
    return new TransactionIndexChecksums(disk, file, checksums);
  }

  /** Whether the index of a cleanly closed segment is unchanged. */
  boolean confirm(Segment segment) throws IOException {
    if (corrupt) {
      return false;
    }
    Long known = checksums.get(segment.baseOffset());
    TransactionIndex index = segment.transactionIndex();
    if (known == null || !index.isPresent()) {
      return known == null && index.isSound(segment.baseOffset());
    }
    return index.checksum() == known;
  }

  /**
   * Notes, when a log is opened, the indexes of closed segments that were made again or that only
   * Kafka has closed so far.
   *
   * @param rebuiltFrom base of the first segment whose index was made again
   */
  void noteUnknown(List<Segment> all, long rebuiltFrom) throws IOException {
    List<Segment> unknown = new ArrayList<>();
    for (Segment segment : all.subList(0, all.size() - 1)) {
      if (segment.baseOffset() >= rebuiltFrom
          || (segment.transactionIndex().isPresent()
              && !checksums.containsKey(segment.baseOffset()))) {
        unknown.add(segment);
      }
    }
    if (corrupt || !unknown.isEmpty()) {
      note(unknown, all);
    }
  }

  /**
   * Adds the indexes of newly closed segments and removes those of deleted segments.
   *
   * @param all segments of the log
   */
  void note(List<Segment> closed, List<Segment> all) throws IOException {
    Map<Long, Long> before = new TreeMap<>(checksums);
    checksums.keySet().retainAll(all.stream().map(Segment::baseOffset).toList());
    for (Segment segment : closed) {
      if (segment.transactionIndex().isPresent()) {
        checksums.put(segment.baseOffset(), segment.transactionIndex().checksum());
      } else {
        checksums.remove(segment.baseOffset());
      }
    }
    if (corrupt || !checksums.equals(before)) {
      AtomicFile.replace(disk, file, CheckpointFile.ofChecksums(checksums));
      corrupt = false;
    }
  }
}
