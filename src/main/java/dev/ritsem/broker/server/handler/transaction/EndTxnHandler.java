package dev.ritsem.broker.server.handler.transaction;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.coordinator.transaction.EndTransaction;
import dev.ritsem.broker.coordinator.transaction.TransactionCoordinator;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.RequestHandler;
import dev.ritsem.broker.server.handler.CoordinatorReply;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Handles EndTxn (KIP-98). The response is sent when the decision is committed; the markers follow.
 * Versions 0 to 5: from 2 on with PRODUCER_FENCED, from 5 on with the epoch and producer id of the
 * next transaction (KIP-890).
 */
public final class EndTxnHandler implements RequestHandler<EndTxnRequestData> {
  private static final short FIRST_VERSION_WITH_PRODUCER_FENCED = 2;
  private static final short FIRST_VERSION_OF_SECOND_PROTOCOL = 5;

  private final TransactionCoordinator transactions;

  public EndTxnHandler(TransactionCoordinator transactions) {
    this.transactions = transactions;
  }

  @Override
  public void handle(EndTxnRequestData request, RequestContext context, Reply reply) {
    context
        .access()
        .require(AclOperation.WRITE, ResourceType.TRANSACTIONAL_ID, request.transactionalId());
    short version = context.version();
    boolean second = version >= FIRST_VERSION_OF_SECOND_PROTOCOL;
    transactions.tell(
        new EndTransaction(
            request.transactionalId(),
            request.producerId(),
            request.producerEpoch(),
            request.committed(),
            second ? TransactionVersions.SECOND : TransactionVersions.FIRST,
            CoordinatorReply.to(
                reply,
                answer ->
                    second
                        ? new EndTxnResponseData()
                            .setProducerId(answer.producerId())
                            .setProducerEpoch(answer.producerEpoch())
                        : new EndTxnResponseData(),
                refusal -> failed(refusal.error(), version))));
  }

  private static EndTxnResponseData failed(ErrorCode error, short version) {
    return new EndTxnResponseData()
        .setErrorCode(
            TransactionVersions.clientError(error, version >= FIRST_VERSION_WITH_PRODUCER_FENCED)
                .code());
  }
}
