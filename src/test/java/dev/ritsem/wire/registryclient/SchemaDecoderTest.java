package dev.ritsem.wire.registryclient;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import dev.ritsem.base.BrokerId;
import dev.ritsem.base.concurrent.IdleThreads;
import dev.ritsem.base.config.SettingsException;
import dev.ritsem.base.limit.AttemptExecutor;
import dev.ritsem.base.limit.AttemptThreads;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.limit.OperationLimit;
import dev.ritsem.base.limit.PeakMemory;
import dev.ritsem.base.time.Clock;
import dev.ritsem.base.time.SystemClock;
import dev.ritsem.broker.security.TestCertificate;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.wire.registryclient.SchemaDecoder.Decoded;
import dev.ritsem.wire.schema.InvalidSchemaException;
import dev.ritsem.wire.schema.SchemaType;
import java.io.ByteArrayOutputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.math.BigDecimal;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.avro.Conversions;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericData;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.SslConfigs;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;
import org.apache.kafka.common.utils.internals.ByteUtils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SchemaDecoderTest {
  private static final int CACHE_BYTES = 1_000_000;

  private TestRegistry registry;

  @BeforeEach
  void start() throws Exception {
    registry = TestRegistry.start();
  }

  @AfterEach
  void stop() {
    registry.close();
  }

  private SchemaDecoder decoder() {
    return decoder(Map.of("schema.registry.url", registry.url()));
  }

  /** The first schema of a kind loads a library, which takes seconds on a busy machine. */
  private static SchemaDecoder decoder(Map<String, String> properties) {
    return SchemaDecoder.of(
            properties,
            Duration.ofMinutes(1),
            CACHE_BYTES,
            MemoryBudget.unlimited(),
            SystemClock.INSTANCE)
        .orElseThrow();
  }

  /** A registry that responds at once. */
  @FunctionalInterface
  interface ImmediateSource extends KnownSchemas.Source {
    SchemaLookup.Parsed readNow(int id) throws IOException;

    @Override
    default CompletionStage<SchemaLookup.Parsed> read(int id, AttemptExecutor threads) {
      try {
        return CompletableFuture.completedFuture(readNow(id));
      } catch (IOException e) {
        return CompletableFuture.failedFuture(e);
      }
    }
  }

  private static SchemaDecoder decoder(
      ImmediateSource source, Executor reading, Duration wait, Clock clock) {
    return new SchemaDecoder(
        new KnownSchemas(
            account -> source,
            CACHE_BYTES,
            MemoryBudget.unlimited(),
            new AttemptThreads(reading, reading, clock),
            wait,
            clock),
        true);
  }

  /** Decodes as readers do: once more after the schema was read. */
  private static Decoded decode(SchemaDecoder decoder, byte[] value) {
    Set<Integer> missing = new HashSet<>();
    Decoded decoded = decoder.decode(ByteBuffer.wrap(value), missing);
    if (!missing.isEmpty()) {
      decoder.read(missing).toCompletableFuture().orTimeout(60, TimeUnit.SECONDS).join();
      decoded = decoder.decode(ByteBuffer.wrap(value), missing);
    }
    return requireNonNull(decoded);
  }

  private static byte[] value(int schema, int... bytes) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.writeBytes(TestRegistry.prefix(schema));
    for (int one : bytes) {
      out.write(one);
    }
    return out.toByteArray();
  }

  @Test
  void avroIsReadWithTheSchemasThatItUses() throws Exception {
    String money =
        """
        {"type": "record", "name": "Money", "namespace": "shop", "fields": [
          {"name": "amount", "type":
            {"type": "bytes", "logicalType": "decimal", "precision": 9, "scale": 2}}]}\
        """;
    String order =
        """
        {"type": "record", "name": "Order", "namespace": "shop", "fields": [
          {"name": "id", "type": "long"},
          {"name": "at", "type": {"type": "long", "logicalType": "timestamp-millis"}},
          {"name": "price", "type": ["null", "shop.Money"]},
          {"name": "tags", "type": {"type": "map", "values": "double"}},
          {"name": "notes", "type": {"type": "array", "items": "string"}},
          {"name": "state",
            "type": {"type": "enum", "name": "State", "symbols": ["OPEN", "PAID"]}}]}\
        """;
    registry.add("/subjects/shop%20money/versions/3", "AVRO", money, List.of());
    registry.add(
        "/schemas/ids/7",
        "AVRO",
        order,
        List.of(Map.of("name", "shop.Money", "subject", "shop money", "version", 3)));
    Schema.Parser parser = new Schema.Parser();
    Schema moneySchema = parser.parse(money);
    Schema schema = parser.parse(order);
    GenericData.Record price = new GenericData.Record(moneySchema);
    Schema amount = moneySchema.getField("amount").schema();
    price.put(
        "amount",
        new Conversions.DecimalConversion()
            .toBytes(new BigDecimal("-7.90"), amount, amount.getLogicalType()));
    GenericData.Record value = new GenericData.Record(schema);
    value.put("id", -5L);
    value.put("at", 1_000L);
    value.put("price", price);
    value.put("tags", Map.of("weight", 1.5));
    value.put("notes", List.of("a", "ß"));
    value.put("state", new GenericData.EnumSymbol(schema.getField("state").schema(), "PAID"));

    Decoded decoded = decode(decoder(), TestRegistry.avro(7, schema, value));

    assertThat(decoded.problem()).isEmpty();
    assertThat(decoded.format()).isEqualTo("avro");
    assertThat(decoded.json())
        .isEqualTo(
            "{\"id\":-5,\"at\":\"1970-01-01T00:00:01Z\",\"price\":{\"amount\":-7.90},"
                + "\"tags\":{\"weight\":1.5},\"notes\":[\"a\",\"ß\"],\"state\":\"PAID\"}");
  }

  @Test
  void largeSchemasOfOneAccountDoNotEvictThoseOfAnother() {
    for (long length : List.of(CACHE_BYTES / 100L, 10L * CACHE_BYTES)) {
      SchemaDecoder all =
          decoder(
              id -> new SchemaLookup.Parsed(anyJson().schema(), id == 1 ? 4 : length),
              Runnable::run,
              Duration.ofMinutes(1),
              new ManualClock(0));
      assertThat(decode(all.forAccount("ada"), value(1, '7')).json()).isEqualTo("7");

      for (int id = 2; id < 20; id++) {
        assertThat(decode(all.forAccount("eve"), value(id, '7')).json()).isEqualTo("7");
      }

      Set<Integer> missing = new HashSet<>();
      all.forAccount("ada").decode(ByteBuffer.wrap(value(1, '7')), missing);
      assertThat(missing).isEmpty();
    }
  }

  private static SchemaLookup.Parsed anyJson() {
    try {
      return new SchemaLookup.Parsed(SchemaType.JSON.parse("true", List.of()), 4);
    } catch (InvalidSchemaException e) {
      throw new AssertionError(e);
    }
  }

  @Test
  void furtherSchemasAreReadAfterOneOnWhichALibraryFails() {
    SchemaDecoder decoder =
        decoder(
            id -> {
              if (id == 1) {
                throw new AssertionError("unexpected syntax");
              }
              return anyJson();
            },
            IdleThreads.of("schemas", 1),
            Duration.ofMinutes(1),
            new ManualClock(0));

    assertThat(decode(decoder, value(1)).problem()).contains("unexpected syntax");
    assertThat(decode(decoder, value(2, '7')).json()).isEqualTo("7");
  }

  @Test
  void protobufIsReadWithItsImportsAndTheIndexOfTheMessage() {
    registry.add(
        "/schemas/ids/8",
        "PROTOBUF",
        """
        syntax = "proto3";
        package shop;
        import "confluent/meta.proto";
        import "google/protobuf/timestamp.proto";
        import public "money.proto";
        enum First { ZERO = 0; }
        message Other { string x = 1; }
        message Order {
          option (confluent.message_meta) = { doc: "an order" };
          message Line { uint32 count = 1; bool gift = 2; map<string, Money> prices = 3; }
          int64 id = 1;
          google.protobuf.Timestamp at = 2;
        }\
        """,
        List.of(Map.of("name", "money.proto", "subject", "money", "version", 1)));
    registry.add(
        "/subjects/money/versions/1",
        "PROTOBUF",
        "syntax = \"proto3\"; package shop; message Money { int64 units = 1; }",
        List.of());
    SchemaDecoder decoder = decoder();

    // The short form of the first message.
    assertThat(decode(decoder, value(8, 0, 0x0a, 1, 'y')))
        .isEqualTo(new Decoded(8, "protobuf", "{\"x\":\"y\"}", ""));
    // One index, which is 1: the second message. Numbers are zigzag encoded.
    assertThat(decode(decoder, value(8, 2, 2, 0x08, 5, 0x12, 2, 0x08, 1)).json())
        .isEqualTo("{\"id\":5,\"at\":\"1970-01-01T00:00:01Z\"}");
    // Two indexes: the first message inside the second.
    int[] line = {
      4, 2, 0, 0x08, 0xff, 0xff, 0xff, 0xff, 0x0f, 0x1a, 7, 0x0a, 1, 'k', 0x12, 2, 0x08, 9
    };
    assertThat(decode(decoder, value(8, line)))
        .isEqualTo(
            new Decoded(
                8,
                "protobuf",
                "{\"count\":4294967295,\"gift\":false,\"prices\":{\"k\":{\"units\":9}}}",
                ""));
    assertThat(decode(decoder, value(8, 2, 40)).problem()).contains("has no message 20");
  }

  @Test
  void protobufMayImportGooglesCommonTypes() {
    String files =
        "calendar_period color date datetime dayofweek decimal expr fraction interval latlng"
            + " localized_text money month phone_number postal_address quaternion timeofday";
    registry.add(
        "/schemas/ids/10",
        "PROTOBUF",
        "syntax = \"proto3\";"
            + Arrays.stream(files.split(" "))
                .map("import \"google/type/%s.proto\";"::formatted)
                .collect(Collectors.joining())
            + """
            message Invoice {
              google.type.Money total = 1;
              google.type.Date due = 2;
              google.type.DayOfWeek reminder = 3;
            }\
            """,
        List.of());

    int[] invoice = {
      0, 0x0a, 7, 0x0a, 3, 'E', 'U', 'R', 0x10, 5, 0x12, 5, 0x08, 0xea, 0x0f, 0x10, 12, 0x18, 1
    };
    assertThat(decode(decoder(), value(10, invoice)))
        .isEqualTo(
            new Decoded(
                10,
                "protobuf",
                "{\"total\":{\"currency_code\":\"EUR\",\"units\":5,\"nanos\":0},"
                    + "\"due\":{\"year\":2026,\"month\":12,\"day\":0},\"reminder\":\"MONDAY\"}",
                ""));
  }

  @Test
  void aMissingImportIsNamedAsTheReason() {
    registry.add(
        "/schemas/ids/11",
        "PROTOBUF",
        "syntax = \"proto3\"; import \"acme/types.proto\"; message A { acme.Part part = 1; }",
        List.of());

    assertThat(decode(decoder(), value(11, 0, 0x0a, 0)).problem()).contains("acme/types.proto");
  }

  @Test
  void valuesOfJsonSchemaStayAsTheyAre() {
    registry.add("/schemas/ids/9", "JSON", "{\"type\": \"object\"}", List.of());

    assertThat(decode(decoder(), value(9, '{', '"', 'a', '"', ':', '7', '.', '9', '0', '}')).json())
        .isEqualTo("{\"a\":7.90}");
    assertThat(decode(decoder(), value(9, '{', '"')).problem())
        .contains("does not match its schema");
  }

  @Test
  void bytesWithoutASchemaAreNotRequested() {
    SchemaDecoder decoder = decoder();
    Set<Integer> missing = new HashSet<>();

    for (byte[] bytes :
        List.of(
            "plain text".getBytes(StandardCharsets.UTF_8),
            ByteBuffer.allocate(8).putLong(300).array(),
            new byte[] {0, 0, 0})) {
      assertThat(decoder.decode(ByteBuffer.wrap(bytes), missing)).isNull();
    }
    assertThat(missing).isEmpty();
  }

  @Test
  void aValueThatCannotBeDecodedSaysWhy() throws Exception {
    SchemaDecoder decoder = decoder();
    registry.add("/schemas/ids/2", "AVRO", "{\"type\": \"unknown\"}", List.of());
    registry.add("/schemas/ids/3", "XML", "<a/>", List.of());

    assertThat(decode(decoder, value(1, 1)).problem())
        .isEqualTo("not found in the schema registry");
    assertThat(decode(decoder, value(2, 1)).problem()).startsWith("the schema cannot be used");
    assertThat(decode(decoder, value(3, 1)).problem()).contains("unknown schema type XML");
    registry.close();
    assertThat(decode(decoder, value(4, 1)).problem())
        .isEqualTo("the schema registry at localhost:%d does not respond", registry.port());
  }

  @Test
  void aFewBytesCannotStandForMillionsOfValuesOrForDepthWithoutEnd() {
    registry.add("/schemas/ids/1", "AVRO", "{\"type\": \"array\", \"items\": \"null\"}", List.of());
    registry.add(
        "/schemas/ids/2",
        "AVRO",
        "{\"type\": \"record\", \"name\": \"R\", \"fields\": ["
            + "{\"name\": \"next\", \"type\": [\"null\", \"R\"]}]}",
        List.of());
    registry.add("/schemas/ids/3", "AVRO", "\"string\"", List.of());
    int[] deep = new int[100_000];
    Arrays.fill(deep, 2);
    SchemaDecoder decoder = decoder();

    assertThat(decode(decoder, value(1, 0xfe, 0xff, 0xff, 0xff, 0x0f)).problem())
        .isEqualTo("it is too large: its JSON form exceeds 64,500 bytes");
    assertThat(decode(decoder, value(2, deep)).problem()).contains("does not match its schema");
    assertThat(decode(decoder, value(3, 0xfe, 0xff, 0xff, 0xff, 0x0f)).problem())
        .contains("the value is truncated");
  }

  @Test
  void theJsonOfAValueIsLimitedByTheHeapInBytesOfUtf8() {
    String name = "一".repeat(30);
    registry.add(
        "/schemas/ids/1",
        "AVRO",
        """
        {"type": "array", "items":
          {"type": "record", "name": "R", "fields": [{"name": "%s", "type": "int"}]}}
        """
            .formatted(name),
        List.of());
    long limit = Math.min(OperationLimit.DECODED_VALUE.bytes(), SchemaDecoder.JSON_BYTES_MAX);
    int fitting = (int) (limit - 1) / (3 * name.length() + "{'':0},".length());
    SchemaDecoder decoder = decoder();

    assertThat(decode(decoder, zeros(fitting)).problem()).isEmpty();
    assertThat(decode(decoder, zeros(fitting + 1)).problem()).startsWith("it is too large");
    assertThat(decode(decoder.forTool(), zeros(150_000)).problem()).isEmpty();
  }

  /** An Avro array whose items are a zero byte each. */
  private static byte[] zeros(int count) {
    ByteBuffer value = ByteBuffer.allocate(count + 16).put(value(1));
    ByteUtils.writeVarint(count, value);
    return Arrays.copyOf(value.array(), value.position() + count + 1);
  }

  @Test
  void aShortSchemaCountsWithThoseThatItUses() {
    String large =
        "{\"type\":\"fixed\",\"name\":\"Large\",\"size\":1,\"doc\":\"%s\"}"
            .formatted("a".repeat(CACHE_BYTES / 30));
    registry.add("/subjects/large/versions/1", "AVRO", large, List.of());
    for (int id : List.of(1, 2)) {
      registry.add(
          "/schemas/ids/" + id,
          "AVRO",
          "[\"Large\"]",
          List.of(Map.of("name", "Large", "subject", "large", "version", 1)));
    }
    SchemaDecoder decoder =
        decoder(
            id ->
                new RegistryClient(Map.of("schema.registry.url", registry.url()))
                    .lookup()
                    .read(
                        id,
                        new AttemptThreads(Runnable::run, Runnable::run, new ManualClock(0))
                            .of("ada"),
                        PeakMemory.uncharged())
                    .toCompletableFuture()
                    .join(),
            Runnable::run,
            Duration.ofMinutes(1),
            new ManualClock(0));
    assertThat(decode(decoder, value(1, 0, 7)).json()).isNotNull();
    assertThat(decode(decoder, value(2, 0, 7)).json()).isNotNull();

    Set<Integer> missing = new HashSet<>();
    decoder.decode(ByteBuffer.wrap(value(1, 0, 7)), missing);

    assertThat(missing).as("it has made room for the second").containsExactly(1);
  }

  @Test
  void aSchemaIsRequestedOnceAndAFailureAgainLater() throws Exception {
    ManualClock clock = new ManualClock(0);
    List<Integer> read = new ArrayList<>();
    SchemaDecoder decoder =
        decoder(
            id -> {
              read.add(id);
              if (id == 2) {
                throw new FileNotFoundException("unknown");
              }
              return anyJson();
            },
            Runnable::run,
            Duration.ofMinutes(1),
            clock);

    for (int i = 0; i < 3; i++) {
      assertThat(decode(decoder, value(1, '1')).json()).isEqualTo("1");
      assertThat(decode(decoder, value(2, '1')).problem()).isEqualTo("unknown");
    }
    assertThat(read).containsExactly(1, 2);
    clock.advanceMs(10_000);
    decode(decoder, value(1, '1'));
    decode(decoder, value(2, '1'));
    assertThat(read).containsExactly(1, 2, 2);
  }

  @Test
  void nobodyWaitsTwiceForARegistryThatIsSlow() {
    List<Runnable> held = new ArrayList<>();
    ManualClock clock = new ManualClock(0);
    SchemaDecoder decoder = decoder(id -> anyJson(), held::add, Duration.ofMillis(1), clock);

    assertThat(decode(decoder, value(1, '1')).problem()).contains("has not responded yet");
    assertThat(decoder.read(List.of(2)).toCompletableFuture()).isCompleted();
    assertThat(held).hasSize(1);
    held.remove(0).run();
    assertThat(decode(decoder, value(1, '1')).json()).isEqualTo("1");
  }

  @Test
  void anAccountDoesNotWaitForTheSchemasOfAnother() {
    List<Runnable> held = new ArrayList<>();
    SchemaDecoder all =
        decoder(id -> anyJson(), held::add, Duration.ofMinutes(1), new ManualClock(0));
    var _ = all.forAccount("eve").read(IntStream.rangeClosed(1, 2_000).boxed().toList());
    SchemaDecoder sam = all.forAccount("sam");

    // Eve wants the first too, as her last.
    CompletionStage<Void> read = sam.read(List.of(1_000, 5_000));
    for (int turn = 0; turn < 4; turn++) {
      held.remove(0).run();
    }

    assertThat(read.toCompletableFuture()).isCompleted();
    assertThat(sam.decode(ByteBuffer.wrap(value(5_000, '1')), new HashSet<>()))
        .isEqualTo(new Decoded(5_000, "json", "1", ""));
  }

  @Test
  void accountsThatWaitForTheRegistryOccupyNoThread() throws Exception {
    int accounts = 10;
    CountDownLatch waiting = new CountDownLatch(accounts);
    RegistryReply number = RegistryReply.json(Map.of("schema", "\"int\""));
    RemoteRegistry cluster =
        new RemoteRegistry(
            (broker, api, request, version) -> {
              boolean responds = waiting.getCount() == 0;
              waiting.countDown();
              return responds
                  ? CompletableFuture.completedFuture(number.toEnvelope())
                  : new CompletableFuture<>();
            },
            new BrokerId(1));
    SchemaDecoder all =
        SchemaDecoder.of(
            cluster,
            Duration.ofMinutes(1),
            CACHE_BYTES,
            MemoryBudget.unlimited(),
            new ManualClock(0));
    for (int id = 1; id <= accounts; id++) {
      var _ = all.forAccount("eve" + id).read(List.of(id));
    }
    waiting.await();

    assertThat(decode(all.forAccount("ada"), value(99, 14)).json()).isEqualTo("7");
  }

  @Test
  @Tag("pre-merge")
  void anAccountWaitsAlthoughAnotherHasWaitedInVain() {
    SchemaDecoder all =
        decoder(id -> anyJson(), task -> {}, Duration.ofSeconds(1), new ManualClock(0));
    all.forAccount("eve").read(List.of(1)).toCompletableFuture().join();

    assertThat(all.forAccount("sam").read(List.of(2)).toCompletableFuture()).isNotDone();
    assertThat(all.forAccount("eve").read(List.of(3)).toCompletableFuture()).isCompleted();
  }

  @Test
  void aFailureOfOneAccountLeavesTheSchemasOfAnotherAvailable() {
    List<Runnable> held = new ArrayList<>();
    SchemaDecoder all =
        decoder(
            id -> {
              if (id == 1) {
                throw new IOException("no response");
              }
              return anyJson();
            },
            held::add,
            Duration.ofMinutes(1),
            new ManualClock(0));
    SchemaDecoder eve = all.forAccount("eve");
    var unused = eve.read(List.of(1, 2));
    held.remove(0).run();
    assertThat(decode(eve, value(2, '1')).problem()).isEqualTo("no response");

    SchemaDecoder sam = all.forAccount("sam");
    unused = sam.read(List.of(2));
    List.copyOf(held).forEach(Runnable::run);

    assertThat(decode(sam, value(2, '1')).json()).isEqualTo("1");
  }

  @Test
  void eachAccountPausesAfterItFoundTheRegistryUnavailable() {
    List<Integer> calls = new ArrayList<>();
    ManualClock clock = new ManualClock(0);
    SchemaDecoder all =
        decoder(
            id -> {
              calls.add(id);
              throw new IOException("no response");
            },
            Runnable::run,
            Duration.ofMinutes(1),
            clock);

    for (String account : List.of("ada", "sam", "ada", "sam")) {
      assertThat(decode(all.forAccount(account), value(1, '1')).problem()).isEqualTo("no response");
    }
    assertThat(calls).hasSize(2);

    clock.advanceMs(TimeUnit.NANOSECONDS.toMillis(KnownSchemas.RETRY_NANOS));
    var _ = decode(all.forAccount("ada"), value(1, '1'));
    assertThat(calls).hasSize(3);
  }

  @Test
  void theRegistryGetsPasswordsAndTokens() {
    for (Map<String, String> login :
        List.of(
            Map.of("basic.auth.user.info", "sam:secret"),
            Map.of("schema.registry.basic.auth.user.info", "sam:secret"),
            Map.of("bearer.auth.token", "abc"))) {
      Map<String, String> properties = new HashMap<>(login);
      properties.put("schema.registry.url", "http://localhost:1, " + registry.url() + "/");
      decode(decoder(properties), value(1, 1));
    }
    assertThat(registry.requests)
        .containsExactly(
            "/schemas/ids/1 Basic c2FtOnNlY3JldA==",
            "/schemas/ids/1 Basic c2FtOnNlY3JldA==",
            "/schemas/ids/1 Bearer abc");
    assertThatThrownBy(() -> decoder(Map.of("schema.registry.url", "registry:8081")))
        .isInstanceOf(SettingsException.class)
        .hasMessageContaining("http://registry:8081");
  }

  @Test
  @Tag("pre-merge")
  void aRegistryWithTlsNeedsTheRightAuthority(@TempDir Path directory) throws Exception {
    TestCertificate certificate = TestCertificate.make(directory, "CN=registry", "dns:localhost");
    DefaultSslEngineFactory keys = new DefaultSslEngineFactory();
    keys.configure(
        new ConfigDef()
            .withClientSslSupport()
            .parse(
                Map.of(
                    SslConfigs.SSL_KEYSTORE_TYPE_CONFIG,
                    "PEM",
                    SslConfigs.SSL_KEYSTORE_LOCATION_CONFIG,
                    certificate.pemFile().toString())));
    HttpsServer server =
        HttpsServer.create(new InetSocketAddress(InetAddress.getByName("localhost"), 0), 0);
    server.setHttpsConfigurator(new HttpsConfigurator(keys.sslContext()));
    try (TestRegistry secure = new TestRegistry(server)) {
      secure.add("/schemas/ids/9", "JSON", "{}", List.of());
      Map<String, String> properties =
          new HashMap<>(Map.of("schema.registry.url", "https://localhost:" + secure.port()));

      assertThat(decode(decoder(properties), value(9, '1')).problem()).contains("does not respond");
      properties.put(
          "schema.registry.ssl.truststore.location", certificate.trustStore().toString());
      properties.put("schema.registry.ssl.truststore.password", TestCertificate.PASSWORD);
      assertThat(decode(decoder(properties), value(9, '1')).json()).isEqualTo("1");
    }
  }

  @Test
  void referencesAreNotReadBeyondTheirTotalLength() {
    registry.add("/subjects/large/versions/1", "AVRO", " ".repeat(900_000), List.of());
    List<Map<String, Object>> references = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      references.add(Map.of("name", "n" + i, "subject", "large", "version", 1));
    }
    registry.add("/schemas/ids/1", "AVRO", "\"int\"", references);

    assertThat(decode(decoder(), value(1, 0)).problem()).startsWith("the schema cannot be used");
    assertThat(registry.requests).hasSize(1 + 5);
  }

  @Test
  void tooManyReferencesAreNoOutageOfTheRegistry() {
    registry.add("/subjects/leaf/versions/1", "AVRO", "\"int\"", List.of());
    List<Map<String, Object>> references = new ArrayList<>();
    for (int i = 0; i <= SchemaType.REFERENCES_MAX; i++) {
      references.add(Map.of("name", "n" + i, "subject", "leaf", "version", 1));
    }
    registry.add("/schemas/ids/1", "AVRO", "\"int\"", references);

    assertThat(decode(decoder(), value(1, 0)).problem())
        .isEqualTo("the schema cannot be used: it references more than 200 schemas");
  }

  @Test
  void theReasonOfALibraryIsCut() {
    registry.add(
        "/schemas/ids/1",
        "PROTOBUF",
        "message M { required int32 %s = 1; }".formatted("a".repeat(900)),
        List.of());

    assertThat(decode(decoder(), value(1, 0)).problem()).hasSizeLessThan(600);
  }

  @Test
  void unionsDoNotLowerTheDepthOfStandardJson() {
    registry.add(
        "/schemas/ids/1",
        "AVRO",
        "{\"type\":\"record\",\"name\":\"R\",\"fields\":[{\"name\":\"next\",\"type\":[\"null\",\"R\"]}]}",
        List.of());
    int[] deep = new int[200];
    Arrays.fill(deep, 0, deep.length - 1, 2);

    assertThat(decode(decoder().inStandardJson(), value(1, deep)).problem()).isEmpty();
  }
}
