package dev.ritsem.broker.link;

import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.broker.copy.InTurn;
import dev.ritsem.broker.copy.PartitionOffsets.Wanted;
import dev.ritsem.broker.copy.SourceConfigs;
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
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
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
import org.jspecify.annotations.Nullable;

/**
 * Keeps clients from writing to a link's source, if that is a Ritsem cluster. On the link's thread.
 */
final class SourceFence {
  private static final int TOPICS_PER_REQUEST_MAX = 100;

  private final SourceCluster source;
  private final Executor thread;

  /** What this link writes into the config. It neither replaces nor lifts the fence of another. */
  private final String owner;

  SourceFence(String owner, SourceCluster source, Executor thread) {
    this.owner = owner;
    this.source = source;
    this.thread = thread;
  }

  /**
   * What this broker reports as a source. A replica shows a config only once its appends obey it.
   */
  static FencesReport describe(ClusterImage image, Replicas replicas) {
    List<TopicImage> topics =
        TopicsImage.of(image).all().stream().filter(TopicImage::isFenced).toList();
    List<TopicPartition> partitions = new ArrayList<>();
    for (TopicImage topic : topics) {
      for (int number = 0; number < topic.partitions().size(); number++) {
        Partition replica = replicas.find(topic.id(), number);
        PartitionView view = replica == null ? null : replica.view();
        if (view != null && view.role() == Role.LEADER && view.config().isFenced()) {
          partitions.add(new TopicPartition(topic.name(), number));
        }
      }
    }
    return new FencesReport(topics.stream().map(TopicImage::name).toList(), partitions);
  }

  /** Fences those of the topics that are open. */
  CompletionStage<Void> close(Map<String, SourceConfigs> topics) {
    if (isForeign(topics)) {
      throw new IllegalStateException("Another cluster has the service of the source's topics.");
    }
    return change(topics, "", owner);
  }

  CompletionStage<Void> lift(Map<String, SourceConfigs> topics) {
    return change(topics, owner, null);
  }

  private boolean isForeign(Map<String, SourceConfigs> topics) {
    return topics.values().stream()
        .anyMatch(
            one -> one.isMirror() || !(one.fencedBy().isEmpty() || one.fencedBy().equals(owner)));
  }

  private CompletionStage<Void> change(
      Map<String, SourceConfigs> topics, String from, @Nullable String to) {
    List<AlterConfigsResource> changes =
        topics.entrySet().stream()
            .filter(one -> one.getValue().fencedBy().equals(from))
            .map(one -> change(one.getKey(), to))
            .toList();
    return InTurn.each(ClusterClient.parts(changes, TOPICS_PER_REQUEST_MAX), this::send, thread);
  }

  private static AlterConfigsResource change(String topic, @Nullable String value) {
    AlterableConfig config =
        new AlterableConfig()
            .setName(LinkConfigs.FENCED)
            .setConfigOperation((value == null ? OpType.DELETE : OpType.SET).id())
            .setValue(value);
    return new AlterConfigsResource()
        .setResourceType(ConfigResource.Type.TOPIC.id())
        .setResourceName(topic)
        .setConfigs(KeyedCollections.of(List.of(config), AlterableConfigCollection::new));
  }

  private CompletionStage<Void> send(List<AlterConfigsResource> changes) {
    IncrementalAlterConfigsRequestData request =
        new IncrementalAlterConfigsRequestData()
            .setResources(KeyedCollections.of(changes, AlterConfigsResourceCollection::new));
    return source
        .ask(cluster ->
            cluster.atAny(
                ApiKeys.INCREMENTAL_ALTER_CONFIGS,
                request,
                IncrementalAlterConfigsResponseData.class))
        .thenAccept(response ->
            response
                .responses()
                .forEach(one ->
                    ClusterClient.throwIfFailed(
                        one.errorCode(),
                        "AlterConfigs on the source's topic " + one.resourceName(),
                        one.errorMessage())));
  }

  /** Asks all brokers, because each may coordinate groups. */
  CompletionStage<Fence> state(Map<String, SourceConfigs> topics, Collection<Wanted> partitions) {
    if (isForeign(topics)) {
      return CompletableFuture.completedFuture(Fence.FOREIGN);
    }
    boolean isSet =
        !topics.isEmpty() && topics.values().stream().allMatch(one -> one.fencedBy().equals(owner));
    return source
        .ask(cluster ->
            cluster.atAll(broker ->
                cluster.call(broker, RitsemCalls.DESCRIBE_FENCES, new RitsemCalls.Empty())))
        .thenApply(reports ->
            isSet && confirm(reports, topics.keySet(), partitions) ? Fence.CLOSED : Fence.OPEN)
        .exceptionallyCompose(failure ->
            CompletionCause.of(failure) instanceof UnsupportedVersionException
                ? CompletableFuture.completedFuture(Fence.UNSUPPORTED)
                : CompletableFuture.failedFuture(failure));
  }

  private static boolean confirm(
      Map<Integer, FencesReport> reports, Set<String> topics, Collection<Wanted> partitions) {
    Map<Integer, Set<TopicPartition>> led = new TreeMap<>();
    reports.forEach((broker, report) -> led.put(broker, new TreeSet<>(report.partitions())));
    return reports.values().stream()
            .allMatch(report -> new TreeSet<>(report.topics()).containsAll(topics))
        && partitions.stream()
            .allMatch(
                one -> led.getOrDefault(one.leader().value(), Set.of()).contains(one.partition()));
  }
}
