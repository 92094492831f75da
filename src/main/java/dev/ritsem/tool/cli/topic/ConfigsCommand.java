package dev.ritsem.tool.cli.topic;

import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.RitsemCommand;
import dev.ritsem.tool.cli.command.ToolException;
import dev.ritsem.tool.cli.connection.ClusterSession;
import dev.ritsem.tool.cli.connection.ConnectionOptions;
import dev.ritsem.tool.cli.output.JsonObject;
import dev.ritsem.tool.cli.output.OutputOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeSet;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Shows and changes settings in the cluster's metadata; option names are those of Kafka's tool. */
@Command(
    name = "configs",
    description = "Describe and alter the configs of topics, brokers, groups and client metrics.",
    footer = {
      "",
      "Examples:",
      "  ritsem configs --describe --topic rides",
      "  ritsem configs --describe --entity-type brokers --entity-name 1 --all",
      "  ritsem configs --alter --topic rides --add-config retention.ms=3600000",
      "  ritsem configs --alter --topic rides --delete-config retention.ms",
      "  ritsem configs --alter --broker-defaults --add-config log.retention.ms=86400000",
      "  ritsem configs --alter --group workers --add-config share.auto.offset.reset=earliest",
      "  ritsem configs --alter --broker-logger 1 --add-config root=WARN",
      "",
      "For client quotas and user credentials, use 'ritsem quotas' and 'ritsem users'.",
      "",
      "Exit codes: 0 success; 1 rejected; 2 invalid usage; 5 no broker responded."
    })
public final class ConfigsCommand extends RitsemCommand {
  private static final Map<String, ConfigResource.Type> TYPES =
      Map.of(
          "topics", ConfigResource.Type.TOPIC,
          "brokers", ConfigResource.Type.BROKER,
          "broker-loggers", ConfigResource.Type.BROKER_LOGGER,
          "groups", ConfigResource.Type.GROUP,
          "client-metrics", ConfigResource.Type.CLIENT_METRICS);

  @ArgGroup(multiplicity = "1", exclusive = true)
  private Action action = new Action();

  @Mixin private ConnectionOptions connection = new ConnectionOptions();

  @Mixin private OutputOption output = new OutputOption();

  @Option(
      names = "--entity-type",
      paramLabel = "TYPE",
      description =
          "The type of --entity-name: topics, brokers, broker-loggers, groups or client-metrics"
              + " (default: topics).")
  private String entityType = "topics";

  @Option(
      names = "--entity-name",
      paramLabel = "NAME",
      description = "The name of a topic, group or subscription, or a broker ID.")
  private @Nullable String entityName;

  @Option(
      names = "--entity-default",
      description = "With --entity-type brokers: select the cluster-wide defaults.")
  private boolean entityDefault;

  @Option(names = "--topic", paramLabel = "NAME", description = "Select this topic.")
  private @Nullable String topic;

  @Option(names = "--broker", paramLabel = "ID", description = "Select this broker.")
  private @Nullable String broker;

  @Option(
      names = "--broker-defaults",
      description = "Short for --entity-type brokers --entity-default.")
  private boolean brokerDefaults;

  @Option(
      names = "--broker-logger",
      paramLabel = "ID",
      description = "Select the log levels of this broker. Changes last until it restarts.")
  private @Nullable String brokerLogger;

  @Option(names = "--group", paramLabel = "NAME", description = "Select this group.")
  private @Nullable String group;

  @Option(
      names = "--client-metrics",
      paramLabel = "NAME",
      description = "Select this client metrics subscription.")
  private @Nullable String clientMetrics;

  @Option(names = "--all", description = "With --describe: include defaults.")
  private boolean all;

  @Option(
      names = "--add-config",
      paramLabel = "KEY=VALUE,...",
      split = ",(?=[^,\\[\\]]*=)",
      hideParamSyntax = true,
      description = "Set these configs. Enclose a value that contains commas in square brackets.")
  private Map<String, String> additions = new LinkedHashMap<>();

  @Option(
      names = "--delete-config",
      paramLabel = "KEY,...",
      split = ",",
      hideParamSyntax = true,
      description = "Reset these keys to their defaults.")
  private List<String> deletions = new ArrayList<>();

  static final class Action {
    @Option(names = "--describe", description = "Show the configs.")
    private boolean describe;

