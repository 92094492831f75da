package dev.ritsem.log.producer;

import dev.ritsem.record.RecordBatch;
import java.util.HashMap;
import java.util.Map;

/**
 * The last batch of each producer that a log remembered at one moment. Compaction keeps these, if
 * need be without their records: a log that is read from its beginning then still gives each
 * producer's epoch and sequence. Immutable.
 */
public final class ActiveProducers {
  private final Map<Long, Last> byId;

  /**
   * @param offset of its last record, or -1 if its last batch is a marker
   */
  private record Last(long offset, short epoch) {}

  private ActiveProducers(Map<Long, Last> byId) {
    this.byId = Map.copyOf(byId);
  }

  public static ActiveProducers of(ProducerStates producers) {
    Map<Long, Last> byId = new HashMap<>();
    for (ProducerState producer : producers.all()) {
      byId.put(producer.producerId(), new Last(producer.lastOffset(), producer.epoch()));
    }
    return new ActiveProducers(byId);
  }

  public boolean endWith(RecordBatch batch) {
    Last last = batch.hasProducerId() ? byId.get(batch.producerId()) : null;
    if (last == null) {
      return false;
    }
    return last.offset() == ProducerState.NO_OFFSET
        ? batch.isControl() && batch.producerEpoch() == last.epoch()
        : batch.lastOffset() == last.offset();
  }
}
