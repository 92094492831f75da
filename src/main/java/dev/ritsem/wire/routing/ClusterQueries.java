package dev.ritsem.wire.routing;

import dev.ritsem.base.BrokerId;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsSpec;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.ListOffsetsResult.ListOffsetsResultInfo;
import org.apache.kafka.clients.admin.internals.AdminApiHandler;
import org.apache.kafka.clients.admin.internals.CoordinatorKey;
import org.apache.kafka.clients.admin.internals.ListConsumerGroupOffsetsHandler;
import org.apache.kafka.clients.admin.internals.ListOffsetsHandler;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.utils.internals.LogContext;

/**
 * The questions about a cluster that both the admin client and the diagnostics ask. They differ
 * only in their policy for a broker that does not respond: the admin client wraps a question in
 * {@link Retries}, and the diagnostics pass a client with {@link TimeLimitedBrokers} and report
 * what is missing. Thread-safe; does not block.
 */
public record ClusterQueries(ClusterClient cluster) {
  private static final LogContext LOG = new LogContext();

  /** The cluster's id, controller and brokers. */
  public CompletionStage<DescribeClusterResponseData> describe(DescribeClusterRequestData request) {
    return cluster
        .atAny(ApiKeys.DESCRIBE_CLUSTER, request, DescribeClusterResponseData.class)
        .thenApply(found -> {
          ClusterClient.throwIfFailed(found.errorCode(), "cluster", found.errorMessage());
          return found;
        });
  }

  /** The metadata of all topics that the caller may describe. */
  public CompletionStage<MetadataResponseData> topics() {
    return cluster.metadata(new MetadataRequestData().setTopics(null));
  }

  /** The groups that a broker coordinates; an empty filter matches all. */
  public CompletionStage<List<ListedGroup>> groupsAt(
      BrokerId broker, Set<GroupState> states, Set<GroupType> types) {
    ListGroupsRequestData request =
        new ListGroupsRequestData()
            .setStatesFilter(states.stream().map(GroupState::toString).sorted().toList())
            .setTypesFilter(types.stream().map(GroupType::toString).sorted().toList());
    return groupsAt(broker, request);
  }

  /** The groups that a broker lists for a request. */
  public CompletionStage<List<ListedGroup>> groupsAt(
      BrokerId broker, ListGroupsRequestData request) {
    return cluster
        .at(broker, ApiKeys.LIST_GROUPS, request, ListGroupsResponseData.class)
        .thenApply(listed -> {
          ClusterClient.throwIfFailed(listed.errorCode(), "groups", null);
          return listed.groups();
        });
  }

  /** The operation that asks a coordinator for all committed offsets of groups. */
  public static AdminApiHandler<CoordinatorKey, Map<TopicPartition, OffsetAndMetadata>>
      committedOffsets(Collection<String> groupIds) {
    Map<String, ListConsumerGroupOffsetsSpec> all = new HashMap<>();
    groupIds.forEach(groupId -> all.put(groupId, new ListConsumerGroupOffsetsSpec()));
    return new ListConsumerGroupOffsetsHandler(all, /* requireStable= */ false, LOG);
  }

  /**
   * The operation that asks a leader for offsets.
   *
   * @param timestamps times in ms, or the special values of ListOffsets
   */
  public static AdminApiHandler<TopicPartition, ListOffsetsResultInfo> offsets(
      Map<TopicPartition, Long> timestamps, int timeoutMs) {
    return new ListOffsetsHandler(timestamps, new ListOffsetsOptions(), LOG, timeoutMs);
  }
}
