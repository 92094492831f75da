package dev.ritsem.simulation.invariant;

import java.util.BitSet;
import java.util.List;

/**
 * Consumers receive exactly the committed records: none that is altered or uncommitted, and none is
 * skipped unless it was deleted or compacted away.
 */
public final class ConsumersMissNothing implements Invariant {
  @Override
  public void consumed(CommittedLog log, long fetchOffset, List<StoredBatch> batches) {
    if (batches.isEmpty()) {
      return;
    }
    BitSet skipped = log.requiredFrom(fetchOffset);
    for (StoredBatch batch : batches) {
      if (!log.contains(batch)) {
        throw violation(
            "a consumer of %s got %s for offset %d; committed is %s"
                .formatted(
                    log, batch, fetchOffset, log.at(Math.max(fetchOffset, batch.baseOffset()))));
      }
      batch.records().forEach(record -> skipped.clear((int) record.offset()));
    }
    int first = skipped.nextSetBit(0);
    if (first >= 0 && first < batches.getLast().nextOffset()) {
      throw violation(
          "a consumer of %s has skipped offset %d: it got %s for offset %d"
              .formatted(log, first, batches, fetchOffset));
    }
  }

  @Override
  public void readOutOfRange(CommittedLog log, long offset) {
    if (offset >= log.deletableBefore()) {
      throw violation(
          "a consumer has read %s up to offset %d, which is out of range now"
              .formatted(log, offset));
    }
  }

  private static Violation violation(String message) {
    return new Violation(ConsumersMissNothing.class, message);
  }
}
