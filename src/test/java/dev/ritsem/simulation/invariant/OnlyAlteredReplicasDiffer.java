package dev.ritsem.simulation.invariant;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.TopicId;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import java.util.HashSet;
import java.util.Set;

/**
 * A comparison of digests finds no difference unless a fault has changed the segments of a replica.
 * Retention, compaction, truncation, tiering and elections cause none.
 */
public final class OnlyAlteredReplicasDiffer implements Invariant {
  private final Set<TopicId> altered = new HashSet<>();

  @Override
  public void segmentsAltered(CommittedLog log) {
    altered.add(log.partition().topicId());
  }

  @Override
  public void metadataCommitted(BrokerId writer, ClusterImage image) {
    for (TopicImage topic : TopicsImage.of(image).all()) {
      for (PartitionRegistration partition : topic.partitions()) {
        if (partition.recovery().difference() != null && !altered.contains(topic.id())) {
          throw new Violation(
              OnlyAlteredReplicasDiffer.class,
              "nothing has altered %s, but it has %s".formatted(topic.name(), partition));
        }
      }
    }
  }
}
