package dev.ritsem.node.internal.feature;

import akka.Done;
import dev.ritsem.base.concurrent.Lazy;
import dev.ritsem.broker.log.config.LogSettings;
import dev.ritsem.broker.metadata.broker.BrokerRegistration;
import dev.ritsem.broker.metadata.broker.BrokersImage;
import dev.ritsem.broker.metrics.MetricName;
import dev.ritsem.broker.replication.dispatch.ActorDispatchers;
import dev.ritsem.broker.supervision.Restarts;
import dev.ritsem.broker.supervision.SupervisionTree;
import dev.ritsem.node.internal.cluster.ClusterSettings;
import dev.ritsem.service.NodeProbes;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The state of a node, as a metric and as the liveness and readiness that services can read. */
public final class HealthFeature implements Feature {
  /** A loop that runs nothing for so long does not serve its clients either. */
  private static final long LOOP_MS_MAX = 4_000;

  // Kafka's broker states.
  static final int STARTING = 1;
  static final int RUNNING = 3;
  static final int PENDING_CONTROLLED_SHUTDOWN = 6;

  private volatile int state = STARTING;

  @Override
  public void start(NodeContext node) {
    node.metrics()
        .gauge(
            MetricName.of("kafka.server", "KafkaServer", "Value").tagged("name", "BrokerState"),
            () -> state);
    node.metrics().add(new RestartMetrics(restartsOf(node), node.clock()));
  }

  private static Restarts restartsOf(NodeContext node) {
    return SupervisionTree.of(node.system()).restarts();
  }

  @Override
  public void startServed(NodeContext node) {
    state = RUNNING;
    node.shutdown()
        .onHandOver(
            "readiness",
            () -> {
              state = PENDING_CONTROLLED_SHUTDOWN;
              return CompletableFuture.completedFuture(Done.getInstance());
            });
  }

  NodeProbes probes(NodeContext node) {
    Lazy<List<LoopProbe>> loops =
        new Lazy<>(() ->
            IntStream.range(0, node.machine().eventLoops())
                .mapToObj(loop -> probeOf(node, loop))
                .toList());
    return new NodeProbes() {
      @Override
      public CompletionStage<List<String>> livenessFailures() {
        return faults(node, loops.get());
      }

      @Override
      public List<String> readinessFailures() {
        return obstacles(node);
      }
    };
  }

  /** What only a restart repairs. */
  private static CompletionStage<List<String>> faults(NodeContext node, List<LoopProbe> loops) {
    List<String> failed =
        new ArrayList<>(
            failedDirectories(
                LogSettings.directories(node.settings()), node.replicas()::isOffline));
    restartsOf(node)
        .keepsFailing()
        .ifPresent(
            actor -> failed.add("the actor %s fails again after each restart".formatted(actor)));
    return stoppedLoops(loops)
        .thenApply(stopped -> Stream.concat(stopped.stream(), failed.stream()).toList());
  }

  private static CompletionStage<List<String>> stoppedLoops(List<LoopProbe> probes) {
    List<CompletableFuture<List<String>>> loops = probes.stream().map(LoopProbe::failures).toList();
    return CompletableFuture.allOf(loops.toArray(new CompletableFuture<?>[0]))
        .thenApply(done -> loops.stream().flatMap(loop -> loop.join().stream()).toList());
  }

  private static LoopProbe probeOf(NodeContext node, int loop) {
    return new LoopProbe(
        node.system().dispatchers().lookup(ActorDispatchers.eventLoop(loop)), loop, LOOP_MS_MAX);
  }

  private List<String> obstacles(NodeContext node) {
    BrokerRegistration self = BrokersImage.of(node.images().current()).find(node.nodeId());
    boolean isBroker = ClusterSettings.isBroker(node.settings());
    return obstacles(
        state,
        !isBroker || node.cluster().lease().held(),
        isBroker && (self == null || self.fenced()),
        LogSettings.directories(node.settings()),
        node.replicas()::isOffline);
  }

  /** Why clients should not be sent here. */
  static List<String> obstacles(
      int state,
      boolean hasLease,
      boolean isFenced,
      List<Path> directories,
      Predicate<Path> isOffline) {
    List<String> reasons = new ArrayList<>();
    if (state == STARTING) {
      reasons.add("the node is starting");
    } else if (state != RUNNING) {
      reasons.add("the node is stopping and handing over its leaderships to other brokers");
    }
    if (!hasLease) {
      reasons.add("the broker has no lease: it cannot reach a majority of the voters");
    }
    if (isFenced) {
      reasons.add("the controller has fenced the broker, so it leads no partitions");
    }
    reasons.addAll(failedDirectories(directories, isOffline));
    return reasons;
  }

  /** A node uses a failed directory again only after a restart. */
  private static List<String> failedDirectories(List<Path> directories, Predicate<Path> isOffline) {
    return directories.stream().allMatch(isOffline)
        ? List.of("all log directories have failed: " + directories)
        : List.of();
  }
}
