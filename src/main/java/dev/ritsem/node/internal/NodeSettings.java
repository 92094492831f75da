package dev.ritsem.node.internal;

import dev.ritsem.base.config.ReservedSettings;
import dev.ritsem.base.config.Setting;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.config.SettingsCatalogue;
import dev.ritsem.base.config.SettingsException;
import dev.ritsem.base.config.SettingsLoader;
import dev.ritsem.broker.liveness.ClusterTimings;
import dev.ritsem.broker.log.config.CleanerSettings;
import dev.ritsem.broker.log.config.LogSettings;
import dev.ritsem.broker.metadata.controller.ControllerSettings;
import dev.ritsem.broker.replication.ReplicationSettings;
import dev.ritsem.broker.replication.fetch.PeerSettings;
import dev.ritsem.broker.server.SocketServerSettings;
import dev.ritsem.node.RitsemNode;
import dev.ritsem.node.internal.cluster.ClusterSettings;
import dev.ritsem.node.internal.feature.NodeFeatures;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The settings of a node, under Kafka's names where Kafka has them. {@code conf/ritsem.conf} lists
 * all of them.
 */
public final class NodeSettings {
  private static final Logger logger = LoggerFactory.getLogger("Node");

  /** The form of the log of a node process; embedded nodes log as their program does. */
  public static final Setting<String> LOG_FORMAT =
      Setting.ofString("ritsem.log.format", "text")
          .oneOf("text", "json")
          .documentation(
              "Log output format: text for human-readable lines, or json for one object per line.")
          .build();

  /** Where Kafka has its metadata log if it is not in the first log directory. */
  public static final Setting<String> METADATA_LOG_DIR =
      Setting.ofString("metadata.log.dir", "")
          .documentation(
              "The metadata directory of the Apache Kafka node that this node takes over. Ritsem"
                  + " always stores its own metadata in the first directory of log.dirs.")
          .build();

  private NodeSettings() {}

  /**
   * Settings for {@link RitsemNode#start}, such as {@code listeners} and {@code log.dirs}; the
   * others have their defaults.
   *
   * @param values by name, each written as in a file
   * @throws SettingsException if a name is unknown or a value not allowed
   */
  public static Settings of(Map<String, String> values) {
    SettingsLoader loader = loader();
    values.forEach((name, value) -> loader.value(name, value, "program"));
    SettingsLoader.Loaded loaded = loader.load();
    loaded.notes().forEach(logger::info);
    loaded.warnings().forEach(logger::warn);
    return loaded.settings();
  }

  /**
   * A loader for the settings of a node. Values may refer to the plugins of {@code
   * config.providers} (KIP-297), for example to a file with passwords.
   */
  public static SettingsLoader loader() {
    return new SettingsLoader(catalogue(), NodeSettings::askProviders);
  }

  private static Map<String, String> askProviders(Map<String, String> values) {
    if (!values.containsKey(AbstractConfig.CONFIG_PROVIDERS_CONFIG)) {
      return values;
    }
    try {
      return new AbstractConfig(new ConfigDef(), values, /* doLog= */ false).originalsStrings();
    } catch (KafkaException e) {
      throw new SettingsException(
          "Cannot resolve settings with config.providers: " + e.getMessage(), e);
    }
  }

  /** Every setting that a node declares. */
  public static SettingsCatalogue catalogue() {
    List<SettingsCatalogue.Section> sections =
        new ArrayList<>(
            List.of(
                new SettingsCatalogue.Section(
                    "The node",
                    "",
                    List.of(
                        NodeIdentity.NODE_ID,
                        NodeIdentity.BROKER_ID,
                        NodeIdentity.BROKER_RACK,
                        LOG_FORMAT,
                        METADATA_LOG_DIR)),
                ClusterSettings.section(),
                SocketServerSettings.section(),
                new SettingsCatalogue.Section(
                    "Topics and the controller", "", ControllerSettings.ALL),
                ClusterTimings.section(),
                new SettingsCatalogue.Section("Replicas", "", ReplicationSettings.all()),
                new SettingsCatalogue.Section(
                    "Connections between brokers", "", PeerSettings.all()),
                new SettingsCatalogue.Section(
                    "Logs and topic defaults",
                    "A topic config overrides the corresponding setting here.",
                    LogSettings.all()),
                new SettingsCatalogue.Section("Compaction", "", CleanerSettings.all())));
    NodeFeatures.all().forEach(feature -> sections.addAll(feature.settings()));
    sections.add(ReservedSettings.section());
    return new SettingsCatalogue(sections);
  }
}
