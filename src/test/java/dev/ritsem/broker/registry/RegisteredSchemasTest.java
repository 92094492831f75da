package dev.ritsem.broker.registry;

import static dev.ritsem.testing.Patience.awaitAsserted;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.withinPercentage;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.limit.MemoryUse;
import dev.ritsem.base.limit.PeakMemory;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.log.config.SchemaValidation.Subjects;
import dev.ritsem.broker.security.access.RequestAccess;
import dev.ritsem.broker.security.access.SomeRequest;
import dev.ritsem.broker.server.handler.record.TopicSchemas.Payloads;
import dev.ritsem.testing.ManualAttempts;
import dev.ritsem.testing.RetainedHeap;
import dev.ritsem.wire.record.BatchBuilder;
import dev.ritsem.wire.record.BatchRejected;
import dev.ritsem.wire.record.BatchRules;
import dev.ritsem.wire.record.BatchValidator;
import dev.ritsem.wire.record.Compression;
import dev.ritsem.wire.record.NamedSchema;
import dev.ritsem.wire.record.Origin;
import dev.ritsem.wire.record.RecordError;
import dev.ritsem.wire.record.ValidatedBatches;
import dev.ritsem.wire.registryclient.RegistryReply;
import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.apache.kafka.common.protocol.ApiMessage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The schemas of records at a node that does not lead the topic of the registry. */
class RegisteredSchemasTest {
  private static final List<NamedSchema> FIRST = List.of(new NamedSchema(1, null));

  private final LeaderElsewhere leader = new LeaderElsewhere();
  private final RequestAccess ada = new RequestAccess(new SomeRequest("ada"), null);

  @Test
  void schemasOfRecordsAreKnownForAMinute() throws Exception {
    RegisteredSchemas schemas = new RegisteredSchemas(leader.registry(), leader.clock, 1_000_000);
    Payloads rides = new Payloads("rides", false, Subjects.TOPIC);
    NamedSchema ride = new NamedSchema(7, null);
    leader.reply = number -> "{\"7\":{\"problem\":\"\"}}";
    assertThat(schemas.problem(rides, ride, ada, "ada")).as("has to be looked up").isNull();
    schemas.find(rides, Set.of(ride), ada, "ada").toCompletableFuture().get(60, TimeUnit.SECONDS);
    leader.clock.advanceMs(59_000);
    assertThat(schemas.problem(rides, ride, ada, "ada")).isEmpty();
    assertThat(leader.asked).hasSize(1);

    leader.fence();
    leader.clock.advanceMs(3_000);
    assertThat(schemas.problem(rides, ride, ada, "ada")).isEmpty();
    assertThat(schemas.problem(rides, ride, ada, "ada")).as("without the registry, too").isEmpty();
  }

  @Test
  void aRefreshInTheBackgroundDoesNotKeepTheProduceRequest() throws Exception {
    RegisteredSchemas schemas = new RegisteredSchemas(leader.registry(), leader.clock, 1_000_000);
    Payloads rides = new Payloads("rides", false, Subjects.TOPIC);
    NamedSchema ride = new NamedSchema(7, null);
    leader.reply = number -> "{\"7\":{\"problem\":\"\"}}";
    schemas.find(rides, Set.of(ride), ada, "ada").toCompletableFuture().get(60, TimeUnit.SECONDS);
    leader.clock.advanceMs(61_000);
    List<CompletableFuture<ApiMessage>> held = new CopyOnWriteArrayList<>();
    leader.held = held;
    List<RequestAccess> bob =
        new ArrayList<>(List.of(new RequestAccess(new SomeRequest("bob"), null)));
    WeakReference<Object> request = new WeakReference<>(bob.get(0).request());

    assertThat(schemas.problem(rides, ride, bob.remove(0), "bob")).isEmpty();
    awaitAsserted(() -> assertThat(held).hasSize(1));
    System.gc();

    assertThat(request.get()).isNull();
    assertThat(held.get(0)).isNotDone();
  }

