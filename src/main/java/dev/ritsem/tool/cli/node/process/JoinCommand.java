package dev.ritsem.tool.cli.node.process;

import dev.ritsem.base.config.SettingsException;
import dev.ritsem.client.internal.diagnostics.CommonSettings;
import dev.ritsem.node.internal.cluster.NodeAddresses;
import dev.ritsem.tool.cli.cluster.ClusterNodes;
import dev.ritsem.tool.cli.command.ActionCommand;
import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.ToolException;
import dev.ritsem.tool.cli.connection.ConnectionOptions;
import dev.ritsem.tool.cli.connection.PidFile;
import dev.ritsem.tool.cli.connection.SecureFiles;
import dev.ritsem.tool.cli.connection.StartedNodes;
import dev.ritsem.tool.cli.output.JsonObject;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Starts a further node of a cluster, with nothing but an address. */
@Command(
    name = "join",
    description = {
      "Start a new node in the background and add it to a cluster.",
      "The node chooses its ID and port, discovers the other nodes, copies their replication and",
      "tiered storage settings, and saves all of this in a file for later restarts."
    },
    footer = {
      "",
      "After a minute, the balancer moves partitions to the node; follow it with 'ritsem balance'.",
      "Once there are three nodes, the quorum grows to three voters and internal topics to three",
      "replicas.",
      "Use 'ritsem leave' to remove a node.",
      "",
      "Examples:",
      "  ritsem join 10.0.0.1:9092",
      "  ritsem join localhost:9092 --data /srv/ritsem --set broker.rack=north",
      "",
      "Exit codes: 0 the node is ready; 3 invalid setting; 4 the node could not start; 5 no broker",
      "responded."
    })
public final class JoinCommand extends ActionCommand {
  private static final int PORT_MAX = 65_535;
  private static final int PORTS_TRIED = 100;
  private static final int CONNECT_MS = 5_000;

  @Spec private CommandSpec command = CommandSpec.create();

  @Parameters(
      paramLabel = "HOST:PORT",
      description = "The client address of any node in the cluster.")
  private String server = "";

  @Option(
      names = "--data",
      paramLabel = "DIR",
      description = "The data directory (default: ./data/node-N).")
  private @Nullable Path data;

  @Option(
      names = "--secure",
      arity = "0..1",
      paramLabel = "DIR",
      fallbackValue = SecureFiles.DEFAULT_DIRECTORY,
      description = "The directory with the cluster's keys from 'secure init' (default: ./secure).")
  private @Nullable Path secure;

