package dev.ritsem.broker.server.handler.record;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.time.SystemClock;
import dev.ritsem.broker.metadata.controller.CoreController;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.handler.AskedVerifier;
import dev.ritsem.broker.server.handler.HandlerCalls.SomeConnection;
import dev.ritsem.broker.server.handler.LedPartition;
import dev.ritsem.broker.server.handler.LedPartitions;
import dev.ritsem.broker.server.handler.PartitionLookup;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.wire.protocol.WireRecords;
import dev.ritsem.wire.record.MemoryRecordsSlice;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceDataCollection;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Produce requests of transactional producers. */
class TransactionalProduceTest {
  private static final String ID = "transactional-id";
  private static final long PRODUCER = 7;
  private static final int LOOKED_UP = 11;
  private static final int ADDED = 12;

  private final LedPartitions partitions = new LedPartitions();
  private final LedPartition first = partitions.add(new TopicId(1, 1), "t", 0);
  private final LedPartition second = partitions.add(new TopicId(1, 1), "t", 1);
  private final AskedVerifier verifier = new AskedVerifier();
  private final ProduceHandler handler =
      new ProduceHandler(
          new PartitionLookup(partitions, CoreController.ofBrokers(1).publisher()),
          (broker, api, sent, highest) -> new CompletableFuture<>(),
          verifier,
          NoSchemas.INSTANCE,
          Settings::defaults,
          MemoryBudget.unlimited(),
          new ManualClock(SystemClock.INSTANCE.nowMs()));

  @ParameterizedTest
  @CsvSource({"9, true", "11, true", "12, false"})
  void allPartitionsOfARequestAreVerifiedTogetherAndOnce(int version, boolean verifyOnly) {
    Sent sent = send(version, ID, batch(0, 0), batch(0, 0));
    assertThat(sent.isAnswered()).isFalse();
    AskedVerifier.Question asked = verifier.last();
    assertThat(asked.transactionalId()).isEqualTo(ID);
    assertThat(asked.producerId()).isEqualTo(PRODUCER);
    assertThat(asked.partitions())
        .isEqualTo(Set.of(new TopicPartition("t", 0), new TopicPartition("t", 1)));
    assertThat(asked.verifyOnly()).isEqualTo(verifyOnly);
    assertThat(first.log().view().logEndOffset()).isZero();

    asked.answer(ErrorCode.NONE);
    assertThat(sent.errors()).containsExactly(ErrorCode.NONE, ErrorCode.NONE);
    assertThat(send(version, ID, batch(0, 1), batch(0, 1)).errors())
        .containsExactly(ErrorCode.NONE, ErrorCode.NONE);
    assertThat(verifier.questions()).as("the transaction is open").hasSize(1);
  }

  @Test
  void laterBatchesWaitForTheVerificationInOrder() {
    List<Sent> sent = new ArrayList<>();
    for (int sequence = 0; sequence < 5; sequence++) {
      sent.add(send(ADDED, ID, batch(0, sequence)));
    }
    assertThat(verifier.questions()).hasSize(1);
    assertThat(sent).noneMatch(Sent::isAnswered);

    verifier.last().answer(ErrorCode.NONE);
    for (int sequence = 0; sequence < 5; sequence++) {
      assertThat(sent.get(sequence).only().errorCode()).isZero();
      assertThat(sent.get(sequence).only().baseOffset()).isEqualTo(sequence);
    }
  }

  @Test
  void aPartitionDoesNotWaitForTheTransactionOfAnother() {
    send(ADDED, ID, batch(0, 0));
    verifier.last().answer(ErrorCode.NONE);

    Sent both = send(ADDED, ID, batch(0, 1), batch(0, 0));
    assertThat(first.log().view().logEndOffset()).isEqualTo(2);
    assertThat(verifier.last().partitions()).isEqualTo(Set.of(new TopicPartition("t", 1)));
    assertThat(both.isAnswered()).isFalse();
    verifier.last().answer(ErrorCode.NONE);
    assertThat(both.errors()).containsExactly(ErrorCode.NONE, ErrorCode.NONE);
  }

