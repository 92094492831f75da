package dev.ritsem.node.internal;

import akka.Done;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.ritsem.base.BrokerId;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.config.SettingsException;
import dev.ritsem.broker.metrics.Metrics;
import dev.ritsem.broker.metrics.MicrometerMetrics;
import dev.ritsem.broker.supervision.Restarts;
import dev.ritsem.client.Connector;
import dev.ritsem.client.internal.transport.InProcessConnector;
import dev.ritsem.client.internal.transport.LocalBroker;
import dev.ritsem.node.BoundEndpoint;
import dev.ritsem.node.NodeStartException;
import dev.ritsem.node.RitsemNode;
import dev.ritsem.node.internal.akka.NodeAkkaConfig;
import dev.ritsem.node.internal.assembly.DiscoveringStart;
import dev.ritsem.node.internal.assembly.NodeAssembly;
import dev.ritsem.node.internal.assembly.NodeRun;
import dev.ritsem.node.internal.assembly.NodeRunEnd;
import dev.ritsem.node.internal.assembly.RestartingNode;
import dev.ritsem.node.internal.assembly.ServingNode;
import dev.ritsem.node.internal.cluster.ClusterSettings;
import dev.ritsem.node.internal.cluster.KnownVoters;
import io.micrometer.core.instrument.MeterRegistry;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** A node that has started. Commands and tests can also give it a clock, a disk and an observer. */
public final class RunningNode implements RitsemNode {
  private final BrokerId nodeId;
  private final ServingNode serving;
  private final Metrics metrics;
  private final Connector inProcess;
  private final NodeRunEnd end;

  private RunningNode(
      BrokerId nodeId,
      ServingNode serving,
      Metrics metrics,
      LocalBroker localBroker,
      NodeRunEnd end) {
    this.nodeId = nodeId;
    this.serving = serving;
    this.metrics = metrics;
    this.inProcess = new InProcessConnector(localBroker);
    this.end = end;
  }

  /** A node in an application's actor system, which is never restarted. */
  public static RitsemNode of(BrokerId nodeId, NodeRun run, Metrics metrics) {
    return new RunningNode(nodeId, ServingNode.of(run), metrics, run.localBroker(), run.end());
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
        .thenApply(serving -> new RunningNode(nodeId, serving, metrics, node, node));
  }

  /**
   * Optional: reads files that a start needs in the background. Useful while the settings are still
   * being read.
   */
  public static void prepare() {
    NodeAkkaConfig.preload();
  }

  @Override
  public int nodeId() {
    return nodeId.value();
  }

  @Override
  public String clusterId() {
    return serving.clusterId();
  }

  @Override
  public List<BoundEndpoint> boundEndpoints() {
    return serving.boundEndpoints();
  }

  @Override
  public String bootstrapServers() {
    return boundEndpoints().get(0).hostAndPort();
  }

  @Override
  public List<Path> logDirectories() {
    return serving.logDirectories();
  }

  @Override
  public Connector inProcess() {
    return inProcess;
  }

  @Override
  public AutoCloseable showMetricsIn(MeterRegistry registry) {
    MicrometerMetrics shown = new MicrometerMetrics(registry);
    metrics.observe(shown);
    return () -> {
      metrics.forget(shown);
      shown.close();
    };
  }

  @Override
  public CompletionStage<Done> stop() {
    return end.run();
  }

  @Override
  public CompletionStage<Done> kill() {
    return end.kill();
  }

  @Override
  public CompletionStage<Done> stopped() {
    return end.finished();
  }
}
