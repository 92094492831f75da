package dev.ritsem.node.internal.feature;

import dev.ritsem.base.SystemTopics;
import dev.ritsem.base.config.SettingsCatalogue;
import dev.ritsem.base.limit.MemoryArea;
import dev.ritsem.broker.metadata.broker.BrokersImage;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicsImage;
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
    return List.of(new SettingsCatalogue.Section("Memory", "", List.of(MemoryArea.BUDGET_BYTES)));
  }

  @Override
  public void start(NodeContext node) {
    MemoryWatch watch =
        new MemoryWatch(node.memory(), node.metadataMemory(), node.machine().heap(), node.clock());
    memory = watch;
    node.metrics().add(new MemoryMetrics(node.memory(), node.clock()));
    node.every(
        MemoryWatch.INTERVAL,
        () -> {
          node.memory().coordinatorsHave(runningReplicas(node.images().current()));
          watch.check();
        });
  }

  /** The nodes that could coordinate one group. */
  private static int runningReplicas(ClusterImage image) {
    TopicImage offsets = TopicsImage.of(image).find(SystemTopics.CONSUMER_OFFSETS);
    return offsets == null
        ? 1
        : Math.min(
            offsets.partitions().get(0).replicas().size(), BrokersImage.of(image).active().size());
  }

  ResourceReport report() {
    return new ResourceReport(Objects.requireNonNull(memory, "not started").shortage());
  }
}
