package dev.ritsem.broker.registry;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Requests with the responses that Confluent's clients expect. */
class RegistryOperationsTest {
  private static final String RIDE = record("Ride", "km");
  private static final String GUID = "43c22f81-d28e-4242-0db7-7723e30bc1e1";

  /** Adds a field with a default, so that it is compatible both ways. */
  private static final String LONG_RIDE =
      "{\"type\":\"record\",\"name\":\"Ride\",\"fields\":[{\"name\":\"km\",\"type\":\"int\"},"
          + "{\"name\":\"city\",\"type\":\"string\",\"default\":\"\"}]}";

  /** A field without a default cannot be read from old records. */
  private static final String OTHER_RIDE = record("Ride", "miles");

  private final RegistryInMemory registry = new RegistryInMemory();

  private static String record(String name, String field) {
    return "{\"type\":\"record\",\"name\":\"%s\",\"fields\":[{\"name\":\"%s\",\"type\":\"int\"}]}"
        .formatted(name, field);
  }

  /** Whatever a test does: a new leader, and one after a compaction, know the same. */
  @AfterEach
  void theLogHasTheState() {
    assertThat(registry.replayed()).isEqualTo(registry.state());
    assertThat(registry.replayedAfterCompaction()).isEqualTo(registry.state());
  }

  @Test
  void anIdBelongsToTheContentInAllSubjects() {
    assertThat(registry.register("rides-value", RIDE))
        .isEqualTo("200 {\"id\":1,\"version\":1,\"guid\":\"%s\"}".formatted(GUID));
    assertThat(registry.register("rides-value", "  " + RIDE.replace(",", " ,\n ")))
        .as("registered already, with other spaces")
        .startsWith("200 {\"id\":1,\"version\":1,");
    assertThat(registry.register("trips-value", RIDE)).startsWith("200 {\"id\":1,\"version\":1,");
    assertThat(registry.register("rides-value", LONG_RIDE))
        .startsWith("200 {\"id\":2,\"version\":2,");

    assertThat(registry.get("/subjects")).isEqualTo("200 [\"rides-value\",\"trips-value\"]");
    assertThat(registry.get("/subjects/rides-value/versions")).isEqualTo("200 [1,2]");
    assertThat(registry.get("/subjects/rides-value/versions?offset=1&limit=5"))
        .isEqualTo("200 [2]");
    assertThat(registry.get("/schemas/ids/1/subjects"))
        .isEqualTo("200 [\"rides-value\",\"trips-value\"]");
    assertThat(registry.get("/schemas/ids/2/versions"))
        .isEqualTo("200 [{\"subject\":\"rides-value\",\"version\":2}]");
  }

  @Test
  void metadataAndConfigsAreLimited() {
    String nested = "[" + "[[[[]]]],".repeat(20_000) + "0]";
    String text = "\"" + "x".repeat(JsonFragment.LENGTH_MAX / 2) + "\"";
    String versions = "/subjects/rides-value/versions";

    assertThat(registry.post(versions, "{\"schema\":\"\\\"int\\\"\",\"metadata\":" + nested + "}"))
        .startsWith("400 ");
    assertThat(
            registry.post(
                versions, "{\"schema\":\"\\\"int\\\"\",\"ruleSet\":[%s,%1$s]}".formatted(text)))
        .contains("42209");
    assertThat(registry.put("/config", "{\"a\":" + text + "}")).startsWith("200 ");
    assertThat(registry.put("/config", "{\"b\":" + text + "}")).contains("42209");
  }

  @Test
  void aSchemaThatGrowsTooMuchWhenParsedIsNotRegistered() {
    String schema =
        """
        {"$schema":"https://json-schema.org/draft/2020-12/schema","description":"%s",
         "$defs":{"a":{"properties":{%s}}},"prefixItems":[%strue]}\
        """
            .formatted(
                "[".repeat(350_000),
                IntStream.range(0, 385)
                    .mapToObj("\"p%s\":true"::formatted)
                    .collect(Collectors.joining(",")),
                "{\"$ref\":\"#/$defs/a\",\"unevaluatedProperties\":false},".repeat(1_290));
    String body = "{\"schemaType\":\"JSON\"," + RegistryInMemory.body(schema).substring(1);

    assertThat(registry.post("/subjects/rides-value/versions", body))
        .startsWith("422 ")
        .contains("bytes of memory");
  }

