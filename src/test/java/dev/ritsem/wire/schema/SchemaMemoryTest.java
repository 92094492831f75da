package dev.ritsem.wire.schema;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.limit.PeakMemory;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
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
    var unused = parse(type, expanding(type));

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

    var unused = reader.problemsReading(writer, CompatibilityPolicy.STRICT, memory);

    assertThat(budget.used()).isGreaterThan(2_000_000);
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
