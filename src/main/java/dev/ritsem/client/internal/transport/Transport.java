package dev.ritsem.client.internal.transport;

import dev.ritsem.wire.transport.BrokerAddress;
import dev.ritsem.wire.transport.TransportEvent;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Sends requests to brokers and returns the responses. Thread-safe. Each client (a stream, an admin
 * client) has its own transport and closes it.
 */
public interface Transport {
  /** Sends a request at the highest version that both ends speak. */
  default CompletionStage<ApiMessage> send(
      BrokerAddress broker, ConnectionPurpose purpose, ApiKeys api, ApiMessage request) {
    return send(broker, purpose, api, request, api.latestVersion(false));
  }

  /**
   * Sends a request at the highest version that both ends speak and the caller allows; requests
   * therefore carry topic names and topic ids both. Connects first if need be.
   *
   * <p>The stage completes on a thread of the transport, exactly once: with the answer; or, within
   * the request timeout, with a {@link org.apache.kafka.common.errors.RetriableException} if the
   * outcome is unknown or nothing was sent (no connection, connection lost, no answer in time), or
   * with another {@link org.apache.kafka.common.KafkaException} if asking again cannot help (no
   * common version). A produce request with acks=0 completes when it is handed to the network, with
   * an answer without topics.
   *
   * <p>Records in a request stay the caller's: the transport does not change them, and reads them
   * at most until the stage completes.
   */
  CompletionStage<ApiMessage> send(
      BrokerAddress broker,
      ConnectionPurpose purpose,
      ApiKeys api,
      ApiMessage request,
      short highestVersion);

  /** Addresses to ask first, before any metadata is there; never empty. */
  List<BrokerAddress> bootstrap();

  /**
   * Calls the listener for each later event, on a thread of the transport. Listeners must be quick.
   */
  void listen(Consumer<TransportEvent> listener);

  /**
   * Closes all connections; requests that are still out fail. The stage completes when all is given
   * back.
   */
  CompletionStage<Void> close();
}