  @ParameterizedTest
  @CsvSource({
    "10, TRANSACTION_ABORTABLE, INVALID_TXN_STATE",
    "11, TRANSACTION_ABORTABLE, TRANSACTION_ABORTABLE",
    "12, INVALID_TXN_STATE, INVALID_TXN_STATE",
    "12, PRODUCER_FENCED, INVALID_PRODUCER_EPOCH",
    "12, INVALID_PRODUCER_EPOCH, INVALID_PRODUCER_EPOCH",
    "12, INVALID_PRODUCER_ID_MAPPING, INVALID_PRODUCER_ID_MAPPING",
    "12, CONCURRENT_TRANSACTIONS, NOT_ENOUGH_REPLICAS",
    "12, NETWORK_EXCEPTION, NOT_ENOUGH_REPLICAS",
    "12, COORDINATOR_LOAD_IN_PROGRESS, NOT_ENOUGH_REPLICAS",
    "11, COORDINATOR_NOT_AVAILABLE, NOT_ENOUGH_REPLICAS",
    "11, NOT_COORDINATOR, NOT_ENOUGH_REPLICAS"
  })
  void tells_producers_what_they_understand_and_stores_nothing(
      int version, ErrorCode verdict, ErrorCode told) {
    Sent sent = send(version, ID, batch(0, 0));
    Sent behind = send(version, ID, batch(0, 1));
    verifier.last().answer(verdict);
    assertThat(sent.errors()).containsExactly(told);
    assertThat(sent.only().errorMessage() == null)
        .as("Apache Kafka has a text for the transaction's state alone")
        .isEqualTo(told != ErrorCode.INVALID_TXN_STATE);
    assertThat(behind.errors()).containsExactly(told);
    assertThat(first.log().view().logEndOffset()).isZero();

    Sent again = send(version, ID, batch(0, 0));
    assertThat(verifier.questions()).hasSize(2);
    verifier.last().answer(ErrorCode.NONE);
    assertThat(again.errors()).containsExactly(ErrorCode.NONE);
  }

  @Test
  void eachPartitionHasItsOwnResult() {
    Sent sent = send(LOOKED_UP, ID, batch(0, 0), batch(0, 0));
    verifier
        .last()
        .answer()
        .complete(
            Map.of(
                new TopicPartition("t", 0),
                ErrorCode.TRANSACTION_ABORTABLE,
                new TopicPartition("t", 1),
                ErrorCode.NONE));
    assertThat(sent.errors()).containsExactly(ErrorCode.TRANSACTION_ABORTABLE, ErrorCode.NONE);
    assertThat(second.log().view().logEndOffset()).isEqualTo(1);
  }

  @Test
  void aFailedCoordinatorLeavesNoWaitingRequest() {
    Sent sent = send(ADDED, ID, batch(0, 0));
    verifier.last().answer().completeExceptionally(new IllegalStateException("broken"));
    assertThat(sent.errors()).containsExactly(ErrorCode.NOT_ENOUGH_REPLICAS);
    Sent incomplete = send(ADDED, ID, batch(0, 0));
    verifier.last().answer().complete(Map.of());
    assertThat(incomplete.errors()).containsExactly(ErrorCode.NOT_ENOUGH_REPLICAS);
  }

