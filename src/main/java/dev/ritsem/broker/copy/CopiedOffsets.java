package dev.ritsem.broker.copy;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.SystemTopics;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.wire.routing.ClusterClient;
import dev.ritsem.wire.routing.ClusterQueries;
import dev.ritsem.wire.routing.Responses;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.errors.GroupNotEmptyException;
import org.apache.kafka.common.errors.UnknownMemberIdException;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseGroup;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopics;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;

/** The committed offsets of all kinds of groups, as they are copied from one cluster to another. */
public record CopiedOffsets(
    SortedMap<String, SortedMap<TopicPartition, OffsetAndMetadata>> byGroup,
    Set<String> shareGroups) {
  /** The last version of OffsetFetch and OffsetCommit that has the names of topics. */
  private static final short WITH_NAMES = 9;

  private static final int GROUPS_PER_REQUEST_MAX = 100;
  private static final int PARTITIONS_PER_COMMIT_MAX = 1_000;

  /** An empty one, which any thread may fill. */
  public CopiedOffsets() {
    this(new ConcurrentSkipListMap<>(), new ConcurrentSkipListSet<>());
  }

  public void put(String group, TopicPartition partition, OffsetAndMetadata offset) {
    byGroup.computeIfAbsent(group, first -> new ConcurrentSkipListMap<>()).put(partition, offset);
  }

  /**
   * Commits the offsets of some groups, a hundred at a time.
   *
   * @param check runs before each step, and throws if no further one may begin
   * @param thread runs one step at a time
   * @return why, for each group that has not got them
   */
  public CompletionStage<SortedMap<String, Throwable>> commit(
      ClusterClient cluster, List<String> groups, Runnable check, Executor thread) {
    SortedMap<String, Throwable> failures = new TreeMap<>();
    return InTurn.each(
            ClusterClient.parts(groups, GROUPS_PER_REQUEST_MAX),
            some ->
                cluster
                    .coordinators(CoordinatorType.GROUP, some)
                    .thenComposeAsync(
                        found -> {
                          check.run();
                          return commitAt(cluster, found);
                        },
                        thread)
                    .thenAccept(results -> failures.putAll(results.failures())),
            thread)
        .thenApply(done -> failures);
  }

  private CompletionStage<Responses<String, Boolean>> commitAt(
      ClusterClient cluster, Responses<String, BrokerId> coordinators) {
    List<CompletionStage<Responses<String, Boolean>>> commits = new ArrayList<>();
    commits.add(
        CompletableFuture.completedFuture(new Responses<>(Map.of(), coordinators.failures())));
    coordinators
        .values()
        .forEach((group, coordinator) -> {
          var offsets = List.copyOf(Objects.requireNonNull(byGroup.get(group)).entrySet());
          for (var some : ClusterClient.parts(offsets, PARTITIONS_PER_COMMIT_MAX)) {
            commits.add(
                send(cluster, coordinator, group, some)
                    .thenApply(errors -> {
                      errors.forEach(error -> Errors.forCode(error).maybeThrow());
                      return new Responses<>(Map.of(group, true), Map.<String, Throwable>of());
                    })
                    .exceptionally(
                        failure -> Responses.failed(List.of(group), CompletionCause.of(failure))));
          }
        });
    return Responses.merged(commits);
  }

  /** Completes with the error codes. */
  private CompletionStage<Stream<Short>> send(
      ClusterClient cluster,
      BrokerId coordinator,
      String group,
      List<Map.Entry<TopicPartition, OffsetAndMetadata>> offsets) {
    if (shareGroups.contains(group)) {
      return cluster
          .at(
              coordinator,
              ApiKeys.ALTER_SHARE_GROUP_OFFSETS,
              ShareOffsets.alter(group, offsets),
              AlterShareGroupOffsetsResponseData.class)
          .thenApply(ShareOffsets::errorsIn);
    }
    OffsetCommitRequestData request =
        new OffsetCommitRequestData()
            .setGroupId(group)
            .setTopics(offsets.stream().map(CopiedOffsets::toCommit).toList());
    return cluster
        .brokers()
        .send(coordinator, ApiKeys.OFFSET_COMMIT, request, WITH_NAMES)
        .thenApply(response ->
            ((OffsetCommitResponseData) response)
                .topics().stream()
                    .flatMap(topic -> topic.partitions().stream())
                    .map(partition -> partition.errorCode()));
  }

  private static OffsetCommitRequestTopic toCommit(
      Map.Entry<TopicPartition, OffsetAndMetadata> entry) {
    OffsetAndMetadata offset = entry.getValue();
    return new OffsetCommitRequestTopic()
        .setName(entry.getKey().topic())
        .setPartitions(
            List.of(
                new OffsetCommitRequestPartition()
                    .setPartitionIndex(entry.getKey().partition())
                    .setCommittedOffset(offset.offset())
                    .setCommittedLeaderEpoch(offset.leaderEpoch().orElse(-1))
                    .setCommittedMetadata(offset.metadata())));
  }

  /** Why a commit has failed, for operators. */
  public static String reason(Throwable failure) {
    return failure instanceof UnknownMemberIdException || failure instanceof GroupNotEmptyException
        ? "It has members in this cluster."
        : CompletionCause.messageOf(failure);
  }

  /** One reading of a cluster's groups. */
  public static final class Reading {
    private final ClusterClient cluster;
    private final Predicate<String> isWantedGroup;
    private final Predicate<TopicPartition> isWanted;
    private final boolean requireStable;
    private final CopiedOffsets found = new CopiedOffsets();
    private final Set<String> unstable = new ConcurrentSkipListSet<>();

    /**
     * @param requireStable leaves out the partitions for which a transaction has an offset
     *     (KIP-447)
     */
    public Reading(
        ClusterClient cluster,
        Predicate<String> isWantedGroup,
        Predicate<TopicPartition> isWanted,
        boolean requireStable) {
      this.cluster = cluster;
      this.isWantedGroup = isWantedGroup;
      this.isWanted = isWanted;
      this.requireStable = requireStable;
    }

    /**
     * Whether groups may be missing from the lists of the brokers, by the metadata of all topics.
     */
    public static boolean lacksCoordinator(MetadataResponseData metadata) {
      return metadata.topics().stream()
          .filter(topic -> SystemTopics.CONSUMER_OFFSETS.equals(topic.name()))
          .flatMap(topic -> topic.partitions().stream())
          .anyMatch(partition -> metadata.brokers().find(partition.leaderId()) == null);
    }

    /** Asks all coordinators at once. Fails unless it can read all groups. */
    public CompletionStage<CopiedOffsets> run(Executor thread) {
      return cluster
          .atAll(broker ->
              new ClusterQueries(cluster)
                  .groupsAt(broker, Set.of(), Set.of())
                  .thenComposeAsync(listed -> read(broker, listed, thread), thread)
                  .thenApply(done -> broker))
          .thenApply(done -> found);
    }

    /** For how many groups an open transaction has further offsets. */
    public int unstableGroups() {
      return unstable.size();
    }

    /**
     * A coordinator limits the size of a response, so the groups that it has left out come singly.
     */
    private CompletionStage<Void> readOffsets(
        BrokerId coordinator, List<String> groups, Executor thread) {
      return fetch(coordinator, groups)
          .thenComposeAsync(
              response -> {
                List<String> again = new ArrayList<>();
                for (OffsetFetchResponseGroup group : response.groups()) {
                  if (groups.size() > 1
                      && group.errorCode() == ErrorCode.COORDINATOR_NOT_AVAILABLE.code()) {
                    again.add(group.groupId());
                  } else {
                    add(group);
                  }
                }
                return InTurn.each(
                    again, one -> readOffsets(coordinator, List.of(one), thread), thread);
              },
              thread);
    }

    private CompletionStage<Void> read(
        BrokerId coordinator, List<ListedGroup> listed, Executor thread) {
      return InTurn.each(
              selected(listed, /* areShareGroups= */ false),
              groups -> readOffsets(coordinator, groups, thread),
              thread)
          .thenCompose(done ->
              InTurn.each(
                  selected(listed, /* areShareGroups= */ true),
                  groups ->
                      cluster
                          .at(
                              coordinator,
                              ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS,
                              ShareOffsets.describe(groups),
                              DescribeShareGroupOffsetsResponseData.class)
                          .thenAcceptAsync(
                              response -> response.groups().forEach(this::add), thread),
                  thread));
    }

    /** In parts for one request each. */
    private List<List<String>> selected(List<ListedGroup> groups, boolean areShareGroups) {
      return ClusterClient.parts(
          groups.stream()
              .filter(group -> group.groupType().equalsIgnoreCase("share") == areShareGroups)
              .map(ListedGroup::groupId)
              .filter(isWantedGroup)
              .sorted()
              .toList(),
          GROUPS_PER_REQUEST_MAX);
    }

    private CompletionStage<OffsetFetchResponseData> fetch(
        BrokerId coordinator, List<String> groups) {
      OffsetFetchRequestData request =
          new OffsetFetchRequestData()
              .setRequireStable(requireStable)
              .setGroups(
                  groups.stream()
                      .map(id -> new OffsetFetchRequestGroup().setGroupId(id).setTopics(null))
                      .toList());

      return cluster
          .brokers()
          .send(coordinator, ApiKeys.OFFSET_FETCH, request, WITH_NAMES)
          .thenApply(OffsetFetchResponseData.class::cast);
    }

    private void add(DescribeShareGroupOffsetsResponseGroup group) {
      found.shareGroups().add(group.groupId());
      ShareOffsets.in(group, isWanted)
          .forEach((partition, offset) ->
              found.put(group.groupId(), partition, new OffsetAndMetadata(offset)));
    }

    private void add(OffsetFetchResponseGroup group) {
      if (group.errorCode() == ErrorCode.GROUP_ID_NOT_FOUND.code()) {
        return;
      }
      ClusterClient.throwIfFailed(group.errorCode(), "Group " + group.groupId(), null);
      for (OffsetFetchResponseTopics topic : group.topics()) {
        for (OffsetFetchResponsePartitions one : topic.partitions()) {
          TopicPartition partition = new TopicPartition(topic.name(), one.partitionIndex());
          if (isWanted.test(partition)) {
            add(group.groupId(), partition, one);
          }
        }
      }
    }

    private void add(String group, TopicPartition partition, OffsetFetchResponsePartitions one) {
      if (one.errorCode() == ErrorCode.UNSTABLE_OFFSET_COMMIT.code()) {
        unstable.add(group);
        return;
      }
      ClusterClient.throwIfFailed(one.errorCode(), "Group " + group, null);
      if (one.committedOffset() >= 0) {
        Optional<Integer> epoch =
            Optional.of(one.committedLeaderEpoch()).filter(known -> known >= 0);
        found.put(
            group, partition, new OffsetAndMetadata(one.committedOffset(), epoch, one.metadata()));
      }
    }
  }
}
