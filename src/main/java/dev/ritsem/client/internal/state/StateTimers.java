package dev.ritsem.client.internal.state;

import dev.ritsem.client.internal.store.StoreBuffer;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * An operator's timers during one batch: a priority queue that reads the committed timers a page at
 * a time.
 */
final class StateTimers {
  static final long NEVER = Long.MAX_VALUE;

  private static final int PAGE_SIZE = 64;
  private static final byte[] NO_VALUE = {};

  private final StateLayout layout;
  private final StoreBuffer buffer;

  /** The timers set in this batch, and the committed timers before {@link #unread}. */
  private final NavigableSet<byte[]> queue = new TreeSet<>(Arrays::compareUnsigned);

  /** The start of the next page; null after the last. */
  private byte @Nullable [] unread;

  /** No timer is earlier. */
  private long earliestMs;

  StateTimers(StateLayout layout, StoreBuffer buffer, long firstMs) {
    this.layout = layout;
    this.buffer = buffer;
    this.earliestMs = firstMs;
    this.unread = layout.timersFrom(firstMs);
  }

  void set(StateSlot slot, long atMs) {
    byte[] timer = layout.timer(atMs, slot);
    buffer.put(timer, NO_VALUE);
    queue.add(timer);
    earliestMs = Math.min(earliestMs, atMs);
  }

  void cancel(StateSlot slot, long atMs) {
    byte[] timer = layout.timer(atMs, slot);
    buffer.delete(timer);
    queue.remove(timer);
  }

  /** The time that {@link #move} last gave a slot, or {@link #NEVER}. */
  long deadlineMs(StateSlot slot) {
    byte[] stored = buffer.get(layout.deadline(slot));
    return stored == null ? NEVER : ByteBuffer.wrap(stored).getLong();
  }

  /**
   * Replaces the timer of a slot whose time does not follow from its window. {@link #NEVER} cancels
   * the timer.
   */
  void move(StateSlot slot, long atMs) {
    long beforeMs = deadlineMs(slot);
    if (beforeMs != NEVER) {
      cancel(slot, beforeMs);
      buffer.delete(layout.deadline(slot));
    }
    if (atMs != NEVER) {
      set(slot, atMs);
      buffer.put(layout.deadline(slot), ByteBuffer.allocate(Long.BYTES).putLong(atMs).array());
    }
  }

  boolean isDue(long timeMs) {
    return earliestMs <= timeMs && firstMs() <= timeMs;
  }

  /** The time of the first timer, or {@link #NEVER}. */
  long firstMs() {
    while (unread != null
        && (queue.isEmpty() || Arrays.compareUnsigned(queue.first(), unread) >= 0)) {
      List<byte[]> page = buffer.committed().keys(unread, layout.timersFrom(NEVER), PAGE_SIZE + 1);
      page.stream().limit(PAGE_SIZE).filter(timer -> !buffer.isChanged(timer)).forEach(queue::add);
      unread = page.size() > PAGE_SIZE ? page.get(PAGE_SIZE) : null;
    }
    earliestMs = queue.isEmpty() ? NEVER : layout.fields(queue.first()).getLong();
    return earliestMs;
  }

  /** Removes the timer that {@link #firstMs} has just found. */
  StateSlot removeFirst() {
    ByteBuffer fields = layout.fields(queue.first());
    long atMs = fields.getLong();
    StateSlot slot = StateSlot.read(fields);
    cancel(slot, atMs);
    return slot;
  }
}
