package dev.ritsem.tool.cli.node.process;

import dev.ritsem.base.config.Settings;
import dev.ritsem.tool.cli.command.ActionCommand;
import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.Launcher;
import dev.ritsem.tool.cli.command.ToolException;
import dev.ritsem.tool.cli.connection.PidFile;
import dev.ritsem.tool.cli.connection.SecureFiles;
import dev.ritsem.tool.cli.output.JsonObject;
import dev.ritsem.tool.cli.output.Plural;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Starts the nodes of a local cluster that do not run, and waits until it can be used. */
@Command(
    name = "up",
    description =
        "Start a local cluster in the background, and wait until all nodes are ready and "
            + "replication works.",
    footer = {
      "",
      "Running nodes are left alone, so you can also use this command to restart stopped nodes. The",
      "cluster's size, ports and settings are saved in the data directory for later runs.",
      "",
      "Exit codes: 0 the cluster is ready; 3 invalid setting; 4 a node could not start, for example",
      "because a port is in use; 5 the cluster was not ready in time."
    })
final class ClusterUpCommand extends ActionCommand {
  private static final int NODES = 3;
  private static final int DEFAULT_PORT = 9092;
  private static final int DEFAULT_CLUSTER_PORT = 25_521;

  @Option(
      names = "--nodes",
      paramLabel = "N",
      description = "Number of nodes, from 1 to 9 (default: the saved value, or 3).")
  private @Nullable Integer nodes;

  @Option(
      names = "--port",
      paramLabel = "PORT",
      description =
          "Client port of the first node; other nodes use the following ports (default: the"
              + " saved value, or 9092).")
  private @Nullable Integer port;

  @Option(
      names = "--cluster-port",
      paramLabel = "PORT",
      description = "Inter-node port of the first node (default: the saved value, or 25521).")
  private @Nullable Integer clusterPort;

  @Option(
      names = "--data",
      paramLabel = "DIR",
      description = "Parent of the node-N data directories (default: ./data).")
  private Path data = Path.of("data");

  @Option(
      names = {"-c", "--config"},
      paramLabel = "FILE",
      description =
          "Configuration file for all nodes (default: the saved value, or the "
              + "installation's conf/ritsem.conf).")
  private @Nullable Path config;

  @Option(
      names = "--secure",
      arity = "0..1",
      paramLabel = "DIR",
      fallbackValue = SecureFiles.DEFAULT_DIRECTORY,
      description =
          "Enable TLS and authentication with the keys from 'secure init' (default: the saved value).")
  private @Nullable Path secure;

  @Option(
      names = "--tier",
      paramLabel = "STORAGE",
      description = "Tiered storage location: a directory or s3://BUCKET/PREFIX.")
  private @Nullable String tier;

