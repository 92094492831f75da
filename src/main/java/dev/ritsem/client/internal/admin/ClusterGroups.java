package dev.ritsem.client.internal.admin;

import akka.Done;
import dev.ritsem.base.BrokerId;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.client.admin.PartitionsRejectedException;
import dev.ritsem.wire.routing.ClusterClient;
import dev.ritsem.wire.routing.ClusterQueries;
import dev.ritsem.wire.routing.Retries;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.StreamsGroupDescription;
import org.apache.kafka.clients.admin.internals.AlterConsumerGroupOffsetsHandler;
import org.apache.kafka.clients.admin.internals.CoordinatorKey;
import org.apache.kafka.clients.admin.internals.DeleteConsumerGroupOffsetsHandler;
import org.apache.kafka.clients.admin.internals.DeleteConsumerGroupsHandler;
import org.apache.kafka.clients.admin.internals.DescribeConsumerGroupsHandler;
import org.apache.kafka.clients.admin.internals.DescribeStreamsGroupsHandler;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.UnknownMemberIdException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData.MemberIdentity;
import org.apache.kafka.common.message.LeaveGroupResponseData;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ConsumerGroupHeartbeatRequest;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;
import org.apache.kafka.common.utils.internals.LogContext;

/** The admin operations on groups, as requests to their coordinators. */
public final class ClusterGroups {
  private static final LogContext LOG = new LogContext();

  private final ClusterClient cluster;
  private final ClusterQueries queries;
  private final Retries retries;

  public ClusterGroups(AdminConnection connection) {
    this.cluster = connection.cluster();
    this.queries = new ClusterQueries(cluster);
    this.retries = connection.retries();
  }

  /** Each broker knows the groups that it coordinates. */
  public CompletionStage<List<GroupListing>> list(Set<GroupState> states, Set<GroupType> types) {
    return retries
        .run("Listing groups", () -> cluster.atAll(broker -> listAt(broker, states, types)))
        .thenApply(found -> {
          // A group that moves meanwhile may have two coordinators.
          Map<String, GroupListing> groups = new TreeMap<>();
          found.values().forEach(own -> own.forEach(one -> groups.put(one.groupId(), one)));
          return List.copyOf(groups.values());
        });
  }

  /** Retries each broker alone. */
  public CompletionStage<Map<Integer, CompletionStage<List<GroupListing>>>> listByBroker(
      Set<GroupState> states, Set<GroupType> types) {
    return retries.run(
        "Listing brokers",
        () ->
            cluster.atEach(broker ->
                retries.run(
                    "Listing the groups of broker " + broker,
                    () -> listAt(broker, states, types))));
  }

  private CompletionStage<List<GroupListing>> listAt(
      BrokerId broker, Set<GroupState> states, Set<GroupType> types) {
    return queries
        .groupsAt(broker, states, types)
        .thenApply(listed ->
            listed.stream()
                .map(ClusterGroups::listing)
                .sorted(Comparator.comparing(GroupListing::groupId))
                .toList());
  }

  private static GroupListing listing(ListedGroup group) {
    return new GroupListing(
        group.groupId(),
        Optional.of(group.groupType()).filter(type -> !type.isEmpty()).map(GroupType::parse),
        group.protocolType(),
        Optional.of(group.groupState()).filter(state -> !state.isEmpty()).map(GroupState::parse));
  }

  /** Fails if the group does not exist. */
  public CompletionStage<ConsumerGroupDescription> describe(String groupId) {
    return describe(List.of(groupId))
        .thenApply(found -> {
          ConsumerGroupDescription group = found.get(groupId);
          if (group == null) {
            throw notFound(groupId);
          }
          return group;
        });
  }

  /** Returns the groups that exist, by name. */
  public CompletionStage<Map<String, ConsumerGroupDescription>> describe(
      Collection<String> groupIds) {
    return retries.run(
        "Describing " + name(groupIds),
        () ->
            cluster
                .atCoordinators(
                    CoordinatorType.GROUP,
                    groupIds,
                    () -> new DescribeConsumerGroupsHandler(false, LOG))
                .thenApply(responses -> {
                  Map<String, ConsumerGroupDescription> groups =
                      byName(responses.without(GroupIdNotFoundException.class).all());
                  // Brokers before Apache Kafka 4.0 return a missing group as a dead one.
                  groups.values().removeIf(group -> group.groupState() == GroupState.DEAD);
                  return groups;
                }));
  }

