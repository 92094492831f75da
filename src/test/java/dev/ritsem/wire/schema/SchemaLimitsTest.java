package dev.ritsem.wire.schema;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import com.google.protobuf.ByteString;
import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.UnknownFieldSet;
import dev.ritsem.testing.CollidingNames;
import dev.ritsem.testing.ManualAttempts;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Texts that would take minutes, gigabytes or the whole stack without limits. Everybody who may
 * register a schema can send them.
 */
@Tag("pre-merge")
class SchemaLimitsTest {
  /** Half of what threads have by default. */
  private static final int STACK_BYTES = 512 * 1024;

  /** A hundred times what the slowest takes, for busy machines. */
  private static final long SECONDS_MAX = 60;

  private static final byte[] URL_OF_M = {'t', '/', 'M'};

  /** What is refused, with a part of the reason; an empty one for what is accepted. */
  static Stream<Arguments> texts() {
    return Stream.concat(Stream.concat(avro(), protobuf()), json());
  }

  private static Stream<Arguments> avro() {
    return Stream.of(
        avro("more than a record holds", "\"" + "a".repeat(1_000_000) + "\"", "1,000,002 char"),
        avro(
            "deep", nested("{\"type\":\"array\",\"items\":", "\"int\"", "}", 9_000), "depth (501)"),
        avro(
            "a chain of records",
            "[" + each(9_000, i -> record(i, ref(i - 1))) + "]",
            "150 levels"),
        avro(
            "names used too early",
            "[" + each(9_000, i -> record(i, ref(i + 1))) + "]",
            "R1 is undefined"),
        avro(
            "a name that is written in full at each use",
            "{\"type\":\"record\",\"name\":\"map\",\"namespace\":\"%s\",\"fields\":[%s]}"
                .formatted(
                    "n".repeat(900),
                    each(9_000, i -> "{\"name\":\"f" + i + "\",\"type\":\"map\"}")),
            "fully qualified names"),
        avro("a record that uses itself often", usingItself("n", 40_000), "fully qualified names"),
        avro(
            "the same with a long name",
            usingItself("n".repeat(990), 9_000),
            "fully qualified names"),
        avro(
            "aliases with equal hashes",
            "{\"type\":\"fixed\",\"size\":1,\"name\":\"n.F\",\"aliases\":[%s]}"
                .formatted(each(300, i -> (i % 2 == 0 ? "\"n." : "\"") + colliding(i) + '"')),
            "same hash"),
        avro("many records", "[" + each(9_000, i -> record(i, "\"int\"")) + "]", "too many types"),
        avro(
            "a long namespace",
            "{\"type\":\"fixed\",\"size\":1,\"name\":\"%s.F\"}".formatted("a".repeat(2_000)),
            "1,000 characters"),
        avro(
            "many aliases in a long namespace",
            "{\"type\":\"fixed\",\"size\":1,\"name\":\"%s.F\",\"aliases\":[%s]}"
                .formatted("a".repeat(900), each(20_000, i -> "\"a" + i + '"')),
            "fully qualified names"),
        avro(
            "many aliases in a namespace that is inherited because their own is no text",
            record(
                    0,
                    "{\"type\":\"fixed\",\"size\":1,\"name\":\"F\",\"namespace\":0,\"aliases\":[%s]}"
                        .formatted(each(20_000, i -> "\"a" + i + '"')))
                .replace("R0", "a".repeat(900) + ".R0"),
            "fully qualified names"),
        avro(
            "a definition in the fields of an enum, which Avro ignores",
            "[{\"type\":\"enum\",\"name\":\"E\",\"symbols\":[],\"fields\":[{\"type\":%s}]},%s,%s]"
                .formatted(record(1, ref(-1)), record(0, ref(1)), record(1, ref(-1))),
            "R1 is undefined"),
        avro("a chain through names that records share", namesakes("R0"), "150 levels"),
        avro("the same with a leading dot", namesakes(".R0"), "150 levels"),
        avro("each twice in the next", "[" + each(60, i -> record(i, twice(i))) + "]", ""),
        avro(
            "a large enum",
            "{\"type\":\"enum\",\"name\":\"E\",\"symbols\":[%s]}"
                .formatted(each(90_000, i -> "\"a" + i + '"')),
            ""));
  }

