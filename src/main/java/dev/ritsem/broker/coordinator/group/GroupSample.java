package dev.ritsem.broker.coordinator.group;

import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.limit.HashedCopy;
import dev.ritsem.broker.coordinator.group.type.GroupListing;
import java.util.Map;

/**
 * A group at one point in time, for {@link GroupMetrics}.
 *
 * @param members number of members
 * @param offsets committed offsets
 */
public record GroupSample(GroupListing listing, int members, Map<TopicPartition, Long> offsets) {
  public GroupSample {
    offsets = HashedCopy.of(offsets);
  }
}
