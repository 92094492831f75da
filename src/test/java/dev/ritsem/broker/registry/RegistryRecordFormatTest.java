package dev.ritsem.broker.registry;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.time.SystemClock;
import dev.ritsem.broker.coordinator.CoordinatorStateMachine;
import dev.ritsem.broker.registry.RegistryEvent.SubjectCleared;
import dev.ritsem.broker.registry.RegistryEvent.SubjectDeleted;
import dev.ritsem.testing.RetainedHeap;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Reads topics that other registries have written. */
class RegistryRecordFormatTest {
  private static final String RIDE =
      "\"schema\":\"{\\\"type\\\":\\\"record\\\",\\\"name\\\":\\\"Ride\\\",\\\"fields\\\":[{\\\"name\\\":\\\"km\\\",\\\"type\\\":\\\"int\\\"}]}\"";

  private final RegistryInMemory registry = new RegistryInMemory();

  private static String key(String type, String subject) {
    return "{\"keytype\":\"%s\",\"subject\":\"%s\",\"magic\":0}".formatted(type, subject);
  }

  private void schema(String subject, int version, int id, String more) {
    registry.append(
        "{\"keytype\":\"SCHEMA\",\"subject\":\"%s\",\"version\":%d,\"magic\":1}"
            .formatted(subject, version),
        "{\"subject\":\"%s\",\"version\":%d,\"id\":%d,%s}".formatted(subject, version, id, more));
  }

  @Test
  void aTopicOfAnotherRegistryIsRead() {
    registry.append("{\"keytype\":\"NOOP\",\"magic\":0}", null);
    registry.append(
        "{\"keytype\":\"CONFIG\",\"subject\":null,\"magic\":0}",
        "{\"subject\":null,\"compatibilityLevel\":\"FULL\"}");
    schema("rides-value", 1, 7, "\"md5\":\"Q8IvgdKOQkINt3cj4wvB4Q==\"," + RIDE);
    schema("rides-value", 2, 9, "\"schema\":\"\\\"int\\\"\",\"deleted\":false,\"later\":{\"a\":1}");
    registry.append(
        key("DELETE_SUBJECT", "rides-value"), "{\"subject\":\"rides-value\",\"version\":2}");
    schema("rides-value", 3, 7, RIDE);
    registry.append(
        "{\"magic\":1,\"version\":1,\"subject\":\"other\",\"keytype\":\"SCHEMA\"}",
        "{\"schema\":\"\\\"long\\\"\",\"id\":10,\"version\":1,\"subject\":\"other\"}");
    registry.append(key("MODE", "other"), "{\"subject\":\"other\",\"mode\":\"READONLY\"}");
    registry.append(key("CONTEXT", "x"), "{\"context\":\".\"}");
    registry.append(key("ASSOC", "x"), "{}");
    registry.restart();

    assertThat(registry.get("/config")).isEqualTo("200 {\"compatibilityLevel\":\"FULL\"}");
    assertThat(registry.get("/subjects")).isEqualTo("200 [\"other\",\"rides-value\"]");
    assertThat(registry.get("/subjects/rides-value/versions")).isEqualTo("200 [3]");
    assertThat(registry.get("/subjects/rides-value/versions?deleted=true"))
        .isEqualTo("200 [1,2,3]");
    assertThat(registry.get("/schemas/ids/7")).contains("43c22f81-d28e-4242-0db7-7723e30bc1e1");
    assertThat(registry.get("/schemas/ids/9/schema")).isEqualTo("200 \"int\"");
    assertThat(registry.get("/mode/other")).isEqualTo("200 {\"mode\":\"READONLY\"}");
    assertThat(registry.register("new", "\"bytes\"")).startsWith("200 {\"id\":11,");

    registry.append(key("CLEAR_SUBJECT", "rides-value"), "{\"subject\":\"rides-value\"}");
    registry.restart();
    assertThat(registry.get("/subjects/rides-value/versions?deleted=true")).isEqualTo("200 [3]");
  }

