package dev.ritsem.client.internal.diagnostics;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.client.internal.diagnostics.ListedGroups.Listed;
import dev.ritsem.wire.protocol.PartitionOrder;
import dev.ritsem.wire.routing.ClusterClient;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** Asks the coordinators where groups continue. */
final class GroupOffsetReader {
  /** Groups in one request, so that no event loop is busy for long. */
  static final int GROUPS_PER_REQUEST_MAX = 100;

  /** The last version with the names of topics. */
  private static final short OFFSETS_VERSION = 9;

  private final ClusterReader reader;

  GroupOffsetReader(ClusterReader reader) {
    this.reader = reader;
  }

  /**
   * Where a group continues in a partition.
   *
   * @param unfinished records of a share group; null for other groups, or if not known
   */
  record GroupOffset(long offset, @Nullable Long unfinished) {}

  /**
   * The offsets of one group.
   *
   * @param unknown why they are not known; null if they are
   * @param isUnreachable whether that is because its coordinator did not respond
   */
  record GroupOffsets(
      Map<TopicPartition, GroupOffset> known, @Nullable String unknown, boolean isUnreachable) {
    GroupOffsets(Map<TopicPartition, GroupOffset> known, @Nullable String unknown) {
      this(known, unknown, false);
    }

    static final GroupOffsets LEFT_OUT =
        new GroupOffsets(
            Map.of(),
            "all groups together have too many partitions "
                + GroupLags.FOR_THIS_HEAP
                + "; run ritsem health with the name of the group");

    /** The topics with an offset. The offsets of a deleted topic stay until they expire. */
    List<ClusterState.Topic> topicsIn(ClusterState state) {
      return known.keySet().stream()
          .map(TopicPartition::topic)
          .distinct()
          .map(topic -> state.topics().get(topic))
          .filter(Objects::nonNull)
          .toList();
    }
  }

  /**
   * @param partitionsMax of all groups together; beyond it, some groups are left out
   */
  CompletionStage<Map<String, GroupOffsets>> read(
      ClusterState state, Collection<Listed> groups, long partitionsMax) {
    FittingOffsets found = new FittingOffsets(state, partitionsMax);
    Collection<List<Listed>> alike =
        groups.stream()
            .collect(Collectors.groupingBy(one -> List.of(one.coordinator(), one.isShare())))
            .values();
    List<CompletableFuture<?>> readings = new ArrayList<>();
    for (List<Listed> own : alike) {
      CompletionStage<Optional<GroupOffsets>> rest =
          CompletableFuture.completedFuture(Optional.empty());
      for (List<Listed> some : ClusterClient.parts(own, GROUPS_PER_REQUEST_MAX)) {
        rest = rest.thenCompose(known -> readInto(found, some, known));
      }
      readings.add(rest.toCompletableFuture());
    }
    return CompletableFuture.allOf(readings.toArray(CompletableFuture[]::new))
        .handle((done, failure) -> found.byGroup());
  }

  /**
   * One request to a coordinator at a time, so that few responses are in memory.
   *
   * @param rest what holds for the coordinator's remaining groups, once it has failed; the result
   *     is the same after these groups
   */
  private CompletionStage<Optional<GroupOffsets>> readInto(
      FittingOffsets found, List<Listed> groups, Optional<GroupOffsets> rest) {
    if (rest.isPresent()) {
      groups.forEach(one -> found.add(one.group(), rest.get()));
      return CompletableFuture.completedFuture(rest);
    }
    return request(groups)
        .thenCompose(some -> {
          some.forEach(found::add);
          if (some.values().stream().allMatch(GroupOffsets::isUnreachable)) {
            return CompletableFuture.completedFuture(some.values().stream().findFirst());
          }
          // The response may have had no room for them.
          List<Listed> again =
              groups.stream()
                  .filter(
                      one -> some.getOrDefault(one.group(), GroupOffsets.LEFT_OUT).isUnreachable())
                  .toList();
          return again.isEmpty() || again.size() == groups.size()
              ? CompletableFuture.completedFuture(rest)
              : readInto(found, again, rest).thenApply(failed -> rest);
        });
  }

  /** One request, for groups of one coordinator that are all share groups or all not. */
  CompletionStage<Map<String, GroupOffsets>> request(List<Listed> groups) {
    int coordinator = groups.get(0).coordinator();
    return (groups.get(0).isShare()
            ? readShared(coordinator, groups)
            : readCommitted(coordinator, groups))
        .exceptionally(failure -> unknown(groups, coordinator, failure));
  }

