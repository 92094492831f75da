package dev.ritsem.wire.schema;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.limit.FakeHeap;
import dev.ritsem.base.limit.HeapGuard;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.limit.PeakMemory;
import dev.ritsem.testing.ManualClock;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The lower bounds are heap measurements. */
class SchemaMemoryTest {
  private final MemoryBudget budget = new MemoryBudget(100_000_000);
  private final PeakMemory memory = new PeakMemory(budget.transients(), "eve");

  @ParameterizedTest
  @EnumSource
  void whatAShortTextExpandsToIsCharged(SchemaType type) throws Exception {
    var _ = parse(type, expanding(type));

    assertThat(budget.used()).isGreaterThan(6_000_000);
  }

  @ParameterizedTest
  @EnumSource
  void aSchemaThatDoesNotFitIsRefusedAndNotInvalid(SchemaType type) {
    budget.transients().limitTo(6_000_000);

    assertThatThrownBy(() -> parse(type, expanding(type)))
        .isInstanceOf(PeakMemory.NoMemoryNow.class);
    assertThat(budget.used()).isZero();
  }

  @Test
  void anOrdinarySchemaIsNeverRefused() throws Exception {
    budget.transients().limitTo(0);

    assertThat(
            parse(
                SchemaType.AVRO,
                "{'type':'record','name':'R','fields':[%s]}"
                    .formatted(repeated(1_000, "{'name':'f%d','type':'int'}", ","))))
        .isNotNull();
  }

  @Test
  @Tag("pre-merge")
  void theComparisonOfSmallSchemasIsCharged() throws Exception {
    ParsedSchema reader =
        parse(
            SchemaType.JSON,
            "{'anyOf':[%s,{'minLength':1}]}".formatted(repeated(200, "{'minLength':1%d}", ",")));
    ParsedSchema writer =
        parse(
            SchemaType.JSON,
            "{'anyOf':[%s]}".formatted(repeated(200, "{'minLength':2,'maxLength':1%d}", ",")));
    assertThat(budget.used()).isZero();

    var _ = reader.problemsReading(writer, CompatibilityPolicy.STRICT, memory);

    assertThat(budget.used()).isGreaterThan(2_000_000);
  }

  @ParameterizedTest
  @EnumSource
  void aFullHeapEndsEachKindOfWorkWhateverItsEstimate(SchemaType type) throws Exception {
    FakeHeap heap = new FakeHeap();
    heap.live = 0.9;
    heap.allocatedPerReading = 3 << 20;
    PeakMemory guarded =
        new MemoryBudget(100_000_000, new HeapGuard(heap, new ManualClock(0))).newPeakMemory("eve");
    String text =
        switch (type) {
          case AVRO ->
              "{\"type\":\"array\",\"items\":{\"type\":\"fixed\",\"name\":\"F\",\"size\":1}}";
          case PROTOBUF -> "message A{} message B{}";
          case JSON -> "{\"items\":{}}";
        };
    ParsedSchema schema = parse(type, text);

    assertThatThrownBy(() -> type.parse(text, List.of(), guarded, PeakMemory.Buffer.SCHEMA))
        .isInstanceOf(PeakMemory.NoMemoryNow.class);
    assertThatThrownBy(() -> guarded.guarded(() -> schema.problemsReading(schema)))
        .isInstanceOf(PeakMemory.NoMemoryNow.class);
  }

  @Test
  void theAliasesInEachUnionAreCharged() throws Exception {
    String record =
        "{'type':'record','name':'R','fields':[{'name':'z','type':"
            + "{'type':'fixed','name':'F','size':1,'aliases':[%s]}},%s]}";
    String aliases = repeated(300, "'a%d'", ",");

    assertThat(
            chargeOfComparison(
                SchemaType.AVRO,
                record.formatted(aliases, repeated(100, "{'name':'f%d','type':['null','F']}", ",")),
                record.formatted(aliases, repeated(100, "{'name':'f%d','type':'null'}", ","))))
        .isGreaterThan(4_000_000);
  }

