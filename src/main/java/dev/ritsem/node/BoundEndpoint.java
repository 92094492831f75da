package dev.ritsem.node;

/**
 * The address of a listener.
 *
 * @param host as configured; localhost if the listener binds to all interfaces
 * @param port the port that the listener is bound to, which the operating system chooses if you
 *     configured 0
 */
public record BoundEndpoint(String listenerName, String host, int port) {
  /** In the form of {@code bootstrap.servers}. */
  public String hostAndPort() {
    return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
  }

  @Override
  public String toString() {
    return listenerName + "://" + hostAndPort();
  }
}
