package dev.ritsem.client.internal.diagnostics;

import dev.ritsem.client.internal.diagnostics.GroupOffsetReader.GroupOffsets;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The offsets of groups while they are read. If they are too many, a {@link GroupRoom} chooses the
 * groups that are left out. Thread-safe.
 */
final class FittingOffsets {
  private final ClusterState state;
  private final Map<String, GroupOffsets> byGroup = new ConcurrentHashMap<>();
  private final GroupRoom room;

  FittingOffsets(ClusterState state, long partitionsMax) {
    this.state = state;
    // The other half is for the narrowest groups, so that more groups have a lag.
    this.room =
        new GroupRoom(
            partitionsMax, partitionsMax / 2, group -> byGroup.put(group, GroupOffsets.LEFT_OUT));
  }

  void add(String group, GroupOffsets offsets) {
    byGroup.put(group, offsets);
    if (!offsets.known().isEmpty()) {
      room.add(group, widthOf(offsets));
    }
  }

  /** One offset brings in all partitions of its topic. */
  private long widthOf(GroupOffsets offsets) {
    return Math.max(
        offsets.known().size(),
        offsets.topicsIn(state).stream().mapToLong(topic -> topic.partitions().size()).sum());
  }

  /** The result, once all groups have been added. */
  Map<String, GroupOffsets> byGroup() {
    room.trim();
    return byGroup;
  }
}