  @Option(
      names = {"-s", "--set"},
      paramLabel = "KEY=VALUE",
      description = "A setting for all nodes, added to the saved settings. May be repeated.")
  private List<String> assignments = new ArrayList<>();

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      description = "How long to wait for the cluster to be ready (default: 60).")
  private int timeoutSeconds = 60;

  /** Whether this call is the first for its data directory. */
  private boolean isNew;

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (tier != null) {
      assignments.add(StartRequest.tierIn(tier));
    }
    isNew = LocalClusterFile.read(data).isEmpty();
    LocalCluster cluster = cluster();
    long startedAt = System.nanoTime();
    long deadline = startedAt + TimeUnit.SECONDS.toNanos(timeoutSeconds);
    Map<Integer, BackgroundStart.Begun> begun = new LinkedHashMap<>();
    try {
      do {
        Map<Integer, BackgroundStart.Begun> more = begin(cluster);
        begun.putAll(more);
        awaitNodes(more, startedAt, deadline);
      } while (!serves(cluster, startedAt, deadline));
    } catch (ToolException failure) {
      // A node that has data may need its time to check them.
      if (isNew || failure.exitCode() != ExitCode.UNREACHABLE) {
        begun.values().forEach(node -> node.process().destroy());
      }
      throw failure;
    }
    return ExitCode.OK;
  }

  /** Gives false if a node has ended: one that was just killed may still look alive at first. */
  private boolean serves(LocalCluster cluster, long startedAt, long deadline)
      throws InterruptedException {
    BooleanSupplier complete =
        () ->
            cluster.members().stream()
                .map(node -> PidFile.read(cluster.directory(node)))
                .allMatch(entry -> entry.filter(PidFile.Entry::runs).isPresent());
    try (ClusterProbe probe =
        ClusterProbe.open(cluster.bootstrapServers(), clientSettings(cluster))) {
      err().printf("waiting for all nodes to join the cluster%n");
      if (!probe.awaitBrokers(cluster.members().size(), deadline, complete)) {
        return false;
      }
      int factor = Math.min(cluster.replicationFactor(), probe.description().brokers().size());
      err().printf("waiting until a topic with %s is in sync%n", Plural.of(factor, "replica"));
      if (!probe.awaitReplication(factor, deadline, complete)) {
        return false;
      }
      Optional<String> console =
          PidFile.findCluster(data).stream()
              .map(PidFile.Entry::console)
              .filter(url -> !url.isEmpty())
              .findFirst();
      out()
          .printf(
              Locale.ROOT,
              "The cluster is ready after %.1f s: %s, controller on node %s.%nClients:  "
                  + "bootstrap.servers=%s%nConsole:  %s%nData:     %s (logs: node-N/ritsem.log)%n",
              seconds(startedAt),
              Plural.of(probe.description().brokers().size(), "node"),
              probe.description().controllerId(),
              cluster.bootstrapServers(),
              console.orElse("see the logs"),
              data);
      result(
          new JsonObject()
              .with("nodes", probe.description().brokers().size())
              .with("controller", probe.description().controllerId())
              .with("bootstrapServers", cluster.bootstrapServers())
              .with("console", console)
              .with("data", data));
      return true;
    }
  }

  private static @Nullable Path clientSettings(LocalCluster cluster) {
    Path keys = cluster.given().secure();
    return keys == null ? null : new SecureFiles(keys).clientSettings();
  }

  /**
   * The plan of the last call, changed by the given options.
   *
   * @throws ToolException if the existing cluster cannot be changed like that
   */
  private LocalCluster cluster() {
    if (nodes != null && (nodes < 1 || nodes > LocalCluster.NODES_MAX)) {
      throw new ToolException(
          ExitCode.USAGE, "--nodes must be 1 to %s".formatted(LocalCluster.NODES_MAX));
    }
    Optional<LocalCluster> before = LocalClusterFile.read(data);
    if (before.isEmpty()) {
      refuseJoinedNodes();
    }
    LocalCluster known =
        before.orElseGet(
            () -> new LocalCluster(or(nodes, NODES), DEFAULT_PORT, DEFAULT_CLUSTER_PORT, data));
    LocalCluster wanted =
        new LocalCluster(
            or(nodes, known.nodes()),
            or(port, known.port()),
            or(clusterPort, known.clusterPort()),
            data,
            known.voters(),
            known.given().and(new GivenSettings(config, secure, assignments)));
    if (wanted.nodes() < known.nodes()) {
      throw new ToolException(
          ExitCode.USAGE,
          "the cluster under %s has %s nodes; a smaller one needs another directory (--data)"
              .formatted(data, known.nodes()));
    }
    if (wanted.members().isEmpty()) {
      throw new ToolException(
          ExitCode.USAGE,
          ("the nodes that this command created under %s have left the cluster. Start a node"
                  + " that joined later with: %s")
              .formatted(
                  data,
                  Launcher.commandLine(
                      "start", "--daemon", "--config", data + "/node-N/node.properties")));
    }
    boolean moves = wanted.port() != known.port() || wanted.clusterPort() != known.clusterPort();
    if (moves && before.isPresent() && PidFile.find(data).stream().anyMatch(PidFile.Entry::runs)) {
      throw new ToolException(
          ExitCode.USAGE,
          ("the cluster under %s is running on other ports (starting at %s and %s); to "
                  + "change them, stop it first: %s")
              .formatted(
                  data,
                  known.port(),
                  known.clusterPort(),
                  Launcher.commandLine("cluster", "down", "--data", data.toString())));
    }
    return wanted;
  }

  private static int or(@Nullable Integer given, int otherwise) {
    return given == null ? otherwise : given;
  }

  private Map<Integer, BackgroundStart.Begun> begin(LocalCluster cluster) throws IOException {
    Map<Integer, BackgroundStart> starts = new LinkedHashMap<>();
    for (int node : cluster.members()) {
      StartRequest request =
          new StartRequest(
              cluster.given().config(),
              cluster.given().secure(),
              cluster.settings(node),
              true,
              null);
      Settings settings = request.load().settings();
      Optional<PidFile.Entry> running =
          PidFile.read(cluster.directory(node)).filter(entry -> entry.process().isPresent());
      if (running.isPresent()) {
        err()
            .printf(
                "node %s is already running (pid %s)%s%n",
                node,
                running.get().pid(),
                config == null && assignments.isEmpty()
                    ? ""
                    : "; the settings apply at its next start");
        continue;
      }
      starts.put(node, new BackgroundStart(request, settings, out()));
    }
    cluster.checkPorts(starts.keySet());
    LocalClusterFile.write(cluster);
    Map<Integer, BackgroundStart.Begun> begun = new LinkedHashMap<>();
    for (Map.Entry<Integer, BackgroundStart> start : starts.entrySet()) {
      begun.put(start.getKey(), start.getValue().begin());
      err()
          .printf(
              "starting node %s, log in %s%n", start.getKey(), begun.get(start.getKey()).logFile());
    }
    return begun;
  }

  private void awaitNodes(Map<Integer, BackgroundStart.Begun> begun, long startedAt, long deadline)
      throws IOException, InterruptedException {
    Map<Integer, BackgroundStart.Begun> waiting = new LinkedHashMap<>(begun);
    if (!waiting.isEmpty()) {
      err().printf("waiting for the nodes to be ready, up to %s s (--timeout)%n", timeoutSeconds);
    }
    while (!waiting.isEmpty()) {
      for (Map.Entry<Integer, BackgroundStart.Begun> node : List.copyOf(waiting.entrySet())) {
        Optional<PidFile.Entry> serving = serving(node.getKey(), node.getValue());
        if (serving.isPresent()) {
          waiting.remove(node.getKey());
          err()
              .printf(
                  Locale.ROOT,
                  "node %s is ready after %.1f s on %s%n",
                  node.getKey(),
                  seconds(startedAt),
                  String.join(", ", serving.get().endpoints()));
        }
      }
      if (System.nanoTime() > deadline) {
        throw new ToolException(
            ExitCode.UNREACHABLE,
            ("nodes %s are not ready after %s s, %s. Check their logs; a busy machine may need"
                    + " a longer --timeout")
                .formatted(
                    waiting.keySet(),
                    timeoutSeconds,
                    isNew
                        ? "so the nodes started by this command are being stopped"
                        : "but are still starting: see 'ritsem health --local'"));
      }
      if (!waiting.isEmpty()) {
        waiting.values().iterator().next().pause();
      }
    }
  }

  private static Optional<PidFile.Entry> serving(int node, BackgroundStart.Begun begun)
      throws IOException {
    try {
      return begun.serving();
    } catch (ToolException e) {
      throw new ToolException(e.exitCode(), "node %s: %s".formatted(node, e.getMessage()), e);
    }
  }

  private static double seconds(long since) {
    return (System.nanoTime() - since) / 1e9;
  }

  /** New nodes would take the ids of nodes that have joined a single one. */
  private void refuseJoinedNodes() {
    for (int id = 1; id <= LocalCluster.NODES_MAX; id++) {
      Path settings = data.resolve("node-" + id).resolve("node.properties");
      if (Files.exists(settings)) {
        throw new ToolException(
            ExitCode.USAGE,
            ("the nodes under %s were not created by this command. Start the first node as "
                    + "before, and each node that joined later with: %s")
                .formatted(
                    data,
                    Launcher.commandLine("start", "--daemon", "--config", settings.toString())));
      }
    }
  }
}
