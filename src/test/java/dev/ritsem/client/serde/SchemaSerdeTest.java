package dev.ritsem.client.serde;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Message;
import com.sun.net.httpserver.HttpServer;
import dev.ritsem.client.SecuredNode;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.testkit.RitsemCluster;
import dev.ritsem.testkit.RitsemTest;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.apache.avro.Schema;
import org.apache.avro.SchemaBuilder;
import org.apache.avro.generic.GenericRecord;
import org.apache.avro.generic.GenericRecordBuilder;
import org.apache.avro.util.ClassSecurityValidator;
import org.apache.kafka.common.errors.SerializationException;
import org.apache.kafka.common.serialization.Serde;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@RitsemTest
@Timeout(120)
class SchemaSerdeTest {
  private static final byte[] UNKNOWN = {0, 0, 1, 0, 0, '1'};

  private String url;
  private String topic;
  private SchemaRegistry registry;

  @BeforeEach
  void connect(RitsemCluster cluster, org.junit.jupiter.api.TestInfo test) {
    url = cluster.schemaRegistryUrl();
    topic = test.getTestMethod().orElseThrow().getName();
    registry = SchemaRegistry.create(url);
  }

  @Test
  void avroEvolvesInBothDirectionsAndRejectsBreakingChanges() {
    Schema next =
        SchemaBuilder.record("shop.Order")
            .fields()
            .nullableInt("tip", 7)
            .requiredInt("id")
            .endRecord();
    Schema first = SchemaBuilder.record("shop.Order").fields().requiredInt("id").endRecord();
    GenericRecord old = new GenericRecordBuilder(first).set("id", 1).build();
    GenericRecord current = new GenericRecordBuilder(next).set("id", 1).build();
    var before = AvroSerde.of(first, registry);
    var after = AvroSerde.of(next, registry);

    assertThat(read(after, write(before, old))).isEqualTo(current);
    assertThat(read(before, write(after, current))).isEqualTo(old);
    assertThatThrownBy(() -> write(before, current)).isInstanceOf(SerializationException.class);
    assertThatThrownBy(
            () -> write(AvroSerde.of(ShopSchemas.ORDER_AVRO, registry), ShopSchemas.avro(1)))
        .hasCauseInstanceOf(SchemaRegistryException.class)
        .hasMessageContaining("not compatible");
  }

  @Test
  void avroFindsAndReadsASchemaWithReferencesWithoutRegistering() throws Exception {
    var serde =
        AvroSerde.of(
            ShopSchemas.ORDER_AVRO,
            SchemaRegistry.create(
                Map.of("schema.registry.url", url, "auto.register.schemas", "false")));
    assertThatThrownBy(() -> write(serde, ShopSchemas.avro(1)))
        .hasMessageContaining("auto.register.schemas is false");
    registry.versionOf("money", schema("AVRO", ShopSchemas.MONEY_AVRO.toString()));
    ObjectNode order =
        schema(
            "AVRO",
            """
            {"type": "record", "name": "shop.Order", "fields": [
              {"name": "id", "type": "int"}, {"name": "price", "type": "shop.Money"}]}\
            """);
    order
        .putArray("references")
        .addObject()
        .put("name", "shop.Money")
        .put("subject", "money")
        .put("version", 1);
    registry.versionOf(topic + "-value", order);

    assertRoundTrip(serde, ShopSchemas.avro(1));
  }

  @Test
  void generatedAvroClassesWorkOnceTrusted() {
    assertThatThrownBy(() -> AvroSerde.of(GeneratedTrip.class, registry))
        .isInstanceOf(SecurityException.class)
        .hasMessageContaining("SERIALIZABLE_PACKAGES");
    var before = ClassSecurityValidator.getGlobal();
    ClassSecurityValidator.setGlobal(type -> type == GeneratedTrip.class);
    try {
      var serde = AvroSerde.of(GeneratedTrip.class, registry);
      GeneratedTrip trip = new GeneratedTrip();
      trip.put(0, Instant.ofEpochMilli(5));
      assertRoundTrip(serde, trip);
    } finally {
      ClassSecurityValidator.setGlobal(before);
    }
  }

  @Test
  void protobufRegistersItsImportsAndKeysHaveTheirOwnSubject() throws Exception {
    assertRoundTrip(
        ProtobufSerde.of(ShopSchemas.protobuf(0), registry).forKeys(), ShopSchemas.protobuf(1));
    assertThat(registry.client().version(topic + "-key", 1).at("/references/0/subject").asText())
        .isEqualTo("money.proto");
  }

