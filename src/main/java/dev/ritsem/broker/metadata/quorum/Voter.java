package dev.ritsem.broker.metadata.quorum;

import dev.ritsem.base.BrokerId;

/**
 * A voter of the metadata quorum, as configured in {@code controller.quorum.voters}.
 *
 * @param host of the node's inter-node address; an IPv6 address is in brackets
 */
public record Voter(BrokerId id, String host, int port) {
  private static final int PORT_MAX = 65_535;

  public Voter {
    if (port < 0 || port > PORT_MAX) {
      throw new IllegalArgumentException("port " + port + " is not between 0 and " + PORT_MAX);
    }
  }

  @Override
  public String toString() {
    return id + "@" + host + ":" + port;
  }
}
