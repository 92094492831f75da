package dev.ritsem.broker.log.config;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.base.config.Settings;
import java.util.Map;

/** The conditions for tiered topics, with the messages of Kafka's LogConfig. */
public final class TieringRules {
  private static final long NO_LIMIT = -1L;

  private TieringRules() {}

  /**
   * Validates the settings of a topic that may be tiered.
   *
   * @param topic its own settings after the change
   * @param available whether the brokers have a remote storage
   * @throws WireException INVALID_CONFIG
   */
  public static void validate(Map<String, String> topic, Settings broker, boolean available) {
    if (!TopicSettings.own(TopicSettings.REMOTE_STORAGE_ENABLE, topic)) {
      return;
    }
    if (!available) {
      throw refused(
          "Tiered Storage functionality is disabled in the broker. Topic cannot be"
              + " configured with remote log storage. Set ritsem.tier to the remote storage"
              + " location and restart the nodes first.");
    }
    LogConfig config = LogConfig.of(topic, broker);
    if (config.compacts()) {
      throw refused(
          "Remote log storage only supports topics with cleanup.policy=delete or cleanup.policy being"
              + " an empty list.");
    }
    checkWithin(
        "local.retention.bytes",
        config.localRetentionBytes(),
        "retention.bytes",
        config.retentionBytes());
    checkWithin(
        "local.retention.ms", config.localRetentionMs(), "retention.ms", config.retentionMs());
    if (config.isCopyDisabled()) {
      checkEqual("ms", config.localRetentionMs(), config.retentionMs());
      checkEqual("bytes", config.localRetentionBytes(), config.retentionBytes());
    }
  }

  private static void checkWithin(String localName, long local, String totalName, long total) {
    if (total == NO_LIMIT) {
      return;
    }
    if (local == NO_LIMIT) {
      throw refused(
          "Invalid value -1 for configuration %s: Value must not be -1 as %s value is set as %s."
              .formatted(localName, totalName, total));
    }
    if (local > total) {
      throw refused(
          "Invalid value %s for configuration %s: Value must not be more than %s property value: %s"
              .formatted(local, localName, totalName, total));
    }
  }

  private static void checkEqual(String unit, long local, long total) {
    if (local != total) {
      throw refused(
          "When `remote.log.copy.disable` is set to true, the `local.retention.%s` and `retention.%s` must be set to the identical value because there will be no more logs copied to the remote storage."
              .formatted(unit, unit));
    }
  }

  /**
   * Validates that tiering is only switched off together with the deletion of the remote data.
   *
   * @throws WireException INVALID_CONFIG
   */
  public static void validateChange(Map<String, String> before, Map<String, String> after) {
    if (TopicSettings.own(TopicSettings.REMOTE_STORAGE_ENABLE, before)
        && !TopicSettings.own(TopicSettings.REMOTE_STORAGE_ENABLE, after)
        && !TopicSettings.own(TopicSettings.REMOTE_LOG_DELETE_ON_DISABLE, after)) {
      throw refused(
          "It is invalid to disable remote storage without deleting remote data. If you want to"
              + " keep the remote data and turn to read only, please set"
              + " `remote.storage.enable=true,remote.log.copy.disable=true`. If you want to disable"
              + " remote storage and delete all remote data, please set"
              + " `remote.storage.enable=false,remote.log.delete.on.disable=true`.");
    }
  }

  private static WireException refused(String message) {
    return new WireException(ErrorCode.INVALID_CONFIG, message);
  }
}
