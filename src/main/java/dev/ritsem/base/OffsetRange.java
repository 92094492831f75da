package dev.ritsem.base;

/** The offsets of a partition from {@code from} up to, but not including, {@code to}. */
public record OffsetRange(long from, long to) {
  public OffsetRange {
    if (from < 0 || to < from) {
      throw new IllegalArgumentException("invalid offset range from %s to %s".formatted(from, to));
    }
  }

  /** The offsets from one on, of which the last is not known. */
  public static OffsetRange startingAt(long from) {
    return new OffsetRange(from, Long.MAX_VALUE);
  }

  public boolean isOpenEnded() {
    return to == Long.MAX_VALUE;
  }

  public long size() {
    return to - from;
  }

  public boolean contains(long offset) {
    return from <= offset && offset < to;
  }

  /** The first and the last offset, as operators read them: {@code 100-119}. */
  @Override
  public String toString() {
    if (isOpenEnded()) {
      return from + " and any later ones";
    }
    return size() <= 1 ? Long.toString(from) : from + "-" + (to - 1);
  }
}
