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
 * node. The next one continues only when complete requests alone leave room. So the reserved memory
 * stays below twice the sum of the limit and a frame, and the bytes that connections were reading
 * at that moment, and the reserve.
 *
 * <p>A huge frame on top of half of the memory could leave nothing for others, for as long as its
 * request waits. So a connection is closed if its share {@linkplain Share#crowdsOutOthers crowds
 * out the others}. Ordinary frames do not get that far: they wait for responses at three quarters.
 *
 * <p>Several owners together can fill the memory. So the first few bytes of each share also count
 * in a reserve, and a share that holds no more reads on while the reserve has room. If a small
 * owner starves all the same, {@link StuckRequests} closes connections of others.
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

  /** A share may have this part of the memory in the reserve, which is the part of others. */
  private static final int LIGHT_PART = 64;

  /** Less than a huge frame has when it grows to its full length. */
  private static final long LIGHT_BYTES_MAX = 4 << 20;

  private final long limitBytes;
  private final long lightBytes;
  private final StuckRequests stuck;

  /** The sum of the first {@link #lightBytes} of all shares. */
  private final AtomicLong inReserveBytes = new AtomicLong();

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

    private final AtomicInteger connections = new AtomicInteger();
    private volatile boolean admitted;

    private Share(Object owner) {
      this.owner = owner;
    }

    /**
     * Whether a connection may read on. If not, it is resumed later, once.
     *
     * @param midFrame whether it has a frame that is not complete
     */
    boolean mayRead(Paused connection, boolean midFrame) {
      if (allows(connection, midFrame)) {
        return true;
      }
      paused.add(connection);
      waiting.add(this);
      if (allows(connection, midFrame)) {
        // Memory was released, or a frame has ended, possibly before this connection was waiting.
        resumeAll();
      }
      return false;
    }

    private boolean allows(Paused connection, boolean midFrame) {
      return hasRoom() || hasReserve() || (midFrame && mayFinish(connection));
    }

    boolean hasRoom() {
      return reservedBytes.get() < limitBytes - RequestMemory.this.reservedBytes.get();
    }

    boolean isLight() {
      return reservedBytes.get() < lightBytes;
    }

    private boolean hasReserve() {
      return isLight()
          && (inReserveBytes.get() < limitBytes / PART_OF_OTHERS
              || (admitted && RequestMemory.this.reservedBytes.get() / 2 < limitBytes));
    }

    /** Whether the owner, while it is light, reads even if the reserve is used up. */
    void admit(boolean now) {
      admitted = now;
      if (now) {
        resumeAll();
      }
    }

    long reservedBytes() {
      return reservedBytes.get();
    }

    /** Whether connections wait, and not just for responses to the owner's own requests. */
    boolean waitsForOthers() {
      return !paused.isEmpty() && reservedBytes.get() - incompleteBytes.get() < lightBytes;
    }

    /** A connection that is closed if its requests are stuck while others starve. */
    StuckRequests.Holder holder(Consumer<String> evict) {
      return stuck.add(this, evict);
    }

    /** Returns what the share holds afterwards. */
    private long change(long more) {
      long after = reservedBytes.addAndGet(more);
      long light = Math.min(after, lightBytes) - Math.min(after - more, lightBytes);
      if (light != 0) {
        inReserveBytes.addAndGet(light);
      }
      return after;
    }

    /** Whether the share, with so many more bytes, would leave too little for other owners. */
    boolean crowdsOutOthers(long more) {
      return reservedBytes.get() + more
          > Math.max(limitBytes - limitBytes / PART_OF_OTHERS, SHARE_BYTES_MIN);
    }

    private boolean mayFinish(Paused connection) {
      AtomicReference<@Nullable Paused> ofNode = RequestMemory.this.favoured;
      // The node's favoured connection stays so: that of its share may be waiting for it.
      if (ofNode.get() == connection || (!isFull() && favoured.get() == connection)) {
        return true;
      }
      AtomicReference<@Nullable Paused> vacant = vacantFavour();
      return vacant != null && vacant.compareAndSet(null, connection);
    }

    /**
     * The favour that a connection can take now; null while the end of a request or frame is
     * awaited.
     */
    private @Nullable AtomicReference<@Nullable Paused> vacantFavour() {
      if (awaitsResponses()) {
        return null;
      }
      long all = RequestMemory.this.reservedBytes.get();
      boolean full = all >= limitBytes;
      long incomplete = full ? RequestMemory.this.incompleteBytes.get() : incompleteBytes.get();
      long ownComplete = full ? 0 : reservedBytes.get() - incomplete;
      AtomicReference<@Nullable Paused> favour = full ? RequestMemory.this.favoured : favoured;
      return favour.get() == null && ownComplete < limitBytes - (all - incomplete) ? favour : null;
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
      change(bytes);
      RequestMemory.this.reservedBytes.addAndGet(bytes);
    }

    void release(long bytes) {
      if (bytes == 0) {
        return;
      }
      long before = RequestMemory.this.reservedBytes.getAndAdd(-bytes);
      if (change(-bytes) == 0 && connections.get() == 0) {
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
    }

    boolean belongsTo(Object one) {
      return owner.equals(one);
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
      for (int left = paused.size(); left > 0; left--) {
        Paused connection = paused.poll();
        if (connection == null) {
          return;
        }
        connection.resume();
      }
    }
  }

  public RequestMemory(long limitBytes) {
    this.limitBytes = limitBytes;
    this.lightBytes = Math.min(limitBytes / LIGHT_PART, LIGHT_BYTES_MAX);
    this.stuck = new StuckRequests(limitBytes);
  }

  /** Makes room for small owners that starve. Called once a second, always by the same thread. */
  public void evictStuck() {
    stuck.check(waiting, reservedBytes.get());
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

  private boolean isFull() {
    return reservedBytes.get() >= limitBytes;
  }

  private static boolean ends(AtomicReference<@Nullable Paused> one, Paused connection) {
    return one.get() == connection && one.compareAndSet(connection, null);
  }

  public long reservedBytes() {
    return reservedBytes.get();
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
          || share.hasReserve()
          || (share.incompleteBytes.get() > 0 && share.vacantFavour() != null)) {
        share.resumeAll();
      }
    }
  }
}
