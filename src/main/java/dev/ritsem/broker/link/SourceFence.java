package dev.ritsem.broker.link;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.broker.link.PartitionOffsets.Wanted;
import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import dev.ritsem.broker.replication.Partition;
import dev.ritsem.broker.replication.PartitionView;
import dev.ritsem.broker.replication.Replicas;
import dev.ritsem.broker.replication.Role;
import dev.ritsem.wire.calls.LinkComparison.Fence;
import dev.ritsem.wire.calls.LinkConfigs;
import dev.ritsem.wire.calls.RitsemCalls;
import dev.ritsem.wire.calls.RitsemCalls.FencesReport;
import dev.ritsem.wire.protocol.KeyedCollections;
import dev.ritsem.wire.routing.ClusterClient;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResourceCollection;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfigCollection;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * Keeps clients from writing to a link's source, if that is a Ritsem cluster. On the link's thread.
 */
final class SourceFence {
  private static final int TOPICS_PER_REQUEST_MAX = 100;

  private final SourceCluster source;
  private final Executor thread;

  SourceFence(SourceCluster source, Executor thread) {
    this.source = source;
    this.thread = thread;
  }

  /**
   * What this broker reports as a source. A replica shows a config only once its appends obey it.
   */
  static FencesReport describe(ClusterImage image, Replicas replicas) {
    List<TopicPartition> fenced = new ArrayList<>();
    for (TopicImage topic : TopicsImage.of(image).all()) {
      int partitions = topic.own(TopicSettings.FENCED) ? topic.partitions().size() : 0;
      for (int number = 0; number < partitions; number++) {
        Partition replica = replicas.find(topic.id(), number);
        PartitionView view = replica == null ? null : replica.view();
        if (view != null && view.role() == Role.LEADER && view.config().isFenced()) {
          fenced.add(new TopicPartition(topic.name(), number));
        }
      }
    }
    return new FencesReport(fenced);
  }

  CompletionStage<Void> set(List<String> topics, boolean isFenced) {
    return InTurn.each(
        ClusterClient.parts(topics, TOPICS_PER_REQUEST_MAX),
        some ->
            source
                .ask(cluster ->
                    cluster.atAny(
                        ApiKeys.INCREMENTAL_ALTER_CONFIGS,
                        request(some, isFenced),
                        IncrementalAlterConfigsResponseData.class))
                .thenAccept(SourceFence::requireSuccess),
        thread);
  }

  private static IncrementalAlterConfigsRequestData request(List<String> topics, boolean isFenced) {
    return new IncrementalAlterConfigsRequestData()
        .setResources(
            KeyedCollections.of(
                topics.stream().map(topic -> change(topic, isFenced)).toList(),
                AlterConfigsResourceCollection::new));
  }

  private static AlterConfigsResource change(String topic, boolean isFenced) {
    AlterableConfig config =
        new AlterableConfig()
            .setName(LinkConfigs.FENCED)
            .setConfigOperation((isFenced ? OpType.SET : OpType.DELETE).id())
            .setValue(isFenced ? "true" : null);
    return new AlterConfigsResource()
        .setResourceType(ConfigResource.Type.TOPIC.id())
        .setResourceName(topic)
        .setConfigs(KeyedCollections.of(List.of(config), AlterableConfigCollection::new));
  }

  private static void requireSuccess(IncrementalAlterConfigsResponseData response) {
    response
        .responses()
        .forEach(one ->
            ClusterClient.throwIfFailed(
                one.errorCode(),
                "AlterConfigs on the source's topic " + one.resourceName(),
                one.errorMessage()));
  }

  /** Asks the leaders. */
  CompletionStage<Fence> state(Collection<Wanted> partitions) {
    Map<BrokerId, List<Wanted>> byLeader =
        partitions.stream()
            .collect(Collectors.groupingBy(Wanted::leader, TreeMap::new, Collectors.toList()));
    CompletionStage<Boolean> isClosed = CompletableFuture.completedFuture(!byLeader.isEmpty());
    for (Map.Entry<BrokerId, List<Wanted>> leader : byLeader.entrySet()) {
      isClosed =
          isClosed.thenCombine(confirms(leader.getKey(), leader.getValue()), Boolean::logicalAnd);
    }
    return isClosed
        .thenApply(closed -> closed ? Fence.CLOSED : Fence.OPEN)
        .exceptionallyCompose(failure ->
            CompletionCause.of(failure) instanceof UnsupportedVersionException
                ? CompletableFuture.completedFuture(Fence.UNSUPPORTED)
                : CompletableFuture.failedFuture(failure));
  }

  private CompletionStage<Boolean> confirms(BrokerId leader, List<Wanted> partitions) {
    return source
        .ask(cluster -> SourceCluster.call(cluster, leader, RitsemCalls.DESCRIBE_FENCES))
        .thenApply(report -> new TreeSet<>(report.partitions()))
        .thenApply(fenced -> partitions.stream().map(Wanted::partition).allMatch(fenced::contains));
  }
}