  @Test
  void aDeletedSchemaIsForgottenWithTheNextQuestion() throws Exception {
    RegisteredSchemas schemas = new RegisteredSchemas(leader.registry(), leader.clock, 1_000_000);
    Payloads rides = new Payloads("rides", false, Subjects.TOPIC);
    NamedSchema ride = new NamedSchema(7, null);
    leader.reply =
        number -> "{\"7\":{\"problem\":\"%s\"}}".formatted(number == 1 ? "" : "it was deleted");
    schemas.find(rides, Set.of(ride), ada, "ada").toCompletableFuture().get(60, TimeUnit.SECONDS);
    leader.clock.advanceMs(61_000);

    assertThat(schemas.problem(rides, ride, ada, "ada")).as("the question is on its way").isEmpty();
    awaitAsserted(() -> assertThat(schemas.problem(rides, ride, ada, "ada")).isNull());
  }

  /** Each look at the clock takes a second. */
  @Test
  void aBatchThatTakesTooLongToReadIsTooLarge() {
    leader.reply = number -> avro("guid", "int");
    AtomicLong seconds = new AtomicLong();
    Clock slow = clock(() -> TimeUnit.SECONDS.toNanos(seconds.incrementAndGet()));
    PayloadReader reader = new PayloadReader(leader.registry(), slow, 1_000_000);

    assertThat(read(reader, 4)).isEqualTo("[]");
    assertThat(read(reader, 12)).contains("MESSAGE_TOO_LARGE", "send smaller batches");
  }

  @Test
  void aBatchWhoseSchemasDoNotFitIntoMemoryIsTooLarge() {
    leader.reply = number -> avro("guid", "int");
    // Room for ten times "int" with its quotes.
    PayloadReader reader = new PayloadReader(leader.registry(), leader.clock, 1_000);

    assertThat(read(reader, 1, 10)).isEqualTo("[]");
    assertThat(read(reader, 1, 11)).contains("MESSAGE_TOO_LARGE", "schemas is too large");
  }

  @Test
  void aLargeValueIsParsedOnlyIfTheBudgetHasRoom() {
    leader.reply =
        number ->
            JsonNodeFactory.instance
                .objectNode()
                .put(ValidationReads.TYPE, "JSON")
                .put(ValidationReads.TEXT, "{}")
                .toString();
    PayloadReader reader = new PayloadReader(leader.registry(), leader.clock, 1_000_000);
    ValidatedBatches large =
        batch(1, ("[" + "{},".repeat(20_000) + "{}]").getBytes(StandardCharsets.UTF_8));
    assertThat(reader.read(large, false, true, FIRST, ada, "ada").toCompletableFuture().join())
        .isEmpty();

    var _ = leader.memory.transients().pin("ada", leader.memory.limit());

    assertThatThrownBy(
            () -> reader.read(large, false, true, FIRST, ada, "ada").toCompletableFuture().join())
        .hasCauseInstanceOf(PeakMemory.NoMemoryNow.class);
  }

  @Test
  void aLargeSchemaIsParsedOnlyIfTheBudgetHasRoom() {
    String padded = "\"int\"" + " ".repeat(200_000);
    leader.reply =
        number ->
            JsonNodeFactory.instance
                .objectNode()
                .put(ValidationReads.TYPE, "AVRO")
                .put(ValidationReads.TEXT, padded)
                .toString();
    PayloadReader reader = new PayloadReader(leader.registry(), leader.clock, 1_000_000);
    MemoryBudget.Charge full = leader.memory.charge("eve", MemoryUse.PRODUCERS);
    full.resize(leader.memory.limit());

    assertThatThrownBy(() ->
            reader.read(batch(1), false, true, FIRST, ada, "ada").toCompletableFuture().join())
        .hasCauseInstanceOf(PeakMemory.NoMemoryNow.class);

    full.resize(0);
    assertThat(read(reader, 1)).isEqualTo("[]");
    assertThat(leader.memory.used())
        .as("only what exceeds the cache, not the peak of parsing")
        .isBetween(3_000_000L, 3_100_000L);
  }