  private static String usingItself(String namespace, int times) {
    return "{'type':'record','name':'%s.R','fields':[{'name':'f','type':[%s]}]}"
        .replace('\'', '"')
        .formatted(namespace, each(times, i -> "\"R\""));
  }

  private static String colliding(int number) {
    return CollidingNames.of(number, 32);
  }

  private static Stream<Arguments> protobuf() {
    return Stream.of(
        protobuf(
            "messages with equal hashes",
            lines(300, i -> "message " + colliding(i) + " {}"),
            "same hash"),
        protobuf(
            "services with equal hashes",
            lines(300, i -> "service " + colliding(i) + " {}"),
            "same hash"),
        protobuf(
            "options for many ranges",
            "message M { extensions %s [(x) = \"%s\"]; }"
                .formatted(each(10_000, i -> "" + (i + 1)), "a".repeat(100_000)),
            "options are too long"),
        protobuf(
            "a descriptor with many maps of one type",
            descriptorWithMaps(),
            "fully qualified names"),
        protobuf(
            "a descriptor with a packed option",
            descriptorWithPackedOption(),
            "the value would take more than"),
        protobuf(
            "many indented lines",
            nested("message A {", "reserved 1;".repeat(30_000), "}", 100),
            "4,000,000 characters when formatted"),
        protobuf("many extension ranges", manyRanges("message M { extensions"), "too many ranges"),
        protobuf("many reserved numbers", manyRanges("message M { reserved"), "too many ranges"),
        protobuf(
            "many reserved constants", manyRanges("enum E { A = 0; reserved"), "too many ranges"),
        protobuf(
            "a long option name",
            "option (x)%s = 1;".formatted(".o".repeat(20_000)),
            "nesting levels"),
        protobuf(
            "a long oneof",
            "message M { oneof %s { int32 a = 1; } }".formatted("o".repeat(2_000)),
            "1,000 characters"),
        protobuf(
            "a long constant",
            "enum E { %s = 0; }".formatted("A".repeat(2_000)),
            "1,000 characters"),
        protobuf("deep messages", nested("message A {", "", "}", 50_000), "100 nesting levels"),
        protobuf(
            "deep behind comments",
            nested("message A { /*}*/ //}\n", "", "}", 5_000),
            "100 nesting levels"),
        protobuf(
            "deep options",
            "option (a) = " + nested("{a:", "1", "}", 50_000) + ";",
            "100 nesting levels"),
        protobuf(
            "deep lists",
            "option (a) = " + nested("[", "1", "]", 50_000) + ";",
            "100 nesting levels"),
        protobuf(
            "a long package",
            "package %s; message A {}".formatted("a".repeat(2_000)),
            "1,000 characters"),
        protobuf(
            "a long package without types",
            "package %sa;".formatted("a.".repeat(1_000)),
            "1,000 characters"),
        protobuf(
            "a long name of a service",
            "message A {} service %s { rpc a(A) returns (A); }".formatted("S".repeat(2_000)),
            "1,000 characters"),
        protobuf(
            "many fields in a long package",
            "package %s; message A { %s }"
                .formatted(
                    "a".repeat(900), lines(15_000, i -> "optional A a" + i + "=" + (i + 1) + ";")),
            "fully qualified names"),
        protobuf(
            "many errors that repeat a long name",
            "message A { optional A %s = 1; %s }"
                .formatted("a".repeat(1_000), "reserved 1;".repeat(9_000)),
            "is reserved"),
        protobuf(
            "an error for each field and range",
            "message A { %s %s }"
                .formatted(
                    lines(3_000, i -> "optional A a" + i + "=" + (i + 1) + ";"),
                    "reserved 1 to max;".repeat(3_000)),
            "is reserved"),
        protobuf("many messages", lines(50_000, i -> "message A" + i + "{}"), "10,000 blocks"),
        protobuf(
            "a large enum",
            "enum E {" + lines(50_000, i -> "A" + i + "=" + i + ";") + "}",
            "5,000"),
        protobuf(
            "many reserved names",
            "message A { reserved %s; %s }"
                .formatted(
                    each(20_000, i -> "\"b" + i + '"'),
                    lines(9_000, i -> "optional int32 a" + i + "=" + (i + 1) + ";")),
            "reserved"),
        protobuf(
            "long names", "message A { optional a" + ".b".repeat(300_000) + " x = 1; }", "resolve"),
        protobuf("no descriptor", "////".repeat(200_000), "not valid Protobuf"));
  }

