package dev.ritsem.broker.log.producer;

import dev.ritsem.broker.log.disk.CorruptFileException;
import dev.ritsem.broker.log.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;
import java.util.zip.CRC32C;

/**
 * The state of a partition's producers before the record at the offset in the file's name. Written
 * when a segment is created, when the log is closed, and now and then while it has many producers.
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
 *           4    hash of the topic ID and partition
 *           4    leader epoch of the record before the offset, or -1
 *           8    the offset in the file's name
 * </pre>
 *
 * The last three fields keep another snapshot from passing for this one. Apache Kafka has nothing
 * after the producers. It reads this file, and Ritsem reads Kafka's.
 */
public final class ProducerSnapshotFile {
  private static final short VERSION = 1;
  private static final int CHECKSUM_AT = 2;
  private static final int CHECKED_FROM = 6;
  private static final int PRODUCERS_AT = 10;
  private static final int PRODUCER_BYTES = 46;
  private static final int BATCH_BYTES = 28;

  private static final int ORIGIN_BYTES = 16;
  private static final int PIECE_BYTES = 16 << 10;

  /**
   * The records that a snapshot describes. Offsets are used again after a truncation, but only in a
   * newer leader epoch.
   *
   * @param partition a hash of the topic ID and the partition
   * @param leaderEpoch of the last record before the snapshot; negative if it is unknown
   */
  public record Origin(int partition, int leaderEpoch) {
    private boolean admits(Origin stored) {
      return partition == stored.partition
          && (leaderEpoch < 0 || leaderEpoch == stored.leaderEpoch);
    }
  }

  public static ByteBuffer encode(long offset, Origin origin, Collection<ProducerState> producers) {
    int batches = producers.stream().mapToInt(ProducerState::earlierBatchCount).sum();
    ByteBuffer content =
        ByteBuffer.allocate(
            PRODUCERS_AT
                + producers.size() * PRODUCER_BYTES
                + batches * BATCH_BYTES
                + ORIGIN_BYTES);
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
    content.putInt(origin.partition()).putInt(origin.leaderEpoch()).putLong(offset).flip();
    return content.putInt(CHECKSUM_AT, checksum(content));
  }

  /**
   * Reads the content of a snapshot, whichever log it comes from.
   *
   * @param file for the exception
   * @throws CorruptFileException if it is damaged, or not the snapshot of this offset
   */
  public static List<ProducerState> read(ByteBuffer content, Path file, long offset)
      throws CorruptFileException {
    Extent extent = check(content, file, offset);
    content.position(PRODUCERS_AT);
    Pieces<CorruptFileException> whole = bytes -> content;
    return decode(extent, file, whole);
  }

  /** Reads a snapshot piece by piece, and refuses that of other records. Blocks. */
  public static List<ProducerState> read(
      DiskFile open, Path file, long offset, Origin expected, Room room) throws IOException {
    Extent extent = check(open, file, offset, expected);
    room.awaitFor(extent.producers());
    return decode(extent, file, new FilePieces(open, file, PRODUCERS_AT));
  }

  /**
   * Checks the content of a snapshot without decoding it.
   *
   * @return the number of producers
   */
  public static int verify(ByteBuffer content, Path file, long offset) throws CorruptFileException {
    Extent extent = check(content, file, offset);
    ByteBuffer batches = content.duplicate().position((int) extent.batchesAt());
    Pieces<CorruptFileException> whole = bytes -> batches;
    checkBatches(extent, file, whole);
    return extent.producers();
  }

  /** Checks a snapshot piece by piece, without decoding it. Blocks. */
  public static void verify(DiskFile open, Path file, long offset, Origin expected)
      throws IOException {
    Extent extent = check(open, file, offset, expected);
    checkBatches(extent, file, new FilePieces(open, file, extent.batchesAt()));
  }

  /** The memory for the producers of a snapshot. */
  public interface Room {
    void awaitFor(int producers) throws IOException;
  }

  /** How many entries of each kind a snapshot has. */
  private record Extent(int producers, long batches) {
    long batchesAt() {
      return PRODUCERS_AT + ((long) producers * PRODUCER_BYTES);
    }
  }

  /** The entries of a snapshot, in order. */
  private interface Pieces<E extends IOException> {
    /** A buffer that has at least so many of the next bytes. */
    ByteBuffer next(int bytes) throws E;
  }

  private static final class FilePieces implements Pieces<IOException> {
    private final DiskFile open;
    private final Path file;
    private final ByteBuffer piece = ByteBuffer.allocate(PIECE_BYTES).limit(0);
    private long position;

