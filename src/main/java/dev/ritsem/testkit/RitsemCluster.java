package dev.ritsem.testkit;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.ritsem.base.time.Clock;
import dev.ritsem.base.time.SystemClock;
import dev.ritsem.client.Admin;
import dev.ritsem.client.AdminSettings;
import dev.ritsem.client.Connector;
import dev.ritsem.client.ConsumerSettings;
import dev.ritsem.client.ProducerSettings;
import dev.ritsem.node.RitsemNode;
import dev.ritsem.testkit.ClockScheduler.Registration;
import dev.ritsem.testkit.Link.Kind;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.serialization.Deserializer;
import org.apache.kafka.common.serialization.Serializer;
import org.jspecify.annotations.Nullable;

/**
 * A test cluster that runs in this JVM, stores its data in a temporary directory, and supports
 * fault injection. Any client can be pointed at {@link #bootstrapServers}; streams of this JVM may
 * skip the sockets with {@link #inProcess}.
 *
 * <p>Its methods block, for at most a minute or two, and are called by one thread at a time. After
 * {@link #close} no thread, port or file is left.
 */
public final class RitsemCluster implements AutoCloseable {
  private static final int VOTERS_MAX = 3;
  private static final int REPLICAS_MAX = 3;

  private final ClusterPlan plan;
  private final Path data;
  private final Map<Integer, TestNode> nodes = new LinkedHashMap<>();
  private final @Nullable TestClock clock;
  private final @Nullable Registration registration;
  private final ActorSystem<Void> system;
  private final AtomicInteger topics = new AtomicInteger();
  private @Nullable Admin admin;

  private RitsemCluster(ClusterPlan plan) {
    this.plan = plan;
    this.data = temporaryDirectory();
    this.clock = plan.manualClock() ? new TestClock(SystemClock.INSTANCE) : null;
    this.registration = clock == null ? null : ClockScheduler.register(clock);
    List<Kind> kinds = plan.nodes() == 1 ? List.of(Kind.CLIENTS) : List.of(Kind.values());
    IntStream.rangeClosed(1, plan.nodes())
        .forEach(id -> nodes.put(id, new TestNode(id, data.resolve("node-" + id), kinds)));
    this.system = ActorSystem.create(Behaviors.empty(), "test-streams", quiet());
  }

  /** Starts a single node, and waits until it serves clients. */
  public static RitsemCluster start() {
    return start(ClusterPlan.of(1));
  }

  /** Starts a cluster, and waits until all of its nodes serve clients. */
  public static RitsemCluster start(ClusterPlan plan) {
    RitsemCluster cluster = new RitsemCluster(plan);
    try {
      cluster.startMissing();
      return cluster;
    } catch (RuntimeException | Error failure) {
      cluster.close();
      throw failure;
    }
  }

  // Hide the actors' own log lines from the test's output.
  private static Config quiet() {
    return ConfigFactory.parseString(
            """
            akka.actor.provider = local
            akka.loggers = ["akka.event.slf4j.Slf4jLogger"]
            akka.logging-filter = "akka.event.slf4j.Slf4jLoggingFilter"
            akka.loglevel = WARNING
            akka.stdout-loglevel = OFF
            akka.log-dead-letters = off
            akka.log-dead-letters-during-shutdown = off
            akka.coordinated-shutdown.run-by-jvm-shutdown-hook = off
            akka.coordinated-shutdown.run-by-actor-system-terminate = off
            """)
        .withFallback(ConfigFactory.defaultReference())
        .resolve();
  }

  // ---- To use it

  /** The value for {@code bootstrap.servers}: all nodes, running or not. */
  public String bootstrapServers() {
    return nodes.values().stream().map(TestNode::bootstrapServer).collect(Collectors.joining(","));
  }

  /**
   * The value for {@code schema.registry.url}: the URLs of all nodes, running or not, separated by
   * commas.
   *
   * @throws IllegalStateException if the settings disable HTTP
   */
  public String schemaRegistryUrl() {
    return nodes.values().stream()
        .map(TestNode::schemaRegistryUrl)
        .collect(Collectors.joining(","));
  }

  /**
   * Returns a connector that reaches the first running node without a socket. Pass it to {@code
   * withConnector} in a client's settings.
   */
  public Connector inProcess() {
    return runningNodes().get(0).inProcess();
  }

  /** Returns an actor system for the test's streams. It terminates when the cluster is closed. */
  public ActorSystem<Void> system() {
    return system;
  }

  /** An admin client, which is closed with the cluster. */
  public Admin admin() {
    Admin made = admin;
    if (made == null) {
      made = Admin.create(AdminSettings.create().withBootstrapServers(bootstrapServers()), system);
      admin = made;
    }
    return made;
  }

  /** Settings for streams that produce over TCP. */
  public <K, V> ProducerSettings<K, V> producerSettings(
      Serializer<K> keySerializer, Serializer<V> valueSerializer) {
    return ProducerSettings.create(keySerializer, valueSerializer)
        .withBootstrapServers(bootstrapServers());
  }

  /** Settings for streams that consume over TCP, from the earliest offset by default. */
  public <K, V> ConsumerSettings<K, V> consumerSettings(
      Deserializer<K> keyDeserializer, Deserializer<V> valueDeserializer) {
    return ConsumerSettings.create(keyDeserializer, valueDeserializer)
        .withBootstrapServers(bootstrapServers())
        .withAutoOffsetReset("earliest");
  }

  /** Creates a topic with a unique name and one replica per node, up to three. */
  public String createTopic(int partitions) {
    String name = "topic-" + topics.incrementAndGet();
    createTopic(name, partitions, 0, Map.of());
    return name;
  }

