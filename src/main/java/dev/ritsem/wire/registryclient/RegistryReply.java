package dev.ritsem.wire.registryclient;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.base.limit.ResponseBytes;
import dev.ritsem.wire.schema.UntrustedJson;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.apache.kafka.common.message.EnvelopeResponseData;

/**
 * What the registry responds.
 *
 * @param status of HTTP
 * @param body JSON in UTF-8, or the text of a schema; empty for none
 */
public record RegistryReply(int status, ByteBuffer body) {
  private static final int OK = 200;
  private static final int NO_CONTENT = 204;
  private static final JsonMapper JSON =
      UntrustedJson.mapper()
          .defaultPropertyInclusion(JsonInclude.Value.construct(Include.NON_NULL, Include.NON_NULL))
          .build();

  /** There is nothing to say. */
  public static final RegistryReply DONE = new RegistryReply(NO_CONTENT, ByteBuffer.allocate(0));

  /**
   * A value as JSON.
   *
   * @throws RegistryException if it would take too much of the heap
   */
  public static RegistryReply json(Object value) {
    return json(OK, value);
  }

  public static RegistryReply text(String text) {
    return new RegistryReply(OK, StandardCharsets.UTF_8.encode(text));
  }

  /** The response that clients of the registry understand as this fault. */
  public static RegistryReply of(RegistryException fault) {
    return json(
        fault.status(),
        JsonNodeFactory.instance
            .objectNode()
            .put("error_code", fault.code())
            .put("message", fault.getMessage()));
  }

  private static RegistryReply json(int status, Object value) {
    try {
      ResponseBytes bytes = new ResponseBytes(RegistryException::responseTooLarge);
      JSON.writeValue(bytes, value);
      return new RegistryReply(status, ByteBuffer.wrap(bytes.toByteArray()));
    } catch (IOException e) {
      if (e.getCause() instanceof RegistryException tooLarge) {
        throw tooLarge;
      }
      throw new IllegalStateException("cannot serialize the response as JSON", e);
    }
  }

  /** Encodes this reply for Kafka's Envelope response. */
  public EnvelopeResponseData toEnvelope() {
    ByteBuffer data = ByteBuffer.allocate(Integer.BYTES + body.remaining());
    data.putInt(status).put(body.duplicate()).flip();
    return new EnvelopeResponseData().setResponseData(data);
  }

  /**
   * Reads a response.
   *
   * @throws WireException if there is none
   */
  public static RegistryReply from(EnvelopeResponseData response) {
    ErrorCode error = ErrorCode.of(response.errorCode());
    ByteBuffer data = response.responseData();
    if (data == null) {
      throw new WireException(error);
    }
    ByteBuffer rest = data.duplicate();
    int status = rest.getInt();
    // The response's memory is used again.
    return new RegistryReply(
        status, ByteBuffer.allocate(rest.remaining()).put(rest).flip().asReadOnlyBuffer());
  }
}
