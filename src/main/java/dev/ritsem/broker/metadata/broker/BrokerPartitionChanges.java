package dev.ritsem.broker.metadata.broker;

import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.MetadataEvent;
import java.util.List;
import java.util.Set;

/** The partition changes that follow from a change of a broker's state. */
public interface BrokerPartitionChanges {
  /** The changes of leaders and ISRs after changes of brokers that the image already contains. */
  List<MetadataEvent> afterChangeOf(ClusterImage image, Set<BrokerId> brokers);

  /**
   * The same after the registration of a new incarnation, or the removal of a broker, which the
   * image already contains.
   */
  List<MetadataEvent> afterLossOn(ClusterImage image, BrokerId broker, RecordLoss loss);

  /** Whether the broker leads a partition that another in-sync replica can take over. */
  boolean hasLeadershipToHandOver(ClusterImage image, BrokerId broker);
}
