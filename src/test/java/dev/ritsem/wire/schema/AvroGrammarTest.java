package dev.ritsem.wire.schema;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.avro.Schema;
import org.junit.jupiter.api.Test;

class AvroGrammarTest {
  @Test
  void eachUseOfAnEnumCountsItsSymbols() {
    Schema symbols =
        Schema.createEnum("E", null, null, IntStream.range(0, 600).mapToObj(i -> "S" + i).toList());

    assertThat(types(recordOf(symbols, 100))).isLessThan(AvroGrammar.TYPES_MAX);
    assertThat(types(recordOf(symbols, 15_000))).isGreaterThanOrEqualTo(AvroGrammar.TYPES_MAX);
  }

  @Test
  void eachArrayAndMapCountsTheWholeRecordThatIsAroundIt() {
    for (UnaryOperator<Schema> many :
        List.<UnaryOperator<Schema>>of(Schema::createArray, Schema::createMap)) {
      assertThat(types(recordOf(many, 100))).isLessThan(AvroGrammar.TYPES_MAX);
      assertThat(types(recordOf(many, 6_000))).isGreaterThanOrEqualTo(AvroGrammar.TYPES_MAX);
    }
  }

  @Test
  void eachRecordAroundALargeOneHasACopyOfIt() {
    Schema schema = recordOf(recordOf(Schema.create(Schema.Type.INT), 500), 500);
    assertThat(types(schema)).isLessThan(AvroGrammar.TYPES_MAX);

    for (int i = 0; i < 100; i++) {
      schema = recordOf(schema, 1);
    }
    assertThat(types(schema)).isGreaterThanOrEqualTo(AvroGrammar.TYPES_MAX);
  }

  @Test
  void eachLevelOfAValueCountsTheFieldsThatAreStillToCome() throws Exception {
    AvroSchema list = listWithFields(1_000);

    assertThatThrownBy(
            () -> list.encode("{\"next\":{\"R\":".repeat(100) + "0" + "}}".repeat(100), 1_000_000))
        .isInstanceOf(SchemaLimitException.class);
  }

  @Test
  void anOrdinaryListMayBeAsDeepAsJson() throws Exception {
    assertThat(listWithFields(20).encode(list(249, 20), 4_000_000)).hasSize(249);
  }

  @Test
  void recordsThatHaveEndedAreNotOnTheStack() throws Exception {
    AvroSchema schema =
        AvroSchema.parse(
            Schema.createArray(recordOf(Schema.create(Schema.Type.INT), 1)).toString(),
            List.of(),
            SchemaMemory.uncharged());

    assertThat(schema.encode("[" + "{\"f0\":0},".repeat(9_000) + "{\"f0\":0}]", 1_000_000))
        .isNotEmpty();
  }

  @Test
  void theStackOfADeepValueDoesNotStayWithItsSchema() throws Exception {
    AvroSchema list = listWithFields(100);

    assertThat(list.bytesOf(list(3, 100))).hasSize(3);
    assertThat(list.hasIdleResolver()).isTrue();
    assertThat(list.bytesOf(list(100, 100))).hasSize(100);
    assertThat(list.hasIdleResolver()).isFalse();
  }

  private static long types(Schema schema) {
    return AvroGrammar.of(schema).types();
  }

  private static AvroSchema listWithFields(int fields) throws InvalidSchemaException {
    return AvroSchema.parse(
        "{'type':'record','name':'R','fields':[{'name':'next','type':['null','R']}%s]}"
            .formatted(each(fields, ",{'name':'f%s','type':'null'}"::formatted))
            .replace('\'', '"'),
        List.of(),
        SchemaMemory.uncharged());
  }

  private static String list(int levels, int fields) {
    String rest = each(fields, ",\"f%s\":null"::formatted) + "}";
    return "{\"next\":{\"R\":".repeat(levels - 1)
        + "{\"next\":null"
        + rest
        + ("}" + rest).repeat(levels - 1);
  }

  private static String each(int count, IntFunction<String> text) {
    return IntStream.range(0, count).mapToObj(text).collect(Collectors.joining());
  }

  private static Schema recordOf(Schema type, int fields) {
    return recordOf(record -> type, fields);
  }

  private static Schema recordOf(UnaryOperator<Schema> type, int fields) {
    Schema record = Schema.createRecord("R", null, null, false);
    record.setFields(
        IntStream.range(0, fields)
            .mapToObj(i -> new Schema.Field("f" + i, type.apply(record)))
            .toList());
    return record;
  }
}
