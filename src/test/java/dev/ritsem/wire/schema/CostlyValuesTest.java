package dev.ritsem.wire.schema;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.ritsem.broker.log.Allocations;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Small values and schemas for which a library would take much time or memory. */
class CostlyValuesTest {
  private static final long TREE_BYTES = AvroStandardInput.BYTES_MAX;

  private static ParsedSchema parse(SchemaType type, String text) throws InvalidSchemaException {
    return type.parse(text.replace('\'', '"'), List.of());
  }

  private static String each(long count, String separator, IntFunction<String> text) {
    return IntStream.range(0, (int) count).mapToObj(text).collect(Collectors.joining(separator));
  }

  @Test
  @Timeout(value = 20, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void checkingAValueDoesNotReadItsNames() throws Exception {
    ParsedSchema schema =
        parse(
            SchemaType.AVRO,
            "{'type':'array','items':{'type':'record','name':'R','fields':[{'name':'%s','type':'null'}]}}"
                .formatted("a".repeat(900_000)));

    // 393,216 records.
    assertThat(schema.problemOf(ByteBuffer.wrap(HexFormat.of().parseHex("80803000")))).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "message M { %s f = 1; }",
        "message M {} service S { rpc r(%s) returns (M); }",
        "message M { oneof o { %s f = 1; } }"
      })
  void aMapOfMapsIsNotLinked(String file) {
    String type = "map<string, /* > */ map<string, int32>>";

    assertThatThrownBy(
            () -> parse(SchemaType.PROTOBUF, "syntax = 'proto3';" + file.formatted(type)))
        .hasMessageContaining("a map cannot contain a map");
  }

