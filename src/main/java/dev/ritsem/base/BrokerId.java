package dev.ritsem.base;

/** The id of a broker ({@code node.id}), unique in the cluster and not negative. */
public record BrokerId(int value) implements Comparable<BrokerId> {
  public BrokerId {
    if (value < 0) {
      throw new IllegalArgumentException("broker id " + value + " is negative");
    }
  }

  @Override
  public int compareTo(BrokerId other) {
    return Integer.compare(value, other.value);
  }

  @Override
  public String toString() {
    return Integer.toString(value);
  }
}
