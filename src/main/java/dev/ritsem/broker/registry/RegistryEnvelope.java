package dev.ritsem.broker.registry;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.security.access.EnvelopeUser;
import dev.ritsem.broker.security.access.RequestAccess;
import dev.ritsem.wire.registryclient.RemoteRegistry;
import dev.ritsem.wire.routing.PayerTag;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import org.apache.kafka.common.message.EnvelopeRequestData;

/**
 * Calls of the registry in Kafka's protocol: Kafka's Envelope request, in which brokers pass on a
 * request with its user. Without a user, it is the client's own request.
 */
public final class RegistryEnvelope {
  private static final JsonMapper JSON = JsonFragment.mapper(RegistryCall.TOKENS_MAX);

  private RegistryEnvelope() {}

  /** The request of a client for itself. */
  public static EnvelopeRequestData of(RegistryCall call) {
    try {
      return new EnvelopeRequestData()
          .setRequestData(ByteBuffer.wrap(JSON.writeValueAsBytes(call)))
          .setRequestPrincipal(null)
          .setClientHostAddress(new byte[0]);
    } catch (JsonProcessingException e) {
      throw new IllegalStateException("cannot serialize the request as JSON", e);
    }
  }

  /** A text that differs for different calls. */
  static String text(RegistryCall call) {
    return StandardCharsets.UTF_8.decode(of(call).requestData()).toString();
  }

  /** The request of a broker for a user, in the turn of an account. */
  public static EnvelopeRequestData of(RegistryCall call, RequestAccess user, String payer) {
    EnvelopeRequestData request = EnvelopeUser.of(user).addTo(of(call));
    PayerTag.add(request, payer);
    return request;
  }

  /**
   * Reads a call.
   *
   * @throws WireException INVALID_REQUEST
   */
  static RegistryCall call(EnvelopeRequestData request) {
    ByteBuffer data = request.requestData();
    if (data.remaining() > RemoteRegistry.CALL_BYTES_MAX) {
      throw new WireException(
          ErrorCode.INVALID_REQUEST,
          String.format(
              Locale.ROOT,
              "A schema registry request must not exceed %,d bytes.",
              RemoteRegistry.CALL_BYTES_MAX));
    }
    byte[] bytes = new byte[data.remaining()];
    data.duplicate().get(bytes);
    try {
      return JSON.readValue(bytes, RegistryCall.class);
    } catch (IOException e) {
      throw new WireException(
          ErrorCode.INVALID_REQUEST, "The envelope does not contain a schema registry request.");
    }
  }
}
