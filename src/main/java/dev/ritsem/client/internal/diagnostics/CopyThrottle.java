package dev.ritsem.client.internal.diagnostics;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.wire.routing.ConfigRequests;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;

/**
 * Limits how fast brokers copy topics, with the same settings as Kafka's tool for reassignments.
 * Replicas that are in sync are not slowed down. Thread-safe; does not block.
 */
public final class CopyThrottle {
  private static final List<String> RATES =
      List.of("leader.replication.throttled.rate", "follower.replication.throttled.rate");
  private static final List<String> REPLICAS =
      List.of("leader.replication.throttled.replicas", "follower.replication.throttled.replicas");
  private static final String ALL = "*";

  private final ClusterReader cluster;

  public CopyThrottle(ClusterReader cluster) {
    this.cluster = cluster;
  }

  /**
   * Sets the limit. All limited topics share one rate, which ends with the limit of the last one.
   * It stays if the user cannot know that this is the last one.
   *
   * @param bytesPerSecond of each broker; 0 for no limit
   */
  public CompletionStage<Void> set(Collection<String> topics, long bytesPerSecond) {
    return bytesPerSecond > 0
        ? alter(topics, bytesPerSecond, /* withRate= */ true)
        : cluster
            .state()
            .thenCompose(state ->
                limitsOthers(state, topics).thenCombine(mayHideTopics(state), Boolean::logicalOr))
            .thenCompose(others -> alter(topics, 0, !others));
  }

  private CompletionStage<Boolean> limitsOthers(ClusterState state, Collection<String> topics) {
    List<String> others =
        state.topics().keySet().stream().filter(topic -> !topics.contains(topic)).toList();
    return cluster
        .askAny(
            ApiKeys.DESCRIBE_CONFIGS,
            ConfigRequests.describe(ConfigResource.Type.TOPIC, others, REPLICAS),
            DescribeConfigsResponseData.class)
        .thenApply(response -> response.results().stream().anyMatch(CopyThrottle::mayBeLimited));
  }

  private static boolean mayBeLimited(DescribeConfigsResult topic) {
    return topic.errorCode() == ErrorCode.NONE.code()
        ? topic.configs().stream()
            .anyMatch(replicas -> replicas.value() != null && !replicas.value().isEmpty())
        : topic.errorCode() != ErrorCode.UNKNOWN_TOPIC_OR_PARTITION.code();
  }

  /** Log directories also show the topics that the user may not describe. */
  private CompletionStage<Boolean> mayHideTopics(ClusterState state) {
    return cluster
        .logDirectories(state)
        .thenApply(disks ->
            !disks.missing().isEmpty()
                || state.brokers().keySet().stream()
                    .anyMatch(broker -> disks.hasOtherTopics(broker, state)));
  }

  private CompletionStage<Void> alter(
      Collection<String> topics, long bytesPerSecond, boolean withRate) {
    boolean limited = bytesPerSecond > 0;
    Map<ConfigResource, List<AlterConfigOp>> changes = new LinkedHashMap<>();
    if (withRate) {
      changes.put(
          new ConfigResource(ConfigResource.Type.BROKER, ""),
          all(RATES, limited ? Long.toString(bytesPerSecond) : null));
    }
    topics.forEach(topic ->
        changes.put(
            new ConfigResource(ConfigResource.Type.TOPIC, topic),
            all(REPLICAS, limited ? ALL : null)));
    return cluster
        .askAny(
            ApiKeys.INCREMENTAL_ALTER_CONFIGS,
            ConfigRequests.alter(changes),
            IncrementalAlterConfigsResponseData.class)
        .thenAccept(ConfigRequests::check);
  }

  private static List<AlterConfigOp> all(List<String> names, @Nullable String value) {
    return names.stream().map(name -> ConfigRequests.setOrDelete(name, value)).toList();
  }
}