  @Test
  @Tag("pre-merge")
  void aHugeNormalizedFormIsRefusedAndDoesNotBlockItsSubject() {
    String versions = "/subjects/rides-value/versions";
    String begin = "message A {".repeat(100);
    String end = "}".repeat(100);
    String ranges = protobuf(begin + "extensions " + "1,".repeat(30_000) + "1;" + end);

    assertThat(registry.post(versions + "?normalize=true", ranges))
        .startsWith("422 ")
        .contains("when formatted");
    assertThat(registry.post(versions, ranges)).startsWith("200 ");
    assertThat(registry.post(versions + "?normalize=true", protobuf(begin + end)))
        .contains("\"version\":2");
  }

  @Test
  void aHugeSerializedFormIsRefused() {
    String schema =
        """
        import "google/protobuf/descriptor.proto";
        extend google.protobuf.FileOptions { repeated int32 %s = 1000; }
        option (%<s) = [%s0];\
        """
            .formatted("a".repeat(900), "0,".repeat(5_000));

    assertThat(registry.post("/subjects/rides-value/versions", protobuf(schema)))
        .startsWith("200 ");
    assertThat(registry.get("/schemas/ids/1?format=serialized")).startsWith("422 ");
  }

  private static String protobuf(String schema) {
    return "{\"schemaType\":\"PROTOBUF\"," + RegistryInMemory.body(schema).substring(1);
  }

  @Test
  void aRecordWhoseTreeWouldFillTheHeapIsSkipped() {
    registry.append(
        "{\"keytype\":\"CONFIG\",\"subject\":null,\"magic\":0}",
        "{\"a\":[" + "[[[[]]]],".repeat(200_000) + "0]}");

    assertThat(registry.replayed().isEmpty()).isTrue();
  }

  @Test
  void laterVersionsInheritMetadataAndRules() {
    String rules = "\"ruleSet\":{\"domainRules\":[{\"name\":\"adult\"}]}";
    registry.register("rides-value", RIDE);
    assertThat(registry.post("/subjects/rides-value/versions", "{" + rules + "}"))
        .contains("\"version\":2");
    registry.put(
        "/config/rides-value",
        """
        {"defaultMetadata": {"properties": {"team": "a", "tier": "1"}},
         "overrideMetadata": {"properties": {"team": "b"}}}\
        """);

    assertThat(registry.register("rides-value", LONG_RIDE)).contains("\"version\":3");

    assertThat(registry.get("/subjects/rides-value/versions/3"))
        .contains(rules, "\"properties\":{\"team\":\"b\",\"tier\":\"1\"}");
    assertThat(registry.register("rides-value", LONG_RIDE)).contains("\"version\":3");
    assertThat(registry.post("/subjects/rides-value", RegistryInMemory.body(LONG_RIDE)))
        .contains("\"version\":3");
  }

  @Test
  void onlyNewSchemasNeedValidAvroNames() {
    String old = record("db-north.Row", "n");
    assertThat(registry.register("rows-value", old)).contains("42201", "db-north");

    registry.post("/subjects/rows-value/versions?force=true", RegistryInMemory.body(old));

    assertThat(registry.register("rows-value", old)).contains("\"version\":1");
    assertThat(registry.register("rows-value", record("db_north.Row", "n")))
        .contains("\"version\":2");
  }

  @Test
  void anImportedIdMayBeKnownWithAnotherSpelling() {
    registry.append(
        "{\"keytype\":\"SCHEMA\",\"subject\":\"a\",\"version\":1,\"magic\":1}",
        "{\"id\":7,\"schema\":\"{\\\"type\\\": \\\"int\\\"}\"}");
    registry.restart();
    registry.put("/mode/b", "{\"mode\":\"IMPORT\"}");

    assertThat(registry.post("/subjects/b/versions", "{\"id\":7,\"schema\":\"\\\"int\\\"\"}"))
        .startsWith("200 {\"id\":7,");
  }

  @Test
  void anAvroSchemaIsFoundWithItsReferencesWrittenOut() {
    registry.register("ride", RIDE);
    registry.post(
        "/subjects/rides/versions",
        """
        {"schema": "{\\"type\\":\\"array\\",\\"items\\":\\"Ride\\"}",
         "references": [{"name": "Ride", "subject": "ride", "version": 1}]}\
        """);

    assertThat(registry.register("rides", "{\"type\":\"array\",\"items\":" + RIDE + "}"))
        .startsWith("200 {\"id\":2,\"version\":1,");
  }

