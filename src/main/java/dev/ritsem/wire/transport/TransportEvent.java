package dev.ritsem.wire.transport;

/** A change of the connection to a broker. */
public sealed interface TransportEvent {
  BrokerAddress broker();

  /** A connection is ready: versions are agreed on, requests can be sent. */
  record Connected(BrokerAddress broker) implements TransportEvent {}

  /**
   * A connection that was ready has ended.
   *
   * @param reason why, for people
   */
  record Disconnected(BrokerAddress broker, String reason) implements TransportEvent {}

  /**
   * An attempt to connect failed.
   *
   * @param reason why, for people
   */
  record ConnectFailed(BrokerAddress broker, String reason) implements TransportEvent {}
}