  private static String detour(String keyword) {
    return "{\"$id\":\"http://h/x\",\"not\":{\"%s\":\"%s\"}}"
        .formatted(keyword, "a/".repeat(2_000) + "../".repeat(2_000) + "x");
  }

  /** A reference takes long if its base has many dot segments. */
  @Test
  void eachReferenceIsACheckpoint() throws Exception {
    ManualAttempts attempts = new ManualAttempts();
    String text = "{\"allOf\":[" + each(30, i -> "{\"$ref\":\"#\"}") + "]}";
    var parsed =
        attempts
            .threads
            .of("eve")
            .attempt(() -> refused(() -> SchemaType.JSON.parse(text, List.of()).canonicalText()));

    attempts.runQuick();
    assertThat(parsed).as("30 schemas and 30 references exceed 50 checkpoints").isNotDone();
    attempts.runAll();
    assertThat(parsed).isCompletedWithValue(text);
  }

  private static Stream<Arguments> json() {
    return Stream.of(
        json("deep", nested("{\"not\":", "{}", "}", 90_000), "depth (501)"),
        json(
            "a long base",
            "{\"$id\":\"http://h/%s/\"}".formatted("a".repeat(2_000)),
            "1,000 characters"),
        json("an ID that is short only once it is resolved", detour("$id"), "1,000 characters"),
        json("such a reference", detour("$ref"), "not valid JSON Schema: $ref a/a/"),
        json(
            "only brackets",
            "{\"a\":[" + each(1_200, i -> nested("[", "", "]", 400)) + "]}",
            "memory"),
        json("a chain of references", refs(20_000, "{\"$ref\":\"#/d/a%d\"}"), ""),
        json("a chain of arrays", refs(10_000, "{\"items\":{\"$ref\":\"#/d/a%d\"}}"), ""),
        json(
            "each twice in the one before",
            refs(90, "{\"allOf\":[{\"$ref\":\"#/d/a%1$d\"},{\"$ref\":\"#/d/a%1$d\"}]}"),
            ""),
        json("many values", "{\"enum\":[" + each(90_000, i -> "\"a" + i + '"') + "]}", ""),
        json(
            "large exponents",
            "{\"multipleOf\":1e-999999999,\"enum\":[1e999999999],\"maximum\":1e999999999}",
            ""),
        json(
            "expensive patterns",
            "{\"patternProperties\":{\"((a{100}){100}){100}\":true,\"(a+)+$\":true},"
                + "\"properties\":{\""
                + "a".repeat(40_000)
                + "b\":true}}",
            ""));
  }

  @ParameterizedTest(name = "{0}: {1}")
  @MethodSource("texts")
  void isReadAndComparedInLittleTimeOrRefused(
      SchemaType type, String name, String text, String reason) throws Exception {
    assertThat(
            withSmallStack(() -> {
              ParsedSchema schema = type.parse(text, List.of());
              assertThat(schema.normalizedText()).isNotEmpty();
              assertThat(schema.text("serialized") + schema.text("resolved")).isNotEmpty();
              assertThat(schema.problemsReading(type.parse(text, List.of()))).isEmpty();
              return "";
            }))
        .contains(reason);
  }