  @Test
  void repeatedReferencesCountTowardTheLimit() {
    registry.register("ride", RIDE);
    String reference = "{\"name\":\"Ride\",\"subject\":\"ride\",\"version\":1}";
    String body = "{\"schema\":\"\\\"int\\\"\",\"references\":[%s" + reference + "]}";

    assertThat(registry.post("/subjects/a/versions", body.formatted((reference + ",").repeat(199))))
        .startsWith("200 ");
    assertThat(registry.post("/subjects/b/versions", body.formatted((reference + ",").repeat(200))))
        .startsWith("422 ")
        .contains("more than 200 references");
  }

  @Test
  void schemasAreReadByIdSubjectAndGlobalId() {
    registry.register("rides-value", RIDE);
    String schema = "\"schema\":\"" + RIDE.replace("\"", "\\\"") + "\"";

    assertThat(registry.get("/schemas/ids/1"))
        .isEqualTo("200 {\"guid\":\"%s\",%s}".formatted(GUID, schema));
    assertThat(registry.get("/schemas/ids/1?fetchMaxId=true&subject=rides-value"))
        .isEqualTo(
            "200 {\"guid\":\"%s\",%s,\"maxId\":1,\"subject\":\"rides-value\",\"version\":1}"
                .formatted(GUID, schema));
    String version =
        "200 {\"subject\":\"rides-value\",\"version\":1,\"id\":1,\"guid\":\"%s\",%s}"
            .formatted(GUID, schema);
    assertThat(registry.get("/subjects/rides-value/versions/latest")).isEqualTo(version);
    assertThat(registry.get("/subjects/rides-value/versions/-1")).isEqualTo(version);
    assertThat(registry.get("/subjects/rides-value/versions/1")).isEqualTo(version);
    assertThat(registry.post("/subjects/rides-value", RegistryInMemory.body(RIDE)))
        .isEqualTo(version);
    assertThat(registry.get("/subjects/rides-value/versions/1/schema")).isEqualTo("200 " + RIDE);
    assertThat(registry.get("/schemas/ids/1/schema")).isEqualTo("200 " + RIDE);
    assertThat(registry.get("/schemas/guids/" + GUID)).contains(schema);
    assertThat(registry.get("/schemas/guids/" + GUID + "/ids"))
        .contains("\"context\":\".\"", "\"id\":1");
    assertThat(registry.get("/schemas")).isEqualTo(version.replace("{\"sub", "[{\"sub") + "]");
  }

  @Test
  void whatDoesNotExistHasItsCode() {
    registry.register("rides-value", RIDE);

    assertThat(registry.get("/subjects/x/versions")).startsWith("404 {\"error_code\":40401,");
    assertThat(registry.get("/subjects/x/versions/1")).startsWith("404 {\"error_code\":40401,");
    assertThat(registry.get("/subjects/rides-value/versions/2"))
        .startsWith("404 {\"error_code\":40402,");
    assertThat(registry.get("/subjects/rides-value/versions/0"))
        .startsWith("422 {\"error_code\":42202,");
    assertThat(registry.get("/subjects/rides-value/versions/first"))
        .startsWith("422 {\"error_code\":42202,");
    assertThat(registry.get("/schemas/ids/2")).startsWith("404 {\"error_code\":40403,");
    assertThat(registry.get("/schemas/ids/x")).startsWith("404 {\"error_code\":40403,");
    assertThat(registry.get("/schemas/guids/x")).startsWith("404 {\"error_code\":40403,");
    assertThat(registry.post("/subjects/x", RegistryInMemory.body(RIDE)))
        .startsWith("404 {\"error_code\":40401,");
    assertThat(registry.post("/subjects/rides-value", RegistryInMemory.body(OTHER_RIDE)))
        .startsWith("404 {\"error_code\":40403,");
    assertThat(registry.register("rides-value", "{\"type\":\"nonsense\"}"))
        .startsWith("422 {\"error_code\":42201,");
    assertThat(registry.post("/subjects/rides-value/versions", "{}"))
        .startsWith("422 {\"error_code\":42201,");
    assertThat(registry.post("/subjects/rides-value/versions", "{schema"))
        .startsWith("400 {\"error_code\":400,")
        .contains("line 1, column 2");
    assertThat(registry.delete("/subjects/x")).startsWith("404 {\"error_code\":40401,");
  }

