package dev.ritsem.broker.keyindex;

import java.io.IOException;

/** The sorted entries of a range of offsets, in a file or on the heap. */
interface SortedEntries {
  /** Hashes are uniform, so a few guesses get close. Keys with many records spoil further ones. */
  int INTERPOLATIONS_MAX = 8;

  long size();

  KeyEntry get(long index) throws IOException;

  /**
   * The number of entries up to and including a sequence number of a key. Bisection follows the
   * interpolations, so the cost is logarithmic however the keys are distributed.
   */
  default long countUpTo(KeyHash key, long sequence) throws IOException {
    KeyEntry bound = new KeyEntry(key, sequence, 0);
    long low = 0;
    long high = size();
    double lowHash = (double) Long.MIN_VALUE;
    double highHash = (double) Long.MAX_VALUE;
    for (int probes = 0; low < high; probes++) {
      double share =
          probes < INTERPOLATIONS_MAX && lowHash < highHash
              ? ((double) key.high() - lowHash) / (highHash - lowHash)
              : 0.5;
      long probe = Math.min(high - 1, low + (long) (share * (double) (high - low)));
      KeyEntry entry = get(probe);
      if (entry.compareTo(bound) <= 0) {
        low = probe + 1;
        lowHash = (double) entry.key().high();
      } else {
        high = probe;
        highHash = (double) entry.key().high();
      }
    }
    return low;
  }
}
