package dev.ritsem.client.internal.group;

/**
 * The delivered and uncommitted records of one partition, in order. Records can be done in any
 * order; the committable offset follows the longest run of done records, so that a crash skips
 * none.
 *
 * <p>A ring buffer: {@code offsets[head]} is the oldest record that is not done.
 */
final class CommitWindow {
  private static final int CAPACITY_FIRST = 64;

  /** Nothing was done yet. */
  static final long NOTHING = -1L;

  // Empty until the first record: an HTTP consumer has a window for each partition, but uses none.
  private long[] offsets = {};
  private boolean[] done = {};
  private int head;
  private int size;
  private long committable = NOTHING;

  /** How many of the ring are done. */
  private int doneWaiting;

  /**
   * Adds a delivered record.
   *
   * @param offset higher than all before
   */
  void delivered(long offset) {
    if (size > 0 && offset <= at(size - 1)) {
      throw new IllegalStateException(
          "offset %s was delivered after %s".formatted(offset, at(size - 1)));
    }
    if (size == offsets.length) {
      grow();
    }
    int slot = slot(size);
    offsets[slot] = offset;
    done[slot] = false;
    size++;
  }

  /** Marks one record as done. */
  void done(long offset) {
    int index = indexOf(offset);
    if (index >= 0) {
      markDone(slot(index));
      advance();
    }
  }

  /** Marks a record and all earlier ones as done. */
  void doneUpTo(long offset) {
    for (int index = 0; index < size && at(index) <= offset; index++) {
      markDone(slot(index));
    }
    advance();
  }

  /** Removes records from this offset on that were delivered and never processed. */
  void takenBack(long fromOffset) {
    while (size > 0 && at(size - 1) >= fromOffset) {
      if (done[slot(size - 1)]) {
        throw new IllegalStateException("offset %s was already processed".formatted(at(size - 1)));
      }
      size--;
    }
  }

  private void markDone(int slot) {
    if (!done[slot]) {
      done[slot] = true;
      doneWaiting++;
    }
  }

  private void advance() {
    while (size > 0 && done[head]) {
      committable = offsets[head] + 1;
      head = slot(1);
      size--;
      doneWaiting--;
    }
  }

  /** The offset after the last record of the done run; {@link #NOTHING} before the first. */
  long committable() {
    return committable;
  }

  /** The number of records from the first one on that is not done. */
  int outstanding() {
    return size;
  }

  /** The first record that is not done. */
  long firstOutstanding() {
    if (size == 0) {
      throw new IllegalStateException("no offset is outstanding");
    }
    return offsets[head];
  }

  /** Whether a done record waits for an earlier one. */
  boolean isBlocked() {
    return doneWaiting > 0;
  }

  private int indexOf(long offset) {
    int low = 0;
    int high = size - 1;
    while (low <= high) {
      int middle = (low + high) >>> 1;
      long found = at(middle);
      if (found == offset) {
        return middle;
      }
      if (found < offset) {
        low = middle + 1;
      } else {
        high = middle - 1;
      }
    }
    return -1;
  }

  private long at(int index) {
    return offsets[slot(index)];
  }

  private int slot(int index) {
    int slot = head + index;
    return slot < offsets.length ? slot : slot - offsets.length;
  }

  private void grow() {
    long[] moreOffsets = new long[Math.max(CAPACITY_FIRST, offsets.length * 2)];
    boolean[] moreDone = new boolean[moreOffsets.length];
    for (int index = 0; index < size; index++) {
      moreOffsets[index] = at(index);
      moreDone[index] = done[slot(index)];
    }
    offsets = moreOffsets;
    done = moreDone;
    head = 0;
  }
}
