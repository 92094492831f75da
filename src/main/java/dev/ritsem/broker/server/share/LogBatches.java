package dev.ritsem.broker.server.share;

import dev.ritsem.broker.server.share.KeyOrder.RecordKey;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Batches that were read from the log, in order. */
interface LogBatches extends Iterable<LogBatch> {
  /**
   * Reads the keys of a batch, which may have to be decompressed.
   *
   * @param batch the last one that the iterator has returned
   * @param from first offset
   * @param end the offset after the last one
   * @return the records that exist, in order; null if the batch is corrupt
   */
  @Nullable List<RecordKey> keys(LogBatch batch, long from, long end);
}
