package dev.ritsem.broker.replication;

import dev.ritsem.base.config.Setting;
import java.util.List;

/** The settings of replication. */
public final class ReplicationSettings {
  public static final Setting<Long> HIGH_WATERMARK_CHECKPOINT_INTERVAL_MS =
      Setting.ofLong("replica.high.watermark.checkpoint.interval.ms", 5_000L)
          .atLeast(1L)
          .documentation("Interval at which the high watermarks of all replicas are written.")
          .build();

  public static final Setting<Integer> BACKGROUND_THREADS =
      Setting.ofInt("background.threads", 10)
          .atLeast(1)
          .documentation(
              "Number of threads for disk operations that block: flushes, retention, recovery."
                  + " As many more read old records for clients. With several log directories, each"
                  + " may use this many of each kind, and the node has three times as many.")
          .build();

  public static final Setting<Long> LAG_TIME_MAX_MS =
      Setting.ofLong("replica.lag.time.max.ms", 30_000L)
          .atLeast(1L)
          .documentation(
              "A follower that has lagged for this long is removed from the in-sync replicas. A"
                  + " follower without a connection is removed after 2 s. The last in-sync follower stays for at least 10 s.")
          .build();

  public static final Setting<Integer> FETCH_BYTES_MAX =
      Setting.ofInt("replica.fetch.max.bytes", 1_048_576)
          .atLeast(0)
          .documentation(
              "Maximum bytes per partition that a leader sends before the follower confirms them, and"
                  + " so per round trip. A single larger batch is still sent.")
          .build();

  private ReplicationSettings() {}

  /** All of them, for the node's table of declared settings. */
  public static List<Setting<?>> all() {
    return List.of(
        HIGH_WATERMARK_CHECKPOINT_INTERVAL_MS,
        BACKGROUND_THREADS,
        LAG_TIME_MAX_MS,
        FETCH_BYTES_MAX);
  }
}
