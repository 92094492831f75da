package dev.ritsem.broker.coordinator.share;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;

/**
 * The stored state of a share partition. Immutable.
 *
 * @param stateEpoch rises when an administrator resets the partition; fences earlier writers
 * @param leaderEpoch the newest leader epoch that has read or written the state
 * @param startOffset all records below are final; {@link #NO_OFFSET} if not decided yet
 * @param deliveryCompleteCount final records from the start offset on; {@link #NO_COUNT} if unknown
 * @param batches from the start offset on, in order, without overlaps
 */
public record ShareState(
    int stateEpoch,
    int leaderEpoch,
    long startOffset,
    int deliveryCompleteCount,
    List<StateBatch> batches) {
  public static final long NO_OFFSET = -1;
  public static final int NO_COUNT = -1;

  /** The state of a share partition that no group has initialized. */
  public static final ShareState NONE = new ShareState(0, 0, NO_OFFSET, NO_COUNT, List.of());

  /** The delivery count of a record never falls. */
  private static final Comparator<StateBatch> LATEST_FIRST =
      Comparator.comparingInt(StateBatch::deliveryCount)
          .thenComparing(StateBatch::state)
          .reversed();

  public ShareState {
    batches = List.copyOf(batches);
  }

  /**
   * The state after a write. The start offset never falls. Where batches overlap, the higher
   * delivery count is valid, then the later state: so a repeated write changes nothing.
   */
  public ShareState after(int epoch, long newStart, int completeCount, List<StateBatch> changes) {
    long start = Math.max(startOffset, newStart);
    List<StateBatch> merged = changes.isEmpty() ? batches : merge(batches, changes);
    return new ShareState(
        stateEpoch, Math.max(leaderEpoch, epoch), start, completeCount, from(start, merged));
  }

  private static List<StateBatch> from(long start, List<StateBatch> batches) {
    List<StateBatch> kept = new ArrayList<>(batches.size());
    for (StateBatch batch : batches) {
      if (batch.lastOffset() >= start) {
        add(kept, batch.within(Math.max(start, batch.firstOffset()), batch.lastOffset()));
      }
    }
    return kept;
  }

  /** Passes over the offsets once, so it takes n log n steps however the batches overlap. */
  private static List<StateBatch> merge(List<StateBatch> before, List<StateBatch> changes) {
    List<StateBatch> all = new ArrayList<>(before);
    all.addAll(changes);
    all.sort(Comparator.comparingLong(StateBatch::firstOffset));
    List<StateBatch> merged = new ArrayList<>();
    Queue<StateBatch> begun = new PriorityQueue<>(LATEST_FIRST);
    long next = 0;
    for (StateBatch batch : all) {
      addLatest(merged, begun, next, batch.firstOffset() - 1);
      begun.add(batch);
      next = batch.firstOffset();
    }
    addLatest(merged, begun, next, Long.MAX_VALUE);
    return merged;
  }

  /** Adds the latest state of each offset in a range in which no further batch begins. */
  private static void addLatest(
      List<StateBatch> merged, Queue<StateBatch> begun, long first, long last) {
    long next = first;
    while (!begun.isEmpty()) {
      StateBatch latest = begun.element();
      add(merged, latest.within(next, Math.min(latest.lastOffset(), last)));
      if (latest.lastOffset() >= last) {
        return;
      }
      next = Math.max(next, begun.remove().lastOffset() + 1);
    }
  }

  private static void add(List<StateBatch> result, StateBatch next) {
    if (next.firstOffset() > next.lastOffset()) {
      return;
    }
    int newest = result.size() - 1;
    if (newest >= 0 && result.get(newest).continuesWith(next)) {
      result.set(newest, next.within(result.get(newest).firstOffset(), next.lastOffset()));
    } else {
      result.add(next);
    }
  }
}