  @Option(
      names = {"-s", "--set"},
      paramLabel = "KEY=VALUE",
      description = "A node setting. May be repeated.")
  private List<String> assignments = new ArrayList<>();

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      description = "How long to wait for the cluster to respond (default: 30).")
  private int timeoutSeconds = 30;

  @Override
  public Integer call() throws IOException, InterruptedException {
    Path clientSettings = secure == null ? null : SecureFiles.existing(secure).clientSettings();
    ClusterNodes cluster =
        ClusterNodes.read(ConnectionOptions.of(command, server, clientSettings, timeoutSeconds));
    int unused = Collections.max(cluster.ids()) + 1;
    Path directory =
        data == null ? StartedNodes.DATA.resolve(PidFile.NODE_DIRECTORY_PREFIX + unused) : data;
    JoinSettingsFile file = new JoinSettingsFile(directory);
    int id = file.releaseIfLeft(cluster.clusterId(), cluster.ids()).orElse(unused);
    String host = host(cluster);
    List<String> settings = new ArrayList<>();
    settings.add("node.id=" + id);
    settings.add("process.roles=broker,controller");
    settings.add("controller.quorum.bootstrap.servers=" + String.join(",", cluster.voters()));
    settings.add("listeners=PLAINTEXT://%s:%s".formatted(host, freePort(host, cluster)));
    settings.add("log.dirs=" + directory.toAbsolutePath());
    settings.addAll(common(cluster.settings()));
    settings.addAll(assignments);
    file.create(settings);
    try {
      JsonObject node =
          NodeProcess.startInBackground(
              new StartRequest(file.path(), secure, List.of(), true, null), out());
      out()
          .printf(
              "To start it again later: ritsem start --daemon --config %s%s%n",
              file.path(), secure == null ? "" : " --secure " + secure);
      result(node.with("config", file.path()));
      return ExitCode.OK;
    } catch (SettingsException | ToolException e) {
      file.deleteUnlessJoined();
      throw e;
    }
  }

  /** The settings of the other nodes that the command line does not have; says which they are. */
  private List<String> common(CommonSettings others) {
    Set<String> given =
        assignments.stream().map(one -> one.split("=", 2)[0].strip()).collect(Collectors.toSet());
    List<String> taken =
        others.values().entrySet().stream()
            .filter(one -> !given.contains(one.getKey()))
            .map(one -> one.getKey() + "=" + one.getValue())
            .toList();
    if (!taken.isEmpty()) {
      err().printf("Copied from the other nodes: %s%n", String.join(" ", taken));
    }
    others.secrets().stream()
        .filter(name -> !given.contains(name))
        .forEach(name ->
            err()
                .printf(
                    "Cannot read %s from the other nodes. If this node needs it, use --set %1$s=…%n",
                    name));
    err().flush();
    return taken;
  }

  /** Where the other nodes reach this machine: the address with which it reaches them. */
  private String host(ClusterNodes cluster) throws IOException {
    boolean oneMachine =
        cluster.brokers().stream()
            .allMatch(broker -> InetAddress.getLoopbackAddress().equals(address(broker.host())));
    if (oneMachine) {
      return "localhost";
    }
    try (Socket socket = new Socket()) {
      socket.connect(socketAddress(server), CONNECT_MS);
      return socket.getLocalAddress().getHostAddress();
    }
  }

  private static InetSocketAddress socketAddress(String hostAndPort) {
    int colon = hostAndPort.lastIndexOf(':');
    return new InetSocketAddress(
        hostAndPort.substring(0, colon), Integer.parseInt(hostAndPort.substring(colon + 1)));
  }

  private static @Nullable InetAddress address(String host) {
    return new InetSocketAddress(host, 0).getAddress();
  }

  /** The ports of the cluster's nodes on a machine, also of those that are down and will return. */
  private static Set<Integer> portsOn(String host, ClusterNodes cluster) {
    InetAddress machine = address(host);
    return Stream.concat(
            cluster.brokers().stream()
                .map(broker -> new InetSocketAddress(broker.host(), broker.port())),
            cluster.voters().stream().map(JoinCommand::socketAddress))
        .filter(node -> machine != null && machine.equals(node.getAddress()))
        .map(InetSocketAddress::getPort)
        .collect(Collectors.toSet());
  }

  /** The lowest client port of the cluster, or the next one that is free on this machine. */
  static int freePort(String host, ClusterNodes cluster) {
    int lowest = cluster.brokers().stream().mapToInt(broker -> broker.port()).min().orElseThrow();
    return freePort(host, lowest, portsOn(host, cluster));
  }

  /**
   * A port for clients whose neighbour for other nodes is free, too.
   *
   * @param reserved ports of other nodes, which may be down and return
   */
  static int freePort(String host, int first, Set<Integer> reserved) {
    return IntStream.range(first, Math.min(first + PORTS_TRIED, PORT_MAX + 1))
        .filter(port ->
            IntStream.of(port, NodeAddresses.portBeside(port))
                .allMatch(one -> !reserved.contains(one) && isFree(host, one)))
        .findFirst()
        .orElseThrow(() ->
            new ToolException(
                ExitCode.NODE,
                "no free port found from %s upwards; choose one with --set listeners=PLAINTEXT://%s:PORT"
                    .formatted(first, host)));
  }

  private static boolean isFree(String host, int port) {
    try (ServerSocket socket = new ServerSocket()) {
      socket.bind(new InetSocketAddress(host, port));
      return true;
    } catch (IOException taken) {
      return false;
    }
  }
}
