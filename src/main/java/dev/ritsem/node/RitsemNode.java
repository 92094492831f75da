package dev.ritsem.node;

import akka.Done;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.ritsem.base.BrokerId;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.config.SettingsException;
import dev.ritsem.broker.metrics.Metrics;
import dev.ritsem.broker.metrics.MicrometerMetrics;
import dev.ritsem.broker.supervision.Restarts;
import dev.ritsem.client.internal.transport.Connector;
import dev.ritsem.client.internal.transport.InProcessConnector;
import dev.ritsem.client.internal.transport.LocalBroker;
import dev.ritsem.node.internal.akka.NodeAkkaConfig;
import dev.ritsem.node.internal.assembly.DiscoveringStart;
import dev.ritsem.node.internal.assembly.NodeAssembly;
import dev.ritsem.node.internal.assembly.NodeRun;
import dev.ritsem.node.internal.assembly.NodeRunEnd;
import dev.ritsem.node.internal.assembly.RestartingNode;
import dev.ritsem.node.internal.cluster.ClusterSettings;
import dev.ritsem.node.internal.cluster.KnownVoters;
import io.micrometer.core.instrument.MeterRegistry;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * A running node, the counterpart of a Kafka broker and controller.
 *
 * <pre>{@code
 * Settings settings = NodeSettings.of(Map.of(
 *     "listeners", "PLAINTEXT://localhost:9092",
 *     "log.dirs", "/var/lib/shop"));
 * RitsemNode node = RitsemNode.start(settings).toCompletableFuture().get();
 * // Kafka's clients connect to node.bootstrapServers()
 * node.stop().toCompletableFuture().get();
 * }</pre>
 *
 * <p>It has an actor system, threads and sockets of its own, and one JVM can run several nodes.
 * Streams in the same JVM can do without sockets: {@link #inProcess}.
 *
 * <p>With {@code controller.quorum.voters} among its settings the node belongs to a cluster. If the
 * others remove it, because it was paused or disconnected, it restarts by itself behind the same
 * object and listens at the same ports. So does any node after a failure of one of its main actors.
 */
public final class RitsemNode {
  private final BrokerId nodeId;
  private final NodeRun firstRun;
  private final Metrics metrics;
  private final Connector inProcess;
  private final NodeRunEnd end;

  private RitsemNode(
      BrokerId nodeId, NodeRun firstRun, Metrics metrics, LocalBroker localBroker, NodeRunEnd end) {
    this.nodeId = nodeId;
    this.firstRun = firstRun;
    this.metrics = metrics;
    this.inProcess = new InProcessConnector(localBroker);
    this.end = end;
  }

  /** A node in an application's actor system, which is never restarted. */
  static RitsemNode of(BrokerId nodeId, NodeRun run, Metrics metrics) {
    return new RitsemNode(nodeId, run, metrics, run.localBroker(), run.end());
  }

  /**
   * Starts a node; the first start formats its log directories.
   *
   * @param settings made with {@link NodeSettings#of}
   * @return completes when the node serves clients; fails with a {@link NodeStartException} or a
   *     {@link dev.ritsem.base.config.SettingsException} after all resources were released
   */
  public static CompletionStage<RitsemNode> start(Settings settings) {
    return start(settings, ConfigFactory.empty());
  }

  /**
   * Starts a node with changes to the configuration of its actor system.
   *
   * @param akka values below {@code akka}, which override the node's own
   */
  public static CompletionStage<RitsemNode> start(Settings settings, Config akka) {
    return start(settings, akka, SystemResources.REAL, StartObserver.NONE);
  }

  /**
   * Starts a node and reports its progress.
   *
   * @param resources the clock and disk; {@link SystemResources#REAL} but for tests
   */
  public static CompletionStage<RitsemNode> start(
      Settings settings, Config akka, SystemResources resources, StartObserver observer) {
    BrokerId nodeId;
    boolean clustered;
    try {
      nodeId = NodeIdentity.nodeId(settings);
      clustered = KnownVoters.areElsewhere(settings) || ClusterSettings.clustered(settings, nodeId);
    } catch (SettingsException e) {
      return CompletableFuture.failedFuture(e);
    }
    Metrics metrics = new Metrics();
    Restarts restarts = new Restarts(resources.clock());
    RestartingNode node =
        new RestartingNode(
            ports -> {
              Function<Settings, NodeAssembly> assembly =
                  known ->
                      new NodeAssembly(known, akka, resources, ports, metrics, restarts, observer);
              return clustered
                  ? new DiscoveringStart(settings, resources, observer, assembly)
                  : assembly.apply(settings);
            },
            RestartingNode.Pauses.DEFAULT);
    return node.start("ritsem-node-" + nodeId)
        .thenApply(run -> new RitsemNode(nodeId, run, metrics, node, node));
  }

  /**
   * Optional: reads files that a start needs in the background. Useful while the settings are still
   * being read.
   */
  public static void prepare() {
    NodeAkkaConfig.preload();
  }

  public BrokerId nodeId() {
    return nodeId;
  }

  /** The id of the cluster that the node belongs to; its log directories have it, too. */
  public String clusterId() {
    return firstRun.clusterId();
  }

  /** The listeners, in the order of the setting {@code listeners}. */
  public List<BoundEndpoint> boundEndpoints() {
    return firstRun.boundEndpoints();
  }

  /** The first listener, in the form of {@code bootstrap.servers}. */
  public String bootstrapServers() {
    return boundEndpoints().get(0).hostAndPort();
  }

  /** The log directories, which hold the partitions. */
  public List<Path> logDirectories() {
    return firstRun.logDirectories();
  }

  /** How clients in this JVM reach the node without a socket. */
  public Connector inProcess() {
    return inProcess;
  }

  /**
   * Adds the node's metrics to a Micrometer registry, also those of the node after a restart. JMX
   * has them in any case.
   *
   * @return removes them from the registry
   */
  public AutoCloseable showMetricsIn(MeterRegistry registry) {
    MicrometerMetrics shown = new MicrometerMetrics(registry);
    metrics.observe(shown);
    return () -> {
      metrics.forget(shown);
      shown.close();
    };
  }

  /**
   * Stops the node in order: leaderships move to other brokers, requests in flight are answered,
   * logs are closed, then the actor system and the threads end. May be called several times.
   *
   * @return completes when all resources were released
   */
  public CompletionStage<Done> stop() {
    return end.run();
  }

  /**
   * For tests: ends the node as if its process had been killed. No leadership moves, no request is
   * answered, and the next start recovers the logs. Threads, ports and locks are released.
   */
  public CompletionStage<Done> kill() {
    return end.kill();
  }

  /** Completes when the node has stopped for any reason. */
  public CompletionStage<Done> stopped() {
    return end.finished();
  }
}