  @Test
  void protobufTellsTheMessagesOfAFileApart() {
    Descriptor outer =
        ShopSchemas.file(
                """
                name: "nested.proto" syntax: "proto3" dependency: "google/protobuf/empty.proto"
                message_type { name: "A" }
                message_type { name: "B"
                  field { name: "tags" number: 1 label: LABEL_REPEATED type: TYPE_MESSAGE type_name: ".B.TagsEntry" }
                  nested_type { name: "TagsEntry" options { map_entry: true }
                    field { name: "key" number: 1 label: LABEL_OPTIONAL type: TYPE_STRING }
                    field { name: "value" number: 2 label: LABEL_OPTIONAL type: TYPE_STRING } }
                  nested_type { name: "C" } }\
                """,
                com.google.protobuf.EmptyProto.getDescriptor())
            .findMessageTypeByName("B");
    Message nested = ShopSchemas.message(outer.findNestedTypeByName("C"), "");
    var serde = ProtobufSerde.of(nested, registry);
    byte[] bytes = write(serde, nested);

    assertThat(bytes).hasSize(8).endsWith(4, 2, 2);
    assertThat(read(serde, bytes)).isEqualTo(nested);
    assertThatThrownBy(
            () -> read(ProtobufSerde.of(ShopSchemas.message(outer, ""), registry), bytes))
        .isInstanceOf(SerializationException.class)
        .hasMessageContaining("B.C, not B");
  }

  @Test
  void jsonIsValidatedAgainstReferencedSchemas() throws Exception {
    registry.versionOf(
        "money.json", schema("JSON", "{\"properties\": {\"cents\": {\"minimum\": 0}}}"));
    var serde =
        JsonSchemaSerde.of(
            JsonSerde.of(ShopSchemas.Order.class),
            ShopSchemas.ORDER_JSON,
            registry,
            ShopSchemas.MONEY_JSON);

    assertRoundTrip(serde, ShopSchemas.json(1));
    assertThat(serde.serializer().serialize(topic, null)).isNull();
    assertThat(serde.deserializer().deserialize(topic, null)).isNull();
    assertThatThrownBy(() -> write(serde, ShopSchemas.json(-1000)))
        .isInstanceOf(SerializationException.class)
        .hasMessageContaining("cents");
  }

  @Test
  void damagedRecordsArePoison() {
    var serde = AvroSerde.of(ShopSchemas.ORDER_AVRO, registry);
    byte[] valid = write(serde, ShopSchemas.avro(1));
    byte[] hugeString =
        ByteBuffer.allocate(11).put(valid, 0, 6).put(new byte[] {-2, -1, -1, -1, 14}).array();
    byte[] otherFormat = write(numbers(registry).forKeys(), 1);

    for (byte[] bytes :
        List.of(new byte[0], "plain text".getBytes(UTF_8), hugeString, otherFormat, UNKNOWN)) {
      assertThatThrownBy(() -> read(serde, bytes)).isInstanceOf(SerializationException.class);
    }
  }

  @Test
  void anUnknownIdIsNotPoisonIfTheRegistryDoesNotKnowTheTopic() {
    assertThatThrownBy(() -> read(numbers(registry), UNKNOWN))
        .hasCauseInstanceOf(SchemaRegistryException.class);
  }

  @Test
  void anUnknownIdIsLookedUpAgainLater() {
    ManualClock clock = new ManualClock(0);
    var serde = numbers(SchemaRegistry.create(Map.of("schema.registry.url", url), clock));
    write(serde, 1);
    assertThatThrownBy(() -> read(serde, UNKNOWN)).isInstanceOf(SerializationException.class);
    clock.advanceMs(1_001);
    assertThatThrownBy(() -> serde.deserializer().deserialize(topic, UNKNOWN))
        .isInstanceOf(SchemaPendingException.class);
  }

  @Test
  void failsOverToTheNextUrlAndGivesUpAfterTheTimeout() {
    String down = "http://127.0.0.1:1";
    assertRoundTrip(numbers(SchemaRegistry.create(down + "," + url)), 1);
    assertThatThrownBy(() ->
            read(numbers(SchemaRegistry.create(down).withTimeout(Duration.ofMillis(50))), UNKNOWN))
        .hasCauseInstanceOf(SchemaRegistryException.class);
  }

  @ParameterizedTest
  @ValueSource(strings = {"503", "429", "empty", "huge"})
  void retriesAfterABadResponse(String fault) throws Exception {
    assertRecoversFrom(fault);
  }

  @Test
  @Tag("nightly")
  void retriesAfterAResponseThatNeverEnds() throws Exception {
    assertRecoversFrom("stalled");
  }