  @Test
  void schemasThatTheCacheHasEvictedAreChargedWhileBatchesWait() {
    WaitingBatches batches = new WaitingBatches();

    var all = IntStream.range(0, 10).mapToObj(id -> batches.begin("eve" + id, id)).toList();

    long waiting = all.stream().filter(one -> !one.isDone()).count();
    assertThat(leader.memory.used())
        .isBetween(waiting * WaitingBatches.SCHEMA_BYTES, leader.memory.limit());
    assertThatThrownBy(() -> all.get(9).getNow(null))
        .hasCauseInstanceOf(PeakMemory.NoMemoryNow.class);
    assertThat(batches.read("ada", 20, "\"int\"" + " ".repeat(20_000))).isCompleted();
    batches.finish();
    assertThat(all.get(0)).isCompleted();
    assertThat(leader.memory.used()).isZero();
  }

  @Test
  void batchesShareASchemaAndItsChargeAlsoAfterItsEviction() {
    WaitingBatches batches = new WaitingBatches();
    List<CompletableFuture<?>> all = new ArrayList<>();

    for (int i = 0; i < 10; i++) {
      all.add(batches.begin("ada" + i, 1));
      assertThat(batches.read("ada" + i, 2 + i, WaitingBatches.LARGE)).isCompleted();
    }

    assertThat(leader.memory.used()).isCloseTo(WaitingBatches.SCHEMA_BYTES, withinPercentage(1));
    batches.finish();
    assertThat(all).allSatisfy(one -> assertThat(one).isCompleted());
    assertThat(leader.memory.used()).isZero();
  }

  @Test
  void anIdWithAnotherSchemaIsReadAnewWhileABatchHoldsTheOldOne() {
    WaitingBatches batches = new WaitingBatches();
    var _ = batches.begin("ada", 1);

    batches.reader.isNow(FIRST.get(0), "another guid");

    assertThat(batches.read("bob", 1, "\"boolean\"").join().toString()).contains("neither 0 nor 1");
  }

  @Test
  void aTextThatWaitsToBeParsedIsCharged() {
    WaitingBatches batches = new WaitingBatches();
    leader.reply = number -> WaitingBatches.content(WaitingBatches.LARGE);

    var _ = batches.reader.read(batch(1), false, true, FIRST, ada, "ada");
    batches.attempts.runQuick();

    assertThat(leader.memory.used()).isGreaterThan(WaitingBatches.LARGE.length());
    batches.attempts.runAll();
    assertThat(leader.memory.used()).isZero();
  }

  /** Batches that have a large schema, of which the cache holds one, and wait for a second. */
  private final class WaitingBatches {
    static final String LARGE = "\"int\"" + " ".repeat(150_000);
    static final long SCHEMA_BYTES = 3_000_000;

    final ManualAttempts attempts = new ManualAttempts();
    final PayloadReader reader =
        new PayloadReader(
            leader.registry(new NoStates(), attempts.threads),
            attempts,
            4_000_000,
            attempts.threads);
    private final List<CompletableFuture<ApiMessage>> questions = new ArrayList<>();

    static String content(String text) {
      return JsonNodeFactory.instance
          .objectNode()
          .put(ValidationReads.TYPE, "AVRO")
          .put(ValidationReads.TEXT, text)
          .toString();
    }

    CompletableFuture<?> read(String owner, int id, String text) {
      leader.held = null;
      leader.reply = number -> content(text);
      return run(owner, List.of(new NamedSchema(id, null)));
    }

    CompletableFuture<?> begin(String owner, int id) {
      CompletableFuture<?> first = read(owner, id, LARGE);
      leader.held = questions;
      return first.isCompletedExceptionally()
          ? first
          : run(owner, List.of(new NamedSchema(id, null), new NamedSchema(99, null)));
    }

    private CompletableFuture<?> run(String owner, List<NamedSchema> used) {
      var errors = reader.read(batch(1), false, true, used, ada, owner).toCompletableFuture();
      attempts.runAll();
      return errors;
    }

    void finish() {
      questions.forEach(one -> one.complete(RegistryReply.text(content("\"int\"")).toEnvelope()));
      attempts.runAll();
    }
  }