  @Test
  void aSubjectDecidesWhatIsCompatible() {
    registry.register("rides-value", RIDE);

    assertThat(registry.register("rides-value", OTHER_RIDE)).startsWith("409 {\"error_code\":409,");
    String check = "/compatibility/subjects/rides-value/versions";
    assertThat(registry.post(check, RegistryInMemory.body(OTHER_RIDE)))
        .isEqualTo("200 {\"is_compatible\":false}");
    assertThat(registry.post(check + "/latest?verbose=true", RegistryInMemory.body(OTHER_RIDE)))
        .startsWith("200 {\"is_compatible\":false,\"messages\":[\"The new schema cannot read");
    assertThat(registry.post(check + "/latest", RegistryInMemory.body(LONG_RIDE)))
        .isEqualTo("200 {\"is_compatible\":true}");
    assertThat(registry.post(check + "/7", RegistryInMemory.body(LONG_RIDE)))
        .startsWith("404 {\"error_code\":40402,");
    assertThat(
            registry.post(
                "/compatibility/subjects/x/versions/latest", RegistryInMemory.body(OTHER_RIDE)))
        .isEqualTo("200 {\"is_compatible\":true}");

    assertThat(registry.get("/config/rides-value")).startsWith("404 {\"error_code\":40408,");
    assertThat(registry.put("/config/rides-value", "{\"compatibility\":\"NONE\"}"))
        .isEqualTo("200 {\"compatibility\":\"NONE\"}");
    assertThat(registry.get("/config/rides-value"))
        .isEqualTo("200 {\"compatibilityLevel\":\"NONE\"}");
    assertThat(registry.register("rides-value", OTHER_RIDE))
        .startsWith("200 {\"id\":2,\"version\":2,");
    assertThat(registry.delete("/config/rides-value"))
        .isEqualTo("200 {\"compatibilityLevel\":\"NONE\"}");
    assertThat(registry.get("/config/rides-value?defaultToGlobal=true"))
        .isEqualTo("200 {\"compatibilityLevel\":\"BACKWARD\"}");
    assertThat(registry.put("/config", "{\"compatibility\":\"SOME\"}"))
        .startsWith("422 {\"error_code\":42203,");
    assertThat(registry.get("/config")).isEqualTo("200 {\"compatibilityLevel\":\"BACKWARD\"}");
  }

  /** The most usual change of a JSON Schema, which the strict rules refuse. */
  @Test
  void thePolicyDecidesWhetherObjectsMayGetProperties() {
    String before = "{\"schemaType\":\"JSON\",\"schema\":\"{\\\"type\\\":\\\"object\\\"}\"}";
    String now =
        before.replace(
            "object\\\"",
            "object\\\",\\\"properties\\\":{\\\"km\\\":{\\\"type\\\":\\\"integer\\\"}}");
    registry.post("/subjects/rides-value/versions", before);

    assertThat(registry.post("/subjects/rides-value/versions", now))
        .startsWith("409 ")
        .contains("#/km: the property was added, but existing objects may already contain it");
    assertThat(registry.put("/config/rides-value", "{\"compatibilityPolicy\":\"MILD\"}"))
        .startsWith("422 {\"error_code\":42203,")
        .contains("must be one of [STRICT, LENIENT]");
    assertThat(registry.put("/config/rides-value", "{\"compatibilityPolicy\":\"lenient\"}"))
        .startsWith("200 ");
    assertThat(registry.get("/config/rides-value"))
        .isEqualTo("200 {\"compatibilityLevel\":\"BACKWARD\",\"compatibilityPolicy\":\"LENIENT\"}");
    assertThat(registry.post("/subjects/rides-value/versions", now))
        .startsWith("200 {\"id\":2,\"version\":2,");
  }

