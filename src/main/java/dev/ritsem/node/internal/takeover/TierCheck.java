package dev.ritsem.node.internal.takeover;

import dev.ritsem.base.config.Settings;
import dev.ritsem.base.config.SettingsException;
import dev.ritsem.base.time.ClockAndRandomness;
import dev.ritsem.broker.metadata.kraft.KraftTakeover.Finding;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import dev.ritsem.broker.tier.config.TierSettings;
import dev.ritsem.broker.tier.storage.TierStorages;
import dev.ritsem.node.internal.NodeIdentity;
import dev.ritsem.node.internal.cluster.ClusterSettings;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Whether the node will find the records that Kafka has moved to a remote storage. */
final class TierCheck {
  private TierCheck() {}

  /**
   * What prevents the takeover of tiered topics.
   *
   * @param kafkas whether Kafka has copied segments, and not only an earlier node of Ritsem
   */
  static List<Finding> check(
      Settings settings, TopicsImage topics, boolean kafkas, ClockAndRandomness sources) {
    List<TopicImage> tiered = topics.all().stream().filter(TopicImage::isTiered).toList();
    String problem = tiered.isEmpty() ? null : problem(settings, kafkas, sources);
    return problem == null
        ? List.of()
        : tiered.stream()
            .map(topic ->
                new Finding(
                    true,
                    "topic " + topic.name(),
                    "its old records are in remote storage, " + problem))
            .toList();
  }

  private static @Nullable String problem(
      Settings settings, boolean kafkas, ClockAndRandomness sources) {
    if (!TierSettings.isEnabled(settings)) {
      return "which is not configured: add remote.log.storage.system.enable=true and, on brokers,"
          + " Kafka's remote.log.storage.manager.* and rsm.config.*";
    }
    if (kafkas && !settings.get(TierSettings.TIER).isEmpty()) {
      return "where only Kafka's plugin can find them: remove %s and keep Kafka's %s"
          .formatted(TierSettings.TIER, TierSettings.STORAGE_CLASS_NAME);
    }
    return ClusterSettings.isBroker(settings) ? failure(settings, sources) : null;
  }

  /** A start would find it only when Kafka cannot start again. */
  private static @Nullable String failure(Settings settings, ClockAndRandomness sources) {
    try {
      Objects.requireNonNull(
              TierStorages.open(settings, NodeIdentity.nodeId(settings), sources),
              "tiered storage is enabled but has no backend")
          .close();
      return null;
    } catch (SettingsException | IOException e) {
      return "which cannot be used: " + e.getMessage();
    }
  }
}
