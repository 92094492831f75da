package dev.ritsem.broker.registry;

import dev.ritsem.base.limit.HeapGuard;
import dev.ritsem.base.time.Clock;
import dev.ritsem.wire.registryclient.RegistryException;
import java.time.Duration;

/**
 * The time limit of one call. The work for each stored version is bounded, but a subject can have
 * thousands of versions, and all users share a few threads.
 */
final class CallDeadline {
  private static final Duration LIMIT = Duration.ofSeconds(10);

  private final Clock clock;
  private final long startNanos;

  CallDeadline(Clock clock) {
    this.clock = clock;
    this.startNanos = clock.nanoTime();
  }

  /**
   * Call this before parsing each stored version, of which nothing may be retained.
   *
   * @throws RegistryException if the time is up
   */
  void check() {
    HeapGuard.beginPart();
    if (clock.nanoTime() - startNanos > LIMIT.toNanos()) {
      throw RegistryException.timedOut(
          "Processing the stored versions took more than %s seconds. If this happens again, delete old versions."
              .formatted(LIMIT.toSeconds()));
    }
  }
}
