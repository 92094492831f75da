package dev.ritsem.broker.replication.fetch;

import dev.ritsem.base.time.Clock;

/**
 * Detects a lost connection. A side that has sent nothing for {@value #PING_AFTER_MS} ms sends a
 * ping; a side that has received nothing for {@value #DEAD_AFTER_MS} ms closes the connection. If
 * the check itself ran late, because the process was paused, it is repeated first.
 *
 * <p>After some seconds without records both limits grow to {@value #REST_PING_AFTER_MS} and
 * {@value #REST_DEAD_AFTER_MS} ms. The next record restores them, and the other side has {@value
 * #DEAD_AFTER_MS} ms from then on.
 */
final class Keepalive {
  static final long PING_AFTER_MS = 900;
  static final long DEAD_AFTER_MS = 2_000;
  static final long REST_PING_AFTER_MS = 3_000;
  static final long REST_DEAD_AFTER_MS = 7_000;

  /** Time after the last record from which on this side accepts longer silence. */
  private static final long PATIENT_AFTER_MS = 7_000;

  /**
   * Time after the last record from which on this side pings less often: only after the other side
   * accepts longer silence.
   */
  private static final long QUIET_AFTER_MS = 10_000;

  /** How late a check may run and still count. */
  private static final long LATE_MS = 500;

  private static final long NANOS_PER_MS = 1_000_000L;

  private final Clock clock;
  private long lastSentNanos;
  private long lastReceivedNanos;
  private long lastRecordsNanos;
  private long nextCheckNanos;
  private boolean readingPaused;

  Keepalive(Clock clock) {
    this.clock = clock;
    connected();
  }

  /** A connection begins. It does not rest, like its other side, whatever the last one did. */
  void connected() {
    lastSentNanos = clock.nanoTime();
    lastReceivedNanos = lastSentNanos;
    lastRecordsNanos = lastSentNanos;
    nextCheckNanos = lastSentNanos;
    readingPaused = false;
  }

  void sent() {
    lastSentNanos = clock.nanoTime();
  }

  void received() {
    lastReceivedNanos = clock.nanoTime();
  }

  /**
   * Records went over the connection, in either direction.
   *
   * @return whether that ended a rest: then {@link #nextCheckMs} has become shorter
   */
  boolean carriedRecords() {
    boolean rested = msSince(lastRecordsNanos) >= PATIENT_AFTER_MS;
    lastRecordsNanos = clock.nanoTime();
    if (rested) {
      received();
    }
    return rested;
  }

  /** Whether this side has stopped reading: then silence proves nothing about the other side. */
  void setReadingPaused(boolean paused) {
    readingPaused = paused;
    received();
  }

  boolean isPingDue() {
    return msSince(lastSentNanos) >= pingAfterMs();
  }

  boolean isDead() {
    if (msSince(nextCheckNanos) > LATE_MS) {
      received();
    }
    return !readingPaused && msSince(lastReceivedNanos) >= deadAfterMs();
  }

  /** How long the other side may be silent now. */
  long deadAfterMs() {
    return msSince(lastRecordsNanos) >= PATIENT_AFTER_MS ? REST_DEAD_AFTER_MS : DEAD_AFTER_MS;
  }

  /** How long until there may be something to do, at least 1 ms. */
  long nextCheckMs() {
    long ping = pingAfterMs() - msSince(lastSentNanos);
    long dead = readingPaused ? deadAfterMs() : deadAfterMs() - msSince(lastReceivedNanos);
    long delayMs = Math.max(1, Math.min(ping, dead));
    nextCheckNanos = clock.nanoTime() + delayMs * NANOS_PER_MS;
    return delayMs;
  }

  private long pingAfterMs() {
    // To who does not read, records may be on their way that end the other side's rest already.
    boolean rests = !readingPaused && msSince(lastRecordsNanos) >= QUIET_AFTER_MS;
    return rests ? REST_PING_AFTER_MS : PING_AFTER_MS;
  }

  /** Rounded down, so that no timer expires early. */
  private long msSince(long nanos) {
    return Math.floorDiv(clock.nanoTime() - nanos, NANOS_PER_MS);
  }
}