  /** Returns the streams groups that exist, by name. */
  public CompletionStage<Map<String, StreamsGroupDescription>> describeStreams(
      Collection<String> groupIds) {
    return retries.run(
        "Describing " + name(groupIds),
        () ->
            cluster
                .atCoordinators(
                    CoordinatorType.GROUP,
                    groupIds,
                    () -> new DescribeStreamsGroupsHandler(false, false, LOG))
                .thenApply(
                    responses -> byName(responses.without(GroupIdNotFoundException.class).all())));
  }

  private static String name(Collection<String> groupIds) {
    return groupIds.size() == 1 ? "group " + groupIds.iterator().next() : "groups";
  }

  private static <V> Map<String, V> byName(Map<CoordinatorKey, V> groups) {
    Map<String, V> named = new HashMap<>();
    groups.forEach((key, value) -> named.put(key.idValue, value));
    return named;
  }

  public CompletionStage<Done> delete(String groupId) {
    return retries.run(
        "Deleting group " + groupId,
        () ->
            cluster
                .atCoordinator(groupId, new DeleteConsumerGroupsHandler(LOG))
                .thenApply(deleted -> Done.getInstance()));
  }

  /**
   * The members of a consumer group; fails if it does not exist. Nodes use this instead of {@link
   * #describe}, whose sets of partitions take quadratic time if a member has chosen equal hashes.
   */
  public CompletionStage<List<MemberOutline>> members(String groupId) {
    return retries.run(
        "Describing group " + groupId,
        () ->
            coordinator(groupId)
                .thenCompose(broker ->
                    consumerMembers(broker, groupId)
                        .exceptionallyCompose(failure ->
                            mayBeClassic(CompletionCause.of(failure))
                                ? classicMembers(broker, groupId)
                                : CompletableFuture.failedFuture(failure))));
  }

  private CompletionStage<BrokerId> coordinator(String groupId) {
    return cluster
        .coordinators(CoordinatorType.GROUP, List.of(groupId))
        .thenApply(found -> found.all().values().iterator().next());
  }

  private static boolean mayBeClassic(Throwable failure) {
    return failure instanceof GroupIdNotFoundException
        || failure instanceof UnsupportedVersionException;
  }

  private CompletionStage<List<MemberOutline>> consumerMembers(BrokerId broker, String groupId) {
    return cluster
        .at(
            broker,
            ApiKeys.CONSUMER_GROUP_DESCRIBE,
            new ConsumerGroupDescribeRequestData().setGroupIds(List.of(groupId)),
            ConsumerGroupDescribeResponseData.class)
        .thenApply(response -> {
          var group = response.groups().get(0);
          ClusterClient.throwIfFailed(group.errorCode(), "Group " + groupId, group.errorMessage());
          return group.members().stream().map(MemberOutline::of).toList();
        });
  }

  private CompletionStage<List<MemberOutline>> classicMembers(BrokerId broker, String groupId) {
    return cluster
        .at(
            broker,
            ApiKeys.DESCRIBE_GROUPS,
            new DescribeGroupsRequestData().setGroups(List.of(groupId)),
            DescribeGroupsResponseData.class)
        .thenApply(response -> {
          var group = response.groups().get(0);
          ClusterClient.throwIfFailed(group.errorCode(), "Group " + groupId, group.errorMessage());
          // Brokers before Apache Kafka 4.0 return a missing group as a dead one.
          if (GroupState.parse(group.groupState()) == GroupState.DEAD) {
            throw notFound(groupId);
          }
          String type = group.protocolType();
          if (!type.isEmpty() && !type.equals(ConsumerProtocol.PROTOCOL_TYPE)) {
            throw new IllegalArgumentException(
                "Group %s is not a consumer group (%s).".formatted(groupId, type));
          }
          return group.members().stream().map(MemberOutline::of).toList();
        });
  }

  private static GroupIdNotFoundException notFound(String groupId) {
    return new GroupIdNotFoundException("Group " + groupId + " not found.");
  }

  /** Has a member leave. One that still runs joins again. */
  public CompletionStage<Done> removeMember(String groupId, String memberId) {
    return members(groupId)
        .thenCompose(members -> {
          MemberOutline member =
              members.stream()
                  .filter(one -> one.id().equals(memberId))
                  .findFirst()
                  .orElseThrow(() ->
                      new UnknownMemberIdException(
                          "Group %s has no member %s.".formatted(groupId, memberId)));
          return retries.run(
              "Removing a member of group " + groupId,
              () ->
                  coordinator(groupId)
                      .thenCompose(broker ->
                          member.isClassic()
                              ? leaveClassic(broker, groupId, member)
                              : leave(broker, groupId, member)));
        });
  }

