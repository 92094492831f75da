package dev.ritsem.client;

/**
 * A change in a stream's connection to a broker; see {@link ConnectionEvents}.
 *
 * @param reason why the connection has ended or failed, for a log; empty if it is connected
 */
public record ConnectionEvent(Kind kind, Broker broker, String reason) {
  /** What has happened. */
  public enum Kind {
    /** The connection is ready for requests. */
    CONNECTED,

    /** A connection that was ready has ended. */
    DISCONNECTED,

    /** An attempt to connect has failed. */
    CONNECT_FAILED
  }

  /**
   * The other end of a connection.
   *
   * @param id -1 for a bootstrap server
   * @param address {@code host:port}
   */
  public record Broker(int id, String address) {
    @Override
    public String toString() {
      return id < 0 ? address : address + " (id " + id + ")";
    }
  }
}
