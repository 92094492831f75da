package dev.ritsem.wire.schema;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.RawValue;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntConsumer;
import java.util.function.UnaryOperator;

/** Reads and writes the JSON of schemas and values. Numbers keep all their digits. */
final class JsonText {
  /** Nested arrays and objects: each one takes some of the thread's stack. */
  static final int NESTED_MAX = 500;

  /** Tokens of a tree, each of which takes up to 100 bytes. No schema has more. */
  private static final int TOKENS_MAX = SchemaType.LENGTH_MAX;

  /** For texts that are checked without a tree. */
  private static final JsonFactory STREAMING =
      UntrustedJson.factory()
          .streamReadConstraints(
              StreamReadConstraints.builder().maxNestingDepth(NESTED_MAX).build())
          .build();

  private static final JsonMapper JSON = mapper(TOKENS_MAX);
  private static final JsonMapper VALUES = mapper(UntrustedJson.VALUE_TOKENS_MAX);

  private JsonText() {}

  private static JsonMapper mapper(long tokensMax) {
    return JsonMapper.builder(
            UntrustedJson.factory()
                .streamReadConstraints(
                    StreamReadConstraints.builder()
                        .maxNestingDepth(NESTED_MAX)
                        .maxTokenCount(tokensMax)
                        .build())
                .build())
        .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
        .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
        .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
        .build();
  }

  /** Like {@link #read}, for the value of a record. */
  static JsonNode readValue(String text) throws JsonProcessingException {
    ValueMemory.hold(ValueMemory.ofTree(text));
    return VALUES.readTree(text);
  }

  /**
   * Reads one JSON value.
   *
   * @throws JsonProcessingException if the text is something else; the message names no source
   */
  static JsonNode read(String text) throws JsonProcessingException {
    return JSON.readTree(text);
  }

  /**
   * Checks that a text is one JSON value, without keeping it.
   *
   * @throws IOException if it is something else
   */
  static void check(String text) throws IOException {
    try (JsonParser parser = STREAMING.createParser(text)) {
      if (parser.nextToken() == null) {
        throw new IOException("the value is empty");
      }
      parser.skipChildren();
      if (parser.nextToken() != null) {
        throw new IOException("unexpected content after the JSON value");
      }
    }
  }

  /** For reading a text without a tree. */
  static JsonParser parser(String text) throws IOException {
    return STREAMING.createParser(text);
  }

  /** The text without spaces. */
  static String write(JsonNode value) {
    return write(value, JSON.writer());
  }

  private static String write(JsonNode value, ObjectWriter writer) {
    try {
      return writer.writeValueAsString(value);
    } catch (JsonProcessingException e) {
      throw new UncheckedIOException("cannot serialize a JSON tree", e);
    }
  }

  /** The text of {@link #sorted(JsonNode)}, without a second tree. */
  static String writeSorted(JsonNode value) {
    return write(value, JSON.writer().with(JsonNodeFeature.WRITE_PROPERTIES_SORTED));
  }

  /** The same value with the keys of all objects in order. */
  static JsonNode sorted(JsonNode value) {
    return sorted(value, number -> number);
  }

  private static JsonNode sorted(JsonNode value, UnaryOperator<JsonNode> ofNumber) {
    if (value instanceof ArrayNode array) {
      ArrayNode sorted = JSON.createArrayNode();
      array.forEach(member -> sorted.add(sorted(member, ofNumber)));
      return sorted;
    }
    if (value instanceof ObjectNode object) {
      SortedMap<String, JsonNode> members = new TreeMap<>();
      object
          .properties()
          .forEach(member -> members.put(member.getKey(), sorted(member.getValue(), ofNumber)));
      return JSON.createObjectNode().setAll(members);
    }
    return value.isNumber() ? ofNumber.apply(value) : value;
  }

  /**
   * A text that is the same for equal values, as JSON Schema compares them: 1 equals 1.0.
   *
   * @param work gets the number of digits of each number, which the text may not show
   */
  static String key(JsonNode value, IntConsumer work) {
    return write(
        sorted(
            value,
            number -> {
              BigDecimal exact = number.decimalValue();
              work.accept(exact.precision());
              return JSON.getNodeFactory()
                  .rawValueNode(new RawValue(ShortestDecimal.of(exact).text()));
            }));
  }
}