  @Test
  void aSchemaIsComparedWithAVersionThatCameInBetween() {
    registry.register("rides-value", RIDE);
    registry.meanwhile(() -> registry.put("/config/rides-value", "{\"compatibility\":\"FULL\"}"));

    String removesField = "{\"type\":\"record\",\"name\":\"Ride\",\"fields\":[]}";
    assertThat(registry.register("rides-value", removesField)).startsWith("409 ");

    registry.meanwhile(() -> registry.register("rides-value", LONG_RIDE));
    String changesType = LONG_RIDE.replace("\"string\",\"default\":\"\"", "\"int\",\"default\":0");
    assertThat(registry.register("rides-value", changesType)).startsWith("409 ");
  }

  @Test
  void deletedVersionsStayReadableUntilTheyAreDeletedForGood() {
    registry.register("rides-value", RIDE);
    registry.register("rides-value", LONG_RIDE);

    assertThat(registry.delete("/subjects/rides-value/versions/1?permanent=true"))
        .startsWith("404 {\"error_code\":40407,");
    assertThat(registry.delete("/subjects/rides-value/versions/latest")).isEqualTo("200 2");
    assertThat(registry.delete("/subjects/rides-value/versions/2"))
        .startsWith("404 {\"error_code\":40406,");
    assertThat(registry.get("/subjects/rides-value/versions")).isEqualTo("200 [1]");
    assertThat(registry.get("/subjects/rides-value/versions?deletedAsNegative=true"))
        .isEqualTo("200 [1,-2]");
    assertThat(registry.get("/subjects/rides-value/versions/2")).startsWith("404 ");
    assertThat(registry.get("/subjects/rides-value/versions/2?deleted=true"))
        .endsWith("\"deleted\":true}");
    assertThat(registry.get("/schemas/ids/2")).startsWith("200 ");

    assertThat(registry.delete("/subjects/rides-value?permanent=true"))
        .startsWith("404 {\"error_code\":40405,");
    assertThat(registry.delete("/subjects/rides-value")).isEqualTo("200 [1]");
    assertThat(registry.delete("/subjects/rides-value")).startsWith("404 {\"error_code\":40404,");
    assertThat(registry.get("/subjects")).isEqualTo("200 []");
    assertThat(registry.get("/subjects?deleted=true")).isEqualTo("200 [\"rides-value\"]");
    assertThat(registry.get("/schemas/ids/1")).startsWith("200 ");

    registry.put("/config/rides-value", "{\"compatibility\":\"FULL\"}");
    assertThat(registry.delete("/subjects/rides-value?permanent=true")).isEqualTo("200 [1,2]");
    assertThat(registry.get("/schemas/ids/1")).startsWith("404 {\"error_code\":40403,");
    assertThat(registry.get("/config/rides-value")).startsWith("404 {\"error_code\":40408,");
  }

  @Test
  void aSchemaThatComesAgainKeepsItsIdAndGetsANewVersion() {
    registry.register("rides-value", RIDE);
    registry.delete("/subjects/rides-value");

    assertThat(registry.register("rides-value", RIDE)).startsWith("200 {\"id\":1,\"version\":2,");
    assertThat(registry.get("/subjects/rides-value/versions?deleted=true")).isEqualTo("200 [2]");
  }

  @Test
  void idsAreNeverUsedAgain() {
    registry.register("rides-value", RIDE);
    registry.delete("/subjects/rides-value");
    registry.delete("/subjects/rides-value?permanent=true");
    registry.restart();

    assertThat(registry.register("rides-value", LONG_RIDE))
        .startsWith("200 {\"id\":2,\"version\":1,");
  }

  @Test
  void whatIsUsedCannotBeDeleted() {
    registry.register("money", record("Money", "cents"));
    String reference = "\"references\":[{\"name\":\"Money\",\"subject\":\"money\",\"version\":%d}]";
    String price =
        "{\"schema\":\"{\\\"type\\\":\\\"record\\\",\\\"name\\\":\\\"Price\\\",\\\"fields\\\":"
            + "[{\\\"name\\\":\\\"net\\\",\\\"type\\\":\\\"Money\\\"}]}\","
            + reference
            + "}";

    assertThat(registry.post("/subjects/prices-value/versions", price.formatted(7)))
        .startsWith("422 {\"error_code\":42201,")
        .contains("version 7 of subject 'money'");
    assertThat(registry.post("/subjects/prices-value/versions", price.formatted(-1)))
        .startsWith("200 {\"id\":2,");
    assertThat(registry.get("/subjects/prices-value/versions/1")).contains(reference.formatted(1));
    assertThat(registry.get("/subjects/money/versions/1/referencedby")).isEqualTo("200 [2]");
    assertThat(registry.get("/schemas/ids/2/schema?format=resolved")).contains("cents");

    assertThat(registry.delete("/subjects/money")).startsWith("422 {\"error_code\":42206,");
    assertThat(registry.delete("/subjects/money/versions/1"))
        .startsWith("422 {\"error_code\":42206,");
    registry.delete("/subjects/prices-value");
    assertThat(registry.delete("/subjects/money")).isEqualTo("200 [1]");
    assertThat(registry.delete("/subjects/money?permanent=true"))
        .as("records with the other schema can still be read")
        .startsWith("422 {\"error_code\":42206,");
  }

