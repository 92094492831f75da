package dev.ritsem.broker.server.handler.transaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.SystemTopics;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.WireException;
import dev.ritsem.base.time.SystemClock;
import dev.ritsem.broker.coordinator.CoordinatorLocator;
import dev.ritsem.broker.coordinator.CoordinatorTopic;
import dev.ritsem.broker.coordinator.transaction.AddPartitions;
import dev.ritsem.broker.coordinator.transaction.AddPartitionsResult;
import dev.ritsem.broker.coordinator.transaction.DescribeTransaction;
import dev.ritsem.broker.coordinator.transaction.EndTransaction;
import dev.ritsem.broker.coordinator.transaction.EndTransactionResult;
import dev.ritsem.broker.coordinator.transaction.TransactionDescription;
import dev.ritsem.broker.coordinator.transaction.TransactionListing;
import dev.ritsem.broker.coordinator.transaction.record.TransactionState;
import dev.ritsem.broker.metadata.controller.CoreController;
import dev.ritsem.broker.metadata.topic.NewTopic;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import dev.ritsem.broker.server.RequestHandler;
import dev.ritsem.broker.server.RequestServices;
import dev.ritsem.broker.server.handler.HandlerCalls;
import dev.ritsem.broker.server.handler.RecordedGroups;
import dev.ritsem.broker.server.handler.RecordedTransactions;
import dev.ritsem.broker.server.handler.ScriptedAuthorizer;
import dev.ritsem.broker.server.handler.SteppedLoop;
import dev.ritsem.testing.Replaced;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddOffsetsToTxnResponseData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopicCollection;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTransaction;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTransactionCollection;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnPartitionResult;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnTopicResultCollection;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.ListTransactionsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.server.authorizer.AuthorizationResult;
import org.apache.kafka.server.authorizer.Authorizer;
import org.assertj.core.groups.Tuple;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** EndTxn, AddPartitionsToTxn, AddOffsetsToTxn, DescribeTransactions and ListTransactions. */
class TransactionHandlersTest {
  private static final TopicPartition T0 = new TopicPartition("t", 0);
  private static final TopicPartition T1 = new TopicPartition("t", 1);

  private final RecordedTransactions transactions = new RecordedTransactions();
  private final CoreController controller = CoreController.ofBrokers(1);

  TransactionHandlersTest() {
    controller.create(new NewTopic("t", 2, 1, Map.of()));
  }

  static Stream<Short> endVersions() {
    return HandlerCalls.versionsOf(ApiKeys.END_TXN);
  }

  static Stream<Short> addVersions() {
    return HandlerCalls.versionsOf(ApiKeys.ADD_PARTITIONS_TO_TXN);
  }

  static Stream<Short> offsetsVersions() {
    return HandlerCalls.versionsOf(ApiKeys.ADD_OFFSETS_TO_TXN);
  }

  static Stream<Short> listVersions() {
    return HandlerCalls.versionsOf(ApiKeys.LIST_TRANSACTIONS);
  }

  @ParameterizedTest
  @MethodSource("endVersions")
  void withTheSecondProtocolTheEndReturnsTheNextProducerEpoch(short version) {
    transactions.on(
        EndTransaction.class, end -> end.reply().send(new EndTransactionResult(9, (short) 4)));

    EndTxnResponseData response = end(version);

    EndTransaction told = transactions.last(EndTransaction.class);
    assertThat(told.transactionalId()).isEqualTo("id");
    assertThat(told.producerId()).isEqualTo(7);
    assertThat(told.producerEpoch()).isEqualTo((short) 3);
    assertThat(told.committed()).isTrue();
    assertThat(told.transactionVersion()).isEqualTo(version >= 5 ? 2 : 0);
    assertThat(response.errorCode()).isEqualTo(ErrorCode.NONE.code());
    assertThat(response.producerId()).isEqualTo(version >= 5 ? 9 : -1);
    assertThat(response.producerEpoch()).isEqualTo((short) (version >= 5 ? 4 : -1));
  }

  @ParameterizedTest
  @MethodSource("endVersions")
  void aFencedProducerGetsTheErrorOfItsVersion(short version) {
    transactions.refuseAll(ErrorCode.PRODUCER_FENCED, "refused");

    EndTxnResponseData response = end(version);

    assertThat(ErrorCode.of(response.errorCode()))
        .isEqualTo(version >= 2 ? ErrorCode.PRODUCER_FENCED : ErrorCode.INVALID_PRODUCER_EPOCH);
    assertThat(response.producerId()).isEqualTo(-1);
  }

