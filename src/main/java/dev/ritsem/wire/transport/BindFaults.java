package dev.ritsem.wire.transport;

import java.net.InetSocketAddress;

/** Explains to an operator why a node cannot listen at an address. */
public final class BindFaults {
  private static final int FIRST_FREE_PORT = 1_024;

  private BindFaults() {}

  /**
   * Describes a bind error in one line: the cause, and what to do.
   *
   * @param host empty for all interfaces
   * @param cause the exception of the attempt; only its text is used, because Akka provides no more
   */
  public static String explain(String host, int port, Throwable cause) {
    String text = String.valueOf(cause);
    if (!host.isEmpty() && new InetSocketAddress(host, port).isUnresolved()) {
      return "the host name %s does not resolve on this machine".formatted(host);
    }
    if (text.contains("Address already in use")) {
      return "port %s is in use%s; stop that program, or choose another port"
          .formatted(port, PortHolder.find(port).map(holder -> " by " + holder).orElse(""));
    }
    if (text.contains("Cannot assign requested address")) {
      return ("%s is not an address of this machine; use a local address, or omit the host"
              + " to listen on all interfaces")
          .formatted(host);
    }
    if (text.contains("Permission denied")) {
      return "user %s is not permitted to listen on port %s%s"
          .formatted(
              System.getProperty("user.name"),
              port,
              port < FIRST_FREE_PORT
                  ? ": ports below 1024 need root or CAP_NET_BIND_SERVICE; choose a higher one"
                  : "");
    }
    return text;
  }
}
