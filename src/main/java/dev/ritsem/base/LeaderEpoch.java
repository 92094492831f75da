package dev.ritsem.base;

/**
 * The leader epoch of a partition, which increases with each change of the leader. Batches contain
 * the epoch in which they were appended; requests with an old epoch are rejected.
 */
public record LeaderEpoch(int value) implements Comparable<LeaderEpoch> {
  /** The value for an unknown epoch, in requests of old clients and for empty logs. */
  public static final LeaderEpoch NONE = new LeaderEpoch(-1);

  /** The epoch of a new partition's first leader. */
  public static final LeaderEpoch FIRST = new LeaderEpoch(0);

  public LeaderEpoch {
    if (value < -1) {
      throw new IllegalArgumentException("leader epoch " + value + " is below -1");
    }
  }

  public LeaderEpoch next() {
    return new LeaderEpoch(Math.addExact(value, 1));
  }

  public boolean isOlderThan(LeaderEpoch other) {
    return value < other.value;
  }

  @Override
  public int compareTo(LeaderEpoch other) {
    return Integer.compare(value, other.value);
  }

  @Override
  public String toString() {
    return Integer.toString(value);
  }
}
