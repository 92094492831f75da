package dev.ritsem.client.internal.diagnostics;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.SystemTopics;
import dev.ritsem.client.internal.diagnostics.ClusterState.Broker;
import dev.ritsem.client.internal.diagnostics.ClusterState.Topic;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.jspecify.annotations.Nullable;

/** Finds the groups of a cluster: each broker lists those that it coordinates. */
final class ListedGroups {
  static final String SHARE = "share";

  private static final int USUAL_ID_CHARACTERS_MAX = 255;

  /** Of all longer IDs of one broker. A node keeps several readings, each with a copy of them. */
  private static final int LONG_IDS_CHARACTERS_MAX = 250_000;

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

  /**
   * @param needed a group that is listed however long its ID is; null for none
   */
  CompletionStage<Listing> read(ClusterState state, @Nullable String needed) {
    CompletionStage<Listing> all =
        CompletableFuture.completedFuture(
            new Listing(new HashMap<>(), new ArrayList<>(withoutCoordinator(state))));
    for (Broker broker : state.brokers().values()) {
      if (broker.up()) {
        CompletionStage<Listing> listed =
            reader
                .partQueries()
                .groupsAt(new BrokerId(broker.id()), Set.of(), Set.of())
                .thenApply(groups -> listing(broker.id(), groups, needed))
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

  /** The groups with the longest IDs are left out first. */
  private static Listing listing(int broker, List<ListedGroup> groups, @Nullable String needed) {
    Map<String, Listed> listed = new HashMap<>();
    long characters = 0;
    int leftOut = 0;
    for (ListedGroup one :
        groups.stream()
            .sorted(Comparator.comparingInt(group -> group.groupId().length()))
            .toList()) {
      String id = one.groupId();
      characters += id.length() > USUAL_ID_CHARACTERS_MAX ? id.length() : 0;
      if (characters <= LONG_IDS_CHARACTERS_MAX || id.equals(needed)) {
        listed.put(id, new Listed(id, one.groupState(), one.groupType(), broker));
      } else {
        leftOut++;
      }
    }
    return new Listing(
        listed,
        leftOut == 0
            ? List.of()
            : List.of(
                "node %s: it has too many with very long IDs, of which %s left out"
                    .formatted(broker, HealthRules.count(leftOut, "is", "are"))));
  }
}
