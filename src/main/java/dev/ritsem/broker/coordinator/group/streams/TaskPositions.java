package dev.ritsem.broker.coordinator.group.streams;

import dev.ritsem.base.limit.HashedCopy;
import dev.ritsem.base.limit.Shrinking;
import dev.ritsem.broker.coordinator.group.record.TaskId;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The last reports of members about their changelogs: how far they have restored each task. Not
 * logged: after the coordinator moves, members report again. Clients before Kafka 4.4 report
 * nothing.
 */
public final class TaskPositions {
  /** What clients report for a changelog of which they do not know the position. */
  private static final long UNKNOWN = Long.MAX_VALUE;

  private static final int POSITION_BYTES = 130;

  private final Map<String, Positions> byMember = Shrinking.map();

  private long heapBytes;

  /** The changelog positions of a member's tasks, and their ends. */
  public record Positions(Map<TaskId, Long> offsets, Map<TaskId, Long> endOffsets) {
    public static final Positions NONE = new Positions(Map.of(), Map.of());

    private long heapBytes() {
      return Stream.concat(offsets.keySet().stream(), endOffsets.keySet().stream())
          .mapToLong(
              task -> POSITION_BYTES + (long) Character.BYTES * task.subtopologyId().length())
          .sum();
    }
  }

  /** Notes a report; null fields are unchanged. */
  void report(
      String memberId,
      @Nullable Map<TaskId, Long> offsets,
      @Nullable Map<TaskId, Long> endOffsets) {
    if (offsets != null || endOffsets != null) {
      Positions now = merged(memberId, offsets, endOffsets);
      forget(memberId);
      byMember.put(memberId, now);
      heapBytes += now.heapBytes();
    }
  }

  private Positions merged(
      String memberId,
      @Nullable Map<TaskId, Long> offsets,
      @Nullable Map<TaskId, Long> endOffsets) {
    Positions before = of(memberId);
    return new Positions(
        Objects.requireNonNullElse(offsets, before.offsets()),
        Objects.requireNonNullElse(endOffsets, before.endOffsets()));
  }

  /** How much a report adds to {@link #heapBytes}. */
  long growthBy(
      String memberId,
      @Nullable Map<TaskId, Long> offsets,
      @Nullable Map<TaskId, Long> endOffsets) {
    return offsets == null && endOffsets == null
        ? 0
        : merged(memberId, offsets, endOffsets).heapBytes() - of(memberId).heapBytes();
  }

  long heapBytes() {
    return heapBytes;
  }

  Map<String, Positions> all() {
    return HashedCopy.of(byMember);
  }

  Positions of(String memberId) {
    return byMember.getOrDefault(memberId, Positions.NONE);
  }

  /** Whether the member reports positions, so that the end of a restoration will be known. */
  boolean isReportedBy(String memberId) {
    return byMember.containsKey(memberId);
  }

  /**
   * Whether the member has restored a task up to this lag, in records. A client never learns the
   * end of an empty changelog, so a position without an end counts as restored.
   */
  boolean isRestored(String memberId, TaskId task, long lagMax) {
    Positions positions = of(memberId);
    Long offset = positions.offsets().get(task);
    Long end = positions.endOffsets().get(task);
    return offset != null
        && offset != UNKNOWN
        && (end == null || end == UNKNOWN || end - offset <= lagMax);
  }

  /** Forgets the reports of all other members. */
  void retain(Predicate<String> isMember) {
    List.copyOf(byMember.keySet()).stream().filter(isMember.negate()).forEach(this::forget);
  }

  void forget(String memberId) {
    heapBytes -= of(memberId).heapBytes();
    byMember.remove(memberId);
  }
}