  @ParameterizedTest
  @MethodSource("addVersions")
  void addsPartitionsForClientsAndBrokers(short version) {
    transactions.on(
        AddPartitions.class,
        add ->
            add.reply()
                .send(
                    new AddPartitionsResult(
                        add.partitions().stream()
                            .collect(Collectors.toMap(one -> one, one -> ErrorCode.NONE)))));

    assertThat(add(version, "t", 0, 1)).containsOnly(tuple(0, (short) 0), tuple(1, (short) 0));

    AddPartitions told = transactions.last(AddPartitions.class);
    assertThat(told.partitions()).containsExactlyInAnyOrder(T0, T1);
    assertThat(told.verifyOnly()).isFalse();
    assertThat(told.transactionVersion()).isEqualTo(version >= 4 ? 2 : 0);
    assertThat(told.producerId()).isEqualTo(7);
    assertThat(told.producerEpoch()).isEqualTo((short) 3);
  }

  @ParameterizedTest
  @MethodSource("addVersions")
  void invalidPartitionsAreNotAdded(short version) {
    assertThat(add(version, "t", 0, -1))
        .containsOnly(
            tuple(0, ErrorCode.OPERATION_NOT_ATTEMPTED.code()),
            tuple(-1, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION.code()));
  }

  @ParameterizedTest
  @MethodSource("addVersions")
  void missingPartitionsAreNotAdded(short version) {
    assertThat(add(version, "t", 0, 5, -1))
        .containsOnly(
            tuple(0, ErrorCode.OPERATION_NOT_ATTEMPTED.code()),
            tuple(5, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION.code()),
            tuple(-1, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION.code()));
    assertThat(transactions.requests()).isEmpty();
  }

  @Test
  void brokersMayVerifyPartitionsOfManyTransactions() {
    transactions.on(
        AddPartitions.class,
        add ->
            add.reply()
                .send(
                    new AddPartitionsResult(
                        Map.of(T0, ErrorCode.NONE, T1, ErrorCode.TRANSACTION_ABORTABLE))));
    AddPartitionsToTxnTransactionCollection all = new AddPartitionsToTxnTransactionCollection();
    all.add(asked("one").setVerifyOnly(true));
    all.add(asked("two"));

    AddPartitionsToTxnResponseData response =
        call(
            adding(),
            5,
            new AddPartitionsToTxnRequestData().setTransactions(all),
            AddPartitionsToTxnResponseData.class);

    assertThat(transactions.requests())
        .extracting(one -> ((AddPartitions) one).verifyOnly())
        .containsExactly(true, false);
    assertThat(
            results(
                Objects.requireNonNull(response.resultsByTransaction().find("one")).topicResults()))
        .containsOnly(tuple(0, (short) 0), tuple(1, ErrorCode.TRANSACTION_ABORTABLE.code()));
  }

  @Test
  void transactionsBeyondTheLimitOfARequestHaveToAskAgain() {
    transactions.refuseAll(ErrorCode.PRODUCER_FENCED, "refused");

    List<ErrorCode> errors = errorsOfTransactions(many(1_001, 2));

    assertThat(errors.subList(0, 1_000)).containsOnly(ErrorCode.PRODUCER_FENCED);
    assertThat(errors.get(1_000)).isEqualTo(ErrorCode.COORDINATOR_NOT_AVAILABLE);
  }

  @Test
  void theLimitOfPartitionsIsForAllTransactionsOfARequest() {
    AddPartitionsToTxnRequestData request = many(2, 60_000);
    request.transactions().add(asked("small"));
    transactions.refuseAll(ErrorCode.PRODUCER_FENCED, "refused");

    assertThat(errorsOfTransactions(request))
        .containsExactly(
            ErrorCode.OPERATION_NOT_ATTEMPTED,
            ErrorCode.COORDINATOR_NOT_AVAILABLE,
            ErrorCode.PRODUCER_FENCED);
    assertThat(errorsOfTransactions(many(1, 100_001))).containsExactly(ErrorCode.INVALID_REQUEST);
  }

  @Test
  void transactionsThatWaitAreCharged() {
    var reply = HandlerCalls.start(adding(), 5, many(200, 2), new SteppedLoop().connection());

    assertThat(transactions.requests()).hasSize(200);
    assertThat(reply.held()).hasValueGreaterThan(200 * 1_000);
  }

