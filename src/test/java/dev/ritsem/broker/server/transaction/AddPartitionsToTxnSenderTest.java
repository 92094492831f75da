package dev.ritsem.broker.server.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.SystemTopics;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.broker.coordinator.CoordinatorLocator;
import dev.ritsem.broker.coordinator.CoordinatorTopic;
import dev.ritsem.broker.coordinator.transaction.AddPartitions;
import dev.ritsem.broker.metadata.broker.BrokerRegistration;
import dev.ritsem.broker.metadata.broker.BrokerRequest.FenceBroker;
import dev.ritsem.broker.metadata.broker.BrokersImage;
import dev.ritsem.broker.metadata.controller.CoreController;
import dev.ritsem.broker.metadata.topic.NewTopic;
import dev.ritsem.broker.server.handler.HandlerCalls;
import dev.ritsem.broker.server.handler.RecordedTransactions;
import dev.ritsem.broker.server.handler.transaction.AddPartitionsToTxnHandler;
import dev.ritsem.testing.CollidingNames;
import dev.ritsem.testing.ManualClock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.errors.DisconnectException;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTransaction;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnPartitionResult;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnResult;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnTopicResult;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.junit.jupiter.api.Test;

class AddPartitionsToTxnSenderTest {
  private static final TopicPartition ONE = new TopicPartition("t", 0);
  private static final TopicPartition OTHER = new TopicPartition("u", 3);

  private final CoreController controller = CoreController.ofBrokers(1);
  private final List<Sent> sent = new ArrayList<>();
  private final AddPartitionsToTxnSender sender =
      new AddPartitionsToTxnSender(
          new CoordinatorLocator(
              new CoordinatorTopic(SystemTopics.TRANSACTION_STATE, 2, 1, Map.of()),
              controller.publisher(),
              controller,
              new ManualClock(0)),
          this::send);

  private record Sent(
      AddPartitionsToTxnRequestData request, CompletableFuture<ApiMessage> response) {
    /** Responds with the same error for all partitions. */
    void answer(ErrorCode error) {
      AddPartitionsToTxnResponseData data = new AddPartitionsToTxnResponseData();
      for (AddPartitionsToTxnTransaction transaction : request.transactions()) {
        AddPartitionsToTxnResult result =
            new AddPartitionsToTxnResult().setTransactionalId(transaction.transactionalId());
        for (AddPartitionsToTxnTopic topic : transaction.topics()) {
          AddPartitionsToTxnTopicResult ofTopic =
              new AddPartitionsToTxnTopicResult().setName(topic.name());
          topic
              .partitions()
              .forEach(partition ->
                  ofTopic
                      .resultsByPartition()
                      .add(
                          new AddPartitionsToTxnPartitionResult()
                              .setPartitionIndex(partition)
                              .setPartitionErrorCode(error.code())));
          result.topicResults().add(ofTopic);
        }
        data.resultsByTransaction().add(result);
      }
      response.complete(data);
    }
  }

  private CompletionStage<ApiMessage> send(
      BrokerId to, ApiKeys api, ApiMessage request, short version) {
    assertThat(to).isEqualTo(new BrokerId(1));
    assertThat(api).isEqualTo(ApiKeys.ADD_PARTITIONS_TO_TXN);
    Sent added = new Sent((AddPartitionsToTxnRequestData) request, new CompletableFuture<>());
    sent.add(added);
    return added.response();
  }

  private CompletableFuture<Map<TopicPartition, ErrorCode>> ask(String transactionalId) {
    return sender
        .addOrVerify("ada", transactionalId, 77, (short) 3, Set.of(ONE, OTHER), true)
        .toCompletableFuture();
  }

