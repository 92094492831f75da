package dev.ritsem.wire.schema;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Values and options for which protobuf-java builds more than their bytes show. */
class ProtobufBudgetTest {
  private static final String WIDE =
      """
      syntax = "proto3";
      import "google/protobuf/any.proto";
      message M { google.protobuf.Any any = 1; repeated W list = 2; map<int32, W> map = 3; E e = 4; }
      enum E { Z = 0; }
      message W { %s }
      """
          .formatted(
              IntStream.rangeClosed(1, 500)
                  .mapToObj(i -> "oneof o%s { int32 f%<s = %<s; }".formatted(i))
                  .collect(Collectors.joining()));

  private static final String REQUIRED =
      """
      import "google/protobuf/any.proto";
      import "google/protobuf/descriptor.proto";
      message M {
        optional google.protobuf.Any any = 1;
        repeated L list = 2;
        map<int32, L> map = 3;
        extensions 4;
      }
      message L { required E e = 1; }
      message Pair { required int32 a = 1; required int32 b = 2; required int32 c = 3; }
      enum E { Z = 0; }
      extend M { optional M x = 4; }
      extend google.protobuf.FileOptions { optional M o = 50000; optional Pair pair = 50001; }
      """;

  @ParameterizedTest
  @ValueSource(strings = {"a/M", "a/M/", "/M//"})
  void theContentOfAnAnyCountsIfThePrinterFindsItsType(String url) throws Exception {
    ByteString any = any(url, hex("1200".repeat(20_000)));

    assertThat(problemOf(WIDE, any)).contains("memory");
    assertThat(problemOf(WIDE, any("a/M", any))).contains("memory");
  }

  @Test
  void anAnyOfAnUnknownTypeIsValid() throws Exception {
    assertThat(problemOf(WIDE, any("a/Other", hex("ff")))).isEmpty();
    assertThat(problemOf(WIDE, any("M", hex("ff")))).isEmpty();
  }

  @Test
  void theLevelsOfAnAnyCount() throws Exception {
    ByteString value = ByteString.EMPTY;
    for (int i = 0; i < 60; i++) {
      value = any("a/M", value);
    }

    assertThat(problemOf(WIDE, value)).contains("levels");
  }

  @Test
  void theDefaultValuesOfMapEntriesCount() throws Exception {
    assertThat(problemOf(WIDE, hex("1a00".repeat(20_000)))).contains("memory");
  }

  /** No field, an unknown constant, and an entry without a value. */
  @ParameterizedTest
  @ValueSource(strings = {"1200", "12020801", "1a00"})
  void onlyOneMissingFieldIsNamed(String element) throws Exception {
    ByteString two = hex(element.repeat(2));

    for (ByteString value : List.of(two, any("a/M", two))) {
      assertThat(problemOf(REQUIRED, value)).matches(".*missing required fields.* [a-z.]+\\.e");
    }
  }

  @Test
  void onlyOneMissingFieldOfADescriptorIsNamed() throws Exception {
    byte[] file = Base64.getDecoder().decode(parse(REQUIRED).text("serialized"));
    ByteString options = field(8, field(50_000, field(4, hex("12001200"))));
    byte[] descriptor = ByteString.copyFrom(file).concat(options).toByteArray();

    assertThatThrownBy(() -> parse(Base64.getEncoder().encodeToString(descriptor)))
        .hasMessageEndingWith(" options.o.x.list.e");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void onlyOneMissingFieldOfAnOptionIsNamed(int times) {
    String text = REQUIRED + "option (o) = { list: [{}, {}] };".repeat(times);

    assertThatThrownBy(() -> parse(text).normalizedText()).hasMessageEndingWith(" o.list.e");
  }

  @Test
  void severalOptionsMaySetTheRequiredFieldsOfOne() throws Exception {
    String text = REQUIRED + "option (pair).a = 1; option (pair).b = 2; option (pair).c = 3;";

    assertThat(parse(text).normalizedText()).contains("{ a: 1, b: 2, c: 3 }");
  }

  @ParameterizedTest
  @ValueSource(strings = {"\u2028", "\u2029"})
  void charactersThatAnErrorWouldEscapeCount(String separator) {
    assertThatThrownBy(() -> parse(WIDE).bytesOf("{\"e\":\"" + separator.repeat(600_000) + "\"}"))
        .hasMessageContaining("memory");
  }

  @ParameterizedTest
  @ValueSource(strings = {"\"@type\":\"%s\"", "\"\\u0040type\":[[\"%s\"]]"})
  void theUrlThatTheParserSplitsCounts(String member) {
    String json = "{\"any\":{" + member.formatted("a/".repeat(500_000) + "M") + "}}";

    assertThatThrownBy(() -> parse(WIDE).bytesOf(json)).hasMessageContaining("memory");
  }

  private static ParsedSchema parse(String text) throws InvalidSchemaException {
    return SchemaType.PROTOBUF.parse(text, List.of());
  }

  private static String problemOf(String schema, ByteString message) throws Exception {
    return parse(schema).problemOf(ByteBuffer.wrap(hex("00").concat(message).toByteArray()));
  }

  private static ByteString any(String url, ByteString content) {
    return field(1, field(1, ByteString.copyFromUtf8(url)).concat(field(2, content)));
  }

  private static ByteString hex(String digits) {
    return ByteString.fromHex(digits);
  }

  private static ByteString field(int number, ByteString content) {
    return UnknownFieldSet.newBuilder()
        .addField(number, UnknownFieldSet.Field.newBuilder().addLengthDelimited(content).build())
        .build()
        .toByteString();
  }
}
