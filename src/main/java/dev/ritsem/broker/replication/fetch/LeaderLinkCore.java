package dev.ritsem.broker.replication.fetch;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.concurrent.Waiter;
import dev.ritsem.base.time.Clock;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The follower's side of a link to a leader's broker: connects for as long as something is
 * followed, numbers the fetch requests, and gives each response to its partition.
 *
 * <p>Records that were handed out and not released are bounded: above the limit nothing more is
 * read from the leader until half of them are released.
 *
 * <p>Used by one thread, the link's; {@link #follow}, {@link FollowedPartition} and the releases
 * may be called on any.
 */
public final class LeaderLinkCore implements LeaderLink {
  /** First pause before another attempt to connect; doubled with each that fails. */
  static final long PAUSE_MS_MIN = 50;

  static final long PAUSE_MS_MAX = 1_000;

  /** How long connecting may take, handshake included. */
  static final long CONNECT_MS_MAX = 2_000;

  /** A connection that lasted this long resets the pause between attempts. */
  private static final long PROVEN_NANOS = 1_000_000_000L;

  private final LinkTransport transport;
  private final Clock clock;
  private final ReplicationThrottle throttle;
  private final BrokerId self;
  private final Keepalive keepalive;
  private final HandedOutBytes handedOut;

  /** Everything that is followed; in order, so that equal runs are equal. */
  private final Set<LinkedPartition> followed = new LinkedHashSet<>();

  /** The fetch requests in flight, by id; empty unless the link is up. */
  private final Map<Long, LinkedPartition> fetches = new HashMap<>();

  private final Runnable checkConnection = this::checkConnection;
  private State state = State.IDLE;
  private long lastFetchId;
  private long pauseMs = PAUSE_MS_MIN;
  private long upSinceNanos;
  private boolean hasReportedShortage;
  private @Nullable Waiter timer;

  /**
   * A link.
   *
   * @param handedOutBytesMax how many bytes of records may be with the followers
   * @param self whose copies it fetches
   * @param throttle of all that this broker copies
   */
  public LeaderLinkCore(
      LinkTransport transport,
      Clock clock,
      long handedOutBytesMax,
      BrokerId self,
      ReplicationThrottle throttle) {
    this.transport = transport;
    this.clock = clock;
    this.self = self;
    this.throttle = throttle;
    this.keepalive = new Keepalive(clock);
    this.handedOut =
        new HandedOutBytes(handedOutBytesMax, () -> transport.execute(this::adaptReading));
  }

  private enum State {
    /** Nothing is followed, nor is there a connection. */
    IDLE,
    CONNECTING,
    UP,
    /** Waits until the next attempt. */
    PAUSING,
    /** Stops the link; it does not connect again. */
    CLOSED
  }

  // Called by followers, on any thread.

  @Override
  public FollowedPartition follow(TopicId topicId, int partition, FollowerFetchListener listener) {
    LinkedPartition following = new LinkedPartition(this, topicId, partition, listener);
    // Never at once, also on the link's own thread: the caller needs the FollowedPartition first.
    transport.execute(() -> add(following));
    return following;
  }

  void fetch(LinkedPartition following, FollowerFetchRequest fetch) {
    if (transport.inLoop()) {
      sendFetch(following, fetch);
    } else {
      transport.execute(() -> sendFetch(following, fetch));
    }
  }

  void cancel(LinkedPartition following) {
    if (transport.inLoop()) {
      remove(following);
    } else {
      transport.execute(() -> remove(following));
    }
  }

  private void add(LinkedPartition following) {
    if (following.isCancelled() || state == State.CLOSED) {
      return;
    }
    followed.add(following);
    if (state == State.UP) {
      following.listener().linkUp();
    } else if (state == State.IDLE) {
      connect();
    }
  }

  private void sendFetch(LinkedPartition following, FollowerFetchRequest fetch) {
    if (state != State.UP || following.isCancelled()) {
      return;
    }
    if (fetch.purpose() != FollowerFetchRequest.Purpose.CONFIRM) {
      fetches.remove(following.fetchId());
    } else if (!fetches.containsKey(following.fetchId())) {
      return;
    }
    long allowedBytes =
        throttle.allowedBytes(following.topicId(), following.partition(), self, clock.nanoTime());
    if (allowedBytes == 0) {
      holdBack(following, fetch);
    } else {
      following.hold(null);
      send(following, fetch, allowedBytes);
    }
  }

  private void holdBack(LinkedPartition following, FollowerFetchRequest fetch) {
    following.hold(fetch);
    Waiter _ =
        transport.after(
            ReplicationThrottle.AGAIN_MS,
            () -> {
              FollowerFetchRequest held = following.held();
              if (held != null && held.equals(fetch)) {
                sendFetch(following, held);
              }
            });
  }

  private void send(LinkedPartition following, FollowerFetchRequest fetch, long allowedBytes) {
    reportMemory();
    if (fetch.purpose() != FollowerFetchRequest.Purpose.CONFIRM) {
      following.fetches(++lastFetchId, fetch);
      fetches.put(lastFetchId, following);
    }
    keepalive.sent();
    transport.sendFetch(
        following.fetchId(),
        allowedBytes < fetch.maxBytes() ? fetch.withMaxBytes((int) allowedBytes) : fetch);
  }

  private void remove(LinkedPartition following) {
    followed.remove(following);
    fetches.remove(following.fetchId());
    FollowerFetchRequest last = following.lastFetch();
    if (state == State.UP && last != null) {
      // Also if it was answered: the leader counts on the next one.
      transport.sendForget(following.fetchId(), last);
    }
  }

