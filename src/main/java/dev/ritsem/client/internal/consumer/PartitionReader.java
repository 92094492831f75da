package dev.ritsem.client.internal.consumer;

import java.util.ArrayDeque;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * The progress of reading one partition.
 *
 * <p>Invariant: {@code deliveredPosition <= fetchPosition}. The records between them are in {@code
 * fetched}, with {@code bufferedBytes} in total.
 */
final class PartitionReader implements PartitionAssignment {
  private static final long UNKNOWN = -1L;
  private static final long NO_STOP = Long.MAX_VALUE;

  final TopicPartition partition;

  /** The place to look up before anything else; null once it is known. */
  private @Nullable Position start;

  private @Nullable Position stop;
  private long stopOffset = NO_STOP;
  private long fetchPosition = UNKNOWN;
  private long deliveredPosition = UNKNOWN;
  private long highWatermark = UNKNOWN;
  private long endOffset = UNKNOWN;
  private long caughtUpAtMs = UNKNOWN;
  private final Queue<FetchedRecords> fetched = new ArrayDeque<>();
  private long bufferedBytes;
  private boolean requested;
  private boolean dropped;
  private boolean paused;
  private boolean dismissed;
  private boolean wentBack;
  private boolean hasStream;
  private boolean wasRewound;

  /** The number of the last response with records of this partition. */
  private long servedAt;

  /** The last end that was returned; {@link #UNKNOWN} if none was. */
  private long reportedEnd = UNKNOWN;

  private int failures;
  private long retryAtMs;

  PartitionReader(
      TopicPartition partition, Position start, @Nullable Position stop, boolean paused) {
    this.partition = partition;
    this.start = start;
    this.stop = stop;
    this.paused = paused;
    settle();
  }

  /** Applies positions that need no lookup. */
  private void settle() {
    if (start instanceof Position.Known known) {
      moveTo(known.offset());
      start = null;
    }
    if (stop instanceof Position.Known known) {
      stopOffset = known.offset();
      stop = null;
    }
  }

  /** The next lookup; null if none is needed. */
  Position.@Nullable Lookup lookup() {
    if (start instanceof Position.Lookup first) {
      return first;
    }
    return stop instanceof Position.Lookup last ? last : null;
  }

  /** The response to {@link #lookup}. */
  void onFound(long offset) {
    if (start != null) {
      start = new Position.Known(offset);
    } else {
      stop = new Position.Known(offset);
    }
    settle();
    succeeded();
  }

  /** There is no matching record, so the end of the partition is used. */
  void onNotFound() {
    if (start != null) {
      start = Position.latest();
    } else {
      stop = Position.latest();
    }
    succeeded();
  }

  /** The position is out of range: continues at another one. */
  void restartAt(Position position) {
    start = position;
    fetchPosition = UNKNOWN;
    settle();
  }

  /** Whether a position out of range was replaced by a lower one. */
  boolean wentBack() {
    return wentBack;
  }

  private void moveTo(long offset) {
    wentBack |= offset < deliveredPosition;
    fetchPosition = offset;
    deliveredPosition = offset;
  }

  boolean hasPosition() {
    return deliveredPosition != UNKNOWN;
  }

  /** Whether start and stop are known. */
  boolean isResolved() {
    return start == null && stop == null;
  }

  boolean isDone() {
    return dismissed || (isResolved() && deliveredPosition >= stopOffset);
  }

  /** Whether there is anything left to fetch, now or later. */
  boolean wantsMore() {
    return !paused && !dismissed && isResolved() && fetchPosition < stopOffset;
  }

  long stopOffset() {
    return stopOffset;
  }

  long fetchPosition() {
    return fetchPosition;
  }

  long deliveredPosition() {
    return deliveredPosition;
  }

  /**
   * The number of records between the delivered position and the end in the last response; -1
   * before the first.
   */
  long lag() {
    return highWatermark == UNKNOWN || !hasPosition()
        ? UNKNOWN
        : Math.max(0, highWatermark - deliveredPosition);
  }

  long bufferedBytes() {
    return bufferedBytes;
  }

  /** The fetched and undelivered records, oldest first. */
  Queue<FetchedRecords> fetched() {
    return fetched;
  }

  void onFetched(FetchedRecords records, long served) {
    fetched.add(records);
    fetchPosition = records.nextOffset();
    bufferedBytes += records.sizeInBytes();
    servedAt = served;
    succeeded();
  }

  void forgetFetched() {
    fetched.clear();
    bufferedBytes = 0;
  }

  /** Continues at the first record that was not delivered, after the fetched ones were dropped. */
  void rewind() {
    fetchPosition = deliveredPosition;
    wasRewound = true;
  }

  boolean wasRewound() {
    return wasRewound;
  }

  /** Increases with each response that has records of this partition. */
  long servedAt() {
    return servedAt;
  }

  void onDelivered(long nextOffset) {
    deliveredPosition = nextOffset;
  }

  void onConsumed(FetchedRecords records) {
    fetched.remove(records);
    bufferedBytes -= records.sizeInBytes();
  }

  /** Whether nothing is delivered, and nothing more is fetched. */
  boolean isPaused() {
    return paused;
  }

  /** A stream has asked for the records of this partition alone. */
  void onAskedByStream() {
    hasStream = true;
  }

  boolean hasStream() {
    return hasStream;
  }

  void paused(boolean value) {
    paused = value;
  }

  /**
   * The end of the partition, if all records before it are delivered and it is not reported yet.
   */
  OptionalLong takeEnd() {
    if (highWatermark == UNKNOWN
        || deliveredPosition < highWatermark
        || reportedEnd == highWatermark) {
      return OptionalLong.empty();
    }
    reportedEnd = highWatermark;
    return OptionalLong.of(highWatermark);
  }

  void onHighWatermark(long offset) {
    highWatermark = offset;
  }

  /**
   * Notes a successful response to a fetch at an offset. The end offset includes open transactions.
   */
  void onResponse(long fetchedFrom, long end, long nowMs) {
    endOffset = end;
    if (fetchPosition >= (fetchPosition > fetchedFrom ? highWatermark : end)) {
      caughtUpAtMs = nowMs;
    }
  }

  ReadProgress progress() {
    return new ReadProgress(deliveredPosition, endOffset, caughtUpAtMs);
  }

  /** Whether a request for this partition is in flight. */
  boolean isAsked() {
    return requested;
  }

  void requested(boolean value) {
    requested = value;
  }

  /** Ends the reader; later responses are ignored. */
  void drop() {
    dropped = true;
  }

  boolean isDropped() {
    return dropped;
  }

  /** Marks the partition as completely read, because its stream has cancelled. */
  void dismiss() {
    dismissed = true;
  }

  @Override
  public TopicPartition partition() {
    return partition;
  }

  @Override
  public boolean isReading() {
    return !dropped && !dismissed;
  }

  @Override
  public boolean isExhausted() {
    return isDone() && fetched.isEmpty();
  }

  /** The stop offset, if known. */
  Optional<Position> end() {
    if (stop != null) {
      return Optional.of(stop);
    }
    return stopOffset == NO_STOP ? Optional.empty() : Optional.of(new Position.Known(stopOffset));
  }

  int failures() {
    return failures;
  }

  void failed(long retryAtMs) {
    failures++;
    this.retryAtMs = retryAtMs;
  }

  void succeeded() {
    failures = 0;
    retryAtMs = 0;
  }

  long retryAtMs() {
    return retryAtMs;
  }
}
