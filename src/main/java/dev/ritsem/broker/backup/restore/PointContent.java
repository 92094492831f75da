package dev.ritsem.broker.backup.restore;

import dev.ritsem.base.OffsetRange;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.broker.backup.BackupArchive;
import dev.ritsem.broker.backup.BackupArchive.Generation;
import dev.ritsem.broker.backup.BackupEntry;
import dev.ritsem.broker.backup.BackupEntry.Chunk;
import dev.ritsem.broker.backup.BackupEntry.DataObject;
import dev.ritsem.broker.backup.BackupThreads;
import dev.ritsem.broker.backup.ClusterSnapshot;
import dev.ritsem.broker.backup.ClusterSnapshot.Range;
import dev.ritsem.broker.backup.ClusterSnapshot.SavedTopic;
import dev.ritsem.broker.backup.DamagedObject;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * The batches that some topics have at a restore point. They are read in the order of the entries,
 * so the memory does not depend on the size of the backup. Damage to objects that the topics do not
 * need does not matter; any other damage throws a {@link DamagedPoint}.
 */
public final class PointContent {
  private static final int ENTRIES_AHEAD = 8;
  private static final int OBJECTS_AHEAD = 3;
  private static final int NAMES_MAX = 10;

  private final BackupArchive archive;
  private final BackupThreads threads;
  private final BackupEntry point;
  private final ClusterSnapshot snapshot;

  /** By the numbers of their copies. */
  private final Map<Long, SavedPartition> partitions = new LinkedHashMap<>();

  /** A partition at the point. */
  record SavedPartition(TopicPartition name, Range range) implements Comparable<SavedPartition> {
    @Override
    public int compareTo(SavedPartition other) {
      return name.compareTo(other.name);
    }
  }

  /** A verified chunk. */
  record Piece(SavedPartition partition, Chunk chunk, ByteBuffer batches) {}

  /**
   * A summary of a topic's chunks.
   *
   * @param oldestMs see {@link Chunk#oldestMs}
   */
  public record Extent(long sizeInBytes, long oldestMs) {
    static final Extent NONE = new Extent(0, Long.MAX_VALUE);

    Extent plus(Extent other) {
      return new Extent(sizeInBytes + other.sizeInBytes, Math.min(oldestMs, other.oldestMs));
    }
  }

  /** The chunks of an object that the point needs. */
  private record Needed(long entry, String object, List<Chunk> chunks) {}

  private PointContent(
      BackupArchive archive, BackupThreads threads, BackupEntry point, ClusterSnapshot snapshot) {
    this.archive = archive;
    this.threads = threads;
    this.point = point;
    this.snapshot = snapshot;
    for (SavedTopic topic : snapshot.topics()) {
      for (int number = 0; number < topic.partitions().size(); number++) {
        Range range = topic.partitions().get(number);
        partitions.put(
            range.copy(), new SavedPartition(new TopicPartition(topic.name(), number), range));
      }
    }
  }

  /** Reads the snapshot of a point. */
  public static PointContent of(BackupArchive archive, BackupThreads threads, BackupEntry point) {
    try {
      return new PointContent(archive, threads, point, archive.snapshotOf(point));
    } catch (DamagedObject e) {
      throw (DamagedPoint)
          new DamagedPoint(
                  point,
                  point.number(),
                  e.getMessage() + ". It has the point's topics, offsets and ACLs")
              .initCause(e);
    }
  }

  /** The same with only these topics; with all, if there are none. */
  public PointContent only(Set<String> topics) {
    return topics.isEmpty()
        ? this
        : new PointContent(
            archive,
            threads,
            point,
            snapshot.with(
                snapshot.topics().stream().filter(one -> topics.contains(one.name())).toList()));
  }

  public BackupEntry point() {
    return point;
  }

  public ClusterSnapshot snapshot() {
    return snapshot;
  }

  Collection<SavedPartition> partitions() {
    return partitions.values();
  }

  /** Checks that the entries list all offsets, and sums them up by topic. Reads no batches. */
  public Map<String, Extent> survey() {
    Map<String, Extent> extents = new HashMap<>();
    new Chain()
        .objects()
        .forEach(needed ->
            needed
                .chunks()
                .forEach(chunk ->
                    extents.merge(
                        partitionOf(chunk).name().topic(),
                        new Extent(chunk.sizeInBytes(), chunk.oldestMs()),
                        Extent::plus)));
    return extents;
  }

  /**
   * Reads and checks everything that a restore would.
   *
   * @param progress is told of further bytes
   */
  public void verify(LongConsumer progress) {
    read((partition, chunk) -> true, batches -> {})
        .forEachRemaining(
            pieces -> pieces.forEach(piece -> progress.accept(piece.chunk().sizeInBytes())));
  }

