package dev.ritsem.testing;

import dev.ritsem.base.time.Clock;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** A clock that moves on with each reading of a duration, as if the caller had worked. */
public final class SteppingClock implements Clock {
  private final AtomicLong nanos = new AtomicLong();
  private final long stepNanos;

  public SteppingClock(long stepMs) {
    this.stepNanos = TimeUnit.MILLISECONDS.toNanos(stepMs);
  }

  @Override
  public long nowMs() {
    return TimeUnit.NANOSECONDS.toMillis(nanos.get());
  }

  @Override
  public long nanoTime() {
    return nanos.addAndGet(stepNanos);
  }

  @Override
  public long threadCpuNanos() {
    return nanoTime();
  }
}
