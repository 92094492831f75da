package dev.ritsem.testkit;

import com.typesafe.config.Config;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.log.disk.NioDisk;
import dev.ritsem.node.RitsemNode;
import dev.ritsem.node.internal.NodeSettings;
import dev.ritsem.node.internal.SystemResources;
import dev.ritsem.testkit.Link.Kind;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One place of a cluster for tests: its ports, the ways to them, its disk and its data, which stay
 * while the node itself is killed and started again. Used by one thread at a time.
 */
final class TestNode implements AutoCloseable {
  private static final String HOST = "127.0.0.1:";

  /** Defaults that make a small cluster fast. */
  static final Map<String, String> QUICK =
      Map.of(
          "group.initial.rebalance.delay.ms", "0",
          "offsets.topic.num.partitions", "4",
          "ritsem.cluster.profile", "fast");

  private final int id;
  private final Path data;
  private final Map<Kind, ReservedPort> ports = new EnumMap<>(Kind.class);
  private final Map<Kind, Link> links = new EnumMap<>(Kind.class);
  private final ReservedPort httpPort = ReservedPort.next();
  private final FailingDisk disk = new FailingDisk(NioDisk.INSTANCE);
  private NodeStart lastStart = new NodeStart();
  private @Nullable RitsemNode running;

  /**
   * Reserves the ports.
   *
   * @param kinds the kinds of clients of this node
   */
  TestNode(int id, Path data, List<Kind> kinds) {
    this.id = id;
    this.data = data;
    for (Kind kind : kinds) {
      ReservedPort port = ReservedPort.next();
      ports.put(kind, port);
      links.put(kind, new Link(port.port()));
    }
  }

  int id() {
    return id;
  }

  FailingDisk disk() {
    return disk;
  }

  /** The way to the node. */
  Link link(Kind kind) {
    Link link = links.get(kind);
    if (link == null) {
      throw new IllegalArgumentException(
          "node " + id + " is standalone and has no link of kind " + kind);
    }
    return link;
  }

  /** Whether a link is cut or the disk has failed. */
  boolean isImpaired() {
    return disk.hasFailed() || links.values().stream().anyMatch(Link::isCut);
  }

  void heal() {
    links.values().forEach(Link::heal);
    disk.repair();
  }

  /** Where clients reach the node, running or not. */
  String bootstrapServer() {
    return HOST + link(Kind.CLIENTS).port();
  }

  String schemaRegistryUrl() {
    return lastStart.httpUrl() + "/registry";
  }

  /** Null while the node is stopped. */
  @Nullable RitsemNode running() {
    return running;
  }

  /**
   * Starts the node.
   *
   * @param voters that keep the cluster's metadata
   */
  CompletionStage<RitsemNode> start(
      Map<String, String> wanted, List<TestNode> voters, Config akka, Clock clock) {
    ports.values().forEach(ReservedPort::awaitFree);
    httpPort.awaitFree();
    lastStart = new NodeStart();
    return lastStart.run(settings(wanted, voters), akka, new SystemResources(clock, disk.view()));
  }

  void started(RitsemNode node) {
    running = node;
  }

  /** Called before the node stops. */
  RitsemNode leave() {
    RitsemNode node = running;
    if (node == null) {
      throw new IllegalStateException("node " + id + " is not running");
    }
    running = null;
    return node;
  }

  private Settings settings(Map<String, String> wanted, List<TestNode> voters) {
    Map<String, String> values = new HashMap<>(QUICK);
    values.put("broker.rack", "rack-" + id);
    values.put("ritsem.http.address", HOST + httpPort.port());
    values.put("ritsem.registry.port", "0");
    values.put("ritsem.rest.port", "0");
    values.putAll(wanted);
    values.put("node.id", Integer.toString(id));
    values.put(
        "log.dirs",
        Stream.of(wanted.getOrDefault("log.dirs", "").split(","))
            .map(name -> data.resolve(name.trim()).toString())
            .collect(Collectors.joining(",")));
    boolean clustered = links.containsKey(Kind.CONTROL);
    List<Kind> listeners =
        clustered ? List.of(Kind.CLIENTS, Kind.REPLICATION) : List.of(Kind.CLIENTS);
    values.put("listeners", listed(listeners, kind -> port(kind).port()));
    values.put("advertised.listeners", listed(listeners, kind -> link(kind).port()));
    values.put(
        "listener.security.protocol.map",
        listeners.stream().map(kind -> kind + ":PLAINTEXT").collect(Collectors.joining(",")));
    if (clustered) {
      values.put("inter.broker.listener.name", Kind.REPLICATION.toString());
      values.put("ritsem.cluster.address", controlAddress());
      values.put("ritsem.cluster.bind.address", HOST + port(Kind.CONTROL).port());
      values.put(
          "controller.quorum.voters",
          voters.stream()
              .map(voter -> voter.id + "@" + voter.controlAddress())
              .collect(Collectors.joining(",")));
    }
    return NodeSettings.of(values);
  }

  private String controlAddress() {
    return HOST + link(Kind.CONTROL).port();
  }

  private ReservedPort port(Kind kind) {
    ReservedPort port = ports.get(kind);
    if (port == null) {
      throw new IllegalStateException("node " + id + " has no listener of kind " + kind);
    }
    return port;
  }

  private static String listed(List<Kind> listeners, Function<Kind, Integer> port) {
    return listeners.stream()
        .map(kind -> kind + "://" + HOST + port.apply(kind))
        .collect(Collectors.joining(","));
  }

  /** Releases the ports of a stopped node. */
  @Override
  public void close() {
    links.values().forEach(Link::close);
    ports.values().forEach(ReservedPort::close);
    httpPort.close();
  }
}