  /**
   * The wanted chunks of one object after the other.
   *
   * @param prepare may change verified batches, on another thread
   */
  Iterator<List<Piece>> read(
      BiPredicate<SavedPartition, Chunk> isWanted, Consumer<ByteBuffer> prepare) {
    Iterator<Needed> wanted =
        new Chain()
            .objects()
            .map(all ->
                new Needed(
                    all.entry(),
                    all.object(),
                    all.chunks().stream()
                        .filter(chunk -> isWanted.test(partitionOf(chunk), chunk))
                        .toList()))
            .filter(some -> !some.chunks().isEmpty())
            .iterator();
    return threads.ahead(
        wanted,
        OBJECTS_AHEAD,
        needed -> {
          List<Piece> pieces = read(needed);
          pieces.forEach(piece -> prepare.accept(piece.batches()));
          return pieces;
        });
  }

  private List<Piece> read(Needed needed) {
    int from = needed.chunks().getFirst().position();
    int to = needed.chunks().getLast().position() + needed.chunks().getLast().sizeInBytes();
    ByteBuffer bytes;
    try {
      bytes = archive.read(needed.object(), from, to - from);
    } catch (DamagedObject e) {
      throw damage(needed.entry(), CompletionCause.messageOf(e), needed.chunks());
    }
    List<Piece> pieces =
        needed.chunks().stream()
            .map(chunk ->
                new Piece(
                    partitionOf(chunk),
                    chunk,
                    bytes.slice(chunk.position() - from, chunk.sizeInBytes())))
            .toList();
    List<Chunk> altered =
        pieces.stream()
            .filter(piece -> Chunk.crcOf(piece.batches()) != piece.chunk().crc())
            .map(Piece::chunk)
            .toList();
    if (!altered.isEmpty()) {
      throw damage(needed.entry(), needed.object() + " has a wrong checksum", altered);
    }
    return pieces;
  }

  private SavedPartition partitionOf(Chunk chunk) {
    return Objects.requireNonNull(partitions.get(chunk.copy()));
  }

  private DamagedPoint damage(long entry, String what, List<Chunk> chunks) {
    return damageTo(
        entry,
        what,
        chunks.stream()
            .map(chunk -> offsets(partitionOf(chunk), chunk.fromOffset(), chunk.nextOffset()))
            .toList());
  }

  private DamagedPoint damageTo(long entry, String what, List<String> affected) {
    String more =
        affected.size() > NAMES_MAX ? ", and %s more".formatted(affected.size() - NAMES_MAX) : "";
    return new DamagedPoint(
        point,
        entry,
        affected.stream()
            .limit(NAMES_MAX)
            .collect(Collectors.joining(", ", what + ". Affected: ", more)));
  }

  private static String offsets(SavedPartition partition, long from, long to) {
    return "%s (offsets %s)".formatted(partition.name(), new OffsetRange(from, to));
  }

  /** One pass over the entries up to the point. Each partition's chunks must leave no gap. */
  private final class Chain {
    private final Map<Long, Long> reached = new HashMap<>();
    private final Generation generation = archive.generation(point.generation());
    private final NavigableSet<Long> damaged = new TreeSet<>();
    private final List<String> gaps = new ArrayList<>();

    private record Read(long number, Optional<BackupEntry> entry) {}

    Stream<Needed> objects() {
      Iterator<Read> entries =
          threads.ahead(
              LongStream.rangeClosed(1, point.number()).iterator(),
              ENTRIES_AHEAD,
              number -> new Read(number, generation.intactEntry(number)));
      return StreamSupport.stream(
              Spliterators.spliteratorUnknownSize(entries, Spliterator.ORDERED),
              /* parallel= */ false)
          .flatMap(read -> follow(read).stream());
    }

    private List<Needed> follow(Read read) {
      List<Needed> all = new ArrayList<>();
      for (DataObject object : read.entry().map(BackupEntry::objects).orElse(List.of())) {
        all.add(
            new Needed(
                read.number(),
                BackupArchive.nameOf(point.generation(), object.name()),
                object.chunks().stream().filter(this::follow).toList()));
      }
      if (read.number() == point.number()) {
        partitions.values().forEach(one -> requireReached(one, one.range().endOffset()));
      }
      if (read.entry().isEmpty()) {
        damaged.add(read.number());
      }
      if (!gaps.isEmpty()) {
        long suspect = damaged.isEmpty() ? read.number() : damaged.last();
        throw damageTo(
            suspect,
            BackupArchive.nameOf(point.generation(), suspect)
                + " is missing, incomplete or altered",
            gaps);
      }
      return all;
    }

    /** Returns whether the point needs the chunk. */
    private boolean follow(Chunk chunk) {
      SavedPartition partition = partitions.get(chunk.copy());
      if (partition == null || chunk.nextOffset() <= partition.range().startOffset()) {
        return false;
      }
      requireReached(partition, chunk.fromOffset());
      reached.put(chunk.copy(), chunk.nextOffset());
      return true;
    }

    private void requireReached(SavedPartition partition, long offset) {
      long end = reached.getOrDefault(partition.range().copy(), partition.range().startOffset());
      if (end < offset) {
        gaps.add(offsets(partition, end, offset));
      }
    }
  }
}
