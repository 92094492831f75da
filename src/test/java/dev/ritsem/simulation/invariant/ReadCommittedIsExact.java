package dev.ritsem.simulation.invariant;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;

/**
 * A read_committed consumer gets no record of an open transaction, and is told of exactly those
 * transactions that were aborted.
 */
public final class ReadCommittedIsExact implements Invariant {
  @Override
  public void consumedCommitted(
      CommittedLog log, List<StoredBatch> batches, List<AbortedTransaction> aborted) {
    // As in Kafka's consumer: a producer is skipped from a first offset up to its abort marker.
    List<AbortedTransaction> ahead = new ArrayList<>(aborted);
    Set<Long> aborting = new HashSet<>();
    for (StoredBatch batch : batches) {
      ahead.stream()
          .filter(one -> one.firstOffset() < batch.nextOffset())
          .forEach(one -> aborting.add(one.producerId()));
      ahead.removeIf(one -> one.firstOffset() < batch.nextOffset());
      if (batch.kind() == StoredBatch.Kind.ABORT_MARKER) {
        aborting.remove(batch.producerId());
      }
      if (batch.kind() != StoredBatch.Kind.TRANSACTIONAL || batch.records().isEmpty()) {
        continue;
      }
      Optional<Boolean> committed = log.outcomeOf(batch);
      boolean skipped = aborting.contains(batch.producerId());
      if (!committed.equals(Optional.of(!skipped))) {
        throw new Violation(
            ReadCommittedIsExact.class,
            "a consumer of %s got %s with the aborted transactions %s; committed: %s"
                .formatted(log, batch, aborted, committed));
      }
    }
  }
}
