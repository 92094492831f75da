package dev.ritsem.broker.server.transaction;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.broker.coordinator.CoordinatorLocator;
import dev.ritsem.broker.coordinator.transaction.TransactionVerifier;
import dev.ritsem.broker.server.transaction.BrokerBatches.Batch;
import dev.ritsem.wire.protocol.KeyedCollections;
import dev.ritsem.wire.routing.BrokerClient;
import dev.ritsem.wire.routing.PayerTag;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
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
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopicCollection;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTransaction;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTransactionCollection;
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

  /**
   * The most topics in a question, and partitions in a topic's entry. Both are keyed collections,
   * which take 3 ms to read with so many equal hashes, and eight times that with twice as many.
   */
  private static final int KEYS_MAX = 100;

  /**
   * So a request has at most 200 transactions, 100 KB of IDs, 1,000 topics and about 4,000
   * partitions.
   */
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

  /**
   * One transaction of a request. A transaction with many topics asks several, one after another.
   */
  private record Question(
      String account,
      AddPartitionsToTxnTransaction transaction,
      Set<TopicPartition> partitions,
      CompletableFuture<Map<TopicPartition, ErrorCode>> answer) {
    /** A request is a keyed collection, which takes quadratic time for equal IDs. */
    int weight() {
      return WEIGHT_MIN
          + transaction.transactionalId().length() / CHARACTERS_PER_WEIGHT
          + transaction.topics().size()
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
          .forEach(topic ->
              topic
                  .resultsByPartition()
                  .forEach(partition ->
                      errors.replace(
                          new TopicPartition(topic.name(), partition.partitionIndex()),
                          retriableIfUnknown(ErrorCode.of(partition.partitionErrorCode())))));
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
    List<AddPartitionsToTxnTopic> entries = entries(partitions);
    CompletionStage<Map<TopicPartition, ErrorCode>> answer = null;
    for (int from = 0; from < entries.size(); from += KEYS_MAX) {
      AddPartitionsToTxnTransaction piece =
          new AddPartitionsToTxnTransaction()
              .setTransactionalId(transactionalId)
              .setProducerId(producerId)
              .setProducerEpoch(producerEpoch)
              .setVerifyOnly(verifyOnly)
              .setTopics(
                  KeyedCollections.of(
                      entries.subList(from, Math.min(from + KEYS_MAX, entries.size())),
                      AddPartitionsToTxnTopicCollection::new));
      PayerTag.add(piece, account);
      Question question =
          new Question(account, piece, partitionsOf(piece), new CompletableFuture<>());
      answer =
          answer == null ? ask(question) : answer.thenCompose(known -> askNext(question, known));
    }
    return answer == null ? CompletableFuture.completedFuture(Map.of()) : answer;
  }

  private static List<AddPartitionsToTxnTopic> entries(Set<TopicPartition> partitions) {
    List<AddPartitionsToTxnTopic> entries = new ArrayList<>();
    Map<String, AddPartitionsToTxnTopic> latest = new HashMap<>();
    for (TopicPartition partition : partitions) {
      AddPartitionsToTxnTopic entry = latest.get(partition.topic());
      if (entry == null || entry.partitions().size() == KEYS_MAX) {
        entry = new AddPartitionsToTxnTopic().setName(partition.topic());
        latest.put(partition.topic(), entry);
        entries.add(entry);
      }
      entry.partitions().add(partition.partition());
    }
    return entries;
  }

  private static Set<TopicPartition> partitionsOf(AddPartitionsToTxnTransaction piece) {
    Set<TopicPartition> partitions = new HashSet<>();
    for (AddPartitionsToTxnTopic topic : piece.topics()) {
      topic.partitions().forEach(index -> partitions.add(new TopicPartition(topic.name(), index)));
    }
    return partitions;
  }

  /**
   * Adds the answer for a further piece. An error of the whole transaction applies to it without
   * asking.
   */
  private CompletionStage<Map<TopicPartition, ErrorCode>> askNext(
      Question question, Map<TopicPartition, ErrorCode> known) {
    for (ErrorCode error : known.values()) {
      if (error != ErrorCode.NONE && error != ErrorCode.TRANSACTION_ABORTABLE) {
        known.putAll(all(question.partitions(), error));
        return CompletableFuture.completedFuture(known);
      }
    }
    return ask(question)
        .thenApply(more -> {
          known.putAll(more);
          return known;
        });
  }

  private CompletionStage<Map<TopicPartition, ErrorCode>> ask(Question question) {
    return coordinators
        .locate(question.transaction().transactionalId())
        .thenCompose(coordinator -> ask(coordinator.id(), question))
        .exceptionally(failure -> all(question.partitions(), ErrorCode.COORDINATOR_NOT_AVAILABLE));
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
    AddPartitionsToTxnRequestData request =
        new AddPartitionsToTxnRequestData()
            .setTransactions(
                KeyedCollections.of(
                    batch.items().stream().map(Question::transaction).toList(),
                    AddPartitionsToTxnTransactionCollection::new));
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