  /** Otherwise the transactional IDs of all users would move to the leader's account. */
  @Test
  void theCoordinatorChargesTheProducer() {
    controller.create(new NewTopic("t", 1, 1, Map.of()));
    controller.create(new NewTopic("u", 4, 1, Map.of()));
    RecordedTransactions transactions = new RecordedTransactions();
    transactions.refuseAll(ErrorCode.PRODUCER_FENCED, "refused");
    var _ = ask("id");

    HandlerCalls.call(
        new AddPartitionsToTxnHandler(transactions.coordinator(), controller.publisher()),
        5,
        sent.get(0).request(),
        AddPartitionsToTxnResponseData.class);

    assertThat(transactions.last(AddPartitions.class).reply().account()).isEqualTo("ada");
  }

  @Test
  void transactionsWithManyPartitionsDoNotShareARequest() {
    Set<TopicPartition> many =
        IntStream.range(0, 3_000)
            .mapToObj(i -> new TopicPartition("t", i))
            .collect(Collectors.toSet());
    for (int i = 0; i < BrokerBatches.IN_FLIGHT_MAX + 10; i++) {
      var _ = sender.addOrVerify("ada", "id-" + i, 77, (short) 3, many, true);
    }

    sent.get(0).answer(ErrorCode.NONE);

    assertThat(sent.get(BrokerBatches.IN_FLIGHT_MAX).request().transactions().size()).isOne();
  }

  private static Set<TopicPartition> colliding(int topics) {
    return IntStream.range(0, topics)
        .mapToObj(i -> new TopicPartition(CollidingNames.of(i, 40), 0))
        .collect(Collectors.toSet());
  }

  @Test
  void manyTopicsAreAskedForPieceByPiece() {
    Set<TopicPartition> many = colliding(550);
    var answer = sender.addOrVerify("eve", "id", 77, (short) 3, many, true).toCompletableFuture();

    for (int i = 0; i < 6; i++) {
      assertThat(answer).isNotDone();
      assertThat(sent).hasSize(i + 1);
      assertThat(sent.get(i).request().transactions().find("id").topics().size())
          .isLessThanOrEqualTo(100);
      sent.get(i).answer(i == 0 ? ErrorCode.TRANSACTION_ABORTABLE : ErrorCode.NONE);
    }

    assertThat(answer.getNow(Map.of()).keySet()).isEqualTo(many);
    assertThat(answer.join().values()).filteredOn(ErrorCode.NONE::equals).hasSize(450);
  }

  @Test
  void anErrorOfTheTransactionIsTheAnswerForTheRemainingPieces() {
    var answer = sender.addOrVerify("eve", "id", 77, (short) 3, colliding(250), false);

    sent.get(0).answer(ErrorCode.NONE);
    sent.get(1).answer(ErrorCode.PRODUCER_FENCED);

    assertThat(sent).hasSize(2);
    assertThat(answer.toCompletableFuture().getNow(Map.of()).values())
        .hasSize(250)
        .filteredOn(ErrorCode.PRODUCER_FENCED::equals)
        .hasSize(150);
  }

  /** The partitions of an entry are a keyed collection in the response. */
  @Test
  void aTopicWithManyPartitionsHasSeveralEntries() {
    Set<TopicPartition> many =
        IntStream.range(0, 250)
            .mapToObj(i -> new TopicPartition("t", i))
            .collect(Collectors.toSet());
    var answer = sender.addOrVerify("eve", "id", 77, (short) 3, many, true);

    assertThat(sent.get(0).request().transactions().find("id").topics())
        .extracting(topic -> topic.partitions().size())
        .containsExactly(100, 100, 50);
    sent.get(0).answer(ErrorCode.NONE);
    assertThat(answer.toCompletableFuture().getNow(Map.of()).values())
        .hasSize(250)
        .containsOnly(ErrorCode.NONE);
  }

  @Test
  void aRequestHasFewTopics() {
    for (int i = 0; i < BrokerBatches.IN_FLIGHT_MAX + 20; i++) {
      var _ = sender.addOrVerify("eve", "id-" + i, 77, (short) 3, colliding(100), true);
    }

    sent.get(0).answer(ErrorCode.NONE);

    assertThat(sent.get(BrokerBatches.IN_FLIGHT_MAX).request().transactions().size())
        .isLessThan(10);
  }

