package dev.ritsem.broker.server.handler.group;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.ProducerIdAndEpoch;
import dev.ritsem.base.SystemTopics;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.coordinator.group.GroupCoordinator;
import dev.ritsem.broker.coordinator.group.offset.CommitOffsets;
import dev.ritsem.broker.coordinator.group.type.CommitterIdentity;
import dev.ritsem.broker.coordinator.transaction.TransactionVerifier;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.replication.role.VerificationGuard;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.RequestHandler;
import dev.ritsem.broker.server.handler.CoordinatorReply;
import dev.ritsem.broker.server.handler.PartitionLookup;
import dev.ritsem.broker.server.handler.TransactionVerification;
import dev.ritsem.wire.record.RecordBatch;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData.TxnOffsetCommitResponsePartition;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData.TxnOffsetCommitResponseTopic;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/**
 * Handles TxnOffsetCommit: commits a group's offsets with a transaction (KIP-98). Versions 0 to 6:
 * from 3 on with the member's generation, which fences old members (KIP-447), from 4 on with
 * TRANSACTION_ABORTABLE, from 5 on the broker adds the group's partition to the transaction
 * (KIP-890), in 6 with topic ids (KIP-1319).
 */
public final class TxnOffsetCommitHandler implements RequestHandler<TxnOffsetCommitRequestData> {
  /** Older clients fail on COORDINATOR_LOAD_IN_PROGRESS (KAFKA-7296). */
  private static final short FIRST_VERSION_WITH_LOADING = 2;

  private static final short FIRST_VERSION_WITH_ABORTABLE = 4;
  private static final short FIRST_VERSION_THAT_ADDS_PARTITIONS = 5;
  private static final short FIRST_VERSION_WITH_TOPIC_IDS = 6;

  private final GroupCoordinator groups;
  private final ImagePublisher images;
  private final PartitionLookup partitions;
  private final TransactionVerification verification;

  public TxnOffsetCommitHandler(
      GroupCoordinator groups,
      ImagePublisher images,
      PartitionLookup partitions,
      TransactionVerifier verifier) {
    this.groups = groups;
    this.images = images;
    this.partitions = partitions;
    this.verification = new TransactionVerification(verifier);
  }

  @Override
  public void handle(TxnOffsetCommitRequestData request, RequestContext context, Reply reply) {
    context
        .access()
        .require(AclOperation.WRITE, ResourceType.TRANSACTIONAL_ID, request.transactionalId());
    context.access().require(AclOperation.READ, ResourceType.GROUP, request.groupId());
    Commit commit = new Commit(request, context, images);
    if (commit.offsets.partitions().isEmpty()) {
      reply.send(commit.response);
    } else if (request.groupId().isEmpty()) {
      reply.send(commit.refused(ErrorCode.INVALID_GROUP_ID));
    } else if (request.producerId() < 0 || request.transactionalId().isEmpty()) {
      reply.send(
          commit.refused(
              request.transactionalId().isEmpty()
                  ? ErrorCode.INVALID_REQUEST
                  : ErrorCode.INVALID_PRODUCER_ID_MAPPING));
    } else {
      verified(commit, reply);
    }
  }

  /** Verifies the group's partition like any other partition of the transaction. */
  private void verified(Commit commit, Reply reply) {
    TxnOffsetCommitRequestData request = commit.request;
    boolean adds = commit.version >= FIRST_VERSION_THAT_ADDS_PARTITIONS;
    TopicPartition partition =
        new TopicPartition(SystemTopics.CONSUMER_OFFSETS, groups.partitionFor(request.groupId()));
    VerificationGuard guard;
    try {
      guard =
          partitions
              .byName(partition.topic(), partition.partition())
              .verificationGuard(
                  reply.account(),
                  request.producerId(),
                  request.producerEpoch(),
                  RecordBatch.NO_SEQUENCE,
                  adds);
    } catch (WireException refused) {
      reply.send(commit.refused(errorForClients(refused.error(), commit.version)));
      return;
    }
    if (guard == null) {
      if (request.producerEpoch() < 0) {
        reply.send(commit.refused(ErrorCode.INVALID_PRODUCER_EPOCH));
      } else {
        commit(commit, null, reply);
      }
      return;
    }
    boolean ask =
        guard.await(verdict -> {
          if (verdict == ErrorCode.NONE) {
            commit(commit, guard, reply);
          } else {
            reply.send(commit.refused(groupClientError(verdict, commit.version)));
          }
        });
    if (ask) {
      verification.ask(
          reply.account(),
          request.transactionalId(),
          commit.producer(),
          adds,
          Map.of(partition, guard));
    }
  }

