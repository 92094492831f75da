package dev.ritsem.wire.schema;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.util.InternCache;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.ByteString;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.NullValue;
import com.google.protobuf.UnknownFieldSet;
import dev.ritsem.testing.RetainedHeap;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Values leave nothing behind in the libraries, where the memory budget does not see it. */
class LibraryCachesTest {
  private static final String ENUMS =
      "syntax = \"proto3\"; message M { enum E { A = 0; } repeated E e = 1; }";
  private static final String NUMBERS =
      IntStream.range(1, 5_000).mapToObj(Integer::toString).collect(Collectors.joining(","));
  private static final String VALUE = "{\"e\":[" + NUMBERS + "]}";

  /** A small part of what the entries for those numbers take. */
  private static final long GROWTH_BYTES_MAX = 20_000;

  @ParameterizedTest
  @ValueSource(strings = {"validate", "readable", "standard", "text", "tree", "invalid"})
  void aProtobufSchemaKeepsNoUnknownConstants(String use) throws Exception {
    byte[] bytes = SchemaType.PROTOBUF.parse(ENUMS, List.of()).bytesOf(VALUE);
    ParsedSchema schema = SchemaType.PROTOBUF.parse(ENUMS, List.of());
    long before = RetainedHeap.of(schema);

    StringWriter json = new StringWriter();
    try (JsonGenerator out = new JsonFactory(new ObjectMapper()).createGenerator(json)) {
      switch (use) {
        case "validate" -> assertThat(schema.problemOf(ByteBuffer.wrap(bytes))).isEmpty();
        case "readable" -> schema.writeJson(ByteBuffer.wrap(bytes), out);
        case "standard" -> schema.writeStandardJson(ByteBuffer.wrap(bytes), out);
        case "text" -> assertThat(schema.bytesOf(VALUE)).isEqualTo(bytes);
        case "tree" ->
            assertThat(schema.readJson(new ObjectMapper().readTree(VALUE)))
                .isEqualTo(ByteBuffer.wrap(bytes));
        default ->
            assertThatThrownBy(() -> schema.bytesOf("{\"e\":[" + NUMBERS + "],\"other\":1}"))
                .isInstanceOf(IOException.class);
      }
    }

    assertThat(json.toString()).isIn("", VALUE);
    assertThat(RetainedHeap.of(schema) - before).isLessThan(GROWTH_BYTES_MAX);
  }

  @Test
  void theStandardEnumsKeepNoUnknownConstantsOfOptions() throws Exception {
    String text =
        """
        syntax = "proto3";
        import "google/protobuf/descriptor.proto";
        import "google/protobuf/struct.proto";
        message M { repeated google.protobuf.NullValue e = 1; }
        extend google.protobuf.FileOptions { M m = 50000; }
        """;
    String serialized = SchemaType.PROTOBUF.parse(text, List.of()).text("serialized");
    byte[] value = SchemaType.PROTOBUF.parse(ENUMS, List.of()).bytesOf(VALUE);
    UnknownFieldSet.Field option =
        UnknownFieldSet.Field.newBuilder()
            .addLengthDelimited(ByteString.copyFrom(value).substring(1))
            .build();
    FileDescriptorProto.Builder file =
        FileDescriptorProto.parseFrom(Base64.getDecoder().decode(serialized)).toBuilder();
    file.getOptionsBuilder()
        .setUnknownFields(UnknownFieldSet.newBuilder().addField(50_000, option).build());
    String withOption = Base64.getEncoder().encodeToString(file.build().toByteArray());
    long before = RetainedHeap.of(NullValue.getDescriptor());

    assertThatThrownBy(() -> SchemaType.PROTOBUF.parse(withOption, List.of()))
        .hasMessageContaining("invalid option value");

    assertThat(RetainedHeap.of(NullValue.getDescriptor()) - before).isLessThan(GROWTH_BYTES_MAX);
  }

  @Test
  void theMemberNamesOfAnAvroValueAreNotKept() throws Exception {
    ParsedSchema schema = SchemaType.AVRO.parse("{\"type\":\"map\",\"values\":\"int\"}", List.of());
    String name = "k".repeat(50_000);

    assertThat(schema.bytesOf("{\"" + name + "\":1}")).isNotEmpty();
    assertThat(InternCache.instance.containsKey(name)).isFalse();
    assertThatThrownBy(() -> schema.bytesOf("{\"" + name + "\":true}")).hasMessageContaining("int");
    assertThat(InternCache.instance.containsKey(name)).isFalse();
  }
}
