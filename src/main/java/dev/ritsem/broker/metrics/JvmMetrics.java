package dev.ritsem.broker.metrics;

import dev.ritsem.broker.metrics.MetricsObserver.Kind;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryUsage;
import java.lang.management.RuntimeMXBean;
import java.lang.management.ThreadMXBean;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;

/**
 * The metrics of the process, under the names of Prometheus's Java client. JMX has them as beans of
 * the JVM.
 */
final class JvmMetrics {
  private JvmMetrics() {}

  private record Memory(String area, MemoryUsage usage) {}

  /** Adds them to a text. */
  static void addTo(PrometheusText text) {
    text.add(memory()).add(collections()).add(process());
  }

  private static MetricTable<Memory> memory() {
    MetricTable<Memory> table =
        new MetricTable<>(
            List.of("area"),
            MetricTable.Rows.searching(
                () ->
                    List.of(
                        new Memory(
                            "heap", ManagementFactory.getMemoryMXBean().getHeapMemoryUsage()),
                        new Memory(
                            "nonheap",
                            ManagementFactory.getMemoryMXBean().getNonHeapMemoryUsage())),
                memory -> List.of(memory.area())));
    return gauge(table, "jvm", "memory", "used_bytes", memory -> memory.usage().getUsed())
        .add(name("jvm", "memory", "committed_bytes"), Kind.GAUGE, m -> m.usage().getCommitted())
        .add(name("jvm", "memory", "max_bytes"), Kind.GAUGE, m -> m.usage().getMax());
  }

  private static MetricTable<GarbageCollectorMXBean> collections() {
    return new MetricTable<GarbageCollectorMXBean>(
            List.of("gc"),
            MetricTable.Rows.searching(
                ManagementFactory::getGarbageCollectorMXBeans,
                collector -> List.of(collector.getName())))
        .add(
            name("jvm", "gc", "collection_seconds_count"),
            Kind.COUNT,
            GarbageCollectorMXBean::getCollectionCount)
        .add(
            name("jvm", "gc", "collection_seconds_sum"),
            Kind.COUNT,
            collector -> seconds(collector.getCollectionTime(), TimeUnit.MILLISECONDS));
  }

  private static MetricTable<RuntimeMXBean> process() {
    MetricTable<RuntimeMXBean> table = MetricTable.ofOne(ManagementFactory.getRuntimeMXBean());
    ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    gauge(table, "jvm", "threads", "current", _ -> threads.getThreadCount());
    gauge(table, "jvm", "threads", "daemon", _ -> threads.getDaemonThreadCount());
    gauge(table, "jvm", "threads", "peak", _ -> threads.getPeakThreadCount());
    gauge(table, "jvm", "threads", "deadlocked", _ -> deadlocked(threads));
    gauge(
        table,
        "process",
        "start",
        "time_seconds",
        runtime -> seconds(runtime.getStartTime(), TimeUnit.MILLISECONDS));
    if (ManagementFactory.getOperatingSystemMXBean()
        instanceof com.sun.management.UnixOperatingSystemMXBean system) {
      table.add(
          name("process", "cpu", "seconds_total"),
          Kind.COUNT,
          _ -> seconds(system.getProcessCpuTime(), TimeUnit.NANOSECONDS));
      gauge(table, "process", "open", "fds", _ -> system.getOpenFileDescriptorCount());
      gauge(table, "process", "max", "fds", _ -> system.getMaxFileDescriptorCount());
    }
    return table;
  }

  private static int deadlocked(ThreadMXBean threads) {
    long[] ids = threads.findDeadlockedThreads();
    return ids == null ? 0 : ids.length;
  }

  private static <R> MetricTable<R> gauge(
      MetricTable<R> table,
      String domain,
      String type,
      String attribute,
      ToDoubleFunction<R> value) {
    return table.add(name(domain, type, attribute), Kind.GAUGE, value);
  }

  private static MetricName name(String domain, String type, String attribute) {
    return MetricName.of(domain, type, attribute);
  }

  private static double seconds(long time, TimeUnit unit) {
    return (double) time / unit.convert(1, TimeUnit.SECONDS);
  }
}
