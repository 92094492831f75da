package dev.ritsem.client.internal.diagnostics;

import dev.ritsem.client.internal.diagnostics.GroupOffsetReader.GroupOffsets;
import java.util.Comparator;
import java.util.Map;
import java.util.NavigableSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The offsets of groups while they are read. If they are too many, the widest groups are left out,
 * in whatever order they come. The narrowest one always stays. Thread-safe.
 */
final class FittingOffsets {
  private final ClusterState state;
  private final long partitionsMax;
  private final Map<String, GroupOffsets> byGroup = new ConcurrentHashMap<>();
  private final NavigableSet<Width> kept =
      new ConcurrentSkipListSet<>(
          Comparator.comparingLong(Width::partitions).thenComparing(Width::group));
  private final AtomicLong partitions = new AtomicLong();

  private record Width(long partitions, String group) {}

  FittingOffsets(ClusterState state, long partitionsMax) {
    this.state = state;
    this.partitionsMax = partitionsMax;
  }

  void add(String group, GroupOffsets offsets) {
    byGroup.put(group, offsets);
    if (!offsets.known().isEmpty()) {
      Width width = new Width(widthOf(offsets), group);
      kept.add(width);
      partitions.addAndGet(width.partitions());
      leaveOutWidest();
    }
  }

  /** One offset brings in all partitions of its topic. */
  private long widthOf(GroupOffsets offsets) {
    return Math.max(
        offsets.known().size(),
        offsets.topicsIn(state).stream().mapToLong(topic -> topic.partitions().size()).sum());
  }

  private void leaveOutWidest() {
    while (partitions.get() > partitionsMax) {
      Width widest = kept.last();
      if (kept.lower(widest) == null) {
        return;
      }
      if (kept.remove(widest)) {
        partitions.addAndGet(-widest.partitions());
        byGroup.put(widest.group(), GroupOffsets.LEFT_OUT);
      }
    }
  }

  Map<String, GroupOffsets> byGroup() {
    return byGroup;
  }
}
