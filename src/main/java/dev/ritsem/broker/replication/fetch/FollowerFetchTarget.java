package dev.ritsem.broker.replication.fetch;

import dev.ritsem.base.concurrent.Waiter;
import org.jspecify.annotations.Nullable;

/**
 * A replica of this broker that followers fetch from. Methods may be called on any thread, do not
 * block and do not throw.
 *
 * <p>The replica itself refuses a follower that is not assigned to the partition, another leader
 * epoch, and requests while it has no lease.
 */
public interface FollowerFetchTarget {
  /** The most that is read for one repair request, unless its first batch is larger. */
  int REPAIR_BYTES_MAX = 1 << 20;

  /** The name of the topic, by which it takes turns on a busy connection. */
  String topic();

  /**
   * Responds to a fetch request with the records that can be read without waiting, and reports to
   * the owner of the log that the follower has all records before the fetch offset. The same
   * request may be repeated, and then reports nothing new.
   *
   * @param maxBytes the maximum size of the records, at most {@link FollowerFetchRequest#maxBytes}.
   *     If it is positive and there is a record, the response has at least one complete batch of
   *     any size. With 0 the offset is only reported
   * @return no records if there is nothing new, or nothing that is in memory; otherwise the caller
   *     releases the records
   */
  FollowerFetchResponse answer(FollowerId follower, FollowerFetchRequest fetch, int maxBytes);

  /**
   * Like {@link #answer}, in a stream that an earlier answer has opened: the records begin with the
   * batch that has the given offset.
   *
   * @param fetch the follower's last confirmation, or else the request that opened the stream
   * @return records, a refusal, or the end of the stream
   */
  default FollowerFetchResponse continueStream(
      FollowerId follower, FollowerFetchRequest fetch, long offset, int maxBytes) {
    return new FollowerFetchResponse.StreamEnded(
        fetch.topicId(), fetch.partition(), fetch.leaderEpoch());
  }

  /**
   * What the request takes beyond the usual memory of its kind. Only an {@link #answer} changes it.
   */
  default int extraBytes() {
    return 0;
  }

  /** Records of an {@link #answer} go to the follower. Not every answer is sent. */
  default void sent(int bytes) {}

  /**
   * Notifies the listener when this replica has taken its role in the request's leader epoch, or
   * has stopped. The follower may know of an election before the new leader does.
   *
   * @param listener as of {@link #awaitAppend}
   * @return null if the replica is not about to lead, so that its refusal counts
   */
  @Nullable Waiter awaitLeadership(FollowerFetchRequest fetch, Runnable listener);

  /**
   * Notifies the listener when there are records from the fetch offset on, the leader epoch has
   * changed, or the replica has stopped; immediately if that is already so. Records that must be
   * read from disk count when they are in memory.
   *
   * @param listener called at most once, on any thread, even before this method returns, and must
   *     not block
   */
  Waiter awaitAppend(FollowerFetchRequest fetch, Runnable listener);

  /**
   * Notifies the listener once the high watermark or the log start offset differs from the given
   * one; at once if so already. The end of a leadership need not be notified here.
   *
   * @param listener as of {@link #awaitAppend}
   */
  Waiter awaitProgress(long seenHighWatermark, long seenLogStartOffset, Runnable listener);

  /**
   * The follower has withdrawn its request, or its connection has ended. Called before any request
   * through a new connection of the same follower.
   */
  void linkLost(FollowerId follower);

  /**
   * The replica as it serves one connection's requests for damaged ranges; null if it serves none.
   */
  default @Nullable FollowerFetchTarget forRepair() {
    return null;
  }

  /** The replica as it serves one connection's requests for digests; null if it serves none. */
  default @Nullable FollowerFetchTarget forDigests() {
    return null;
  }
}
