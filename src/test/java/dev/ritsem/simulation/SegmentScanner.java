package dev.ritsem.simulation;

import dev.ritsem.base.TopicId;
import dev.ritsem.broker.log.SimulatedDisk;
import dev.ritsem.simulation.invariant.CommittedLog;
import dev.ritsem.simulation.invariant.ScannedReplica;
import dev.ritsem.simulation.invariant.ScannedReplica.Garbage;
import dev.ritsem.simulation.invariant.StoredBatch;
import dev.ritsem.wire.record.RecordBatch;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The checker's reader of one replica's segment files. It uses none of the product's log code, and
 * finds every batch with a valid checksum, also behind damaged bytes.
 */
final class SegmentScanner {
  private final CommittedLog log;
  private final List<Path> directories;
  private final Forgeries forgeries;

  /** The last result for each file, which is valid while the file has the same bytes. */
  private final Map<Path, Scanned> cache = new HashMap<>();

  /** The file in which {@link #findNext} was last successful. */
  private @Nullable Path newest;

  private boolean checksOrder;

  /** Whether the topic is deleted now, and whether it ever was. */
  private boolean isDeleted;

  private boolean wasDeleted;

  SegmentScanner(CommittedLog log, List<Path> logDirectories, Forgeries forgeries) {
    this.log = log;
    this.forgeries = forgeries;
    this.directories =
        logDirectories.stream()
            .map(one -> one.resolve(log.partition().topicPartition().toString()))
            .toList();
  }

  /** The directories of the replica on a disk: one, except during a move. */
  List<Path> directories(SimulatedDisk disk) {
    List<Path> named = directories.stream().filter(disk::exists).toList();
    if (!wasDeleted) {
      return named;
    }
    // Another topic may have the name now.
    List<Path> trash = directories.stream().flatMap(one -> trashBeside(one, disk)).toList();
    return Stream.concat(
            named.stream()
                .filter(one ->
                    marksIn(disk, one).anyMatch(this::isOwnMark)
                        || (trash.isEmpty()
                            && !(isDeleted && marksIn(disk, one).findAny().isPresent()))),
            trash.stream())
        .toList();
  }

  private Stream<Path> trashBeside(Path named, SimulatedDisk disk) {
    TopicId id = log.partition().topicId();
    String prefix =
        "%s.%016x%016x.".formatted(named, id.mostSignificantBits(), id.leastSignificantBits());
    return disk.directories().stream()
        .filter(one -> one.toString().startsWith(prefix) && one.toString().endsWith("-trash"));
  }

  private static Stream<String> marksIn(SimulatedDisk disk, Path directory) {
    return disk.filesBelow(directory).stream()
        .map(Path::toString)
        .filter(name -> name.endsWith(".journaled"));
  }

  private boolean isOwnMark(String mark) {
    return mark.endsWith(log.partition().topicId() + ".journaled");
  }

  void setDeleted(boolean deleted) {
    isDeleted = deleted;
    wasDeleted |= deleted;
  }

  /**
   * The segment files, with a compacted one that is being swapped in, in the order of their
   * offsets.
   */
  List<Path> segments(SimulatedDisk disk) {
    List<Path> segments = new ArrayList<>();
    for (Path directory : wasDeleted ? directories(disk) : directories) {
      for (Path file : disk.filesBelow(directory)) {
        if (isSegment(file)) {
          segments.add(file);
        }
      }
    }
    return segments;
  }

  static boolean isSegment(Path file) {
    String name = file.toString();
    return (name.endsWith(".log") || name.endsWith(".log.swap"))
        && !file.startsWith(BrokerProcess.JOURNAL);
  }

  /** Whether the directory of the replica's name has the manifest mark of another topic. */
  boolean holdsOtherTopic(SimulatedDisk disk) {
    return directories.stream()
        .flatMap(directory -> marksIn(disk, directory))
        .anyMatch(mark -> !isOwnMark(mark));
  }

  Forgeries forgeries() {
    return forgeries;
  }

  /** The base offset of the newest segment; 0 if there is none. */
  long activeBaseOffset(SimulatedDisk disk) {
    return segments(disk).stream().mapToLong(SegmentScanner::baseOffsetOf).max().orElse(0);
  }

  static long baseOffsetOf(Path segment) {
    return Long.parseLong(segment.getFileName().toString().replaceFirst("\\..*", ""));
  }

