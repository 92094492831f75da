package dev.ritsem.client.internal.diagnostics;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.LetterCase;
import dev.ritsem.wire.routing.ClusterClient;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.ShareGroupDescribeRequestData;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupDescribeRequestData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;

/** Counts the members of groups. */
public final class MemberCounts {
  /** The description of one group can take megabytes. */
  private static final int GROUPS_PER_REQUEST = 20;

  private final ClusterReader reader;

  private record Count(String group, short errorCode, int members) {}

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
    return LetterCase.lower(group.type());
  }

  /** One request at a time, which ends at the first that yields nothing. */
  private CompletionStage<Map<String, Integer>> inTurn(List<GroupLag> alike) {
    Map<String, Integer> counts = new HashMap<>();
    CompletionStage<Boolean> responds = CompletableFuture.completedFuture(true);
    for (List<GroupLag> some : ClusterClient.parts(alike, GROUPS_PER_REQUEST)) {
      responds =
          responds.thenCompose(
              still -> still ? countInto(counts, some) : CompletableFuture.completedFuture(false));
    }
    return responds.thenApply(ended -> counts);
  }

  /** Asks again for groups that a response may have had no room for. False if it yields nothing. */
  private CompletionStage<Boolean> countInto(Map<String, Integer> counts, List<GroupLag> groups) {
    return members(groups)
        .thenCompose(all -> {
          Map<String, Integer> found = withCode(ErrorCode.NONE, all);
          Map<String, Integer> refused = withCode(ErrorCode.COORDINATOR_NOT_AVAILABLE, all);
          counts.putAll(found);
          List<GroupLag> again =
              groups.stream().filter(one -> refused.containsKey(one.group())).toList();
          return again.isEmpty() || again.size() == groups.size()
              ? CompletableFuture.completedFuture(!found.isEmpty())
              : countInto(counts, again).thenApply(yielded -> yielded || !found.isEmpty());
        });
  }

  private static Map<String, Integer> withCode(ErrorCode code, List<Count> counts) {
    return counts.stream()
        .filter(one -> one.errorCode() == code.code())
        .collect(Collectors.toMap(Count::group, Count::members, (first, second) -> first));
  }

  /** Kafka's handlers would copy the descriptions, and parse what any member may have written. */
  private CompletionStage<List<Count>> members(List<GroupLag> groups) {
    int coordinator = groups.get(0).coordinator();
    List<String> ids = groups.stream().map(GroupLag::group).toList();
    CompletionStage<Stream<Count>> counts =
        switch (typeOf(groups.get(0))) {
          case "classic" ->
              reader
                  .askOne(
                      coordinator,
                      ApiKeys.DESCRIBE_GROUPS,
                      new DescribeGroupsRequestData().setGroups(ids),
                      DescribeGroupsResponseData.class)
                  .thenApply(response ->
                      response.groups().stream()
                          .map(one ->
                              new Count(one.groupId(), one.errorCode(), one.members().size())));
          case "consumer" ->
              reader
                  .askOne(
                      coordinator,
                      ApiKeys.CONSUMER_GROUP_DESCRIBE,
                      new ConsumerGroupDescribeRequestData().setGroupIds(ids),
                      ConsumerGroupDescribeResponseData.class)
                  .thenApply(response ->
                      response.groups().stream()
                          .map(one ->
                              new Count(one.groupId(), one.errorCode(), one.members().size())));
          case ListedGroups.SHARE ->
              reader
                  .askOne(
                      coordinator,
                      ApiKeys.SHARE_GROUP_DESCRIBE,
                      new ShareGroupDescribeRequestData().setGroupIds(ids),
                      ShareGroupDescribeResponseData.class)
                  .thenApply(response ->
                      response.groups().stream()
                          .map(one ->
                              new Count(one.groupId(), one.errorCode(), one.members().size())));
          case "streams" ->
              reader
                  .askOne(
                      coordinator,
                      ApiKeys.STREAMS_GROUP_DESCRIBE,
                      new StreamsGroupDescribeRequestData().setGroupIds(ids),
                      StreamsGroupDescribeResponseData.class)
                  .thenApply(response ->
                      response.groups().stream()
                          .map(one ->
                              new Count(one.groupId(), one.errorCode(), one.members().size())));
          default -> CompletableFuture.completedFuture(Stream.empty());
        };
    return counts.thenApply(Stream::toList).exceptionally(unreachable -> List.of());
  }
}
