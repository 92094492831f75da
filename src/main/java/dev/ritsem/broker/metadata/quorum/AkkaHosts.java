package dev.ritsem.broker.metadata.quorum;

import java.net.URI;
import java.net.URISyntaxException;

/**
 * Hosts in Akka's addresses. Those are URIs, and Akka drops messages to a host that {@link URI}
 * does not accept, such as {@code stack_broker1}. Such a name is escaped, and restored where it is
 * used.
 */
public final class AkkaHosts {
  private static final String UNDERSCORE = "x5fx";
  private static final String SUFFIX = ".escaped";

  private AkkaHosts() {}

  /**
   * The form for Akka.
   *
   * @param host an IPv6 address is in brackets
   */
  public static String escape(String host) {
    return fitsUri(host) ? host : host.replace("_", UNDERSCORE).replaceFirst("\\.$", "") + SUFFIX;
  }

  /** The reverse of {@link #escape}. */
  public static String restore(String host) {
    return host.endsWith(SUFFIX)
        ? host.substring(0, host.length() - SUFFIX.length()).replace(UNDERSCORE, "_")
        : host;
  }

  /** The same without the brackets of an IPv6 address. */
  public static String plain(String host) {
    return host.startsWith("[") ? host.substring(1, host.length() - 1) : restore(host);
  }

  /** Whether other nodes can address this host at all. */
  public static boolean isValid(String host) {
    return fitsUri(escape(host));
  }

  private static boolean fitsUri(String host) {
    try {
      return host.equals(new URI("akka://" + host + ":1").getHost());
    } catch (URISyntaxException e) {
      return false;
    }
  }
}
