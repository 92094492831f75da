package dev.ritsem.broker.replication.fetch;

/** One partition that is followed through a {@link LeaderLink}. Thread-safe. */
public interface FollowedPartition {
  /**
   * Sends a fetch request. A partition has at most one in flight: the next one follows a response
   * that {@linkplain FollowerFetchResponse#endsFetch ends} it, or {@link
   * FollowerFetchListener#linkUp}. While the link is down a request is dropped, because linkUp
   * requests another one. A request replaces the one in flight, but a {@linkplain
   * FollowerFetchRequest.Purpose#CONFIRM confirmation} belongs to it, and is dropped if it has
   * ended.
   *
   * @throws IllegalArgumentException if the request is for another partition
   */
  void fetch(FollowerFetchRequest fetch);

  /**
   * Stops following: the leader drops the fetch request, and the listener is not called again,
   * except for a call in progress on the link's thread. The receiver must still release records
   * that it got.
   */
  void cancel();
}
