package dev.ritsem.client.internal.diagnostics;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.client.internal.diagnostics.ListedGroups.Listed;
import dev.ritsem.wire.routing.ClusterClient;
import dev.ritsem.wire.routing.ClusterQueries;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.internals.CoordinatorKey;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** Asks the coordinators where groups continue. */
final class GroupOffsetReader {
  /** Groups in one request, so that no event loop is busy for long. */
  static final int GROUPS_PER_REQUEST_MAX = 100;

  private final ClusterReader reader;

  private final long partitionsMax;

  /**
   * @param partitionsMax no further groups are asked for after so many offsets
   */
  GroupOffsetReader(ClusterReader reader, long partitionsMax) {
    this.partitionsMax = partitionsMax;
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
            "all groups together have too many partitions for this heap; run ritsem health with the name of the group");
  }

  CompletionStage<Map<String, GroupOffsets>> read(Collection<Listed> groups) {
    List<CompletionStage<Map<String, GroupOffsets>>> found = new ArrayList<>();
    Collection<List<Listed>> alike =
        groups.stream()
            .collect(Collectors.groupingBy(one -> List.of(one.coordinator(), one.isShare())))
            .values();
    AtomicLong room = new AtomicLong(partitionsMax);
    for (List<Listed> own : alike) {
      Map<String, GroupOffsets> ofCoordinator = new HashMap<>();
      CompletionStage<Optional<GroupOffsets>> rest =
          CompletableFuture.completedFuture(Optional.empty());
      for (List<Listed> some : ClusterClient.parts(own, GROUPS_PER_REQUEST_MAX)) {
        rest = rest.thenCompose(known -> readInto(ofCoordinator, some, known, room));
      }
      found.add(rest.thenApply(ended -> ofCoordinator));
    }
    return ClusterReader.merged(found);
  }

  /**
   * One request to a coordinator at a time, so that few responses are in memory.
   *
   * @param rest what holds for the coordinator's remaining groups, once it has failed or there is
   *     no room left; the result is the same after these groups
   */
  private CompletionStage<Optional<GroupOffsets>> readInto(
      Map<String, GroupOffsets> found,
      List<Listed> groups,
      Optional<GroupOffsets> rest,
      AtomicLong room) {
    if (rest.isPresent()) {
      groups.forEach(one -> found.put(one.group(), rest.get()));
      return CompletableFuture.completedFuture(rest);
    }
    int coordinator = groups.get(0).coordinator();
    return (groups.get(0).isShare()
            ? readShared(coordinator, groups)
            : readCommitted(coordinator, groups))
        .exceptionally(failure -> unknown(groups, coordinator, failure))
        .thenApply(
            some -> {
              found.putAll(some);
              long offsets = some.values().stream().mapToLong(one -> one.known().size()).sum();
              if (room.addAndGet(-offsets) < 0) {
                return Optional.of(GroupOffsets.LEFT_OUT);
              }
              return some.values().stream().allMatch(GroupOffsets::isUnreachable)
                  ? some.values().stream().findFirst()
                  : Optional.empty();
            });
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

  private CompletionStage<Map<String, GroupOffsets>> readCommitted(
      int coordinator, List<Listed> groups) {
    List<String> ids = groups.stream().map(Listed::group).toList();
    return reader
        .partQueries()
        .cluster()
        .at(
            new BrokerId(coordinator),
            ids.stream().map(CoordinatorKey::byGroupId).toList(),
            ClusterQueries.committedOffsets(ids))
        .thenApply(
            responses -> {
              Map<String, GroupOffsets> found = new HashMap<>();
              responses
                  .values()
                  .forEach((group, offsets) -> found.put(group.idValue, known(offsets)));
              responses
                  .failures()
                  .forEach(
                      (group, failure) -> found.put(group.idValue, unknown(coordinator, failure)));
              return found;
            });
  }

  private static GroupOffsets known(Map<TopicPartition, OffsetAndMetadata> committed) {
    Map<TopicPartition, GroupOffset> offsets = new HashMap<>();
    committed.forEach(
        (partition, offset) -> {
          if (offset != null) {
            offsets.put(partition, new GroupOffset(offset.offset(), null));
          }
        });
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
                .map(
                    one ->
                        new DescribeShareGroupOffsetsRequestGroup()
                            .setGroupId(one.group())
                            .setTopics(null))
                .toList());
  }

  /** Partitions in which a share group has not begun have no start offset. */
  private static Map<String, GroupOffsets> offsets(DescribeShareGroupOffsetsResponseData response) {
    Map<String, GroupOffsets> groups = new HashMap<>();
    for (var group : response.groups()) {
      Map<TopicPartition, GroupOffset> offsets = new HashMap<>();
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
