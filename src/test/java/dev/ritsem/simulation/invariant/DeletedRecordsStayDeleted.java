package dev.ritsem.simulation.invariant;

import dev.ritsem.base.TopicIdPartition;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** After DeleteRecords was confirmed, no later leader offers those records to consumers. */
public final class DeletedRecordsStayDeleted implements Invariant {
  /** Per partition and leader epoch, the highest offset that was confirmed in that epoch. */
  private final Map<TopicIdPartition, NavigableMap<Integer, Long>> confirmed = new HashMap<>();

  @Override
  public void deleted(CommittedLog log, long beforeOffset, int leaderEpoch) {
    confirmedOf(log).merge(leaderEpoch, beforeOffset, Math::max);
  }

  @Override
  public void offered(CommittedLog log, int leaderEpoch, long logStartOffset) {
    confirmedOf(log)
        .headMap(leaderEpoch, /* inclusive= */ true)
        .forEach((epoch, beforeOffset) -> {
          if (logStartOffset < beforeOffset) {
            throw new Violation(
                DeletedRecordsStayDeleted.class,
                "the records of %s before offset %d were deleted in epoch %d; in epoch %d it starts at %d"
                    .formatted(log, beforeOffset, epoch, leaderEpoch, logStartOffset));
          }
        });
  }

  private NavigableMap<Integer, Long> confirmedOf(CommittedLog log) {
    return confirmed.computeIfAbsent(log.partition(), partition -> new TreeMap<>());
  }
}
