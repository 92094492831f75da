package dev.ritsem.broker.server.forwarding;

import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.security.access.EnvelopeUser;
import dev.ritsem.broker.security.access.RequestAccess;
import dev.ritsem.wire.protocol.RequestEncoder;
import dev.ritsem.wire.protocol.ResponseDecoder;
import dev.ritsem.wire.routing.BrokerClient;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.message.EnvelopeRequestData;
import org.apache.kafka.common.message.EnvelopeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/**
 * The brokers of a cluster for one user of this node. They check the permissions of that user, not
 * those of the node. Thread-safe; does not block.
 *
 * @param clientId by which the user's changes are recorded
 */
record UserBrokers(BrokerClient brokers, BrokerId self, EnvelopeUser user, String clientId)
    implements BrokerClient {
  UserBrokers(BrokerClient brokers, BrokerId self, RequestAccess user, String clientId) {
    this(brokers, self, EnvelopeUser.of(user), clientId);
  }

  @Override
  public CompletionStage<ApiMessage> send(
      BrokerId broker, ApiKeys api, ApiMessage request, short highestVersion) {
    ByteBuffer frame = RequestEncoder.encode(api, highestVersion, 0, clientId, request);
    return brokers
        .send(
            EnvelopeHandler.PASSED_ON.contains(api) ? broker : self,
            ApiKeys.ENVELOPE,
            user.addTo(
                new EnvelopeRequestData().setRequestData(frame.position(Integer.BYTES).slice())))
        .thenApply(response -> read((EnvelopeResponseData) response, api, highestVersion));
  }

  private static ApiMessage read(EnvelopeResponseData response, ApiKeys api, short version) {
    ByteBuffer data = response.responseData();
    if (response.errorCode() != Errors.NONE.code() || data == null) {
      throw Errors.forCode(response.errorCode())
          .exception(
              "The node did not respond to the %s request; see its log for the reason"
                  .formatted(api.name));
    }
    return ResponseDecoder.decodeCheckingKeys(api, version, data.slice()).body();
  }
}