  @Test
  void modesForbidChangesOrTakeSchemasWithTheirIds() {
    registry.register("rides-value", RIDE);

    assertThat(registry.get("/mode")).isEqualTo("200 {\"mode\":\"READWRITE\"}");
    assertThat(registry.get("/mode/rides-value")).startsWith("404 {\"error_code\":40409,");
    assertThat(registry.put("/mode/rides-value", "{\"mode\":\"READONLY\"}"))
        .isEqualTo("200 {\"mode\":\"READONLY\"}");
    assertThat(registry.register("rides-value", LONG_RIDE))
        .startsWith("422 {\"error_code\":42205,");
    assertThat(registry.delete("/subjects/rides-value")).startsWith("422 {\"error_code\":42205,");
    assertThat(registry.put("/mode", "{\"mode\":\"IMPORT\"}"))
        .startsWith("422 {\"error_code\":42205,");
    assertThat(registry.put("/mode", "{\"mode\":\"SOME\"}"))
        .startsWith("422 {\"error_code\":42204,");

    registry.put("/mode/old-value", "{\"mode\":\"IMPORT\"}");
    String imported = "{\"id\":%d,\"version\":3," + RegistryInMemory.body(OTHER_RIDE).substring(1);
    assertThat(registry.register("old-value", OTHER_RIDE)).startsWith("422 {\"error_code\":42205,");
    assertThat(registry.post("/subjects/old-value/versions", imported.formatted(1)))
        .startsWith("422 {\"error_code\":42207,");
    assertThat(registry.post("/subjects/old-value/versions", imported.formatted(70)))
        .startsWith("200 {\"id\":70,\"version\":3,");
    assertThat(registry.post("/subjects/new-value/versions", imported.formatted(71)))
        .startsWith("422 {\"error_code\":42205,");
    assertThat(registry.register("new-value", LONG_RIDE)).startsWith("200 {\"id\":71,");
    assertThat(registry.delete("/mode/old-value")).isEqualTo("200 {\"mode\":\"IMPORT\"}");
  }

  @Test
  void aContextHasItsOwnIds() {
    registry.register("rides-value", RIDE);
    assertThat(registry.register(":.staging:rides-value", LONG_RIDE))
        .startsWith("200 {\"id\":1,\"version\":1,");

    assertThat(registry.get("/contexts")).isEqualTo("200 [\".\",\".staging\"]");
    assertThat(registry.get("/schemas/ids/1/schema")).isEqualTo("200 " + RIDE);
    assertThat(registry.get("/schemas/ids/1/schema?subject=:.staging:"))
        .isEqualTo("200 " + LONG_RIDE);
    assertThat(registry.get("/subjects/:.:rides-value/versions")).isEqualTo("200 [1]");

    registry.put("/config/:.staging:", "{\"compatibility\":\"NONE\"}");
    assertThat(registry.register(":.staging:rides-value", OTHER_RIDE)).startsWith("200 {\"id\":2,");
    assertThat(registry.delete("/contexts/.staging")).startsWith("422 {\"error_code\":42205,");
    registry.delete("/subjects/:.staging:rides-value");
    registry.delete("/subjects/:.staging:rides-value?permanent=true");
    assertThat(registry.delete("/contexts/.staging")).isEqualTo("204");
    assertThat(registry.get("/contexts")).isEqualTo("200 [\".\"]");
  }

