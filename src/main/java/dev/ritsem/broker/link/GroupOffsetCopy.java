package dev.ritsem.broker.link;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.limit.ClientPattern;
import dev.ritsem.wire.calls.LinkDefinition;
import dev.ritsem.wire.routing.ClusterClient;
import dev.ritsem.wire.routing.ClusterQueries;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;
import org.jspecify.annotations.Nullable;

/**
 * Reads the offsets of a source's groups, and commits them in this cluster. On the link's thread.
 */
final class GroupOffsetCopy {
  /** The last version of OffsetFetch and OffsetCommit that has the names of topics. */
  private static final short WITH_NAMES = 9;

  private static final int GROUPS_PER_REQUEST_MAX = 100;
  private static final int PARTITIONS_PER_COMMIT_MAX = 1_000;

  /** Offsets that do not change are committed again before they can expire. */
  private static final long RECOMMIT_MS = Duration.ofDays(1).toMillis();

  private final LinkDefinition link;
  private final ClientPattern pattern;
  private final Executor thread;
  private final SourceCluster source;
  private final ClusterClient here;

  /** The last point whose offsets were committed, without the groups for which that has failed. */
  private @Nullable RestorePoint committed;

  private long allCommittedMs;

  /**
   * The offsets by group.
   *
   * @param shareGroups those whose offsets are start offsets
   * @param unstable the groups for which an open transaction has further ones
   */
  record Read(
      SortedMap<String, SortedMap<TopicPartition, OffsetAndMetadata>> offsets,
      Set<String> shareGroups,
      Set<String> unstable) {}

  GroupOffsetCopy(LinkDefinition link, Executor thread, SourceCluster source, ClusterClient here) {
    this.link = link;
    this.pattern = ClientPattern.compile(link.groups());
    this.thread = thread;
    this.source = source;
    this.here = here;
  }

  /**
   * Reads the offsets, and gives groups and topics the names that they have here.
   *
   * @param requireStable leaves out the partitions for which a transaction has an offset (KIP-447)
   */
  CompletionStage<Read> read(Set<TopicPartition> mirrors, boolean requireStable) {
    Read all = new Read(new TreeMap<>(), new TreeSet<>(), new TreeSet<>());
    return source
        .ask(cluster ->
            cluster.atAll(
                broker -> new ClusterQueries(cluster).groupsAt(broker, Set.of(), Set.of())))
        .thenComposeAsync(
            listed ->
                InTurn.each(
                    List.copyOf(new TreeMap<>(listed).entrySet()),
                    one ->
                        read(
                            new BrokerId(one.getKey()),
                            one.getValue(),
                            mirrors,
                            requireStable,
                            all),
                    thread),
            thread)
        .thenApply(done -> all);
  }

  private CompletionStage<Void> read(
      BrokerId coordinator,
      List<ListedGroup> listed,
      Set<TopicPartition> mirrors,
      boolean requireStable,
      Read all) {
    return InTurn.each(
            selected(listed, /* areShareGroups= */ false),
            groups ->
                fetch(coordinator, groups, requireStable)
                    .thenAcceptAsync(
                        response -> response.groups().forEach(group -> add(group, mirrors, all)),
                        thread),
            thread)
        .thenCompose(done ->
            InTurn.each(
                selected(listed, /* areShareGroups= */ true),
                groups -> readShares(coordinator, groups, mirrors, all),
                thread));
  }

  /** In parts for one request each. */
  private List<List<String>> selected(List<ListedGroup> groups, boolean areShareGroups) {
    return ClusterClient.parts(
        groups.stream()
            .filter(group -> group.protocolType().equals("share") == areShareGroups)
            .map(ListedGroup::groupId)
            .filter(pattern::matches)
            .sorted()
            .toList(),
        GROUPS_PER_REQUEST_MAX);
  }