  private static AddPartitionsToTxnRequestData many(int count, int partitions) {
    AddPartitionsToTxnRequestData request = new AddPartitionsToTxnRequestData();
    for (int i = 0; i < count; i++) {
      AddPartitionsToTxnTransaction one = asked("id" + i);
      one.topics().iterator().next().setPartitions(IntStream.range(0, partitions).boxed().toList());
      request.transactions().add(one);
    }
    return request;
  }

  /** The error of the first partition of each. Kafka's classes take minutes to decode so many. */
  private List<ErrorCode> errorsOfTransactions(AddPartitionsToTxnRequestData request) {
    return ((AddPartitionsToTxnResponseData)
            HandlerCalls.respond(
                adding(), 5, request, new HandlerCalls.SomeConnection("PLAINTEXT", null)))
        .resultsByTransaction().stream()
            .map(one -> one.topicResults().iterator().next().resultsByPartition().iterator().next())
            .map(first -> ErrorCode.of(first.partitionErrorCode()))
            .toList();
  }

  @Test
  void aTransactionThatWaitsForItsTurnIsLeftBehindButNotOneThatWaitsForACommit() {
    AddPartitionsToTxnTransactionCollection all = new AddPartitionsToTxnTransactionCollection();
    List.of("queued", "added", "fenced").forEach(id -> all.add(asked(id)));
    SteppedLoop loop = new SteppedLoop();
    var sent =
        HandlerCalls.start(
                adding(),
                5,
                new AddPartitionsToTxnRequestData().setTransactions(all),
                loop.connection())
            .sent();
    AddPartitions added = (AddPartitions) transactions.requests().get(1);
    AddPartitions fenced = transactions.last(AddPartitions.class);
    added.reply().awaitsCommit();
    fenced.refusal().awaitsCommit();
    List<String> givenUp = new ArrayList<>();
    for (var request : transactions.requests()) {
      ((AddPartitions) request).reply().whenGivenUp(() -> givenUp.add(request.entityId()));
    }

    loop.runScheduled();
    added.reply().send(new AddPartitionsResult(Map.of(T0, ErrorCode.NONE, T1, ErrorCode.NONE)));
    fenced.refusal().send(new WireException(ErrorCode.PRODUCER_FENCED));

    assertThat(sent).isDone();
    assertThat(((AddPartitionsToTxnResponseData) sent.join()).resultsByTransaction())
        .extracting(one -> results(one.topicResults()).get(0))
        .containsExactly(
            tuple(0, ErrorCode.COORDINATOR_LOAD_IN_PROGRESS.code()),
            tuple(0, ErrorCode.NONE.code()),
            tuple(0, ErrorCode.PRODUCER_FENCED.code()));
    assertThat(added.reply().isUrgent()).isTrue();
    assertThat(added.reply().isBatched()).isTrue();
    assertThat(givenUp).containsExactly("queued");
  }

  @ParameterizedTest
  @MethodSource("offsetsVersions")
  void addsThePartitionOfAGroupWhichIsCreatedFirst(short version) {
    transactions.on(
        AddPartitions.class,
        add -> {
          assertThat(TopicsImage.of(controller.image()).find(SystemTopics.CONSUMER_OFFSETS))
              .isNotNull();
          add.reply()
              .send(
                  new AddPartitionsResult(
                      Map.of(add.partitions().iterator().next(), ErrorCode.NONE)));
        });

    AddOffsetsToTxnResponseData response = addOffsets(version, "group");

    assertThat(response.errorCode()).isEqualTo(ErrorCode.NONE.code());
    assertThat(transactions.last(AddPartitions.class).partitions())
        .containsExactly(new TopicPartition(SystemTopics.CONSUMER_OFFSETS, 0));
    assertThat(transactions.last(AddPartitions.class).transactionVersion()).isZero();

    transactions.refuseAll(ErrorCode.PRODUCER_FENCED, "refused");
    assertThat(ErrorCode.of(addOffsets(version, "group").errorCode()))
        .isEqualTo(version >= 2 ? ErrorCode.PRODUCER_FENCED : ErrorCode.INVALID_PRODUCER_EPOCH);
  }