  /** Pairs that would take minutes or the whole stack to compare. They count as incompatible. */
  static Stream<Arguments> pairs() {
    return Stream.of(
        json(
            "each alternative with each",
            "{\"anyOf\":[" + each(2_000, i -> "{\"maxLength\":%d}".formatted(i)) + "]}",
            "{\"anyOf\":[" + each(2_000, i -> "{\"minLength\":%d}".formatted(i + 1)) + "]}"),
        json("each pattern with each", patterns("a"), patterns("b")),
        json(
            "deep alternatives",
            nested("{\"anyOf\":[", "{\"type\":\"integer\"}", "]}", 240),
            nested("{\"anyOf\":[", "{\"type\":\"number\"}", "]}", 240)),
        json(
            "deep properties",
            nested("{\"properties\":{\"a\":", "{\"type\":\"integer\"}", "}}", 240),
            nested("{\"properties\":{\"a\":", "{\"type\":\"string\"}", "}}", 240)),
        avro("cycles of different lengths", cycle(43), cycle(47)));
  }

  private static String descriptorWithMaps() {
    DescriptorProto.Builder message = DescriptorProto.newBuilder().setName("M");
    DescriptorProto.Builder entry = message.addNestedTypeBuilder().setName("E");
    entry.getOptionsBuilder().setMapEntry(true);
    entry.addFieldBuilder().setName("key").setNumber(1).setTypeName("K");
    entry.addFieldBuilder().setName("value").setNumber(2).setTypeName("V".repeat(200_000));
    for (int i = 1; i <= 5_000; i++) {
      message.addFieldBuilder().setName("f" + i).setNumber(i).setTypeName("E");
    }
    return base64(FileDescriptorProto.newBuilder().addMessageType(message));
  }

  private static String manyRanges(String begin) {
    return "%s %s; }".formatted(begin, each(150_000, i -> "1"));
  }

  private static String descriptorWithPackedOption() {
    FileDescriptorProto.Builder file =
        FileDescriptorProto.newBuilder().addDependency("google/protobuf/descriptor.proto");
    file.addExtensionBuilder()
        .setExtendee(".google.protobuf.MessageOptions")
        .setLabel(FieldDescriptorProto.Label.LABEL_REPEATED)
        .setType(FieldDescriptorProto.Type.TYPE_INT32)
        .setName("a")
        .setNumber(1000);
    UnknownFieldSet.Field zeros =
        UnknownFieldSet.Field.newBuilder()
            .addLengthDelimited(ByteString.copyFrom(new byte[200_000]))
            .build();
    file.addMessageTypeBuilder()
        .setName("M")
        .getOptionsBuilder()
        .setUnknownFields(UnknownFieldSet.newBuilder().addField(1000, zeros).build());
    return base64(file);
  }

  @Test
  void sourcePositionsInADescriptorDoNotCountAsOptions() throws Exception {
    FileDescriptorProto.Builder file = FileDescriptorProto.newBuilder();
    file.addMessageTypeBuilder().setName("M").getOptionsBuilder().setDeprecated(true);
    file.getSourceCodeInfoBuilder()
        .addLocationBuilder()
        .addAllPath(Collections.nCopies(200_000, 0));

    assertThat(SchemaType.PROTOBUF.parse(base64(file), List.of()).canonicalText())
        .contains("message M");
  }

  private static String base64(FileDescriptorProto.Builder file) {
    return Base64.getEncoder().encodeToString(file.build().toByteArray());
  }

  @Test
  void missingRequiredFieldsAreNotAllNamed() throws Exception {
    ParsedSchema schema =
        SchemaType.PROTOBUF.parse(
            "message A { repeated B b = 1; } message B { %s }"
                .formatted(
                    each(2_000, i -> "required int32 f%s = %<s".formatted(i + 1)).replace(',', ';')
                        + ";"),
            List.of());
    ByteBuffer value = ByteBuffer.allocate(1 + 2 * 1_000).put((byte) 0);
    while (value.hasRemaining()) {
      value.put((byte) 0x0A).put((byte) 0);
    }

    assertThat(schema.problemOf(value.flip())).endsWith("missing required fields, such as b.f1");
  }

