package dev.ritsem.broker.server.transaction;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.broker.coordinator.CoordinatorLocator;
import dev.ritsem.broker.coordinator.transaction.TransactionVerifier;
import dev.ritsem.broker.server.transaction.BrokerBatches.Batch;
import dev.ritsem.wire.routing.BrokerClient;
import dev.ritsem.wire.routing.PayerTag;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTransaction;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnResult;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/**
 * The leader's side of AddPartitionsToTxn between brokers (KIP-890): requests the coordinator of a
 * transaction to add partitions to it, or to verify that they were added. The coordinator's side is
 * {@code AddPartitionsToTxnHandler}. Thread-safe.
 */
public final class AddPartitionsToTxnSender implements TransactionVerifier {
  /** The maximum number of transactions that wait for their coordinators; more are rejected. */
  private static final int WAITING_MAX = 10_000;

  /** An account with fewer is not rejected, so that another cannot take all places. */
  private static final int ALWAYS_ALLOWED = 100;

  /** So a request has at most 200 transactions, 100 KB of IDs, and about 4,000 partitions. */
  private static final int WEIGHT_MIN = 5;

  private static final int CHARACTERS_PER_WEIGHT = 100;
  private static final int PARTITIONS_PER_WEIGHT = 4;

  private final CoordinatorLocator coordinators;
  private final BrokerClient brokers;
  private final AtomicInteger waitingCount = new AtomicInteger();
  private final Map<String, Integer> waitingByAccount = new ConcurrentHashMap<>();

  /** Guarded by the collection's own lock. */
  private final BrokerBatches<Question> batches =
      new BrokerBatches<>(Question::weight, one -> true);

  public AddPartitionsToTxnSender(CoordinatorLocator coordinators, BrokerClient brokers) {
    this.coordinators = coordinators;
    this.brokers = brokers;
  }

  /** One transaction of a request. */
  private record Question(
      String account,
      AddPartitionsToTxnTransaction transaction,
      Set<TopicPartition> partitions,
      CompletableFuture<Map<TopicPartition, ErrorCode>> answer) {
    /** A request is a keyed collection, which takes quadratic time for equal IDs. */
    int weight() {
      return WEIGHT_MIN
          + transaction.transactionalId().length() / CHARACTERS_PER_WEIGHT
          + partitions.size() / PARTITIONS_PER_WEIGHT;
    }

    void answer(ErrorCode error) {
      answer.complete(all(partitions, error));
    }

    void answer(AddPartitionsToTxnResult result) {
      // The leader may know a new topic earlier than the coordinator: the producer must retry.
      Map<TopicPartition, ErrorCode> errors = all(partitions, ErrorCode.NETWORK_EXCEPTION);
      result
          .topicResults()
          .forEach(
              topic ->
                  topic
                      .resultsByPartition()
                      .forEach(
                          partition ->
                              errors.replace(
                                  new TopicPartition(topic.name(), partition.partitionIndex()),
                                  retriableIfUnknown(
                                      ErrorCode.of(partition.partitionErrorCode())))));
      answer.complete(errors);
    }

    private static ErrorCode retriableIfUnknown(ErrorCode error) {
      return switch (error) {
        case UNKNOWN_TOPIC_OR_PARTITION, OPERATION_NOT_ATTEMPTED ->
            ErrorCode.COORDINATOR_LOAD_IN_PROGRESS;
        default -> error;
      };
    }
  }

  private static Map<TopicPartition, ErrorCode> all(
      Set<TopicPartition> partitions, ErrorCode error) {
    Map<TopicPartition, ErrorCode> errors = new HashMap<>();
    partitions.forEach(partition -> errors.put(partition, error));
    return errors;
  }

  @Override
  public CompletionStage<Map<TopicPartition, ErrorCode>> addOrVerify(
      String account,
      String transactionalId,
      long producerId,
      short producerEpoch,
      Set<TopicPartition> partitions,
      boolean verifyOnly) {
    AddPartitionsToTxnTransaction transaction =
        new AddPartitionsToTxnTransaction()
            .setTransactionalId(transactionalId)
            .setProducerId(producerId)
            .setProducerEpoch(producerEpoch)
            .setVerifyOnly(verifyOnly);
    for (TopicPartition partition : partitions) {
      AddPartitionsToTxnTopic topic = transaction.topics().find(partition.topic());
      if (topic == null) {
        topic = new AddPartitionsToTxnTopic().setName(partition.topic());
        transaction.topics().add(topic);
      }
      topic.partitions().add(partition.partition());
    }
    PayerTag.add(transaction, account);
    Question question = new Question(account, transaction, partitions, new CompletableFuture<>());
    return coordinators
        .locate(transactionalId)
        .thenCompose(coordinator -> ask(coordinator.id(), question))
        .exceptionally(failure -> all(partitions, ErrorCode.COORDINATOR_NOT_AVAILABLE));
  }

  private CompletionStage<Map<TopicPartition, ErrorCode>> ask(
      BrokerId coordinator, Question question) {
    int own = waitingByAccount.merge(question.account(), 1, Integer::sum);
    if (waitingCount.incrementAndGet() > WAITING_MAX && own > ALWAYS_ALLOWED) {
      release(question);
      question.answer(ErrorCode.COORDINATOR_NOT_AVAILABLE);
      return question.answer();
    }
    synchronized (batches) {
      batches.offer(coordinator, question.account(), question);
    }
    sendWaiting();
    return question.answer();
  }

  private void release(Question question) {
    waitingCount.decrementAndGet();
    waitingByAccount.computeIfPresent(
        question.account(), (account, own) -> own == 1 ? null : own - 1);
  }

  private void sendWaiting() {
    List<Batch<Question>> taken;
    synchronized (batches) {
      taken = batches.take();
    }
    taken.forEach(this::send);
  }

  private void send(Batch<Question> batch) {
    AddPartitionsToTxnRequestData request = new AddPartitionsToTxnRequestData();
    batch.items().forEach(question -> request.transactions().add(question.transaction()));
    Callbacks.onComplete(
        brokers.send(batch.to(), ApiKeys.ADD_PARTITIONS_TO_TXN, request),
        (response, failure) -> {
          synchronized (batches) {
            batches.ended(batch);
          }
          batch.items().forEach(this::release);
          answer(batch.items(), response);
          sendWaiting();
        });
  }

  // By place and not by transactional id: a producer may have two questions in one request.
  private static void answer(List<Question> questions, @Nullable ApiMessage response) {
    Iterator<AddPartitionsToTxnResult> results =
        response instanceof AddPartitionsToTxnResponseData answered
            ? answered.resultsByTransaction().iterator()
            : List.<AddPartitionsToTxnResult>of().iterator();
    for (Question question : questions) {
      if (results.hasNext()) {
        question.answer(results.next());
      } else {
        question.answer(ErrorCode.NETWORK_EXCEPTION);
      }
    }
  }
}
