package dev.ritsem.server;

import com.sun.management.OperatingSystemMXBean;
import dev.ritsem.model.Clock;
import java.lang.management.ManagementFactory;
import java.util.function.LongSupplier;

/**
 * How much of its machine's processors this process uses: the mean of the last one to two minutes.
 * Thread-safe.
 */
public final class ProcessorUse {

  private static final double ALL_PERCENT = 100;

  private final LongSupplier usedNanos;
  private final int processors;
  private final Clock clock;
  private Sample last;
  private Sample before;

  private record Sample(long timeNanos, long usedNanos) {}

  /**
   * @param usedNanos processor time of the process since its start
   */
  ProcessorUse(LongSupplier usedNanos, int processors, Clock clock) {
    this.usedNanos = usedNanos;
    this.processors = processors;
    this.clock = clock;
    this.last = now();
    this.before = last;
  }

  /** The use of this process. */
  public static ProcessorUse ofThisProcess(Clock clock) {
    return new ProcessorUse(
        ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean system
            ? system::getProcessCpuTime
            : () -> 0,
        Runtime.getRuntime().availableProcessors(),
        clock);
  }

  private Sample now() {
    return new Sample(clock.nanoTime(), usedNanos.getAsLong());
  }

  /** Takes a sample; called about every minute. */
  public synchronized void sample() {
    before = last;
    last = now();
  }

  /** The use since the sample before the last. */
  public synchronized double percent() {
    Sample now = now();
    long passed = now.timeNanos() - before.timeNanos();
    return passed <= 0
        ? 0
        : ALL_PERCENT * (now.usedNanos() - before.usedNanos()) / passed / processors;
  }
}
