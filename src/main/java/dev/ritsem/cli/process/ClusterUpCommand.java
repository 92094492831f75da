package dev.ritsem.cli.process;

import dev.ritsem.cli.tool.ExitCode;
import dev.ritsem.cli.tool.Launcher;
import dev.ritsem.cli.tool.PidFile;
import dev.ritsem.cli.tool.RitsemCommand;
import dev.ritsem.cli.tool.SecureFiles;
import dev.ritsem.cli.tool.ToolException;
import dev.ritsem.config.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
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
        "Start the nodes of a cluster on this machine, each in the background, and wait until all"
            + " serve and a replicated topic is in sync.",
    footer = {
      "",
      "Nodes that run already are left as they are, so it also brings back what was killed. Size,",
      "ports and settings are remembered beside the data.",
      "",
      "Exit codes: 0 the cluster serves; 3 a setting is unknown or not allowed; 4 a node could not",
      "start, for example because a port is taken; 5 it did not serve in time."
    })
final class ClusterUpCommand extends RitsemCommand {
  private static final int NODES = 3;
  private static final int DEFAULT_PORT = 9092;
  private static final int DEFAULT_CLUSTER_PORT = 25_521;

  @Option(
      names = "--nodes",
      paramLabel = "N",
      description = "How many nodes (1 to 9; default: as many as before, at first 3).")
  private @Nullable Integer nodes;

  @Option(
      names = "--port",
      paramLabel = "PORT",
      description =
          "Where the first node listens; the others on the next ports (default: as before, at first"
              + " 9092).")
  private @Nullable Integer port;

  @Option(
      names = "--cluster-port",
      paramLabel = "PORT",
      description =
          "The same for connections between the nodes (default: as before, at first 25521).")
  private @Nullable Integer clusterPort;

  @Option(
      names = "--data",
      paramLabel = "DIR",
      description = "Holds a data directory node-N for each node (default: ./data).")
  private Path data = Path.of("data");

  @Option(
      names = {"-c", "--config"},
      paramLabel = "FILE",
      description =
          "Settings of all nodes (default: as before, at first conf/ritsem.conf beside the"
              + " launcher).")
  private @Nullable Path config;

  @Option(
      names = "--secure",
      arity = "0..1",
      paramLabel = "DIR",
      fallbackValue = SecureFiles.DEFAULT_DIRECTORY,
      description =
          "Encrypt connections and let only users in, with the keys that 'secure init' has made"
              + " (default: as before).")
  private @Nullable Path secure;

  @Option(
      names = "--tier",
      paramLabel = "STORAGE",
      description = "A directory, or s3://BUCKET/PREFIX, for old segments: as for 'start'.")
  private @Nullable String tier;

  @Option(
      names = {"-s", "--set"},
      paramLabel = "KEY=VALUE",
      description = "One setting of all nodes, beside those given before. May be repeated.")
  private List<String> assignments = new ArrayList<>();

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      description = "How long the cluster may take (default: 60).")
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
      err().printf("waiting until all nodes are in the cluster%n");
      if (!probe.awaitBrokers(cluster.members().size(), deadline, complete)) {
        return false;
      }
      int factor = Math.min(cluster.replicationFactor(), probe.description().brokers().size());
      err().printf("waiting until a topic with %d replicas is in sync%n", factor);
      if (!probe.awaitReplication(factor, deadline, complete)) {
        return false;
      }
      out()
          .printf(
              "The cluster serves after %.1f s: %d nodes, controller on node %d.%n"
                  + "Clients:  bootstrap.servers=%s%nConsole:  %s%n"
                  + "Data:     %s (logs: node-N/ritsem.log)%n",
              seconds(startedAt),
              probe.description().brokers().size(),
              probe.description().controllerId(),
              cluster.bootstrapServers(),
              PidFile.findCluster(data).stream()
                  .map(PidFile.Entry::console)
                  .filter(console -> !console.isEmpty())
                  .findFirst()
                  .orElse("see the logs"),
              data);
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
          ExitCode.USAGE, "--nodes must be 1 to %d".formatted(LocalCluster.NODES_MAX));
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
          "the cluster under %s has %d nodes; a smaller one needs another directory (--data)"
              .formatted(data, known.nodes()));
    }
    if (wanted.members().isEmpty()) {
      throw new ToolException(
          ExitCode.USAGE,
          "the nodes that this command has made under %s have left. Start one that has joined with: %s"
              .formatted(
                  data,
                  Launcher.commandLine(
                      "start", "--daemon", "--config", data + "/node-N/node.properties")));
    }
    boolean moves = wanted.port() != known.port() || wanted.clusterPort() != known.clusterPort();
    if (moves && before.isPresent() && PidFile.find(data).stream().anyMatch(PidFile.Entry::runs)) {
      throw new ToolException(
          ExitCode.USAGE,
          "the cluster under %s runs on other ports (from %d and %d on); to move it, stop it first: %s"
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
                "node %d runs already (pid %d)%s%n",
                node,
                running.get().pid(),
                config == null && assignments.isEmpty()
                    ? ""
                    : "; it takes the settings at its next start");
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
              "node %d starts, log in %s%n", start.getKey(), begun.get(start.getKey()).logFile());
    }
    return begun;
  }

  private void awaitNodes(Map<Integer, BackgroundStart.Begun> begun, long startedAt, long deadline)
      throws IOException, InterruptedException {
    Map<Integer, BackgroundStart.Begun> waiting = new LinkedHashMap<>(begun);
    if (!waiting.isEmpty()) {
      err().printf("waiting until they serve, up to %d s (--timeout)%n", timeoutSeconds);
    }
    while (!waiting.isEmpty()) {
      for (Map.Entry<Integer, BackgroundStart.Begun> node : List.copyOf(waiting.entrySet())) {
        Optional<PidFile.Entry> serving = serving(node.getKey(), node.getValue());
        if (serving.isPresent()) {
          waiting.remove(node.getKey());
          err()
              .printf(
                  "node %d serves after %.1f s on %s%n",
                  node.getKey(), seconds(startedAt), String.join(", ", serving.get().endpoints()));
        }
      }
      if (System.nanoTime() > deadline) {
        throw new ToolException(
            ExitCode.UNREACHABLE,
            "nodes %s do not serve after %d s, %s. Their logs have the reason; a busy machine may need a longer --timeout"
                .formatted(
                    waiting.keySet(),
                    timeoutSeconds,
                    isNew
                        ? "so those that this call has started stop again"
                        : "and go on with their start: 'ritsem health --local' shows them"));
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
      throw new ToolException(e.exitCode(), "node %d: %s".formatted(node, e.getMessage()), e);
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
            "the nodes under %s were not made by this command. Start the first one as before, and each that has joined like this: %s"
                .formatted(
                    data,
                    Launcher.commandLine("start", "--daemon", "--config", settings.toString())));
      }
    }
  }
}
