package dev.ritsem.client.internal.diagnostics;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.wire.routing.ClusterClient;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.internals.AdminApiHandler;
import org.apache.kafka.clients.admin.internals.CoordinatorKey;
import org.apache.kafka.clients.admin.internals.DescribeConsumerGroupsHandler;
import org.apache.kafka.clients.admin.internals.DescribeShareGroupsHandler;
import org.apache.kafka.clients.admin.internals.DescribeStreamsGroupsHandler;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroup;
import org.apache.kafka.common.protocol.ApiKeys;

/** Counts the members of groups. */
public final class MemberCounts {
  /** The description of one group can take megabytes. */
  private static final int GROUPS_PER_REQUEST = 20;

  private final ClusterReader reader;

  public MemberCounts(ClusterReader reader) {
    this.reader = reader;
  }

  /** The number of members of each group, from the coordinators that respond. */
  public CompletionStage<Map<String, Integer>> count(List<GroupLag> groups) {
    return ClusterReader.merged(
        groups.stream()
            // Those that have just failed come last, so that they do not end the reading.
            .sorted(Comparator.comparing(group -> group.lag() == null))
            .collect(Collectors.groupingBy(group -> List.of(group.coordinator(), typeOf(group))))
            .values()
            .stream()
            .map(this::inTurn)
            .toList());
  }

  private static String typeOf(GroupLag group) {
    return group.type().toLowerCase(Locale.ROOT);
  }

  /** One request at a time, which ends at the first that yields nothing. */
  private CompletionStage<Map<String, Integer>> inTurn(List<GroupLag> alike) {
    Map<String, Integer> counts = new HashMap<>();
    CompletionStage<Boolean> responds = CompletableFuture.completedFuture(true);
    for (List<GroupLag> some : ClusterClient.parts(alike, GROUPS_PER_REQUEST)) {
      responds =
          responds.thenCompose(
              still ->
                  still
                      ? members(some)
                          .thenApply(
                              found -> {
                                counts.putAll(found);
                                return !found.isEmpty();
                              })
                      : CompletableFuture.completedFuture(false));
    }
    return responds.thenApply(ended -> counts);
  }

  private CompletionStage<Map<String, Integer>> members(List<GroupLag> groups) {
    return switch (typeOf(groups.get(0))) {
      case "classic" -> classicMembers(groups);
      case "consumer" ->
          members(
              groups,
              () -> new DescribeConsumerGroupsHandler(false, ClusterReader.LOG),
              group -> group.members().size());
      case ListedGroups.SHARE ->
          members(
              groups,
              () -> new DescribeShareGroupsHandler(false, ClusterReader.LOG),
              group -> group.members().size());
      case "streams" ->
          members(
              groups,
              () -> new DescribeStreamsGroupsHandler(false, false, ClusterReader.LOG),
              group -> group.members().size());
      default -> CompletableFuture.completedFuture(Map.of());
    };
  }

  /** Kafka's handler would parse the assignments, which any member may have written. */
  private CompletionStage<Map<String, Integer>> classicMembers(List<GroupLag> groups) {
    return reader
        .askOne(
            groups.get(0).coordinator(),
            ApiKeys.DESCRIBE_GROUPS,
            new DescribeGroupsRequestData()
                .setGroups(groups.stream().map(GroupLag::group).toList()),
            DescribeGroupsResponseData.class)
        .thenApply(
            response ->
                response.groups().stream()
                    .filter(group -> group.errorCode() == ErrorCode.NONE.code())
                    .collect(
                        Collectors.toMap(DescribedGroup::groupId, group -> group.members().size())))
        .exceptionally(unreachable -> Map.of());
  }

  private <D> CompletionStage<Map<String, Integer>> members(
      List<GroupLag> groups,
      Supplier<AdminApiHandler<CoordinatorKey, D>> operation,
      ToIntFunction<D> count) {
    List<CoordinatorKey> keys =
        groups.stream().map(group -> CoordinatorKey.byGroupId(group.group())).toList();
    return reader
        .askEach(
            Map.of(new BrokerId(groups.get(0).coordinator()), keys), GROUPS_PER_REQUEST, operation)
        .thenApply(
            found -> {
              Map<String, Integer> members = new HashMap<>();
              found.forEach((key, group) -> members.put(key.idValue, count.applyAsInt(group)));
              return members;
            });
  }
}