    FilePieces(DiskFile open, Path file, long position) {
      this.position = position;
      this.open = open;
      this.file = file;
    }

    @Override
    public ByteBuffer next(int bytes) throws IOException {
      if (piece.remaining() < bytes) {
        position += open.read(piece.compact(), position);
        if (piece.flip().remaining() < bytes) {
          throw new CorruptFileException(file, "it was cut while it was read");
        }
      }
      return piece;
    }
  }

  private static <E extends IOException> List<ProducerState> decode(
      Extent extent, Path file, Pieces<E> pieces) throws E, CorruptFileException {
    int count = extent.producers();
    List<ProducerState> producers = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      producers.add(readProducer(pieces.next(PRODUCER_BYTES)));
    }
    for (long i = 0; i < extent.batches(); i++) {
      ByteBuffer batch = pieces.next(BATCH_BYTES);
      producers
          .get(readNumber(batch, count, file))
          .restoreEarlier(batch.getInt(), batch.getLong(), batch.getInt(), batch.getLong());
    }
    return producers;
  }

  private static <E extends IOException> void checkBatches(
      Extent extent, Path file, Pieces<E> batches) throws E, CorruptFileException {
    for (long i = 0; i < extent.batches(); i++) {
      ByteBuffer batch = batches.next(BATCH_BYTES);
      int next = batch.position() + BATCH_BYTES;
      var _ = readNumber(batch, extent.producers(), file);
      batch.position(next);
    }
  }

  /** Reads to which of the producers a batch belongs. */
  private static int readNumber(ByteBuffer batch, int count, Path file)
      throws CorruptFileException {
    int number = batch.getInt();
    if (number < 0 || number >= count) {
      throw new CorruptFileException(
          file,
          "a batch refers to producer index " + number + ", but the producer count is " + count);
    }
    return number;
  }

  private static Extent check(ByteBuffer content, Path file, long offset)
      throws CorruptFileException {
    if (!isSound(content)) {
      throw new CorruptFileException(file, "unknown version or checksum mismatch");
    }
    int size = content.limit();
    ByteBuffer end = content.slice(Math.max(0, size - ORIGIN_BYTES), Math.min(size, ORIGIN_BYTES));
    return extent(content.getInt(CHECKED_FROM), size, end, file, offset, stored -> true);
  }

  private static Extent check(DiskFile open, Path file, long offset, Origin expected)
      throws IOException {
    long size = open.size();
    ByteBuffer start = ByteBuffer.allocate(PRODUCERS_AT);
    if (open.read(start, 0) < PRODUCERS_AT
        || start.getShort(0) != VERSION
        || start.getInt(CHECKSUM_AT) != checksum(open)) {
      throw new CorruptFileException(file, "unknown version or checksum mismatch");
    }
    ByteBuffer end = ByteBuffer.allocate(ORIGIN_BYTES);
    open.read(end, Math.max(0, size - ORIGIN_BYTES));
    return extent(start.getInt(CHECKED_FROM), size, end, file, offset, expected::admits);
  }

  /**
   * Checks the size and the origin of a snapshot.
   *
   * @param end its last bytes
   */
  private static Extent extent(
      int count, long size, ByteBuffer end, Path file, long offset, Predicate<Origin> isExpected)
      throws CorruptFileException {
    long rest = size - PRODUCERS_AT - (long) count * PRODUCER_BYTES;
    boolean hasOrigin = rest % BATCH_BYTES == ORIGIN_BYTES;
    if (count < 0 || rest < 0 || (!hasOrigin && rest % BATCH_BYTES != 0)) {
      throw new CorruptFileException(
          file, "its size does not match the producer count of " + count);
    }
    Extent extent = new Extent(count, rest / BATCH_BYTES);
    if (!hasOrigin) {
      return extent;
    }
    long storedOffset = end.getLong(ORIGIN_BYTES - Long.BYTES);
    if (storedOffset != offset) {
      throw new CorruptFileException(file, "it is the snapshot of offset " + storedOffset);
    }
    if (!isExpected.test(new Origin(end.getInt(0), end.getInt(Integer.BYTES)))) {
      throw new CorruptFileException(file, "it describes truncated records, or another partition");
    }
    return extent;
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

  private static int checksum(DiskFile open) throws IOException {
    CRC32C checksum = new CRC32C();
    ByteBuffer piece = ByteBuffer.allocate(PIECE_BYTES);
    for (long at = CHECKED_FROM; open.read(piece.clear(), at) > 0; at += piece.limit()) {
      checksum.update(piece.flip());
    }
    return (int) checksum.getValue();
  }

  private ProducerSnapshotFile() {}
}
