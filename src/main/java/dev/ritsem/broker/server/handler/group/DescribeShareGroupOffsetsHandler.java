package dev.ritsem.broker.server.handler.group;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.concurrent.Portions;
import dev.ritsem.base.limit.HeapSize;
import dev.ritsem.base.limit.Limiter;
import dev.ritsem.broker.coordinator.group.GroupCoordinator;
import dev.ritsem.broker.coordinator.group.record.ShareGroupEvent.TopicPartitions;
import dev.ritsem.broker.coordinator.group.share.ShareGroupRequest.ListShareState;
import dev.ritsem.broker.coordinator.share.SharePartitionKey;
import dev.ritsem.broker.coordinator.share.ShareState;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.server.Connection;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.RequestHandler;
import dev.ritsem.broker.server.RequestTask;
import dev.ritsem.broker.server.handler.CoordinatorReply;
import dev.ritsem.broker.server.handler.NamedGroups;
import dev.ritsem.broker.server.handler.PartitionLookup;
import dev.ritsem.broker.server.handler.Refusal;
import dev.ritsem.broker.server.handler.TopicPermissions;
import dev.ritsem.broker.server.share.LogEnds;
import dev.ritsem.broker.server.share.SharePersister;
import dev.ritsem.wire.protocol.WireIds;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponsePartition;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseTopic;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/**
 * Handles DescribeShareGroupOffsets (KIP-932): how far a share group has come. Versions 0 and 1;
 * from 1 on with the lag (KIP-1226).
 */
