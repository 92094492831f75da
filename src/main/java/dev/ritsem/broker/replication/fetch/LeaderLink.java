package dev.ritsem.broker.replication.fetch;

import dev.ritsem.base.TopicId;

/** The link to one leader's broker. Thread-safe. */
@FunctionalInterface
public interface LeaderLink {
  /**
   * Begins to follow a partition. Nothing is fetched before {@link FollowerFetchListener#linkUp}.
   * On the link's thread that is never called before this method returns; for callers on other
   * threads it may be.
   *
   * @param listener called on the link's thread, one call at a time
   */
  FollowedPartition follow(TopicId topicId, int partition, FollowerFetchListener listener);
}