  ScannedReplica scan(SimulatedDisk disk) {
    ScannedReplica all = new ScannedReplica(new BitSet(), new ArrayList<>(), new ArrayList<>());
    for (Path file : segments(disk)) {
      Scanned scanned = scan(disk, file);
      scanned.noteCommitted();
      all.intact().or(scanned.intact);
      all.uncommitted().addAll(scanned.uncommitted);
      all.garbage().addAll(scanned.garbage);
    }
    return all;
  }

  /** Leaves out the files of a deleted topic with the same name. */
  List<Path> segmentsWithCommitted(SimulatedDisk disk) {
    return segments(disk).stream()
        .filter(file -> {
          Scanned scanned = scan(disk, file);
          scanned.noteCommitted();
          return !scanned.intact.isEmpty();
        })
        .toList();
  }

  /** The offset after the last committed record, or where an empty log begins. */
  long endOffset(SimulatedDisk disk) {
    long lastBase = segments(disk).stream().mapToLong(SegmentScanner::baseOffsetOf).max().orElse(0);
    return Math.max(lastBase, scan(disk).intact().length());
  }

  /** The committed log was truncated, so all batches must be compared with it again. */
  void forget() {
    cache.clear();
  }

  /** From now on a committed batch is garbage only if it is out of order. */
  void acceptMovedBatches() {
    checksOrder = true;
    forget();
  }

  /** Another scanner of the same replica, which {@linkplain #acceptMovedBatches accepts them}. */
  SegmentScanner acceptingMovedBatches() {
    SegmentScanner other =
        new SegmentScanner(log, directories.stream().map(Path::getParent).toList(), forgeries);
    other.isDeleted = isDeleted;
    other.wasDeleted = wasDeleted;
    other.acceptMovedBatches();
    return other;
  }

  /** The batch that begins at the end of the committed log; null if the disk has none. */
  @Nullable StoredBatch findNext(SimulatedDisk disk) {
    StoredBatch found = newest != null && disk.exists(newest) ? findNext(disk, newest) : null;
    List<Path> segments = found == null ? segments(disk) : List.of();
    for (int i = segments.size() - 1; i >= 0 && found == null; i--) {
      newest = segments.get(i);
      found = findNext(disk, segments.get(i));
    }
    return found;
  }

  private @Nullable StoredBatch findNext(SimulatedDisk disk, Path file) {
    Scanned scanned = scan(disk, file);
    scanned.noteCommitted();
    for (StoredBatch batch : scanned.uncommitted) {
      if (batch.baseOffset() == log.endOffset()) {
        return batch;
      }
    }
    return null;
  }

  /** Whether a closed segment ends before the next one begins. Compaction keeps the ends. */
  boolean hasCutSegment(SimulatedDisk disk) {
    Set<Long> ends = new HashSet<>();
    segments(disk).forEach(file -> ends.add(scan(disk, file).nextOffset));
    return segments(disk).stream()
        .map(SegmentScanner::baseOffsetOf)
        .sorted()
        .skip(1)
        .anyMatch(baseOffset -> !ends.contains(baseOffset));
  }

  long emptyBatches(SimulatedDisk disk) {
    return segments(disk).stream()
        .flatMap(file -> batchesIn(content(disk, file)).values().stream())
        .filter(batch -> batch.records().isEmpty() && log.contains(batch))
        .count();
  }

  /** A line for each file with garbage: its size, and the offsets at each position. */
  String describeDamaged(SimulatedDisk disk) {
    StringBuilder text = new StringBuilder();
    for (Path file : scan(disk).garbage().stream().map(Garbage::file).distinct().toList()) {
      byte[] bytes = content(disk, file);
      text.append("%n    %s, %d bytes:".formatted(file, bytes.length));
      batchesIn(bytes)
          .forEach((position, batch) ->
              text.append(
                  " %d-%d@%d%s"
                      .formatted(
                          batch.baseOffset(),
                          batch.nextOffset() - 1,
                          position,
                          forgeries.contains(file, position, batch) ? "(forged)" : "")));
    }
    return text.toString();
  }

