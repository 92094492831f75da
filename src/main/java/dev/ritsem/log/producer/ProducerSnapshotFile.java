package dev.ritsem.log.producer;

import dev.ritsem.log.disk.AtomicFile;
import dev.ritsem.log.disk.CorruptFileException;
import dev.ritsem.log.disk.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * The state of a partition's producers before the record at the offset in the file's name. Written
 * when a segment is created and when the log is closed.
 *
 * <pre>
 *  offset size
 *       0   2  version, 1
 *       2   4  CRC-32C of all that follows
 *       6   4  number of producers, each of 46 bytes:
 *           8    producer id
 *           2    producer epoch
 *           4    sequence of its newest record, or -1
 *           8    offset of its newest record, or -1
 *           4    offsets of its newest batch after the first
 *           8    largest timestamp of its newest batch, ms
 *           4    epoch of the coordinator of its newest marker, or -1
 *           8    first offset of its open transaction, or -1
 *           then the batches before the newest ones, by which a repeat is recognised. The newest
 *                comes first, and each has 28 bytes:
 *           4    number of its producer in the list above, from 0
 *           4    sequence of its last record
 *           8    offset of its last record
 *           4    offsets after the first
 *           8    largest timestamp, ms
 *           last:
 *           8    the offset in the file's name, so that another snapshot cannot pass for this one
 * </pre>
 *
 * Apache Kafka has nothing after the producers. It reads this file, and Ritsem reads Kafka's.
 */
public final class ProducerSnapshotFile {
  private static final short VERSION = 1;
  private static final int CHECKSUM_AT = 2;
  private static final int CHECKED_FROM = 6;
  private static final int PRODUCERS_AT = 10;
  private static final int PRODUCER_BYTES = 46;
  private static final int BATCH_BYTES = 28;

  public static ByteBuffer encode(long offset, Collection<ProducerState> producers) {
    int batches = producers.stream().mapToInt(ProducerState::earlierBatchCount).sum();
    ByteBuffer content =
        ByteBuffer.allocate(
            PRODUCERS_AT + producers.size() * PRODUCER_BYTES + batches * BATCH_BYTES + Long.BYTES);
    content.putShort(VERSION).putInt(0).putInt(producers.size());
    for (ProducerState producer : producers) {
      content
          .putLong(producer.producerId())
          .putShort(producer.epoch())
          .putInt(producer.lastSequence())
          .putLong(producer.lastOffset())
          .putInt(Math.max(0, producer.lastOffsetDelta()))
          .putLong(producer.lastTimestamp())
          .putInt(producer.coordinatorEpoch())
          .putLong(producer.transactionFirstOffset());
    }
    int number = 0;
    for (ProducerState producer : producers) {
      for (int i = producer.earlierBatchCount() - 1; i >= 0; i--) {
        ProducerBatch batch = producer.batch(i);
        content
            .putInt(number)
            .putInt(batch.lastSequence())
            .putLong(batch.lastOffset())
            .putInt((int) (batch.lastOffset() - batch.firstOffset()))
            .putLong(batch.timestamp());
      }
      number++;
    }
    content.putLong(offset).flip();
    return content.putInt(CHECKSUM_AT, checksum(content));
  }

  public static void write(Disk disk, Path file, long offset, Collection<ProducerState> producers)
      throws IOException {
    AtomicFile.replace(disk, file, encode(offset, producers));
  }

  /**
   * Reads a snapshot.
   *
   * @throws CorruptFileException if it is damaged, or not the snapshot of this offset
   */
  public static List<ProducerState> read(Disk disk, Path file, long offset) throws IOException {
    return read(AtomicFile.readDerived(disk, file), file, offset);
  }

  /**
   * Reads the content of a snapshot.
   *
   * @param file for the exception
   */
  public static List<ProducerState> read(ByteBuffer content, Path file, long offset)
      throws CorruptFileException {
    if (!isSound(content)) {
      throw new CorruptFileException(file, "unknown version or checksum mismatch");
    }
    int count = content.getInt(CHECKED_FROM);
    long batchesAt = PRODUCERS_AT + (long) count * PRODUCER_BYTES;
    if (count >= 0
        && content.limit() > batchesAt
        && (content.limit() - batchesAt) % BATCH_BYTES == Long.BYTES) {
      int offsetAt = content.limit() - Long.BYTES;
      if (content.getLong(offsetAt) != offset) {
        throw new CorruptFileException(
            file, "it is the snapshot of offset " + content.getLong(offsetAt));
      }
      content.limit(offsetAt);
    }
    if (count < 0
        || content.limit() < batchesAt
        || (content.limit() - batchesAt) % BATCH_BYTES != 0) {
      throw new CorruptFileException(
          file, "its size does not match the producer count of " + count);
    }
    content.position(PRODUCERS_AT);
    List<ProducerState> producers = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      producers.add(readProducer(content));
    }
    while (content.hasRemaining()) {
      int number = content.getInt();
      if (number < 0 || number >= count) {
        throw new CorruptFileException(
            file,
            "a batch refers to producer index " + number + ", but the producer count is " + count);
      }
      producers
          .get(number)
          .restoreEarlier(content.getInt(), content.getLong(), content.getInt(), content.getLong());
    }
    return producers;
  }

  /** Whether the content of a file is complete and unchanged. */
  static boolean isSound(ByteBuffer content) {
    return content.limit() >= PRODUCERS_AT
        && content.getShort(0) == VERSION
        && content.getInt(CHECKSUM_AT) == checksum(content);
  }

  private static ProducerState readProducer(ByteBuffer content) {
    ProducerState producer = new ProducerState(content.getLong());
    short epoch = content.getShort();
    int lastSequence = content.getInt();
    long lastOffset = content.getLong();
    int offsetDelta = content.getInt();
    long timestamp = content.getLong();
    int coordinatorEpoch = content.getInt();
    long transactionFirstOffset = content.getLong();
    producer.restore(
        epoch,
        lastSequence,
        lastOffset,
        offsetDelta,
        timestamp,
        coordinatorEpoch,
        transactionFirstOffset);
    return producer;
  }

  private static int checksum(ByteBuffer content) {
    CRC32C checksum = new CRC32C();
    checksum.update(content.slice(CHECKED_FROM, content.limit() - CHECKED_FROM));
    return (int) checksum.getValue();
  }

  private ProducerSnapshotFile() {}
}
