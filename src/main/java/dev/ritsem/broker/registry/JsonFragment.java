package dev.ritsem.broker.registry;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.fasterxml.jackson.databind.util.RawValue;
import dev.ritsem.wire.schema.UntrustedJson;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A JSON value of a client that the registry stores. It is kept as text, because a tree can take
 * fifty times as much memory.
 *
 * @param json without spaces and with sorted keys, so that equal values have equal texts
 */
public record JsonFragment(String json) {
  /** Characters of the metadata of a schema, of its rules, and of all fields of a config. */
  static final int LENGTH_MAX = 100_000;

  /** The objects around the characters, with an entry in a map. */
  private static final int OVERHEAD_BYTES = 200;

  private static final JsonMapper JSON =
      UntrustedJson.mapper().enable(JsonNodeFeature.WRITE_PROPERTIES_SORTED).build();

  /** A mapper that refuses texts whose trees would have more than so many tokens. */
  static JsonMapper mapper(long tokensMax) {
    return new JsonMapper(
        UntrustedJson.factory()
            .streamReadConstraints(StreamReadConstraints.builder().maxTokenCount(tokensMax).build())
            .build());
  }

  static JsonFragment of(JsonNode value) {
    try {
      // Records of other registries can have them.
      return new JsonFragment(LoneSurrogates.escaped(JSON.writeValueAsString(value)));
    } catch (JsonProcessingException e) {
      throw new IllegalStateException("cannot serialize a JSON tree", e);
    }
  }

  static JsonFragment ofText(String text) {
    return of(TextNode.valueOf(text));
  }

  /** A field of an object; null if it is missing. Clients write null for what is not given. */
  static @Nullable JsonFragment ofField(JsonNode object, String field) {
    return object.hasNonNull(field) ? of(object.get(field)) : null;
  }

  JsonNode tree() {
    try {
      return JSON.readTree(json);
    } catch (JsonProcessingException e) {
      throw new IllegalStateException("cannot parse the stored JSON", e);
    }
  }

  /** The scalar at a path of field names, found without a tree; empty if there is none. */
  String textAt(String... path) {
    try (JsonParser parser = JSON.createParser(json)) {
      parser.nextToken();
      for (String name : path) {
        if (!enter(parser, name)) {
          return "";
        }
      }
      return parser.getValueAsString("");
    } catch (IOException e) {
      throw new UncheckedIOException("cannot parse the stored JSON", e);
    }
  }

  private static boolean enter(JsonParser parser, String name) throws IOException {
    if (!parser.hasToken(JsonToken.START_OBJECT)) {
      return false;
    }
    while (parser.nextToken() == JsonToken.FIELD_NAME) {
      boolean isFound = parser.currentName().equals(name);
      parser.nextToken();
      if (isFound) {
        return true;
      }
      parser.skipChildren();
    }
    return false;
  }

  void putInto(ObjectNode object, String field) {
    object.putRawValue(field, new RawValue(json));
  }

  long sizeInBytes() {
    return OVERHEAD_BYTES + 2L * json.length();
  }

  static long sizeInBytes(Map<String, JsonFragment> fields) {
    return fields.entrySet().stream()
        .mapToLong(field -> 2L * field.getKey().length() + field.getValue().sizeInBytes())
        .sum();
  }
}
