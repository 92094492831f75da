package dev.ritsem.wire.routing;

import dev.ritsem.base.BrokerId;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Sends requests of Kafka's protocol to the brokers of one cluster, by their ids: over TCP, over
 * the connections between brokers, or in the JVM of the broker. Thread-safe; does not block.
 */
@FunctionalInterface
public interface BrokerClient {
  /**
   * Sends a request at the highest version that both ends know and the caller allows. A broker
   * starts to handle requests of one API in the order in which they were sent.
   *
   * @return completes with the response, on any thread. It fails if the broker is not reachable,
   *     does not respond in time, or is fenced meanwhile; the broker may have handled the request
   *     all the same
   */
  CompletionStage<ApiMessage> send(
      BrokerId broker, ApiKeys api, ApiMessage request, short highestVersion);

  /** Sends a request at the highest version that both ends know. */
  default CompletionStage<ApiMessage> send(BrokerId broker, ApiKeys api, ApiMessage request) {
    return send(broker, api, request, api.latestVersion(false));
  }

  /**
   * The same brokers over connections of its own. For requests to which a broker responds late:
   * others of the same API would wait behind them.
   */
  default BrokerClient withOwnConnections() {
    return this;
  }

  /** The broker with its address, where that is known. */
  default Node node(BrokerId broker) {
    return new Node(broker.value(), "", -1);
  }
}
