package dev.ritsem.wire.schema;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.apache.avro.Schema;
import org.junit.jupiter.api.Test;

class AvroGrammarTest {
  @Test
  void eachUseOfAnEnumCountsItsSymbols() {
    Schema symbols =
        Schema.createEnum("E", null, null, IntStream.range(0, 600).mapToObj(i -> "S" + i).toList());

    assertThat(AvroGrammar.sizeOf(recordOf(symbols, 100))).isLessThan(AvroGrammar.TYPES_MAX);
    assertThat(AvroGrammar.sizeOf(recordOf(symbols, 15_000)))
        .isGreaterThanOrEqualTo(AvroGrammar.TYPES_MAX);
  }

  private static Schema recordOf(Schema type, int fields) {
    return Schema.createRecord(
        "R",
        null,
        null,
        false,
        IntStream.range(0, fields).mapToObj(i -> new Schema.Field("f" + i, type)).toList());
  }
}
