package dev.ritsem.broker.server.handler.transaction;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.limit.OperationLimit;
import dev.ritsem.broker.coordinator.transaction.TransactionCoordinator;
import dev.ritsem.broker.coordinator.transaction.TransactionFilter;
import dev.ritsem.broker.coordinator.transaction.TransactionListing;
import dev.ritsem.broker.security.access.RequestAccess;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.RequestHandler;
import dev.ritsem.broker.server.handler.ResponseSender;
import java.util.HashSet;
import java.util.List;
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
  /** Of the IDs in a response. Encoding and forwarding copy them, before anything is charged. */
  private static final long CHARACTERS_MAX = OperationLimit.LISTED_NAMES.bytes();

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
            access.account(),
            filter,
            id -> access.allowsQuietly(AclOperation.DESCRIBE, ResourceType.TRANSACTIONAL_ID, id)),
        listings -> response(filter, listings),
        refusal -> new ListTransactionsResponseData().setErrorCode(refusal.code()),
        reply);
  }

  private static ListTransactionsResponseData response(
      TransactionFilter filter, List<TransactionListing> listings) {
    if (listings.stream().mapToLong(one -> one.transactionalId().length()).sum() > CHARACTERS_MAX) {
      return new ListTransactionsResponseData().setErrorCode(ErrorCode.MESSAGE_TOO_LARGE.code());
    }
    return new ListTransactionsResponseData()
        .setUnknownStateFilters(filter.unknownStates())
        .setTransactionStates(listings.stream().map(ListTransactionsHandler::line).toList());
  }

  private static TransactionState line(TransactionListing transaction) {
    return new TransactionState()
        .setTransactionalId(transaction.transactionalId())
        .setProducerId(transaction.producerId())
        .setTransactionState(transaction.state().text());
  }
}