  @Test
  void theRegistryRefusesALargeSchemaWhileTheBudgetIsFull() {
    leader.withoutTopic();
    NodeRegistry registry = leader.registry();
    RegistryCall call =
        new RegistryCall(
            "POST /compatibility/subjects/{subject}/versions",
            Map.of("subject", "s"),
            Map.of(),
            RegistryInMemory.body("\"int\"" + " ".repeat(100_000)));
    MemoryBudget.Charge full = leader.memory.charge("eve", MemoryUse.PRODUCERS);
    full.resize(leader.memory.limit());

    assertThat(registry.answer(call, ada).toCompletableFuture().join().status()).isEqualTo(429);

    full.resize(0);
    assertThat(registry.answer(call, ada).toCompletableFuture().join().status()).isEqualTo(200);
    awaitAsserted(() -> assertThat(leader.memory.used()).isZero());
  }

  private String read(PayloadReader reader, int records) {
    return read(reader, records, 1);
  }

  private String read(PayloadReader reader, int records, int schemas) {
    List<NamedSchema> used =
        IntStream.rangeClosed(1, schemas).mapToObj(id -> new NamedSchema(id, null)).toList();
    return reader
        .read(batch(records), false, true, used, ada, "ada")
        .handle((errors, failure) ->
            CompletionCause.ofNullable(failure) instanceof BatchRejected refusal
                ? refusal.error() + " " + refusal.getMessage()
                : String.valueOf(errors))
        .toCompletableFuture()
        .orTimeout(60, TimeUnit.SECONDS)
        .join();
  }

  /** Records with schema 1 and the byte 10. */
  private static ValidatedBatches batch(int records) {
    return batch(records, new byte[] {10});
  }

  private static ValidatedBatches batch(int records, byte[] data) {
    return batch(Compression.NONE, records, record -> data);
  }

  private static ValidatedBatches batch(
      Compression codec, int records, IntFunction<byte[]> dataOf) {
    try (BatchBuilder batch = new BatchBuilder(codec)) {
      for (int i = 0; i < records; i++) {
        byte[] data = dataOf.apply(i);
        ByteBuffer value = ByteBuffer.allocate(5 + data.length).put((byte) 0).putInt(1).put(data);
        batch.append(0, null, value.flip(), List.of());
      }
      return BatchValidator.validate(batch.build(), BatchRules.DEFAULTS, 0, Origin.CLIENT);
    }
  }

  /** The topic of the registry was deleted, perhaps, and its ids begin anew. */
  @Test
  void anIdWithAnotherSchemaIsReadAnew() throws Exception {
    RegisteredSchemas schemas = new RegisteredSchemas(leader.registry(), leader.clock, 1_000_000);
    Payloads rides = new Payloads("rides", false, Subjects.TOPIC);
    NamedSchema ride = new NamedSchema(1, null);
    Set<NamedSchema> used = Set.of(ride);
    leader.reply = number -> avro("first", "boolean");
    assertThat(get(schemas.read(batch(1), null, used, ada, "ada")).toString())
        .contains("neither 0 nor 1");

    leader.reply = number -> "{\"1\":{\"problem\":\"\",\"guid\":\"first\"}}";
    get(schemas.find(rides, used, ada, "ada"));
    assertThat(get(schemas.read(batch(1), null, used, ada, "ada"))).isNotEmpty();
    leader.reply = number -> "{\"1\":{\"problem\":\"\",\"guid\":\"second\"}}";
    get(schemas.find(rides, used, ada, "ada"));
    leader.reply = number -> avro("second", "int");
    assertThat(get(schemas.read(batch(1), null, used, ada, "ada"))).isEmpty();
  }

  private static String avro(String guid, String type) {
    return "{\"type\":\"AVRO\",\"text\":\"\\\"%s\\\"\",\"guid\":\"%s\",\"references\":{}}"
        .formatted(type, guid);
  }

  private static <T> T get(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(60, TimeUnit.SECONDS);
  }