  /** The batches with a valid checksum, by their positions. */
  static SortedMap<Integer, StoredBatch> batchesIn(byte[] content) {
    SortedMap<Integer, StoredBatch> batches = new TreeMap<>();
    ByteBuffer bytes = ByteBuffer.wrap(content);
    for (int position = 0; position < content.length; ) {
      StoredBatch batch = StoredBatch.at(bytes, position);
      if (batch != null) {
        batches.put(position, batch);
      }
      position += batch == null ? 1 : batch.sizeInBytes();
    }
    return batches;
  }

  /** The valid, ordered batches that end a file. */
  List<StoredBatch> intactTail(SimulatedDisk disk, Path file) {
    long nextSegment =
        segments(disk).stream()
            .mapToLong(SegmentScanner::baseOffsetOf)
            .filter(baseOffset -> baseOffset > baseOffsetOf(file))
            .min()
            .orElse(Long.MAX_VALUE);
    List<StoredBatch> tail = new ArrayList<>();
    byte[] content = content(disk, file);
    int end = content.length;
    long from = Long.MAX_VALUE;
    TreeMap<Integer, StoredBatch> batches = new TreeMap<>(batchesIn(content));
    for (var stored : batches.descendingMap().entrySet()) {
      StoredBatch batch = stored.getValue();
      boolean isOldCopyAtEnd =
          end == content.length
              && batches.values().stream()
                  .filter(other -> other.baseOffset() < nextSegment)
                  .anyMatch(other -> other.nextOffset() > batch.nextOffset());
      if (stored.getKey() + batch.sizeInBytes() != end
          || batch.nextOffset() > from
          || isOldCopyAtEnd) {
        break;
      }
      end = stored.getKey();
      from = batch.baseOffset();
      tail.add(0, batch);
    }
    return tail;
  }

  static byte[] content(SimulatedDisk disk, Path file) {
    try {
      return disk.content(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** A batch whose zeros reach into an unreadable sector is lost, although it looks unchanged. */
  private static byte[] readableContent(SimulatedDisk disk, Path file) {
    try {
      return disk.readableContent(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Scanned scan(SimulatedDisk disk, Path file) {
    byte[] bytes = readableContent(disk, file);
    Scanned scanned = cache.get(file);
    if (scanned == null || !scanned.isContinuedBy(bytes)) {
      scanned = new Scanned(file);
      cache.put(file, scanned);
    }
    scanned.read(bytes);
    return scanned;
  }

  private final class Scanned {
    private final Path file;
    private final BitSet intact = new BitSet();
    private final List<StoredBatch> uncommitted = new ArrayList<>();
    private final List<Garbage> garbage = new ArrayList<>();
    private byte[] bytes = {};
    private long nextOffset;

    Scanned(Path file) {
      this.file = file;
      this.nextOffset = baseOffsetOf(file);
    }

    /** Whether the file is unchanged, or has only grown after a complete batch. */
    boolean isContinuedBy(byte[] now) {
      int changedAt = Arrays.mismatch(bytes, now);
      return changedAt < 0 || (changedAt == bytes.length && garbage.isEmpty());
    }

    void read(byte[] now) {
      ByteBuffer buffer = ByteBuffer.wrap(now);
      boolean inGarbage = false;
      for (int position = bytes.length; position < now.length; ) {
        StoredBatch found = StoredBatch.at(buffer, position);
        StoredBatch batch =
            found == null
                    || (forgeries.contains(file, position, found)
                        && !(checksOrder && log.contains(found)))
                    || (checksOrder && found.baseOffset() < nextOffset)
                ? null
                : found;
        if (batch != null) {
          uncommitted.add(batch);
          nextOffset = batch.nextOffset();
        } else if (!inGarbage) {
          garbage.add(new Garbage(file, position, nextOffset));
        }
        inGarbage = batch == null;
        position += batch == null ? 1 : batch.sizeInBytes();
      }
      bytes = now;
    }

    /** Notes the batches that have been committed since the last call. */
    void noteCommitted() {
      uncommitted.removeIf(batch -> {
        boolean committed = log.contains(batch);
        if (committed) {
          batch.records().forEach(record -> intact.set((int) record.offset()));
        }
        return committed || fillsDeletedOffsets(batch);
      });
    }

    /** A repair writes an empty batch in place of deleted records. */
    private boolean fillsDeletedOffsets(StoredBatch batch) {
      return batch.records().isEmpty()
          && batch.timestampMs() == RecordBatch.NO_TIMESTAMP
          && batch.nextOffset() <= log.deletableBefore();
    }
  }
}
