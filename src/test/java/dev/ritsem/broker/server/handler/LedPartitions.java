package dev.ritsem.broker.server.handler;

import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.testing.ReplicasInMemory;
import java.util.ArrayList;
import java.util.List;

/** The partitions that this broker leads, in memory. */
public final class LedPartitions extends ReplicasInMemory {
  private final List<LedPartition> partitions;

  public LedPartitions() {
    this(new ArrayList<>());
  }

  private LedPartitions(List<LedPartition> partitions) {
    super(partitions);
    this.partitions = partitions;
  }

  public LedPartition add(TopicId topicId, String topic, int partition) {
    return add(new TopicIdPartition(topicId, topic, partition), LogConfig.defaults());
  }

  public LedPartition add(TopicIdPartition id, LogConfig config) {
    LedPartition added = new LedPartition(id, config);
    partitions.add(added);
    return added;
  }
}
