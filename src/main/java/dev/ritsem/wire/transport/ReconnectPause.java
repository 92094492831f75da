package dev.ritsem.wire.transport;

import dev.ritsem.base.time.Backoff;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/**
 * How long a connection is left alone after it could not be made: twice as long with each failure
 * in a row, up to the longest pause, give or take a fifth by chance.
 */
final class ReconnectPause {

  private final TransportOptions options;
  private final Backoff backoff;
  private int failures;
  private long notBeforeNanos;
  private String lastFailure = "";

  ReconnectPause(TransportOptions options, RandomGenerator random) {
    this.options = options;
    this.backoff =
        new Backoff(options.reconnectBackoffMs(), options.reconnectBackoffMaxMs(), random);
    this.notBeforeNanos = options.clock().nanoTime();
  }

  boolean isOver() {
    return options.clock().nanoTime() - notBeforeNanos >= 0;
  }

  /** What went wrong last, for people. */
  String lastFailure() {
    return lastFailure;
  }

  /** A connect failed. */
  void onFailure(String reason) {
    lastFailure = reason;
    failures++;

    notBeforeNanos =
        options.clock().nanoTime() + TimeUnit.MILLISECONDS.toNanos(backoff.pauseMs(failures));
  }

  void onSuccess() {
    failures = 0;
  }
}
