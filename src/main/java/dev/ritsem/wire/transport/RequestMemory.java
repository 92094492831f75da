package dev.ritsem.wire.transport;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The memory of all requests that were received, completely or in part, and are not answered. Bytes
 * are reserved when they arrive, never for an announced length. At the limit connections stop
 * reading.
 *
 * <p>Each owner, such as a user, has a {@link Share}, which may be as large as the memory that is
 * free. So one owner alone gets half of it.
 *
 * <p>A share may be full of incomplete frames. To avoid a deadlock, one of its connections at a
 * time may continue until its frame is complete; if the whole memory is full, one connection of the
 * node. The next one continues only when there is slack, or no responses are worth waiting for.
 *
 * <p>A huge frame on top of half of the memory could leave nothing for others, for as long as its
 * request waits. So a connection is closed if its share {@linkplain Share#crowdsOutOthers crowds
 * out the others}. Ordinary frames do not get that far: they wait for responses at three quarters.
 *
 * <p>Several owners together can fill the memory, so as much again is kept for those that hold
 * little. What may be reserved depends on how much is:
 *
 * <ul>
 *   <li>Up to the limit and a quarter, the <em>slack</em>, connections take the bytes that they
 *       have read. Beyond it, no frame begins or grows without asking.
 *   <li>Up to an eighth below twice the limit, an owner may take what {@link RequestGrants} has
 *       granted it. If that fails, connections of others are closed.
 *   <li>Up to twice the limit, an owner may hold a 64th of what is left.
 * </ul>
 *
 * <p>Only the node's favoured connection goes further, with one frame, and not by the last step of
 * a huge one.
 *
 * <p>Thread-safe.
 */
public final class RequestMemory {
  /** A connection that stopped reading. */
  public interface Paused {
    /** There may be memory again; the connection checks that on its own loop. */
    void resume();
  }

  /** One share leaves this part of the memory to the others. */
  private static final int PART_OF_OTHERS = 8;

  /** Complete requests beyond this part of the memory are awaited by a share that is too large. */
  private static final int PART_WORTH_WAITING = 16;

  /** What an owner may have however small the memory is, so that ordinary frames always pass. */
  private static final long SHARE_BYTES_MIN = 8 << 20;

  /** The part of the limit by which reads that were under way, and finished frames, exceed it. */
  private static final int SLACK_PART = 4;

  /** An owner is light while it holds less than this part of what is left of twice the limit. */
  private static final int LIGHT_PART = 64;

  /** A step of more than this part of the limit must fit into the slack. Others may exceed it. */
  private static final int LARGE_STEP_PART = 32;

  private final long limitBytes;
  private final long slackEndBytes;
  private final long grantsEndBytes;
  private final RequestGrants grants;

  /** Of clients that have yet to authenticate. They have a budget of their own, and no share. */
  private final AtomicLong unauthenticatedBytes = new AtomicLong();

  private final AtomicLong reservedBytes = new AtomicLong();

  /** The part of the reserved bytes that belongs to incomplete frames. */
  private final AtomicLong incompleteBytes = new AtomicLong();

  private final AtomicReference<@Nullable Paused> favoured = new AtomicReference<>();

  /** The shares with connections or reserved bytes. */
  private final ConcurrentHashMap<Object, Share> shares = new ConcurrentHashMap<>();

  /** The shares with connections that stopped reading. */
  private final Set<Share> waiting = ConcurrentHashMap.newKeySet();

  /** The requests of one owner. */
  public final class Share {
    private final Object owner;
    private final AtomicLong reservedBytes = new AtomicLong();
    private final AtomicLong incompleteBytes = new AtomicLong();
    private final AtomicReference<@Nullable Paused> favoured = new AtomicReference<>();
    private final ConcurrentLinkedQueue<Paused> paused = new ConcurrentLinkedQueue<>();

    /** Whether their step fits is not known here, so they ask after every release. They are few. */
    private final ConcurrentLinkedQueue<Paused> pausedForLargeStep = new ConcurrentLinkedQueue<>();

    /** The least that a paused connection has asked for; the limit if none is paused. */
    private final AtomicLong leastStepBytes = new AtomicLong(limitBytes);

    private final AtomicInteger connections = new AtomicInteger();

    /** The least that the owner was not allowed to hold since the last check. */
    private final AtomicLong leastRefusedBytes = new AtomicLong(Long.MAX_VALUE);

    /** The owner's fair share; 0 unless it has waited recently. */
    private volatile long grantedBytes;

    private Share(Object owner) {
      this.owner = owner;
    }