  /** One record must hold the last IDs of all contexts, and they are never forgotten. */
  @Test
  @Tag("pre-merge")
  void contextsAreChargedAndLimitedAlsoWhenTheyAreEmpty() {
    String padding = "€".repeat(248);
    int count = 0;
    while (registry.register(":.%s%s:s".formatted(count, padding), RIDE).startsWith("200")) {
      registry.delete("/subjects/:.%s%s:s".formatted(count, padding));
      registry.delete("/subjects/:.%s%s:s?permanent=true".formatted(count, padding));
      assertThat(++count).isLessThan(600);
    }

    assertThat(registry.register(":.other%s:s".formatted(padding), RIDE))
        .contains("42209", "no room for another context");
    assertThat(registry.state().sizeInBytes()).isGreaterThan(500L * count);
    assertThat(registry.replayedAfterCompaction().sizeInBytes())
        .isEqualTo(registry.state().sizeInBytes());
    assertThat(registry.log().getLast().getValue()).hasSizeLessThan(1_000_000);
    assertThat(registry.register(":.0%s:s".formatted(padding), RIDE)).startsWith("200 {\"id\":2,");
    assertThat(registry.register("rides-value", RIDE)).startsWith("200");
  }

  @Test
  void aNewContextHasAShortName() {
    assertThat(registry.register(":.%s:s".formatted("x".repeat(255)), RIDE))
        .contains("42209", "255 characters");
    assertThat(registry.register(":.%s:s".formatted("x".repeat(254)), RIDE)).startsWith("200");
  }

  @Test
  void fieldsOfNewerClientsAreKeptOrIgnored() {
    String body =
        "{\"ruleSet\":{\"domainRules\":[]},\"metadata\":{\"properties\":{\"team\":\"a\"}},"
            + "\"schemaTagsToAdd\":null,\"id\":null,\"version\":-1,"
            + RegistryInMemory.body(RIDE).substring(1);
    assertThat(registry.post("/subjects/rides-value/versions", body)).startsWith("200 {\"id\":1,");
    assertThat(registry.post("/subjects/rides-value/versions", body.replace("team", "owner")))
        .as("other metadata are another content")
        .startsWith("200 {\"id\":2,");

    assertThat(registry.get("/schemas/ids/1")).contains("\"ruleSet\":{\"domainRules\":[]}");
    assertThat(registry.get("/subjects/rides-value/versions/1"))
        .contains("\"ruleSet\":{\"domainRules\":[]}");
    assertThat(registry.get("/subjects/rides-value/metadata?key=team&value=a"))
        .contains("\"version\":1");
    assertThat(registry.get("/subjects/rides-value/metadata?key=team&value=b")).startsWith("404 ");
  }

  @Test
  void aFullRegistryRejectsSchemas() {
    registry.register("rides-value", RIDE);
    registry.limit(registry.state().sizeInBytes() + 100);

    assertThat(registry.register("rides-value", LONG_RIDE))
        .startsWith("422 {\"error_code\":42209,");
    assertThat(registry.register("rides-value", RIDE)).startsWith("200 {\"id\":1,");
  }

  /** Whatever a user makes: schemas, configs, modes or long names. */
  @Test
  void oneUserLeavesAQuarterOfTheRegistryToOthers() {
    registry.limit(100_000);
    String full = "422 {\"error_code\":42209,";
    String long1 = "{\"%s\":1}".formatted("k".repeat(10_000));
    String long2 = ":.%s:rides".formatted("c".repeat(10_000));

    assertThat(registry.put("/config/rides", long1)).startsWith("200 ");
    assertThat(registry.put("/mode/" + long2, "{\"mode\":\"READONLY\"}")).startsWith("200 ");
    assertThat(registry.put("/mode/x" + long2, "{\"mode\":\"READONLY\"}")).startsWith("200 ");
    assertThat(registry.put("/config/:.a:rides", long1)).startsWith(full).contains("User:ada");
    assertThat(registry.put("/mode/" + long2 + "-key", "{\"mode\":\"READONLY\"}")).startsWith(full);
    assertThat(registry.register("rides-value", record("Ride", "k".repeat(12_000))))
        .startsWith(full);
    assertThat(registry.get("/config/rides")).doesNotContain("User:ada");

    registry.logIn("bob");
    assertThat(registry.register("trips-value", record("Trip", "k".repeat(12_000))))
        .startsWith("200 ");
    assertThat(registry.put("/mode", "{\"mode\":\"READONLY\"}")).startsWith("200 ");
  }

