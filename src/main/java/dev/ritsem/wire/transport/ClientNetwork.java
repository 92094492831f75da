package dev.ritsem.wire.transport;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Arrays;

/**
 * The addresses that one client has at its disposal: a single one of IPv4, or a network of IPv6
 * with a prefix of 64 bits.
 *
 * @param first the lowest of them
 */
public record ClientNetwork(InetAddress first) {
  private static final int PREFIX_BYTES = 8;

  public static ClientNetwork of(InetAddress client) {
    if (!(client instanceof Inet6Address)) {
      return new ClientNetwork(client);
    }
    byte[] address = client.getAddress();
    Arrays.fill(address, PREFIX_BYTES, address.length, (byte) 0);
    try {
      return new ClientNetwork(InetAddress.getByAddress(address));
    } catch (UnknownHostException e) {
      throw new IllegalStateException("invalid IP address length", e);
    }
  }

  @Override
  public String toString() {
    return first.getHostAddress();
  }
}
