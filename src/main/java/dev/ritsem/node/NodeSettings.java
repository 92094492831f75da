package dev.ritsem.node;

import dev.ritsem.config.ReservedSettings;
import dev.ritsem.config.Setting;
import dev.ritsem.config.Settings;
import dev.ritsem.config.SettingsCatalogue;
import dev.ritsem.config.SettingsException;
import dev.ritsem.config.SettingsLoader;
import dev.ritsem.liveness.ClusterTimings;
import dev.ritsem.log.config.CleanerSettings;
import dev.ritsem.log.config.LogSettings;
import dev.ritsem.log.directory.LogDirectories;
import dev.ritsem.log.disk.NioDisk;
import dev.ritsem.metadata.controller.ControllerSettings;
import dev.ritsem.model.BrokerId;
import dev.ritsem.node.cluster.ClusterSettings;
import dev.ritsem.node.feature.NodeFeatures;
import dev.ritsem.replication.ReplicationSettings;
import dev.ritsem.server.SocketServerSettings;
import dev.ritsem.server.peer.PeerSettings;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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

  static final int DEFAULT_NODE_ID = 1;

  public static final Setting<Integer> NODE_ID =
      Setting.ofInt("node.id")
          .atLeast(0)
          .documentation(
              "The id of this node, unique in its cluster; 1 if neither it nor broker.id is set."
                  + " The first start writes it to the data directories; it cannot change"
                  + " afterwards.")
          .build();

  public static final Setting<Integer> BROKER_ID =
      Setting.ofInt("broker.id")
          .atLeast(-1)
          .documentation(
              "The former name of node.id; -1 for none. If both are set they must be equal.")
          .build();

  public static final Setting<String> BROKER_RACK =
      Setting.ofString("broker.rack")
          .documentation(
              "The rack or zone of this node. The controller distributes the replicas of a"
                  + " partition over racks.")
          .build();

  /** The form of the log of a node process; embedded nodes log as their program does. */
  public static final Setting<String> LOG_FORMAT =
      Setting.ofString("ritsem.log.format", "text")
          .oneOf("text", "json")
          .documentation("text: lines for people. json: an object per line, for log collectors.")
          .build();

  /** Where Kafka has its metadata log if it is not in the first log directory. */
  public static final Setting<String> METADATA_LOG_DIR =
      Setting.ofString("metadata.log.dir", "")
          .documentation(
              "Where an Apache Kafka node, whose directories this node takes over, has kept the"
                  + " metadata. This node's own are always in the first directory of log.dirs.")
          .build();

  /** Earlier versions kept the data here if no directory was set. */
  private static final Path FORMER_DIRECTORY = Path.of("./data");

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
   * A loader for the settings of a node. Values may refer to the plug-ins of {@code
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
          "config.providers cannot give the values of settings: " + e.getMessage(), e);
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
                    List.of(NODE_ID, BROKER_ID, BROKER_RACK, LOG_FORMAT, METADATA_LOG_DIR)),
                ClusterSettings.section(),
                SocketServerSettings.section(),
                new SettingsCatalogue.Section(
                    "Topics and their controller", "", ControllerSettings.ALL),
                ClusterTimings.section(),
                new SettingsCatalogue.Section("Replicas", "", ReplicationSettings.all()),
                new SettingsCatalogue.Section(
                    "Connections between brokers", "", PeerSettings.all()),
                new SettingsCatalogue.Section(
                    "Logs, and the defaults of topics",
                    "Where a topic has no value of its own, the one here counts.",
                    LogSettings.all()),
                new SettingsCatalogue.Section("Compaction", "", CleanerSettings.all())));
    NodeFeatures.all().forEach(feature -> sections.addAll(feature.settings()));
    sections.add(ReservedSettings.section());
    return new SettingsCatalogue(sections);
  }

  /**
   * The node's number: {@code node.id}, else {@code broker.id}, else 1.
   *
   * @throws SettingsException if both are given and differ
   */
  public static BrokerId nodeId(Settings settings) {
    Optional<Integer> nodeId = settings.optional(NODE_ID);
    Optional<Integer> brokerId = settings.optional(BROKER_ID).filter(id -> id >= 0);
    if (nodeId.isPresent() && brokerId.isPresent() && !nodeId.equals(brokerId)) {
      throw new SettingsException(
          "node.id is %d (%s) and broker.id is %d (%s): give only one, or the same number to both"
              .formatted(
                  nodeId.get(),
                  settings.source(NODE_ID).orElse(""),
                  brokerId.get(),
                  settings.source(BROKER_ID).orElse("")));
    }
    return new BrokerId(nodeId.or(() -> brokerId).orElse(DEFAULT_NODE_ID));
  }

  /**
   * The log directories in their order: {@code log.dirs}, else {@code log.dir}. If neither is set,
   * data of an earlier version are used where they are.
   */
  public static List<Path> logDirectories(Settings settings) {
    if (!settings.isGiven(LogSettings.LOG_DIRS)
        && !settings.isGiven(LogSettings.LOG_DIR)
        && LogDirectories.isUsed(NioDisk.INSTANCE, FORMER_DIRECTORY)) {
      return List.of(FORMER_DIRECTORY);
    }
    return LogSettings.directories(settings);
  }
}
