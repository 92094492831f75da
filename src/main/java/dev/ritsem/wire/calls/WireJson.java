package dev.ritsem.wire.calls;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.ritsem.wire.schema.UntrustedJson;
import java.io.UncheckedIOException;

/** JSON for nested values that travel in a string or a tagged field of Kafka's protocol. */
public final class WireJson {
  /** A newer node may send more fields. */
  private static final JsonMapper MAPPER =
      UntrustedJson.mapper()
          .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .disable(MapperFeature.AUTO_DETECT_IS_GETTERS)
          .build();

  private WireJson() {}

  public static String write(Object value) {
    try {
      return MAPPER.writeValueAsString(value);
    } catch (JsonProcessingException e) {
      throw new UncheckedIOException("Cannot write JSON", e);
    }
  }

  public static <T> T read(String json, Class<T> type) {
    try {
      return MAPPER.readValue(json, type);
    } catch (JsonProcessingException e) {
      throw new UncheckedIOException("A node sent an unreadable " + type.getSimpleName(), e);
    }
  }
}
