package dev.ritsem.service.rest.produce;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.limit.AttemptThreads;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.time.Clock;
import dev.ritsem.base.time.SystemClock;
import dev.ritsem.broker.http.HttpException;
import dev.ritsem.broker.security.access.RequestAccess;
import dev.ritsem.broker.security.access.SomeRequest;
import dev.ritsem.service.rest.format.RecordToWrite;
import dev.ritsem.service.rest.format.SchemaChoice;
import dev.ritsem.service.rest.format.TypedRecord;
import dev.ritsem.testing.ManualAttempts;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.wire.registryclient.RegistryException;
import dev.ritsem.wire.registryclient.RegistryReply;
import dev.ritsem.wire.registryclient.RemoteRegistry;
import dev.ritsem.wire.schema.SchemaType;
import dev.ritsem.wire.schema.UntrustedJson;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class SchemaEncoderTest {
  /** Each look at it takes a second, so each record has a turn of its own. */
  private static final class SlowClock implements Clock {
    private final AtomicLong seconds = new AtomicLong();

    @Override
    public long nowMs() {
      return 0;
    }

    @Override
    public long nanoTime() {
      return TimeUnit.SECONDS.toNanos(seconds.incrementAndGet());
    }

    @Override
    public long threadCpuNanos() {
      return 0;
    }
  }

  private final SchemaEncoder encoder =
      new SchemaEncoder(
          user ->
              new RemoteRegistry(
                  (broker, api, request, version) ->
                      CompletableFuture.completedFuture(
                          RegistryReply.text(
                                  "{\"subject\":\"rides-value\",\"schema\":\"\\\"int\\\"\"}")
                              .toEnvelope()),
                  new BrokerId(1)),
          MemoryBudget.unlimited(),
          new SlowClock());

  @Test
  void recordsKeepTheirOrderOverSeveralTurns() throws Exception {
    assertThat(encode(3))
        .extracting(one -> one.record().value())
        .containsExactly(avro(0), avro(1), avro(2));
  }

  @Test
  void aRequestThatTakesTooLongIsRefused() {
    assertThatThrownBy(() -> encode(12)).hasMessageContaining("send fewer records per request");
  }

  @Test
  void expensiveValuesOfManyUsersDoNotDelayAnOrdinaryOne() {
    RegistryReply any =
        RegistryReply.json(Map.of("subject", "rides-value", "schemaType", "JSON", "schema", "{}"));
    ManualAttempts attempts = new ManualAttempts();
    SchemaEncoder shared =
        new SchemaEncoder(
            user ->
                new RemoteRegistry(
                    (broker, api, request, version) ->
                        CompletableFuture.completedFuture(any.toEnvelope()),
                    new BrokerId(1)),
            MemoryBudget.unlimited(),
            attempts,
            attempts.threads);
    String expensive = "[" + "0,".repeat(10_000) + "0]";
    var others =
        IntStream.range(0, 50).mapToObj(i -> encodeJson(shared, "e" + i, expensive)).toList();

    var ordinary = encodeJson(shared, "ada", "1");
    attempts.runQuick();

    assertThat(ordinary).isCompleted();
    assertThat(others).noneMatch(CompletableFuture::isDone);
    attempts.runAll();
    assertThat(others)
        .allSatisfy(one ->
            assertThat(one.getNow(List.of())).singleElement().matches(r -> r.fault() == null));
  }

  @Test
  void usersWhoWaitForReferencesOccupyNoThreadAndAreCharged() {
    ManualAttempts attempts = new ManualAttempts();
    MemoryBudget budget = new MemoryBudget(100 << 20);
    CompletableFuture<RegistryReply> reference = new CompletableFuture<>();
    SchemaEncoder shared = referencing(reference, budget, attempts);

    var waiting = encodeJson(shared, "eve", "1");
    // This thread does the work of the pools.
    attempts.runAll();

    assertThat(waiting).isNotDone();
    assertThat(budget.transients().used()).isGreaterThan(100_000);
    reference.complete(RegistryReply.json(Map.of("schema", "{}")));
    attempts.runAll();
    assertThat(waiting.getNow(List.of())).singleElement().matches(one -> one.fault() == null);
    assertThat(budget.transients().used()).isZero();
  }

  @ParameterizedTest
  @CsvSource({"2000,false", "2000,true", "30000,false"})
  void theSchemaOfAKeyIsChargedWhileThatOfItsValueIsAwaited(int length, boolean isBudgetFull) {
    MemoryBudget budget = new MemoryBudget(100 << 20);
    long others = isBudgetFull ? budget.transients().pin(account("ada"), 100 << 20).amount() : 0;
    CompletableFuture<RegistryReply> ofValue = new CompletableFuture<>();
    ManualAttempts attempts = new ManualAttempts();

    var encoded = encodeKeyAndValue(jsonSchema(length), ofValue, budget, attempts);

    assertThat(budget.transients().used() - others).isGreaterThan(10L * length);
    ofValue.complete(jsonSchema(0));
    attempts.runAll();
    assertThat(encoded.getNow(List.of())).singleElement().matches(one -> one.fault() == null);
    assertThat(budget.transients().used()).isEqualTo(others);
  }

  @ParameterizedTest
  @EnumSource
  void theTextOfASchemaIsChargedWhileItWaitsForAThread(SchemaChoice.Strategy strategy) {
    MemoryBudget budget = new MemoryBudget(100 << 20);
    ManualAttempts attempts = new ManualAttempts();
    TypedRecord record =
        new TypedRecord(
            new RecordToWrite(0, null, UTF_8.encode("1"), List.of(), null),
            new TypedRecord.Form(null, null),
            new TypedRecord.Form(null, new SchemaChoice(null, null, strategy, 7, null, null)));

    var encoded =
        replying(jsonSchema(500_000), new CompletableFuture<>(), budget, attempts)
            .encode(
                new RequestAccess(new SomeRequest("ada"), null), "ada", "rides", List.of(record));

    assertThat(encoded).isNotDone();
    assertThat(budget.transients().used()).isGreaterThan(500_000);
  }

  @Test
  void aValueWithManyElementsNeedsRoomInTheBudget() {
    MemoryBudget budget = new MemoryBudget(100 << 20);
    var _ = budget.transients().pin(account("ada"), budget.limit());
    ManualAttempts attempts = new ManualAttempts();

    var encoded =
        encodeJson(
            replying(jsonSchema(0), new CompletableFuture<>(), budget, attempts),
            "ada",
            "[" + "{},".repeat(20_000) + "{}]");
    attempts.runAll();

    assertThat(encoded.getNow(List.of()).get(0).fault())
        .isInstanceOfSatisfying(
            HttpException.class, fault -> assertThat(fault.status()).isEqualTo(503));
  }

  @Test
  void aSchemaThatIsNotSmallNeedsRoomInTheBudget() {
    MemoryBudget budget = new MemoryBudget(100 << 20);
    var _ = budget.transients().pin(account("ada"), budget.limit());

    var encoded =
        encodeKeyAndValue(
            jsonSchema(30_000),
            CompletableFuture.completedFuture(jsonSchema(0)),
            budget,
            new ManualAttempts());

    assertThat(encoded.getNow(List.of()).get(0).fault())
        .isInstanceOfSatisfying(
            HttpException.class, fault -> assertThat(fault.status()).isEqualTo(503));
  }

  @ParameterizedTest
  @CsvSource({"VALUES,800000", "FAULTS,100000"})
  void resultsAreChargedWhileALaterRecordWaits(Results results, int bytesMin) {
    MemoryBudget budget = new MemoryBudget(100 << 20);
    ManualAttempts attempts = new ManualAttempts();

    var encoded = encodeBeforeALargeValue(results.json, 1_000, budget, attempts);

    assertThat(encoded).isNotDone();
    assertThat(budget.transients().used()).isGreaterThan(bytesMin);
    attempts.runAll();
    assertThat(encoded.getNow(List.of())).hasSize(1_001);
    assertThat(budget.transients().used()).isZero();
  }

  @Test
  void onlyAFewResultsWaitWithoutRoomInTheBudget() {
    MemoryBudget budget = new MemoryBudget(100 << 20);
    long others = budget.transients().pin(account("ada"), budget.limit()).amount();
    ManualAttempts attempts = new ManualAttempts();

    var many = encodeBeforeALargeValue(Results.VALUES.json, 1_000, budget, attempts);
    var few = encodeBeforeALargeValue(Results.VALUES.json, 10, budget, attempts);

    assertThatThrownBy(() -> many.getNow(List.of()))
        .cause()
        .isInstanceOfSatisfying(
            HttpException.class, fault -> assertThat(fault.status()).isEqualTo(429));
    attempts.runAll();
    assertThat(few).isCompleted();
    assertThat(budget.transients().used()).isEqualTo(others);
  }

  enum Results {
    VALUES("[" + "0,".repeat(100) + "0]"),
    FAULTS("true");

    private final String json;

    Results(String json) {
      this.json = json;
    }
  }

  /** Returns when the last value waits for a slow thread. */
  private static CompletableFuture<List<EncodedRecord>> encodeBeforeALargeValue(
      String json, int count, MemoryBudget budget, ManualAttempts attempts) {
    RegistryReply doubles =
        RegistryReply.json(
            Map.of(
                "subject", "rides-value", "schema", "{\"type\":\"array\",\"items\":\"double\"}"));
    SchemaFields schemas =
        SchemaFields.of("{\"value_schema_id\":7}".getBytes(UTF_8), SchemaType.AVRO);
    List<TypedRecord> records =
        IntStream.rangeClosed(0, count)
            .mapToObj(i -> i < count ? json : "[" + "0,".repeat(70_000) + "0]")
            .map(value -> new RecordToWrite(0, null, UTF_8.encode(value), List.of(), null))
            .map(schemas::typed)
            .toList();
    // No time passes, so only the size of a value ends a quick attempt.
    AttemptThreads threads =
        new AttemptThreads(attempts.quick::add, attempts.slow::add, new ManualClock(0));
    var encoded =
        new SchemaEncoder(
                user ->
                    new RemoteRegistry(
                        (broker, api, request, version) ->
                            CompletableFuture.completedFuture(doubles.toEnvelope()),
                        new BrokerId(1)),
                budget,
                attempts,
                threads)
            .encode(new RequestAccess(new SomeRequest("ada"), null), "ada", "rides", records)
            .toCompletableFuture();
    attempts.runQuick();
    return encoded;
  }

  private static String account(String user) {
    return new RequestAccess(new SomeRequest(user), null).account();
  }

  private static RegistryReply jsonSchema(int length) {
    return RegistryReply.json(
        Map.of("subject", "rides", "schemaType", "JSON", "schema", "{}" + " ".repeat(length)));
  }

  private static CompletableFuture<List<EncodedRecord>> encodeKeyAndValue(
      RegistryReply ofKey,
      CompletableFuture<RegistryReply> ofValue,
      MemoryBudget budget,
      ManualAttempts attempts) {
    TypedRecord record =
        SchemaFields.of(
                "{\"key_schema_id\":6,\"value_schema_id\":7}".getBytes(UTF_8), SchemaType.JSON)
            .typed(new RecordToWrite(0, UTF_8.encode("1"), UTF_8.encode("2"), List.of(), null));
    var encoded =
        replying(ofKey, ofValue, budget, attempts)
            .encode(
                new RequestAccess(new SomeRequest("ada"), null), "ada", "rides", List.of(record))
            .toCompletableFuture();
    attempts.runAll();
    return encoded;
  }

  @ParameterizedTest
  @CsvSource({"404,422", "403,422", "500,503", "429,503"})
  void aReferenceThatCannotBeReadNowDoesNotMakeTheSchemaUnusable(int ofRegistry, int expected) {
    ManualAttempts attempts = new ManualAttempts();
    RegistryReply refusal = RegistryReply.of(new RegistryException(ofRegistry, 0, "no"));

    var encoded =
        encodeJson(
            referencing(
                CompletableFuture.completedFuture(refusal), MemoryBudget.unlimited(), attempts),
            "ada",
            "1");
    attempts.runAll();

    assertThat(encoded.getNow(List.of()).get(0).fault())
        .isInstanceOfSatisfying(
            HttpException.class, fault -> assertThat(fault.status()).isEqualTo(expected));
  }

  /** With a registry that returns a long schema at once, and then its reference. */
  private static SchemaEncoder referencing(
      CompletableFuture<RegistryReply> reference, MemoryBudget budget, ManualAttempts attempts) {
    RegistryReply schema =
        RegistryReply.json(
            Map.of(
                "subject",
                "rides-value",
                "schemaType",
                "JSON",
                "schema",
                "{}" + " ".repeat(100_000),
                "references",
                List.of(Map.of("name", "leaf.json", "subject", "leaf", "version", 1))));
    return replying(schema, reference, budget, attempts);
  }

  private static SchemaEncoder replying(
      RegistryReply first,
      CompletableFuture<RegistryReply> later,
      MemoryBudget budget,
      ManualAttempts attempts) {
    AtomicInteger calls = new AtomicInteger();
    return new SchemaEncoder(
        user ->
            new RemoteRegistry(
                (broker, api, request, version) ->
                    calls.getAndIncrement() == 0
                        ? CompletableFuture.completedFuture(first.toEnvelope())
                        : later.thenApply(RegistryReply::toEnvelope),
                new BrokerId(1)),
        budget,
        attempts,
        attempts.threads);
  }

  private static CompletableFuture<List<EncodedRecord>> encodeJson(
      SchemaEncoder encoder, String user, String value) {
    TypedRecord record =
        SchemaFields.of("{\"value_schema_id\":7}".getBytes(UTF_8), SchemaType.JSON)
            .typed(new RecordToWrite(0, null, UTF_8.encode(value), List.of(), null));
    return encoder
        .encode(new RequestAccess(new SomeRequest(user), null), user, "rides", List.of(record))
        .toCompletableFuture();
  }

  @Test
  void theTimeEndsWithinARecord() throws Exception {
    RegistryReply any =
        RegistryReply.json(Map.of("subject", "rides-value", "schemaType", "JSON", "schema", "{}"));
    TypedRecord record =
        SchemaFields.of("{\"value_schema_id\":7}".getBytes(UTF_8), SchemaType.JSON)
            .typed(
                new RecordToWrite(
                    0, null, UTF_8.encode("[" + "0,".repeat(10_000) + "0]"), List.of(), null));

    List<EncodedRecord> encoded =
        new SchemaEncoder(
                user ->
                    new RemoteRegistry(
                        (broker, api, request, version) ->
                            CompletableFuture.completedFuture(any.toEnvelope()),
                        new BrokerId(1)),
                MemoryBudget.unlimited(),
                new SlowClock())
            .encode(
                new RequestAccess(new SomeRequest("ada"), null), "ada", "rides", List.of(record))
            .toCompletableFuture()
            .get(60, TimeUnit.SECONDS);

    assertThat(encoded.get(0).fault()).hasMessageContaining("took too long");
  }

  @ParameterizedTest
  @CsvSource({"PROTOBUF,100000,200000", "AVRO,1000000,1100000", "JSON,1000000,1100000"})
  void aLargeValueIsChargedWhileItIsEncoded(SchemaType type, int ordinary, int large)
      throws Exception {
    MemoryBudget budget = new MemoryBudget(100 << 20);
    assertThat(encodeText(type, budget, large).fault()).isNull();

    var _ = budget.transients().pin(account("ada"), budget.limit());

    assertThat(encodeText(type, budget, ordinary).fault()).isNull();
    assertThat(encodeText(type, budget, large).fault())
        .isInstanceOfSatisfying(
            HttpException.class, fault -> assertThat(fault.status()).isEqualTo(503));
  }

  private static EncodedRecord encodeText(SchemaType type, MemoryBudget budget, int length)
      throws Exception {
    String text =
        switch (type) {
          case PROTOBUF -> "message M { optional string s = 1; }";
          case AVRO -> "{\"type\":\"map\",\"values\":\"string\"}";
          case JSON -> "{}";
        };
    RegistryReply schema =
        RegistryReply.json(
            Map.of("subject", "rides-value", "schemaType", type.name(), "schema", text));
    ByteBuffer json = UTF_8.encode("{\"s\":\"" + "a".repeat(length) + "\"}");
    TypedRecord record =
        SchemaFields.of("{\"value_schema_id\":7}".getBytes(UTF_8), type)
            .typed(new RecordToWrite(0, null, json, List.of(), null));
    return new SchemaEncoder(
            user ->
                new RemoteRegistry(
                    (broker, api, request, version) ->
                        CompletableFuture.completedFuture(schema.toEnvelope()),
                    new BrokerId(1)),
            budget,
            new ManualClock(0))
        .encode(new RequestAccess(new SomeRequest("ada"), null), "ada", "rides", List.of(record))
        .toCompletableFuture()
        .get(60, TimeUnit.SECONDS)
        .get(0);
  }

  /** Each holds its parsed schemas, which can be a million times as large as the request. */
  @Test
  void onlyTwoRequestsOfAUserAreEncodedAtATime() throws Exception {
    AtomicInteger lookups = new AtomicInteger();
    CompletableFuture<RegistryReply> reply = new CompletableFuture<>();
    SchemaEncoder waiting =
        new SchemaEncoder(
            user ->
                new RemoteRegistry(
                    (broker, api, request, version) -> {
                      lookups.incrementAndGet();
                      return reply.thenApply(RegistryReply::toEnvelope);
                    },
                    new BrokerId(1)),
            MemoryBudget.unlimited(),
            SystemClock.INSTANCE);

    var requests = IntStream.range(0, 5).mapToObj(i -> start(waiting, 1)).toList();

    assertThat(lookups).hasValue(2);
    reply.complete(RegistryReply.text("{\"subject\":\"rides-value\",\"schema\":\"\\\"int\\\"\"}"));
    for (var request : requests) {
      assertThat(request.get(60, TimeUnit.SECONDS).get(0).record().value()).isEqualTo(avro(0));
    }
  }

  /** Two characters become the eight bytes of a double. */
  @Test
  void encodingEndsWhenTheValuesAreTooLargeToBeWritten() {
    assertThatThrownBy(() -> encodeZeros(8, 200_000))
        .hasMessageContaining("send fewer records per request");
  }

  @Test
  @Tag("pre-merge")
  void aValueWithTooManyElementsIsTooLargeAndNoMismatch() throws Exception {
    assumeTrue(UntrustedJson.VALUE_TOKENS_MAX < 700_000, "a larger heap has room for all values");
    assertThat(encodeZeros(1, 1_900_000).get(0).fault())
        .hasMessageStartingWith("a value is too large");
  }

  @Test
  void aRecordKeepsOnlyTheBeginningOfTheRegistrysRefusal() throws Exception {
    SchemaEncoder refused =
        new SchemaEncoder(
            user ->
                new RemoteRegistry(
                    (broker, api, request, version) ->
                        CompletableFuture.failedFuture(
                            new HttpException(409, "incompatible" + "!".repeat(50_000))),
                    new BrokerId(1)),
            MemoryBudget.unlimited(),
            new ManualClock(0));

    assertThat(start(refused, 1).get(60, TimeUnit.SECONDS).get(0).fault())
        .isInstanceOfSatisfying(
            HttpException.class, fault -> assertThat(fault.status()).isEqualTo(409))
        .message()
        .startsWith("incompatible")
        .hasSizeLessThan(2_000);
  }

  private static List<EncodedRecord> encodeZeros(int records, int zeros) throws Exception {
    RegistryReply doubles =
        RegistryReply.json(
            Map.of(
                "subject", "rides-value", "schema", "{\"type\":\"array\",\"items\":\"double\"}"));
    TypedRecord record =
        SchemaFields.of("{\"value_schema_id\":7}".getBytes(UTF_8), SchemaType.AVRO)
            .typed(
                new RecordToWrite(
                    0, null, UTF_8.encode("[" + "0,".repeat(zeros) + "0]"), List.of(), null));
    return new SchemaEncoder(
            user ->
                new RemoteRegistry(
                    (broker, api, request, version) ->
                        CompletableFuture.completedFuture(doubles.toEnvelope()),
                    new BrokerId(1)),
            MemoryBudget.unlimited(),
            new ManualClock(0))
        .encode(
            new RequestAccess(new SomeRequest("ada"), null),
            "ada",
            "rides",
            Collections.nCopies(records, record))
        .toCompletableFuture()
        .get(60, TimeUnit.SECONDS);
  }

  /** Encodes the numbers from 0 on. */
  private List<EncodedRecord> encode(int count) throws Exception {
    return start(encoder, count).get(60, TimeUnit.SECONDS);
  }

  private static CompletableFuture<List<EncodedRecord>> start(SchemaEncoder encoder, int count) {
    SchemaFields schemas =
        SchemaFields.of("{\"value_schema_id\":7}".getBytes(UTF_8), SchemaType.AVRO);
    List<TypedRecord> records =
        IntStream.range(0, count)
            .mapToObj(i -> new RecordToWrite(0, null, UTF_8.encode("" + i), List.of(), null))
            .map(schemas::typed)
            .toList();
    return encoder
        .encode(new RequestAccess(new SomeRequest("ada"), null), "ada", "rides", records)
        .toCompletableFuture();
  }

  private static ByteBuffer avro(int number) {
    return ByteBuffer.wrap(new byte[] {0, 0, 0, 0, 7, (byte) (2 * number)});
  }
}
