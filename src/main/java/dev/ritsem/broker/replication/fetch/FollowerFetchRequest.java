package dev.ritsem.broker.replication.fetch;

import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.broker.log.read.PurgeMark;
import org.jspecify.annotations.Nullable;

/**
 * A follower's request for the records after its log end offset, like Kafka's Fetch request of a
 * replica. It also confirms that the follower has all records before the fetch offset, which moves
 * the leader's high watermark.
 *
 * <p>Near the end of the log, one request opens a stream: the leader goes on sending as it appends,
 * and the follower only {@linkplain Purpose#CONFIRM confirms} what has arrived.
 *
 * @param leaderEpoch the leader epoch that the follower follows; the leader rejects any other
 * @param fetchOffset the follower's log end offset; in a confirmation, the end of the records that
 *     need no flush
 * @param lastFetchedEpoch the leader epoch of the follower's last record, from which the leader
 *     computes where the logs diverge (KIP-595); -1 if its log is empty
 * @param seenHighWatermark the high watermark that the follower knows; -1 if it knows none
 * @param maxBytes the maximum size of the records that are sent and not confirmed; the last batch
 *     may exceed it
 * @param logStartOffset the log start offset that the follower has journaled; {@link #UNREPORTED}
 *     in a request for a repair or a digest
 * @param purgeMark the follower's if its log ends below it, as during a copy of a compacted log;
 *     otherwise {@link PurgeMark#NONE}
 * @param digest null unless that is the purpose
 */
public record FollowerFetchRequest(
    TopicId topicId,
    int partition,
    int leaderEpoch,
    long fetchOffset,
    int lastFetchedEpoch,
    long seenHighWatermark,
    int maxBytes,
    long logStartOffset,
    Purpose purpose,
    PurgeMark purgeMark,
    @Nullable DigestRequest digest) {

  /**
   * In place of a log start offset: the leader does not wait for this follower to delete records.
   */
  public static final long UNREPORTED = Long.MAX_VALUE;

  /** Why a replica fetches. */
  public enum Purpose {
    REPLICATE,
    /**
     * The last response had a wrong checksum: the leader verifies its segment, then responds as
     * usual.
     */
    REFETCH,
    /**
     * Reports progress in the stream that an earlier request has opened. Records after the fetch
     * offset may be on their way, and are not sent again.
     */
    CONFIRM,
    /**
     * For a damaged range, from any replica. Confirms nothing, and the leader epochs are ignored.
     */
    REPAIR,
    /** For the digest of any replica in this leader epoch, instead of records. Confirms nothing. */
    DIGEST
  }

  /** The value for "the log has no record". */
  public static final int NO_EPOCH = -1;

  /** The value for "no high watermark is known". */
  public static final long NO_OFFSET = -1L;

  public FollowerFetchRequest {
    if (partition < 0 || leaderEpoch < 0 || fetchOffset < 0 || maxBytes <= 0) {
      throw new IllegalArgumentException(
          "out of range: partition %s, leader epoch %s, fetch offset %s, %s bytes"
              .formatted(partition, leaderEpoch, fetchOffset, maxBytes));
    }
    if ((purpose == Purpose.DIGEST) != (digest != null)) {
      throw new IllegalArgumentException(
          "the purpose %s does not fit %s".formatted(purpose, digest));
    }
    if (logStartOffset < 0) {
      throw new IllegalArgumentException("out of range: log start offset " + logStartOffset);
    }
    if (lastFetchedEpoch < NO_EPOCH || seenHighWatermark < NO_OFFSET) {
      throw new IllegalArgumentException(
          "out of range: last fetched epoch %s, high watermark %s"
              .formatted(lastFetchedEpoch, seenHighWatermark));
    }
  }

  /** A request of a replica whose log does not end below its purge mark. */
  public FollowerFetchRequest(
      TopicId topicId,
      int partition,
      int leaderEpoch,
      long fetchOffset,
      int lastFetchedEpoch,
      long seenHighWatermark,
      int maxBytes,
      long logStartOffset,
      Purpose purpose) {
    this(
        topicId,
        partition,
        leaderEpoch,
        fetchOffset,
        lastFetchedEpoch,
        seenHighWatermark,
        maxBytes,
        logStartOffset,
        purpose,
        PurgeMark.NONE,
        null);
  }

  /** A request without the optional fields. */
  public FollowerFetchRequest(
      TopicId topicId,
      int partition,
      int leaderEpoch,
      long fetchOffset,
      int lastFetchedEpoch,
      long seenHighWatermark,
      int maxBytes) {
    this(
        topicId,
        partition,
        leaderEpoch,
        fetchOffset,
        lastFetchedEpoch,
        seenHighWatermark,
        maxBytes,
        UNREPORTED,
        Purpose.REPLICATE);
  }

  /** A request for the records of a damaged range. */
  public static FollowerFetchRequest forRepair(TopicIdPartition id, long offset, int maxBytes) {
    return new FollowerFetchRequest(
        id.topicId(),
        id.partition(),
        0,
        offset,
        NO_EPOCH,
        NO_OFFSET,
        maxBytes,
        UNREPORTED,
        Purpose.REPAIR);
  }

  /** A request for the digest of a replica. */
  public static FollowerFetchRequest forDigest(
      TopicIdPartition id, int leaderEpoch, DigestRequest digest) {
    return new FollowerFetchRequest(
        id.topicId(),
        id.partition(),
        leaderEpoch,
        0,
        NO_EPOCH,
        NO_OFFSET,
        1,
        UNREPORTED,
        Purpose.DIGEST,
        PurgeMark.NONE,
        digest);
  }

  FollowerFetchRequest withMaxBytes(int bytes) {
    return with(fetchOffset, bytes);
  }

  FollowerFetchRequest withFetchOffset(long offset) {
    return with(offset, maxBytes);
  }

  private FollowerFetchRequest with(long offset, int bytes) {
    return new FollowerFetchRequest(
        topicId,
        partition,
        leaderEpoch,
        offset,
        lastFetchedEpoch,
        seenHighWatermark,
        bytes,
        logStartOffset,
        purpose,
        purgeMark,
        digest);
  }
}
