package dev.ritsem.broker.server.share;

/** Runs tasks later. Thread-safe. */
@FunctionalInterface
public interface ShareTimer {
  void runIn(long delayMs, Runnable task);
}