    /**
     * Whether a connection may read on. If not, it is resumed later, once.
     *
     * @param midFrame whether it has a frame that is not complete
     * @param step how many more bytes it has to reserve first
     */
    boolean mayRead(Paused connection, boolean midFrame, long step) {
      if (allows(connection, midFrame, step)) {
        return true;
      }
      leastRefusedBytes.accumulateAndGet(reservedBytes.get() + step, Math::min);
      (isLarge(step) ? pausedForLargeStep : paused).add(connection);
      leastStepBytes.accumulateAndGet(step, Math::min);
      waiting.add(this);
      if (allows(connection, midFrame, step)) {
        // Memory was released, or a frame has ended, possibly before this connection was waiting.
        resumeAll();
      }
      return false;
    }

    private boolean allows(Paused connection, boolean midFrame, long step) {
      return (hasRoom() && (!isLarge(step) || hasSlack(step)))
          || hasReserve(step)
          || (midFrame && mayFinish(connection, step));
    }

    boolean hasRoom() {
      return reservedBytes.get() < limitBytes - RequestMemory.this.reservedBytes.get();
    }

    /** A grant is also a bound: else many busy owners would keep the reserve used up. */
    private boolean hasReserve(long step) {
      long own = reservedBytes.get() + step;
      long all = RequestMemory.this.reservedBytes.get() + step;
      long granted = grantedBytes;
      boolean light = own < (2 * limitBytes - all) / LIGHT_PART;
      return granted == 0 ? light : own < granted && (light || all < grantsEndBytes);
    }

    /** Connections that wait ask again, so the next check sees whether they are still refused. */
    void grant(long bytes) {
      grantedBytes = bytes;
      if (bytes > 0) {
        resumeAll();
      }
    }

    long grantedBytes() {
      return grantedBytes;
    }

    /** {@link Long#MAX_VALUE} if no connection was paused since the last call. */
    long takeLeastRefusedBytes() {
      return leastRefusedBytes.getAndSet(Long.MAX_VALUE);
    }

    long reservedBytes() {
      return reservedBytes.get();
    }

    /** A connection that is closed if the owner exceeds its fair share while others starve. */
    RequestGrants.Holder holder(Consumer<String> evict) {
      return grants.add(this, evict);
    }

    /** Whether the share, with so many more bytes, would leave too little for other owners. */
    boolean crowdsOutOthers(long more) {
      return reservedBytes.get() + more
              > Math.max(limitBytes - limitBytes / PART_OF_OTHERS, SHARE_BYTES_MIN)
          || (more > SHARE_BYTES_MIN
              && RequestMemory.this.reservedBytes.get() + more > grantsEndBytes);
    }

    @SuppressWarnings("ReferenceEquality")
    private boolean mayFinish(Paused connection, long step) {
      AtomicReference<@Nullable Paused> ofNode = RequestMemory.this.favoured;
      // The node's favoured connection stays so: that of its share may be waiting for it.
      if (ofNode.get() == connection || (!isFull(step) && favoured.get() == connection)) {
        return true;
      }
      AtomicReference<@Nullable Paused> vacant = vacantFavour(step);
      return vacant != null && vacant.compareAndSet(null, connection);
    }

    /**
     * The favour that a connection can take now; null while the end of a request or frame is
     * awaited.
     */
    private @Nullable AtomicReference<@Nullable Paused> vacantFavour(long step) {
      if (awaitsResponses()) {
        return null;
      }
      long all = RequestMemory.this.reservedBytes.get();
      if (isFull(step)) {
        long complete = all - RequestMemory.this.incompleteBytes.get();
        boolean mayGrow =
            hasSlack(isLarge(step) ? step : 0) || complete <= limitBytes / PART_WORTH_WAITING;
        return mayGrow && RequestMemory.this.favoured.get() == null
            ? RequestMemory.this.favoured
            : null;
      }
      long incomplete = incompleteBytes.get();
      long ownComplete = reservedBytes.get() - incomplete;
      return favoured.get() == null && ownComplete < limitBytes - (all - incomplete)
          ? favoured
          : null;
    }

    /**
     * Whether the share is close to crowding out others, and responses will make room. A few small
     * requests are not awaited: they may themselves wait for one that is not read yet.
     */
    private boolean awaitsResponses() {
      // In this order a concurrent change errs only before a release, which resumes connections.
      long reserved = reservedBytes.get();
      long complete = reserved - incompleteBytes.get();
      return reserved > limitBytes - 2 * (limitBytes / PART_OF_OTHERS)
          && complete > limitBytes / PART_WORTH_WAITING;
    }