  @Test
  void thePatternsOfAComparisonAreCharged() throws Exception {
    String patterns = repeated(10, "'%d" + "\\\\pL".repeat(76) + "':true", ",");

    assertThat(
            chargeOfComparison(
                SchemaType.JSON,
                "{'properties':{'k':true},'patternProperties':{%s}}".formatted(patterns),
                "{'properties':{'k':true}}"))
        .isGreaterThan(3_000_000);
  }

  @Test
  void theNamesAtEachLevelOfAComparisonAreCharged() throws Exception {
    assertThat(
            chargeOfComparison(
                SchemaType.JSON,
                "{'properties':{'a':".repeat(50) + "{}" + "}}".repeat(50),
                "{'properties':{'a':{'$ref':'#'},%s}}"
                    .formatted(repeated(1_000, "'x%d':true", ","))))
        .isGreaterThan(2_500_000);
  }

  @Test
  void thePairsThatWaitForTheirComparisonAreCharged() throws Exception {
    String refs = repeated(300, "{'$ref':'#/definitions/d%d'}", ",");
    String wide = "{'enum':[%s]}".formatted(repeated(300, "%d", ","));
    String schema = "{'allOf':[%s],'definitions':{%s}}";

    assertThat(
            chargeOfComparison(
                SchemaType.JSON,
                schema.formatted(refs, repeated(300, "'d%d':" + wide, ",")),
                schema.formatted(refs, repeated(300, "'d%d':" + wide, ","))))
        .isGreaterThan(2_500_000);
  }

  @Test
  void theOptionsOfADescriptorAreCharged() throws Exception {
    ParsedSchema schema =
        parse(
            SchemaType.PROTOBUF,
            """
            syntax='proto3'; import 'google/protobuf/descriptor.proto';
            message B{%s} message L{repeated B b=1;}
            extend google.protobuf.FileOptions{L o=50000;} option (o)={b:[{}%s]};
            """
                .formatted(repeated(500, "optional bool f%1$d=%1$d;", ""), ",{}".repeat(1_500)));
    memory.close();

    var _ = memory.guarded(() -> schema.text("serialized"));

    assertThat(budget.used()).isGreaterThan(3_000_000);
  }

  private long chargeOfComparison(SchemaType type, String reader, String writer) throws Exception {
    ParsedSchema now = parse(type, reader);
    ParsedSchema before = parse(type, writer);
    memory.close();
    var _ = now.problemsReading(before, CompatibilityPolicy.STRICT, memory);
    return budget.used();
  }

  private ParsedSchema parse(SchemaType type, String singleQuoted) throws InvalidSchemaException {
    return type.parse(singleQuoted.replace('\'', '"'), List.of(), memory, PeakMemory.Buffer.SCHEMA);
  }

  private static String expanding(SchemaType type) {
    String prefix = "p".repeat(980);
    return switch (type) {
      case AVRO ->
          "{'type':'fixed','size':1,'name':'%s.F','aliases':[%s]}"
              .formatted(prefix, repeated(4_000, "'x%d'", ","));
      case PROTOBUF ->
          "syntax='proto3';package %s;message M{%s}"
              .formatted(prefix, repeated(2_000, "M x%1$d=%1$d;", ""));
      case JSON ->
          "{'$schema':'2020-12','$defs':{'a':{'properties':{%s}}},'anyOf':[%s]}"
              .formatted(
                  repeated(320, "'x%d':true", ","),
                  repeated(320, "{'$ref':'#/$defs/a','unevaluatedProperties':false}", ","));
    };
  }

  private static String repeated(int count, String format, String separator) {
    return IntStream.rangeClosed(1, count)
        .mapToObj(format::formatted)
        .collect(Collectors.joining(separator));
  }
}
