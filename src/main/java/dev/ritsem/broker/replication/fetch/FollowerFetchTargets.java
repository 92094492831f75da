package dev.ritsem.broker.replication.fetch;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.TopicId;
import org.jspecify.annotations.Nullable;

/** The partitions of this broker that others may fetch from. Thread-safe; takes no lock. */
@FunctionalInterface
public interface FollowerFetchTargets {
  /** The memory that a pending fetch request takes. */
  int FETCH_BYTES = 512;

  /** The partition's replica on this broker, or null if there is none. */
  @Nullable FollowerFetchTarget find(TopicId topicId, int partition);

  /**
   * Takes one of the places that all connections share for requests that their partition has not
   * accepted yet; false if there is none.
   */
  default boolean reserveUnconfirmed() {
    return true;
  }

  /** Gives a place of {@link #reserveUnconfirmed} back. */
  default void releaseUnconfirmed() {}

  /** Whether a connected follower is short of memory. Once a second, so it may take a lock. */
  default void memoryReported(BrokerId follower, boolean isShort) {}

  /** A connection of a follower has ended. May take a lock too. */
  default void disconnected(BrokerId follower) {}
}
