package dev.ritsem.broker.replication.role;

import dev.ritsem.base.OffsetAndEpoch;
import dev.ritsem.base.OffsetRange;
import dev.ritsem.broker.log.read.LogRead;
import dev.ritsem.broker.log.read.LogView;
import dev.ritsem.broker.replication.fetch.FollowerFetchRequest;
import dev.ritsem.broker.replication.fetch.FollowerFetchResponse;
import org.jspecify.annotations.Nullable;

/**
 * The leader's response to a follower's fetch request: where the two logs diverge, or else the next
 * records. Only a response with records, even with none, means that the follower has all that the
 * leader has below its fetch offset.
 */
public final class LeaderResponse {
  private static final int UNKNOWN_EPOCH = -1;

  private LeaderResponse() {}

  /**
   * The response from one view of the log.
   *
   * @param view the leader's log, in the leader epoch of the request
   * @param maxBytes how much to read; 0 reads nothing, anything else at least one batch
   * @throws dev.ritsem.broker.log.disk.LogIoException if the file cannot be read
   * @throws dev.ritsem.base.WireException OFFSET_OUT_OF_RANGE if the segment was deleted since the
   *     view was taken
   */
  public static FollowerFetchResponse to(FollowerFetchRequest request, LogView view, int maxBytes) {
    FollowerFetchResponse parted = parted(view, request);
    if (parted != null) {
      return parted;
    }
    if (!view.purgeMark().from(request.fetchOffset()).equals(request.purgeMark())) {
      return new FollowerFetchResponse.Purged(
          request.topicId(), request.partition(), request.leaderEpoch(), view.purgeMark());
    }
    if (request.logStartOffset() < view.logStartOffset()
        && request.fetchOffset() == view.logEndOffset()) {
      return new FollowerFetchResponse.StartMoved(
          request.topicId(),
          request.partition(),
          request.leaderEpoch(),
          view.highWatermark(),
          view.logStartOffset());
    }
    return records(request, view, request.fetchOffset(), maxBytes);
  }

  /**
   * The next response of a stream. Only recent records are streamed, because they are in memory and
   * have no gaps.
   *
   * @param offset an offset of the next batch
   * @see #to
   */
  public static FollowerFetchResponse inStream(
      FollowerFetchRequest request, LogView view, long offset, int maxBytes) {
    if (to(request, view, 0) instanceof FollowerFetchResponse.Records && isStreamed(view, offset)) {
      FollowerFetchResponse.Records records = records(request, view, offset, maxBytes);
      if (!records.isEmpty() || maxBytes == 0 || offset == view.logEndOffset()) {
        return records;
      }
    }
    return new FollowerFetchResponse.StreamEnded(
        request.topicId(), request.partition(), request.leaderEpoch());
  }

  private static boolean isStreamed(LogView view, long offset) {
    return offset == view.logEndOffset()
        || (offset >= view.logStartOffset()
            && offset < view.logEndOffset()
            && view.isRecent(offset));
  }

  private static FollowerFetchResponse.Records records(
      FollowerFetchRequest request, LogView view, long offset, int maxBytes) {
    LogRead read =
        maxBytes <= 0
            ? LogRead.empty(offset)
            : view.read(offset, maxBytes, /* atLeastOneBatch= */ true, view.logEndOffset());
    return new FollowerFetchResponse.Records(
        request.topicId(),
        request.partition(),
        request.leaderEpoch(),
        view.highWatermark(),
        view.logStartOffset(),
        view.logEndOffset(),
        read.records(),
        !read.isEmpty() && isStreamed(view, read.upToOffset())
            ? read.upToOffset()
            : FollowerFetchRequest.NO_OFFSET);
  }

  /** Null if the follower can continue at its fetch offset. */
  private static @Nullable FollowerFetchResponse parted(
      LogView view, FollowerFetchRequest request) {
    if (request.lastFetchedEpoch() != FollowerFetchRequest.NO_EPOCH) {
      // The follower of a mirror can have an epoch of the source that its new leader lacks.
      OffsetAndEpoch end =
          view.endOffsetFor(Math.min(request.lastFetchedEpoch(), view.latestEpoch()));
      if (end.leaderEpoch() != UNKNOWN_EPOCH
          && (end.leaderEpoch() < request.lastFetchedEpoch()
              || end.offset() < request.fetchOffset())) {
        return diverging(request, end.leaderEpoch(), end.offset());
      }
      if (end.leaderEpoch() != UNKNOWN_EPOCH && endsInUnknownEpoch(view, request, end.offset())) {
        return new FollowerFetchResponse.Unverifiable(
            request.topicId(), request.partition(), request.leaderEpoch());
      }
    }
    if (request.fetchOffset() < view.logStartOffset() || hasUnverifiableRecords(view, request)) {
      return diverging(request, UNKNOWN_EPOCH, view.logStartOffset());
    }
    return request.fetchOffset() > view.logEndOffset()
        ? diverging(request, UNKNOWN_EPOCH, view.logEndOffset())
        : null;
  }

  /**
   * Whether the follower's log ends with uncommitted records in a gap before the next epoch. A log
   * that was copied after a compaction does not know where in the gap that epoch began.
   */
  private static boolean endsInUnknownEpoch(
      LogView view, FollowerFetchRequest request, long epochEnd) {
    return request.lastFetchedEpoch() < view.latestEpoch()
        && request.seenHighWatermark() < request.fetchOffset()
        && view.isGap(new OffsetRange(request.fetchOffset() - 1, epochEnd));
  }

  /**
   * Whether the follower's log ends with uncommitted records of an epoch that the leader has
   * deleted. They may be of an abandoned history, and so may the producer state that they led to.
   */
  private static boolean hasUnverifiableRecords(LogView view, FollowerFetchRequest request) {
    return request.fetchOffset() == view.logStartOffset()
        && request.seenHighWatermark() < request.fetchOffset()
        && request.lastFetchedEpoch() != FollowerFetchRequest.NO_EPOCH
        && request.lastFetchedEpoch() < view.epochAt(view.logStartOffset());
  }

  private static FollowerFetchResponse.Diverging diverging(
      FollowerFetchRequest request, int epoch, long endOffset) {
    return new FollowerFetchResponse.Diverging(
        request.topicId(), request.partition(), request.leaderEpoch(), epoch, endOffset);
  }
}
