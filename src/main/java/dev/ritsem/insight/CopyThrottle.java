package dev.ritsem.insight;

import dev.ritsem.model.ErrorCode;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfigCollection;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;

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
            .thenCompose(
                state ->
                    limitsOthers(state, topics)
                        .thenCombine(mayHideTopics(state), Boolean::logicalOr))
            .thenCompose(others -> alter(topics, 0, !others));
  }

  private CompletionStage<Boolean> limitsOthers(ClusterState state, Collection<String> topics) {
    List<DescribeConfigsResource> others =
        state.topics().keySet().stream()
            .filter(topic -> !topics.contains(topic))
            .map(
                topic ->
                    new DescribeConfigsResource()
                        .setResourceType(ConfigResource.Type.TOPIC.id())
                        .setResourceName(topic)
                        .setConfigurationKeys(REPLICAS))
            .toList();
    return cluster
        .askAny(
            ApiKeys.DESCRIBE_CONFIGS,
            new DescribeConfigsRequestData().setResources(others),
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
        .thenApply(
            disks ->
                !disks.missing().isEmpty()
                    || state.brokers().keySet().stream()
                        .anyMatch(broker -> disks.hasOtherTopics(broker, state)));
  }

  private CompletionStage<Void> alter(
      Collection<String> topics, long bytesPerSecond, boolean withRate) {
    boolean limited = bytesPerSecond > 0;
    IncrementalAlterConfigsRequestData request = new IncrementalAlterConfigsRequestData();
    if (withRate) {
      request
          .resources()
          .add(
              resource(
                  ConfigResource.Type.BROKER, "", RATES, limited, Long.toString(bytesPerSecond)));
    }
    topics.forEach(
        topic ->
            request
                .resources()
                .add(resource(ConfigResource.Type.TOPIC, topic, REPLICAS, limited, ALL)));
    return cluster
        .askAny(
            ApiKeys.INCREMENTAL_ALTER_CONFIGS, request, IncrementalAlterConfigsResponseData.class)
        .thenAccept(
            response ->
                response
                    .responses()
                    .forEach(
                        one -> ClusterReader.throwIfFailed(one.errorCode(), one.errorMessage())));
  }

  private static AlterConfigsResource resource(
      ConfigResource.Type type, String name, List<String> settings, boolean set, String value) {
    AlterableConfigCollection configs = new AlterableConfigCollection();
    for (String setting : settings) {
      configs.add(
          new AlterableConfig()
              .setName(setting)
              .setConfigOperation((set ? OpType.SET : OpType.DELETE).id())
              .setValue(set ? value : null));
    }
    return new AlterConfigsResource()
        .setResourceType(type.id())
        .setResourceName(name)
        .setConfigs(configs);
  }
}