  @Test
  void describesKnownTransactions() {
    transactions.on(
        DescribeTransaction.class,
        asked -> {
          if (asked.transactionalId().equals("id")) {
            asked
                .reply()
                .send(
                    new TransactionDescription(
                        "id",
                        TransactionState.ONGOING,
                        60_000,
                        123,
                        7,
                        (short) 3,
                        new TreeSet<>(List.of(T0, T1, new TopicPartition("u", 4)))));
          } else {
            asked.reply().refuse(ErrorCode.TRANSACTIONAL_ID_NOT_FOUND, null);
          }
        });

    DescribeTransactionsResponseData response =
        call(
            new DescribeTransactionsHandler(transactions.coordinator()),
            0,
            new DescribeTransactionsRequestData()
                .setTransactionalIds(List.of("id", "other", "", "id")),
            DescribeTransactionsResponseData.class);

    assertThat(response.transactionStates())
        .extracting(one -> ErrorCode.of(one.errorCode()))
        .containsExactly(
            ErrorCode.NONE,
            ErrorCode.TRANSACTIONAL_ID_NOT_FOUND,
            ErrorCode.INVALID_REQUEST,
            ErrorCode.INVALID_REQUEST);
    var known = response.transactionStates().get(0);
    assertThat(known.transactionState()).isEqualTo("Ongoing");
    assertThat(known.transactionTimeoutMs()).isEqualTo(60_000);
    assertThat(known.transactionStartTimeMs()).isEqualTo(123);
    assertThat(known.producerId()).isEqualTo(7);
    assertThat(known.producerEpoch()).isEqualTo((short) 3);
    assertThat(known.topics())
        .extracting(topic -> topic.topic(), topic -> topic.partitions())
        .containsExactly(tuple("t", List.of(0, 1)), tuple("u", List.of(4)));
  }

  @Test
  void aDescriptionAsksForThePermissionToEachTopicOnce() {
    var partitions = new TreeSet<>(List.of(T0, T1, new TopicPartition("u", 4)));
    transactions.on(
        DescribeTransaction.class,
        asked ->
            asked
                .reply()
                .send(
                    new TransactionDescription(
                        "id", TransactionState.ONGOING, 60_000, 123, 7, (short) 3, partitions)));
    List<Object> questions = new ArrayList<>();
    Authorizer counting =
        Replaced.methods(
            Authorizer.class,
            new ScriptedAuthorizer(),
            Map.of(
                "authorize",
                all -> {
                  questions.add(all[1]);
                  return List.of(AuthorizationResult.ALLOWED);
                }));

    HandlerCalls.call(
        new DescribeTransactionsHandler(transactions.coordinator()),
        0,
        new DescribeTransactionsRequestData().setTransactionalIds(List.of("id")),
        DescribeTransactionsResponseData.class,
        new HandlerCalls.SomeConnection("PLAINTEXT", null, RequestServices.NONE.with(counting)));

    assertThat(questions).as("the transactional id and two topics").hasSize(3);
  }

  @ParameterizedTest
  @MethodSource("listVersions")
  void listsTransactionsThatMatchTheFilters(short version) {
    transactions.collected(
        List.of(
            new TransactionListing("a", 1, TransactionState.ONGOING, 1, 1),
            new TransactionListing("b", 2, TransactionState.EMPTY, -1, 1)));
    ListTransactionsRequestData request =
        new ListTransactionsRequestData()
            .setStateFilters(List.of("Ongoing", "Unheard"))
            .setProducerIdFilters(List.of(1L, 2L));
    if (version >= 2) {
      request.setTransactionalIdPattern("a|b");
    }

    ListTransactionsResponseData response = list(version, request);

    assertThat(response.transactionStates())
        .extracting(
            one -> one.transactionalId(), one -> one.producerId(), one -> one.transactionState())
        .containsExactly(tuple("a", 1L, "Ongoing"));
    assertThat(response.unknownStateFilters()).containsExactly("Unheard");
    if (version >= 2) {
      assertThat(ErrorCode.of(list(version, request.setTransactionalIdPattern("(")).errorCode()))
          .isEqualTo(ErrorCode.INVALID_REGULAR_EXPRESSION);
    }
    transactions.refuseAll(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS, "refused");
    assertThat(list(version, new ListTransactionsRequestData()).errorCode())
        .isEqualTo(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS.code());
  }

