package dev.ritsem.broker.replication.fetch;

import dev.ritsem.base.TopicId;
import dev.ritsem.base.concurrent.Waiter;
import java.util.Comparator;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * One partition of a {@link FollowerFetchSession}: its newest fetch request, and what the follower
 * knows. Changed by the session's thread, except for the two marks that it is queued.
 */
final class PendingFollowerFetch {
  /** The value for "no log start offset was sent yet". */
  private static final long UNKNOWN_OFFSET = -1L;

  enum State {
    /** Waits for the follower: its fetch is answered, or its window is full. */
    IDLE,
    /** In a queue of partitions that send. */
    READY,
    /** Held back by a throttle; a timer runs. */
    THROTTLED,
    /** Nothing to send; the waiters are set. */
    PARKED
  }

  /** Identifies a partition of a session. A request replaces only one of the same kind. */
  record Key(TopicId topicId, int partition, Kind kind) implements Comparable<Key> {
    private static final Comparator<Key> ORDER =
        Comparator.comparing(Key::topicId)
            .thenComparingInt(Key::partition)
            .thenComparing(Key::kind);

    /** Keeps a hash map fast if hashes collide. */
    @Override
    public int compareTo(Key other) {
      return ORDER.compare(this, other);
    }
  }

  /** The requests that can be pending side by side. */
  enum Kind {
    REPLICATION(FollowerFetchTargets.FETCH_BYTES),
    REPAIR(FollowerFetchTargets.FETCH_BYTES + FollowerFetchTarget.REPAIR_BYTES_MAX),
    DIGEST(2 * FollowerFetchTargets.FETCH_BYTES);

    /** The memory that a pending request takes. */
    final int heldBytes;

    Kind(int heldBytes) {
      this.heldBytes = heldBytes;
    }

    static Kind of(FollowerFetchRequest fetch) {
      return switch (fetch.purpose()) {
        case REPLICATE, REFETCH, CONFIRM -> REPLICATION;
        case REPAIR -> REPAIR;
        case DIGEST -> DIGEST;
      };
    }
  }

  final Key key;

  /** Set while the partition is queued with that notification. */
  final AtomicBoolean appended = new AtomicBoolean();

  final AtomicBoolean progressed = new AtomicBoolean();

  private final Runnable onAppend;
  private final Runnable onProgress;

  State state = State.IDLE;

  /** Null before the partition was found. */
  @Nullable FollowerFetchTarget partition;

  /** The name under which it waits in a backlog; empty until a backlog has found the partition. */
  String topic = "";

  /** The id of the newest fetch. */
  long fetchId;

  /** The newest fetch, or its newest confirmation; null if it has ended. */
  @Nullable FollowerFetchRequest fetch;

  /** Null unless the fetch has become a stream. */
  @Nullable SendWindow window;

  /** Whether a response with offsets alone is to be sent when the turn comes. */
  boolean progressWanted;

  /** Whether it holds a place of {@link FollowerFetchTargets#reserveUnconfirmed}. */
  boolean isUnconfirmed;

  /** What is charged for {@link FollowerFetchTarget#extraBytes} and the window. */
  int extraBytes;

  /** What the follower knows. */
  private long sentHighWatermark;

  private long sentLogStartOffset = UNKNOWN_OFFSET;

  /** For records, a leadership, or the end of a throttle's pause. */
  private @Nullable Waiter appendWaiter;

  private @Nullable Waiter progressWaiter;

  /**
   * @param session notified on any thread of each change
   */
  PendingFollowerFetch(Key key, FollowerFetchSession session) {
    this.key = key;
    this.onAppend = () -> session.appended(this);
    this.onProgress = () -> session.progressed(this);
  }

  /** A fetch has come, in place of any earlier one. */
  void take(long id, FollowerFetchRequest newest) {
    cancelWaiters();
    if (fetch != null) {
      // The replica has started again, or was idle, and may not know what was sent.
      sentLogStartOffset = UNKNOWN_OFFSET;
    }
    fetchId = id;
    fetch = newest;
    window = null;
    sentHighWatermark = newest.seenHighWatermark();
  }

  /** Returns false for a confirmation of a stream that has ended. */
  boolean confirm(long id, FollowerFetchRequest confirmation) {
    if (window == null || id != fetchId) {
      return false;
    }
    window.confirmed(confirmation.fetchOffset());
    fetch = confirmation;
    sentHighWatermark = confirmation.seenHighWatermark();
    return true;
  }

  /** How much the follower accepts now. */
  int room(FollowerFetchRequest newest) {
    return window == null ? newest.maxBytes() : window.room(newest.maxBytes());
  }

  /** Records go to the follower, and the fetch stays. */
  void streamed(FollowerFetchRequest newest, FollowerFetchResponse.Records records) {
    if (window == null) {
      window = new SendWindow(newest.fetchOffset());
    }
    window.sent(records);
  }

  void endFetch() {
    state = State.IDLE;
    fetch = null;
    window = null;
  }

  /** Forgets the request, the replica, and what was sent. */
  void reset() {
    cancelWaiters();
    endFetch();
    partition = null;
    progressWanted = false;
    sentLogStartOffset = UNKNOWN_OFFSET;
  }

  /** Sets the waiters unless the window is full; they may have news before this method returns. */
  void park(FollowerFetchTarget found, FollowerFetchRequest parked) {
    if (room(parked) == 0) {
      state = State.IDLE;
      return;
    }
    state = State.PARKED;
    appendWaiter =
        found.awaitAppend(
            window == null ? parked : parked.withFetchOffset(window.nextOffset()), onAppend);
    if (!progressed.get()) {
      // Else it is looked at soon in any case.
      progressWaiter = found.awaitProgress(sentHighWatermark, sentLogStartOffset, onProgress);
    }
  }

  /** Keeps a fetch that was refused too early; false if the replica is not about to lead. */
  boolean parkUntilLeadership(FollowerFetchTarget found, FollowerFetchRequest parked) {
    appendWaiter = found.awaitLeadership(parked, onAppend);
    if (appendWaiter != null) {
      state = State.PARKED;
    }
    return appendWaiter != null;
  }

  void throttle(Waiter timer) {
    state = State.THROTTLED;
    appendWaiter = timer;
  }

  boolean knows(FollowerFetchResponse.Records offsets) {
    return offsets.highWatermark() == sentHighWatermark
        && offsets.logStartOffset() == sentLogStartOffset;
  }

  void sent(FollowerFetchResponse.Records offsets) {
    sentHighWatermark = offsets.highWatermark();
    sentLogStartOffset = offsets.logStartOffset();
  }

  void cancelWaiters() {
    if (appendWaiter != null) {
      appendWaiter.cancel();
      appendWaiter = null;
    }
    if (progressWaiter != null) {
      progressWaiter.cancel();
      progressWaiter = null;
    }
  }
}