  private CompletionStage<Void> readShares(
      BrokerId coordinator, List<String> groups, Set<TopicPartition> mirrors, Read all) {
    return source
        .ask(cluster ->
            cluster.at(
                coordinator,
                ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS,
                ShareOffsets.describe(groups),
                DescribeShareGroupOffsetsResponseData.class))
        .thenAcceptAsync(
            response ->
                response
                    .groups()
                    .forEach(group -> {
                      String name = link.prefix() + group.groupId();
                      all.shareGroups().add(name);
                      ShareOffsets.in(group, partition -> mirrors.contains(mirrorOf(partition)))
                          .forEach((partition, offset) ->
                              all.offsets()
                                  .computeIfAbsent(name, first -> new TreeMap<>())
                                  .put(mirrorOf(partition), new OffsetAndMetadata(offset)));
                    }),
            thread);
  }

  private TopicPartition mirrorOf(TopicPartition partition) {
    return new TopicPartition(link.prefix() + partition.topic(), partition.partition());
  }

  private CompletionStage<OffsetFetchResponseData> fetch(
      BrokerId coordinator, List<String> groups, boolean requireStable) {
    OffsetFetchRequestData request =
        new OffsetFetchRequestData()
            .setRequireStable(requireStable)
            .setGroups(
                groups.stream()
                    .map(id -> new OffsetFetchRequestGroup().setGroupId(id).setTopics(null))
                    .toList());
    return source
        .ask(cluster ->
            cluster.brokers().send(coordinator, ApiKeys.OFFSET_FETCH, request, WITH_NAMES))
        .thenApply(OffsetFetchResponseData.class::cast);
  }

  private void add(OffsetFetchResponseGroup group, Set<TopicPartition> mirrors, Read all) {
    if (group.errorCode() == ErrorCode.GROUP_ID_NOT_FOUND.code()) {
      return;
    }
    String subject = "Group " + group.groupId();
    ClusterClient.throwIfFailed(group.errorCode(), subject, null);
    group
        .topics()
        .forEach(topic ->
            topic
                .partitions()
                .forEach(one -> {
                  TopicPartition mirror =
                      new TopicPartition(link.prefix() + topic.name(), one.partitionIndex());
                  if (mirrors.contains(mirror)
                      && one.errorCode() == ErrorCode.UNSTABLE_OFFSET_COMMIT.code()) {
                    all.unstable().add(group.groupId());
                  } else if (mirrors.contains(mirror)) {
                    ClusterClient.throwIfFailed(one.errorCode(), subject, null);
                    if (one.committedOffset() >= 0) {
                      all.offsets()
                          .computeIfAbsent(
                              link.prefix() + group.groupId(), first -> new TreeMap<>())
                          .put(
                              mirror,
                              new OffsetAndMetadata(
                                  one.committedOffset(),
                                  Optional.of(one.committedLeaderEpoch())
                                      .filter(epoch -> epoch >= 0),
                                  one.metadata()));
                    }
                  }
                }));
  }

  /** The next commit has all offsets, because consumers of the mirrors may have replaced some. */
  void forgetCommitted() {
    committed = null;
  }

  /**
   * Commits the offsets that have changed since the last point.
   *
   * @param mayCommit checked before each step
   * @return a problem for each group that has not got them
   */
  CompletionStage<List<String>> commit(RestorePoint point, BooleanSupplier mayCommit) {
    RestorePoint before = committed;
    boolean commitsAll =
        before == null
            || !before.mirrors().equals(point.mirrors())
            || Math.abs(point.timeMs() - allCommittedMs) >= RECOMMIT_MS;
    List<String> changed =
        point.offsets().keySet().stream()
            .filter(group ->
                before == null
                    || commitsAll
                    || !Objects.equals(point.offsets().get(group), before.offsets().get(group)))
            .toList();
    SortedMap<String, String> failures = new TreeMap<>();
    // The outcome of a commit can be unknown.
    committed = null;
    return InTurn.each(
            ClusterClient.parts(changed, GROUPS_PER_REQUEST_MAX),
            groups -> commit(groups, point, mayCommit, failures),
            thread)
        .thenApplyAsync(
            done -> {
              SortedMap<String, SortedMap<TopicPartition, OffsetAndMetadata>> offsets =
                  new TreeMap<>(point.offsets());
              offsets.keySet().removeAll(failures.keySet());
              committed =
                  new RestorePoint(
                      point.timeMs(),
                      point.timeMs(),
                      offsets,
                      point.shareGroups(),
                      new TreeMap<>(),
                      point.mirrors());
              allCommittedMs = commitsAll ? point.timeMs() : allCommittedMs;
              return failures.entrySet().stream()
                  .map(one ->
                      "Cannot copy the offsets of group %s: %s"
                          .formatted(one.getKey(), one.getValue()))
                  .toList();
            },
            thread);
  }

