package dev.ritsem.base.concurrent;

/** A listener that waits, for example for the progress of a partition. It runs at most once. */
@FunctionalInterface
public interface Waiter {
  /**
   * Removes the listener. The listener may still be running or about to run on another thread when
   * this returns; once it has run, or was cancelled before, this does nothing.
   */
  void cancel();
}
