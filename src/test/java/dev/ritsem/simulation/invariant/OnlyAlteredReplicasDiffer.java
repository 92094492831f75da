package dev.ritsem.simulation.invariant;

import dev.ritsem.metadata.image.ClusterImage;
import dev.ritsem.metadata.topic.PartitionRegistration;
import dev.ritsem.metadata.topic.TopicImage;
import dev.ritsem.metadata.topic.TopicsImage;
import dev.ritsem.model.BrokerId;
import dev.ritsem.model.TopicId;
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
