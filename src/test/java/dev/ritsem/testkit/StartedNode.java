package dev.ritsem.testkit;

import com.typesafe.config.ConfigFactory;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.time.Clock;
import dev.ritsem.base.time.SystemClock;
import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.log.disk.NioDisk;
import dev.ritsem.node.BoundEndpoint;
import dev.ritsem.node.RitsemNode;
import dev.ritsem.node.internal.NodeSettings;
import dev.ritsem.node.internal.RunningNode;
import dev.ritsem.node.internal.SystemResources;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/**
 * A running node in this JVM with data, listeners or keys that a test chooses itself. Other tests
 * use {@link RitsemTest}.
 */
public final class StartedNode implements AutoCloseable {
  private final RitsemNode node;

  private StartedNode(CompletionStage<RitsemNode> starting) {
    this.node = Waiting.of(starting);
  }

  /**
   * Starts a node with these settings and those that make a node of the kit fast.
   *
   * @param settings each as {@code name=value}; without {@code listeners} there is a plaintext one
   */
  public static StartedNode with(String... settings) {
    return with(RitsemExtension.pairs(settings));
  }

  /** The same with settings by name. */
  public static StartedNode with(Map<String, String> settings) {
    return with(settings, SystemClock.INSTANCE);
  }

  /**
   * Starts a node that checks permissions. Clients log in at its second listener; those of the
   * first one may do everything.
   *
   * @param passwords by user
   * @param settings further ones, each as {@code name=value}
   */
  public static StartedNode withLogin(Map<String, String> passwords, String... settings) {
    String users =
        passwords.entrySet().stream()
            .map(user -> " user_%s=\"%s\"".formatted(user.getKey(), user.getValue()))
            .collect(Collectors.joining());
    Map<String, String> all =
        new HashMap<>(
            RitsemExtension.pairs(
                new String[] {
                  "listeners=INSIDE://localhost:0,CLIENTS://localhost:0",
                  "listener.security.protocol.map=INSIDE:PLAINTEXT,CLIENTS:SASL_PLAINTEXT",
                  "inter.broker.listener.name=INSIDE",
                  "sasl.enabled.mechanisms=PLAIN",
                  "listener.name.clients.plain.sasl.jaas.config="
                      + "org.apache.kafka.common.security.plain.PlainLoginModule required"
                      + users
                      + ";",
                  "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                  "super.users=User:ANONYMOUS"
                }));
    all.putAll(RitsemExtension.pairs(settings));
    return with(all);
  }

  /** The same with another clock. */
  public static StartedNode with(Map<String, String> settings, Clock clock) {
    return with(settings, clock, NioDisk.INSTANCE);
  }

  /** The same with another disk. */
  public static StartedNode with(Map<String, String> settings, Clock clock, Disk disk) {
    Map<String, String> all = new HashMap<>(TestNode.QUICK);
    all.put("listeners", "PLAINTEXT://127.0.0.1:0");
    all.putAll(settings);
    return new StartedNode(
        new NodeStart()
            .run(NodeSettings.of(all), ConfigFactory.empty(), new SystemResources(clock, disk)));
  }

  /** Starts a node with these settings only. */
  public static StartedNode of(Settings settings) {
    return new StartedNode(RunningNode.start(settings));
  }

  /** Starts the nodes of a cluster, which wait for each other, with these settings only. */
  public static List<StartedNode> together(List<Settings> settings) {
    return settings.stream().map(RunningNode::start).toList().stream()
        .map(StartedNode::new)
        .toList();
  }

  public RitsemNode node() {
    return node;
  }

  /** The first listener. */
  public String bootstrapServers() {
    return node.bootstrapServers();
  }

  /** The port of a listener. */
  public int port(String listener) {
    return node.boundEndpoints().stream()
        .filter(endpoint -> endpoint.listenerName().equals(listener))
        .mapToInt(BoundEndpoint::port)
        .findFirst()
        .orElseThrow();
  }

  /** Stops the node in order. */
  @Override
  public void close() {
    closeAll(List.of(this));
  }

  /** Stops nodes together. */
  public static void closeAll(Collection<StartedNode> nodes) {
    nodes.stream().map(one -> one.node.stop()).toList().forEach(Waiting::of);
  }
}
