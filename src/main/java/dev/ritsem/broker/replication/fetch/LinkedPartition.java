package dev.ritsem.broker.replication.fetch;

import dev.ritsem.base.TopicId;
import org.jspecify.annotations.Nullable;

/** One partition that is followed through a {@link LeaderLinkCore}, whose thread changes it. */
final class LinkedPartition implements FollowedPartition {
  private final LeaderLinkCore link;
  private final TopicId topicId;
  private final int partition;
  private final FollowerFetchListener listener;
  private volatile boolean cancelled;

  /** The id of the newest fetch through the present connection; 0 before the first. */
  private long fetchId;

  /** The newest fetch through the present connection, not a confirmation; null before the first. */
  private @Nullable FollowerFetchRequest lastFetch;

  /** A fetch that a throttle holds back; null if there is none. */
  private @Nullable FollowerFetchRequest held;

  LinkedPartition(
      LeaderLinkCore link, TopicId topicId, int partition, FollowerFetchListener listener) {
    this.link = link;
    this.topicId = topicId;
    this.partition = partition;
    this.listener = listener;
  }

  @Override
  public void fetch(FollowerFetchRequest fetch) {
    if (!fetch.topicId().equals(topicId) || fetch.partition() != partition) {
      throw new IllegalArgumentException(fetch + " sent for " + topicId + ":" + partition);
    }
    link.fetch(this, fetch);
  }

  @Override
  public void cancel() {
    cancelled = true;
    link.cancel(this);
  }

  boolean isCancelled() {
    return cancelled;
  }

  TopicId topicId() {
    return topicId;
  }

  int partition() {
    return partition;
  }

  FollowerFetchListener listener() {
    return listener;
  }

  long fetchId() {
    return fetchId;
  }

  @Nullable FollowerFetchRequest lastFetch() {
    return lastFetch;
  }

  void fetches(long id, FollowerFetchRequest fetch) {
    fetchId = id;
    lastFetch = fetch;
  }

  @Nullable FollowerFetchRequest held() {
    return held;
  }

  void hold(@Nullable FollowerFetchRequest fetch) {
    held = fetch;
  }

  void forgetFetch() {
    held = null;
    fetchId = 0;
    lastFetch = null;
  }
}
