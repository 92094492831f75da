package dev.ritsem.testkit.internal;

import java.time.Duration;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;

/**
 * One direction of some connections: open, delayed or held. Thread-safe.
 *
 * <p>A held direction behaves as a network that loses packets does to TCP: data arrive late, after
 * the direction is open again, if the connection still exists.
 */
public final class ProxyDirection {
  private final Lock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();
  private boolean isHeld;
  private long delayNanos;

  /** Nothing passes until {@link #open}. */
  public void hold() {
    lock.lock();
    try {
      isHeld = true;
    } finally {
      lock.unlock();
    }
  }

  /** Everything passes again, at once. */
  public void open() {
    lock.lock();
    try {
      isHeld = false;
      delayNanos = 0;
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /** Each piece passes that much later; those behind it wait their turn. */
  public void delay(Duration delay) {
    lock.lock();
    try {
      delayNanos = delay.toNanos();
    } finally {
      lock.unlock();
    }
  }

  public boolean isHeld() {
    lock.lock();
    try {
      return isHeld;
    } finally {
      lock.unlock();
    }
  }

  /** Returns when bytes that were taken from the sender just now may go on to the receiver. */
  public void pass() throws InterruptedException {
    lock.lock();
    try {
      long left = delayNanos;
      while (left > 0 && delayNanos > 0) {
        left = changed.awaitNanos(left);
      }
      while (isHeld) {
        changed.await();
      }
    } finally {
      lock.unlock();
    }
  }
}
