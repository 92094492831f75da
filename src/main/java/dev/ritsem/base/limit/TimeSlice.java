package dev.ritsem.base.limit;

import dev.ritsem.base.time.Clock;
import java.util.concurrent.TimeUnit;

/**
 * The time for a loop on a shared thread, whose steps can cost far more than their size suggests.
 * Only the work of the thread counts, so neither a garbage collection nor a busy machine ends it.
 * It must stay on the thread that has created it.
 */
public final class TimeSlice {
  /** For work that goes on by itself. */
  public static final long STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  /** For a response, whose client has to ask for the rest. */
  public static final long RESPONSE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private final Clock clock;
  private final long lengthNanos;
  private final long begunNanos;
  private final long workedNanos;

  /** Begins now. */
  public TimeSlice(Clock clock, long lengthNanos) {
    this.clock = clock;
    this.lengthNanos = lengthNanos;
    this.begunNanos = clock.nanoTime();
    this.workedNanos = clock.threadCpuNanos();
  }

  /** Cheap enough for each step of a loop. */
  public boolean isOver() {
    return clock.nanoTime() - begunNanos >= lengthNanos && leftNanos() <= 0;
  }

  /** Negative if it is exceeded. Takes a system call. */
  public long leftNanos() {
    return lengthNanos - (clock.threadCpuNanos() - workedNanos);
  }
}
