package dev.ritsem.registry;

import dev.ritsem.registryclient.RegistryReply;
import dev.ritsem.routing.BrokerClient;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.EnvelopeResponseData;
import org.apache.kafka.common.message.ResponseHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.RequestUtils;

/** Brokers for tests of those who call the registry in the name of a user. */
public final class RegistryReplies {
  private RegistryReplies() {}

  /** Brokers whose registry has the same reply to each call. */
  public static BrokerClient always(String json) {
    return (broker, api, request, version) ->
        CompletableFuture.completedFuture(
            new EnvelopeResponseData()
                .setResponseData(
                    RequestUtils.serialize(
                        new ResponseHeaderData(),
                        ApiKeys.ENVELOPE.responseHeaderVersion(version),
                        RegistryReply.text(json).toEnvelope(),
                        version)));
  }
}
