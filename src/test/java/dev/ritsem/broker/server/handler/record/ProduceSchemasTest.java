package dev.ritsem.broker.server.handler.record;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.time.SystemClock;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.broker.metadata.controller.CoreController;
import dev.ritsem.broker.security.access.RequestAccess;
import dev.ritsem.broker.server.Connection;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.handler.AskedVerifier;
import dev.ritsem.broker.server.handler.ClosableConnection;
import dev.ritsem.broker.server.handler.LedPartition;
import dev.ritsem.broker.server.handler.LedPartitions;
import dev.ritsem.broker.server.handler.PartitionLookup;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.wire.record.NamedSchema;
import dev.ritsem.wire.record.RecordError;
import dev.ritsem.wire.record.ValidatedBatches;
import dev.ritsem.wire.routing.PayerTag;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceDataCollection;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.BatchIndexAndErrorMessage;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Produce requests for a topic that demands schemas. Schema 1 is known here from the start. */
class ProduceSchemasTest {
  private static final long PRODUCER = 7;

  private final LedPartitions partitions = new LedPartitions();
  private final LedPartition partition = partitions.add(new TopicId(1, 1), "t", 0);
  private final Registry registry = new Registry();
  private final AskedVerifier verifier = new AskedVerifier();
  private final ClosableConnection connection = new ClosableConnection();
  private final MemoryBudget memory = new MemoryBudget(20 << 20);
  private final ProduceHandler handler =
      new ProduceHandler(
          new PartitionLookup(partitions, CoreController.ofBrokers(1).publisher()),
          (broker, api, sent, highest) -> new CompletableFuture<>(),
          verifier,
          registry,
          Settings::defaults,
          memory,
          new ManualClock(SystemClock.INSTANCE.nowMs()));

  private String sender = "User:ada";

  ProduceSchemasTest() {
    demand("id");
  }

  private void demand(String level) {
    partition.configure(LogConfig.defaults().with(TopicSettings.VALUE_SCHEMA_VALIDATION, level));
  }

  @Test
  void laterRequestsOfTheConnectionWaitForTheSameLookUp() {
    Sent unknown = send(connection, records(5));
    Sent known = send(connection, records(1));
    Sent again = send(connection, records(5));
    assertThat(registry.questions).hasSize(1);
    assertThat(unknown.isAnswered() || known.isAnswered()).isFalse();
    assertThat(send(new ClosableConnection(), records(1)).only().baseOffset())
        .as("another connection does not wait")
        .isZero();

    registry.answer(Map.of(5, ""));

    assertThat(unknown.only().baseOffset()).isEqualTo(1);
    assertThat(known.only().baseOffset()).isEqualTo(2);
    // Only the batch knows the answer: this registry remembers nothing.
    assertThat(again.isAnswered()).isFalse();
    registry.answer(Map.of(5, ""));
    assertThat(again.only().baseOffset()).isEqualTo(3);
    assertThat(send(connection, records(1)).only().baseOffset()).isEqualTo(4);
  }

  @Test
  void aBatchWithAnotherSchemaIsRefusedWithItsRecords() {
    Sent sent = send(connection, records(1, 5, 1));
    registry.answer(Map.of(5, "not registered"));

    PartitionProduceResponse refused = sent.only();
    assertThat(ErrorCode.of(refused.errorCode())).isEqualTo(ErrorCode.INVALID_RECORD);
    assertThat(refused.errorMessage()).contains("not registered");
    assertThat(refused.recordErrors())
        .containsExactly(
            new BatchIndexAndErrorMessage()
                .setBatchIndex(1)
                .setBatchIndexErrorMessage("not registered"));
    assertThat(partition.log().view().logEndOffset()).isZero();
  }

  @Test
  void withoutTheRegistryTheProducerTriesAgainInItsOrder() {
    Sent first = send(connection, idempotent(0, 5));
    Sent second = send(connection, idempotent(1, 1));
    Objects.requireNonNull(registry.questions.poll())
        .completeExceptionally(new IllegalStateException("no leader"));

    assertThat(first.error()).isEqualTo(ErrorCode.NOT_ENOUGH_REPLICAS);
    assertThat(first.only().errorMessage()).contains("schema registry", "no leader");
    assertThat(second.error())
        .as("it must not overtake the first one")
        .isEqualTo(ErrorCode.NOT_ENOUGH_REPLICAS);

    Sent repeated = send(connection, idempotent(0, 5));
    Sent behind = send(connection, idempotent(1, 1));
    registry.answer(Map.of(5, ""));
    assertThat(repeated.only().baseOffset()).isZero();
    assertThat(behind.only().baseOffset()).isEqualTo(1);
  }

