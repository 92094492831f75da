package dev.ritsem.base;

/**
 * A time-limited permission to serve the partitions that this node leads. After a pause or a
 * network partition the lease has expired, so the node serves nothing before it learns about new
 * leaders. Thread-safe and fast, because it is checked for each append and read.
 */
@FunctionalInterface
public interface LeadershipLease {
  /** The lease of a single node, where no other broker can become leader. */
  LeadershipLease ALWAYS = () -> true;

  /** Whether the lease is valid now. */
  boolean held();

  /** Registers a listener that is called soon after each expiry. */
  default void onLapse(Runnable listener) {}
}