  /** Karapace wrote the fields in this order for years. */
  @Test
  void aSchemaUnderAnotherSpellingOfItsKeyDoesNotComeBack() {
    String key = "{\"keytype\":\"SCHEMA\",\"magic\":1,\"subject\":\"rides-value\",\"version\":%d}";
    registry.append(
        key.formatted(1), "{\"subject\":\"rides-value\",\"version\":1,\"id\":1," + RIDE + "}");
    registry.append(
        key.formatted(2),
        "{\"subject\":\"rides-value\",\"version\":2,\"id\":2,\"schema\":\"\\\"int\\\"\"}");
    registry.append(
        "{\"keytype\":\"CONFIG\",\"magic\":0,\"subject\":null}",
        "{\"compatibilityLevel\":\"NONE\"}");
    registry.restart();

    assertThat(registry.state()).isEqualTo(registry.replayedAfterCompaction());
    assertThat(registry.get("/config")).isEqualTo("200 {\"compatibilityLevel\":\"NONE\"}");
    assertThat(registry.get("/subjects/rides-value/versions")).isEqualTo("200 [1,2]");
    registry.delete("/subjects/rides-value/versions/1");
    registry.delete("/subjects/rides-value/versions/1?permanent=true");
    registry.delete("/config");

    assertThat(registry.replayedAfterCompaction()).isEqualTo(registry.state());
    assertThat(registry.get("/subjects/rides-value/versions?deleted=true")).isEqualTo("200 [2]");
  }

  @Test
  void fieldsThatAreNotKnownSurviveADeletion() {
    schema("rides-value", 1, 7, RIDE + ",\"later\":{\"a\":1}");
    registry.restart();

    registry.delete("/subjects/rides-value/versions/1");

    assertThat(registry.log().get(1).getValue())
        .contains("\"deleted\":true", "\"later\":{\"a\":1}");
  }

  @Test
  void aBadRecordIsSkippedAndOfTwoSchemasWithOneIdTheFirstStays() {
    registry.append("no JSON", "{}");
    registry.append(key("SCHEMA", "without-version"), "{" + RIDE + "}");
    schema("without-schema", 1, 1, "\"schema\":7");
    schema("first", 1, 1, RIDE);
    schema("second", 1, 1, "\"schema\":\"\\\"int\\\"\"");
    registry.restart();

    assertThat(registry.get("/subjects")).isEqualTo("200 [\"first\",\"second\"]");
    assertThat(registry.get("/schemas/ids/1/schema")).contains("Ride");
  }

  @Test
  void forgedNumbersDoNotMakeSchemasUnreadable() {
    schema("rides-value", Integer.MAX_VALUE, 7, RIDE);
    schema("trips-value", 1, 8, "\"schema\":\"\\\"int\\\"\"");
    registry.append("{\"keytype\":\"NOOP\",\"magic\":0}", "{\"lastIds\":{\".\":-5,\"x\":\"y\"}}");
    registry.restart();

    assertThat(registry.register("rides-value", RIDE.replace("km", "m")))
        .startsWith("42")
        .doesNotContain("-2147483648");
    assertThat(registry.register("other", "\"long\"")).startsWith("200 {\"id\":9,");

    schema("last", 1, Integer.MAX_VALUE, "\"schema\":\"\\\"bytes\\\"\"");
    registry.restart();
    String another = registry.register("other", "\"double\"");
    assertThat(another).startsWith("200 {\"id\":").doesNotContain("\"id\":-", "\"id\":9,");
    assertThat(registry.register("copy", "\"double\"").split(",", 2)[0])
        .isEqualTo(another.split(",", 2)[0]);
    assertThat(registry.register("new", "\"int\"")).as("it has an id").startsWith("200 {\"id\":8,");
    assertThat(registry.replayed()).isEqualTo(registry.state());
  }

