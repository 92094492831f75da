package dev.ritsem.broker.replication.fetch;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.concurrent.Waiter;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.replication.fetch.PendingFollowerFetch.Kind;
import dev.ritsem.broker.replication.fetch.PendingFollowerFetch.State;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * The leader's side of a follower's connection. It keeps the follower's fetch requests, at most one
 * per partition, until their partitions have new records, and responds to them in turn. A request
 * near the end of its log becomes a stream, which sends as far as its {@link SendWindow} allows.
 *
 * <p>Partitions with something to send are in one {@link FollowerFetchQueue}. Each sends once, not
 * more than {@value #FAIR_BYTES} bytes while others wait, and is queued again when it has more.
 * Nothing is read from a log before the connection can take it.
 *
 * <p>A larger batch cannot be divided, so its partition moves to a second queue. The two queues
 * share the connection by bytes: small appends do not wait for every large batch, and large batches
 * get half of a busy connection.
 *
 * <p>A new high watermark goes with records. Without records it goes alone, at most every {@value
 * #PROGRESS_AFTER_MS} ms for the whole connection.
 *
 * <p>The follower may be invented. A request for an unknown partition keeps nothing. One that its
 * partition has not accepted yet takes a place that all connections share; without a place it gets
 * the partition's verdict at once. Repairs and digests are charged to the connection.
 *
 * <p>Used by one thread; only the notifications of partitions come on any. A partition without new
 * records costs nothing.
 */
public final class FollowerFetchSession {
  /** What one partition sends at a time while others wait. */
  static final int FAIR_BYTES = 262_144;

  /** The longest delay of a high watermark that no record carries. */
  static final long PROGRESS_AFTER_MS = 50;

  /** How many fetches are refused out of turn before the follower has to read. */
  static final int UNREAD_REFUSALS_MAX = 100_000;

  private final FollowerId follower;
  private final FollowerFetchTargets source;
  private final FollowerConnectionPort outbound;
  private final ReplicationThrottle throttle;
  private final Clock clock;
  private final Keepalive keepalive;

  /**
   * Every partition that is queued, or has a request that was neither refused nor withdrawn. In the
   * order of arrival, because the hash of a key differs from JVM to JVM.
   */
  private final Map<PendingFollowerFetch.Key, PendingFollowerFetch> fetches = new LinkedHashMap<>();

  /** Partitions to send next: each READY one once, here or in {@link #oversized}. */
  private final FollowerFetchQueue ready;

  /** READY partitions taken from {@link #ready} because their next batch exceeds a fair turn. */
  private final FollowerFetchQueue oversized;

  /** Partitions whose logs have grown or whose leadership has ended; filled on any thread. */
  private final ConcurrentLinkedQueue<PendingFollowerFetch> appended =
      new ConcurrentLinkedQueue<>();

  /** Partitions whose high watermark has moved; filled on any thread. */
  private final ConcurrentLinkedQueue<PendingFollowerFetch> progressed =
      new ConcurrentLinkedQueue<>();

  private final AtomicBoolean appendedScheduled = new AtomicBoolean();
  private final AtomicBoolean progressedScheduled = new AtomicBoolean();
  private final Runnable takeAppended = this::takeAppended;
  private final Runnable takeProgressed = this::takeProgressed;
  private final Runnable waitForMoreProgress = this::waitForMoreProgress;
  private final Runnable checkConnection = this::checkConnection;
  private @Nullable Waiter keepaliveTimer;

  /** What {@link #ready} may still send before it is the turn of {@link #oversized}. */
  private long readyCreditBytes;

  /** Sent out of turn since the connection was last writable. */
  private int unreadRefusals;

  private boolean isShortOfMemory;
  private boolean closed;

  /**
   * A session.
   *
   * @param throttle of all that this broker sends to followers
   */
  public FollowerFetchSession(
      FollowerId follower,
      FollowerFetchTargets source,
      FollowerConnectionPort outbound,
      ReplicationThrottle throttle,
      Clock clock) {
    this.follower = follower;
    this.source = source;
    this.outbound = outbound;
    this.throttle = throttle;
    this.clock = clock;
    this.keepalive = new Keepalive(clock);
    this.ready = new FollowerFetchQueue(source);
    this.oversized = new FollowerFetchQueue(source);
  }

  // Events of the connection.

  /** The handshake is done. */
  public void onOpened() {
    scheduleKeepalive();
  }

  /**
   * Takes one frame of the follower.
   *
   * @param frame without its length, from position to limit
   * @throws PeerProtocolException if the follower may not send that; the caller closes
   */
  public void onFrame(ByteBuffer frame) {
    PeerFrame message = PeerFrame.readAtLeader(frame);
    keepalive.received();
    if (message instanceof PeerFrame.FetchFrame fetch) {
      onFetch(fetch.fetchId(), fetch.fetch());
    } else if (message instanceof PeerFrame.Forget forget) {
      onForget(forget);
    } else if (message instanceof PeerFrame.MemoryReport report) {
      isShortOfMemory = report.isShort();
      source.memoryReported(follower.id(), isShortOfMemory);
    }
  }

  /** All frames that had arrived were given to {@link #onFrame}. */
  public void onReadComplete() {
    sendReady();
  }

  /** More may be sent again. */
  public void onWritable() {
    unreadRefusals = 0;
    sendReady();
  }

  /** The connection has ended. */
  public void onClosed() {
    if (closed) {
      return;
    }
    closed = true;
    source.disconnected(follower.id());
    ready.clear();
    oversized.clear();
    fetches.values().forEach(this::giveUp);
    fetches.values().forEach(this::releaseMemory);
    fetches.clear();
    if (keepaliveTimer != null) {
      keepaliveTimer.cancel();
    }
  }

  // Fetch requests.

  private void onFetch(long fetchId, FollowerFetchRequest fetch) {
    PendingFollowerFetch.Key key =
        new PendingFollowerFetch.Key(fetch.topicId(), fetch.partition(), Kind.of(fetch));
    PendingFollowerFetch pending = fetches.get(key);
    if (fetch.purpose() == FollowerFetchRequest.Purpose.CONFIRM) {
      if (pending != null && pending.confirm(fetchId, fetch)) {
        enqueue(pending, fetch);
      }
      return;
    }
    if (pending == null) {
      pending = new PendingFollowerFetch(key, this);
      FollowerFetchResponse refusal = admit(pending, fetch);
      if (refusal != null) {
        refuseOutOfTurn(fetchId, refusal);
        return;
      }
      fetches.put(key, pending);
    }
    pending.take(fetchId, fetch);
    enqueue(pending, fetch);
  }

  private void enqueue(PendingFollowerFetch pending, FollowerFetchRequest fetch) {
    if (!outbound.isWritable()) {
      tellOwner(pending, fetch);
    }
    makeReady(pending);
  }

  /** Accounts for a new entry of {@link #fetches}; returns the response if it is not to be kept. */
  private @Nullable FollowerFetchResponse admit(
      PendingFollowerFetch pending, FollowerFetchRequest fetch) {
    PendingFollowerFetch.Key key = pending.key;
    FollowerFetchTarget partition = source.find(key.topicId(), key.partition());
    if (partition == null) {
      return unknown(key);
    }
    if (key.kind() == Kind.REPLICATION) {
      pending.isUnconfirmed = source.reserveUnconfirmed();
      if (!pending.isUnconfirmed) {
        FollowerFetchResponse verdict = partition.answer(follower, fetch, 0);
        if (verdict instanceof FollowerFetchResponse.Refused) {
          return verdict;
        }
        release(verdict);
        pending.partition = partition;
      }
    }
    if (isCharged(key)) {
      outbound.charge(key.kind().heldBytes);
    }
    return null;
  }

  private boolean isCharged(PendingFollowerFetch.Key key) {
    return key.kind() != Kind.REPLICATION || outbound.chargesReplication();
  }

  private static FollowerFetchResponse unknown(PendingFollowerFetch.Key key) {
    return new FollowerFetchResponse.Refused(
        key.topicId(), key.partition(), FollowerFetchRequest.NO_EPOCH, ErrorCode.UNKNOWN_TOPIC_ID);
  }

  /** A follower repeats a request only after it has read the refusal. */
  private void refuseOutOfTurn(long fetchId, FollowerFetchResponse refusal) {
    if (!outbound.isWritable() && ++unreadRefusals > UNREAD_REFUSALS_MAX) {
      throw new PeerProtocolException(
          "the follower has not read " + UNREAD_REFUSALS_MAX + " refusals");
    }
    send(fetchId, refusal);
  }

  private FollowerFetchResponse ask(
      PendingFollowerFetch pending,
      FollowerFetchTarget partition,
      FollowerFetchRequest fetch,
      int maxBytes) {
    SendWindow window = pending.window;
    FollowerFetchResponse answer =
        window == null
            ? partition.answer(follower, fetch, maxBytes)
            : partition.continueStream(follower, fetch, window.nextOffset(), maxBytes);
    if (pending.isUnconfirmed && !(answer instanceof FollowerFetchResponse.Refused)) {
      releasePlace(pending);
    }
    int windowBytes = window != null && isCharged(pending.key) ? SendWindow.HEAP_BYTES_MAX : 0;
    chargeExtra(pending, partition.extraBytes() + windowBytes);
    return answer;
  }

  private void chargeExtra(PendingFollowerFetch pending, int bytes) {
    int more = bytes - pending.extraBytes;
    if (more != 0) {
      pending.extraBytes = bytes;
      outbound.charge(more);
    }
  }

  private void remove(PendingFollowerFetch pending) {
    pending.state = State.IDLE;
    if (fetches.remove(pending.key, pending)) {
      releaseMemory(pending);
    }
  }

  private void releaseMemory(PendingFollowerFetch pending) {
    releasePlace(pending);
    chargeExtra(pending, 0);
    if (isCharged(pending.key)) {
      outbound.charge(-pending.key.kind().heldBytes);
    }
  }

  private void releasePlace(PendingFollowerFetch pending) {
    if (pending.isUnconfirmed) {
      pending.isUnconfirmed = false;
      source.releaseUnconfirmed();
    }
  }

  /**
   * The throttle delays the records; the owner of the log learns at once how far the follower is.
   */
  private void tellOwner(PendingFollowerFetch pending, FollowerFetchRequest fetch) {
    FollowerFetchTarget partition = partition(pending);
    if (partition != null) {
      release(ask(pending, partition, fetch, 0));
    }
  }

  private void onForget(PeerFrame.Forget forget) {
    for (Kind kind : Kind.values()) {
      PendingFollowerFetch pending =
          fetches.get(new PendingFollowerFetch.Key(forget.topicId(), forget.partition(), kind));
      if (pending != null && pending.fetchId == forget.fetchId()) {
        boolean isQueued = pending.state == State.READY;
        giveUp(pending);
        if (isQueued) {
          // Removed in its turn. Until then, the next request takes its place in the queue.
          pending.state = State.READY;
        } else {
          remove(pending);
        }
      }
    }
  }

  private void giveUp(PendingFollowerFetch pending) {
    FollowerFetchTarget partition = pending.partition;
    pending.reset();
    if (partition != null) {
      partition.linkLost(follower);
    }
  }

  private @Nullable FollowerFetchTarget partition(PendingFollowerFetch pending) {
    if (pending.partition == null) {
      FollowerFetchTarget found = source.find(pending.key.topicId(), pending.key.partition());
      pending.partition =
          found == null
              ? null
              : switch (pending.key.kind()) {
                case REPLICATION -> found;
                case REPAIR -> found.forRepair();
                case DIGEST -> found.forDigests();
              };
    }
    return pending.partition;
  }

  // The queue.

  private void makeReady(PendingFollowerFetch pending) {
    if (pending.state != State.READY) {
      pending.cancelWaiters();
      pending.state = State.READY;
      ready.add(pending);
    }
  }

  private boolean isAnyQueued() {
    return !ready.isEmpty() || !oversized.isEmpty();
  }

  private void sendReady() {
    while (!closed && isAnyQueued() && outbound.isWritable()) {
      boolean isOversizedTurn = !oversized.isEmpty() && (ready.isEmpty() || readyCreditBytes <= 0);
      PendingFollowerFetch pending = (isOversizedTurn ? oversized : ready).remove();
      FollowerFetchRequest fetch = pending.fetch;
      if (fetch == null) {
        remove(pending);
      } else {
        answer(pending, fetch, isOversizedTurn);
      }
    }
  }

  private void answer(
      PendingFollowerFetch pending, FollowerFetchRequest fetch, boolean isOversizedTurn) {
    FollowerFetchTarget partition = partition(pending);
    if (partition == null) {
      end(pending, unknown(pending.key));
      return;
    }
    long allowedBytes =
        throttle.allowedBytes(
            pending.key.topicId(), pending.key.partition(), follower.id(), clock.nanoTime());
    if (allowedBytes == 0) {
      holdBack(pending, partition, fetch);
      return;
    }
    long maxBytes = Math.min(allowedBytes, isAnyQueued() ? FAIR_BYTES : Long.MAX_VALUE);
    FollowerFetchResponse answer =
        ask(pending, partition, fetch, (int) Math.min(maxBytes, pending.room(fetch)));
    if (answer instanceof FollowerFetchResponse.Refused
        && pending.parkUntilLeadership(partition, fetch)) {
      return;
    }
    if (!isOversizedTurn && isAnyQueued() && isOversized(answer)) {
      // Read again in its turn: by then the log or its leadership may have changed.
      release(answer);
      oversized.add(pending);
      return;
    }
    (isOversizedTurn ? oversized : ready)
        .charge(pending, answer.payload().sizeInBytes() + PeerFrame.TO_FOLLOWER_BYTES_MAX);
    boolean progressWanted = pending.progressWanted;
    pending.progressWanted = false;
    if (answer.endsFetch()) {
      end(pending, answer);
      return;
    }
    FollowerFetchResponse.Records records = (FollowerFetchResponse.Records) answer;
    if (!records.isEmpty()) {
      pending.streamed(fetch, records);
      countRecords(pending, records);
      send(pending.fetchId, records);
    } else if (progressWanted && !pending.knows(records)) {
      pending.sent(records);
      send(pending.fetchId, records);
    } else {
      release(records);
    }
    if (!closed) {
      pending.park(partition, fetch);
    }
  }

  /**
   * Only reports the follower's offset to the partition; records are read in the partition's turn.
   */
  private void holdBack(
      PendingFollowerFetch pending, FollowerFetchTarget partition, FollowerFetchRequest fetch) {
    release(ask(pending, partition, fetch, 0));
    pending.throttle(
        outbound.after(
            ReplicationThrottle.AGAIN_MS,
            () -> {
              makeReady(pending);
              sendReady();
            }));
  }

  /** Sends an answer after which no fetch is pending. */
  private void end(PendingFollowerFetch pending, FollowerFetchResponse answer) {
    pending.endFetch();
    if (answer instanceof FollowerFetchResponse.Records records) {
      countRecords(pending, records);
    }
    if (answer instanceof FollowerFetchResponse.Refused || pending.key.kind() != Kind.REPLICATION) {
      // The next fetch may find another replica of the same partition, or none.
      remove(pending);
    }
    send(pending.fetchId, answer);
  }

  private void countRecords(PendingFollowerFetch pending, FollowerFetchResponse.Records records) {
    int bytes = records.records().sizeInBytes();
    pending.sent(records);
    Objects.requireNonNull(pending.partition).sent(bytes);
    throttle.copied(records.topicId(), records.partition(), follower.id(), bytes, clock.nanoTime());
    if (keepalive.carriedRecords() && keepaliveTimer != null) {
      keepaliveTimer.cancel();
      scheduleKeepalive();
    }
  }

  private void send(long fetchId, FollowerFetchResponse answer) {
    int bytes = answer.payload().sizeInBytes();
    // Headers count too, so that responses without records use up the credit as well.
    readyCreditBytes =
        isOversized(answer) ? bytes : readyCreditBytes - bytes - PeerFrame.TO_FOLLOWER_BYTES_MAX;
    keepalive.sent();
    outbound.send(fetchId, answer);
  }

  private static boolean isOversized(FollowerFetchResponse answer) {
    return answer instanceof FollowerFetchResponse.Records records
        && records.records().sizeInBytes() > FAIR_BYTES;
  }

  private static void release(FollowerFetchResponse answer) {
    if (answer instanceof FollowerFetchResponse.Records records) {
      records.records().release();
    }
  }

  // Notifications, on any thread.

  /** There is more to read, or the leadership has ended. */
  void appended(PendingFollowerFetch pending) {
    if (pending.appended.compareAndSet(false, true)) {
      appended.add(pending);
      if (appendedScheduled.compareAndSet(false, true)) {
        outbound.execute(takeAppended);
      }
    }
  }

  /** The high watermark or the log start offset has moved. */
  void progressed(PendingFollowerFetch pending) {
    if (pending.progressed.compareAndSet(false, true)) {
      progressed.add(pending);
      if (progressedScheduled.compareAndSet(false, true)) {
        outbound.execute(waitForMoreProgress);
      }
    }
  }

  private void takeAppended() {
    appendedScheduled.set(false);
    for (PendingFollowerFetch pending = appended.poll();
        pending != null;
        pending = appended.poll()) {
      pending.appended.set(false);
      if (pending.state == State.PARKED) {
        makeReady(pending);
      }
    }
    sendReady();
  }

  private void waitForMoreProgress() {
    if (!closed) {
      var _ = outbound.after(PROGRESS_AFTER_MS, takeProgressed);
    }
  }

  private void takeProgressed() {
    progressedScheduled.set(false);
    for (PendingFollowerFetch pending = progressed.poll();
        pending != null;
        pending = progressed.poll()) {
      pending.progressed.set(false);
      if (pending.state != State.IDLE) {
        pending.progressWanted = true;
        makeReady(pending);
      }
    }
    sendReady();
  }

  // Keepalive.

  private void scheduleKeepalive() {
    if (!closed) {
      keepaliveTimer = outbound.after(keepalive.nextCheckMs(), checkConnection);
    }
  }

  private void checkConnection() {
    if (closed) {
      return;
    }
    if (keepalive.isDead()) {
      outbound.close("nothing received from the follower for " + keepalive.deadAfterMs() + " ms");
      return;
    }
    // Repeated, because a follower with enough memory says nothing, and may have other connections.
    source.memoryReported(follower.id(), isShortOfMemory);
    if (keepalive.isPingDue() && outbound.isWritable()) {
      // A connection that takes nothing has enough to carry without pings.
      outbound.sendPing();
    }
    if (keepalive.isPingDue()) {
      keepalive.sent();
    }
    scheduleKeepalive();
  }
}
