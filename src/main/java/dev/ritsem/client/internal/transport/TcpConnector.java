package dev.ritsem.client.internal.transport;

import dev.ritsem.wire.transport.BrokerAddress;
import dev.ritsem.wire.transport.ConnectionSecurity;
import dev.ritsem.wire.transport.TransportOptions;
import java.util.List;

/**
 * Reaches a cluster over TCP with Kafka's protocol.
 *
 * @param bootstrap brokers to ask first
 */
public record TcpConnector(List<BrokerAddress> bootstrap, ConnectionSecurity security)
    implements TransportConnector {
  public TcpConnector {
    bootstrap = List.copyOf(bootstrap);
    if (bootstrap.isEmpty()) {
      throw new IllegalArgumentException("no bootstrap server");
    }
  }

  /**
   * Without encryption or authentication.
   *
   * @param servers {@code host:port} pairs with commas between them
   */
  public static TcpConnector plaintext(String servers) {
    return secured(servers, ConnectionSecurity.PLAINTEXT);
  }

  /**
   * With what the brokers' listener demands.
   *
   * @param servers {@code host:port} pairs with commas between them
   */
  public static TcpConnector secured(String servers, ConnectionSecurity security) {
    return new TcpConnector(BrokerAddress.parseList(servers), security);
  }

  @Override
  public Transport open(TransportOptions options) {
    return new TcpTransport(bootstrap, security, options);
  }
}
