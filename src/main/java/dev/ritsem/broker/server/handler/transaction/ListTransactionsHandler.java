package dev.ritsem.broker.server.handler.transaction;

import dev.ritsem.broker.coordinator.transaction.TransactionCoordinator;
import dev.ritsem.broker.coordinator.transaction.TransactionFilter;
import dev.ritsem.broker.coordinator.transaction.TransactionListing;
import dev.ritsem.broker.security.access.RequestAccess;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.RequestHandler;
import dev.ritsem.broker.server.handler.ResponseSender;
import java.util.HashSet;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.ListTransactionsResponseData;
import org.apache.kafka.common.message.ListTransactionsResponseData.TransactionState;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Handles ListTransactions for transactional ids that this broker coordinates (KIP-664). Versions 0
 * to 2: from 1 on with a filter for the duration (KIP-994), from 2 on with a pattern for ids
 * (KIP-1152).
 */
public final class ListTransactionsHandler implements RequestHandler<ListTransactionsRequestData> {
  private final TransactionCoordinator transactions;

  public ListTransactionsHandler(TransactionCoordinator transactions) {
    this.transactions = transactions;
  }

  @Override
  public void handle(ListTransactionsRequestData request, RequestContext context, Reply reply) {
    TransactionFilter filter =
        new TransactionFilter(
            new HashSet<>(request.producerIdFilters()),
            new HashSet<>(request.stateFilters()),
            request.durationFilter(),
            request.transactionalIdPattern());
    RequestAccess access = context.access();
    ResponseSender.sendWhenDone(
        transactions.list(
            filter,
            id -> access.allowsQuietly(AclOperation.DESCRIBE, ResourceType.TRANSACTIONAL_ID, id)),
        listings ->
            new ListTransactionsResponseData()
                .setUnknownStateFilters(filter.unknownStates())
                .setTransactionStates(
                    listings.stream().map(ListTransactionsHandler::line).toList()),
        refusal -> new ListTransactionsResponseData().setErrorCode(refusal.code()),
        reply);
  }

  private static TransactionState line(TransactionListing transaction) {
    return new TransactionState()
        .setTransactionalId(transaction.transactionalId())
        .setProducerId(transaction.producerId())
        .setTransactionState(transaction.state().text());
  }
}
