package dev.ritsem.broker.replication.fetch;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicId;
import dev.ritsem.broker.log.RemoteStart;
import dev.ritsem.broker.log.digest.LogDigest;
import dev.ritsem.broker.log.read.PurgeMark;
import dev.ritsem.wire.record.MemoryRecordsSlice;
import dev.ritsem.wire.record.RecordsSlice;

/** The leader's response to a {@link FollowerFetchRequest}. */
public sealed interface FollowerFetchResponse {
  TopicId topicId();

  int partition();

  /**
   * The leader epoch of the response; of a refusal the one that the refusing broker knows, or -1.
   */
  int leaderEpoch();

  /** Whether this response ends the request, so that the follower may send the next one. */
  boolean endsFetch();

  /** The bytes that follow the other fields; the receiver releases them. */
  default RecordsSlice payload() {
    return RecordsSlice.EMPTY;
  }

  /**
   * The records from the fetch offset on, or the next ones of a stream. Without a record it only
   * has the offsets, and the request <em>stays</em> at the leader.
   *
   * @param highWatermark the leader's; may be higher than the last record here
   * @param logStartOffset the leader's
   * @param logEndOffset the leader's
   * @param records complete batches; the receiver releases them
   * @param nextOffset an offset of the batch with which the leader continues without being asked;
   *     {@link FollowerFetchRequest#NO_OFFSET} if the records end the request, or there are none
   */
  record Records(
      TopicId topicId,
      int partition,
      int leaderEpoch,
      long highWatermark,
      long logStartOffset,
      long logEndOffset,
      RecordsSlice records,
      long nextOffset)
      implements FollowerFetchResponse {

    /** A response that is not part of a stream. */
    public Records(
        TopicId topicId,
        int partition,
        int leaderEpoch,
        long highWatermark,
        long logStartOffset,
        long logEndOffset,
        RecordsSlice records) {
      this(
          topicId,
          partition,
          leaderEpoch,
          highWatermark,
          logStartOffset,
          logEndOffset,
          records,
          FollowerFetchRequest.NO_OFFSET);
    }

    public boolean isEmpty() {
      return records.sizeInBytes() == 0;
    }

    @Override
    public boolean endsFetch() {
      return !isEmpty() && nextOffset == FollowerFetchRequest.NO_OFFSET;
    }

    @Override
    public RecordsSlice payload() {
      return records;
    }
  }

  /**
   * The stream ends, because the follower has fallen behind or needs another kind of response. The
   * leader gives those only to a request that describes the follower's whole log, so the follower
   * fetches again.
   */
  record StreamEnded(TopicId topicId, int partition, int leaderEpoch)
      implements FollowerFetchResponse {
    @Override
    public boolean endsFetch() {
      return true;
    }
  }

  /**
   * There are no new records, but the leader's log starts later than the follower has reported. The
   * follower deletes the records before that offset, and confirms it with its next request.
   */
  record StartMoved(
      TopicId topicId, int partition, int leaderEpoch, long highWatermark, long logStartOffset)
      implements FollowerFetchResponse {
    @Override
    public boolean endsFetch() {
      return true;
    }
  }

  /**
   * The records at the fetch offset are in the remote storage: the follower removes its log, and
   * begins where that of the leader goes on.
   */
  record Restart(TopicId topicId, int partition, int leaderEpoch, RemoteStart start)
      implements FollowerFetchResponse {
    @Override
    public boolean endsFetch() {
      return true;
    }

    @Override
    public RecordsSlice payload() {
      return new MemoryRecordsSlice(start.state());
    }
  }

  /**
   * The logs diverge: the follower truncates its log to the common part and fetches again.
   *
   * @param epoch the newest epoch in the leader's log that is not higher than the epoch of the
   *     follower's last record. -1 if the logs have no epoch in common, or the follower's log ends
   *     outside of the leader's; then the follower continues at the end offset, and unless its log
   *     reaches beyond that, it removes all its records
   * @param endOffset the end of that epoch in the leader's log
   */
  record Diverging(TopicId topicId, int partition, int leaderEpoch, int epoch, long endOffset)
      implements FollowerFetchResponse {
    @Override
    public boolean endsFetch() {
      return true;
    }
  }

  /**
   * The leader cannot tell whether the logs diverge, because compaction has removed the batches
   * with which the follower's last epoch ends. The follower sets its uncommitted records aside and
   * fetches again.
   */
  record Unverifiable(TopicId topicId, int partition, int leaderEpoch)
      implements FollowerFetchResponse {
    @Override
    public boolean endsFetch() {
      return true;
    }
  }

  /** The response to a {@link DigestRequest}. */
  record Digest(TopicId topicId, int partition, int leaderEpoch, LogDigest digest)
      implements FollowerFetchResponse {
    @Override
    public boolean endsFetch() {
      return true;
    }
  }

  /**
   * The follower's log ends below its own purge mark or the leader's, and the marks differ. The
   * follower {@linkplain dev.ritsem.broker.log.LogCleaning#continueFrom adapts its log} and fetches
   * again.
   *
   * @param mark the leader's
   */
  record Purged(TopicId topicId, int partition, int leaderEpoch, PurgeMark mark)
      implements FollowerFetchResponse {

    @Override
    public boolean endsFetch() {
      return true;
    }
  }

  /**
   * No records for this fetch.
   *
   * @param error FENCED_LEADER_EPOCH or UNKNOWN_LEADER_EPOCH if follower and leader know different
   *     leaderships, NOT_LEADER_OR_FOLLOWER, UNKNOWN_TOPIC_ID, KAFKA_STORAGE_ERROR,
   *     INELIGIBLE_REPLICA if the follower is no replica of the partition, STALE_BROKER_EPOCH
   */
  record Refused(TopicId topicId, int partition, int leaderEpoch, ErrorCode error)
      implements FollowerFetchResponse {
    @Override
    public boolean endsFetch() {
      return true;
    }
  }
}