  /**
   * Creates a topic, and waits until every running node knows it. While a link is cut or a disk has
   * failed, it waits only for the creation, because some nodes may never learn of it.
   *
   * @param replicas 0 for as many as there are nodes, up to three
   */
  public void createTopic(String name, int partitions, int replicas, Map<String, String> configs) {
    int count = replicas > 0 ? replicas : Math.min(REPLICAS_MAX, plan.nodes());
    Waiting.of(admin().createTopic(new NewTopic(name, partitions, (short) count).configs(configs)));
    if (nodes.values().stream().noneMatch(TestNode::isImpaired)) {
      runningNodes().forEach(node -> awaitTopic(node, name));
    }
  }

  private void awaitTopic(RitsemNode node, String name) {
    // A client asks its bootstrap server for as long as that responds.
    try (Admin local =
        Admin.create(AdminSettings.create().withConnector(node.inProcess()), system)) {
      Waiting.until(
          "node %s did not learn of topic %s".formatted(node.nodeId(), name),
          () -> local.describeTopics(List.of(name)).thenApply(found -> found.stream().findAny()));
    }
  }

  /**
   * Returns the running nodes, ordered by node ID. Throws an {@link IllegalStateException} if none
   * is running.
   */
  public List<RitsemNode> runningNodes() {
    List<RitsemNode> running = new ArrayList<>();
    for (TestNode node : nodes.values()) {
      RitsemNode now = node.running();
      if (now != null) {
        running.add(now);
      }
    }
    if (running.isEmpty()) {
      throw new IllegalStateException("no node is running");
    }
    return running;
  }

  /**
   * The time of the nodes.
   *
   * @throws IllegalStateException if the cluster was started without a manual clock
   */
  public TestClock clock() {
    TestClock own = clock;
    if (own == null) {
      throw new IllegalStateException("the cluster was not configured with a manual clock");
    }
    return own;
  }

  // ---- Faults

  /** The ID of the node that leads a partition. Waits while there is none. */
  public int leader(String topic, int partition) {
    return Waiting.until(
        topic + "-" + partition + " had no leader",
        () ->
            admin()
                .describeTopic(topic)
                .thenApply(description ->
                    Optional.ofNullable(description.partitions().get(partition).leader())
                        .filter(leader -> !leader.isEmpty())
                        .map(Node::id)));
  }

  /**
   * Kills the node that leads a partition.
   *
   * @return its ID, to {@link #startNode} it again
   */
  public int killLeader(String topic, int partition) {
    int leader = leader(topic, partition);
    killNode(leader);
    return leader;
  }

  /** Ends a node as a crash of its process would; see {@link RitsemNode#kill}. */
  public void killNode(int id) {
    Waiting.of(node(id).leave().kill());
  }

  /** Shuts a node down gracefully. */
  public void stopNode(int id) {
    Waiting.of(node(id).leave().stop());
  }

  /** Starts a node that was killed or stopped, with its data and at its addresses. */
  public void startNode(int id) {
    if (node(id).running() != null) {
      throw new IllegalStateException("node " + id + " is already running");
    }
    startMissing(List.of(node(id)));
  }

  /**
   * Returns the link for injecting network faults into one kind of traffic to a node. A single-node
   * cluster has only {@link Kind#CLIENTS}.
   */
  public Link link(int id, Kind kind) {
    return node(id).link(kind);
  }

  /** The disk of a node. */
  public FailingDisk disk(int id) {
    return node(id).disk();
  }

  /** Ends all faults of links and disks, and starts stopped nodes. */
  public void restore() {
    nodes.values().forEach(TestNode::heal);
    startMissing();
  }

  private TestNode node(int id) {
    TestNode node = nodes.get(id);
    if (node == null) {
      throw new IllegalArgumentException(
          "the node id must be from 1 to " + nodes.size() + ", but got " + id);
    }
    return node;
  }

  private void startMissing() {
    startMissing(nodes.values().stream().filter(node -> node.running() == null).toList());
  }

  // All at once: the nodes of a cluster wait for each other.
  private void startMissing(List<TestNode> missing) {
    List<TestNode> voters =
        nodes.values().stream().filter(node -> node.id() <= voterCount()).toList();
    Config akka = registration == null ? ConfigFactory.empty() : registration.config();
    Clock time = clock == null ? SystemClock.INSTANCE : clock.view();
    List<CompletionStage<RitsemNode>> starting =
        missing.stream().map(node -> node.start(plan.settings(), voters, akka, time)).toList();
    RuntimeException failure = null;
    for (int i = 0; i < missing.size(); i++) {
      try {
        missing.get(i).started(Waiting.of(starting.get(i)));
      } catch (RuntimeException e) {
        failure = failure == null ? e : failure;
      }
    }
    if (failure != null) {
      throw failure;
    }
  }

  // A majority of two is two: the second would only be in the way.
  private int voterCount() {
    return plan.nodes() < VOTERS_MAX ? 1 : VOTERS_MAX;
  }

  // ---- To end it

  @Override
  public void close() {
    nodes.values().forEach(TestNode::heal);
    Admin made = admin;
    if (made != null) {
      Waiting.of(made.closeAsync());
    }
    system.terminate();
    Waiting.of(system.getWhenTerminated());
    // The data is deleted next, so leaderships need not move.
    List<CompletionStage<?>> ending = new ArrayList<>();
    for (TestNode node : nodes.values()) {
      if (node.running() != null) {
        ending.add(node.leave().kill());
      }
    }
    ending.forEach(Waiting::of);
    nodes.values().forEach(TestNode::close);
    if (registration != null) {
      registration.close();
    }
    deleteTree(data);
  }

  private static Path temporaryDirectory() {
    try {
      return Files.createTempDirectory("ritsem-test-");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void deleteTree(Path root) {
    try (Stream<Path> files = Files.walk(root)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot remove " + root, e);
    }
  }
}