  private void commit(Commit commit, @Nullable VerificationGuard guard, Reply reply) {
    TxnOffsetCommitRequestData request = commit.request;
    groups.tell(
        new CommitOffsets(
            request.groupId(),
            new CommitterIdentity(
                request.memberId(),
                request.groupInstanceId(),
                request.generationIdOrMemberEpoch(),
                /* transactional= */ true,
                commit.version),
            CommitOffsets.BROKERS_RETENTION,
            commit.producer(),
            guard,
            commit.offsets.partitions(),
            CoordinatorReply.to(
                reply,
                commit::answered,
                refusal -> commit.refused(errorForClients(refusal.error(), commit.version)))));
  }

  /** Translates a verification error for clients of the group coordinator. */
  private static ErrorCode groupClientError(ErrorCode verdict, short version) {
    return switch (verdict) {
      case PRODUCER_FENCED -> ErrorCode.INVALID_PRODUCER_EPOCH;
      case TRANSACTION_ABORTABLE ->
          version >= FIRST_VERSION_WITH_ABORTABLE ? verdict : ErrorCode.INVALID_TXN_STATE;
      // After this one clients retry without looking for another coordinator first.
      case NETWORK_EXCEPTION,
          CONCURRENT_TRANSACTIONS,
          NOT_COORDINATOR,
          COORDINATOR_NOT_AVAILABLE,
          COORDINATOR_LOAD_IN_PROGRESS ->
          errorForClients(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS, version);
      default -> verdict;
    };
  }

  private static ErrorCode errorForClients(ErrorCode error, short version) {
    return switch (error) {
      case COORDINATOR_LOAD_IN_PROGRESS ->
          version >= FIRST_VERSION_WITH_LOADING ? error : ErrorCode.COORDINATOR_NOT_AVAILABLE;
      case NOT_LEADER_OR_FOLLOWER, KAFKA_STORAGE_ERROR -> ErrorCode.NOT_COORDINATOR;
      case UNKNOWN_TOPIC_OR_PARTITION, NOT_ENOUGH_REPLICAS -> ErrorCode.COORDINATOR_NOT_AVAILABLE;
      default -> error;
    };
  }

  /** The coordinator's request and the response that its results are set in. */
  private static final class Commit {
    private final TxnOffsetCommitRequestData request;
    private final short version;
    private final OffsetsToCommit offsets;
    private final TxnOffsetCommitResponseData response = new TxnOffsetCommitResponseData();

    Commit(TxnOffsetCommitRequestData request, RequestContext context, ImagePublisher images) {
      this.request = request;
      this.version = context.version();
      this.offsets =
          new OffsetsToCommit(
              images,
              version >= FIRST_VERSION_WITH_TOPIC_IDS,
              groupClientError(ErrorCode.TRANSACTION_ABORTABLE, version),
              context.access());
      request.topics().forEach(this::add);
    }

    ProducerIdAndEpoch producer() {
      return new ProducerIdAndEpoch(request.producerId(), request.producerEpoch());
    }

    private void add(TxnOffsetCommitRequestTopic topic) {
      OffsetsToCommit.Topic found = offsets.topic(topic.name(), topic.topicId());
      List<TxnOffsetCommitResponsePartition> answers = new ArrayList<>(topic.partitions().size());
      for (TxnOffsetCommitRequestPartition partition : topic.partitions()) {
        TxnOffsetCommitResponsePartition answer =
            new TxnOffsetCommitResponsePartition().setPartitionIndex(partition.partitionIndex());
        answers.add(answer);
        found.add(
            partition.partitionIndex(),
            partition.committedOffset(),
            partition.committedLeaderEpoch(),
            partition.committedMetadata(),
            answer::setErrorCode);
      }
      response
          .topics()
          .add(
              new TxnOffsetCommitResponseTopic()
                  .setName(topic.name())
                  .setTopicId(topic.topicId())
                  .setPartitions(answers));
    }

    TxnOffsetCommitResponseData answered(List<ErrorCode> errors) {
      offsets.answered(errors);
      return response;
    }

    TxnOffsetCommitResponseData refused(ErrorCode error) {
      offsets.refused(error);
      return response;
    }
  }
}
