package dev.ritsem.broker.metadata.broker;

import dev.ritsem.broker.metadata.image.Stored;

/**
 * The address of one of a broker's listeners, for clients.
 *
 * @param listenerName for example {@code PLAINTEXT}; unique among a broker's endpoints
 * @param securityProtocol PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL
 * @param host the advertised host; if it is empty, clients get the address through which they are
 *     connected
 * @param port 1 to 65535
 */
public record Endpoint(
    @Stored("listener") String listenerName,
    @Stored("protocol") String securityProtocol,
    String host,
    int port) {
  public Endpoint {
    if (port < 1 || port > 65_535) {
      throw new IllegalArgumentException(
          "port " + port + " of listener " + listenerName + " is not in 1..65535");
    }
  }
}
