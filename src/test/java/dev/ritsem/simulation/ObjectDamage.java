package dev.ritsem.simulation;

import dev.ritsem.base.OffsetRange;
import dev.ritsem.base.config.Settings;
import dev.ritsem.broker.log.config.LogSettings;
import dev.ritsem.broker.tier.config.TierSettings;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;

/**
 * The fault that damages an object in the tier after its upload. A replica must still have its
 * records.
 */
final class ObjectDamage {
  /** Between a replica's decision to delete a segment and the removal of its files. */
  private static final long DELETION_MS = 500;

  private ObjectDamage() {}

  /** Hits the oldest object that qualifies, if any, because its local copies are deleted next. */
  static void inject(Cluster cluster, FaultBudget budget) {
    Settings settings = cluster.scenario().settings();
    long trustedMs =
        settings.get(TierSettings.SCRUB_BEFORE_DELETE_MS)
            + Math.max(1_000, settings.get(LogSettings.RETENTION_CHECK_INTERVAL_MS))
            + DELETION_MS;
    for (RemoteLogSegmentMetadata segment : cluster.tier().undamagedCopies()) {
      ObservedPartition partition = cluster.observer().partitionOf(segment);
      OffsetRange offsets = new OffsetRange(segment.startOffset(), segment.endOffset() + 1);
      if (partition != null
          && (!Exclusion.VERIFIED_OBJECTS.applies()
              || cluster.tier().unreadForMs(segment) > trustedMs)
          && budget.takeObjectDamage(partition, offsets)) {
        cluster
            .trace()
            .fault(
                "the object of %s with offsets %s %s"
                    .formatted(partition.log(), offsets, cluster.tier().damage(segment)));
        return;
      }
    }
  }
}