  private CompletionStage<Done> leaveClassic(
      BrokerId broker, String groupId, MemberOutline member) {
    LeaveGroupRequestData request =
        new LeaveGroupRequestData()
            .setGroupId(groupId)
            .setMembers(
                List.of(
                    new MemberIdentity()
                        .setMemberId(member.id())
                        .setGroupInstanceId(member.instance())
                        .setReason("removed by an administrator")));
    return cluster
        .at(broker, ApiKeys.LEAVE_GROUP, request, LeaveGroupResponseData.class)
        .thenApply(left -> {
          ClusterClient.throwIfFailed(left.errorCode(), "Group " + groupId, null);
          left.members()
              .forEach(one -> ClusterClient.throwIfFailed(one.errorCode(), groupId, null));
          return Done.getInstance();
        });
  }

  private CompletionStage<Done> leave(BrokerId broker, String groupId, MemberOutline member) {
    ConsumerGroupHeartbeatRequestData request =
        new ConsumerGroupHeartbeatRequestData()
            .setGroupId(groupId)
            .setMemberId(member.id())
            .setInstanceId(member.instance())
            .setMemberEpoch(ConsumerGroupHeartbeatRequest.LEAVE_GROUP_MEMBER_EPOCH);
    return cluster
        .at(
            broker,
            ApiKeys.CONSUMER_GROUP_HEARTBEAT,
            request,
            ConsumerGroupHeartbeatResponseData.class)
        .thenApply(left -> {
          ClusterClient.throwIfFailed(left.errorCode(), "Group " + groupId, left.errorMessage());
          return Done.getInstance();
        });
  }

  /** The offsets of each group. Those in topics that were deleted are left out. */
  public CompletionStage<Map<String, Map<TopicPartition, OffsetAndMetadata>>> offsets(
      Collection<String> groupIds) {
    return retries.run(
        "Listing the offsets of " + name(groupIds),
        () ->
            cluster
                .atCoordinators(
                    CoordinatorType.GROUP,
                    groupIds,
                    () -> ClusterQueries.committedOffsets(groupIds))
                .thenCompose(responses -> inKnownTopics(byName(responses.all()))));
  }

  private CompletionStage<Map<String, Map<TopicPartition, OffsetAndMetadata>>> inKnownTopics(
      Map<String, Map<TopicPartition, OffsetAndMetadata>> groups) {
    Set<String> topics = new HashSet<>();
    groups.values().forEach(own -> own.keySet().forEach(one -> topics.add(one.topic())));
    return topics.isEmpty()
        ? CompletableFuture.completedFuture(groups)
        : cluster
            .metadata(topics)
            .thenApply(metadata -> {
              metadata.topics().stream()
                  .filter(topic -> topic.errorCode() == Errors.UNKNOWN_TOPIC_OR_PARTITION.code())
                  .forEach(topic -> topics.remove(topic.name()));
              groups.replaceAll((group, offsets) -> in(topics, offsets));
              return groups;
            });
  }

  private static Map<TopicPartition, OffsetAndMetadata> in(
      Set<String> topics, Map<TopicPartition, OffsetAndMetadata> offsets) {
    Map<TopicPartition, OffsetAndMetadata> known = new HashMap<>();
    offsets.forEach((partition, offset) -> {
      if (offset != null && topics.contains(partition.topic())) {
        known.put(partition, offset);
      }
    });
    return known;
  }

  public CompletionStage<Done> alterOffsets(
      String groupId, Map<TopicPartition, OffsetAndMetadata> offsets) {
    return retries.run(
        "Changing the offsets of group " + groupId,
        () ->
            cluster
                .atCoordinator(groupId, new AlterConsumerGroupOffsetsHandler(groupId, offsets, LOG))
                .thenApply(ClusterGroups::doneOrThrow));
  }

  public CompletionStage<Done> deleteOffsets(String groupId, Set<TopicPartition> partitions) {
    return retries.run(
        "Deleting offsets of group " + groupId,
        () ->
            cluster
                .atCoordinator(
                    groupId, new DeleteConsumerGroupOffsetsHandler(groupId, partitions, LOG))
                .thenApply(ClusterGroups::doneOrThrow));
  }

  /** A retriable error is thrown unchanged, so that the whole call is retried. */
  private static Done doneOrThrow(Map<TopicPartition, Errors> errors) {
    Map<TopicPartition, ApiException> failures = new HashMap<>();
    errors.forEach((partition, error) -> {
      if (error != Errors.NONE) {
        failures.put(partition, error.exception());
      }
    });
    for (ApiException failure : failures.values()) {
      if (Retries.isRetriable(failure)) {
        throw failure;
      }
    }
    if (!failures.isEmpty()) {
      throw new PartitionsRejectedException(failures);
    }
    return Done.getInstance();
  }
}