    @Option(names = "--alter", description = "Change the configs.")
    private boolean alter;
  }

  @Override
  public Integer call() {
    ConfigResource resource = resource();
    try (ClusterSession session = ClusterSession.open(connection)) {
      if (action.alter) {
        alter(session, resource);
      } else if (action.describe) {
        describe(session, resource);
      }
    } catch (UnknownTopicOrPartitionException e) {
      throw new ToolException(
          ExitCode.FAILED, "there is no topic '%s'".formatted(resource.name()), e);
    }
    return ExitCode.OK;
  }

  private ConfigResource resource() {
    List<ConfigResource> named = new ArrayList<>();
    add(named, entityType, entityName);
    add(named, "topics", topic);
    add(named, "brokers", broker);
    add(named, "broker-loggers", brokerLogger);
    add(named, "groups", group);
    add(named, "client-metrics", clientMetrics);
    if (brokerDefaults || (entityDefault && entityType.equals("brokers"))) {
      named.add(new ConfigResource(ConfigResource.Type.BROKER, ""));
    }
    if (named.size() != 1) {
      throw new ToolException(
          ExitCode.USAGE, "specify one topic (--topic), broker (--broker) or group (--group)");
    }
    return named.get(0);
  }

  private static void add(List<ConfigResource> named, String type, @Nullable String name) {
    ConfigResource.Type known = TYPES.get(type);
    if (known == null) {
      throw new ToolException(
          ExitCode.USAGE,
          "--entity-type must be one of %s, not '%s'; for clients and users, use: ritsem quotas"
              .formatted(new TreeSet<>(TYPES.keySet()), type));
    }
    if (name == null) {
      return;
    }
    // An empty name, perhaps of a variable that a script has not set, would mean all brokers.
    if (name.isEmpty() || (type.startsWith("broker") && !isBrokerId(name))) {
      throw new ToolException(
          ExitCode.USAGE, "'%s' is not a valid name for %s".formatted(name, type));
    }
    named.add(new ConfigResource(known, name));
  }

  private static boolean isBrokerId(String name) {
    try {
      return Integer.parseInt(name) >= 0;
    } catch (NumberFormatException e) {
      return false;
    }
  }

  private static String label(ConfigResource resource) {
    return resource.name().isEmpty()
        ? "all brokers"
        : resource.type().name().toLowerCase(Locale.ROOT).replace('_', ' ') + " " + resource.name();
  }

  private void alter(ClusterSession session, ConfigResource resource) {
    List<AlterConfigOp> operations = new ArrayList<>();
    additions.forEach((key, value) ->
        operations.add(
            new AlterConfigOp(new ConfigEntry(key, unbracketed(value)), AlterConfigOp.OpType.SET)));
    deletions.forEach(key ->
        operations.add(new AlterConfigOp(new ConfigEntry(key, ""), AlterConfigOp.OpType.DELETE)));
    if (operations.isEmpty()) {
      throw new ToolException(ExitCode.USAGE, "--alter requires --add-config or --delete-config");
    }
    session.request(admin -> admin.incrementalAlterConfig(resource, operations));
    output.report(
        "Updated the config of %s.".formatted(label(resource)),
        new JsonObject()
            .with("type", resource.type())
            .with("name", resource.name())
            .with("result", "altered"));
  }

  private static String unbracketed(String value) {
    return value.startsWith("[") && value.endsWith("]")
        ? value.substring(1, value.length() - 1)
        : value;
  }

  private void describe(ClusterSession session, ConfigResource resource) {
    Config config = session.request(admin -> admin.describeConfig(resource));
    List<ConfigEntry> entries =
        config.entries().stream()
            .filter(entry -> all || !entry.isDefault())
            .sorted(Comparator.comparing(ConfigEntry::name))
            .toList();
    if (!output.isTable()) {
      output.print(
          entries.stream()
              .map(entry ->
                  new JsonObject()
                      .with("name", entry.name())
                      .with("value", entry.value())
                      .with("source", entry.source())
                      .with("readOnly", entry.isReadOnly()))
              .toList());
      return;
    }
    if (entries.isEmpty()) {
      out().printf("Nothing is set for %s; --all shows the defaults.%n", label(resource));
    }
    entries.forEach(
        entry -> out().printf("%s=%s (%s)%n", entry.name(), entry.value(), entry.source()));
  }
}
