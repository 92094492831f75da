package dev.ritsem.node.internal.feature;

import akka.Done;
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
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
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
    return new NodeProbes() {
      @Override
      public CompletionStage<List<String>> livenessFailures() {
        return faults(node);
      }

      @Override
      public List<String> readinessFailures() {
        return obstacles(node);
      }
    };
  }

  /** What only a restart repairs. */
  private static CompletionStage<List<String>> faults(NodeContext node) {
    List<String> failed =
        new ArrayList<>(
            failedDirectories(
                LogSettings.directories(node.settings()), node.replicas()::isOffline));
    restartsOf(node)
        .keepsFailing()
        .ifPresent(
            actor -> failed.add("the actor %s fails again after each restart".formatted(actor)));
    return stoppedLoops(node)
        .thenApply(stopped -> Stream.concat(stopped.stream(), failed.stream()).toList());
  }

  private static CompletionStage<List<String>> stoppedLoops(NodeContext node) {
    List<CompletableFuture<List<String>>> loops =
        IntStream.range(0, node.machine().eventLoops())
            .mapToObj(loop -> isStopped(node, loop))
            .toList();
    return CompletableFuture.allOf(loops.toArray(new CompletableFuture<?>[0]))
        .thenApply(done -> loops.stream().flatMap(loop -> loop.join().stream()).toList());
  }

  private static CompletableFuture<List<String>> isStopped(NodeContext node, int loop) {
    return isStopped(
        node.system().dispatchers().lookup(ActorDispatchers.eventLoop(loop)), loop, LOOP_MS_MAX);
  }

  /** Gives a reason if an event loop does not run a task in time. */
  static CompletableFuture<List<String>> isStopped(Executor executor, int loop, long msMax) {
    return CompletableFuture.supplyAsync(List::<String>of, executor)
        .completeOnTimeout(
            List.of("event loop %s has been unresponsive for %s ms".formatted(loop, msMax)),
            msMax,
            TimeUnit.MILLISECONDS);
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