  /** Each spelling is kept until it is corrected. */
  @Test
  void recordsWithOtherKeysTakeMemory() {
    for (int i = 0; i < 100; i++) {
      registry.append(
          "{\"keytype\":\"SCHEMA\",\"magic\":1,\"subject\":\"a\",%s\"version\":1}"
              .formatted(" ".repeat(i)),
          "{\"version\":1,\"id\":1," + RIDE + "}");
    }
    long uncorrected = registry.replayed().sizeInBytes();
    registry.restart();

    assertThat(uncorrected).isGreaterThan(100L * RIDE.length());
    assertThat(registry.state().sizeInBytes()).isLessThan(uncorrected / 50);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          SCHEMA | 'id':N,'schema':'LONG'
          SCHEMA | 'id':N,'schema':'','schemaType':'LONG'
          SCHEMA | 'id':N,'schema':'','subject':'LONG'
          SCHEMA | 'id':N,'schema':'','md5':'LONG'
          SCHEMA | 'id':N,'schema':'','references':[{'name':'LONG'}]
          SCHEMA | 'id':N,'schema':'','references':[{'subject':'LONG'}]
          SCHEMA | 'id':N,'schema':'','metadata':{'a':'LONG'}
          SCHEMA | 'id':N,'schema':'','ruleSet':{'a':'LONG'}
          SCHEMA | 'id':N,'schema':'','unknown':'LONG'
          SCHEMA | 'id':N,'schema':'','LONG':1
          SCHEMA | 'id':1,'schema':'','schemaType':'NLONG'
          CONFIG | 'compatibilityLevel':'LONG'
          CONFIG | 'LONG':1
          MODE   | 'mode':'LONG'
          NOOP   | 'lastIds':{'NLONG':1}
          """,
      quoteCharacter = '"')
  void everyTextOfARecordIsCharged(String type, String fields) {
    long empty = RetainedHeap.of(registry.state());
    for (int i = 1; i <= 20; i++) {
      registry.append(
          "{\"keytype\":\"%s\",\"subject\":\"s%s\",\"version\":1}".formatted(type, i),
          ("{" + fields + "}")
              .replace("LONG", "x".repeat(20_000))
              .replace("N", Integer.toString(i))
              .replace('\'', '"'));
    }

    RegistryState state = registry.replayed();
    assertThat(state.isEmpty()).isFalse();
    assertThat(RetainedHeap.of(state) - empty).isLessThan(2 * state.sizeInBytes());
  }

  @Test
  @Timeout(value = 20, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  @Tag("pre-merge")
  void aDeletionThatChangesNothingDoesNotGoThroughTheVersions() {
    RegistryRecordFormat format = new RegistryRecordFormat(SystemClock.INSTANCE);
    RegistryState state = RegistryState.EMPTY;
    for (int version = 1; version <= 20_000; version++) {
      state = state.with(event(format, version, "x"));
    }

    for (int i = 0; i < 300_000; i++) {
      state = state.with(new SubjectCleared("a"));
    }
    for (int i = 0; i < 300_000; i++) {
      state = state.with(new SubjectDeleted("a", 10_000));
    }

    assertThat(Objects.requireNonNull(state.subject("a")).live()).hasSize(10_000);
    assertThat(Objects.requireNonNull(state.with(new SubjectCleared("a")).subject("a")).all())
        .hasSize(10_000);
  }

  @Test
  void aTopicThatIsTooLargeIsNotLoaded() {
    RegistryStateMachine machine = new RegistryStateMachine(10_000, () -> false);
    schema("rides-value", 1, 7, RIDE);
    RegistryRecordFormat format = new RegistryRecordFormat(SystemClock.INSTANCE);
    for (int version = 1; version < 10; version++) {
      machine.replay(event(format, version, "\\\"int\\\""), CoordinatorStateMachine.NO_PRODUCER);
    }

    assertThatThrownBy(() ->
            machine.replay(
                event(format, 10, "x".repeat(10_000)), CoordinatorStateMachine.NO_PRODUCER))
        .hasMessageContaining("exceed 10,000 bytes", "increase the nodes' heap size");
  }

  private static RegistryEvent event(RegistryRecordFormat format, int version, String schema) {
    return Objects.requireNonNull(
        format.decode(
            UTF_8.encode(
                "{\"keytype\":\"SCHEMA\",\"subject\":\"a\",\"version\":%d,\"magic\":1}"
                    .formatted(version)),
            UTF_8.encode("{\"id\":%d,\"schema\":\"%s\"}".formatted(version, schema))));
  }

  @Test
  void aVersionWithHalfOfASurrogatePairCanBeWrittenAgain() {
    schema("rides-value", 1, 7, RIDE + ",\"metadata\":{\"a\":\"\\ud800\"}");
    registry.restart();

    assertThat(registry.delete("/subjects/rides-value/versions/1")).isEqualTo("200 1");
    assertThat(registry.replayed()).isEqualTo(registry.state());
  }
}
