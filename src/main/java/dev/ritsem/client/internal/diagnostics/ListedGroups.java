package dev.ritsem.client.internal.diagnostics;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.SystemTopics;
import dev.ritsem.client.internal.diagnostics.ClusterState.Broker;
import dev.ritsem.client.internal.diagnostics.ClusterState.Topic;
import dev.ritsem.client.internal.diagnostics.GroupReader.Names;
import dev.ritsem.wire.routing.ClusterQueries;
import dev.ritsem.wire.routing.OnlyGroupTag;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;

/** Finds the groups of a cluster: each broker lists those that it coordinates. */
final class ListedGroups {
  static final String SHARE = "share";

  private static final int USUAL_ID_CHARACTERS_MAX = 255;

  /** Of all longer IDs of one broker. A node keeps several readings, each with a copy of them. */
  private static final int LONG_IDS_CHARACTERS_MAX = 250_000;

  private static final String TOO_MANY = "all nodes: they are too many " + GroupLags.FOR_THIS_HEAP;

  private final ClusterReader reader;

  ListedGroups(ClusterReader reader) {
    this.reader = reader;
  }

  record Listed(String group, String state, String type, int coordinator) {
    boolean isShare() {
      return type.equalsIgnoreCase(SHARE);
    }
  }

  /**
   * The groups of the brokers that respond.
   *
   * @param missing why there may be more
   * @param bytes what the groups count against the limit
   */
  record Listing(Map<String, Listed> groups, List<String> missing, long bytes) {}

  /**
   * The IDs of the groups of the brokers that respond.
   *
   * @param missing why there may be more
   */
  record AllIds(Map<Integer, List<String>> byBroker, List<String> missing) {
    /**
     * The wanted IDs, within the limits of {@link #read}. Gives up at the first that exceeds one.
     */
    Names allOrNone(Predicate<String> wanted, ToLongFunction<String> bytesOf, long bytesMax) {
      if (!missing.isEmpty()) {
        return new Names(List.of(), missing);
      }
      Set<String> chosen = new HashSet<>();
      long bytes = 0;
      for (Map.Entry<Integer, List<String>> broker : byBroker.entrySet()) {
        long characters = 0;
        for (String id : broker.getValue()) {
          if (wanted.test(id)) {
            characters += charactersIfLong(id);
            bytes += chosen.add(id) ? bytesOf.applyAsLong(id) : 0;
            if (characters > LONG_IDS_CHARACTERS_MAX) {
              return new Names(List.of(), List.of(tooManyLongIds(broker.getKey())));
            }
            if (bytes > bytesMax) {
              return new Names(List.of(), List.of(TOO_MANY));
            }
          }
        }
      }
      return new Names(List.copyOf(chosen), List.of());
    }
  }

  /**
   * @param wanted other groups take no room
   * @param bytesOf what a group with this ID costs the caller
   * @param bytesMax for the groups of all brokers; a {@link GroupRoom} chooses those that fit
   */
  CompletionStage<Listing> read(
      ClusterState state, Predicate<String> wanted, ToLongFunction<String> bytesOf, long bytesMax) {
    Map<String, Listed> listed = new ConcurrentHashMap<>();
    AtomicInteger leftOut = new AtomicInteger();
    GroupRoom room =
        new GroupRoom(
            bytesMax,
            bytesMax,
            group -> {
              listed.remove(group);
              leftOut.incrementAndGet();
            });
    Consumer<Listed> add =
        one -> {
          listed.put(one.group(), one);
          room.add(one.group(), bytesOf.applyAsLong(one.group()));
        };
    return askAll(
            state, reader.partQueries(), (broker, groups) -> addAll(broker, groups, wanted, add))
        .thenApply(missing -> {
          long bytes = room.trim();
          if (leftOut.get() > 0) {
            missing.add(
                "%s, so %s left out"
                    .formatted(TOO_MANY, HealthRules.count(leftOut.get(), "is", "are")));
          }
          return new Listing(listed, missing, bytes);
        });
  }

  /** The IDs of all groups, however long the brokers take. */
  CompletionStage<AllIds> allIds(ClusterState state) {
    Map<Integer, List<String>> byBroker = new ConcurrentHashMap<>();
    return askAll(
            state,
            reader.queries(),
            (broker, groups) -> {
              byBroker.put(broker, groups.stream().map(ListedGroup::groupId).toList());
              return List.of();
            })
        .thenApply(missing -> new AllIds(byBroker, List.copyOf(missing)));
  }

  /**
   * Asks the running brokers for their groups, and returns why some are missing.
   *
   * @param add takes the groups of a broker, and returns why it has left some out
   */
  private static CompletionStage<List<String>> askAll(
      ClusterState state,
      ClusterQueries queries,
      BiFunction<Integer, List<ListedGroup>, List<String>> add) {
    CompletionStage<List<String>> all =
        CompletableFuture.completedFuture(new ArrayList<>(withoutCoordinator(state)));
    for (Broker broker : state.brokers().values()) {
      if (broker.up()) {
        // Each response is added when it arrives, so that none waits for a slow broker.
        CompletionStage<List<String>> missing =
            queries
                .groupsAt(new BrokerId(broker.id()), Set.of(), Set.of())
                .thenApply(groups -> add.apply(broker.id(), groups))
                .exceptionally(failure ->
                    List.of(
                        "node %s, which coordinates some groups: %s"
                            .formatted(broker.id(), ClusterReader.reason(failure))));
        all =
            all.thenCombine(
                missing,
                (sum, more) -> {
                  sum.addAll(more);
                  return sum;
                });
      }
    }
    return all;
  }

  /** One group, from its coordinator alone. */
  CompletionStage<Listing> find(String group) {
    ClusterQueries queries = reader.partQueries();
    return queries
        .cluster()
        .coordinators(CoordinatorType.GROUP, List.of(group))
        .thenApply(found -> found.all().values().iterator().next())
        .thenCompose(broker ->
            queries
                .groupsAt(broker, OnlyGroupTag.request(group))
                .thenApply(groups -> {
                  Map<String, Listed> listed = new HashMap<>();
                  List<String> missing =
                      addAll(broker.value(), groups, group::equals, one -> listed.put(group, one));
                  return new Listing(listed, missing, 0);
                }))
        .exceptionally(failure ->
            new Listing(Map.of(), List.of("its coordinator: " + ClusterReader.reason(failure)), 0));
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

  /** Adds the groups of a broker, and returns why some are missing: the longest IDs go first. */
  private static List<String> addAll(
      int broker, List<ListedGroup> groups, Predicate<String> wanted, Consumer<Listed> add) {
    long characters = 0;
    int leftOut = 0;
    for (ListedGroup one :
        groups.stream()
            .filter(group -> wanted.test(group.groupId()))
            .sorted(Comparator.comparingInt(group -> group.groupId().length()))
            .toList()) {
      String id = one.groupId();
      characters += charactersIfLong(id);
      if (characters <= LONG_IDS_CHARACTERS_MAX) {
        add.accept(new Listed(id, one.groupState(), one.groupType(), broker));
      } else {
        leftOut++;
      }
    }
    return leftOut == 0
        ? List.of()
        : List.of(
            "%s, of which %s left out"
                .formatted(tooManyLongIds(broker), HealthRules.count(leftOut, "is", "are")));
  }

  private static int charactersIfLong(String id) {
    return id.length() > USUAL_ID_CHARACTERS_MAX ? id.length() : 0;
  }

  private static String tooManyLongIds(int broker) {
    return "node %s: it has too many with very long IDs".formatted(broker);
  }
}