    /**
     * So many of the reserved bytes more, or less if it is negative, belong to incomplete frames.
     */
    void countIncomplete(long more) {
      incompleteBytes.addAndGet(more);
      RequestMemory.this.incompleteBytes.addAndGet(more);
    }

    void reserve(long bytes) {
      reservedBytes.addAndGet(bytes);
      RequestMemory.this.reservedBytes.addAndGet(bytes);
    }

    void release(long bytes) {
      if (bytes == 0) {
        return;
      }
      long before = RequestMemory.this.reservedBytes.getAndAdd(-bytes);
      if (reservedBytes.addAndGet(-bytes) == 0 && connections.get() == 0) {
        forgetUnused(owner);
      }
      // Below the limit the favoured connections of the shares continue.
      resumeWaiting(before >= limitBytes && before - bytes < limitBytes);
    }

    /** The connection's frame is complete, or the connection is closed. */
    void frameEnded(Paused connection) {
      boolean ended = ends(favoured, connection);
      if (ends(RequestMemory.this.favoured, connection) || ended) {
        resumeWaiting(true);
      }
    }

    /** A connection that waits is closed. */
    void forget(Paused connection) {
      paused.remove(connection);
      pausedForLargeStep.remove(connection);
    }

    /** A connection of the owner has ended. Its requests may still be pending. */
    void leave() {
      shares.computeIfPresent(
          owner,
          (key, share) -> {
            share.connections.decrementAndGet();
            return share.isUnused() ? null : share;
          });
    }

    private boolean isUnused() {
      return connections.get() == 0 && reservedBytes.get() == 0;
    }

    private void resumeAll() {
      waiting.remove(this);
      leastStepBytes.set(limitBytes);
      resume(paused);
      resume(pausedForLargeStep);
    }
  }

  public RequestMemory(long limitBytes) {
    // Multiples of it must not overflow.
    this.limitBytes = Math.min(limitBytes, Long.MAX_VALUE / 4);
    this.slackEndBytes = this.limitBytes + this.limitBytes / SLACK_PART;
    this.grantsEndBytes = 2 * this.limitBytes - this.limitBytes / PART_OF_OTHERS;
    this.grants = new RequestGrants(this.limitBytes);
  }

  /** Makes room for owners that wait. Called once a second, always by the same thread. */
  public void enforceFairShares() {
    // Well below the end of the grants, so that the room is not gone again at once.
    long afterEvictionBytes = limitBytes + limitBytes / 2;
    grants.check(shares.values(), afterEvictionBytes - reservedBytes.get());
  }

  /** Whether any connection may take so many bytes for what it has read already. */
  boolean hasSlack(long more) {
    return reservedBytes.get() + more <= slackEndBytes;
  }

  /** A client that has yet to authenticate holds more, or less if it is negative. */
  void countUnauthenticated(long more) {
    unauthenticatedBytes.addAndGet(more);
  }

  /** The share of an owner, for one more connection until {@link Share#leave}. */
  Share join(Object owner) {
    return shares.compute(
        owner,
        (key, known) -> {
          Share share = known == null ? new Share(owner) : known;
          share.connections.incrementAndGet();
          return share;
        });
  }

  private void forgetUnused(Object owner) {
    shares.computeIfPresent(owner, (key, share) -> share.isUnused() ? null : share);
  }

  private boolean isFull(long step) {
    return reservedBytes.get() >= limitBytes || (isLarge(step) && !hasSlack(step));
  }

  private boolean isLarge(long step) {
    return step > limitBytes / LARGE_STEP_PART;
  }

  private static void resume(ConcurrentLinkedQueue<Paused> paused) {
    for (int left = paused.size(); left > 0; left--) {
      Paused connection = paused.poll();
      if (connection == null) {
        return;
      }
      connection.resume();
    }
  }

  @SuppressWarnings("ReferenceEquality")
  private static boolean ends(AtomicReference<@Nullable Paused> one, Paused connection) {
    return one.get() == connection && one.compareAndSet(connection, null);
  }

  public long reservedBytes() {
    return reservedBytes.get() + unauthenticatedBytes.get();
  }

  /**
   * @param all also those without room, because another of their connections may finish its frame
   */
  private void resumeWaiting(boolean all) {
    // No shortcut through isEmpty(): the set counts its elements after it changes them, so it can
    // report none while another thread adds one, and a connection would miss its last wake-up.
    for (Share share : waiting) {
      if (all
          || share.hasRoom()
          || share.hasReserve(share.leastStepBytes.get())
          || (share.incompleteBytes.get() > 0 && share.vacantFavour(0) != null)) {
        share.resumeAll();
      } else {
        resume(share.pausedForLargeStep);
      }
    }
  }
}
