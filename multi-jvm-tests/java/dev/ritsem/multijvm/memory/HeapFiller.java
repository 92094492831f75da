package dev.ritsem.multijvm.memory;

import java.io.File;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryType;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.common.metrics.KafkaMetric;
import org.apache.kafka.common.metrics.MetricsReporter;

/**
 * A plugin that leaks memory while a file exists, and frees it when the file is deleted. It never
 * requests a collection, and ignores an OutOfMemoryError, as libraries do.
 */
public final class HeapFiller implements MetricsReporter {
  /** The system property with the path of the file. */
  static final String FLAG = "filler.flag";

  /** The system property with the percentage of the old generation at which the leak ends. */
  static final String PERCENT = "filler.percent";

  private static final int CHUNK_BYTES = 16 << 10;

  /** Like in a real leak, most objects are garbage, so each young collection promotes little. */
  private static final int CHUNKS_PER_LEAK = 16;

  private final Deque<byte[]> leaked = new ArrayDeque<>();

  @Override
  public void configure(Map<String, ?> configs) {
    Thread thread = new Thread(this::run, "heap-filler");
    thread.setDaemon(true);
    thread.start();
  }

  private void run() {
    File flag = new File(System.getProperty(FLAG));
    long target = oldGenerationBytes() / 100 * Long.getLong(PERCENT);
    while (true) {
      try {
        if (!flag.exists()) {
          leaked.clear();
        } else if (leakBelow(target)) {
          continue;
        }
      } catch (OutOfMemoryError ignored) {
        // The node has to notice it by itself.
      }
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(2));
    }
  }

  private boolean leakBelow(long target) {
    for (int i = 0; i < CHUNKS_PER_LEAK; i++) {
      leaked.add(new byte[CHUNK_BYTES]);
      leaked.removeLast();
    }
    Runtime jvm = Runtime.getRuntime();
    return jvm.totalMemory() - jvm.freeMemory() < target && leaked.add(new byte[CHUNK_BYTES]);
  }

  private static long oldGenerationBytes() {
    return ManagementFactory.getMemoryPoolMXBeans().stream()
        .filter(pool -> pool.getType() == MemoryType.HEAP)
        .mapToLong(pool -> pool.getUsage().getMax())
        .max()
        .orElseThrow();
  }

  @Override
  public void init(List<KafkaMetric> metrics) {}

  @Override
  public void metricChange(KafkaMetric metric) {}

  @Override
  public void metricRemoval(KafkaMetric metric) {}

  @Override
  public void close() {}
}
