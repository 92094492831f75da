package dev.ritsem.tier.metadata;

import dev.ritsem.config.Settings;
import dev.ritsem.config.SettingsException;
import dev.ritsem.model.BrokerId;
import dev.ritsem.tier.config.TierSettings;
import dev.ritsem.tier.storage.KafkaPlugin;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import org.apache.kafka.server.log.remote.storage.RemoteLogMetadataManager;

/** Opens what knows the remote segments of a node, as its settings select it. */
public final class TierMetadata {
  private static final String CLIENT = "remote.log.metadata.common.client.";

  /** Kafka's own class may wait two minutes for its records. */
  private static final Duration PLUGIN_LIMIT = Duration.ofMinutes(3);

  private static final long PLUGIN_AGAIN_MS = 5_000;

  private TierMetadata() {}

  /**
   * The node as a plug-in sees it.
   *
   * @param voters number of metadata voters
   * @param logDirectory the first one
   * @param listener finds a listener by its name
   */
  public record Node(
      BrokerId id,
      int voters,
      String clusterId,
      String logDirectory,
      Function<String, Listener> listener) {}

  /**
   * A listener to which a plug-in can connect.
   *
   * @param address host and port
   */
  public record Listener(String address, String securityProtocol) {}

  /**
   * The node's own metadata for Kafka's default class, otherwise a plug-in.
   *
   * @throws SettingsException if a setting is wrong, or the plug-in cannot be used
   */
  public static RemoteLogMetadataManager open(
      Settings settings, Node node, TopicSegmentMetadata.Parts parts) {
    Map<String, Object> configs =
        KafkaPlugin.configs(settings, settings.get(TierSettings.METADATA_PREFIX), node.id());
    String className = settings.get(TierSettings.METADATA_CLASS_NAME);
    if (className.equals(TierSettings.METADATA_CLASS_NAME.defaultValue())) {
      return new TopicSegmentMetadata(parts, MetadataTopicSettings.of(configs, node.voters()));
    }
    return new PluginSegmentMetadata(
        KafkaPlugin.load(
            RemoteLogMetadataManager.class,
            settings,
            TierSettings.METADATA_CLASS_NAME,
            TierSettings.METADATA_CLASS_PATH,
            withNode(configs, settings, node)),
        PLUGIN_LIMIT,
        PLUGIN_AGAIN_MS);
  }

  /** What Kafka passes besides the plug-in's own settings. */
  private static Map<String, Object> withNode(
      Map<String, Object> given, Settings settings, Node node) {
    Map<String, Object> configs = new HashMap<>();
    settings
        .optional(TierSettings.METADATA_LISTENER_NAME)
        .map(node.listener())
        .ifPresent(
            listener -> {
              configs.put(CLIENT + "bootstrap.servers", listener.address());
              configs.put(CLIENT + "security.protocol", listener.securityProtocol());
            });
    configs.putAll(given);
    configs.put("cluster.id", node.clusterId());
    configs.put("log.dir", node.logDirectory());
    return configs;
  }
}
