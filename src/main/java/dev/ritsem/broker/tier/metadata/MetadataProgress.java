package dev.ritsem.broker.tier.metadata;

import dev.ritsem.base.TopicId;
import dev.ritsem.base.limit.OperationLimit;
import dev.ritsem.broker.log.read.RemoteLog;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicIdPartition;
import org.jspecify.annotations.Nullable;

/**
 * Up to which offsets the metadata topic was read, and for which user partitions. Pure;
 * thread-safe.
 *
 * <p>User partitions can be assigned when the records about them were passed long ago. So a
 * partition of the topic has up to two cursors: one at its end, and one that begins again for the
 * new user partitions. When the second has caught up, they become one. User partitions that are
 * assigned meanwhile wait for the next pass, so that each pass ends.
 */
final class MetadataProgress {
  /** The state of partitions that are read for the first time. */
  static final String READING = "is being read from the beginning";

  private static final long UNKNOWN = -1;

  /** The cursors that are in one phase are in the same requests. */
  enum Phase {
    /** At the end; waits for new records. */
    CURRENT,
    /** Reads what is there already. */
    BEHIND
  }

  /** A place in a partition of the topic. Guarded by the progress; others compare its identity. */
  static final class Cursor {
    private final int partition;
    private final Map<TopicIdPartition, TrackedPartition> members = new HashMap<>();

    private long next = UNKNOWN;

    /** The end of the partition after the last member was assigned. */
    private long end = UNKNOWN;

    private int lastEpoch = -1;
    private int failures;
    private long notBeforeNanos;
    private @Nullable String problem;

    private Cursor(int partition) {
      this.partition = partition;
    }

    private long segmentCount() {
      return members.values().stream().mapToLong(member -> member.segments().size()).sum();
    }
  }

  /**
   * Where a cursor is at the moment.
   *
   * @param next offset to read from; -1 if the start and end of the partition are not known
   * @param lastEpoch leader epoch of the record before; -1 if there is none
   * @param failures since the last success
   * @param notBeforeNanos earliest time of the next request, if it has failed
   */
  record Position(
      Cursor cursor, int partition, long next, int lastEpoch, int failures, long notBeforeNanos) {
    boolean isKnown() {
      return next >= 0;
    }
  }

  private final Map<TopicIdPartition, TrackedPartition> tracked = new HashMap<>();
  private final Map<Phase, Map<Integer, Cursor>> phases = new EnumMap<>(Phase.class);

  /** By partition, the cursors that begin when the one that is behind has ended. */
  private final Map<Integer, Cursor> queued = new HashMap<>();

  /** Those with writes that wait for being read. */
  private final Set<TrackedPartition> writing = new HashSet<>();

  /** Null before the topic exists. */
  private @Nullable TopicId topic;

  private int partitions;

  private final long segmentsBehindMax;

  MetadataProgress() {
    this(OperationLimit.REMOTE_HISTORY.bytes() / RemoteLog.SEGMENT_HEAP_BYTES);
  }

  /**
   * @param segmentsBehindMax with more, the cursors that are behind take turns
   */
  MetadataProgress(long segmentsBehindMax) {
    this.segmentsBehindMax = segmentsBehindMax;
    for (Phase phase : Phase.values()) {
      phases.put(phase, new TreeMap<>());
    }
  }

  private Map<Integer, Cursor> phase(Phase phase) {
    return phases.getOrDefault(phase, Map.of());
  }

  /**
   * Sets which topic is read. Another one than before is read from its beginning.
   *
   * @return whether the topic replaces another one, whose records are lost
   */
  synchronized boolean setTopic(TopicId id, int count) {
    if (id.equals(topic) && count == partitions) {
      return false;
    }
    boolean replaced = topic != null && !id.equals(topic);
    topic = id;
    partitions = count;
    phases.values().forEach(Map::clear);
    queued.clear();
    tracked.values().forEach(TrackedPartition::restart);
    place(tracked.values());
    return replaced;
  }

  /** Adds user partitions that this node has to know. */
  synchronized void assign(Collection<TopicIdPartition> ids) {
    List<TrackedPartition> added = new ArrayList<>();
    for (TopicIdPartition id : ids) {
      if (!tracked.containsKey(id)) {
        TrackedPartition partition = new TrackedPartition(id);
        tracked.put(id, partition);
        added.add(partition);
      }
    }
    place(added);
  }

  private void place(Collection<TrackedPartition> added) {
    if (partitions == 0) {
      return;
    }
    Map<Integer, List<TrackedPartition>> byPartition = new TreeMap<>();
    for (TrackedPartition one : added) {
      byPartition
          .computeIfAbsent(
              MetadataTopic.partitionOf(one.id(), partitions), first -> new ArrayList<>())
          .add(one);
    }
    byPartition.forEach(this::begin);
  }