  @Test
  void oneAccountCannotTakeAllPlaces() {
    for (int i = 0; i < 10_000; i++) {
      var _ = sender.addOrVerify("eve", "id-" + i, 77, (short) 3, Set.of(ONE), true);
    }
    assertThat(sender.addOrVerify("eve", "more", 77, (short) 3, Set.of(ONE), true))
        .isCompletedWithValue(Map.of(ONE, ErrorCode.COORDINATOR_NOT_AVAILABLE));

    var other = ask("a");
    sent.get(0).answer(ErrorCode.NONE);
    sent.get(BrokerBatches.IN_FLIGHT_MAX).answer(ErrorCode.NONE);

    assertThat(other).isCompletedWithValue(Map.of(ONE, ErrorCode.NONE, OTHER, ErrorCode.NONE));
  }

  @Test
  void allPartitionsAreSentInOneRequest() {
    var answer = ask("a");

    AddPartitionsToTxnTransaction asked = sent.get(0).request().transactions().find("a");
    assertThat(asked.producerId()).isEqualTo(77);
    assertThat(asked.producerEpoch()).isEqualTo((short) 3);
    assertThat(asked.verifyOnly()).isTrue();
    assertThat(asked.topics()).hasSize(2);
    assertThat(answer).isNotDone();
    sent.get(0).answer(ErrorCode.TRANSACTION_ABORTABLE);
    assertThat(answer.getNow(Map.of()))
        .isEqualTo(
            Map.of(ONE, ErrorCode.TRANSACTION_ABORTABLE, OTHER, ErrorCode.TRANSACTION_ABORTABLE));
  }

  @Test
  void transactionsShareARequestWhileManyAreInFlight() {
    List<CompletableFuture<Map<TopicPartition, ErrorCode>>> answers = new ArrayList<>();
    for (int i = 0; i < BrokerBatches.IN_FLIGHT_MAX + 100; i++) {
      answers.add(ask("id-" + i % 50));
    }
    assertThat(sent).hasSize(BrokerBatches.IN_FLIGHT_MAX);
    sent.get(0).answer(ErrorCode.NONE);
    assertThat(sent).hasSize(BrokerBatches.IN_FLIGHT_MAX + 1);
    assertThat(sent.get(BrokerBatches.IN_FLIGHT_MAX).request().transactions()).hasSize(100);

    List.copyOf(sent).stream().skip(1).forEach(one -> one.answer(ErrorCode.NONE));
    assertThat(answers)
        .allSatisfy(answer ->
            assertThat(answer.getNow(Map.of()))
                .isEqualTo(Map.of(ONE, ErrorCode.NONE, OTHER, ErrorCode.NONE)));
  }

  @Test
  void aFailedRequestLeavesTheTransactionUnknown() {
    var answer = ask("a");
    sent.get(0).response().completeExceptionally(new DisconnectException("lost"));
    assertThat(answer.getNow(Map.of()))
        .isEqualTo(Map.of(ONE, ErrorCode.NETWORK_EXCEPTION, OTHER, ErrorCode.NETWORK_EXCEPTION));
  }

  /** The leader of a new topic may know it earlier than the coordinator's broker. */
  @Test
  void aPartitionUnknownToTheCoordinatorIsRetriable() {
    var answer = ask("a");
    sent.get(0).answer(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    assertThat(answer.getNow(Map.of()).values())
        .containsOnly(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
  }

  @Test
  void noRequestIsSentWhileNoBrokerCoordinatesTheTransaction() {
    BrokerRegistration only =
        Objects.requireNonNull(BrokersImage.of(controller.image()).find(new BrokerId(1)));
    controller.ask(new FenceBroker(only.id(), only.epoch()));
    assertThat(ask("a").getNow(Map.of()).values())
        .containsOnly(ErrorCode.COORDINATOR_NOT_AVAILABLE);
    assertThat(sent).isEmpty();
  }
}
