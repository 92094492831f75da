package dev.ritsem.wire.schema;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonStreamContext;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;

/** Estimates what Avro's decoder of JSON may buffer for a value, before it does. */
final class AvroJsonBuffers {
  private static final int VALUE_BYTES = 50;

  /** A member that comes too early, or is unknown, gets a buffer until its record ends. */
  private static final int MEMBER_BYTES = 400;

  private AvroJsonBuffers() {}

  /**
   * Checks a value.
   *
   * @throws SchemaLimitException if its buffers could take more than so many bytes
   */
  static void check(String json, long bytesMax) throws IOException {
    try (JsonParser parser = JsonText.parser(json)) {
      long bytes = 0;
      JsonStreamContext open = parser.getParsingContext();
      for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
        bytes +=
            switch (token) {
              case FIELD_NAME -> MEMBER_BYTES;
              case END_OBJECT -> -(long) MEMBER_BYTES * open.getEntryCount();
              case END_ARRAY -> 0;
              default -> VALUE_BYTES;
            };
        if (bytes > bytesMax) {
          throw SchemaLimitException.ofMemory(bytesMax);
        }
        open = parser.getParsingContext();
      }
    }
  }
}
