package dev.ritsem.broker.coordinator.group.offset;

import dev.ritsem.base.config.Setting;
import dev.ritsem.base.config.Settings;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Settings of committed offsets.
 *
 * @param retentionMs retention of offsets that may expire
 * @param retentionCheckIntervalMs interval of the checks for expired offsets
 * @param metadataMaxLength maximum length of the metadata string of an offset, in characters
 */
public record OffsetSettings(
    long retentionMs, long retentionCheckIntervalMs, int metadataMaxLength) {
  public static final Setting<Integer> RETENTION_MINUTES =
      Setting.ofInt("offsets.retention.minutes", 10_080)
          .atLeast(1)
          .unit("min")
          .documentation(
              "How long committed offsets are retained after a group becomes empty. For"
                  + " standalone consumers, and for topics that an active group no longer"
                  + " subscribes to, retention starts at the last commit.")
          .build();

  public static final Setting<Long> RETENTION_CHECK_INTERVAL_MS =
      Setting.ofLong("offsets.retention.check.interval.ms", 600_000L)
          .atLeast(1L)
          .documentation("How often to check for expired offsets.")
          .build();

  public static final Setting<Integer> METADATA_MAX_BYTES =
      Setting.ofInt("offset.metadata.max.bytes", 4_096)
          .atLeast(0)
          .documentation(
              "Maximum length of the metadata string of an offset; as in Kafka it is counted in"
                  + " characters.")
          .build();

  public static final Setting<Integer> COMPRESSION_CODEC =
      Setting.ofInt("offsets.topic.compression.codec", 0)
          .between(0, 4)
          .documentation(
              "Compression of committed offsets: 0 none, 1 gzip, 2 snappy, 3 lz4, 4 zstd.")
          .build();

  public static final Setting<Integer> COMMIT_TIMEOUT_MS =
      Setting.ofInt("offsets.commit.timeout.ms", 5_000)
          .atLeast(1)
          .documentation("Maximum time to wait for an offset commit to be replicated.")
          .build();

  /** All settings of committed offsets. */
  public static final List<Setting<?>> ALL =
      List.of(
          RETENTION_MINUTES,
          RETENTION_CHECK_INTERVAL_MS,
          METADATA_MAX_BYTES,
          COMPRESSION_CODEC,
          COMMIT_TIMEOUT_MS);

  public static OffsetSettings of(Settings settings) {
    return new OffsetSettings(
        TimeUnit.MINUTES.toMillis(settings.get(RETENTION_MINUTES)),
        settings.get(RETENTION_CHECK_INTERVAL_MS),
        settings.get(METADATA_MAX_BYTES));
  }
}
