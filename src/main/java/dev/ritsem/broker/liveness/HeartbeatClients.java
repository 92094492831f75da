package dev.ritsem.broker.liveness;

import java.util.function.Consumer;

/** Sends heartbeats to the voters. Each voter has one connection, which may fail at any time. */
@FunctionalInterface
public interface HeartbeatClients {
  /**
   * Sends a heartbeat to each voter; must not block.
   *
   * @param responses receives the voters' responses, on any thread
   */
  void send(SessionHeartbeat heartbeat, Consumer<HeartbeatResponse> responses);
}
