package dev.ritsem.broker.tier.metadata;

import dev.ritsem.base.config.SettingsException;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * How the topic {@code __remote_log_metadata} is created and used.
 *
 * @param partitions of a new topic; afterwards its own number counts, on all nodes alike
 * @param consumeWaitMs maximum time until a record is written and read again
 */
public record MetadataTopicSettings(
    int partitions, int replicationFactor, int minIsr, long retentionMs, long consumeWaitMs) {
  private static final String TOPIC = "remote.log.metadata.topic.";
  private static final String CONSUME_WAIT_MS = "remote.log.metadata.consume.wait.ms";
  private static final int REPLICAS = 3;
  private static final int MIN_ISR = 2;

  /**
   * The settings that Kafka's own class reads, with its defaults.
   *
   * @param given by name, without the prefix {@code rlmm.config.}
   * @param voters number of metadata voters: without a setting there are no more replicas
   */
  public static MetadataTopicSettings of(Map<String, ?> given, int voters) {
    int replicas = (int) number(given, TOPIC + "replication.factor", Math.min(REPLICAS, voters), 1);
    return new MetadataTopicSettings(
        (int) number(given, TOPIC + "num.partitions", 50, 1),
        replicas,
        (int) number(given, TOPIC + "min.isr", Math.min(MIN_ISR, replicas), 1),
        number(given, TOPIC + "retention.ms", -1, -1),
        number(given, CONSUME_WAIT_MS, 120_000, 1));
  }

  private static long number(Map<String, ?> given, String name, long otherwise, long lowest) {
    Object text = given.get(name);
    if (text == null) {
      return otherwise;
    }
    Long number = parse(text.toString().trim());
    if (number == null || number < lowest || (number > Integer.MAX_VALUE && !name.endsWith("ms"))) {
      throw new SettingsException(
          "rlmm.config.%s=%s is not valid: it must be a number of at least %s"
              .formatted(name, text, lowest));
    }
    return number;
  }

  private static @Nullable Long parse(String text) {
    try {
      return Long.valueOf(text);
    } catch (NumberFormatException e) {
      return null; // the caller names the setting
    }
  }

  Map<String, String> topicConfigs() {
    return new TreeMap<>(
        Map.of(
            "cleanup.policy", "delete",
            "retention.ms", Long.toString(retentionMs),
            "retention.bytes", "-1",
            "min.insync.replicas", Integer.toString(minIsr),
            "unclean.leader.election.enable", "false",
            "remote.storage.enable", "false"));
  }
}
