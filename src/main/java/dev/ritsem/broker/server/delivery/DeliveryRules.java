package dev.ritsem.broker.server.delivery;

import dev.ritsem.base.limit.OperationLimit;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.wire.record.BatchRules;
import dev.ritsem.wire.record.RecordIterator;

/**
 * The batch rules at both ends of delayed delivery. A record that passes {@link #atProduce} also
 * passes {@link #atDelivery}, so that no acknowledged record is skipped.
 */
public final class DeliveryRules {
  /** A batch grows by less than this fraction of its limit through the state header and a codec. */
  private static final int GROWTH_DIVISOR = 64;

  private DeliveryRules() {}

  /** The rules of a delay topic, narrowed to what the broker can read and the target accepts. */
  public static BatchRules atProduce(BatchRules own, LogConfig target) {
    return atProduce(own, target, OperationLimit.STORED_BATCH.bytes());
  }

  /**
   * @param batchBytesMax what the node's heap allows for any batch
   */
  static BatchRules atProduce(BatchRules own, LogConfig target, long batchBytesMax) {
    BatchRules later = target.batchRules();
    int deliveredBytes = (int) Math.min(target.segmentBytes(), batchBytesMax);
    int storableBytes = deliveredBytes - deliveredBytes / GROWTH_DIVISOR;
    int readableBytes = Math.min(storableBytes, RecordIterator.BOUNDED_BYTES_MAX);
    return new BatchRules(
        Math.min(readableBytes, Math.min(own.maxMessageBytes(), later.maxMessageBytes())),
        Math.min(
            readableBytes,
            Math.min(own.decompressedRecordBytesMax(), later.decompressedRecordBytesMax())),
        own.compression(),
        own.levels(),
        own.timestampType(),
        own.timestampBeforeMaxMs(),
        own.timestampAfterMaxMs(),
        own.compacted() || later.compacted(),
        true);
  }

  /**
   * The rules of a delay topic whose records are not delivered yet. The limit for a batch does not
   * apply to their delivery, so it applies here, and without compression.
   */
  public static BatchRules whileOff(BatchRules own) {
    return own.withBoundedRecords(
        (int) Math.min(own.decompressedRecordBytesMax(), OperationLimit.STORED_BATCH.bytes()));
  }

  /**
   * The rules of the target without its size limits: the producer may have compressed a record
   * better than the broker does.
   */
  static BatchRules atDelivery(LogConfig target) {
    BatchRules rules = target.batchRules();
    return new BatchRules(
        target.segmentBytes(),
        Integer.MAX_VALUE,
        rules.compression(),
        rules.levels(),
        rules.timestampType(),
        rules.timestampBeforeMaxMs(),
        rules.timestampAfterMaxMs(),
        rules.compacted());
  }
}
