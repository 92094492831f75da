package dev.ritsem.multijvm.link;

import dev.ritsem.testkit.internal.ProxyDirection;
import dev.ritsem.testkit.internal.TcpProxy;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;

/**
 * The links between some nodes and their clients, and the faults on these links. A fault affects
 * all data from one {@link Party} to another, on existing and new connections, independent of which
 * side opened them.
 *
 * <p>A cut link behaves like a network that loses all packets: no connection closes, data arrives
 * after {@link #heal} if its connection still exists, and new connections get no data. (One
 * difference to a real network: connecting succeeds, because the proxy's kernel accepts the
 * connection.)
 *
 * <p>Thread-safe.
 */
public final class Network implements AutoCloseable {
  /** One direction of the connections to a port, of either party. */
  private record Pair(Party from, Party to, int port) {}

  private final Diallers diallers;
  private final Map<Pair, ProxyDirection> directions = new ConcurrentHashMap<>();
  private final List<TcpProxy> proxies = new CopyOnWriteArrayList<>();

  /**
   * @param nodesByPid the running nodes, by process id; read by many threads
   */
  public Network(Supplier<Map<Long, Party>> nodesByPid) {
    this.diallers = new Diallers(nodesByPid);
  }

  /** Forwards new connections on the port to that address of the node. */
  public void open(int port, Party owner, InetSocketAddress behind) {
    proxies.add(
        new TcpProxy(
            port,
            behind,
            accepted ->
                diallers
                    .whoDialled(accepted)
                    .map(from ->
                        new TcpProxy.Directions(
                            direction(from, owner, accepted.getLocalPort()),
                            direction(owner, from, accepted.getLocalPort())))));
  }

  /** One-way loss: what {@code from} sends to {@code to} does not arrive; responding do. */
  public void drop(Party from, Party to) {
    proxies.forEach(proxy -> drop(from, to, proxy.port()));
  }

  /** The same for the connections to one port only. */
  public void drop(Party from, Party to, int port) {
    direction(from, to, port).hold();
  }

  /** Nothing passes between the two, in either direction. */
  public void separate(Party one, Party other) {
    drop(one, other);
    drop(other, one);
  }

  /** The node and the other nodes cannot reach each other; clients still reach it. */
  public void cutFromPeers(Party node, List<Party> nodes) {
    nodes.stream().filter(peer -> !peer.equals(node)).forEach(peer -> separate(node, peer));
  }

  /** Cuts all links of the node, in both directions. */
  public void isolate(Party node, List<Party> nodes) {
    cutFromPeers(node, nodes);
    separate(node, Party.CLIENTS);
  }

  /**
   * Each piece of what {@code from} sends to {@code to} arrives that much later. Pieces that arrive
   * meanwhile wait their turn, so a busy link becomes narrow as well as slow.
   */
  public void delay(Party from, Party to, Duration by) {
    proxies.forEach(proxy -> direction(from, to, proxy.port()).delay(by));
  }

  /** Ends all faults. Delayed data arrives now. */
  public void heal() {
    directions.values().forEach(ProxyDirection::open);
  }

  /** Stops listening and resets every connection. */
  @Override
  public void close() {
    heal();
    proxies.forEach(TcpProxy::close);
    proxies.clear();
  }

  /** The current faults, for a failure's message. */
  @Override
  public String toString() {
    Set<String> held = new TreeSet<>();
    directions.forEach((pair, direction) -> {
      if (direction.isHeld()) {
        held.add(pair.from() + " to " + pair.to());
      }
    });
    return held.isEmpty() ? "every link carries" : "held: " + held;
  }

  private ProxyDirection direction(Party from, Party to, int port) {
    return directions.computeIfAbsent(new Pair(from, to, port), pair -> new ProxyDirection());
  }
}
