package dev.ritsem.broker.registry;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.wire.record.RecordIterator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the registry accepts must mean the same to the next leader. */
class RegistryReloadTest {
  private final RegistryInMemory registry = new RegistryInMemory();

  /** Each load would remove one prefix, after the ACLs were checked for another name. */
  @Test
  void repeatedContextPrefixesDoNotReplaceTheSchemaOfAnotherSubject() {
    registry.register("payments-value", "\"int\"");
    String before = registry.get("/subjects/payments-value/versions/1");

    String reply = registry.register(":.::.::.:payments-value", "\"string\"");
    registry.restart();
    registry.restart();

    assertThat(registry.get("/subjects/payments-value/versions/1")).isEqualTo(before);
    assertThat(reply).startsWith("422 {\"error_code\":42208,");
  }

  @Test
  void aSubjectWhoseKeyWouldBeTruncatedIsRefused() {
    assertThat(registry.register("a".repeat(RecordIterator.OUTLINE_BYTES_MAX), "\"int\""))
        .startsWith("422 ");
  }

  @Test
  void metadataWithALongNameOutsideOfAsciiIsLoaded() {
    String body =
        "{\"schema\":\"\\\"int\\\"\",\"metadata\":{\"%s\":1}}".formatted("€".repeat(30_000));
    assertThat(registry.post("/subjects/a/versions", body)).startsWith("200 ");

    registry.restart();

    assertThat(registry.get("/subjects")).isEqualTo("200 [\"a\"]");
  }

  @Test
  @Tag("pre-merge")
  void aSchemaWhoseStoredTextIsTooLongToBeReadIsRefused() {
    // The stored text has four characters for each of these.
    String schema = "option java_package = '%s';".formatted("\\\\t".repeat(251_000));

    assertThat(
            registry.post(
                "/subjects/a/versions",
                "{\"schemaType\":\"PROTOBUF\",\"schema\":\"%s\"}".formatted(schema)))
        .startsWith("422 ")
        .contains("stored form");
  }
}
