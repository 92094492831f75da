package dev.ritsem.simulation.invariant;

import dev.ritsem.base.TopicIdPartition;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * A batch that was acknowledged with acks=all is committed, at the offset of the acknowledgement.
 * The log of each later leader reaches beyond it, and has it unless a fault has harmed that disk.
 */
public final class AcknowledgedRecordsStay implements Invariant {
  /** Per partition and leader epoch, the end of what was acknowledged in that epoch. */
  private final Map<TopicIdPartition, NavigableMap<Integer, Long>> ends = new HashMap<>();

  @Override
  public void acknowledged(CommittedLog log, StoredBatch batch) {
    StoredBatch committed = log.at(batch.baseOffset());
    if (committed == null || !committed.isAppendOf(batch) || committed.crc() != batch.crc()) {
      throw violation(
          "%s of %s was acknowledged, but %s is committed there".formatted(batch, log, committed));
    }
    endsOf(log).merge(batch.leaderEpoch(), batch.nextOffset(), Math::max);
  }

  @Override
  public void duplicate(CommittedLog log, long producerId, int baseSequence) {
    if (log.batches().stream()
        .noneMatch(
            batch -> batch.producerId() == producerId && batch.baseSequence() == baseSequence)) {
      throw violation(
          "sequence %d of producer %d was called a duplicate, but is not committed in %s"
              .formatted(baseSequence, producerId, log));
    }
  }

  @Override
  public void leads(CommittedLog log, ReplicaSight leader, int leaderEpoch, long endOffset) {
    long acknowledged =
        endsOf(log).headMap(leaderEpoch).values().stream().max(Long::compare).orElse(0L);
    int missing = leader.harmed() ? -1 : log.firstMissingIn(leader.files().intact());
    if (endOffset < acknowledged || (missing >= 0 && missing < acknowledged)) {
      throw violation(
          "%s was acknowledged up to offset %d; broker %s leads in epoch %d with end offset %d and %s"
              .formatted(
                  log, acknowledged, leader.broker(), leaderEpoch, endOffset, leader.files()));
    }
  }

  @Override
  public void lossAccepted(CommittedLog log) {
    endsOf(log).replaceAll((epoch, end) -> Math.min(end, log.endOffset()));
  }

  private NavigableMap<Integer, Long> endsOf(CommittedLog log) {
    return ends.computeIfAbsent(log.partition(), partition -> new TreeMap<>());
  }

  private static Violation violation(String message) {
    return new Violation(AcknowledgedRecordsStay.class, message);
  }
}
