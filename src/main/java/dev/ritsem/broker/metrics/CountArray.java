package dev.ritsem.broker.metrics;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;

/**
 * Counters that one thread writes and any thread reads. An addition costs the same as in an array
 * of longs: no lock, no atomic operation.
 */
public final class CountArray {
  private static final VarHandle ELEMENT = MethodHandles.arrayElementVarHandle(long[].class);

  private final long[] counts;

  public CountArray(int length) {
    counts = new long[length];
  }

  public int length() {
    return counts.length;
  }

  /** Called by the writer only. */
  public void add(int index, long events) {
    // Opaque: readers see whole values, soon.
    ELEMENT.setOpaque(counts, index, counts[index] + events);
  }

  public long get(int index) {
    return (long) ELEMENT.getOpaque(counts, index);
  }
}
