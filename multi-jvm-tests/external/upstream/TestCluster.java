package upstream;

import dev.ritsem.broker.metadata.feature.FeatureRequest;
import dev.ritsem.broker.metadata.feature.FeaturesImage;
import dev.ritsem.node.internal.feature.NodeContext;
import dev.ritsem.testkit.ClusterPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import kafka.server.BrokerServer;
import kafka.server.ControllerServer;
import kafka.server.KafkaConfig;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.metadata.bootstrap.BootstrapMetadata;

/**
 * The nodes that stand in for the servers of one test. A single broker stands alone. Several get
 * nodes that are only controllers, so that the test can stop any broker. Brokers that use TLS or
 * SASL between them cannot talk to the tests' controllers, which use neither. Their only voter is
 * the first broker, except in {@link #STOP_ANY_SECURED_BROKER}.
 */
final class TestCluster {
  private static final long START_SECONDS = 120;
  private static final String CLUSTER_PORT = "cluster";
  private static final String FIRST_RECORDS =
      "__cluster_metadata-0/00000000000000000000-0000000000.checkpoint";
  private static final Set<String> FEATURES =
      Set.of("group.version", "share.version", "streams.version", "transaction.version");

  /** The classes whose clients connect to controllers, which a broker that stands alone has not. */
  private static final String ASK_CONTROLLERS =
      ".*\\.(AclCommand|FeatureCommand|ConfigCommandIntegration|CordonedLogDirsIntegration|ControllerMutationQuota|DeleteTopicsRequestWithDeletionDisabled|BootstrapControllersIntegration|MetadataQuorumCommand|DescribeQuorumRequest|EndToEndClusterId)Test";

  /** The classes that stop an arbitrary broker of a secured cluster, so all brokers are voters. */
  private static final String STOP_ANY_SECURED_BROKER = ".*\\.(Sasl|Ssl)\\w*ConsumerTest";

  /** Added to the id of a server that is broker and controller, for the latter. */
  private static final int COMBINED_CONTROLLER = 3_000;

  final ClusterPorts ports = new ClusterPorts();

  private final String id;
  private final Map<Integer, UpstreamNode> brokers = new ConcurrentSkipListMap<>();
  private final Map<Integer, UpstreamNode> controllers = new ConcurrentSkipListMap<>();

  private volatile BootstrapMetadata bootstrap;

  /** The Scala harness creates its brokers one by one, and some tests add their own. */
  private volatile int expectedBrokers;

  /** Null until the first broker starts; empty for one that stands alone. */
  private volatile String voters;

  private volatile boolean hasControllerNodes;
  private volatile boolean hasEnded;
  private boolean hasLevels;
  private volatile CompletableFuture<?> votersStarted = CompletableFuture.completedFuture(null);

  TestCluster(String id) {
    this.id = id;
  }

  UpstreamNode node(Object server) {
    if (server instanceof BrokerServer broker) {
      return broker(broker.config().nodeId());
    }
    KafkaConfig config = ((ControllerServer) server).config();
    int offset = config.getList("process.roles").size() > 1 ? COMBINED_CONTROLLER : 0;
    return controllers.computeIfAbsent(
        config.nodeId() + offset, nodeId -> new UpstreamNode(this, nodeId));
  }

  Stream<UpstreamNode> brokers() {
    return brokers.values().stream();
  }

  private Stream<UpstreamNode> nodes() {
    return Stream.concat(brokers(), controllers.values().stream());
  }

  boolean isBroker(UpstreamNode node) {
    return brokers.get(node.id) == node;
  }

  boolean hasControllerNodes() {
    return hasControllerNodes;
  }

  boolean hasStarted() {
    return voters != null;
  }

  boolean hasEnded() {
    return hasEnded;
  }

  short level(String feature) {
    return bootstrap.featureLevel(feature);
  }

  void expectBrokers(int count) {
    expectedBrokers = count;
  }

  void created(ControllerServer controller) {
    node(controller).config = controller.config();
    bootstrap = controller.bootstrapMetadata();
  }

  /** Its node starts with the first broker, when the size of the cluster is known. */
  void start(ControllerServer controller) {
    UpstreamNode node = node(controller);
    if (node.hasStopped()) {
      throw StandIn.usesInternals("the restart of a controller");
    }
    if (brokers.isEmpty()) {
      expectedBrokers = 2;
    }
    controller.socketServerFirstBoundPortFuture().complete(node.reserve(listenerOf(node)));
  }

  void start(BrokerServer broker) throws Exception {
    UpstreamNode node = node(broker);
    if (node.isRunning()) {
      return;
    }
    hasEnded = false;
    node.config = broker.config();
    CompletableFuture<?> quorum = form(node);
    Map<String, String> settings = new HashMap<>();
    if (!hasControllerNodes) {
      settings.putAll(controller().kafkaSettings());
      settings.keySet().removeIf(key -> key.contains("listener") || key.startsWith("log.dir"));
      copyUsers(Path.of(node.config.logDirs().get(0)));
    }
    settings.putAll(node.kafkaSettings());
    settings.computeIfPresent("listeners", (key, text) -> node.withPorts(text));
    settings.computeIfPresent("advertised.listeners", (key, text) -> node.withPorts(text));
    settings.keySet().removeAll(Set.of("process.roles", "controller.quorum.voters"));
    if (voters.isEmpty()) {
      settings.remove("controller.listener.names");
    } else {
      settings.put("controller.quorum.voters", voters);
      settings.put("ritsem.cluster.address", "localhost:" + node.reserve(CLUSTER_PORT));
      // Kafka's default; Ritsem's is at most the number of voters, and most tests have one.
      settings.putIfAbsent("offsets.topic.replication.factor", "3");
      // The test decides who votes.
      settings.put("ritsem.cluster.min.voters", "1");
    }
    CompletableFuture<?> started = CompletableFuture.allOf(node.launch(settings), quorum);
    // Without its controller the broker would only time out, and hide the reason.
    quorum.exceptionally(failure -> {
      started.completeExceptionally(failure);
      return null;
    });
    if (allBrokersVote() && brokers().anyMatch(voter -> voter.config == null)) {
      // The Scala harness creates the next voter only after this call. The last one waits for all.
      votersStarted = started;
      return;
    }
    started.get(START_SECONDS, TimeUnit.SECONDS);
    setLevels(node.context());
  }

