package dev.ritsem.node.internal.memory;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.base.config.Settings;
import dev.ritsem.broker.metadata.MetadataSubjects;
import dev.ritsem.broker.metadata.controller.ControllerRequest;
import dev.ritsem.broker.metadata.controller.EventWrites;
import dev.ritsem.broker.metadata.controller.GrowthLimit;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.MetadataEvent;
import dev.ritsem.broker.metadata.topic.TopicRequest.AlterTopicConfigs;
import java.util.List;

/**
 * Keeps users from growing the metadata beyond what fits into a snapshot. {@link MetadataMemory}
 * refuses earlier, but does not know what other nodes admit at the same time; the controller does.
 * Used by one thread at a time.
 */
public final class SnapshotRoom implements GrowthLimit {
  /** Leaves some of the quorum's 63 MB to administrators and to the nodes themselves. */
  private static final long BYTES_MAX = 56L << 20;

  private final Settings settings;
  private final long bytesMax;

  /** Counting takes long, so this is the last count plus the events since. */
  private long bytesAtMost;

  /** The controller epoch of the last count; other controllers may have added anything. */
  private int countedEpoch = -1;

  public SnapshotRoom(Settings settings) {
    this(settings, BYTES_MAX);
  }

  public SnapshotRoom(Settings settings, long bytesMax) {
    this.settings = settings;
    this.bytesMax = bytesMax;
  }

  @Override
  public void check(ClusterImage image, ControllerRequest<?> request, List<MetadataEvent> events) {
    bytesAtMost += events.stream().mapToLong(EventWrites::sizeOf).sum();
    boolean surelyFits = countedEpoch == image.controllerEpoch() && bytesAtMost <= bytesMax;
    if (surelyFits || events.isEmpty() || !isGrowthOfUser(request, image)) {
      return;
    }
    long after = MetadataSubjects.FORMAT.sizeOf(image.applyAll(events));
    if (after > bytesMax && after > MetadataSubjects.FORMAT.sizeOf(image)) {
      throw new WireException(
          ErrorCode.POLICY_VIOLATION,
          "The cluster's metadata would exceed the limit of %s MB. Delete topics or configs first."
              .formatted(bytesMax >> 20));
    }
    bytesAtMost = after;
    countedEpoch = image.controllerEpoch();
  }

  /** Nodes let short topic configs pass, but those add up. */
  private boolean isGrowthOfUser(ControllerRequest<?> request, ClusterImage image) {
    MetadataGrowth growth = MetadataGrowth.of(request, image, settings);
    return request instanceof AlterTopicConfigs
        || !(growth.equals(MetadataGrowth.NONE) || growth.isAdministration());
  }
}