  /** Inside of n.R0, Avro takes "R0" for the type without a namespace. */
  private static String namesakes(String first) {
    String array = "{\"type\":\"array\",\"items\":";
    return "[%s,%s]"
        .formatted(
            record(0, nested(array, ref(-1), "}", 100)).replace("R0", first),
            record(1, nested(array, ref(0), "}", 100)).replace("R1", "n.R0"));
  }

  /** Each is a message that occurs many times, and what its first occurrence has. */
  static Stream<Arguments> merges() {
    byte[] unknown = repeated(new byte[] {0x78, 0}, 2_000);
    byte[] none = {};
    return Stream.of(
        arguments("unknown fields", field(1, unknown), field(1, none)),
        arguments(
            "unknown constants", field(1, repeated(new byte[] {0x10, 9}, 2_000)), field(1, none)),
        arguments("a level deeper", field(1, field(1, unknown)), field(1, field(1, none))),
        arguments("in a oneof", field(3, unknown), field(3, none)));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("merges")
  void theCopiesOfMergedMessagesCount(String name, byte[] first, byte[] further) throws Exception {
    byte[] often = concat(first, repeated(further, 2_000));

    assertThat(problemOfM(concat(first, repeated(further, 3)))).isEmpty();
    assertThat(problemOfM(often)).contains("would take more than");
    assertThat(problemOfM(field(4, concat(field(1, URL_OF_M), field(2, often)))))
        .contains("would take more than");
  }

  @Test
  void theContentOfAnAnyCountsIfItsTypeIsInAnotherOccurrence() throws Exception {
    byte[] content = repeated(field(5, new byte[0]), 200_000);

    assertThat(problemOfM(concat(field(4, field(1, URL_OF_M)), field(4, field(2, content)))))
        .contains("would take more than");
  }

  @Test
  void theElementsOfAListAreNotMerged() throws Exception {
    assertThat(problemOfM(repeated(field(5, new byte[] {0x78, 0}), 5_000))).isEmpty();
  }

  private static String problemOfM(byte[] message) throws InvalidSchemaException {
    String text =
        """
        import "google/protobuf/any.proto";
        message M {
          optional M m = 1;
          optional E e = 2;
          oneof o { M one = 3; }
          optional google.protobuf.Any any = 4;
          repeated M list = 5;
          repeated int32 numbers = 6;
        }
        enum E { A = 0; }
        """;
    return SchemaType.PROTOBUF
        .parse(text, List.of())
        .problemOf(ByteBuffer.wrap(concat(new byte[1], message)));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void textsThatThePrinterEscapesAtOnceAreLimited(int anyOrMask) throws InvalidSchemaException {
    byte[] message = field(anyOrMask, field(1, new byte[1_000_000]));

    assertThat(withWellKnownTypes().problemOf(ByteBuffer.wrap(concat(new byte[1], message))))
        .contains("memory");
  }

  @Test
  void escapedCommasOfAFieldMaskCount() {
    assertThatIOException()
        .isThrownBy(() ->
            withWellKnownTypes().bytesOf("{\"mask\":\"%s\"}".formatted("a\\u002c".repeat(200_000))))
        .withMessageContaining("memory");
  }

  @Test
  void anErrorQuotesLittleOfAValue() {
    assertThatIOException()
        .isThrownBy(
            () -> withWellKnownTypes().bytesOf("{\"any\":\"%s\"}".formatted("x".repeat(9_000))))
        .satisfies(error -> assertThat(error.getMessage()).hasSizeLessThan(1_000));
  }

  private static ParsedSchema withWellKnownTypes() throws InvalidSchemaException {
    return SchemaType.PROTOBUF.parse(
        """
        syntax = "proto3";
        import "google/protobuf/any.proto";
        import "google/protobuf/field_mask.proto";
        message M {
          google.protobuf.Any any = 1;
          google.protobuf.FieldMask mask = 2;
        }
        """,
        List.of());
  }

  private static byte[] field(int number, byte[] content) {
    return UnknownFieldSet.newBuilder()
        .addField(
            number,
            UnknownFieldSet.Field.newBuilder()
                .addLengthDelimited(ByteString.copyFrom(content))
                .build())
        .build()
        .toByteArray();
  }

  private static byte[] repeated(byte[] part, int times) {
    return ByteString.copyFrom(Collections.nCopies(times, ByteString.copyFrom(part))).toByteArray();
  }

  private static byte[] concat(byte[] first, byte[] second) {
    return ByteBuffer.allocate(first.length + second.length).put(first).put(second).array();
  }

  private static String patterns(String letter) {
    return "{\"patternProperties\":{%s}}"
        .formatted(each(20_000, i -> "\"%s%d\":{\"type\":\"string\"}".formatted(letter, i)));
  }

  /** Records that contain each other in a circle, all with one name in different namespaces. */
  private static String cycle(int length) {
    StringBuilder text = new StringBuilder("\"n0.R\"");
    for (int i = length - 1; i >= 0; i--) {
      text.insert(
          0,
          "{\"type\":\"record\",\"name\":\"n%d.R\",\"fields\":[{\"name\":\"a\",\"type\":"
              .formatted(i));
      text.append("}]}");
    }
    return text.toString();
  }

  @ParameterizedTest(name = "{0}: {1}")
  @MethodSource("pairs")
  void comparisonsGiveUp(SchemaType type, String name, String before, String now) throws Exception {
    // The second time, the compiler may have made the frames of the stack larger.
    for (int i = 0; i < 2; i++) {
      assertThat(
              withSmallStack(() ->
                  type.parse(now, List.of())
                      .problemsReading(type.parse(before, List.of()))
                      .toString()))
          .contains("too complex to compare");
    }
  }

  /** Only a topic with records that no registry has written can have such references. */
  static Stream<Arguments> circles() {
    return Stream.of(
        arguments(
            SchemaType.AVRO,
            record(0, ref(1)),
            List.of(new ReferencedSchema("R1", record(1, ref(0)))),
            "R0 is undefined"),
        arguments(
            SchemaType.PROTOBUF,
            "import \"b.proto\"; message A { optional B b = 1; }",
            List.of(
                new ReferencedSchema(
                    "b.proto",
                    "import \"c.proto\"; import \"b.proto\"; message B { optional C c = 1; }"),
                new ReferencedSchema(
                    "c.proto", "import public \"b.proto\"; message C { optional B b = 1; }")),
            ""),
        arguments(
            SchemaType.JSON,
            "{\"$ref\":\"b\"}",
            List.of(
                new ReferencedSchema("b", "{\"$ref\":\"c\"}"),
                new ReferencedSchema("c", "{\"$ref\":\"b\"}")),
            "is circular"),
        arguments(
            SchemaType.JSON,
            "{\"items\":{\"$ref\":\"b\"}}",
            List.of(
                new ReferencedSchema("b", "{\"items\":{\"$ref\":\"c\"}}"),
                new ReferencedSchema("c", "{\"items\":{\"$ref\":\"b\"}}")),
            ""));
  }

  @ParameterizedTest
  @MethodSource("circles")
  void referencesInCirclesEnd(
      SchemaType type, String text, List<ReferencedSchema> references, String reason)
      throws Exception {
    assertThat(
            withSmallStack(() -> {
              ParsedSchema schema = type.parse(text, references);
              assertThat(schema.normalizedText()).isNotEmpty();
              assertThat(schema.text("serialized") + schema.text("resolved")).isNotEmpty();
              assertThat(schema.problemsReading(type.parse(text, references))).isEmpty();
              return "";
            }))
        .contains(reason);
  }

  /** Values that are deeper than any application writes. */
  static Stream<Arguments> values() {
    return Stream.of(
        arguments(
            SchemaType.AVRO,
            "{\"type\":\"record\",\"name\":\"R\",\"fields\":[{\"name\":\"a\",\"type\":[\"null\",\"R\"]}]}",
            new byte[] {2},
            1_000_000),
        arguments(
            SchemaType.PROTOBUF,
            "message A { optional A a = 1; }",
            // The beginning of a group, which the schema does not know.
            new byte[] {0x1b},
            1_000_000),
        arguments(SchemaType.JSON, "{\"items\":{\"$ref\":\"#\"}}", new byte[] {'['}, 1_000_000),
        arguments(SchemaType.JSON, "{\"pattern\":\"(a+)+$\"}", new byte[] {'a'}, 100_000));
  }

  @ParameterizedTest
  @MethodSource("values")
  void deepValuesAreRefused(SchemaType type, String text, byte[] part, int times) throws Exception {
    boolean isText = type == SchemaType.JSON && part[0] == 'a';
    ByteBuffer value = ByteBuffer.allocate(times * part.length + 2);
    value.put((byte) (isText ? '"' : type == SchemaType.PROTOBUF ? 0 : part[0]));
    for (int i = 0; i < times; i++) {
      value.put(part);
    }
    value.put((byte) (isText ? '"' : part[0])).flip();

    String problem = withSmallStack(() -> type.parse(text, List.of()).problemOf(value));

    assertThat(problem.isEmpty()).isEqualTo(isText);
  }

  @Test
  void referencesAreLimitedTogether() {
    List<ReferencedSchema> large =
        Collections.nCopies(5, new ReferencedSchema("a", " ".repeat(900_000) + "\"int\""));
    List<ReferencedSchema> many = Collections.nCopies(201, new ReferencedSchema("a", "\"int\""));

    for (List<ReferencedSchema> references : List.of(large, many)) {
      assertThat(refused(() -> SchemaType.AVRO.parse("\"int\"", references).canonicalText()))
          .contains("The limits are 1,000,000, 4,000,000 and 200");
    }
  }

  /** Work that reads schemas. */
  private interface Reading {
    String run() throws InvalidSchemaException;
  }

  private static String refused(Reading reading) {
    try {
      return reading.run();
    } catch (InvalidSchemaException e) {
      return String.valueOf(e.getMessage());
    }
  }

  /** What the reading gives, or why a schema was refused. Anything else fails. */
  private static String withSmallStack(Reading reading) throws Exception {
    CompletableFuture<String> result = new CompletableFuture<>();
    Thread thread =
        new Thread(null, () -> result.complete(refused(reading)), "small stack", STACK_BYTES);
    thread.setUncaughtExceptionHandler((failed, error) -> result.completeExceptionally(error));
    thread.setDaemon(true);
    thread.start();
    return result.get(SECONDS_MAX, TimeUnit.SECONDS);
  }

  private static Arguments avro(String name, String text, String reason) {
    return arguments(SchemaType.AVRO, name, text, reason);
  }

  private static Arguments protobuf(String name, String text, String reason) {
    return arguments(SchemaType.PROTOBUF, name, text, reason);
  }

  private static Arguments json(String name, String text, String reason) {
    return arguments(SchemaType.JSON, name, text, reason);
  }

  private static String nested(String begin, String inner, String end, int levels) {
    return begin.repeat(levels) + inner + end.repeat(levels);
  }

  private static String each(int count, IntFunction<String> part) {
    return IntStream.range(0, count).mapToObj(part).collect(Collectors.joining(","));
  }

  private static String lines(int count, IntFunction<String> part) {
    return IntStream.range(0, count).mapToObj(part).collect(Collectors.joining("\n"));
  }

  private static String record(int number, String type) {
    return "{\"type\":\"record\",\"name\":\"R%d\",\"fields\":[{\"name\":\"a\",\"type\":%s}]}"
        .formatted(number, type);
  }

  private static String ref(int number) {
    return number < 0 ? "\"int\"" : "\"R" + number + '"';
  }

  private static String twice(int number) {
    return ref(number - 1) + "},{\"name\":\"b\",\"type\":" + ref(number - 1);
  }

  /** Schemas of which each names the next. */
  private static String refs(int count, String schema) {
    return "{\"$ref\":\"#/d/a0\",\"d\":{%s,\"a%d\":{\"type\":\"string\"}}}"
        .formatted(each(count, i -> "\"a" + i + "\":" + schema.formatted(i + 1)), count);
  }
}
