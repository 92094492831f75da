package dev.ritsem.multijvm;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Starts Ritsem through its launcher script, which replaces itself by the node's JVM. */
final class ScriptLauncher implements NodeLauncher {
  private final Path home;

  /**
   * @param home the checkout whose nodes it starts
   */
  ScriptLauncher(Path home) {
    this.home = home;
  }

  @Override
  public ProcessBuilder command(NodePlan plan) {
    NodeOptions options = plan.options();
    if (home.equals(Checkout.root())) {
      (plan.isClustered() ? ClassArchive.CLUSTER_NODE : ClassArchive.NODE).prepare();
    }
    List<String> command = new ArrayList<>();
    command.add(home.resolve("scripts/ritsem").toString());
    command.add("start");
    set(command, "node.id", Integer.toString(plan.nodeId()));
    NodePlan.Port clients = plan.clients();
    NodePlan.Port brokers = plan.brokers();
    set(
        command,
        "listeners",
        listeners(clients.host(), clients.bound(), brokers == null ? 0 : brokers.bound()));
    if (clients.advertised() != clients.bound()) {
      set(
          command,
          "advertised.listeners",
          listeners(
              clients.host(), clients.advertised(), brokers == null ? 0 : brokers.advertised()));
    }
    set(command, "log.dirs", plan.dataDirectory().toString());
    NodePlan.Port peers = plan.peers();
    if (peers != null) {
      set(command, "ritsem.cluster.address", peers.host() + ":" + peers.advertised());
      if (peers.advertised() != peers.bound()) {
        set(command, "ritsem.cluster.bind.address", peers.host() + ":" + peers.bound());
      }
      set(
          command,
          "controller.quorum.voters",
          plan.voters().stream()
              .map(voter -> voter.nodeId() + "@" + voter.host() + ":" + voter.port())
              .collect(Collectors.joining(",")));
    }
    options
        .settings()
        .forEach((key, value) ->
            set(
                command,
                key,
                key.equals("listeners")
                    ? listeners(
                            clients.host(), clients.bound(), brokers == null ? 0 : brokers.bound())
                        + ","
                        + value
                    : value));
    ProcessBuilder builder =
        new ProcessBuilder(
            options.disk().isEmpty()
                ? command
                : OwnDisk.around(command, plan.dataDirectory(), options.disk()));
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    builder
        .environment()
        .put("RITSEM_HEAP_OPTS", "-Xms" + options.heap() + " -Xmx" + options.heap());
    builder.environment().put("RITSEM_OPTS", options.jvmOptions());
    if (!options.plugins().isEmpty()) {
      builder.environment().put("CLASSPATH", options.plugins());
    }
    return builder;
  }

  /** A listener for clients and, unless its port is 0, one with TLS for brokers. */
  private static String listeners(String host, int clients, int brokers) {
    return "PLAINTEXT://"
        + host
        + ":"
        + clients
        + (brokers == 0 ? "" : ",SSL://" + host + ":" + brokers);
  }

  private static void set(List<String> command, String key, String value) {
    command.add("--set");
    command.add(key + "=" + value);
  }

  static boolean isThere() {
    return Files.isExecutable(Checkout.root().resolve("scripts/ritsem"));
  }
}
