package dev.ritsem.multijvm;

import dev.ritsem.testkit.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Starts Apache Kafka (KRaft nodes that are brokers and controllers) from the external programs'
 * jars.
 */
final class ApacheKafkaLauncher implements NodeLauncher {
  private static final String CLUSTER_ID = "cml0c2VtLWp1ZGdlLTAwMQ";

  private final ExternalProgram kafka;

  /** Whether the voters are in the metadata, as since Kafka 3.9. */
  private final boolean storesVoters;

  ApacheKafkaLauncher() {
    this.kafka = ExternalProgram.of("kafka-tools-4.4.0");
    this.storesVoters = true;
  }

  private ApacheKafkaLauncher(ExternalProgram kafka, boolean storesVoters) {
    this.kafka = kafka;
    this.storesVoters = storesVoters;
  }

  /** The oldest version whose disks can be taken over, for a node that stands alone. */
  static ApacheKafkaLauncher oldest() {
    return new ApacheKafkaLauncher(ExternalProgram.of("kafka-broker-3.7.2"), false);
  }

  @Override
  public ProcessBuilder command(NodePlan plan) throws IOException {
    NodeOptions options = plan.options();
    Path dataDirectory = plan.dataDirectory();
    Files.createDirectories(dataDirectory);
    Path properties = settingsOf(plan);
    Path logs = dataDirectory.resolve("log");
    Files.write(properties, properties(plan, logs));
    if (!Files.exists(logs.resolve("meta.properties"))) {
      format(plan, properties);
    }
    List<String> command = new ArrayList<>();
    command.add(ChildGuard.javaCommand());
    command.addAll(List.of("-Xms" + options.heap(), "-Xmx" + options.heap()));
    if (!options.jvmOptions().isEmpty()) {
      command.addAll(List.of(options.jvmOptions().split(" ", -1)));
    }
    command.addAll(List.of("-cp", kafka.classPath(), "kafka.Kafka", properties.toString()));
    return new ProcessBuilder(command);
  }

  /** The settings file of a node that has been started. */
  static Path settingsOf(NodePlan plan) {
    Path dataDirectory = plan.dataDirectory();
    return dataDirectory.resolveSibling(dataDirectory.getFileName() + ".properties");
  }

  private void format(NodePlan plan, Path properties) {
    List<String> arguments =
        new ArrayList<>(List.of("format", "-t", CLUSTER_ID, "-c", properties.toString()));
    if (plan.isClustered()) {
      arguments.add("--initial-controllers");
      arguments.add(
          plan.voters().stream()
              .map(voter -> address(voter) + ":" + directoryId(voter))
              .collect(Collectors.joining(",")));
    } else if (storesVoters) {
      arguments.add("--standalone");
    }
    kafka.runAlone("kafka.tools.StorageTool", arguments.toArray(String[]::new)).mustSucceed();
  }

  private List<String> properties(NodePlan plan, Path logs) throws IOException {
    NodePlan.Port peers = plan.peers();
    NodePlan.Port controller = peers == null ? alonePort(logs) : peers;
    int replicas = Math.min(3, Math.max(1, plan.voters().size()));
    Map<String, String> all = new LinkedHashMap<>();
    all.put("process.roles", "broker,controller");
    all.put("node.id", Integer.toString(plan.nodeId()));
    all.put(
        "listeners",
        listener("PLAINTEXT", plan.clients().bound())
            + ","
            + listener("CONTROLLER", controller.bound()));
    all.put("controller.listener.names", "CONTROLLER");
    all.put("inter.broker.listener.name", "PLAINTEXT");
    all.put("listener.security.protocol.map", "CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT");
    all.putAll(quorum(plan, controller));
    all.put("log.dirs", logs.toString());
    all.put("offsets.topic.replication.factor", Integer.toString(replicas));
    all.put("transaction.state.log.replication.factor", Integer.toString(replicas));
    all.put("transaction.state.log.min.isr", Integer.toString(Math.min(2, replicas)));
    all.put("share.coordinator.state.topic.replication.factor", Integer.toString(replicas));
    all.put("share.coordinator.state.topic.min.isr", Integer.toString(Math.min(2, replicas)));
    all.putAll(plan.options().settings());
    List<String> lines = new ArrayList<>();
    all.forEach((key, value) -> lines.add(key + "=" + value));
    return lines;
  }

  /** How voters and clients find the node. */
  private Map<String, String> quorum(NodePlan plan, NodePlan.Port controller) {
    String clients = listener("PLAINTEXT", plan.clients().advertised());
    if (!storesVoters) {
      return Map.of(
          "advertised.listeners",
          clients,
          "controller.quorum.voters",
          address(new NodePlan.Voter(plan.nodeId(), controller.host(), controller.advertised())));
    }
    return Map.of(
        "advertised.listeners",
        clients + "," + listener("CONTROLLER", controller.advertised()),
        "controller.quorum.bootstrap.servers",
        plan.isClustered()
            ? plan.voters().stream()
                .map(voter -> "127.0.0.1:" + voter.port())
                .collect(Collectors.joining(","))
            : "127.0.0.1:" + controller.advertised());
  }

  private static String listener(String name, int port) {
    return name + "://127.0.0.1:" + port;
  }

  private static String address(NodePlan.Voter voter) {
    return voter.nodeId() + "@127.0.0.1:" + voter.port();
  }

  /** The founding voters have to know each other's directory ids before they have directories. */
  private static String directoryId(NodePlan.Voter voter) {
    return "AAAAAAAAAAAAAAAAAAAA" + voter.nodeId() + "Q";
  }

  /** The controller's port of a node that stands alone must not change from start to start. */
  private static NodePlan.Port alonePort(Path logs) throws IOException {
    Path file = logs.resolveSibling("controller-port");
    if (!Files.exists(file)) {
      Files.writeString(file, Integer.toString(FreePorts.next()));
    }
    int port = Integer.parseInt(Files.readString(file));
    return new NodePlan.Port(port, port);
  }
}
