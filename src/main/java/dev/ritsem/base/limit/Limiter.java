package dev.ritsem.base.limit;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/**
 * A semaphore with owners: counts the calls, bytes or connections that each user or address holds.
 * Unlike {@link SharedBudget}, it never takes anything back. The limits are arguments because they
 * can differ between owners and change at run time. Thread-safe; does not block.
 *
 * @param <K> the owners
 */
public final class Limiter<K> {
  /** The reserve is this part of a limit, and comes on top of it. */
  private static final int RESERVE_PART = 4;

  /** An owner may hold this part of what is left of the reserve, rounded up. */
  private static final int REST_PART = 32;

  /** Contains no zeros. Guarded by this, like all fields. */
  private final Map<K, Long> held = new HashMap<>();

  /** Contains no empty queues. They are linked sets, so that thousands can withdraw quickly. */
  private final Map<K, Set<Waiting>> waiting = new HashMap<>();

  private long total;

  private record Waiting(long ownerLimit, Runnable admit) {}

  /** Acquires an amount, unless that would exceed the total limit or the owner's limit. */
  public synchronized boolean tryAcquire(K owner, long amount, long limit, long ownerLimit) {
    if (total + amount > limit || heldBy(owner) + amount > ownerLimit) {
      return false;
    }
    acquire(owner, amount);
    return true;
  }

  /**
   * Like {@link #tryAcquire}, for owners that may collude. Beyond the total limit, owners that hold
   * little share a reserve of a quarter of it. Each gets less than the one before, so with a limit
   * of hundreds it takes dozens of them to shut another out.
   */
  public synchronized boolean tryAcquireWithReserve(
      K owner, long amount, long limit, long ownerLimit) {
    boolean hasRoom = hasRoomWithReserve(owner, amount, limit, ownerLimit);
    if (hasRoom) {
      acquire(owner, amount);
    }
    return hasRoom;
  }

  /** Whether {@link #tryAcquireWithReserve} would succeed now. */
  public synchronized boolean hasRoomWithReserve(
      K owner, long amount, long limit, long ownerLimit) {
    long wanted = heldBy(owner) + amount;
    long rest = limit / RESERVE_PART - Math.max(0, total - limit);
    return wanted <= ownerLimit
        && (total + amount <= limit || wanted <= (rest + REST_PART - 1) / REST_PART);
  }

  /** Acquires an amount regardless of any limit. */
  public synchronized void acquire(K owner, long amount) {
    long sum = heldBy(owner) + amount;
    if (sum == 0) {
      held.remove(owner);
    } else {
      held.put(owner, sum);
    }
    total += amount;
  }

  /**
   * Acquires one unit as soon as the owner is below its limit, in the order of the calls. The
   * caller must bound the number of waiting calls.
   *
   * @param executor completes the stage if it had to wait
   */
  public synchronized CompletionStage<Void> acquireWhenFree(
      K owner, long ownerLimit, Executor executor) {
    if (tryAcquire(owner, 1, Long.MAX_VALUE, ownerLimit)) {
      return CompletableFuture.completedFuture(null);
    }
    CompletableFuture<Void> acquired = new CompletableFuture<>();
    enqueue(owner, ownerLimit, () -> executor.execute(() -> acquired.complete(null)));
    return acquired;
  }

  /**
   * The same for a caller that may give up: see {@link #withdraw}.
   *
   * @param admit runs once the unit is acquired, on this thread or on the one that releases a unit.
   *     Each waiting call needs its own
   */
  public void runWhenFree(K owner, long ownerLimit, Runnable admit) {
    synchronized (this) {
      if (!tryAcquire(owner, 1, Long.MAX_VALUE, ownerLimit)) {
        enqueue(owner, ownerLimit, admit);
        return;
      }
    }
    admit.run();
  }

  /** Ends the wait of {@link #runWhenFree}. Returns false if the unit has been acquired. */
  public synchronized boolean withdraw(K owner, long ownerLimit, Runnable admit) {
    Set<Waiting> queue = waiting.get(owner);
    if (queue == null || !queue.remove(new Waiting(ownerLimit, admit))) {
      return false;
    }
    if (queue.isEmpty()) {
      waiting.remove(owner);
    }
    return true;
  }

  private synchronized void enqueue(K owner, long ownerLimit, Runnable admit) {
    waiting
        .computeIfAbsent(owner, first -> new LinkedHashSet<>())
        .add(new Waiting(ownerLimit, admit));
  }

  /** Releases an amount that the owner has acquired. */
  public void release(K owner, long amount) {
    List<Runnable> admitted = new ArrayList<>(0);
    synchronized (this) {
      acquire(owner, -amount);
      Set<Waiting> queue = waiting.get(owner);
      if (queue == null) {
        return;
      }
      for (Iterator<Waiting> inOrder = queue.iterator(); inOrder.hasNext(); ) {
        Waiting first = inOrder.next();
        if (!tryAcquire(owner, 1, Long.MAX_VALUE, first.ownerLimit())) {
          break;
        }
        inOrder.remove();
        admitted.add(first.admit());
      }
      if (queue.isEmpty()) {
        waiting.remove(owner);
      }
    }
    admitted.forEach(Runnable::run);
  }

  public synchronized long heldBy(K owner) {
    return held.getOrDefault(owner, 0L);
  }

  public synchronized long total() {
    return total;
  }
}
