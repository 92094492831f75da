package dev.ritsem.base.limit;

import java.net.InetAddress;
import java.net.UnknownHostException;

/** Looks up host names that clients have chosen. */
public final class ClientHosts {
  /** With a final dot (RFC 1035, section 2.3.4). */
  private static final int LENGTH_MAX = 254;

  private ClientHosts() {}

  /**
   * The address of a name or literal. Blocks.
   *
   * @throws UnknownHostException also for an impossible length, because the JDK would keep that
   *     name in its cache of failed lookups
   */
  public static InetAddress resolve(String host) throws UnknownHostException {
    if (host.length() > LENGTH_MAX) {
      throw new UnknownHostException("the name has more than " + LENGTH_MAX + " characters");
    }
    return InetAddress.getByName(host);
  }
}
