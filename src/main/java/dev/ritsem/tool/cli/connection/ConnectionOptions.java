package dev.ritsem.tool.cli.connection;

import dev.ritsem.client.ProducerSettings;
import dev.ritsem.client.internal.settings.AdminKeys;
import dev.ritsem.client.internal.settings.ConnectionKeys;
import dev.ritsem.client.internal.settings.ProducerKeys;
import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.Launcher;
import dev.ritsem.tool.cli.command.ToolException;
import dev.ritsem.tool.cli.output.SafeWriter;
import dev.ritsem.wire.transport.BrokerAddress;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Which cluster a command talks to, and how long it waits for it. */
public final class ConnectionOptions {
  private static final int TIMEOUT_SECONDS = 30;
  private static final int TIMEOUT_SECONDS_MAX = 1_000_000;

  @Spec(Spec.Target.MIXEE)
  private CommandSpec command = CommandSpec.create();

  @Option(
      names = "--bootstrap-server",
      paramLabel = "HOST:PORT",
      description =
          "Comma-separated bootstrap servers (default: $RITSEM_BOOTSTRAP_SERVERS, then the "
              + "nodes started from this directory, then localhost:9092).")
  private @Nullable String servers;

  private @Nullable ChosenBootstrapServers chosen;

  /** The cluster on this machine, if it is the chosen one. */
  private StartedNodes.@Nullable Cluster running;

  @Option(
      names = "--command-config",
      paramLabel = "FILE",
      description =
          "A client properties file (default: the admin's file, if a node was started from "
              + "this directory with --secure).")
  private @Nullable Path config;

  /** The names that Kafka's console tools had for it until 4.2. */
  @Option(
      names = {"--consumer.config", "--producer.config"},
      hidden = true)
  void formerConfig(@Nullable Path file) {
    config = file;
  }

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      description =
          "How long to wait for a broker's response (default: 30, or 120 for a record to be written).")
  private @Nullable Integer timeoutSeconds;

  /**
   * The options of a command that has found the cluster by itself.
   *
   * @param config a file with settings of the client; null for none
   */
  public static ConnectionOptions of(
      CommandSpec command, String servers, @Nullable Path config, int timeoutSeconds) {
    ConnectionOptions options = new ConnectionOptions();
    options.command = command;
    options.servers = servers;
    options.config = config;
    options.timeoutSeconds = timeoutSeconds;
    return options;
  }

  /** Whether the command line names a cluster here. */
  public boolean isGiven() {
    return servers != null || config != null;
  }

  /** The command line of another command for the same cluster, quoted for a shell. */
  public String commandLine(String... arguments) {
    List<String> all = new ArrayList<>(List.of(arguments));
    if (servers != null) {
      all.addAll(List.of("--bootstrap-server", servers));
    }
    if (config != null) {
      all.addAll(List.of("--command-config", config.toString()));
    }
    return Launcher.commandLine(all.toArray(String[]::new));
  }

  /** Standard error of the command. */
  public PrintWriter err() {
    return new SafeWriter(command.commandLine().getErr(), /* flushesLines= */ true);
  }

  /**
   * How long to wait for one response.
   *
   * @throws ToolException if the command line gives a time that is not allowed
   */
  public Duration timeout() {
    Integer given = timeoutSeconds;
    if (given != null && (given < 1 || given > TIMEOUT_SECONDS_MAX)) {
      throw new ToolException(
          ExitCode.USAGE, "--timeout must be 1 to %s seconds".formatted(TIMEOUT_SECONDS_MAX));
    }
    return Duration.ofSeconds(given == null ? TIMEOUT_SECONDS : given);
  }

  /** The brokers to connect to first. */
  public ChosenBootstrapServers servers() {
    if (chosen == null) {
      chosen =
          ChosenBootstrapServers.choose(
              servers,
              file().get(ConnectionKeys.BOOTSTRAP_SERVERS.name()),
              System.getenv(),
              () -> {
                running = StartedNodes.ofLauncher().cluster().orElse(null);
                return Optional.ofNullable(running).map(StartedNodes.Cluster::bootstrapServers);
              });
    }
    return chosen;
  }

  /** Waits for nodes that are starting on this machine, if no other address is known. */
  void awaitStartingNodes() {
    if (servers().equals(ChosenBootstrapServers.DEFAULT)) {
      StartedNodes.ofLauncher().awaitStart(err(), timeout());
      chosen = null;
    }
  }

  /** Makes one of the servers the first one. */
  void preferServer(BrokerAddress server) {
    chosen = servers().beginningWith(server);
  }

  /** The properties of any client, by name. */
  public Map<String, String> properties() {
    Map<String, String> properties = new LinkedHashMap<>();
    String timeoutMs = Long.toString(timeout().toMillis());
    properties.put(ConnectionKeys.REQUEST_TIMEOUT_MS.name(), timeoutMs);
    properties.put(ConnectionKeys.BROKER_UNAVAILABLE_MAX_MS.name(), timeoutMs);
    String list = servers().list();
    StartedNodes.Cluster here = running;
    properties.putAll(
        config == null && here != null ? ClientSettingsFile.read(here.clientSettings()) : file());
    properties.put(ConnectionKeys.BOOTSTRAP_SERVERS.name(), list);
    return properties;
  }

  /** The properties of an admin client, by name. */
  public Map<String, String> adminProperties() {
    Map<String, String> properties = properties();
    properties.putIfAbsent(
        AdminKeys.DEFAULT_API_TIMEOUT_MS.name(), Long.toString(timeout().toMillis()));
    return properties;
  }

  /**
   * A producer's settings with the time that the command line gives for a record. Without one,
   * records wait as long as those of any producer.
   */
  public <K, V> ProducerSettings<K, V> limited(ProducerSettings<K, V> settings) {
    if (timeoutSeconds == null) {
      return settings;
    }
    long timeoutMs = timeout().toMillis();
    return settings
        .withProperty(ProducerKeys.MAX_BLOCK_MS.name(), String.valueOf(timeoutMs))
        .withProperty(
            ProducerKeys.DELIVERY_TIMEOUT_MS.name(),
            String.valueOf(
                timeoutMs
                    + Long.parseLong(
                        settings.getProperty(ProducerKeys.LINGER_MS.name()).orElseThrow())));
  }

  private Map<String, String> file() {
    return ClientSettingsFile.read(config);
  }
}
