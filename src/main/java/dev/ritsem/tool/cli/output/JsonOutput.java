package dev.ritsem.tool.cli.output;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.UncheckedIOException;

/**
 * The JSON form of results. A separate class, so that table output does not pay for creating the
 * mapper, which takes a seventh of a command's time.
 */
public final class JsonOutput {
  private static final JsonMapper MAPPER =
      JsonMapper.builder()
          .defaultPropertyInclusion(JsonInclude.Value.construct(Include.NON_NULL, Include.NON_NULL))
          .build();

  private JsonOutput() {}

  public static String indented(Object value) {
    return text(MAPPER.writerWithDefaultPrettyPrinter(), value);
  }

  public static String line(Object value) {
    return text(MAPPER.writer(), value);
  }

  /** The value as maps, lists and scalars. */
  static Object plain(Object value) {
    return MAPPER.convertValue(value, Object.class);
  }

  private static String text(ObjectWriter writer, Object value) {
    try {
      return writer.writeValueAsString(value);
    } catch (JsonProcessingException e) {
      throw new UncheckedIOException("Cannot write JSON", e);
    }
  }
}
