package dev.ritsem.wire.calls;

import com.fasterxml.jackson.core.util.ByteArrayBuilder;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.util.ByteBufferBackedInputStream;
import dev.ritsem.wire.schema.UntrustedJson;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStreamWriter;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** The JSON in the requests and responses of a {@link RitsemCall}. */
final class WireJson {
  /** A newer node may send more fields. */
  private static final JsonMapper MAPPER =
      UntrustedJson.mapper()
          .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .disable(MapperFeature.AUTO_DETECT_IS_GETTERS)
          .build();

  /** Jackson may write each escape by itself, and each write to an encoder allocates. */
  private static final int BUFFER_CHARACTERS = 512;

  private WireJson() {}

  /**
   * A prefix and then JSON, in UTF-8. Escapes can make a string of it far larger than the value.
   */
  static ByteBuffer encode(String prefix, Object value) {
    ByteArrayBuilder bytes = new ByteArrayBuilder();
    try (Writer text =
        new BufferedWriter(
            new OutputStreamWriter(bytes, StandardCharsets.UTF_8), BUFFER_CHARACTERS)) {
      text.write(prefix);
      MAPPER.writeValue(text, value);
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot write JSON", e);
    }
    return ByteBuffer.wrap(bytes.toByteArray());
  }

  /** Reads UTF-8 without making a string of it, and leaves the buffer as it is. */
  static <T> T decode(ByteBuffer json, Class<T> type) {
    InputStream bytes = new ByteBufferBackedInputStream(json.duplicate());
    try (Reader text = new InputStreamReader(bytes, StandardCharsets.UTF_8)) {
      return MAPPER.readValue(text, type);
    } catch (IOException e) {
      throw new UncheckedIOException("A node sent an unreadable " + type.getSimpleName(), e);
    }
  }
}