  /** Each look at the clock takes a second. */
  @Test
  void theTimeEndsWithinARecord() {
    leader.reply =
        number -> "{\"type\":\"JSON\",\"text\":\"{}\",\"guid\":\"guid\",\"references\":{}}";
    AtomicLong seconds = new AtomicLong();
    PayloadReader reader =
        new PayloadReader(
            leader.registry(),
            clock(() -> TimeUnit.SECONDS.toNanos(seconds.incrementAndGet())),
            1_000_000);
    byte[] zeros = ("[" + "0,".repeat(10_000) + "0]").getBytes(StandardCharsets.UTF_8);

    assertThatThrownBy(() -> get(reader.read(batch(1, zeros), false, true, FIRST, ada, "ada")))
        .hasMessageContaining("took too long");
    assertThat(seconds).hasValueLessThan(20);
  }

  @Test
  void aUserLeavesAThreadToTheOthers() throws Exception {
    leader.reply = number -> avro("guid", "int");
    AtomicReference<CompletableFuture<?>> gate =
        new AtomicReference<>(CompletableFuture.completedFuture(0));
    Semaphore looks = new Semaphore(0);
    PayloadReader reader =
        new PayloadReader(
            leader.registry(),
            clock(() -> {
              CompletableFuture<?> mine = Objects.requireNonNull(gate.get());
              looks.release();
              var _ = mine.join();
              return 0;
            }),
            1_000_000);
    get(reader.read(batch(1), false, true, FIRST, ada, "ada"));
    looks.drainPermits();
    CompletableFuture<Integer> stuck = new CompletableFuture<>();
    gate.set(stuck);
    try {
      var _ = reader.read(batch(1), false, true, FIRST, ada, "ada");
      looks.acquire();
      gate.set(CompletableFuture.completedFuture(0));
      var second = reader.read(batch(1), false, true, FIRST, ada, "ada");

      // Also if the same node writes for both.
      assertThat(get(reader.read(batch(1), false, true, FIRST, ada, "bob"))).isEmpty();
      assertThat(second.toCompletableFuture()).isNotDone();
    } finally {
      stuck.complete(0);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void expensiveCallsOfManyUsersDoNotDelayAnOrdinaryOne(boolean areLarge) {
    leader.withoutTopic();
    ManualAttempts attempts = new ManualAttempts();
    NodeRegistry registry = leader.registry(new NoStates(), attempts.threads);
    String slow =
        IntStream.range(0, 100)
            .mapToObj("{\"name\":\"f%d\",\"type\":\"int\"}"::formatted)
            .collect(joining(",", "{\"type\":\"record\",\"name\":\"R\",\"fields\":[", "]}"));
    String expensive = areLarge ? "\"int\"" + " ".repeat(70_000) : slow;
    var others =
        IntStream.range(0, areLarge ? 2 : 32)
            .mapToObj(user -> check(registry, expensive, "eve" + user))
            .toList();

    var ordinary = check(registry, "\"int\"", "ada");
    attempts.runQuick();

    assertThat(ordinary).isCompletedWithValue(200);
    assertThat(others).noneMatch(CompletableFuture::isDone);
    attempts.runAll();
    assertThat(others).allSatisfy(status -> assertThat(status).isCompletedWithValue(200));
    assertThat(leader.memory.used()).isZero();
  }

  private CompletableFuture<Integer> check(NodeRegistry registry, String schema, String payer) {
    RegistryCall call =
        new RegistryCall(
            "POST /compatibility/subjects/{subject}/versions",
            Map.of("subject", "s"),
            Map.of(),
            RegistryInMemory.body(schema));
    return registry
        .answer(call, ada, payer, () -> false)
        .thenApply(RegistryReply::status)
        .toCompletableFuture();
  }

  /** Each expensive record is abandoned at least once, and is still reported once. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("pre-merge")
  void expensiveRecordsOfManyUsersDoNotDelayAnOrdinaryOne(boolean areLarge) {
    leader.reply =
        number ->
            JsonNodeFactory.instance
                .objectNode()
                .put(ValidationReads.TYPE, "JSON")
                .put(ValidationReads.TEXT, "{\"items\":{\"type\":\"integer\"}}")
                .toString();
    ManualAttempts attempts = new ManualAttempts();
    PayloadReader reader =
        new PayloadReader(leader.registry(), attempts, 1_000_000, attempts.threads);
    byte[] expensive =
        ("[" + (areLarge ? " ".repeat(140_000) : "0,".repeat(10_000)) + "true]")
            .getBytes(StandardCharsets.UTF_8);
    var others =
        IntStream.range(0, 50)
            .mapToObj(user -> reader.read(batch(2, expensive), false, true, FIRST, ada, "e" + user))
            .map(CompletionStage::toCompletableFuture)
            .toList();

    var ordinary = reader.read(batch(1, new byte[] {'1'}), false, true, FIRST, ada, "ada");
    attempts.runQuick();

    assertThat(ordinary).isCompletedWithValue(List.of());
    assertThat(others).noneMatch(CompletableFuture::isDone);
    attempts.runAll();
    assertThat(others)
        .allSatisfy(errors ->
            assertThat(errors.getNow(List.of()))
                .hasSize(2)
                .allMatch(error -> error.toString().contains("integer")));
  }

  @ParameterizedTest
  @EnumSource(names = {"LZ4", "SNAPPY"})
  @Tag("pre-merge")
  void aBatchKeepsNoRecordAndNoCodecBetweenItsTurns(Compression codec) {
    leader.reply = number -> avro("guid", "int");
    ManualAttempts attempts = new ManualAttempts();
    PayloadReader reader =
        new PayloadReader(leader.registry(), attempts, 1_000_000, attempts.threads);
    ValidatedBatches large = batch(codec, 2, record -> new byte[900_000]);
    List<CompletionStage<List<RecordError>>> waiting = new ArrayList<>();
    waiting.add(reader.read(large, false, true, FIRST, ada, "ada"));
    attempts.runAll();

    long growth =
        RetainedHeap.growthBy(() -> {
          for (int user = 0; user < 200; user++) {
            waiting.add(reader.read(large, false, true, FIRST, ada, "eve" + user));
          }
          attempts.runQuick();
        });

    assertThat(waiting.get(200)).isNotDone();
    assertThat(growth).as("less than a codec's buffers for each").isLessThan(200 * 30_000);
    attempts.runAll();
    assertThat(waiting)
        .allSatisfy(errors -> assertThat(errors).isCompletedWithValueMatching(e -> e.size() == 2));
  }

  /** Each look at the clock ends a turn. */
  @ParameterizedTest
  @EnumSource
  void eachTurnResumesWithTheNextRecord(Compression codec) throws Exception {
    leader.reply = number -> avro("guid", "boolean");
    AtomicLong looks = new AtomicLong();
    Clock slow = clock(() -> TimeUnit.MILLISECONDS.toNanos(30 * looks.incrementAndGet()));
    PayloadReader reader = new PayloadReader(leader.registry(), slow, 1_000_000);
    ValidatedBatches batch = batch(codec, 9, record -> new byte[] {(byte) (record % 3)});

    assertThat(get(reader.read(batch, false, true, FIRST, ada, "ada")))
        .extracting(RecordError::batchIndex)
        .containsExactly(2, 5, 8);
  }

  private static Clock clock(LongSupplier nanos) {
    return new Clock() {
      @Override
      public long nowMs() {
        return 0;
      }

      @Override
      public long nanoTime() {
        return nanos.getAsLong();
      }

      @Override
      public long threadCpuNanos() {
        return 0;
      }
    };
  }

  /** A node writes the records of all its HTTP users as itself. */
  @Test
  void lookupsWaitOnlyForThoseOfTheSamePayer() {
    RegisteredSchemas schemas = new RegisteredSchemas(leader.registry(), leader.clock, 1_000_000);
    RequestAccess node = new RequestAccess(new SomeRequest("node"), null);
    Payloads rides = new Payloads("rides", false, Subjects.RECORD);
    leader.held = new CopyOnWriteArrayList<>();
    for (int i = 0; i < 64; i++) {
      var _ = schemas.find(rides, Set.copyOf(FIRST), node, "eve");
    }

    var _ = schemas.read(batch(1), null, Set.copyOf(FIRST), node, "bob");

    assertThat(leader.payers).containsExactly("eve", "eve", "bob");
  }
}