  private static boolean allBrokersVote() {
    return Runner.currentClass().matches(STOP_ANY_SECURED_BROKER);
  }

  private UpstreamNode broker(int nodeId) {
    return brokers.computeIfAbsent(nodeId, key -> new UpstreamNode(this, key));
  }

  private UpstreamNode controller() {
    return controllers.values().iterator().next();
  }

  private static String listenerOf(UpstreamNode controller) {
    return controller.config.controllerListenerNames().get(0);
  }

  private synchronized CompletableFuture<?> form(UpstreamNode first) throws IOException {
    if (voters != null) {
      return votersStarted;
    }
    int size = Math.max(brokers.size(), expectedBrokers);
    if (size == 1 && controllers.size() == 1 && !Runner.currentClass().matches(ASK_CONTROLLERS)) {
      voters = "";
    } else if (!first.config.interBrokerSecurityProtocol().name.equals("PLAINTEXT")) {
      Stream<UpstreamNode> voting =
          allBrokersVote() ? IntStream.range(0, size).mapToObj(this::broker) : brokers().limit(1);
      voters =
          voting
              .map(one -> one.id + "@localhost:" + one.reserve(CLUSTER_PORT))
              .collect(Collectors.joining(","));
    } else {
      hasControllerNodes = true;
      voters =
          controllers.values().stream()
              .map(one -> one.id + "@localhost:" + one.reserve(listenerOf(one)))
              .collect(Collectors.joining(","));
      for (UpstreamNode controller : controllers.values()) {
        votersStarted = CompletableFuture.allOf(votersStarted, launchController(controller));
      }
    }
    return votersStarted;
  }

  private CompletableFuture<?> launchController(UpstreamNode node) throws IOException {
    Path directory = Files.createTempDirectory("controller");

    Files.writeString(
        directory.resolve("meta.properties"),
        "version=1\ncluster.id=%s\nnode.id=%d\ndirectory.id=%s\n"
            .formatted(id, node.id, Uuid.randomUuid()));
    copyUsers(directory);
    String listener = listenerOf(node);
    Map<String, String> settings = node.kafkaSettings();
    settings.keySet().removeAll(Set.of("advertised.listeners", "log.dir", "broker.rack"));
    settings.put("process.roles", "controller");
    settings.put("controller.quorum.voters", voters);
    settings.put("ritsem.cluster.min.voters", "1");
    settings.put("controller.listener.names", listener);
    settings.put("listeners", listener + "://localhost:" + node.reserve(listener));
    settings.put("log.dirs", directory.toString());
    return node.launch(settings);
  }

  /** Tests put SCRAM users into the directory of their controller when they format it. */
  private void copyUsers(Path directory) throws IOException {
    Path users = Path.of(controller().config.metadataLogDir(), FIRST_RECORDS);
    Path copy = directory.resolve(FIRST_RECORDS);
    if (Files.exists(users) && !Files.exists(copy)) {
      Files.createDirectories(copy.getParent());
      Files.copy(users, copy);
    }
  }

  /** Tests format their cluster with levels of features; a new cluster has the highest ones. */
  private synchronized void setLevels(NodeContext node) throws Exception {
    if (hasLevels) {
      return;
    }
    hasLevels = true;
    List<FeatureRequest.FeatureUpdate> lower = new ArrayList<>();
    FeaturesImage.of(node.images().current())
        .finalized()
        .forEach((name, present) -> {
          if (FEATURES.contains(name) && level(name) < present) {
            lower.add(
                new FeatureRequest.FeatureUpdate(
                    name, level(name), FeatureRequest.Direction.DOWNGRADE));
          }
        });
    if (!lower.isEmpty()) {
      node.controller()
          .ask(new FeatureRequest.UpdateFeatures(lower, false))
          .toCompletableFuture()
          .get();
    }
  }

  void stop(Object server) throws Exception {
    if (server instanceof ControllerServer && brokers().noneMatch(UpstreamNode::isRunning)) {
      end();
    } else {
      node(server).end(false).get(START_SECONDS, TimeUnit.SECONDS);
    }
  }

  /** Waits until all running nodes have the metadata that one of them has now. */
  void settle() {
    long newest =
        nodes()
            .filter(UpstreamNode::isRunning)
            .mapToLong(UpstreamNode::metadataVersion)
            .max()
            .orElse(0);
    StandIn.await(() ->
        nodes().filter(UpstreamNode::isRunning).allMatch(node -> node.metadataVersion() >= newest));
  }

  /** The test is over, so no leadership has to move. */
  void end() {
    hasEnded = true;
    CompletableFuture.allOf(
            nodes().map(node -> node.end(true)).toArray(CompletableFuture<?>[]::new))
        .orTimeout(START_SECONDS, TimeUnit.SECONDS)
        .join();
    ports.close();
  }
}