  @Test
  void theDataIsReadIfTheTopicDemandsIt() {
    demand("full");
    Sent wrong = send(connection, records(1));
    Sent right = send(connection, records(1));
    assertThat(wrong.isAnswered()).isFalse();

    registry.read(List.of(new RecordError(0, "it ends too early")));
    assertThat(wrong.error()).isEqualTo(ErrorCode.INVALID_RECORD);
    registry.read(List.of());
    assertThat(right.only().baseOffset()).isZero();
  }

  @Test
  void aTransactionIsVerifiedWhenTheSchemasAreKnown() {
    ByteBuffer batch =
        MemoryRecords.withTransactionalRecords(Compression.NONE, PRODUCER, (short) 0, 0, record(5))
            .buffer();
    Sent sent = send(connection, batch);
    assertThat(verifier.questions()).isEmpty();

    registry.answer(Map.of(5, ""));
    assertThat(sent.isAnswered()).isFalse();
    verifier.last().answer(ErrorCode.NONE);
    assertThat(sent.only().baseOffset()).isZero();
  }

  @Test
  void fewBatchesOfARequestWaitAtATimeAndTheyAreCharged() {
    demand("full");
    Sent sent = send(connection, records(1), 200);
    assertThat(registry.readings).hasSize(64);
    assertThat(sent.held()).hasValueGreaterThan(64_000);

    long before = sent.held().get();
    registry.read(List.of(new RecordError(0, "!".repeat(300))));
    assertThat(sent.held()).hasValueGreaterThan(before + 300);
    for (int i = 1; i < 200; i++) {
      registry.read(List.of());
    }
    assertThat(sent.isAnswered()).isTrue();
    assertThat(partition.log().view().logEndOffset()).isEqualTo(199);
  }

  @Test
  void theSchemasThatABatchLooksUpAreCharged() {
    Sent sent = send(connection, records(IntStream.range(2, 1_002).toArray()));

    assertThat(sent.held()).hasValueGreaterThan(200_000);
  }

  @Test
  void batchesOfAClosedConnectionBeginToWaitOnlyIfItsUserHasRoom() {
    demand("full");
    Sent waiting = send(connection, idempotent(0, 1));
    Sent read = send(connection, idempotent(1, 1));
    Sent lookedUp = send(connection, idempotent(2, 5));
    var orphans = memory.transients().pin("User:ada", 10 << 20);
    connection.close();

    registry.read(List.of());

    assertThat(waiting.only().baseOffset()).isZero();
    assertThat(read.error()).isEqualTo(ErrorCode.REQUEST_TIMED_OUT);
    assertThat(lookedUp.error()).isEqualTo(ErrorCode.REQUEST_TIMED_OUT);
    assertThat(send(connection, records(5)).error()).isEqualTo(ErrorCode.REQUEST_TIMED_OUT);
    assertThat(registry.readings).isEmpty();
    assertThat(registry.questions).isEmpty();

    orphans.release();
    Sent again = send(connection, idempotent(1, 1));
    registry.read(List.of());
    assertThat(again.only().baseOffset()).isEqualTo(1);
  }

  @Test
  void whatANodeHasPassedOnAndGivenUpIsNotValidated() {
    demand("full");
    sender = "User:node";
    Sent begun = send(connection, idempotent(0, 1));
    Sent behind = send(connection, idempotent(1, 1));
    connection.close();

    registry.read(List.of());

    assertThat(begun.only().baseOffset()).isZero();
    assertThat(behind.error()).isEqualTo(ErrorCode.REQUEST_TIMED_OUT);
    assertThat(registry.readings).isEmpty();
    Sent overtaking = send(new ClosableConnection(), idempotent(2, 1));
    registry.read(List.of());
    assertThat(overtaking.error()).isEqualTo(ErrorCode.REQUEST_TIMED_OUT);
    Sent again = send(new ClosableConnection(), idempotent(1, 1));
    registry.read(List.of());
    assertThat(again.only().baseOffset()).isEqualTo(1);
  }

  @Test
  void whatANodePassesOnBeginsToWaitOnlyIfThePayerHasRoom() {
    demand("full");
    sender = "User:node";
    var orphans = memory.transients().pin("User:ada", 10 << 20);

    assertThat(send(connection, records(1)).error()).isEqualTo(ErrorCode.REQUEST_TIMED_OUT);

    orphans.release();
    assertThat(send(connection, records(1)).isAnswered()).isFalse();
  }

  private static SimpleRecord record(int schema) {
    return new SimpleRecord(ByteBuffer.allocate(6).put((byte) 0).putInt(schema).array());
  }

