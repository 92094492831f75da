package dev.ritsem.wire.registryclient;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.time.Clock;
import dev.ritsem.testing.ManualAttempts;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.wire.schema.SchemaType;
import java.util.List;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.junit.jupiter.api.Test;

class ValueEncoderTest {
  @Test
  void anExampleThatIsTooLongToEditIsEmpty() throws Exception {
    String schema =
        "{\"type\":\"record\",\"name\":\"R\",\"fields\":[{\"name\":\"%s\",\"type\":\"int\"}]}";

    assertThat(exampleOf(schema.formatted("a".repeat(1_000)))).hasSizeGreaterThan(1_000);
    assertThat(
            exampleOf(
                schema
                    .replace("\"int\"", "\"string\",\"default\":\"%s\"")
                    .formatted("a", "b".repeat(200_000))))
        .hasSize(2);
  }

  private static String exampleOf(String schema) throws Exception {
    return new ValueEncoder(1, SchemaType.AVRO.parse(schema, List.of())).example();
  }

  @Test
  void validationEndsAtTheDeadline() throws Exception {
    ValueEncoder encoder =
        new ValueEncoder(1, SchemaType.JSON.parse("{\"items\":{\"minimum\":0}}", List.of()));
    String value = "[" + "1,".repeat(1_000) + "1]";
    ManualClock time = new ManualClock(0);
    Clock racing =
        new Clock() {
          @Override
          public long nowMs() {
            return time.nowMs();
          }

          @Override
          public long nanoTime() {
            time.advanceMs(1_000);
            return time.nanoTime();
          }
        };

    assertThat(encoder.encode(value, time).remaining()).isGreaterThan(value.length());
    assertThatThrownBy(() -> encoder.encode(value, racing))
        .isInstanceOf(InvalidRequestException.class)
        .hasMessageContaining("took too long");
  }

  @Test
  void anAvroValueWithManyPartsLeavesTheQuickThreads() throws Exception {
    assertLeavesQuickThreads(
        "{\"type\":\"array\",\"items\":\"int\"}", "[" + "0,".repeat(60_000) + "0]");
  }

  @Test
  void anAvroValueThatDefaultsMakeLargeLeavesTheQuickThreads() throws Exception {
    String schema =
        """
        {"type":"array","items":{"type":"record","name":"R","fields":[
          {"name":"s","type":"string","default":"%s"}]}}\
        """
            .formatted("x".repeat(100_000));

    assertLeavesQuickThreads(schema, "[" + "{},".repeat(30) + "{}]");
  }

  private static void assertLeavesQuickThreads(String schema, String json) throws Exception {
    ValueEncoder encoder = new ValueEncoder(1, SchemaType.AVRO.parse(schema, List.of()));
    ManualAttempts attempts = new ManualAttempts();

    var encoded = attempts.threads.of("ada").attempt(() -> encoder.encode(json));
    attempts.runQuick();

    assertThat(encoded).isNotDone();
    attempts.runAll();
    assertThat(encoded).isCompleted();
  }
}
