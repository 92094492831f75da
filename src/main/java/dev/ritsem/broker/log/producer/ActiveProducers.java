package dev.ritsem.broker.log.producer;

import dev.ritsem.base.limit.HashedCopy;
import dev.ritsem.wire.record.RecordBatch;
import java.util.HashMap;
import java.util.Map;

/**
 * The last five batches of each producer that a log remembered at one moment. Compaction keeps
 * them, if necessary without their records, so that a replay of the log still finds each producer's
 * epoch and recognizes its retries. Immutable.
 */
public final class ActiveProducers {
  private final Map<Long, Last> byId;

  /**
   * @param offset of its last record, or -1 if its last batch is a marker
   * @param oldestOffset of the last record of the oldest batch that it may still repeat
   */
  private record Last(long offset, long oldestOffset, short epoch) {}

  private ActiveProducers(Map<Long, Last> byId) {
    this.byId = HashedCopy.of(byId);
  }

  public static ActiveProducers of(ProducerStates producers) {
    Map<Long, Last> byId = new HashMap<>();
    for (ProducerState producer : producers.all()) {
      byId.put(
          producer.producerId(),
          new Last(
              producer.lastOffset(),
              producer.batchCount() == 0 ? ProducerState.NO_OFFSET : producer.batch(0).lastOffset(),
              producer.epoch()));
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
        : !batch.isControl()
            && batch.lastOffset() >= last.oldestOffset()
            && batch.lastOffset() <= last.offset();
  }
}
