package dev.ritsem.client.internal.diagnostics;

import dev.ritsem.base.BrokerId;
import java.util.ArrayList;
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
import org.apache.kafka.clients.admin.internals.DescribeClassicGroupsHandler;
import org.apache.kafka.clients.admin.internals.DescribeConsumerGroupsHandler;
import org.apache.kafka.clients.admin.internals.DescribeShareGroupsHandler;
import org.apache.kafka.clients.admin.internals.DescribeStreamsGroupsHandler;

/** Counts the members of groups. */
public final class MemberCounts {
  private final ClusterReader reader;

  public MemberCounts(ClusterReader reader) {
    this.reader = reader;
  }

  /** The number of members of each group, from the coordinators that respond. */
  public CompletionStage<Map<String, Integer>> count(List<GroupLag> groups) {
    List<CompletionStage<Map<String, Integer>>> found = new ArrayList<>();
    groups.stream()
        .collect(Collectors.groupingBy(group -> group.type().toLowerCase(Locale.ROOT)))
        .forEach((type, own) -> found.add(members(type, own)));
    return ClusterReader.merged(found);
  }

  private CompletionStage<Map<String, Integer>> members(String type, List<GroupLag> groups) {
    return switch (type) {
      case "classic" ->
          members(
              groups,
              () -> new DescribeClassicGroupsHandler(false, ClusterReader.LOG),
              group -> group.members().size());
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

  private <D> CompletionStage<Map<String, Integer>> members(
      List<GroupLag> groups,
      Supplier<AdminApiHandler<CoordinatorKey, D>> operation,
      ToIntFunction<D> count) {
    Map<BrokerId, List<CoordinatorKey>> coordinators =
        groups.stream()
            .collect(
                Collectors.groupingBy(
                    group -> new BrokerId(group.coordinator()),
                    Collectors.mapping(
                        group -> CoordinatorKey.byGroupId(group.group()), Collectors.toList())));
    return reader
        .askEach(coordinators, GroupOffsetReader.GROUPS_PER_REQUEST_MAX, operation)
        .thenApply(
            found -> {
              Map<String, Integer> members = new HashMap<>();
              found.forEach((key, group) -> members.put(key.idValue, count.applyAsInt(group)));
              return members;
            });
  }
}