  @Test
  void aListingOfTooManyCharactersNeedsAFilter() {
    String id = "x".repeat(Short.MAX_VALUE);
    long fitting = Runtime.getRuntime().maxMemory() / 32 / id.length();
    transactions.collected(
        LongStream.rangeClosed(0, fitting)
            .mapToObj(
                producer -> new TransactionListing(id, producer, TransactionState.EMPTY, -1, 1))
            .toList());

    ListTransactionsResponseData all = list((short) 1, new ListTransactionsRequestData());
    ListTransactionsResponseData one =
        list((short) 1, new ListTransactionsRequestData().setProducerIdFilters(List.of(1L)));

    assertThat(ErrorCode.of(all.errorCode())).isEqualTo(ErrorCode.MESSAGE_TOO_LARGE);
    assertThat(all.transactionStates()).isEmpty();
    assertThat(one.transactionStates()).hasSize(1);
  }

  private EndTxnResponseData end(short version) {
    return call(
        new EndTxnHandler(transactions.coordinator()),
        version,
        new EndTxnRequestData()
            .setTransactionalId("id")
            .setProducerId(7)
            .setProducerEpoch((short) 3)
            .setCommitted(true),
        EndTxnResponseData.class);
  }

  private AddPartitionsToTxnHandler adding() {
    return new AddPartitionsToTxnHandler(transactions.coordinator(), controller.publisher());
  }

  /** The partitions and their errors. */
  private List<Tuple> add(short version, String topic, Integer... partitions) {
    AddPartitionsToTxnTopicCollection topics = new AddPartitionsToTxnTopicCollection();
    topics.add(new AddPartitionsToTxnTopic().setName(topic).setPartitions(List.of(partitions)));
    AddPartitionsToTxnRequestData request = new AddPartitionsToTxnRequestData();
    if (version < 4) {
      request
          .setV3AndBelowTransactionalId("id")
          .setV3AndBelowProducerId(7)
          .setV3AndBelowProducerEpoch((short) 3)
          .setV3AndBelowTopics(topics);
    } else {
      AddPartitionsToTxnTransactionCollection all = new AddPartitionsToTxnTransactionCollection();
      all.add(asked("id").setTopics(topics));
      request.setTransactions(all);
    }
    AddPartitionsToTxnResponseData response =
        call(adding(), version, request, AddPartitionsToTxnResponseData.class);
    return results(
        version < 4
            ? response.resultsByTopicV3AndBelow()
            : Objects.requireNonNull(response.resultsByTransaction().find("id")).topicResults());
  }

  private static List<Tuple> results(AddPartitionsToTxnTopicResultCollection topics) {
    return topics.iterator().next().resultsByPartition().stream()
        .map(TransactionHandlersTest::result)
        .toList();
  }

  private static Tuple result(AddPartitionsToTxnPartitionResult partition) {
    return tuple(partition.partitionIndex(), partition.partitionErrorCode());
  }

  private static AddPartitionsToTxnTransaction asked(String transactionalId) {
    AddPartitionsToTxnTopicCollection topics = new AddPartitionsToTxnTopicCollection();
    topics.add(new AddPartitionsToTxnTopic().setName("t").setPartitions(List.of(0, 1)));
    return new AddPartitionsToTxnTransaction()
        .setTransactionalId(transactionalId)
        .setProducerId(7)
        .setProducerEpoch((short) 3)
        .setTopics(topics);
  }

  private AddOffsetsToTxnResponseData addOffsets(short version, String group) {
    CoordinatorLocator groups =
        new CoordinatorLocator(
            new CoordinatorTopic(SystemTopics.CONSUMER_OFFSETS, 4, 1, Map.of()),
            controller.publisher(),
            controller,
            SystemClock.INSTANCE);
    return call(
        new AddOffsetsToTxnHandler(
            transactions.coordinator(), new RecordedGroups().coordinator(), groups),
        version,
        new AddOffsetsToTxnRequestData()
            .setTransactionalId("id")
            .setProducerId(7)
            .setProducerEpoch((short) 3)
            .setGroupId(group),
        AddOffsetsToTxnResponseData.class);
  }

  private ListTransactionsResponseData list(short version, ListTransactionsRequestData request) {
    return call(
        new ListTransactionsHandler(transactions.coordinator()),
        version,
        request,
        ListTransactionsResponseData.class);
  }

  private static <R extends ApiMessage> R call(
      RequestHandler<?> handler, int version, ApiMessage request, Class<R> response) {
    return HandlerCalls.call(handler, version, request, response);
  }
}
