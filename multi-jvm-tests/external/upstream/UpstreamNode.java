package upstream;

import com.typesafe.config.ConfigFactory;
import dev.ritsem.node.RitsemNode;
import dev.ritsem.node.internal.NodeSettings;
import dev.ritsem.node.internal.RunningNode;
import dev.ritsem.node.internal.StartObserver;
import dev.ritsem.node.internal.SystemResources;
import dev.ritsem.node.internal.feature.Feature;
import dev.ritsem.node.internal.feature.NodeContext;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import kafka.server.KafkaConfig;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.security.oauthbearer.internals.unsecured.OAuthBearerUnsecuredValidatorCallbackHandler;

/**
 * One node id of a test's cluster, with the settings of Kafka's server. Its ports survive restarts.
 */
final class UpstreamNode implements StartObserver, Feature {
  final TestCluster cluster;
  final int id;
  volatile KafkaConfig config;

  private final Map<String, Integer> ports = new ConcurrentHashMap<>();
  private volatile RitsemNode running;
  private volatile NodeContext context;
  private volatile boolean hasStopped;

  UpstreamNode(TestCluster cluster, int id) {
    this.cluster = cluster;
    this.id = id;
  }

  @Override
  public void start(NodeContext node) {
    context = node;
  }

  boolean hasStopped() {
    return hasStopped;
  }

  boolean isRunning() {
    return running != null;
  }

  /** That of this broker; for a controller or a broker that never ran, that of a running broker. */
  NodeContext context() {
    return cluster.isBroker(this) && context != null
        ? context
        : cluster
            .brokers()
            .filter(UpstreamNode::isRunning)
            .findFirst()
            .map(broker -> broker.context)
            .orElse(context);
  }

  long metadataVersion() {
    return context.images().current().version();
  }

  /** The port at which a test's client connects. */
  int port(String listener) {
    if (!cluster.isBroker(this) && !cluster.hasControllerNodes()) {
      throw StandIn.usesInternals("the listener of a controller");
    }
    return reserve(listener);
  }

  int reserve(String listener) {
    return ports.computeIfAbsent(listener.toUpperCase(Locale.ROOT), name -> cluster.ports.next());
  }

  /** Kafka's settings of this server, as texts. */
  Map<String, String> kafkaSettings() {
    Map<String, String> settings = new HashMap<>();
    config
        .originals()
        .forEach((key, value) -> {
          if (value != null) {
            settings.put(key, text(value));
          }
        });
    settings.computeIfPresent(
        "listener.security.protocol.map", (key, text) -> text.replaceAll(",$", ""));
    return settings;
  }

  private static String text(Object value) {
    if (value instanceof Collection<?> list) {
      return list.stream().map(UpstreamNode::text).collect(Collectors.joining(","));
    }
    return value instanceof Password password
        ? password.value()
        : value instanceof Class<?> type ? type.getName() : value.toString();
  }

  /** The listeners for clients, on loopback and with ports that stay. */
  String withPorts(String listeners) {
    List<String> kept = new ArrayList<>();
    for (String listener : listeners.split(",")) {
      String name = listener.substring(0, listener.indexOf("://")).strip();
      int port = Integer.parseInt(listener.substring(listener.lastIndexOf(':') + 1).strip());
      if (!config.controllerListenerNames().contains(name)) {
        if (port != 0) {
          ports.putIfAbsent(name.toUpperCase(Locale.ROOT), port);
        }
        kept.add(name + "://localhost:" + (port == 0 ? reserve(name) : port));
      }
    }
    return String.join(",", kept);
  }

  CompletableFuture<?> launch(Map<String, String> settings) {
    // Kafka ignores the last two, which are slips of its tests.
    settings
        .keySet()
        .removeAll(
            Set.of(
                "broker.id",
                "metadata.log.dir",
                "controller.quorum.bootstrap.servers",
                "log.unclean.leader.election.enable",
                "retention.bytes"));
    // Ritsem keeps the metadata of tiered storage itself, where tests often name a dummy.
    settings.remove("remote.log.metadata.manager.class.name");
    if (Runner.currentClass().contains("SaslOAuthBearer")) {
      // Kafka accepts unsigned tokens by default, Ritsem only on request.
      settings.put(
          "listener.name.sasl_ssl.oauthbearer.sasl.server.callback.handler.class",
          OAuthBearerUnsecuredValidatorCallbackHandler.class.getName());
    }
    settings.put("node.id", Integer.toString(id));
    settings.put("ritsem.http.address", "");
    settings.putIfAbsent("num.network.threads", "1");
    // Tests expect replicas to stay where they have put them.
    settings.put("ritsem.balance", "off");
    // Tests expect the remote segments of a deleted topic to go at once.
    if (Runner.currentClass().contains(".tiered.")) {
      settings.put("ritsem.deleted.topic.retention.ms", "0");
    }
    if (Runner.currentClass().endsWith("GroupCoordinatorIntegrationTest")) {
      // See StandIn.compactOffsets.
      settings.putAll(
          Map.of("log.cleaner.backoff.ms", "300", "log.retention.check.interval.ms", "300"));
    }
    if (Runner.currentClass().endsWith(".DescribeConsumerGroupTest")) {
      // A test stops a broker during the second for which Kafka lets a new group wait. Ritsem ends
      // the wait of a single member after a third of this time.
      settings.put("group.initial.rebalance.delay.ms", "3000");
    }
    return RunningNode.start(
            NodeSettings.of(settings), ConfigFactory.empty(), SystemResources.REAL, this)
        .toCompletableFuture()
        .thenAccept(node -> running = node);
  }

  CompletableFuture<?> end(boolean kill) {
    RitsemNode node = running;
    running = null;
    hasStopped = true;
    return node == null
        ? CompletableFuture.completedFuture(null)
        : (kill ? node.kill() : node.stop()).toCompletableFuture();
  }
}
