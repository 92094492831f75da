package dev.ritsem.node.internal.cluster;

import dev.ritsem.broker.metadata.quorum.AkkaHosts;
import java.util.Optional;

/**
 * The address of a node for other nodes of the cluster; clients use listeners instead.
 *
 * @param host a host name or an IP address; IPv6 without brackets
 * @param port 1 to 65535
 */
public record NodeAddress(String host, int port) {
  private static final int PORT_MAX = 65_535;
  private static final int PORT_DIGITS = 5;

  public NodeAddress {
    if (host.isEmpty() || port < 1 || port > PORT_MAX) {
      throw new IllegalArgumentException(host + ":" + port + " is not a valid address");
    }
  }

  /** Parses host:port; empty if the text is invalid. */
  static Optional<NodeAddress> read(String text) {
    int colon = text.lastIndexOf(':');
    if (colon < 1) {
      return Optional.empty();
    }
    String host = text.substring(0, colon);
    String port = text.substring(colon + 1);
    if (host.startsWith("[") && host.endsWith("]")) {
      host = host.substring(1, host.length() - 1);
    } else if (host.contains(":")) {
      return Optional.empty();
    }
    boolean number =
        !port.isEmpty()
            && port.length() <= PORT_DIGITS
            && port.chars().allMatch(c -> c >= '0' && c <= '9');
    if (host.isEmpty() || !number) {
      return Optional.empty();
    }
    int value = Integer.parseInt(port);
    return value >= 1 && value <= PORT_MAX && AkkaHosts.isValid(text.substring(0, colon))
        ? Optional.of(new NodeAddress(host, value))
        : Optional.empty();
  }

  /** The host; an IPv6 address in brackets. */
  String hostInUri() {
    return host.contains(":") ? "[" + host + "]" : host;
  }

  /** The host in the addresses of actors. */
  String hostForAkka() {
    return AkkaHosts.escape(hostInUri());
  }

  @Override
  public String toString() {
    return hostInUri() + ":" + port;
  }
}
