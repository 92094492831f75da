package dev.ritsem.multijvm;

import dev.ritsem.broker.security.TestCertificate;
import dev.ritsem.multijvm.link.Network;
import dev.ritsem.multijvm.link.Party;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.opentest4j.TestAbortedException;

/**
 * JUnit extension: a cluster of real nodes, each in a separate process, which a test can kill,
 * pause, stop, restart and separate:
 *
 * <pre>{@code
 * @RegisterExtension final RealCluster cluster = RealCluster.of(3).behindProxies();
 *
 * @Test
 * void survivesALostLink(@TempDir Path directory) {
 *   cluster.start(directory);
 *   // ... any client at cluster.bootstrap() ...
 *   cluster.node(1).kill();
 *   cluster.network().separate(Party.node(2), Party.node(3));
 *   cluster.network().heal();
 *   cluster.restore();   // all nodes are up again
 * }
 * }</pre>
 *
 * <p>As an instance field the cluster exists for one test, as a static field for all tests of the
 * class. When a test fails, the last lines of each node's log are printed. No process remains after
 * the tests.
 */
public final class RealCluster
    implements Reachable, BeforeAllCallback, AfterEachCallback, AfterAllCallback {
  private static final Duration START_LIMIT = Duration.ofMinutes(3);

  /** Set to true, every cluster has TLS between its nodes. */
  private static final String TLS_PROPERTY = "ritsem.multijvm.tls";

  private final int size;
  private int voterCount = Integer.MAX_VALUE;
  private boolean isBehindProxies;
  private boolean hasTls = Boolean.getBoolean(TLS_PROPERTY);
  private NodeOptions options = NodeOptions.defaults();
  private final Map<Integer, NodeOptions> exceptions = new HashMap<>();
  // The proxies' threads read the nodes during the test.
  private final List<RealNode> nodes = new CopyOnWriteArrayList<>();
  private final List<RealNode> imposters = new ArrayList<>();
  private @Nullable Network network;
  private @Nullable NetworkNamespaces namespaces;
  private boolean isPerClass;

  private RealCluster(int size) {
    this.size = size;
  }

  /** A cluster of so many nodes, ids from 1, all of which keep the metadata. */
  public static RealCluster of(int size) {
    return new RealCluster(size);
  }

  /** Only the first nodes vote; by default all do. */
  public RealCluster withVoters(int count) {
    voterCount = count;
    return this;
  }

  /** Every connection to a node goes through a proxy, so that {@link #network} can spoil it. */
  public RealCluster behindProxies() {
    isBehindProxies = true;
    return this;
  }

  /** Each node runs in its own network namespace, without TLS: see {@link #namespaces}. */
  public RealCluster inNamespaces() {
    namespaces = new NetworkNamespaces();
    namespaces.create(size);
    hasTls = false;
    return this;
  }

  /** The nodes have TLS between them; {@code trusted.pem} is the certificate of all. */
  public RealCluster withTls() {
    hasTls = true;
    return this;
  }

  /** How each node is started. */
  public RealCluster with(NodeOptions each) {
    options = each;
    return this;
  }

  /** How that one node is started. */
  public RealCluster with(int id, NodeOptions one) {
    exceptions.put(id, one);
    return this;
  }

  /**
   * Starts all nodes at the same time; returns when each responds and knows the others.
   *
   * @param directory an empty directory of the test, in which each node gets its own one
   */
  public RealCluster start(Path directory) {
    prepare(directory);
    launchAll();
    return this;
  }

  /** The nodes have their ports and directories and are not started yet. */
  public RealCluster prepare(Path directory) {
    if (!nodes.isEmpty()) {
      throw new IllegalStateException("this cluster has its nodes already");
    }
    List<NodePlan.Port> peers = new ArrayList<>();
    List<NodePlan.Voter> voters = new ArrayList<>();
    for (int id = 1; id <= size; id++) {
      NodePlan.Port port = port(id);
      peers.add(port);
      if (id <= voterCount) {
        voters.add(new NodePlan.Voter(id, port.host(), port.advertised()));
      }
    }
    NodeLauncher launcher =
        namespaces == null ? NodeLauncher.chosen() : namespaces.around(NodeLauncher.chosen());
    Map<String, String> tls = hasTls ? tlsBetweenNodes(directory) : Map.of();
    for (int id = 1; id <= size; id++) {
      NodeOptions chosen = exceptions.getOrDefault(id, options);
      for (Map.Entry<String, String> setting : tls.entrySet()) {
        chosen = chosen.with(setting.getKey(), setting.getValue());
      }
      NodePlan plan =
          new NodePlan(
              id,
              port(id),
              tls.isEmpty() ? null : port(id),
              peers.get(id - 1),
              voters,
              directory.resolve("node-" + id),
              chosen);
      nodes.add(new RealNode(launcher, plan));
    }
    if (isBehindProxies) {
      network = connect();
    }
    return this;
  }

  private NodePlan.Port port(int id) {
    if (namespaces != null) {
      return NodePlan.Port.at(namespaces.addressOf(id));
    }
    return isBehindProxies ? NodePlan.Port.behindProxy() : NodePlan.Port.direct();
  }

  /** Settings with one certificate for all nodes, which each of them has to present. */
  private static Map<String, String> tlsBetweenNodes(Path directory) {
    try {
      TestCertificate certificate = TestCertificate.make(directory, "CN=node", "ip:127.0.0.1");
      Path trusted =
          Files.writeString(directory.resolve("trusted.pem"), certificate.certificateText());
      return Map.of(
          "inter.broker.listener.name", "SSL",
          "ssl.client.auth", "required",
          "ssl.keystore.type", "PEM",
          "ssl.keystore.location", certificate.pemFile().toString(),
          "ssl.truststore.type", "PEM",
          "ssl.truststore.location", trusted.toString());
    } catch (Exception e) {
      throw new IllegalStateException("cannot make a certificate", e);
    }
  }

  /** Starts all stopped nodes at the same time; returns when every node knows all others. */
  public void launchAll() {
    List<RealNode> down = nodes.stream().filter(node -> !node.isRunning()).toList();
    down.forEach(RealNode::launch);
    down.forEach(this::awaitReady);
    awaitAll();
  }

  private void awaitReady(RealNode node) {
    try {
      node.awaitReady();
    } catch (AssertionError e) {
      // What keeps a node from starting may stand in the log of another one.
      String logs =
          others(node).stream().map(RealNode::logTail).collect(Collectors.joining("\n", "\n", ""));
      throw new AssertionError(e.getMessage() + logs, e);
    }
  }

  /** Heals the network, and resumes or starts the missing nodes; returns when all are up. */
  public void restore() {
    if (network != null) {
      network.heal();
    }
    if (namespaces != null) {
      namespaces.heal();
    }
    nodes.stream().filter(RealNode::isRunning).filter(RealNode::isPaused).forEach(RealNode::resume);
    launchAll();
  }

  /** Returns when every broker names all brokers of the cluster. */
  public void awaitAll() {
    int count = brokers().size();
    for (RealNode node : brokers()) {
      Deadline.in(START_LIMIT)
          .await(
              node + " knows all " + count + " brokers",
              () -> WireConnection.metadata(node.address()).brokers().size() == count,
              this::logTails);
    }
  }

  /** Another node with the id of node {@code id}, on another disk. */
  public RealNode imposterOf(int id, Path directory) {
    NodePlan taken = node(id).plan();
    RealNode imposter =
        new RealNode(
            NodeLauncher.chosen(),
            new NodePlan(
                id,
                NodePlan.Port.direct(),
                taken.brokers() == null ? null : NodePlan.Port.direct(),
                NodePlan.Port.direct(),
                taken.voters(),
                directory,
                taken.options()));
    imposters.add(imposter);
    return imposter;
  }

  public RealNode node(int id) {
    return nodes.get(id - 1);
  }

  /** All nodes, also those that are down at the moment. */
  public List<RealNode> nodes() {
    return List.copyOf(nodes);
  }

  /** The nodes that are not only controllers. */
  private List<RealNode> brokers() {
    return nodes.stream()
        .filter(node -> !"controller".equals(node.plan().options().settings().get("process.roles")))
        .toList();
  }

  /** All nodes but that one. */
  public List<RealNode> others(RealNode node) {
    return nodes.stream().filter(other -> other != node).toList();
  }

  /** Where the other nodes reach a node by Akka's remoting. */
  public InetSocketAddress remotingOf(RealNode node) {
    return loopback(Objects.requireNonNull(node.plan().peers()).bound());
  }

  /** All nodes as the network names them. */
  public List<Party> parties() {
    return nodes.stream().map(node -> Party.node(node.nodeId())).toList();
  }

  /** The links, if the cluster is {@link #behindProxies}. */
  public Network network() {
    return Optional.ofNullable(network)
        .orElseThrow(() -> new IllegalStateException("start it behindProxies()"));
  }

  /** The links, if the cluster is {@link #inNamespaces}. */
  public NetworkNamespaces namespaces() {
    return Objects.requireNonNull(namespaces, "start it inNamespaces()");
  }

  @Override
  public String bootstrap() {
    return brokers().stream().map(RealNode::bootstrap).collect(Collectors.joining(","));
  }

  /** The ends of all logs, for a failure's message. */
  public String logTails() {
    String faults = network == null ? "" : "network: " + network + "\n";
    return faults + nodes.stream().map(RealNode::logTail).collect(Collectors.joining("\n"));
  }

  @Override
  public void beforeAll(ExtensionContext context) {
    isPerClass = true;
  }

  @Override
  public void afterEach(ExtensionContext context) {
    showLogsOnFailure(context);
    if (!isPerClass) {
      destroyAll();
    }
  }

  @Override
  public void afterAll(ExtensionContext context) {
    showLogsOnFailure(context);
    destroyAll();
  }

  private void showLogsOnFailure(ExtensionContext context) {
    if (context
        .getExecutionException()
        .filter(thrown -> !(thrown instanceof TestAbortedException))
        .isPresent()) {
      System.err.println(logTails());
    }
  }

  private Network connect() {
    Network opened = new Network(this::partiesByPid);
    for (RealNode node : nodes) {
      Party party = Party.node(node.nodeId());
      for (NodePlan.Port port : node.plan().ports()) {
        opened.open(port.advertised(), party, loopback(port.bound()));
      }
    }
    return opened;
  }

  private Map<Long, Party> partiesByPid() {
    Map<Long, Party> parties = new HashMap<>();
    for (RealNode node : nodes) {
      if (node.isRunning()) {
        parties.put(node.pid(), Party.node(node.nodeId()));
      }
    }
    return parties;
  }

  private static InetSocketAddress loopback(int port) {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
  }

  private void destroyAll() {
    nodes.forEach(RealNode::destroy);
    imposters.forEach(RealNode::destroy);
    if (network != null) {
      network.close();
      network = null;
    }
    if (namespaces != null) {
      namespaces.close();
      namespaces = null;
    }
    nodes.clear();
    imposters.clear();
  }
}
