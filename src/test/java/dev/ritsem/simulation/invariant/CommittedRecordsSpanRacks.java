package dev.ritsem.simulation.invariant;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Whichever rack is lost, the disks of another one have every committed record. A record is exempt
 * once a fault has harmed a disk of its partition, or if the operator has lowered the topic's
 * {@code ritsem.min.insync.racks} to 1.
 */
public final class CommittedRecordsSpanRacks implements Invariant {
  private final Map<BrokerId, String> racks;
  private final Map<TopicIdPartition, Long> exemptBefore = new HashMap<>();
  private ClusterImage image = ClusterImage.EMPTY;

  /**
   * @param racks of the machines, whatever the brokers register; without those that have none
   */
  public CommittedRecordsSpanRacks(Map<BrokerId, String> racks) {
    this.racks = Map.copyOf(racks);
  }

  @Override
  public void metadataCommitted(BrokerId writer, ClusterImage committed) {
    image = committed.version() > image.version() ? committed : image;
  }

  @Override
  public void disks(
      CommittedLog log, PartitionRegistration registration, List<ReplicaSight> replicas) {
    if (isLowered(log) || replicas.stream().anyMatch(ReplicaSight::harmed)) {
      exemptBefore.put(log.partition(), log.endOffset());
    }
    for (String lost : Set.copyOf(racks.values()).stream().sorted().toList()) {
      BitSet left = new BitSet();
      left.set(0, exemptBefore.getOrDefault(log.partition(), 0L).intValue());
      replicas.stream()
          .filter(replica -> !racks.getOrDefault(replica.broker(), lost).equals(lost))
          .forEach(replica -> left.or(replica.files().intact()));
      int missing = log.firstMissingIn(left);
      if (missing >= 0) {
        throw new Violation(
            CommittedRecordsSpanRacks.class,
            "offset %d of %s is committed, but no rack besides %s has it: %s, %s"
                .formatted(missing, log, lost, registration, replicas));
      }
    }
  }

  private boolean isLowered(CommittedLog log) {
    TopicImage topic = TopicsImage.of(image).find(log.partition().topicId());
    return topic != null && "1".equals(topic.configs().get("ritsem.min.insync.racks"));
  }
}
