package dev.ritsem.broker.replication.fetch;

/**
 * Gets a follower's responses and the state of its link, on the link's event loop. Must not block.
 */
public interface FollowerFetchListener {
  /**
   * The leader has responded to the fetch request in flight; never to one from before the last
   * {@link #linkUp}.
   *
   * @param fetch the very object that was given to {@link FollowedPartition#fetch}, never a
   *     confirmation. A follower on another thread may have replaced it in the meantime
   * @param answer its records are views of memory that is reused after the release
   * @param release to be called exactly once, on any thread, after the records were appended or
   *     dropped. Until then they count against replica.fetch.response.max.bytes; at that limit the
   *     link stops reading from the leader. Responses without records have one too
   */
  void answered(FollowerFetchRequest fetch, FollowerFetchResponse answer, Runnable release);

  /** The link is connected: the follower sends a fetch request now. */
  void linkUp();

  /**
   * The connection, and with it the request in flight, is lost. {@link #linkUp} follows with the
   * next connection. Not called for a failed connection attempt.
   */
  void linkDown();
}
