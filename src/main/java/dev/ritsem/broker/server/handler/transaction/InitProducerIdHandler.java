package dev.ritsem.broker.server.handler.transaction;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.ProducerIdAndEpoch;
import dev.ritsem.broker.coordinator.ProducerIds;
import dev.ritsem.broker.coordinator.transaction.InitTransaction;
import dev.ritsem.broker.coordinator.transaction.TransactionCoordinator;
import dev.ritsem.broker.security.access.RequestAccess;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.RequestHandler;
import dev.ritsem.broker.server.handler.CoordinatorReply;
import dev.ritsem.broker.server.handler.ResponseSender;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Handles InitProducerId (KIP-98). An idempotent producer gets a new id, a transactional one the id
 * of its transactional id with a new epoch, which fences earlier producers. Versions 0 to 5: from 3
 * on with the producer's present id and epoch (KIP-360), from 4 on with PRODUCER_FENCED.
 */
public final class InitProducerIdHandler implements RequestHandler<InitProducerIdRequestData> {
  private static final short FIRST_VERSION_WITH_PRODUCER_FENCED = 4;
  private static final long NO_ID = -1;
  private static final short NO_EPOCH = -1;
  private static final short FIRST_EPOCH = 0;

  private final ProducerIds producerIds;
  private final TransactionCoordinator transactions;

  /**
   * @param producerIds for producers without a transactional id
   */
  public InitProducerIdHandler(ProducerIds producerIds, TransactionCoordinator transactions) {
    this.producerIds = producerIds;
    this.transactions = transactions;
  }

  @Override
  public void handle(InitProducerIdRequestData request, RequestContext context, Reply reply) {
    boolean halfKnown = (request.producerId() == NO_ID) != (request.producerEpoch() == NO_EPOCH);
    String transactionalId = request.transactionalId();
    checkPermissions(request, context.access());
    if (halfKnown || (transactionalId != null && transactionalId.isEmpty())) {
      reply.send(failed(ErrorCode.INVALID_REQUEST));
    } else if (transactionalId != null) {
      init(transactionalId, request, context.version(), reply);
    } else {
      ResponseSender.sendWhenDone(
          producerIds.next(),
          id -> new InitProducerIdResponseData().setProducerId(id).setProducerEpoch(FIRST_EPOCH),
          refusal -> failed(refusal.error()),
          reply);
    }
  }

  private static void checkPermissions(InitProducerIdRequestData request, RequestAccess access) {
    String id = request.transactionalId();
    if (id != null) {
      access.require(AclOperation.WRITE, ResourceType.TRANSACTIONAL_ID, id);
      if (request.enable2Pc()) {
        access.require(AclOperation.TWO_PHASE_COMMIT, ResourceType.TRANSACTIONAL_ID, id);
      }
    } else if (!access.allowsOnAny(AclOperation.WRITE, ResourceType.TOPIC)) {
      access.requireOnCluster(AclOperation.IDEMPOTENT_WRITE);
    }
  }

  private void init(
      String transactionalId, InitProducerIdRequestData request, short version, Reply reply) {
    transactions.tell(
        new InitTransaction(
            transactionalId,
            request.transactionTimeoutMs(),
            new ProducerIdAndEpoch(request.producerId(), request.producerEpoch()),
            request.enable2Pc(),
            request.keepPreparedTxn(),
            CoordinatorReply.to(
                reply,
                answer ->
                    new InitProducerIdResponseData()
                        .setProducerId(answer.producerId())
                        .setProducerEpoch(answer.producerEpoch()),
                refusal ->
                    failed(
                        TransactionVersions.clientError(
                            refusal.error(), version >= FIRST_VERSION_WITH_PRODUCER_FENCED)))));
  }

  private static InitProducerIdResponseData failed(ErrorCode error) {
    return new InitProducerIdResponseData()
        .setErrorCode(error.code())
        .setProducerId(NO_ID)
        .setProducerEpoch(NO_EPOCH);
  }
}