  /** Starts at the beginning, as soon as no other cursor of the partition is behind. */
  private void begin(int partition, Collection<TrackedPartition> members) {
    Cursor cursor = queued.computeIfAbsent(partition, Cursor::new);
    members.forEach(member -> cursor.members.put(member.id(), member));
    beginQueued(partition);
  }

  private void beginQueued(int partition) {
    phase(Phase.BEHIND).computeIfAbsent(partition, queued::remove);
  }

  /** Null before the topic exists. */
  private @Nullable Cursor cursorOf(TopicIdPartition id) {
    if (partitions == 0) {
      return null;
    }
    int partition = MetadataTopic.partitionOf(id, partitions);
    return Stream.of(phase(Phase.CURRENT), phase(Phase.BEHIND), queued)
        .map(cursors -> cursors.get(partition))
        .filter(cursor -> cursor != null && cursor.members.containsKey(id))
        .findFirst()
        .orElse(null);
  }

  /**
   * Removes user partitions.
   *
   * @return writes that no longer have to wait
   */
  synchronized List<CompletableFuture<Void>> stop(Collection<TopicIdPartition> ids) {
    List<CompletableFuture<Void>> left = new ArrayList<>();
    for (TopicIdPartition id : ids) {
      TrackedPartition stopped = tracked.remove(id);
      if (stopped != null) {
        left.addAll(stopped.stop());
        writing.remove(stopped);
        leave(id);
      }
    }
    return left;
  }

  /**
   * Reads the segments of a user partition again, if it is assigned.
   *
   * @return as {@link #stop}
   */
  synchronized List<CompletableFuture<Void>> restart(TopicIdPartition id) {
    if (!tracked.containsKey(id)) {
      return List.of();
    }
    List<CompletableFuture<Void>> left = stop(List.of(id));
    assign(List.of(id));
    return left;
  }

  private void leave(TopicIdPartition id) {
    Cursor cursor = cursorOf(id);
    if (cursor != null && cursor.members.remove(id) != null && cursor.members.isEmpty()) {
      phases.values().forEach(phase -> phase.remove(cursor.partition, cursor));
      queued.remove(cursor.partition, cursor);
      beginQueued(cursor.partition);
    }
  }

  /** The cursors of a phase that may be read now. */
  synchronized List<Position> positions(Phase phase) {
    Cursor only = phase == Phase.BEHIND ? aloneBehind() : null;
    return phase(phase).values().stream()
        .filter(one -> only == null || one.equals(only) || one.failures > 0)
        .map(one ->
            new Position(
                one, one.partition, one.next, one.lastEpoch, one.failures, one.notBeforeNanos))
        .toList();
  }

  /**
   * The cursor for which the others wait; null if none. Each partition of the topic may once have
   * had as many segments as fit into the node, so they must not all pass that time at once.
   */
  private @Nullable Cursor aloneBehind() {
    Collection<Cursor> behind = phase(Phase.BEHIND).values();
    if (behind.stream().mapToLong(Cursor::segmentCount).sum() <= segmentsBehindMax) {
      return null;
    }
    return behind.stream()
        .filter(one -> one.failures == 0)
        .max(Comparator.comparingLong(Cursor::segmentCount))
        .orElse(null);
  }

  private @Nullable Phase phaseOf(Cursor cursor) {
    for (Phase phase : Phase.values()) {
      if (cursor.equals(phase(phase).get(cursor.partition))) {
        return phase;
      }
    }
    return null;
  }

  /** Notes where a partition starts and ends. */
  synchronized void located(Cursor cursor, long start, long end) {
    if (phaseOf(cursor) == Phase.BEHIND) {
      cursor.next = start;
      cursor.end = end;
      succeeded(cursor);
      catchUp(cursor);
    }
  }

  /**
   * Applies the records of a batch.
   *
   * @param from the offset for which they were requested; ignored if the cursor is elsewhere by now
   * @param next the offset after the batch
   * @return writes that are visible now
   */
  synchronized List<CompletableFuture<Void>> read(
      Cursor cursor, long from, List<OffsetMetadata> records, long next, int epoch) {
    Phase phase = phaseOf(cursor);
    if (phase == null || cursor.next != from) {
      return List.of();
    }
    for (OffsetMetadata one : records) {
      TrackedPartition member = cursor.members.get(one.metadata().topicIdPartition());
      if (member != null) {
        member.apply(one);
      }
    }
    List<CompletableFuture<Void>> visible = new ArrayList<>();
    for (TrackedPartition writer : writing) {
      if (cursor.members.containsKey(writer.id())) {
        visible.addAll(writer.readTo(next));
      }
    }
    writing.removeIf(writer -> !writer.hasWrites());
    cursor.next = next;
    cursor.lastEpoch = epoch;
    if (phase == Phase.BEHIND) {
      catchUp(cursor);
    }
    return List.copyOf(visible);
  }

