package dev.ritsem.testkit.internal;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** A listening port of a proxy, whose connections are forwarded to one address. Thread-safe. */
public final class TcpProxy implements AutoCloseable {
  private static final int BACKLOG = 256;

  private final ServerSocket serverSocket;
  private volatile InetSocketAddress behind;
  private final DirectionChoice directions;
  private final Set<Relay> relays = ConcurrentHashMap.newKeySet();

  /**
   * The two directions of a connection.
   *
   * @param requests from the client
   * @param responses to the client
   */
  public record Directions(ProxyDirection requests, ProxyDirection responses) {}

  /** Finds the directions of a connection. */
  @FunctionalInterface
  public interface DirectionChoice {
    /**
     * Chooses the directions of a connection.
     *
     * @return empty if the client has closed it already
     */
    Optional<Directions> of(Socket accepted) throws IOException;
  }

  /**
   * Starts to listen.
   *
   * @param port loopback port of the proxy; 0 for any free one
   * @param behind the address that connections are forwarded to
   */
  public TcpProxy(int port, InetSocketAddress behind, DirectionChoice directions) {
    this.behind = behind;
    this.directions = directions;
    try {
      serverSocket = new ServerSocket(port, BACKLOG, InetAddress.getLoopbackAddress());
    } catch (IOException e) {
      throw new UncheckedIOException("cannot listen on port " + port, e);
    }
    start(this::accept, "tcp-proxy-" + port());
  }

  /** Where it listens. */
  public int port() {
    return serverSocket.getLocalPort();
  }

  /** Resets all connections; new ones are forwarded as before. */
  public void resetConnections() {
    relays.forEach(Relay::abort);
  }

  /** Forwards new connections to another address, and resets the others. */
  public void forwardTo(InetSocketAddress other) {
    behind = other;
    resetConnections();
  }

  private void accept() {
    while (!serverSocket.isClosed()) {
      try {
        Socket accepted = serverSocket.accept();
        start(() -> carry(accepted), "relay-" + accepted.getPort() + "-" + behind);
      } catch (IOException closed) {
        // The loop ends with the socket.
      }
    }
  }

  private void carry(Socket accepted) {
    try (accepted) {
      Optional<Directions> chosen = directions.of(accepted);
      if (chosen.isEmpty()) {
        return;
      }
      Relay relay = new Relay(accepted, chosen.get().requests(), chosen.get().responses());
      relays.add(relay);
      try {
        if (serverSocket.isClosed()) {
          // close() may have reset all connections before this one was among them.
          return;
        }
        relay.run(behind);
      } finally {
        relays.remove(relay);
      }
    } catch (IOException gone) {
      // The client has closed the connection.
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void close() {
    try {
      serverSocket.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    resetConnections();
  }

  private static void start(Runnable task, String name) {
    Thread thread = new Thread(task, name);
    thread.setDaemon(true);
    thread.start();
  }
}
