package dev.ritsem.broker.server.handler;

import dev.ritsem.broker.metadata.broker.BrokerRegistration;
import dev.ritsem.broker.metadata.broker.Endpoint;
import dev.ritsem.broker.server.Connection;
import java.net.InetAddress;
import java.util.Optional;

/** A broker's host and port for a client: those of the listener that the client uses. */
public record ClientAddress(String host, int port) {
  private static final String SAME_JVM = "localhost";

  /**
   * The address of a broker for the client of a connection. If the broker advertises no host, it is
   * the one that the client used to connect to this node.
   *
   * @return empty if the broker has no listener with the connection's name
   */
  public static Optional<ClientAddress> of(BrokerRegistration broker, Connection connection) {
    return broker
        .endpoint(connection.listenerName())
        .map(endpoint -> new ClientAddress(host(endpoint, connection), endpoint.port()));
  }

  private static String host(Endpoint endpoint, Connection connection) {
    if (!endpoint.host().isEmpty()) {
      return endpoint.host();
    }
    InetAddress reached = connection.localAddress();
    return reached == null ? SAME_JVM : reached.getHostAddress();
  }
}
