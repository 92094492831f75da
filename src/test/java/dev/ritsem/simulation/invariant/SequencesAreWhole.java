package dev.ritsem.simulation.invariant;

import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.wire.record.RecordBatch;
import java.util.HashMap;
import java.util.Map;

/**
 * The committed sequence numbers of a producer have no gaps and no duplicates, and a producer's
 * records are in one partition, not also in that of a new topic with the same name.
 *
 * <p>As in Kafka, a log forgets a producer whose records are all deleted or whose id has expired,
 * and then accepts any sequence number from it.
 */
public final class SequencesAreWhole implements Invariant {
  private final Map<Long, Last> byProducer = new HashMap<>();

  private record Last(TopicIdPartition partition, StoredBatch batch) {}

  @Override
  public void lossAccepted(CommittedLog log) {
    byProducer.values().removeIf(last -> last.partition().equals(log.partition()));
    log.batches().forEach(batch -> committed(log, batch));
  }

  @Override
  public void committed(CommittedLog log, StoredBatch batch) {
    if (batch.isMarker()) {
      // A marker names its topic, so it may also reach a new topic with that name.
      byProducer.computeIfPresent(
          batch.producerId(),
          (id, last) ->
              last.partition().equals(log.partition()) ? new Last(log.partition(), batch) : last);
      return;
    }
    if (batch.baseSequence() == RecordBatch.NO_SEQUENCE) {
      return;
    }
    Last last = byProducer.put(batch.producerId(), new Last(log.partition(), batch));
    if (last != null && !last.partition().equals(log.partition())) {
      throw new Violation(
          SequencesAreWhole.class,
          "%s of %s is in %s".formatted(batch, last.partition(), log.partition()));
    }
    // Each transaction has an epoch of its own, and begins with sequence 0.
    int expected =
        last == null || last.batch().isMarker()
            ? 0
            : last.batch().baseSequence() + last.batch().records().size();
    boolean forgotten = last != null && log.mayForgetProducerOf(last.batch());
    if (batch.baseSequence() != expected && !forgotten) {
      throw new Violation(
          SequencesAreWhole.class,
          "%s must continue with sequence %d: %s".formatted(log, expected, batch));
    }
  }
}