  // Events of the connection.

  /** The handshake is done. */
  public void onConnected() {
    if (state != State.CONNECTING) {
      return;
    }
    cancelTimer();
    state = State.UP;
    hasReportedShortage = false;
    upSinceNanos = clock.nanoTime();
    keepalive.connected();
    adaptReading();
    scheduleKeepalive();
    for (LinkedPartition following : List.copyOf(followed)) {
      if (!following.isCancelled()) {
        following.listener().linkUp();
      }
    }
  }

  /** The connection has ended, or could not be made. */
  public void onDisconnected() {
    if (state == State.CLOSED || state == State.IDLE || state == State.PAUSING) {
      return;
    }
    cancelTimer();
    boolean wasUp = state == State.UP;
    if (wasUp && clock.nanoTime() - upSinceNanos >= PROVEN_NANOS) {
      pauseMs = PAUSE_MS_MIN;
    }
    state = State.PAUSING;
    timer = transport.after(pauseMs, this::connectAgain);
    pauseMs = Math.min(PAUSE_MS_MAX, 2 * pauseMs);
    if (wasUp) {
      tellDown();
    }
  }

  /** Bytes have arrived. On a slow network a large frame takes longer than the keepalive waits. */
  public void onBytes() {
    keepalive.received();
  }

  /**
   * Takes one frame of the leader.
   *
   * @param frame without its length, from position to limit; valid until the release
   * @param release run exactly once, on any thread, when the frame's memory is not needed any more
   * @throws PeerProtocolException if the leader may not send that; the caller closes. The release
   *     has been run then
   */
  public void onFrame(ByteBuffer frame, Runnable release) {
    boolean handsOut = false;
    try {
      PeerFrame message = PeerFrame.readAtFollower(frame);
      keepalive.received();
      if (message instanceof PeerFrame.Answer answer) {
        handsOut = onAnswer(answer, release);
      }
    } finally {
      if (!handsOut) {
        release.run();
      }
    }
  }

  /** Whether another frame may be given to {@link #onFrame}. */
  public boolean isReading() {
    return !handedOut.isFull();
  }

  /** Stops the link; it does not connect again. */
  public void close(String reason) {
    if (state == State.CLOSED) {
      return;
    }
    cancelTimer();
    State before = state;
    state = State.CLOSED;
    if (before == State.UP || before == State.CONNECTING) {
      transport.disconnect(reason);
    }
    if (before == State.UP) {
      tellDown();
    }
    followed.clear();
  }

  /** Returns whether the frame's memory is handed out, so that its receiver releases it. */
  private boolean onAnswer(PeerFrame.Answer message, Runnable release) {
    LinkedPartition following = fetches.get(message.fetchId());
    if (following == null || following.isCancelled()) {
      return false;
    }
    FollowerFetchResponse answer = message.toAnswer(following.topicId(), following.partition());
    FollowerFetchRequest fetch = Objects.requireNonNull(following.lastFetch());
    if (answer.endsFetch()) {
      fetches.remove(message.fetchId());
    }
    if (!(answer instanceof FollowerFetchResponse.Records records) || records.isEmpty()) {
      following.listener().answered(fetch, answer, () -> {});
      return false;
    }
    throttle.copied(
        records.topicId(),
        records.partition(),
        self,
        records.records().sizeInBytes(),
        clock.nanoTime());
    if (keepalive.carriedRecords()) {
      cancelTimer();
      scheduleKeepalive();
    }
    Runnable giveBack = handedOut.handOut(records.records().sizeInBytes(), release);
    if (handedOut.isFull()) {
      adaptReading();
    }
    following.listener().answered(fetch, answer, giveBack);
    return true;
  }

  // Connecting.

  private void connect() {
    state = State.CONNECTING;
    timer =
        transport.after(
            CONNECT_MS_MAX,
            () -> transport.disconnect("connection timed out after " + CONNECT_MS_MAX + " ms"));
    transport.connect();
  }

  private void connectAgain() {
    timer = null;
    if (state != State.PAUSING) {
      return;
    }
    if (followed.isEmpty()) {
      state = State.IDLE;
    } else {
      connect();
    }
  }

  private void tellDown() {
    fetches.clear();
    for (LinkedPartition following : List.copyOf(followed)) {
      following.forgetFetch();
      if (!following.isCancelled()) {
        following.listener().linkDown();
      }
    }
  }

  private void adaptReading() {
    if (state == State.UP) {
      boolean full = handedOut.isFull();
      keepalive.setReadingPaused(full);
      transport.setReading(!full);
    }
  }

  // Keepalive.

  private void scheduleKeepalive() {
    timer = transport.after(keepalive.nextCheckMs(), checkConnection);
  }

  private void checkConnection() {
    if (state != State.UP) {
      return;
    }
    if (keepalive.isDead()) {
      transport.disconnect(
          "nothing received from the leader for " + keepalive.deadAfterMs() + " ms");
      return;
    }
    reportMemory();
    if (keepalive.isPingDue()) {
      keepalive.sent();
      transport.sendPing();
    }
    scheduleKeepalive();
  }

  private void reportMemory() {
    boolean isShort = transport.isShortOfMemory();
    if (isShort != hasReportedShortage) {
      hasReportedShortage = isShort;
      transport.sendMemory(isShort);
    }
  }

  private void cancelTimer() {
    if (timer != null) {
      timer.cancel();
      timer = null;
    }
  }
}
