package dev.ritsem.broker.log.digest;

import org.jspecify.annotations.Nullable;

/**
 * The keys that a digest covers: those whose salted hashes lie in a range.
 *
 * @param salt random for each comparison, so that no producer can choose keys or values whose
 *     hashes collide or cancel each other out
 * @param from the first hash
 * @param to the first hash beyond the range
 */
public record KeyHashRange(long salt, long from, long to) {
  /** All hashes are below this one. */
  public static final long END = 1L << 62;

  public KeyHashRange {
    if (from < 0 || from >= to || to > END) {
      throw new IllegalArgumentException("invalid range of key hashes: " + from + " to " + to);
    }
  }

  /** All keys. */
  public static KeyHashRange all(long salt) {
    return new KeyHashRange(salt, 0, END);
  }

  /** The first part of this range. */
  public KeyHashRange endingAt(long hash) {
    return new KeyHashRange(salt, from, hash);
  }

  /** The range of the same width that follows; null if this one is the last. */
  public @Nullable KeyHashRange next() {
    return to == END ? null : new KeyHashRange(salt, to, to + Math.min(to - from, END - to));
  }

  boolean contains(long hash) {
    return from <= hash && hash < to;
  }
}
