package dev.ritsem.wire.schema;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.limit.PeakMemory;
import dev.ritsem.wire.registryclient.ValueEncoder;
import java.io.IOException;
import java.io.Writer;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ValueMemoryTest {
  private static final int MANY = 30_000;

  private final MemoryBudget budget = new MemoryBudget(100 << 20);

  enum Operation {
    ENCODE,
    ENCODE_FOR_PEOPLE,
    VALIDATE,
    DECODE
  }

  /** The other operations read a value as a stream, and build nothing. */
  @ParameterizedTest
  @CsvSource({
    "AVRO, ENCODE",
    "AVRO, ENCODE_FOR_PEOPLE",
    "JSON, ENCODE",
    "JSON, ENCODE_FOR_PEOPLE",
    "JSON, VALIDATE",
    "PROTOBUF, ENCODE",
    "PROTOBUF, ENCODE_FOR_PEOPLE",
    "PROTOBUF, VALIDATE",
    "PROTOBUF, DECODE"
  })
  @Tag("pre-merge")
  void onlyALargeValueNeedsRoomInTheBudget(SchemaType type, Operation operation) throws Exception {
    ParsedSchema schema = schema(type);
    assertThat(charged(operation, schema, MANY)).isGreaterThan(PeakMemory.ORDINARY_BYTES_MAX);

    var _ = budget.transients().pin("eve", 2 * budget.limit());

    assertThat(charged(operation, schema, 100)).isZero();
    assertThatThrownBy(() -> charged(operation, schema, MANY))
        .isInstanceOf(PeakMemory.NoMemoryNow.class);
  }

  @Test
  void thePatternsThatAValueIsMatchedWithAreCharged() throws Exception {
    String patterns =
        IntStream.range(0, 30)
            .mapToObj(i -> "{\"pattern\": \"[ab]{1000}|%s|a\"}".formatted(i))
            .collect(Collectors.joining(","));
    ParsedSchema schema = SchemaType.JSON.parse("{\"allOf\": [" + patterns + "]}", List.of());

    try (PeakMemory memory = budget.newPeakMemory("eve")) {
      assertThat(memory.guarded(() -> schema.problemOf(UTF_8.encode("\"a\"")))).isEmpty();
      assertThat(budget.used()).isGreaterThan(PeakMemory.ORDINARY_BYTES_MAX);
    }
  }

  /** What an operation on a value with so many elements holds at its end. */
  private long charged(Operation operation, ParsedSchema schema, int elements) throws IOException {
    String json =
        "{\"all\":[%s]}".formatted(String.join(",", Collections.nCopies(elements, "{\"a\":1}")));
    ByteBuffer value = ByteBuffer.wrap(schema.bytesOf(json));
    long before = budget.used();
    try (PeakMemory memory = budget.newPeakMemory("eve")) {
      memory.guarded(() -> run(operation, schema, json, value));
      return budget.used() - before;
    }
  }

  private static Object run(Operation operation, ParsedSchema schema, String json, ByteBuffer value)
      throws IOException {
    return switch (operation) {
      case ENCODE -> schema.bytesOf(json);
      case ENCODE_FOR_PEOPLE -> new ValueEncoder(1, schema).encode(json);
      case VALIDATE -> assertThat(schema.problemOf(value)).isEqualTo("");
      case DECODE -> {
        schema.writeJson(
            value, UntrustedJson.mapper().build().createGenerator(Writer.nullWriter()));
        yield value;
      }
    };
  }

  private static ParsedSchema schema(SchemaType type) throws InvalidSchemaException {
    return type.parse(
        switch (type) {
          case AVRO ->
              """
              {"type": "record", "name": "M", "fields": [{"name": "all", "type": {"type": "array",
                "items": {"type": "map", "values": "int"}}}]}\
              """;
          case JSON -> "{\"type\": \"object\"}";
          case PROTOBUF ->
              "syntax = \"proto3\"; message M { repeated N all = 1; } message N { int32 a = 1; }";
        },
        List.of());
  }
}
