package dev.ritsem.node;

import akka.actor.setup.ActorSystemSetup;
import akka.actor.typed.ActorSystem;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.config.SettingsException;
import dev.ritsem.broker.log.directory.LogDirectories;
import dev.ritsem.broker.metrics.Metrics;
import dev.ritsem.broker.replication.ReplicationSettings;
import dev.ritsem.broker.supervision.Restarts;
import dev.ritsem.node.internal.NodeIdentity;
import dev.ritsem.node.internal.NodeSettings;
import dev.ritsem.node.internal.RunningNode;
import dev.ritsem.node.internal.StartObserver;
import dev.ritsem.node.internal.SystemResources;
import dev.ritsem.node.internal.akka.NodeActorSystem;
import dev.ritsem.node.internal.akka.NodeAkkaConfig;
import dev.ritsem.node.internal.assembly.NodeAssembly;
import dev.ritsem.node.internal.assembly.NodeRun;
import dev.ritsem.node.internal.cluster.ClusterSettings;
import dev.ritsem.wire.transport.EventLoops;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Starts a node in a program's own actor system, beside the program's actors. Akka accepts event
 * loops and journals only when an actor system is created, so there are three steps:
 *
 * <pre>{@code
 * HostedNode hosted = HostedNode.prepare(settings);
 * ActorSystem<Void> system = ActorSystem.create(guardian, "shop", hosted.setup(ConfigFactory.load()));
 * RitsemNode node = hosted.start(system).toCompletableFuture().get();
 * }</pre>
 *
 * <p>{@link RitsemNode#stop} releases the node's ports, files and threads and leaves the system
 * running; a dozen idle actors stay until the system ends. If the system ends, the node stops
 * first.
 *
 * <p>If one of the node's actors fails beyond repair, the node stops; see {@link
 * RitsemNode#stopped}.
 *
 * <p>A hosted node cannot join a cluster, because a cluster member must be able to restart its
 * actor system. Use {@link RitsemNode#start} for cluster members.
 */
public final class HostedNode implements AutoCloseable {
  private static final Duration LOOPS_LIMIT = Duration.ofSeconds(5);

  private final Settings settings;
  private final Metrics metrics = new Metrics();
  private final NodeAssembly assembly;
  private final LogDirectories directories;
  private final EventLoops loops;
  private final AtomicBoolean started = new AtomicBoolean();

  private HostedNode(Settings settings) {
    this.settings = settings;
    this.assembly =
        new NodeAssembly(
            settings,
            ConfigFactory.empty(),
            SystemResources.REAL,
            Map.of(),
            metrics,
            new Restarts(SystemResources.REAL.clock()),
            StartObserver.NONE);
    this.directories = assembly.lockDirectories();
    this.loops = EventLoops.of(settings);
  }

  /**
   * Locks the log directories for a node. Nothing runs yet.
   *
   * @param values the settings, as for {@link RitsemNode#start(Map)}
   * @throws IllegalArgumentException if a setting is invalid, or makes the node a member of a
   *     cluster
   * @throws NodeStartException if another process uses the directories
   */
  public static HostedNode prepare(Map<String, String> values) {
    Settings settings = NodeSettings.of(values);
    if (ClusterSettings.clustered(settings, NodeIdentity.nodeId(settings))) {
      throw new SettingsException(
          ("%s makes this node a cluster member, which requires its own actor system: use"
                  + " RitsemNode.start")
              .formatted(ClusterSettings.VOTERS));
    }
    return new HostedNode(settings);
  }

  /**
   * The setup to create the program's actor system with.
   *
   * @param application the program's configuration, from {@code ConfigFactory.load()}
   */
  public ActorSystemSetup setup(Config application) {
    return NodeActorSystem.setup(
        assembly.parts(),
        loops,
        directories.paths().get(0),
        NodeAkkaConfig.inside(
            application,
            loops.executors().size(),
            settings.get(ReplicationSettings.BACKGROUND_THREADS),
            directories.paths().size()));
  }

  /**
   * Starts the node in a system that was made with {@link #setup}; once.
   *
   * @return completes when the node serves clients; fails after all resources were released
   */
  // Every failure must complete the stage, otherwise the caller would wait without end.
  public CompletionStage<RitsemNode> start(ActorSystem<?> system) {
    if (!started.compareAndSet(false, true)) {
      throw new IllegalStateException("the node has already been started or closed");
    }
    CompletableFuture<RitsemNode> node = new CompletableFuture<>();
    new Thread(
            () -> {
              try {
                NodeRun run = assembly.runIn(system, directories, loops);
                node.complete(RunningNode.of(NodeIdentity.nodeId(settings), run, metrics));
              } catch (Throwable failure) {
                node.completeExceptionally(failure);
              }
            },
            "ritsem-start")
        .start();
    return node;
  }

  /** Releases everything if the node was never started. */
  @Override
  public void close() {
    if (started.compareAndSet(false, true)) {
      loops.close(LOOPS_LIMIT).toCompletableFuture().join();
      directories.close();
    }
  }
}
