package dev.ritsem.broker.server.handler.transaction;

import dev.ritsem.base.TopicPartition;
import dev.ritsem.broker.coordinator.transaction.DescribeTransaction;
import dev.ritsem.broker.coordinator.transaction.TransactionCoordinator;
import dev.ritsem.broker.coordinator.transaction.TransactionDescription;
import dev.ritsem.broker.security.access.RequestAccess;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.RequestHandler;
import dev.ritsem.broker.server.handler.NamedGroups;
import dev.ritsem.broker.server.handler.Refusal;
import dev.ritsem.wire.protocol.KeyedCollections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData.TopicData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData.TopicDataCollection;
import org.apache.kafka.common.message.DescribeTransactionsResponseData.TransactionState;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Handles DescribeTransactions for transactional ids that this broker coordinates (KIP-664).
 * Version 0.
 */
public final class DescribeTransactionsHandler
    implements RequestHandler<DescribeTransactionsRequestData> {
  private final TransactionCoordinator transactions;

  public DescribeTransactionsHandler(TransactionCoordinator transactions) {
    this.transactions = transactions;
  }

  @Override
  public void handle(DescribeTransactionsRequestData request, RequestContext context, Reply reply) {
    RequestAccess access = context.access();
    NamedGroups.of(
            request.transactionalIds(),
            access,
            AclOperation.DESCRIBE,
            ResourceType.TRANSACTIONAL_ID)
        .describe(
            reply,
            context.version(),
            all -> new DescribeTransactionsResponseData().setTransactionStates(all),
            DescribeTransactionsHandler::refused,
            part ->
                transactions.tell(
                    new DescribeTransaction(
                        part.id(), part.with(transaction -> answer(transaction, access)))));
  }

  private static TransactionState answer(TransactionDescription transaction, RequestAccess access) {
    Map<String, TopicData> topics = new LinkedHashMap<>();
    Map<String, Boolean> allowed = new HashMap<>();
    for (TopicPartition partition : transaction.partitions()) {
      if (!allowed.computeIfAbsent(
          partition.topic(),
          name -> access.allowsQuietly(AclOperation.DESCRIBE, ResourceType.TOPIC, name))) {
        continue;
      }
      topics
          .computeIfAbsent(partition.topic(), name -> new TopicData().setTopic(name))
          .partitions()
          .add(partition.partition());
    }
    return new TransactionState()
        .setTransactionalId(transaction.transactionalId())
        .setTransactionState(transaction.state().text())
        .setTransactionTimeoutMs(transaction.timeoutMs())
        .setTransactionStartTimeMs(transaction.startMs())
        .setProducerId(transaction.producerId())
        .setProducerEpoch(transaction.producerEpoch())
        .setTopics(KeyedCollections.of(topics.values(), TopicDataCollection::new));
  }

  private static TransactionState refused(String transactionalId, Refusal refusal) {
    return new TransactionState().setTransactionalId(transactionalId).setErrorCode(refusal.code());
  }
}