  /** Moves a cursor to the others at the end of their partitions, if it has come so far. */
  private void catchUp(Cursor cursor) {
    Cursor current = phase(Phase.CURRENT).get(cursor.partition);
    if (cursor.next < cursor.end || (current != null && cursor.next < current.next)) {
      return;
    }
    phase(Phase.BEHIND).remove(cursor.partition);
    beginQueued(cursor.partition);
    for (TrackedPartition member : cursor.members.values()) {
      member.passed(cursor.next);
      member.markReady();
    }
    if (current == null) {
      phase(Phase.CURRENT).put(cursor.partition, cursor);
    } else {
      current.members.putAll(cursor.members);
    }
  }

  /** Notes that a request succeeded for a cursor. */
  synchronized void succeeded(Cursor cursor) {
    cursor.failures = 0;
    cursor.problem = null;
  }

  /**
   * Notes that a cursor cannot be read.
   *
   * @param problem completes "a partition of the topic"
   */
  synchronized void failed(Cursor cursor, String problem, long notBeforeNanos) {
    cursor.failures++;
    cursor.problem = problem;
    cursor.notBeforeNanos = notBeforeNanos;
  }

  /** Begins again for the members of a cursor whose records are gone, or were replaced. */
  synchronized void restart(Cursor cursor, String problem, long notBeforeNanos) {
    Phase phase = phaseOf(cursor);
    if (phase != null) {
      phase(phase).remove(cursor.partition);
      cursor.members.values().forEach(TrackedPartition::restart);
      Cursor behind = phase(Phase.BEHIND).remove(cursor.partition);
      if (behind != null) {
        behind.members.values().forEach(member -> member.passed(behind.next));
        cursor.members.putAll(behind.members);
      }
      begin(cursor.partition, cursor.members.values());
      Cursor begun = phase(Phase.BEHIND).get(cursor.partition);
      if (begun != null) {
        begun.failures = cursor.failures;
        failed(begun, problem, notBeforeNanos);
      }
    }
  }

  /** Completes when a record was applied; at once if this node does not need the partition. */
  synchronized CompletableFuture<Void> whenRead(TopicIdPartition id, long offset) {
    TrackedPartition partition = tracked.get(id);
    if (partition == null) {
      return CompletableFuture.completedFuture(null);
    }
    Cursor cursor = cursorOf(id);
    if (cursor != null) {
      partition.passed(cursor.next);
    }
    writing.add(partition);
    return partition.whenRead(offset);
  }

  /** The segments of a partition that is ready. */
  synchronized Optional<PartitionSegments> segments(TopicIdPartition id) {
    return Optional.ofNullable(tracked.get(id))
        .filter(TrackedPartition::isReady)
        .map(TrackedPartition::segments);
  }

  /** See {@link SegmentHistory#segmentCount}. */
  synchronized int segmentCount(TopicIdPartition id) {
    TrackedPartition partition = tracked.get(id);
    return partition == null ? 0 : partition.segments().size();
  }

  synchronized boolean isTracked(TopicIdPartition id) {
    return tracked.containsKey(id);
  }

  synchronized boolean isEmpty() {
    return tracked.isEmpty();
  }

  /**
   * What a user partition waits for.
   *
   * @return empty if it waits for nothing, or for the topic
   */
  synchronized Optional<String> waitsFor(TopicIdPartition id) {
    for (Phase phase : Phase.values()) {
      for (Cursor cursor : phase(phase).values()) {
        Cursor after = phase == Phase.BEHIND ? queued.get(cursor.partition) : null;
        if (cursor.members.containsKey(id) || (after != null && after.members.containsKey(id))) {
          String problem = problem(phase, cursor);
          return problem == null
              ? Optional.empty()
              : Optional.of(
                  "partition %s-%s %s%s"
                      .formatted(
                          MetadataTopic.NAME,
                          cursor.partition,
                          problem,
                          cursor.end < 0 || cursor.next >= cursor.end
                              ? ""
                              : ": offset %s of %s".formatted(cursor.next, cursor.end)));
        }
      }
    }
    return Optional.empty();
  }

  private static @Nullable String problem(Phase phase, Cursor cursor) {
    return cursor.problem == null && phase == Phase.BEHIND ? READING : cursor.problem;
  }

  /** What the partitions of the topic wait for, with their numbers. */
  synchronized Map<String, List<Integer>> problems() {
    Map<String, List<Integer>> problems = new TreeMap<>();
    for (Phase phase : Phase.values()) {
      for (Cursor cursor : phase(phase).values()) {
        String problem = problem(phase, cursor);
        if (problem != null) {
          problems.computeIfAbsent(problem, first -> new ArrayList<>()).add(cursor.partition);
        }
      }
    }
    return problems;
  }
}
