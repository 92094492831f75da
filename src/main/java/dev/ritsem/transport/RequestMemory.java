package dev.ritsem.transport;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The memory of all requests that were received, completely or in part, and are not answered. Bytes
 * are reserved when they arrive, never for an announced length. At the limit connections stop
 * reading.
 *
 * <p>Each owner, such as a user, has a {@link Share}, which may be as large as the memory that is
 * free. So one owner alone gets half of it, and others always find room.
 *
 * <p>A share may be full of incomplete frames. To avoid a deadlock, one of its connections at a
 * time may continue until its frame is complete; if the whole memory is full, one connection of the
 * node. So the reserved memory exceeds the limit by at most one frame and the bytes that
 * connections were reading at that moment.
 *
 * <p>Thread-safe.
 */
public final class RequestMemory {
  /** A connection that stopped reading. */
  public interface Paused {
    /** There may be memory again: look, on your own loop. */
    void resume();
  }

  private final long limitBytes;
  private final AtomicLong reservedBytes = new AtomicLong();
  private final AtomicReference<@Nullable Paused> favoured = new AtomicReference<>();

  /** Those with connections or reserved bytes. */
  private final ConcurrentHashMap<Object, Share> shares = new ConcurrentHashMap<>();

  /** Those with connections that stopped reading. */
  private final Set<Share> waiting = ConcurrentHashMap.newKeySet();

  /** The requests of one owner. */
  public final class Share {
    private final Object owner;
    private final AtomicLong reservedBytes = new AtomicLong();
    private final AtomicReference<@Nullable Paused> favoured = new AtomicReference<>();
    private final ConcurrentLinkedQueue<Paused> paused = new ConcurrentLinkedQueue<>();

    private final AtomicInteger connections = new AtomicInteger();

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
      return hasRoom() || (midFrame && mayFinish(connection));
    }

    boolean hasRoom() {
      return reservedBytes.get() < limitBytes - RequestMemory.this.reservedBytes.get();
    }

    /** The node's favoured connection stays so: that of its share may be waiting for it. */
    private boolean mayFinish(Paused connection) {
      AtomicReference<@Nullable Paused> ofNode = RequestMemory.this.favoured;
      boolean isFull = RequestMemory.this.reservedBytes.get() >= limitBytes;
      return favours(isFull || ofNode.get() == connection ? ofNode : favoured, connection);
    }

    void reserve(long bytes) {
      reservedBytes.addAndGet(bytes);
      RequestMemory.this.reservedBytes.addAndGet(bytes);
    }

    void release(long bytes) {
      if (bytes == 0) {
        return;
      }
      RequestMemory.this.reservedBytes.addAndGet(-bytes);
      if (reservedBytes.addAndGet(-bytes) == 0 && connections.get() == 0) {
        forgetUnused(owner);
      }
      resumeWaiting(false);
    }

    /** The connection's frame is complete, or the connection is closed. */
    void frameEnded(Paused connection) {
      boolean ended = ends(favoured, connection);
      if (ends(RequestMemory.this.favoured, connection) || ended) {
        resumeWaiting(true);
      }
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

  private static boolean favours(AtomicReference<@Nullable Paused> one, Paused connection) {
    return one.get() == connection || one.compareAndSet(null, connection);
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
    if (!waiting.isEmpty()) {
      for (Share share : waiting) {
        if (all || share.hasRoom()) {
          share.resumeAll();
        }
      }
    }
  }
}
