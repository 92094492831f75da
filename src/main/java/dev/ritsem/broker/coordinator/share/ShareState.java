package dev.ritsem.broker.coordinator.share;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;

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

  /** Takes linear time, because each change only meets the batches that it overlaps. */
  private static List<StateBatch> merge(List<StateBatch> before, List<StateBatch> changes) {
    List<StateBatch> merged = new ArrayList<>();
    Deque<StateBatch> ahead = new ArrayDeque<>(before);
    for (StateBatch change :
        changes.stream().sorted(Comparator.comparingLong(StateBatch::firstOffset)).toList()) {
      while (!ahead.isEmpty() && ahead.element().lastOffset() < change.firstOffset()) {
        add(merged, ahead.remove());
      }
      List<StateBatch> overlapped = new ArrayList<>();
      while (!ahead.isEmpty() && ahead.element().firstOffset() <= change.lastOffset()) {
        overlapped.add(ahead.remove());
      }
      List<StateBatch> changed = overlay(overlapped, change);
      Collections.reverse(changed);
      changed.forEach(ahead::addFirst);
    }
    ahead.forEach(batch -> add(merged, batch));
    return merged;
  }

  /** Puts one change over the batches that it overlaps. */
  private static List<StateBatch> overlay(List<StateBatch> before, StateBatch change) {
    List<StateBatch> result = new ArrayList<>(before.size() + 2);
    long next = change.firstOffset();
    for (StateBatch old : before) {
      if (old.firstOffset() < next) {
        add(result, old.within(old.firstOffset(), next - 1));
      } else {
        next = addUpTo(result, change, next, old.firstOffset() - 1);
      }
      long end = Math.min(old.lastOffset(), change.lastOffset());
      add(result, (old.isReplacedBy(change) ? change : old).within(next, end));
      next = end + 1;
      if (old.lastOffset() > end) {
        add(result, old.within(end + 1, old.lastOffset()));
      }
    }
    addUpTo(result, change, next, change.lastOffset());
    return result;
  }

  private static long addUpTo(List<StateBatch> result, StateBatch change, long from, long last) {
    if (from > last) {
      return from;
    }
    add(result, change.within(from, last));
    return last + 1;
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