  @ParameterizedTest
  @ValueSource(strings = {"schemas", "deleted schemas", "configs", "modes"})
  void aUserWithManyTopicsLeavesRoomForOthersAlsoAfterARestart(String kind) {
    registry.limit(100_000);
    for (int round = 0; round < 2; round++) {
      String reply = "200 ";
      for (int i = 0; reply.startsWith("200 "); i++) {
        String subject = "a" + round + "-" + i;
        reply =
            switch (kind) {
              case "configs" -> registry.put("/config/" + subject, "{\"ritsemOwner\":" + i + "}");
              case "modes" -> registry.put("/mode/" + subject, "{\"mode\":\"READONLY\"}");
              default -> registry.register(subject, record("R" + i, "k"));
            };
        if (kind.equals("deleted schemas")) {
          registry.delete("/subjects/" + subject);
        }
      }
      assertThat(reply).startsWith("422 {\"error_code\":42209,");
      registry.restart();
    }

    assertThat(registry.state().sizeInBytes()).isBetween(73_000L, 75_000L);
    registry.logIn("bob");
    assertThat(registry.register("trips-value", record("Trip", "k".repeat(8_000))))
        .startsWith("200 ");
  }

  /** The log has a copy for each subject, and a new leader reads them all. */
  @Test
  void oneSchemaUnderManySubjectsCannotMakeALongLog() {
    registry.limit(200_000);
    String schema = record("Ride", "k".repeat(20_000));
    int subjects = 0;
    while (registry.register("a" + subjects, schema).startsWith("200 ")) {
      subjects++;
    }

    assertThat(subjects).isBetween(20, 30);
    assertThat(registry.state().sizeInBytes()).as("the memory is shared").isLessThan(60_000);
    registry.restart();
    assertThat(registry.register("more", schema)).contains("42209", "User:ada");
    registry.delete("/subjects/a0");
    registry.delete("/subjects/a0?permanent=true");
    assertThat(registry.register("a0", schema)).startsWith("200 ");
    registry.logIn("bob");
    assertThat(registry.register("trips-value", record("Trip", "k".repeat(12_000))))
        .startsWith("200 ");
  }

  @Test
  @Tag("pre-merge")
  void aCommonSchemaFitsUnderAThousandSubjectsOfASmallNode() {
    registry.limit(4_000_000);
    String schema = record("Ride", "k".repeat(10_000));

    for (int i = 0; i < 1_000; i++) {
      assertThat(registry.register("rides-" + i + "-value", schema)).startsWith("200 ");
    }
  }

  @Test
  void smallThingsThatClientsAskFor() {
    assertThat(registry.get("/")).isEqualTo("200 {}");
    assertThat(registry.get("/schemas/types")).contains("\"AVRO\"");
    assertThat(
            registry.get(
                "/associations/resources/-/rides?resourceType=topic&associationType=value"))
        .isEqualTo("200 []");
    assertThat(registry.get("/v1/metadata/id")).contains("\"kafka-cluster\":\"cluster\"");
    assertThat(registry.get("/v1/metadata/version")).startsWith("200 {");
    assertThat(registry.log()).as("reading writes nothing").isEmpty();
  }

  @Test
  void halfOfASurrogatePairIsRefused() {
    String versions = "/subjects/a/versions";
    assertThat(
            List.of(
                registry.put("/config/a", "{\"a\":\"\\ud800\"}"),
                registry.put("/config/a", "{\"\\udc00\":1}"),
                registry.put("/config/:.\ud800:", "{\"compatibility\":\"NONE\"}"),
                registry.post(
                    versions, "{\"schema\":\"\\\"int\\\"\",\"metadata\":{\"a\":[\"\\ud800\"]}}"),
                registry.post(
                    versions, "{\"schema\":\"\\\"int\\\"\",\"ruleSet\":{\"a\":\"\\ud800x\"}}"),
                registry.register("a\ud800", RIDE),
                registry.register("a", RIDE.replace("\"fields", "\"doc\":\"\\ud800\",\"fields"))))
        .allSatisfy(reply -> assertThat(reply).startsWith("400 ").contains("surrogate"));
    assertThat(registry.log()).isEmpty();
    assertThat(registry.put("/config/a", "{\"a\":\"\\ud83d\\ude00\"}")).startsWith("200 ");
  }
}
