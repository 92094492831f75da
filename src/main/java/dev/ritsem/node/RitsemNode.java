package dev.ritsem.node;

import akka.Done;
import akka.annotation.DoNotInherit;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.ritsem.base.config.SettingsException;
import dev.ritsem.client.Connector;
import dev.ritsem.node.internal.NodeSettings;
import dev.ritsem.node.internal.RunningNode;
import io.micrometer.core.instrument.MeterRegistry;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * A node that runs in this JVM, the counterpart of a Kafka broker and controller. Thread-safe.
 * Applications must not implement this interface.
 *
 * <pre>{@code
 * RitsemNode node = RitsemNode.start(Map.of(
 *     "listeners", "PLAINTEXT://localhost:9092",
 *     "log.dirs", "/var/lib/shop")).toCompletableFuture().get();
 * // Kafka's clients connect to node.bootstrapServers()
 * node.stop().toCompletableFuture().get();
 * }</pre>
 *
 * <p>A node has its own actor system, threads and sockets, and one JVM can run several nodes.
 *
 * <p>With the setting {@code controller.quorum.voters} the node is part of a cluster. If the
 * cluster removes it after a pause or a disconnection, or if one of its main actors fails, it
 * restarts by itself. This object remains valid, and the ports stay the same.
 */
@DoNotInherit
public interface RitsemNode {
  /**
   * Starts a node. The first start formats its log directories.
   *
   * @param settings by name, as in {@code conf/ritsem.conf}; all others have their defaults
   * @return completes when the node serves clients. Fails with an {@link IllegalArgumentException}
   *     if a setting is unknown or invalid, or with a {@link NodeStartException}, after all
   *     resources were released
   */
  static CompletionStage<RitsemNode> start(Map<String, String> settings) {
    return start(settings, ConfigFactory.empty());
  }

  /**
   * Like {@link #start(Map)}, with changes to the configuration of the node's actor system.
   *
   * @param akka values below {@code akka}, which override the node's own
   */
  static CompletionStage<RitsemNode> start(Map<String, String> settings, Config akka) {
    try {
      return RunningNode.start(NodeSettings.of(settings), akka);
    } catch (SettingsException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /** The value of {@code node.id}. */
  int nodeId();

  /** The id of the node's cluster. */
  String clusterId();

  /** The listeners, in the order of the setting {@code listeners}. */
  List<BoundEndpoint> boundEndpoints();

  /** The first listener, in the form of {@code bootstrap.servers}. */
  String bootstrapServers();

  /** The directories that contain the node's partitions. */
  List<Path> logDirectories();

  /** A connector with which Ritsem's clients in this JVM reach the node without a socket. */
  Connector inProcess();

  /**
   * Adds the node's metrics to a Micrometer registry. They remain there when the node restarts, and
   * are available through JMX in any case.
   *
   * @return close it to remove the metrics from the registry
   */
  AutoCloseable showMetricsIn(MeterRegistry registry);

  /**
   * Stops the node gracefully: it hands its leaderships over, answers the requests in flight and
   * closes its logs. May be called several times.
   *
   * @return completes when all resources were released
   */
  CompletionStage<Done> stop();

  /**
   * For tests: ends the node as if its process had been killed. No leadership moves, no request is
   * answered, and the next start recovers the logs. Threads, ports and locks are released.
   */
  CompletionStage<Done> kill();

  /** Completes when the node has stopped for any reason. */
  CompletionStage<Done> stopped();
}
