package dev.ritsem.broker.server.handler.transaction;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.SystemTopics;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.broker.coordinator.ResponseCallback;
import dev.ritsem.broker.coordinator.transaction.AddPartitions;
import dev.ritsem.broker.coordinator.transaction.AddPartitionsResult;
import dev.ritsem.broker.coordinator.transaction.TransactionCoordinator;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.RequestHandler;
import dev.ritsem.broker.server.handler.KeyedResults;
import dev.ritsem.broker.server.handler.ResponseParts;
import dev.ritsem.wire.protocol.KeyedCollections;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTransaction;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnPartitionResult;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnPartitionResultCollection;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnResult;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnResultCollection;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnTopicResult;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnTopicResultCollection;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Handles AddPartitionsToTxn: adds partitions to transactions before their first write (KIP-98).
 * Clients send versions 0 to 3, with one transaction; brokers send 4 and 5, with several, and may
 * only verify partitions (KIP-890).
 *
 * <p>If one partition of a transaction cannot be added, none is; the others fail with
 * OPERATION_NOT_ATTEMPTED.
 */
public final class AddPartitionsToTxnHandler
    implements RequestHandler<AddPartitionsToTxnRequestData> {
  private static final short FIRST_VERSION_WITH_PRODUCER_FENCED = 2;
  private static final short FIRST_VERSION_OF_BROKERS = 4;

  /** Per request; larger transactions need several requests. */
  private static final int PARTITIONS_MAX = 100_000;

  /**
   * Per request. A node sends at most 200, but Kafka's brokers combine whatever waits, so further
   * ones get a retriable error.
   */
  private static final int TRANSACTIONS_MAX = 1_000;

  /** The callbacks, timer and sets of a transaction that waits for its coordinator. */
  private static final long TRANSACTION_BYTES = 1_500;

  /** A partition in the question to the coordinator, and in its answer. */
  private static final long PARTITION_BYTES = 120;

  private final TransactionCoordinator transactions;
  private final ImagePublisher images;

  public AddPartitionsToTxnHandler(TransactionCoordinator transactions, ImagePublisher images) {
    this.transactions = transactions;
    this.images = images;
  }

  /** A transaction in a request of any version. */
  private record Requested(
      String transactionalId,
      long producerId,
      short producerEpoch,
      boolean verifyOnly,
      Collection<AddPartitionsToTxnTopic> topics,
      String payer) {
    static Requested of(AddPartitionsToTxnTransaction transaction, String payer) {
      return new Requested(
          transaction.transactionalId(),
          transaction.producerId(),
          transaction.producerEpoch(),
          transaction.verifyOnly(),
          transaction.topics(),
          payer);
    }

    AddPartitions adding(
        Set<TopicPartition> partitions, int protocol, ResponseCallback<AddPartitionsResult> reply) {
      return new AddPartitions(
          transactionalId, producerId, producerEpoch, partitions, verifyOnly, protocol, reply);
    }

    /** The number of its partitions, with repetitions. */
    long count() {
      long count = 0;
      for (AddPartitionsToTxnTopic topic : topics) {
        count += topic.partitions().size();
      }
      return count;
    }

    Set<TopicPartition> partitions() {
      Set<TopicPartition> partitions = new HashSet<>();
      topics.forEach(topic ->
          topic
              .partitions()
              .forEach(partition -> {
                if (partition >= 0) {
                  partitions.add(new TopicPartition(topic.name(), partition));
                }
              }));
      return partitions;
    }
  }

  /**
   * The errors of a transaction's partitions. Its result can be too slow for a coordinator to make.
   *
   * @param ofNegative the error of a partition with a negative number
   */
  private record TransactionErrors(
      Requested requested, Function<TopicPartition, ErrorCode> errors, ErrorCode ofNegative) {
    TransactionErrors(Requested requested, Function<TopicPartition, ErrorCode> errors) {
      this(requested, errors, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    }

    static TransactionErrors all(Requested requested, ErrorCode error) {
      return new TransactionErrors(requested, partition -> error, error);
    }
  }

  @Override
  public void handle(AddPartitionsToTxnRequestData request, RequestContext context, Reply reply) {
    short version = context.version();
    if (version >= FIRST_VERSION_OF_BROKERS) {
      context.access().requireOnCluster(AclOperation.CLUSTER_ACTION);
    }
    List<Requested> all =
        version < FIRST_VERSION_OF_BROKERS
            ? List.of(
                new Requested(
                    request.v3AndBelowTransactionalId(),
                    request.v3AndBelowProducerId(),
                    request.v3AndBelowProducerEpoch(),
                    /* verifyOnly= */ false,
                    request.v3AndBelowTopics(),
                    reply.account()))
            : request.transactions().stream()
                .map(one -> Requested.of(one, context.payerOf(one, reply)))
                .toList();
    ResponseParts<TransactionErrors> results =
        ResponseParts.of(
            all.size(),
            done -> response(done, version),
            reply,
            /* isLazy= */ version < FIRST_VERSION_OF_BROKERS);
    long partitionsLeft = PARTITIONS_MAX;
    for (int place = 0; place < all.size(); place++) {
      Requested requested = all.get(place);
      long count = requested.count();
      if (!mayWrite(requested, context)) {
        // Kafka's own response to a refusal takes long for a partition that is named often.
        results.put(
            place,
            TransactionErrors.all(requested, ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED));
      } else if (count > PARTITIONS_MAX) {
        results.put(place, TransactionErrors.all(requested, ErrorCode.INVALID_REQUEST));
      } else if (count > partitionsLeft || place >= TRANSACTIONS_MAX) {
        results.put(place, TransactionErrors.all(requested, ErrorCode.COORDINATOR_NOT_AVAILABLE));
      } else {
        partitionsLeft -= count;
        reply.hold(TRANSACTION_BYTES + count * PARTITION_BYTES);
        add(requested, place, results, context);
      }
    }
  }

  private static boolean mayWrite(Requested requested, RequestContext context) {
    return context.version() >= FIRST_VERSION_OF_BROKERS
        || context
            .access()
            .allows(AclOperation.WRITE, ResourceType.TRANSACTIONAL_ID, requested.transactionalId());
  }

  private void add(
      Requested requested,
      int place,
      ResponseParts<TransactionErrors> results,
      RequestContext context) {
    short version = context.version();
    Set<String> refused =
        version < FIRST_VERSION_OF_BROKERS ? refused(requested, context) : Set.of();
    Set<TopicPartition> partitions = requested.partitions();
    Set<TopicPartition> missing = missing(partitions, images.current());
    if (!refused.isEmpty() || !missing.isEmpty() || namesImpossiblePartition(requested)) {
      results.put(
          place,
          new TransactionErrors(
              requested,
              partition -> {
                if (refused.contains(partition.topic())) {
                  return ErrorCode.TOPIC_AUTHORIZATION_FAILED;
                }
                return missing.contains(partition)
                    ? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
                    : ErrorCode.OPERATION_NOT_ATTEMPTED;
              }));
    } else {
      boolean hasProducerFenced = version >= FIRST_VERSION_WITH_PRODUCER_FENCED;
      ResponseCallback<AddPartitionsResult> part =
          results
              .<AddPartitionsResult>at(
                  place,
                  answer ->
                      new TransactionErrors(
                          requested,
                          partition ->
                              TransactionVersions.clientError(
                                  answer
                                      .errors()
                                      .getOrDefault(partition, ErrorCode.UNKNOWN_SERVER_ERROR),
                                  hasProducerFenced)),
                  refusal ->
                      new TransactionErrors(
                          requested,
                          partition ->
                              TransactionVersions.clientError(refusal.error(), hasProducerFenced)))
              .paidBy(requested.payer());
      if (version < FIRST_VERSION_OF_BROKERS) {
        transactions.tell(requested.adding(partitions, TransactionVersions.FIRST, part));
      } else {
        BatchedTransactionReply batched = new BatchedTransactionReply(part);
        transactions.tell(requested.adding(partitions, TransactionVersions.SECOND, batched));
        batched.refuseIfLate(context);
      }
    }
  }

  /** The topics that a client may not write to; internal ones belong to coordinators. */
  private static Set<String> refused(Requested requested, RequestContext context) {
    Set<String> refused = new HashSet<>();
    for (AddPartitionsToTxnTopic topic : requested.topics()) {
      if (SystemTopics.isInternal(topic.name())
          || !context.access().allows(AclOperation.WRITE, ResourceType.TOPIC, topic.name())) {
        refused.add(topic.name());
      }
    }
    return refused;
  }

  private static boolean namesImpossiblePartition(Requested requested) {
    for (AddPartitionsToTxnTopic topic : requested.topics()) {
      if (topic.partitions().stream().anyMatch(partition -> partition < 0)) {
        return true;
      }
    }
    return false;
  }

  private static Set<TopicPartition> missing(Set<TopicPartition> partitions, ClusterImage image) {
    Set<TopicPartition> missing = new HashSet<>();
    for (TopicPartition partition : partitions) {
      TopicImage topic = TopicsImage.of(image).find(partition.topic());
      if (topic == null || topic.partition(partition.partition()) == null) {
        missing.add(partition);
      }
    }
    return missing;
  }

  private static AddPartitionsToTxnResult result(TransactionErrors outcome) {
    Requested requested = outcome.requested();
    List<AddPartitionsToTxnTopicResult> topics = new ArrayList<>();
    for (AddPartitionsToTxnTopic topic : requested.topics()) {
      List<AddPartitionsToTxnPartitionResult> partitions = new ArrayList<>();
      for (int partition : topic.partitions()) {
        ErrorCode error =
            partition < 0
                ? outcome.ofNegative()
                : outcome.errors().apply(new TopicPartition(topic.name(), partition));
        partitions.add(
            new AddPartitionsToTxnPartitionResult()
                .setPartitionIndex(partition)
                .setPartitionErrorCode(error.code()));
      }
      topics.add(
          new AddPartitionsToTxnTopicResult()
              .setName(topic.name())
              .setResultsByPartition(
                  KeyedResults.of(
                      partitions,
                      requested.topics().size(),
                      AddPartitionsToTxnPartitionResultCollection::new)));
    }
    return new AddPartitionsToTxnResult()
        .setTransactionalId(requested.transactionalId())
        .setTopicResults(KeyedCollections.of(topics, AddPartitionsToTxnTopicResultCollection::new));
  }

  private static AddPartitionsToTxnResponseData response(
      List<TransactionErrors> outcomes, short version) {
    List<AddPartitionsToTxnResult> results =
        outcomes.stream().map(AddPartitionsToTxnHandler::result).toList();
    if (version < FIRST_VERSION_OF_BROKERS) {
      return new AddPartitionsToTxnResponseData()
          .setResultsByTopicV3AndBelow(results.get(0).topicResults());
    }
    return new AddPartitionsToTxnResponseData()
        .setResultsByTransaction(
            KeyedCollections.of(results, AddPartitionsToTxnResultCollection::new));
  }
}