  @Test
  void theFieldsOfRejectedBranchesCount() throws Exception {
    ParsedSchema schema =
        parse(
            SchemaType.AVRO,
            "{'type':'array','items':[{'type':'record','name':'R','fields':[%s,{'name':'last','type':'int'}]},{'type':'map','values':'int'}]}"
                .formatted(each(2_000, ",", "{'name':'f%s','type':'int','default':0}"::formatted)));
    ArrayNode value = JsonNodeFactory.instance.arrayNode();
    IntStream.range(0, 3_000).forEach(i -> value.addObject());
    assertThat(schema.readJson(value).hasRemaining()).isTrue();

    IntStream.range(0, 3_000).forEach(i -> value.addObject());
    assertThatThrownBy(() -> schema.readJson(value)).hasMessageContaining("10,000,000 checks");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'type':'enum','name':'E','symbols':['A'],'aliases':['%s']}",
        "{'type':'enum','name':'E','symbols':['%s']}"
      })
  @Timeout(value = 20, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  @Tag("pre-merge")
  void aComparisonCountsTheLengthOfNames(String type) throws Exception {
    ParsedSchema reader = usedOften(type.formatted("a".repeat(700_000)), "reader");
    ParsedSchema writer = usedOften(type.formatted("a".repeat(700_000)), "writer");

    assertThat(reader.problemsReading(writer)).singleElement().asString().contains("too complex");
  }

  /** Each record of the union is tried for each other one, and fails at its last field. */
  private static ParsedSchema usedOften(String type, String lastField)
      throws InvalidSchemaException {
    String fields = each(60, ",", "{'name':'f%s','type':'E'}"::formatted);
    String records =
        each(
            60,
            ",",
            i ->
                "{'type':'record','name':'n%s.R','fields':[%s,{'name':'%s','type':'int'}]}"
                    .formatted(i, fields, lastField));
    return parse(
        SchemaType.AVRO,
        "{'type':'record','name':'T','fields':[{'name':'e','type':%s},{'name':'u','type':[%s]}]}"
            .formatted(type, records));
  }

  @Test
  void aDefaultThatContainsItsRecordInsideArraysEnds() throws Exception {
    ParsedSchema schema =
        parse(
            SchemaType.AVRO,
            "{'type':'record','name':'R','fields':[{'name':'f','type':%s,'default':%s}]}"
                .formatted(
                    "{'type':'array','items':".repeat(140) + "'R'" + "}".repeat(140),
                    "[".repeat(140) + "{}" + "]".repeat(140)));

    assertThatThrownBy(() -> schema.readJson(JsonNodeFactory.instance.objectNode()))
        .hasMessageContaining("levels deep");
  }

  /** Jackson makes an object for each step of a pointer. */
  @Test
  void aPointerWithMoreStepsThanASchemaHasLevelsIsNotRead() throws Exception {
    String text = "{'$ref':'#%s'}".formatted("/".repeat(900_000));

    assertThat(
            Allocations.bytesOf(() ->
                assertThatThrownBy(() -> parse(SchemaType.JSON, text))
                    .hasMessageContaining("$ref")))
        .isLessThan(25_000_000);
  }

  /** Avro joins the names of all branches for it, each time. */
  @Test
  void anExampleDoesNotAskForTheNameOfAUnion() throws Exception {
    String branches =
        each(
            1_000,
            ",",
            i -> "{'type':'fixed','size':1,'name':'%s%s'}".formatted("n".repeat(250), i));
    String first =
        "{'type':'record','name':'S','fields':[{'name':'a','type':{'type':'array','items':[%s]}}]}"
            .formatted(branches);
    ParsedSchema schema =
        parse(
            SchemaType.AVRO,
            "{'type':'record','name':'R','fields':[%s]}"
                .formatted(
                    each(
                        400,
                        ",",
                        i -> "{'name':'f%s','type':%s}".formatted(i, i == 0 ? first : "'S'"))));

    assertThat(Allocations.bytesOf(schema::example)).isLessThan(10_000_000);
  }

  @Test
  void theProblemOfAValueIsShort() throws Exception {
    ParsedSchema schema =
        parse(
            SchemaType.PROTOBUF,
            "message M { repeated N n = 1; } message N { required int32 %s = 1; }"
                .formatted("a".repeat(900)));

    assertThat(
            schema.problemOf(ByteBuffer.wrap(HexFormat.of().parseHex("00" + "0a00".repeat(100)))))
        .contains("missing required fields")
        .hasSizeLessThan(400);
  }

  @Test
  @Tag("pre-merge")
  void shortOptionsOfManyRangesAreRefused() {
    String text =
        "message M { extensions %s [%s]; }"
            .formatted(each(300, ",", i -> "" + (i + 1)), each(300, ",", i -> "a=1"));

    assertThatThrownBy(() -> parse(SchemaType.PROTOBUF, text))
        .hasMessageContaining("options are too long");
  }

  /** Fields with the same options, in a long package. */
  private static String withOptions(int fields, String options) {
    return """
    package %s;
    import 'google/protobuf/descriptor.proto';
    message M { optional int32 v = 1; repeated int32 r = 2; extensions 3 to max; }
    extend M { optional M a = 3; }
    extend google.protobuf.FieldOptions { optional M m = 50000; }
    message N { %s }
    """
        .formatted(
            "p".repeat(990),
            each(fields, "", i -> "optional int32 f%s = %s [%s];".formatted(i, i + 1, options)));
  }

  @ParameterizedTest
  @ValueSource(strings = {"(m)%s.v = 1", "(m%s.v) = 1", "m%s.v = 1"})
  void thePartsOfOptionNamesCount(String option) {
    String text = withOptions(200, option.formatted(".a".repeat(90)));

    assertThatThrownBy(() -> parse(SchemaType.PROTOBUF, text))
        .hasMessageContaining("options have too many parts");
  }

  @Test
  void theNameOfAnOptionIsLimited() {
    String text = withOptions(1, "m%s.v = 1".formatted(".a".repeat(500)));

    assertThatThrownBy(() -> parse(SchemaType.PROTOBUF, text))
        .hasMessageContaining("longer than 1,000 characters");
  }

  @Test
  void theKeysInOptionsCount() {
    String text = withOptions(105, "(m) = " + "{a:".repeat(90) + "{v:1}" + "}".repeat(90));

    assertThatThrownBy(() -> parse(SchemaType.PROTOBUF, text))
        .hasMessageContaining("options have too many parts");
  }

  @Test
  void thePartsOfAllOptionsAreLimitedBeforeParsing() {
    String text = "option (x)%s = 1;".formatted(".a".repeat(400)).repeat(1_000);

    assertThatThrownBy(() -> ProtobufOutline.check(text))
        .hasMessageContaining("options have too many parts");
  }

  @Test
  void optionsTimesExtensionsAreLimited() {
    String extensions = each(1_000, "", i -> "optional M e%s = %s;".formatted(i, i + 4));
    String text = withOptions(600, "(m).a.v = 1") + "extend M { %s }".formatted(extensions);

    assertThatThrownBy(() -> parse(SchemaType.PROTOBUF, text))
        .hasMessageContaining("too many options for its number of extensions");
  }

  @Test
  void theNamesOfMapEntriesCount() {
    String text =
        "package %s; message M { %s }"
            .formatted(
                "p".repeat(900),
                each(3_000, "", i -> "map<int32, M> f%s = %s;".formatted(i, i + 1)));

    assertThatThrownBy(() -> parse(SchemaType.PROTOBUF, text))
        .hasMessageContaining("fully qualified names");
  }

  @Test
  void commentsInARowAreLimited() throws Exception {
    String comments = "// a\n /* b */ ".repeat(2_500);
    parse(SchemaType.PROTOBUF, comments + "message A {}" + comments + "message B {}");

    assertThatThrownBy(() -> parse(SchemaType.PROTOBUF, comments + "// c\n message A {}"))
        .hasMessageContaining("5,000 comments in a row");
  }

  @Test
  void thousandsOfValidationOptionsAreAccepted() throws Exception {
    String field =
        "string f%s = %s [(buf.validate.field).string = { min_len: 1, max_len: 64 },"
            + " (google.api.field_behavior) = REQUIRED];";
    String text =
        """
        syntax = 'proto3';
        package com.example.orders.v1;
        import 'rules.proto';
        import 'behavior.proto';
        message M { %s }
        """
            .formatted(each(2_400, "", i -> field.formatted(i, i + 1)));
    String header = "import 'google/protobuf/descriptor.proto'; package ";
    List<ReferencedSchema> references =
        List.of(
            new ReferencedSchema(
                "rules.proto",
                header
                    + """
                    buf.validate;
                    message Text { optional int32 min_len = 1; optional int32 max_len = 2; }
                    message Rules { optional Text string = 1; }
                    extend google.protobuf.FieldOptions { optional Rules field = 1159; }
                    """),
            new ReferencedSchema(
                "behavior.proto",
                header
                    + """
                    google.api;
                    enum Behavior { REQUIRED = 2; }
                    extend google.protobuf.FieldOptions { repeated Behavior field_behavior = 1052; }
                    """));

    ParsedSchema schema = SchemaType.PROTOBUF.parse(text, references);

    assertThat(
            SchemaType.PROTOBUF.weight(schema, text, references) * SchemaCache.BYTES_PER_CHARACTER)
        .as("fits a heap of 256 MB")
        .isLessThan(256_000_000 / 12);
  }

  @Test
  void theDeclaredFieldsOfAllLevelsOfAValueCount() throws Exception {
    ParsedSchema schema =
        parse(
            SchemaType.PROTOBUF,
            "syntax = 'proto3'; message M { repeated M m = 1; %s }"
                .formatted(each(15_000, "", i -> "int32 f%s = %s;".formatted(i, i + 2))));
    String deep = each(60, "", i -> "0a" + HexFormat.of().toHexDigits((byte) (2 * (59 - i))));

    assertThat(schema.problemOf(hex("00" + deep))).contains("memory");
    assertThat(schema.problemOf(hex("00" + "0a00".repeat(60)))).as("side by side").isEmpty();
  }

  @Test
  void theFieldsOfAnAnyAreCheckedLikeOthers() throws Exception {
    ParsedSchema schema =
        parse(
            SchemaType.PROTOBUF,
            "import 'google/protobuf/any.proto'; message M { optional google.protobuf.Any a = 1; }");

    assertThat(schema.problemOf(hex("000a021b1c"))).contains("group");
    // 400,000 bytes of unknown fields.
    assertThat(schema.problemOf(hex("000a80b518" + "1800".repeat(200_000)))).contains("memory");
  }

  @Test
  void aFieldWithTheWrongWireTypeCountsAsUnknown() throws Exception {
    ParsedSchema schema =
        parse(SchemaType.PROTOBUF, "message M { optional string s = 1; repeated int32 n = 2; }");

    assertThat(schema.problemOf(hex("00" + "0800".repeat(200_000)))).contains("memory");
    assertThat(schema.problemOf(hex("00" + "120100".repeat(200_000)))).as("packed").isEmpty();
  }

  private static ByteBuffer hex(String digits) {
    return ByteBuffer.wrap(HexFormat.of().parseHex(digits));
  }

  @Test
  @Tag("pre-merge")
  void avroJsonOfManyElementsIsTooLarge() throws Exception {
    ParsedSchema schema =
        parse(SchemaType.AVRO, "{'type':'array','items':{'type':'map','values':'int'}}");

    assertThatThrownBy(() -> schema.bytesOf("[" + each(TREE_BYTES / 40, ",", i -> "{}") + "]"))
        .isInstanceOf(SchemaLimitException.class);
  }

  @Test
  void avroJsonOfManyMembersIsTooLarge() throws Exception {
    ParsedSchema schema = parse(SchemaType.AVRO, "{'type':'map','values':'int'}");
    String json = "{" + each(TREE_BYTES / 200, ",", i -> "\"" + i + "\":0") + "}";

    assertThatThrownBy(() -> schema.bytesOf(json)).isInstanceOf(SchemaLimitException.class);
  }

  @Test
  void membersOfRecordsThatHaveEndedDoNotCount() throws Exception {
    ParsedSchema schema =
        parse(
            SchemaType.AVRO,
            "{'type':'array','items':{'type':'record','name':'R','fields':[{'name':'a','type':'int'}]}}");

    assertThat(schema.bytesOf("[" + each(TREE_BYTES / 200, ",", i -> "{\"a\":0}") + "]"))
        .isNotEmpty();
  }

  /** So that the reader's limit ends the work. */
  @Test
  void standardJsonIsWrittenWhileTheValueIsRead() throws Exception {
    assertThat(
            standardJsonBeforeFailure(
                parse(SchemaType.AVRO, "{'type':'array','items':'int'}"), "0402"))
        .startsWith("[1");
    // The second duration is out of range.
    ParsedSchema durations =
        parse(
            SchemaType.PROTOBUF,
            "import 'google/protobuf/duration.proto'; message M { repeated google.protobuf.Duration d = 1; }");
    assertThat(standardJsonBeforeFailure(durations, "000a000a0610ffffffff07")).contains("0s");
  }

  private static String standardJsonBeforeFailure(ParsedSchema schema, String hex)
      throws IOException {
    StringWriter text = new StringWriter();
    try (JsonGenerator json = new JsonFactory().createGenerator(text)) {
      assertThatThrownBy(
          () -> schema.writeStandardJson(ByteBuffer.wrap(HexFormat.of().parseHex(hex)), json));
    }
    return text.toString();
  }

  @Test
  void membersThatWaitToBeComparedCountAsSteps() throws Exception {
    LinkedJsonSchema now = linked("{\"enum\":[1," + each(1_000, ",", i -> "0") + "]}");
    LinkedJsonSchema before = linked("{\"enum\":[2," + each(1_000, ",", i -> "0") + "]}");
    int[] steps = {0};

    assertThat(
            new JsonSchemaEquality(now, before, () -> steps[0]++, SchemaMemory.uncharged())
                .areSame(now.root(), before.root()))
        .isFalse();
    assertThat(steps[0]).isGreaterThan(1_000);
  }

  private static LinkedJsonSchema linked(String text) throws Exception {
    return JsonSchemaLinker.link(JsonText.read(text), Map.of(), SchemaMemory.uncharged());
  }

  /** Each level of the comparison holds all names. */
  @Test
  void propertiesThatWaitToBeComparedCountAsSteps() throws Exception {
    ParsedSchema now =
        parse(
            SchemaType.JSON,
            "{'properties':{'a':{'$ref':'#'},%s}}"
                .formatted(each(30_000, ",", i -> "'" + i + "':true")));
    ParsedSchema before =
        parse(SchemaType.JSON, "{'properties':{'a':".repeat(100) + "true" + "}}".repeat(100));

    assertThat(now.problemsReading(before)).singleElement().asString().contains("500,000 steps");
  }

  @Test
  @Timeout(value = 20, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  @Tag("pre-merge")
  void zerosOfNestedNumbersCountAsSteps() throws Exception {
    ParsedSchema schema =
        parse(
            SchemaType.JSON,
            "{'allOf':[%s]}".formatted(each(5_000, ",", i -> "{'not':{'const':0}}")));

    assertThat(problemOf(schema, "[" + each(900, ",", i -> "1" + "0".repeat(998)) + "]"))
        .contains("too expensive");
  }

  @Test
  void theValuesOfAnEnumCountAsSteps() throws Exception {
    String values = each(20_000, ",", i -> "1" + "0".repeat(63));
    LinkedJsonSchema schema = linked("{\"enum\":[" + values + "]}");
    JsonSchemaValidator validator = new JsonSchemaValidator(schema);
    for (int i = 0; i < JsonSchemaValidator.STEPS_MAX - 10_000; i++) {
      var _ = validator.problem(BooleanNode.TRUE, BooleanNode.TRUE);
    }

    assertThatThrownBy(() -> validator.problem(BooleanNode.TRUE))
        .isInstanceOf(SchemaLimitException.class);
  }

  @Test
  void numbersAreEqualHoweverTheyAreWritten() throws Exception {
    ParsedSchema unique = parse(SchemaType.JSON, "{'uniqueItems':true,'items':{'type':'integer'}}");

    for (String same :
        List.of(
            "[100,1e2]",
            "[0,-0.00]",
            "[-10,-10.0]",
            "[0e9,0e-9]",
            "[100e2147483647,1000e2147483646]")) {
      assertThat(problemOf(unique, same)).isEqualTo("/1 is a duplicate");
    }
    assertThat(problemOf(unique, "[0,1,-1,10,101,110,1.10e3]")).isEmpty();
    assertThat(problemOf(unique, "[1.10]")).contains("not of type");
    assertThat(problemOf(unique, "[10e-2]")).contains("not of type");
  }

  @Test
  void theProblemOfAJsonValueIsShort() throws Exception {
    assertThat(
            problemOf(
                parse(
                    SchemaType.JSON,
                    "{'type':[%s,'null']}".formatted(each(50_000, ",", i -> "'string'"))),
                "1"))
        .isEqualTo("is not one of the types [\"string\",\"null\"]");
    assertThat(
            problemOf(
                parse(SchemaType.JSON, "{'type':'object','additionalProperties':{'$ref':'#'}}"),
                "{\"%s\":".formatted("a".repeat(100)).repeat(50) + "1" + "}".repeat(50)))
        .hasSizeLessThan(400);
  }

  private static String problemOf(ParsedSchema schema, String json) {
    return schema.problemOf(StandardCharsets.UTF_8.encode(json));
  }

  @Test
  @Timeout(value = 20, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void protobufDoesNotComputeHugeNumbers() throws Exception {
    ParsedSchema schema =
        parse(
            SchemaType.PROTOBUF,
            "syntax = 'proto3'; message M { uint64 u = 1; double d = 2; map<uint32, string> m = 3; }");

    for (String json :
        List.of(
            "{'u':1e300000000}",
            "{'u':'1\\u0065-300000000'}",
            "{'m':{'1e300000000':''}}",
            "{'d':'%s'}".formatted("7".repeat(3_900_000)))) {
      assertThatThrownBy(() -> schema.bytesOf(json.replace('\'', '"')))
          .isInstanceOf(IOException.class);
    }
  }

  @Test
  @Timeout(value = 20, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void mergingAProtobufMessageDoesNotCopyIt() throws Exception {
    ParsedSchema schema =
        parse(SchemaType.PROTOBUF, "message M { optional M m = 1; repeated int32 n = 2; }");

    assertThat(
            schema.problemOf(
                ByteBuffer.wrap(HexFormat.of().parseHex("00" + "0a021001".repeat(60_000)))))
        .isEmpty();
  }
}