  private CompletionStage<Map<String, GroupOffsets>> readShared(
      int coordinator, List<Listed> groups) {
    return reader
        .askOne(
            coordinator,
            ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS,
            shareOffsetsOf(groups),
            DescribeShareGroupOffsetsResponseData.class)
        .thenApply(GroupOffsetReader::offsets);
  }

  /** Kafka's handler would copy the response several times, with the metadata of each offset. */
  private CompletionStage<Map<String, GroupOffsets>> readCommitted(
      int coordinator, List<Listed> groups) {
    OffsetFetchRequestData request =
        new OffsetFetchRequestData()
            .setGroups(
                groups.stream()
                    .map(one ->
                        new OffsetFetchRequestGroup().setGroupId(one.group()).setTopics(null))
                    .toList());
    return reader
        .partQueries()
        .cluster()
        .brokers()
        .send(new BrokerId(coordinator), ApiKeys.OFFSET_FETCH, request, OFFSETS_VERSION)
        .thenApply(response ->
            ((OffsetFetchResponseData) response)
                .groups().stream()
                    .collect(
                        Collectors.toMap(
                            OffsetFetchResponseGroup::groupId,
                            group -> committed(coordinator, group))));
  }

  private static GroupOffsets committed(int coordinator, OffsetFetchResponseGroup group) {
    if (group.errorCode() != ErrorCode.NONE.code()) {
      return unknown(coordinator, Errors.forCode(group.errorCode()).exception());
    }
    Map<TopicPartition, GroupOffset> offsets = PartitionOrder.newMap();
    for (var topic : group.topics()) {
      for (var partition : topic.partitions()) {
        if (partition.errorCode() == ErrorCode.NONE.code() && partition.committedOffset() >= 0) {
          offsets.put(
              new TopicPartition(topic.name(), partition.partitionIndex()),
              new GroupOffset(partition.committedOffset(), null));
        }
      }
    }
    return new GroupOffsets(offsets, null);
  }

  private static GroupOffsets unknown(int coordinator, Throwable failure) {
    return new GroupOffsets(
        Map.of(),
        "its coordinator, node %s: %s".formatted(coordinator, ClusterReader.reason(failure)),
        !(CompletionCause.of(failure) instanceof AuthorizationException));
  }

  private static Map<String, GroupOffsets> unknown(
      List<Listed> groups, int coordinator, Throwable failure) {
    GroupOffsets unknown = unknown(coordinator, failure);
    return groups.stream().collect(Collectors.toMap(Listed::group, one -> unknown));
  }

  private static DescribeShareGroupOffsetsRequestData shareOffsetsOf(List<Listed> groups) {
    return new DescribeShareGroupOffsetsRequestData()
        .setGroups(
            groups.stream()
                .map(one ->
                    new DescribeShareGroupOffsetsRequestGroup()
                        .setGroupId(one.group())
                        .setTopics(null))
                .toList());
  }

  /** Partitions in which a share group has not begun have no start offset. */
  private static Map<String, GroupOffsets> offsets(DescribeShareGroupOffsetsResponseData response) {
    Map<String, GroupOffsets> groups = new HashMap<>();
    for (var group : response.groups()) {
      Map<TopicPartition, GroupOffset> offsets = PartitionOrder.newMap();
      String unknown = refusal(group.errorCode(), group.errorMessage());
      for (var topic : group.topics()) {
        for (var partition : topic.partitions()) {
          if (partition.errorCode() != ErrorCode.NONE.code()) {
            unknown = refusal(partition.errorCode(), partition.errorMessage());
          } else if (partition.startOffset() >= 0) {
            offsets.put(
                new TopicPartition(topic.topicName(), partition.partitionIndex()),
                new GroupOffset(
                    partition.startOffset(), partition.lag() < 0 ? null : partition.lag()));
          }
        }
      }
      groups.put(group.groupId(), new GroupOffsets(offsets, unknown));
    }
    return groups;
  }

  private static @Nullable String refusal(short code, @Nullable String message) {
    return code == ErrorCode.NONE.code()
        ? null
        : Objects.requireNonNullElse(message, Errors.forCode(code).message());
  }
}
