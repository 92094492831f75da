package dev.ritsem.testing;

import dev.ritsem.base.limit.AttemptThreads;
import dev.ritsem.base.time.Clock;
import java.util.ArrayDeque;
import java.util.Queue;

/** {@link AttemptThreads} whose tasks a test runs. Each look at the processor time takes 1 ms. */
public final class ManualAttempts implements Clock {
  public final Queue<Runnable> quick = new ArrayDeque<>();
  public final Queue<Runnable> slow = new ArrayDeque<>();
  public final AttemptThreads threads = new AttemptThreads(quick::add, slow::add, this);

  private long cpuNanos;

  /** Runs what can run while the slow threads are busy. */
  public void runQuick() {
    while (!quick.isEmpty()) {
      quick.remove().run();
    }
  }

  public void runAll() {
    for (runQuick(); !slow.isEmpty(); runQuick()) {
      slow.remove().run();
    }
  }

  @Override
  public long nowMs() {
    return 0;
  }

  @Override
  public long nanoTime() {
    return 0;
  }

  @Override
  public long threadCpuNanos() {
    cpuNanos += 1_000_000;
    return cpuNanos;
  }
}