  private static ByteBuffer records(int... schemas) {
    SimpleRecord[] records = new SimpleRecord[schemas.length];
    for (int i = 0; i < schemas.length; i++) {
      records[i] = record(schemas[i]);
    }
    return MemoryRecords.withRecords(Compression.NONE, records).buffer();
  }

  private static ByteBuffer idempotent(int sequence, int schema) {
    return MemoryRecords.withIdempotentRecords(
            Compression.NONE, PRODUCER, (short) 0, sequence, record(schema))
        .buffer();
  }

  private Sent send(Connection from, ByteBuffer batch) {
    return send(from, batch, 1);
  }

  private Sent send(Connection from, ByteBuffer batch, int times) {
    ProduceRequestData request =
        new ProduceRequestData()
            .setTransactionalId("id")
            .setAcks((short) -1)
            .setTimeoutMs(10_000)
            .setTopicData(
                new TopicProduceDataCollection(
                    List.of(
                            new TopicProduceData()
                                .setName("t")
                                .setPartitionData(
                                    Stream.generate(() ->
                                            new PartitionProduceData().setRecords(copyOf(batch)))
                                        .limit(times)
                                        .toList()))
                        .iterator()));
    PayerTag.add(request, "User:ada");
    Sent sent = new Sent(new CompletableFuture<>(), new AtomicLong(), sender);
    handler.handle(
        request, new RequestContext(from, ApiKeys.PRODUCE, (short) 11, 0, "client", false), sent);
    return sent;
  }

  /** An append writes its offsets into the batch. */
  private static MemoryRecords copyOf(ByteBuffer batch) {
    return MemoryRecords.readableRecords(
        ByteBuffer.allocate(batch.remaining()).put(batch.duplicate()).flip());
  }

  private record Sent(
      CompletableFuture<ProduceResponseData> answer, AtomicLong held, String account)
      implements Reply {
    @Override
    public void hold(long bytes) {
      held.addAndGet(bytes);
    }

    boolean isAnswered() {
      return answer.isDone();
    }

    PartitionProduceResponse only() {
      assertThat(answer).as("an answer").isDone();
      return answer.join().responses().iterator().next().partitionResponses().get(0);
    }

    ErrorCode error() {
      return ErrorCode.of(only().errorCode());
    }

    @Override
    public void send(ApiMessage response) {
      assertThat(answer.complete((ProduceResponseData) response)).as("one answer").isTrue();
    }

    @Override
    public void sendNothing() {
      throw new AssertionError("no answer");
    }

    @Override
    public void closeConnection(String reason) {
      throw new AssertionError("closed: " + reason);
    }
  }

  /** Answers when the test says so. */
  private static final class Registry implements TopicSchemas {
    private final ArrayDeque<CompletableFuture<Map<NamedSchema, String>>> questions =
        new ArrayDeque<>();
    private final ArrayDeque<CompletableFuture<List<RecordError>>> readings = new ArrayDeque<>();
    private final List<Set<NamedSchema>> asked = new ArrayList<>();

    void answer(Map<Integer, String> problems) {
      Map<NamedSchema, String> answer = new java.util.HashMap<>();
      problems.forEach((id, problem) -> answer.put(new NamedSchema(id, null), problem));
      assertThat(asked.remove(0)).isEqualTo(answer.keySet());
      Objects.requireNonNull(questions.poll()).complete(answer);
    }

    void read(List<RecordError> errors) {
      Objects.requireNonNull(readings.poll()).complete(errors);
    }

    @Override
    public @Nullable String problem(
        Payloads payloads, NamedSchema schema, RequestAccess client, String payer) {
      assertThat(payloads.topic()).isEqualTo("t");
      assertThat(payloads.areKeys()).isFalse();
      return schema.id() == 1 ? "" : null;
    }

    @Override
    public CompletionStage<Map<NamedSchema, String>> find(
        Payloads payloads, Set<NamedSchema> schemas, RequestAccess client, String payer) {
      assertThat(payer).isEqualTo("User:ada");
      questions.add(new CompletableFuture<>());
      asked.add(schemas);
      return questions.getLast();
    }

    @Override
    public CompletionStage<List<RecordError>> read(
        ValidatedBatches batches,
        @Nullable Set<NamedSchema> keys,
        @Nullable Set<NamedSchema> values,
        RequestAccess client,
        String payer) {
      assertThat(keys).isNull();
      assertThat(payer).isEqualTo("User:ada");
      assertThat(values).containsExactly(new NamedSchema(1, null));
      readings.add(new CompletableFuture<>());
      return readings.getLast();
    }
  }
}
