package dev.ritsem.client.internal.cluster;

import dev.ritsem.client.internal.transport.ConnectionPurpose;
import dev.ritsem.wire.transport.BrokerAddress;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * A request that a core wants to send.
 *
 * @param purpose the connection to use
 * @param context for the core; comes back with the response
 * @param highestVersion the highest version that is allowed
 */
public record OutgoingRequest(
    BrokerAddress broker,
    ConnectionPurpose purpose,
    ApiKeys api,
    ApiMessage body,
    Object context,
    short highestVersion) {
  /** A request at the highest version that both ends speak. */
  public OutgoingRequest(
      BrokerAddress broker,
      ConnectionPurpose purpose,
      ApiKeys api,
      ApiMessage body,
      Object context) {
    this(broker, purpose, api, body, context, api.latestVersion(false));
  }
}
