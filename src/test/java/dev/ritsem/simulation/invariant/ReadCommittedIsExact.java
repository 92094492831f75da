package dev.ritsem.simulation.invariant;

import dev.ritsem.log.index.AbortedTransaction;
import java.util.List;
import java.util.Optional;

/**
 * A read_committed consumer gets no record of an open transaction, and is told of exactly those
 * transactions that were aborted.
 */
public final class ReadCommittedIsExact implements Invariant {
  @Override
  public void consumedCommitted(
      CommittedLog log, List<StoredBatch> batches, List<AbortedTransaction> aborted) {
    for (StoredBatch batch : batches) {
      if (batch.kind() != StoredBatch.Kind.TRANSACTIONAL || batch.records().isEmpty()) {
        continue;
      }
      Optional<Boolean> committed = log.outcomeOf(batch);
      boolean skipped =
          aborted.stream()
              .anyMatch(
                  one ->
                      one.producerId() == batch.producerId()
                          && one.firstOffset() <= batch.baseOffset()
                          && batch.baseOffset() < one.lastOffset());
      if (!committed.equals(Optional.of(!skipped))) {
        throw new Violation(
            ReadCommittedIsExact.class,
            "a consumer of %s got %s with the aborted transactions %s; committed: %s"
                .formatted(log, batch, aborted, committed));
      }
    }
  }
}
