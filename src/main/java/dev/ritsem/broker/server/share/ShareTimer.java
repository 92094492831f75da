package dev.ritsem.broker.server.share;

import dev.ritsem.base.concurrent.Waiter;

/** Runs tasks later. Thread-safe. */
@FunctionalInterface
public interface ShareTimer {
  /** A task that is cancelled is not referred to any more. */
  Waiter runIn(long delayMs, Runnable task);
}
