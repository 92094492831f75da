package dev.ritsem.wire.schema;

import dev.ritsem.base.limit.HeapGuard;
import dev.ritsem.base.limit.PeakMemory;

/**
 * The memory of a record's value while it is parsed. Each value has a limit, but several pools of
 * threads parse values at once, so large ones are also charged to the {@linkplain
 * PeakMemory#guarded operation} of their thread.
 */
public final class ValueMemory {
  /** What a token of JSON takes in a tree, at most. */
  static final int TOKEN_BYTES = 125;

  /** Charges grow in such steps, which spares the budget's lock. */
  private static final long STEP_BYTES = 256 << 10;

  private ValueMemory() {}

  /**
   * To be called before a value, or a further part of it, is built.
   *
   * @param bytes of the whole value so far
   * @throws PeakMemory.NoMemoryNow if other operations hold too much
   */
  static void hold(long bytes) {
    if (bytes > PeakMemory.ORDINARY_BYTES_MAX) {
      HeapGuard.currentMemory()
          .hold(PeakMemory.Buffer.VALUE, (bytes / STEP_BYTES + 1) * STEP_BYTES);
    }
  }

  /** The most that the tree of a value in JSON takes, besides its texts. Does not parse it. */
  public static long ofTree(String json) {
    long tokens = 1;
    for (int i = 0; i < json.length(); i++) {
      tokens += "{}[],:".indexOf(json.charAt(i)) < 0 ? 0 : 1;
    }
    return TOKEN_BYTES * Math.min(tokens, UntrustedJson.VALUE_TOKENS_MAX);
  }
}
