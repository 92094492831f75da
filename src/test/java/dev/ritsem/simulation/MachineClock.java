package dev.ritsem.simulation;

import dev.ritsem.base.time.Clock;

/**
 * The clock of one machine, with a constant offset and a small drift. It continues while processes
 * are paused.
 */
final class MachineClock implements Clock {
  /** The time of day at the start of a simulation. */
  static final long START_MS = 1_700_000_000_000L;

  private static final long US_PER_MS = 1_000L;
  private static final long NANOS_PER_US = 1_000L;

  private final Scheduler scheduler;
  private final long offsetMs;
  private final double rate;

  /**
   * @param offsetMs how far the time of day is off
   * @param rate how many of its seconds pass in a second: about 1
   */
  MachineClock(Scheduler scheduler, long offsetMs, double rate) {
    this.scheduler = scheduler;
    this.offsetMs = offsetMs;
    this.rate = rate;
  }

  @Override
  public long nowMs() {
    return START_MS + offsetMs + nowUs() / US_PER_MS;
  }

  @Override
  public long nanoTime() {
    return nowUs() * NANOS_PER_US;
  }

  private long nowUs() {
    return (long) (scheduler.nowUs() * rate);
  }
}