  private void assertRecoversFrom(String fault) throws IOException {
    AtomicInteger requests = new AtomicInteger();
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          String now = requests.incrementAndGet() == 1 ? fault : "200";
          String schema =
              "{\"schemaType\": \"JSON\", \"schema\": \"true\"}"
                  + " ".repeat(now.equals("huge") ? 4_000_000 : 0);
          exchange.sendResponseHeaders(now.matches("\\d+") ? Integer.parseInt(now) : 200, 0);
          exchange.getResponseBody().write((now.equals("empty") ? "" : schema).getBytes(UTF_8));
          exchange.getResponseBody().flush();
          if (!now.equals("stalled")) {
            exchange.close();
          }
        });
    server.start();
    try {
      var serde =
          numbers(SchemaRegistry.create("http://localhost:" + server.getAddress().getPort()));
      assertThat(read(serde, UNKNOWN)).isEqualTo(1);
      assertThat(serde.deserializer().deserialize(topic, UNKNOWN)).isEqualTo(1);
      assertThat(requests).hasValue(2);
    } finally {
      server.stop(0);
    }
  }

  @Test
  @Tag("nightly")
  void authenticatesOverTls(@TempDir Path directory) throws Exception {
    try (SecuredNode node = new SecuredNode(directory)) {
      Map<String, String> properties = new HashMap<>();
      properties.put("schema.registry.url", node.registryUrl());
      properties.put("schema.registry.ssl.truststore.type", "PEM");
      properties.put("schema.registry.ssl.truststore.location", node.authorities().toString());
      properties.put("basic.auth.user.info", SecuredNode.USERNAME + ":" + SecuredNode.PASSWORD);
      assertRoundTrip(numbers(SchemaRegistry.create(properties)), 1);

      properties.put("basic.auth.user.info", SecuredNode.USERNAME + ":wrong");
      assertThatThrownBy(() -> read(numbers(SchemaRegistry.create(properties)), UNKNOWN))
          .hasCauseInstanceOf(SchemaRegistryException.class)
          .hasMessageContaining("401");
    }
  }

  @ParameterizedTest
  @ValueSource(classes = {JsonAlone.class, AvroAlone.class, ProtobufAlone.class})
  @Tag("pre-merge")
  void eachFormatNeedsOnlyItsOwnLibrary(Class<?> program) throws Exception {
    String own =
        program == AvroAlone.class
            ? "|avro-.*"
            : program == ProtobufAlone.class ? "|protobuf-java-\\d.*" : "";
    List<URL> jars = new ArrayList<>();
    for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
      File file = new File(entry);
      if (file.isDirectory()
          || file.getName().matches("(ritsem|jackson|kafka-clients|slf4j-api|re2j).*" + own)) {
        jars.add(file.toURI().toURL());
      }
    }
    try (URLClassLoader loader =
        new URLClassLoader(jars.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
      Class<?> isolated = loader.loadClass(program.getName());
      assertThat(isolated.getMethod("run", String.class).invoke(null, url)).isEqualTo(true);
    }
  }

  public interface JsonAlone {
    static boolean run(String url) {
      return Blocking.survives(
          JsonSchemaSerde.of(JsonSerde.of(Integer.class), "{}", SchemaRegistry.create(url)),
          "json",
          1);
    }
  }

  public interface AvroAlone {
    static boolean run(String url) {
      Schema schema = SchemaBuilder.record("A").fields().nullableInt("n", 1).endRecord();
      return Blocking.survives(
          AvroSerde.of(schema, SchemaRegistry.create(url)),
          "avro",
          new GenericRecordBuilder(schema).build());
    }
  }

  public interface ProtobufAlone {
    static boolean run(String url) {
      var value = com.google.protobuf.StringValue.of("a");
      return Blocking.survives(
          ProtobufSerde.of(value, SchemaRegistry.create(url)), "protobuf", value);
    }
  }

  interface Blocking {
    static <T> T call(Supplier<T> call) {
      try {
        return call.get();
      } catch (SchemaPendingException pending) {
        pending.ready().toCompletableFuture().join();
        return call.get();
      }
    }

    static <T> boolean survives(Serde<T> serde, String topic, T value) {
      byte[] bytes = call(() -> serde.serializer().serialize(topic, value));
      return value.equals(call(() -> serde.deserializer().deserialize(topic, bytes)));
    }
  }

  private static SchemaSerde<Integer> numbers(SchemaRegistry registry) {
    return JsonSchemaSerde.of(JsonSerde.of(Integer.class), "{\"type\": \"integer\"}", registry);
  }

  private static ObjectNode schema(String type, String text) {
    return JsonNodeFactory.instance.objectNode().put("schemaType", type).put("schema", text);
  }

  private <T> void assertRoundTrip(Serde<T> serde, T value) {
    assertThat(read(serde, write(serde, value))).isEqualTo(value);
  }

  private <T> byte[] write(Serde<T> serde, T value) {
    return Blocking.call(() -> serde.serializer().serialize(topic, value));
  }

  private <T> T read(Serde<T> serde, byte[] bytes) {
    return Blocking.call(() -> serde.deserializer().deserialize(topic, bytes));
  }
}
