package dev.ritsem.service.rest.format;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import dev.ritsem.wire.schema.UntrustedJson;
import java.io.IOException;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** The texts in keys and values. */
public final class RecordText {
  private static final JsonFactory JSON = UntrustedJson.factory().build();

  private RecordText() {}

  /**
   * Writes UTF-8. Jackson's generator for bytes would escape each emoji, to three times its size.
   */
  public static JsonGenerator generator(OutputStream bytes) throws IOException {
    return JSON.createGenerator(new OutputStreamWriter(bytes, StandardCharsets.UTF_8));
  }

  /** UTF-8 as text; null if the bytes are something else. */
  static @Nullable String utf8(ByteBuffer bytes) {
    try {
      return StandardCharsets.UTF_8.newDecoder().decode(bytes.duplicate()).toString();
    } catch (CharacterCodingException e) {
      // Not text.
      return null;
    }
  }

  /**
   * JSON on one line, without spaces and with all digits of its numbers; null if the text is no
   * JSON.
   */
  public static @Nullable String json(String text) {
    StringWriter copy = new StringWriter(text.length());
    try (JsonParser parser = JSON.createParser(text);
        JsonGenerator json = JSON.createGenerator(copy)) {
      do {
        if (parser.nextToken() == null) {
          return null;
        }
        if (parser.currentToken().isNumeric()) {
          json.writeNumber(parser.getText());
        } else {
          json.copyCurrentEvent(parser);
        }
      } while (!json.getOutputContext().inRoot());
      if (parser.nextToken() != null) {
        return null;
      }
    } catch (JsonProcessingException e) {
      // A text.
      return null;
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot read from memory", e);
    }
    return copy.toString();
  }

  /** A text as a string of JSON. */
  public static String quoted(String text) {
    StringWriter copy = new StringWriter(text.length() + 2);
    try (JsonGenerator json = JSON.createGenerator(copy)) {
      json.writeString(text);
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot write to memory", e);
    }
    return copy.toString();
  }
}
