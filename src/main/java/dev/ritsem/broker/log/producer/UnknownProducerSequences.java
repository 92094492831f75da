package dev.ritsem.broker.log.producer;

import dev.ritsem.base.limit.Shrinking;
import dev.ritsem.wire.record.RecordBatch;
import java.util.Map;

/**
 * First sequences of producers that the log does not know, where they are not 0. Either the log has
 * forgotten the producer, and any sequence may begin; or an earlier batch was refused elsewhere, by
 * the leader before this one. If the later one were appended, the earlier one could never follow.
 *
 * <p>The leader cannot distinguish the two cases. So it rejects the batch once: clients retry in
 * order, one batch at a time, so no batch is missing before a retried one.
 */
final class UnknownProducerSequences {
  /** Beyond that any sequence may begin, as it may in Kafka. */
  static final int PRODUCERS_MAX = 10_000;

  private record FirstSequence(short epoch, int sequence) {}

  /** The earliest refused sequence, by producer id. */
  private final Map<Long, FirstSequence> refused = Shrinking.map();

  /** Whether a producer that the log does not know may begin with this batch. */
  boolean accepts(RecordBatch batch) {
    long producerId = batch.producerId();
    FirstSequence first = new FirstSequence(batch.producerEpoch(), batch.baseSequence());
    FirstSequence earliest = refused.get(producerId);
    if (first.sequence() == 0 || first.equals(earliest)) {
      refused.remove(producerId);
      return true;
    }
    if (earliest == null && refused.size() == PRODUCERS_MAX) {
      return true;
    }
    if (earliest == null
        || earliest.epoch() != first.epoch()
        || first.sequence() < earliest.sequence()) {
      refused.put(producerId, first);
    }
    return false;
  }

  /** A batch was refused for another reason. No later one may begin in its place. */
  void precedes(RecordBatch batch) {
    refused.computeIfPresent(
        batch.producerId(),
        (id, earliest) ->
            earliest.epoch() == batch.producerEpoch() && batch.baseSequence() < earliest.sequence()
                ? new FirstSequence(earliest.epoch(), batch.baseSequence())
                : earliest);
  }

  /** The log has a batch of the producer, which another leader may have accepted. */
  void forget(long producerId) {
    if (!refused.isEmpty()) {
      refused.remove(producerId);
    }
  }

  /** Makes room if there is none. Producers that are still there are refused once more. */
  void clearIfFull() {
    if (refused.size() == PRODUCERS_MAX) {
      clear();
    }
  }

  int size() {
    return refused.size();
  }

  void clear() {
    refused.clear();
  }
}
