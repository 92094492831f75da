package dev.ritsem.broker.server.handler.group;

import java.util.List;

/**
 * Clients that send group heartbeats in the background, by their software name (KIP-511). Responses
 * to their heartbeats may be held. Other clients send heartbeats between records and wait for the
 * response, as an unknown client might.
 */
final class BackgroundHeartbeatClients {
  private static final List<String> NAMES =
      List.of("apache-kafka-java", "librdkafka", "confluent-kafka-");

  private BackgroundHeartbeatClients() {}

  /**
   * Whether the client is one of these.
   *
   * @param softwareName from its ApiVersions request; may be empty
   */
  static boolean include(String softwareName) {
    return NAMES.stream().anyMatch(softwareName::startsWith);
  }
}
