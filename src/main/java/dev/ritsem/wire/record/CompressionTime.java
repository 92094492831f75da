package dev.ritsem.wire.record;

import dev.ritsem.base.time.Clock;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * How long a broker may compress one batch at the topic's level, before it turns to a fast one. The
 * data decides the speed: a megabyte takes up to 5 s at the highest levels, and 170 ms at gzip's
 * default. Only the thread's own work counts, so a busy machine changes no result.
 *
 * @param cpuNanos reads how long the calling thread has worked
 * @param fastGzipBytesMax the records that gzip's fastest level gets, at up to 40 ms per megabyte
 */
public record CompressionTime(LongSupplier cpuNanos, long nanosMax, long fastGzipBytesMax) {
  /** For batches that are not compressed again, or must get the topic's level. */
  public static final CompressionTime UNLIMITED =
      new CompressionTime(() -> 0, Long.MAX_VALUE, Long.MAX_VALUE);

  public static CompressionTime onEventLoop(Clock clock) {
    return new CompressionTime(clock::threadCpuNanos, TimeUnit.MILLISECONDS.toNanos(400), 16 << 20);
  }

  public static CompressionTime inBackground(Clock clock) {
    return new CompressionTime(clock::threadCpuNanos, TimeUnit.SECONDS.toNanos(2), Long.MAX_VALUE);
  }
}