  private CompletionStage<Void> commit(
      List<String> groups,
      RestorePoint point,
      BooleanSupplier mayCommit,
      Map<String, String> failures) {
    return here.coordinators(CoordinatorType.GROUP, groups)
        .thenComposeAsync(
            found -> {
              if (!mayCommit.getAsBoolean()) {
                throw new IllegalStateException("This broker no longer copies the link's offsets");
              }
              found
                  .failures()
                  .forEach((group, failure) -> failures.put(group, SourceCluster.reason(failure)));
              List<CompletableFuture<?>> commits = new ArrayList<>();
              found
                  .values()
                  .forEach((group, coordinator) ->
                      inRequests(group, point)
                          .forEach(offsets ->
                              commits.add(
                                  send(
                                          coordinator,
                                          group,
                                          point.shareGroups().contains(group),
                                          offsets)
                                      .thenApply(GroupOffsetCopy::refusalIn)
                                      .exceptionally(
                                          failure -> Optional.of(SourceCluster.reason(failure)))
                                      .thenAcceptAsync(
                                          refusal ->
                                              refusal.ifPresent(why -> failures.put(group, why)),
                                          thread)
                                      .toCompletableFuture())));
              return CompletableFuture.allOf(commits.toArray(CompletableFuture<?>[]::new));
            },
            thread);
  }

  /** An offset past the end would skip the records that are written there after a promotion. */
  private static List<List<Map.Entry<TopicPartition, OffsetAndMetadata>>> inRequests(
      String group, RestorePoint point) {
    List<Map.Entry<TopicPartition, OffsetAndMetadata>> entries = new ArrayList<>();
    Objects.requireNonNull(point.offsets().get(group))
        .forEach((partition, offset) -> {
          long end = Objects.requireNonNull(point.ends().get(partition));
          entries.add(
              Map.entry(
                  partition,
                  new OffsetAndMetadata(
                      Math.min(offset.offset(), end), offset.leaderEpoch(), offset.metadata())));
        });
    return ClusterClient.parts(entries, PARTITIONS_PER_COMMIT_MAX);
  }

  /** Completes with the error codes. */
  private CompletionStage<Stream<Short>> send(
      BrokerId coordinator,
      String group,
      boolean isShareGroup,
      List<Map.Entry<TopicPartition, OffsetAndMetadata>> offsets) {
    if (isShareGroup) {
      return here.at(
              coordinator,
              ApiKeys.ALTER_SHARE_GROUP_OFFSETS,
              ShareOffsets.alter(group, offsets),
              AlterShareGroupOffsetsResponseData.class)
          .thenApply(ShareOffsets::errorsIn);
    }
    OffsetCommitRequestData request =
        new OffsetCommitRequestData()
            .setGroupId(group)
            .setTopics(offsets.stream().map(GroupOffsetCopy::toCommit).toList());
    return here.brokers()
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

  private static Optional<String> refusalIn(Stream<Short> errorCodes) {
    return errorCodes
        .map(Errors::forCode)
        .filter(error -> error != Errors.NONE)
        .findFirst()
        .map(error ->
            error == Errors.UNKNOWN_MEMBER_ID || error == Errors.NON_EMPTY_GROUP
                ? "It has members in this cluster."
                : error.message());
  }
}
