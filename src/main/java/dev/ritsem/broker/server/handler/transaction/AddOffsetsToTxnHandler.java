package dev.ritsem.broker.server.handler.transaction;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.SystemTopics;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.broker.coordinator.CoordinatorLocator;
import dev.ritsem.broker.coordinator.group.GroupCoordinator;
import dev.ritsem.broker.coordinator.transaction.AddPartitions;
import dev.ritsem.broker.coordinator.transaction.TransactionCoordinator;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.RequestHandler;
import dev.ritsem.broker.server.RequestTask;
import dev.ritsem.broker.server.handler.CoordinatorReply;
import dev.ritsem.broker.server.handler.Refusal;
import java.util.Set;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddOffsetsToTxnResponseData;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Handles AddOffsetsToTxn: adds a group's partition of {@code __consumer_offsets} to a transaction
 * (KIP-98). Versions 0 to 4; from 2 on with PRODUCER_FENCED.
 *
 * <p>Clients of the first transaction protocol may send this before they look up the group's
 * coordinator, so the topic may not exist yet. It is created first, because the transaction
 * coordinator treats a missing partition as deleted.
 */
public final class AddOffsetsToTxnHandler implements RequestHandler<AddOffsetsToTxnRequestData> {
  private static final short FIRST_VERSION_WITH_PRODUCER_FENCED = 2;

  private final TransactionCoordinator transactions;
  private final GroupCoordinator groups;
  private final CoordinatorLocator groupCoordinators;

  /**
   * @param groupCoordinators creates the topic if it does not exist
   */
  public AddOffsetsToTxnHandler(
      TransactionCoordinator transactions,
      GroupCoordinator groups,
      CoordinatorLocator groupCoordinators) {
    this.transactions = transactions;
    this.groups = groups;
    this.groupCoordinators = groupCoordinators;
  }

  @Override
  public void handle(AddOffsetsToTxnRequestData request, RequestContext context, Reply reply) {
    context
        .access()
        .require(AclOperation.WRITE, ResourceType.TRANSACTIONAL_ID, request.transactionalId());
    context.access().require(AclOperation.READ, ResourceType.GROUP, request.groupId());
    short version = context.version();
    RequestTask.onComplete(
        reply,
        groupCoordinators.locate(request.groupId()),
        (broker, failure) -> {
          if (broker == null) {
            reply.send(failed(Refusal.of(failure).error(), version));
          } else {
            add(request, version, reply);
          }
        });
  }

  private void add(AddOffsetsToTxnRequestData request, short version, Reply reply) {
    TopicPartition offsets =
        new TopicPartition(SystemTopics.CONSUMER_OFFSETS, groups.partitionFor(request.groupId()));
    transactions.tell(
        new AddPartitions(
            request.transactionalId(),
            request.producerId(),
            request.producerEpoch(),
            Set.of(offsets),
            /* verifyOnly= */ false,
            TransactionVersions.FIRST,
            CoordinatorReply.to(
                reply,
                answer ->
                    failed(
                        answer.errors().getOrDefault(offsets, ErrorCode.UNKNOWN_SERVER_ERROR),
                        version),
                refusal -> failed(refusal.error(), version))));
  }

  /** The response with an error; NONE for success. */
  private static AddOffsetsToTxnResponseData failed(ErrorCode error, short version) {
    return new AddOffsetsToTxnResponseData()
        .setErrorCode(
            TransactionVersions.clientError(error, version >= FIRST_VERSION_WITH_PRODUCER_FENCED)
                .code());
  }
}
