package dev.ritsem.simulation.invariant;

import dev.ritsem.base.ProducerIdAndEpoch;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * A transaction has one outcome in all markers and responses, and commits only on request. Its
 * coordinators never forget a producer id, and never grant an epoch twice.
 */
public final class TransactionsEndAsAcknowledged implements Invariant {
  private final Map<String, ProducerIdAndEpoch> granted = new HashMap<>();
  private final Set<ProducerIdAndEpoch> commitsRequested = new HashSet<>();
  private final Map<ProducerIdAndEpoch, Boolean> outcomes = new HashMap<>();

  @Override
  public void epochGranted(String transactionalId, ProducerIdAndEpoch producer) {
    ProducerIdAndEpoch before = granted.put(transactionalId, producer);
    if (before != null
        && (before.producerId() != producer.producerId()
            || before.producerEpoch() >= producer.producerEpoch())) {
      throw violation("%s got %s after %s".formatted(transactionalId, producer, before));
    }
  }

  @Override
  public void commitRequested(ProducerIdAndEpoch producer) {
    commitsRequested.add(producer);
  }

  @Override
  public void committed(CommittedLog log, StoredBatch batch) {
    if (batch.isMarker() && !log.isForcedAbort(batch)) {
      // A marker has the epoch after that of its transaction.
      transactionEnded(
          new ProducerIdAndEpoch(batch.producerId(), (short) (batch.producerEpoch() - 1)),
          batch.kind() == StoredBatch.Kind.COMMIT_MARKER);
    }
  }

  @Override
  public void transactionEnded(ProducerIdAndEpoch producer, boolean committed) {
    if (committed && !commitsRequested.contains(producer)) {
      throw violation("the transaction of %s is committed without a request".formatted(producer));
    }
    Boolean before = outcomes.put(producer, committed);
    if (before != null && before != committed) {
      throw violation("the transaction of %s is both committed and aborted".formatted(producer));
    }
  }

  private static Violation violation(String message) {
    return new Violation(TransactionsEndAsAcknowledged.class, message);
  }
}
