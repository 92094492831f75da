package dev.ritsem.node.internal.feature;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.SystemTopics;
import dev.ritsem.base.concurrent.IdleThreads;
import dev.ritsem.base.config.SettingsCatalogue;
import dev.ritsem.base.limit.MemoryArea;
import dev.ritsem.broker.log.directory.DiskReserve;
import dev.ritsem.broker.metadata.broker.BrokerRegistration;
import dev.ritsem.broker.metadata.broker.BrokersImage;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import dev.ritsem.broker.metrics.MetricName;
import dev.ritsem.node.internal.memory.MemoryMetrics;
import dev.ritsem.node.internal.memory.MemoryWatch;
import dev.ritsem.wire.calls.ResourceReport;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Watches what a node can run out of. */
public final class ResourceFeature implements Feature {
  private @Nullable MemoryWatch memory;

  @Override
  public List<SettingsCatalogue.Section> settings() {
    return List.of(
        new SettingsCatalogue.Section(
            "Memory and disk space",
            "",
            List.of(MemoryArea.BUDGET_BYTES, DiskReserve.RESERVE_BYTES)));
  }

  @Override
  public void start(NodeContext node) {
    MemoryWatch watch =
        new MemoryWatch(
            node.memory(),
            node.metadataMemory(),
            node.machine().heap(),
            IdleThreads.of("ritsem-collections", 1),
            node.clock());
    memory = watch;
    node.metrics().add(new MemoryMetrics(node.memory(), node.clock()));
    node.every(
        MemoryWatch.INTERVAL,
        () -> {
          node.memory().coordinatorsHave(runningReplicas(node.images().current()));
          watch.check();
        });
    node.every(DiskReserve.INTERVAL, node.replicas()::measureFreeSpace);
    node.metrics()
        .gauge(
            MetricName.of("ritsem.server", "Node", "Value").tagged("name", "FullLogDirectoryCount"),
            () -> node.replicas().fullDirectories().size());
    node.metrics()
        .gauge(
            MetricName.of("ritsem.server", "Node", "Value").tagged("name", "Demoted"),
            () -> BrokersImage.of(node.images().current()).isDemoted(node.nodeId()) ? 1 : 0);
  }

  /** The nodes that could coordinate one group. */
  private static int runningReplicas(ClusterImage image) {
    TopicImage offsets = TopicsImage.of(image).find(SystemTopics.CONSUMER_OFFSETS);
    return offsets == null
        ? 1
        : Math.min(
            offsets.partitions().get(0).replicas().size(), BrokersImage.of(image).active().size());
  }

  ResourceReport report(NodeContext node) {
    return new ResourceReport(
        Objects.requireNonNull(memory, "not started").shortage(),
        node.replicas().fullDirectories().stream()
            .map(path -> path.toAbsolutePath().toString())
            .toList(),
        BrokersImage.of(node.images().current()).active().stream()
            .filter(BrokerRegistration::isDemoted)
            .map(one ->
                new ResourceReport.Demotion(one.id().value(), String.valueOf(one.demotion())))
            .toList(),
        node.cluster().emptyVoters().get().stream().map(BrokerId::value).toList());
  }
}