  @Test
  void partitionsOfOtherLeadersAreNotVerified() {
    first.follow();
    assertThat(send(ADDED, ID, batch(0, 0)).errors())
        .containsExactly(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    assertThat(verifier.questions()).isEmpty();
  }

  @Test
  void craftedRequestsAreRefusedWithoutAQuestion() {
    assertThat(send(ADDED, null, batch(0, 0)).errors())
        .containsExactly(ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);
    assertThat(send(ADDED, ID, batch(0, 0), batch(1, 0)).errors())
        .containsExactly(
            ErrorCode.INVALID_PRODUCER_ID_MAPPING, ErrorCode.INVALID_PRODUCER_ID_MAPPING);
    assertThat(verifier.questions()).isEmpty();
    assertThat(first.log().view().logEndOffset()).isZero();
  }

  @ParameterizedTest
  @CsvSource({"TRANSACTION_ABORTABLE, INVALID_TXN_STATE", "NONE, INVALID_RECORD"})
  void aTransactionIsVerifiedBeforeItsRecordsAreRejected(ErrorCode verdict, ErrorCode told) {
    ByteBuffer marker =
        MemoryRecords.withEndTransactionMarker(
                PRODUCER, (short) 0, new EndTransactionMarker(ControlRecordType.COMMIT, 0))
            .buffer();
    Sent sent = send(9, ID, marker);
    verifier.last().answer(verdict);
    assertThat(sent.errors()).containsExactly(told);
    assertThat(first.log().view().logEndOffset()).isZero();
  }

  @Test
  void withoutVerificationOnlyPartitionsToAddAreRequested() {
    first.withoutVerification();
    assertThat(send(LOOKED_UP, ID, batch(0, 0)).errors()).containsExactly(ErrorCode.NONE);
    assertThat(verifier.questions()).isEmpty();
    second.withoutVerification();
    Sent added = send(ADDED, ID, null, batch(0, 0));
    assertThat(verifier.questions()).hasSize(1);
    verifier.last().answer(ErrorCode.NONE);
    assertThat(added.errors()).containsExactly(ErrorCode.NONE);
  }

  @Test
  void batchesWithoutATransactionAreNotVerified() {
    ByteBuffer plain =
        MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[3])).buffer();
    assertThat(send(ADDED, ID, plain, batch(0, 0)).isAnswered()).isFalse();
    assertThat(first.log().view().logEndOffset()).isEqualTo(1);
    assertThat(verifier.last().partitions()).isEqualTo(Set.of(new TopicPartition("t", 1)));
  }

  private static ByteBuffer batch(int epoch, int sequence) {
    return MemoryRecords.withTransactionalRecords(
            Compression.NONE, PRODUCER, (short) epoch, sequence, new SimpleRecord(new byte[3]))
        .buffer();
  }

  /** Sends a batch to each partition for which there is one. */
  private Sent send(
      int version, @Nullable String transactionalId, @Nullable ByteBuffer... batches) {
    List<PartitionProduceData> data =
        IntStream.range(0, batches.length)
            .filter(partition -> batches[partition] != null)
            .mapToObj(partition ->
                new PartitionProduceData()
                    .setIndex(partition)
                    .setRecords(new WireRecords(new MemoryRecordsSlice(batches[partition]))))
            .toList();
    ProduceRequestData request =
        new ProduceRequestData()
            .setTransactionalId(transactionalId)
            .setAcks((short) -1)
            .setTimeoutMs(10_000)
            .setTopicData(
                new TopicProduceDataCollection(
                    List.of(new TopicProduceData().setName("t").setPartitionData(data))
                        .iterator()));
    Sent sent = new Sent(new CompletableFuture<>());
    handler.handle(
        request,
        new RequestContext(
            new SomeConnection("PLAINTEXT", null),
            ApiKeys.PRODUCE,
            (short) version,
            0,
            "client",
            false),
        sent);
    return sent;
  }

  /** A request and its response. */
  private record Sent(CompletableFuture<ProduceResponseData> answer) implements Reply {
    boolean isAnswered() {
      return answer.isDone();
    }

    List<ErrorCode> errors() {
      assertThat(answer).as("an answer").isDone();
      return answer.join().responses().iterator().next().partitionResponses().stream()
          .map(part -> ErrorCode.of(part.errorCode()))
          .toList();
    }

    PartitionProduceResponse only() {
      assertThat(answer).as("an answer").isDone();
      return answer.join().responses().iterator().next().partitionResponses().get(0);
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
}
