package dev.ritsem.broker.log.config;

import dev.ritsem.base.config.Setting;
import java.util.ArrayList;
import java.util.List;

/**
 * The node's settings for compaction, with Kafka's names, defaults and ranges. The settings of a
 * topic are in {@link TopicSettings}, their defaults in {@link LogSettings}.
 */
public final class CleanerSettings {
  private static final List<Setting<?>> DECLARED = new ArrayList<>();

  public static final Setting<Boolean> ENABLE =
      Setting.ofBoolean("log.cleaner.enable", true)
          .documentation(
              "Whether topics with cleanup.policy=compact are compacted. Without compaction the"
                  + " topic of committed offsets grows without limit.")
          .addTo(DECLARED);

  public static final Setting<Integer> THREADS =
      Setting.ofInt("log.cleaner.threads", 1)
          .dynamic()
          .atLeast(0)
          .documentation(
              "Maximum number of logs that are compacted at the same time in each log directory.")
          .addTo(DECLARED);

  public static final Setting<Long> BACKOFF_MS =
      Setting.ofLong("log.cleaner.backoff.ms", 15_000L)
          .dynamic()
          .atLeast(0L)
          .documentation("How long the log cleaner waits when there is nothing to compact.")
          .addTo(DECLARED);

  public static final Setting<Long> DEDUPE_BUFFER_SIZE =
      Setting.ofLong("log.cleaner.dedupe.buffer.size", 134_217_728L)
          .dynamic()
          .atLeast(1L)
          .unit("bytes")
          .documentation(
              "Maximum memory for key deduplication in each log directory, at 24 bytes per key,"
                  + " divided among log.cleaner.threads. Allocated only during compaction. The"
                  + " directories share at most a seventh of ritsem.memory.budget.bytes equally.")
          .addTo(DECLARED);

  public static final Setting<Double> IO_BUFFER_LOAD_FACTOR =
      Setting.ofDouble("log.cleaner.io.buffer.load.factor", 0.9)
          .dynamic()
          .atLeast(0.0)
          .documentation(
              "Maximum load factor of the deduplication buffer. A higher value fits more keys but"
                  + " slows down lookups.")
          .addTo(DECLARED);

  public static final Setting<Integer> IO_BUFFER_SIZE =
      Setting.ofInt("log.cleaner.io.buffer.size", 524_288)
          .dynamic()
          .atLeast(0)
          .unit("bytes")
          .documentation("Memory for the read and write buffers of all compactions.")
          .addTo(DECLARED);

  public static final Setting<Double> IO_MAX_BYTES_PER_SECOND =
      Setting.ofDouble("log.cleaner.io.max.bytes.per.second", Double.MAX_VALUE)
          .dynamic()
          .atLeast(0.0)
          .unit("bytes/s")
          .documentation(
              "Maximum combined read and write rate of the log cleaner. Reads are measured after"
                  + " decompression.")
          .addTo(DECLARED);

  /** All settings of compaction. */
  public static List<Setting<?>> all() {
    return List.copyOf(DECLARED);
  }

  private CleanerSettings() {}
}