public final class DescribeShareGroupOffsetsHandler
    implements RequestHandler<DescribeShareGroupOffsetsRequestData> {
  private static final long UNKNOWN = -1;

  private static final int LOOKUPS_IN_A_PORTION = 50;

  /** Of one account. Those that wait are charged to their requests. */
  private static final int PORTIONS_AT_A_TIME = 4;

  /** The two internal requests of a running lookup, without the group ID. */
  private static final long LOOKUP_BYTES = 3_000;

  private static final long PARTITION_BYTES = 100;

  private final GroupCoordinator groups;
  private final PartitionLookup partitions;
  private final SharePersister persister;
  private final LogEnds ends;
  private final Limiter<String> runningPortions = new Limiter<>();

  private record Lookup(
      SharePartitionKey key, String topic, DescribeShareGroupOffsetsResponsePartition answer) {}

  /** One request in work. */
  private record Call(
      TopicPermissions permissions,
      Connection connection,
      Reply reply,
      AtomicInteger unpaidLookups) {
    /** Charges for the partitions of a group, and for as many lookups as can run at once. */
    void hold(String groupId, int count) {
      int running = Math.min(count, unpaidLookups.getAndUpdate(left -> Math.max(0, left - count)));
      reply.hold(count * PARTITION_BYTES + running * (LOOKUP_BYTES + HeapSize.of(groupId)));
    }
  }

  public DescribeShareGroupOffsetsHandler(
      GroupCoordinator groups, PartitionLookup partitions, SharePersister persister, LogEnds ends) {
    this.groups = groups;
    this.partitions = partitions;
    this.persister = persister;
    this.ends = ends;
  }

  @Override
  public void handle(
      DescribeShareGroupOffsetsRequestData request, RequestContext context, Reply reply) {
    TopicPermissions permissions = new TopicPermissions(context.access(), AclOperation.DESCRIBE);
    Call call =
        new Call(
            permissions,
            context.connection(),
            reply,
            new AtomicInteger(LOOKUPS_IN_A_PORTION * PORTIONS_AT_A_TIME));
    NamedGroups.of(
            request.groups().stream().map(DescribeShareGroupOffsetsRequestGroup::groupId).toList(),
            context.access(),
            AclOperation.DESCRIBE,
            ResourceType.GROUP)
        .answer(
            reply,
            all -> new DescribeShareGroupOffsetsResponseData().setGroups(all),
            DescribeShareGroupOffsetsHandler::refused,
            part -> {
              DescribeShareGroupOffsetsRequestGroup group = request.groups().get(part.place());
              if (isDenied(group.topics(), permissions)) {
                RequestTask.closeOnFailure(
                    reply, describe(group, Map.of(), call).thenAccept(part::put));
                return;
              }
              groups.tell(
                  new ListShareState(
                      part.id(),
                      new CoordinatorReply<
                          Map<TopicId, TopicPartitions>,
                          CompletionStage<DescribeShareGroupOffsetsResponseGroup>>(
                          known -> describe(group, known, call),
                          why -> refusedOrUnknown(group, why, call),
                          answer -> RequestTask.closeOnFailure(reply, answer.thenAccept(part::put)),
                          reply)));
            });
  }

  private static boolean isDenied(
      @Nullable List<DescribeShareGroupOffsetsRequestTopic> wanted, TopicPermissions permissions) {
    return wanted != null
        && !wanted.isEmpty()
        && wanted.stream().noneMatch(topic -> permissions.allow(topic.topicName()));
  }

  /** As in Kafka, partitions of a missing group are partitions without an offset. */
  private CompletionStage<DescribeShareGroupOffsetsResponseGroup> refusedOrUnknown(
      DescribeShareGroupOffsetsRequestGroup group, Refusal why, Call call) {
    return why.error() == ErrorCode.GROUP_ID_NOT_FOUND
        ? describe(group, Map.of(), call)
        : CompletableFuture.completedFuture(refused(group.groupId(), why));
  }

  private CompletionStage<DescribeShareGroupOffsetsResponseGroup> describe(
      DescribeShareGroupOffsetsRequestGroup group, Map<TopicId, TopicPartitions> known, Call call) {
    TopicPermissions permissions = call.permissions();
    List<DescribeShareGroupOffsetsResponseTopic> topics = new ArrayList<>();
    List<Lookup> open = new ArrayList<>();
    List<DescribeShareGroupOffsetsRequestTopic> wanted = group.topics();
    if (wanted == null) {
      known.forEach((id, topic) -> {
        if (permissions.allow(topic.topic())) {
          topics.add(topic(group.groupId(), topic.topic(), id, topic.partitions(), open));
        }
      });
    } else {
      for (DescribeShareGroupOffsetsRequestTopic topic : wanted) {
        TopicImage image = partitions.topic(topic.topicName());
        topics.add(
            !permissions.allow(topic.topicName())
                ? refused(topic, ErrorCode.TOPIC_AUTHORIZATION_FAILED)
                : topic(
                    group.groupId(),
                    topic.topicName(),
                    image == null ? TopicId.ZERO : image.id(),
                    topic.partitions(),
                    open));
      }
    }
    call.hold(group.groupId(), open.size());
    return Portions.all(
            Portions.of(open, LOOKUPS_IN_A_PORTION), portion -> lookUpInTurn(portion, call))
        .thenApply(done ->
            new DescribeShareGroupOffsetsResponseGroup()
                .setGroupId(group.groupId())
                .setTopics(topics));
  }

  /**
   * @param id zero for a missing topic, which has no offsets
   */
  private DescribeShareGroupOffsetsResponseTopic topic(
      String groupId, String name, TopicId id, Collection<Integer> numbers, List<Lookup> open) {
    DescribeShareGroupOffsetsResponseTopic topic =
        new DescribeShareGroupOffsetsResponseTopic()
            .setTopicName(name)
            .setTopicId(WireIds.uuid(id));
    TopicImage image = partitions.topic(id);
    for (int number : numbers) {
      DescribeShareGroupOffsetsResponsePartition part =
          new DescribeShareGroupOffsetsResponsePartition()
              .setPartitionIndex(number)
              .setStartOffset(UNKNOWN)
              .setLag(UNKNOWN);
      topic.partitions().add(part);
      if (image != null && image.partition(number) != null) {
        open.add(new Lookup(new SharePartitionKey(groupId, id, number), name, part));
      }
    }
    return topic;
  }

  private CompletionStage<Void> lookUpInTurn(List<Lookup> portion, Call call) {
    String account = call.connection().account();
    Executor eventLoop = call.connection().eventLoop();
    return runningPortions
        .acquireWhenFree(account, PORTIONS_AT_A_TIME, eventLoop)
        .thenComposeAsync(acquired -> lookUpUnlessLost(portion, call), eventLoop)
        .whenComplete((done, failure) -> runningPortions.release(account, 1));
  }

  private CompletionStage<Void> lookUpUnlessLost(List<Lookup> portion, Call call) {
    if (call.connection().isLost()) {
      Refusal refusal = new Refusal(ErrorCode.COORDINATOR_NOT_AVAILABLE, null);
      portion.forEach(one -> refused(one.answer(), refusal));
      return CompletableFuture.completedFuture(null);
    }
    return Portions.all(portion, one -> lookUp(one, call.reply().account()));
  }

  private CompletionStage<?> lookUp(Lookup one, String payer) {
    return persister
        .summary(one.key(), payer)
        .thenCombine(
            ends.of(one.topic(), one.key().partition(), payer),
            (state, end) -> answer(one.answer(), state, end))
        .exceptionally(failure -> refused(one.answer(), Refusal.of(failure)));
  }

  private static DescribeShareGroupOffsetsResponsePartition answer(
      DescribeShareGroupOffsetsResponsePartition part, ShareState state, long end) {
    boolean isLagKnown =
        end >= 0
            && state.startOffset() != ShareState.NO_OFFSET
            && state.deliveryCompleteCount() != ShareState.NO_COUNT;
    return part.setStartOffset(state.startOffset())
        .setLeaderEpoch(state.leaderEpoch())
        .setLag(
            isLagKnown
                ? Math.max(0, end - state.startOffset() - state.deliveryCompleteCount())
                : UNKNOWN);
  }

  private static DescribeShareGroupOffsetsResponsePartition refused(
      DescribeShareGroupOffsetsResponsePartition part, Refusal refusal) {
    return part.setErrorCode(refusal.code()).setErrorMessage(refusal.message());
  }

  private static DescribeShareGroupOffsetsResponseTopic refused(
      DescribeShareGroupOffsetsRequestTopic topic, ErrorCode error) {
    Refusal refusal = new Refusal(error, null);
    return new DescribeShareGroupOffsetsResponseTopic()
        .setTopicName(topic.topicName())
        .setPartitions(
            topic.partitions().stream()
                .map(number ->
                    refused(
                        new DescribeShareGroupOffsetsResponsePartition()
                            .setPartitionIndex(number)
                            .setStartOffset(UNKNOWN)
                            .setLag(UNKNOWN),
                        refusal))
                .toList());
  }

  private static DescribeShareGroupOffsetsResponseGroup refused(String group, Refusal refusal) {
    return new DescribeShareGroupOffsetsResponseGroup()
        .setGroupId(group)
        .setErrorCode(refusal.code())
        .setErrorMessage(refusal.message());
  }
}
