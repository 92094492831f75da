package dev.ritsem.registry;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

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
      JsonMapper.builder().serializationInclusion(JsonInclude.Include.NON_NULL).build();

  /** There is nothing to say. */
  static final RegistryReply DONE = new RegistryReply(NO_CONTENT, ByteBuffer.allocate(0));

  static RegistryReply json(Object value) {
    return json(OK, value);
  }

  static RegistryReply text(String text) {
    return new RegistryReply(OK, StandardCharsets.UTF_8.encode(text));
  }

  /** The response that clients of the registry understand as this fault. */
  static RegistryReply of(RegistryException fault) {
    return json(
        fault.status(),
        JsonNodeFactory.instance
            .objectNode()
            .put("error_code", fault.code())
            .put("message", fault.getMessage()));
  }

  private static RegistryReply json(int status, Object value) {
    try {
      return new RegistryReply(status, ByteBuffer.wrap(JSON.writeValueAsBytes(value)));
    } catch (JsonProcessingException e) {
      throw new IllegalStateException("a response cannot be written as JSON", e);
    }
  }
}
