package dev.ritsem.client.internal.share;

import dev.ritsem.base.WireException;
import dev.ritsem.client.internal.consumer.RecordOrigin;
import dev.ritsem.wire.record.BatchIterator;
import dev.ritsem.wire.record.LogRecord;
import dev.ritsem.wire.record.RecordBatch;
import dev.ritsem.wire.record.RecordIterator;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ShareFetchResponseData.AcquiredRecords;

/**
 * The fetched batches of one partition. They are whole, so not all of their records are acquired.
 */
final class AcquiredBatches {
  private AcquiredBatches() {}

  /** A record with the origin of its batch. */
  record Found(LogRecord record, RecordOrigin origin) {}

  /**
   * The records between the first and the last acquired offset. Some offsets have none, such as
   * those of transaction markers.
   *
   * @throws KafkaException with partition and offset, if a batch is corrupt
   */
  static Map<Long, Found> records(
      TopicPartition partition,
      ByteBuffer bytes,
      List<AcquiredRecords> acquired,
      boolean checkCrcs) {
    Map<Long, Found> found = new HashMap<>();
    long first = acquired.get(0).firstOffset();
    long last = acquired.getLast().lastOffset();
    for (RecordBatch batch : BatchIterator.over(bytes)) {
      if (batch.isControl() || batch.lastOffset() < first || batch.baseOffset() > last) {
        continue;
      }
      RecordOrigin origin = RecordOrigin.of(partition, batch);
      for (LogRecord record : records(partition, batch, checkCrcs)) {
        if (record.offset() >= first && record.offset() <= last) {
          found.put(record.offset(), new Found(record, origin));
        }
      }
    }
    return found;
  }

  private static List<LogRecord> records(
      TopicPartition partition, RecordBatch batch, boolean checkCrcs) {
    if (checkCrcs && !batch.hasValidCrc()) {
      throw new KafkaException(
          "Record batch for partition %s at offset %s is invalid, cause: its checksum does not match"
              .formatted(partition, batch.baseOffset()));
    }
    try {
      return RecordIterator.toList(batch);
    } catch (WireException e) {
      throw new KafkaException("%s cannot be read: %s".formatted(partition, e.getMessage()), e);
    }
  }
}
