package dev.ritsem.client.internal.diagnostics;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.SystemTopics;
import dev.ritsem.client.internal.diagnostics.ClusterState.Broker;
import dev.ritsem.client.internal.diagnostics.ClusterState.Topic;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;

/** Finds the groups of a cluster: each broker lists those that it coordinates. */
final class ListedGroups {
  static final String SHARE = "share";

  private final ClusterReader reader;

  ListedGroups(ClusterReader reader) {
    this.reader = reader;
  }

  record Listed(String group, String state, String type, int coordinator) {
    boolean isShare() {
      return type.equalsIgnoreCase(SHARE);
    }
  }

  /** The groups of the brokers that respond, and why there may be more. */
  record Listing(Map<String, Listed> groups, List<String> missing) {}

  CompletionStage<Listing> read(ClusterState state) {
    CompletionStage<Listing> all =
        CompletableFuture.completedFuture(
            new Listing(new HashMap<>(), new ArrayList<>(withoutCoordinator(state))));
    for (Broker broker : state.brokers().values()) {
      if (broker.up()) {
        CompletionStage<Listing> listed =
            reader
                .partQueries()
                .groupsAt(new BrokerId(broker.id()), Set.of(), Set.of())
                .thenApply(groups -> listing(broker.id(), groups))
                .exceptionally(
                    failure ->
                        new Listing(
                            Map.of(),
                            List.of(
                                "node %s, which coordinates some groups: %s"
                                    .formatted(broker.id(), ClusterReader.reason(failure)))));
        all =
            all.thenCombine(
                listed,
                (sum, more) -> {
                  sum.groups().putAll(more.groups());
                  sum.missing().addAll(more.missing());
                  return sum;
                });
      }
    }
    return all;
  }

  /**
   * Groups whose offsets are in a partition without a leader have no coordinator that lists them.
   */
  private static List<String> withoutCoordinator(ClusterState state) {
    Topic offsets = state.topics().get(SystemTopics.CONSUMER_OFFSETS);
    List<String> partitions =
        offsets == null
            ? List.of()
            : offsets.partitions().stream()
                .filter(one -> !one.hasLeader())
                .map(one -> offsets.name() + "-" + one.index())
                .toList();
    return partitions.isEmpty()
        ? List.of()
        : List.of(
            "%s without a leader, where some groups store their offsets"
                .formatted(HealthRules.list(partitions)));
  }

  private static Listing listing(int broker, List<ListedGroup> groups) {
    return new Listing(
        groups.stream()
            .map(one -> new Listed(one.groupId(), one.groupState(), one.groupType(), broker))
            .collect(Collectors.toMap(Listed::group, one -> one, (a, b) -> b)),
        List.of());
  }
}
