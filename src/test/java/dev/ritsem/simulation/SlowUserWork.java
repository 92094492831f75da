package dev.ritsem.simulation;

import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.server.LongRounds;
import dev.ritsem.broker.server.handler.record.ProduceHandler;
import dev.ritsem.simulation.SimulatedThreads.EventLoop;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * The clock of a front end in which an append or a read sometimes takes time, and stalls its event
 * loop meanwhile. Only the stack shows whose work is measured.
 */
final class SlowUserWork implements Clock {
  private static final int PAUSE_MS_MAX = 800;

  /** Long enough for turns, for a rest, and for the pause after a long turn. */
  private static final int[] WORK_MS_MAX = {50, 250, 500};

  private final BrokerProcess process;
  private final BooleanSupplier isSlow;
  private long nextSlowMs;

  /** The clock has jumped to the end of the slow work, and stands until that time has come. */
  private long busyUntilNanos;

  SlowUserWork(BrokerProcess process, BooleanSupplier isSlow) {
    this.process = process;
    this.isSlow = isSlow;
  }

  @Override
  public long nowMs() {
    return process.machine().clock().nowMs();
  }

  @Override
  public long nanoTime() {
    long nanos = Math.max(busyUntilNanos, process.machine().clock().nanoTime());
    long nowMs = process.machine().scheduler().nowMs();
    if (nowMs >= nextSlowMs && isSlow.getAsBoolean() && isMeasuringUser()) {
      Random random = process.cluster().random();
      int workMs = 1 + random.nextInt(WORK_MS_MAX[random.nextInt(WORK_MS_MAX.length)]);
      nextSlowMs = nowMs + workMs + random.nextInt(PAUSE_MS_MAX);
      busyUntilNanos = nanos + TimeUnit.MILLISECONDS.toNanos(workMs);
      process.threads().eventLoops().stream()
          .filter(EventLoop::isCurrent)
          .forEach(loop -> loop.stallFor(workMs));
    }
    return nanos;
  }

  private static boolean isMeasuringUser() {
    String caller =
        StackWalker.getInstance()
            .walk(frames -> frames.skip(2).findFirst())
            .orElseThrow()
            .getClassName();
    return caller.startsWith(ProduceHandler.class.getName())
        || caller.startsWith(LongRounds.class.getName());
  }
}
