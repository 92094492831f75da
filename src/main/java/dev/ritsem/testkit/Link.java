package dev.ritsem.testkit;

import dev.ritsem.testkit.internal.ProxyDirection;
import dev.ritsem.testkit.internal.TcpProxy;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;

/**
 * The connections to one address of a node, and the faults that a test sets for them. Faults apply
 * in both directions to present and future connections. Thread-safe.
 */
public final class Link implements AutoCloseable {
  /** The kind of client that connects. */
  public enum Kind {
    /** Clients, over Kafka's protocol. */
    CLIENTS,
    /** Other nodes, for the records of partitions that this one leads. */
    REPLICATION,
    /** Cluster membership, heartbeat and metadata traffic from other nodes. */
    CONTROL
  }

  private final ProxyDirection requests = new ProxyDirection();
  private final ProxyDirection responses = new ProxyDirection();
  private final TcpProxy proxy;

  /**
   * Opens the way.
   *
   * @param port where the node itself listens, on the loopback interface
   */
  Link(int port) {
    this.proxy =
        new TcpProxy(
            0,
            new InetSocketAddress(InetAddress.getLoopbackAddress(), port),
            accepted -> Optional.of(new TcpProxy.Directions(requests, responses)));
  }

  /** Where the others reach the node. */
  int port() {
    return proxy.port();
  }

  /** Resets all open connections. New connections are still accepted. */
  public void dropConnections() {
    proxy.resetConnections();
  }

  /**
   * Simulates a network partition: connections stay open, but their data is held back until {@link
   * #heal}.
   */
  public void cut() {
    requests.hold();
    responses.hold();
  }

  boolean isCut() {
    return requests.isHeld();
  }

  /** Adds this latency in each direction, until {@link #heal}. */
  public void delay(Duration by) {
    requests.delay(by);
    responses.delay(by);
  }

  /** Clears all faults of this link and delivers the data that was held back. */
  public void heal() {
    requests.open();
    responses.open();
  }

  /** Closes the port and the connections. */
  @Override
  public void close() {
    heal();
    proxy.close();
  }
}
