package dev.ritsem.client.internal.producer;

import dev.ritsem.base.ProducerIdAndEpoch;
import dev.ritsem.wire.record.BatchBuilder;
import dev.ritsem.wire.record.Compression;
import dev.ritsem.wire.record.CompressionLevels;
import dev.ritsem.wire.record.LogRecord;
import dev.ritsem.wire.record.RecordBatch;
import dev.ritsem.wire.record.RecordHeader;
import dev.ritsem.wire.record.RecordIterator;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;
import org.jspecify.annotations.Nullable;

/**
 * A batch of records of one partition. The caller keeps the batch and the index of each record, and
 * gets the record's offset here once the batch {@link #isAcknowledged}.
 */
public final class PendingProducerBatch {
  /** The buffer doubles from here on, so a large batch.size costs only what is filled. */
  private static final int INITIAL_BYTES_MAX = 16_384;

  /** The state of a batch. ACKNOWLEDGED and REJECTED are final. */
  enum State {
    /** Takes records. */
    OPEN,
    /** Complete, and not sent yet. */
    CLOSED,
    /** Sent, without a response. */
    IN_FLIGHT,
    /** To be sent again. */
    RETRY,
    /** Replaced by two halves, because it was too large. */
    SPLIT,
    /** Stored, as {@code acks} demands. */
    ACKNOWLEDGED,
    /** Never stored; the producer continues without it. */
    REJECTED
  }

  private static final long NO_OFFSET = -1L;

  /** Avoids that the buffer grows for the last bytes of a record or codec. */
  private static final int SLACK_BYTES = 512;

  private final TopicPartition partition;
  private final long createdMs;
  private final Compression compression;
  private final double expectedRatio;
  private final boolean transactional;
  private double compressionRatio;
  private @Nullable BatchBuilder builder;
  private @Nullable ByteBuffer bytes;
  private int recordCount;
  private long bufferedBytes;
  private long lastTimestampMs = RecordBatch.NO_TIMESTAMP;

  private State state = State.OPEN;
  private int attempts;
  private @Nullable ApiException lastError;
  private ProducerIdAndEpoch producer = ProducerIdAndEpoch.NONE;
  private int baseSequence = RecordBatch.NO_SEQUENCE;

  /** Whether an earlier batch of the partition was unacknowledged when this one was last sent. */
  private boolean sentBehindAnother;

  private long baseOffset = NO_OFFSET;
  private long logAppendTimeMs = RecordBatch.NO_TIMESTAMP;
  private List<PendingProducerBatch> halves = List.of();

  /** Shared by all parts of a batch; null unless it was split. */
  private @Nullable KeptRejections rejections;

  /**
   * An empty batch.
   *
   * @param expectedRatio expected compression ratio
   * @param transactional whether it is part of a transaction
   */
  PendingProducerBatch(
      TopicPartition partition,
      Compression compression,
      int expectedBytes,
      double expectedRatio,
      boolean transactional,
      long createdMs) {
    this.partition = partition;
    this.compression = compression;
    this.expectedRatio = expectedRatio;
    this.compressionRatio = expectedRatio;
    this.transactional = transactional;
    this.createdMs = createdMs;
    int initialBytes =
        Math.max(Math.min(expectedBytes, INITIAL_BYTES_MAX), RecordBatch.HEADER_BYTES)
            + SLACK_BYTES;
    this.builder =
        new BatchBuilder(compression, CompressionLevels.DEFAULTS, initialBytes)
            .transactional(transactional);
  }

  public TopicPartition partition() {
    return partition;
  }

  public int recordCount() {
    return recordCount;
  }

  /** The timestamp of the record that was added last. */
  public long lastTimestampMs() {
    return lastTimestampMs;
  }

  /** Whether all its records are acknowledged. */
  public boolean isAcknowledged() {
    return state == State.ACKNOWLEDGED
        || (state == State.SPLIT && halves.stream().allMatch(PendingProducerBatch::isAcknowledged));
  }

  /**
   * The offset of a record, or -1 if unknown.
   *
   * @param index of the record in this batch, from 0
   */
  public long offset(int index) {
    if (state == State.SPLIT) {
      int firstHalf = halves.get(0).recordCount;
      return index < firstHalf
          ? halves.get(0).offset(index)
          : halves.get(1).offset(index - firstHalf);
    }
    return baseOffset == NO_OFFSET ? NO_OFFSET : baseOffset + index;
  }

  /**
   * The batch that contains a record: another one if this one was split.
   *
   * @param index of the record in this batch, from 0
   */
  public PendingProducerBatch holding(int index) {
    if (state != State.SPLIT) {
      return this;
    }
    int firstHalf = halves.get(0).recordCount;
    return index < firstHalf
        ? halves.get(0).holding(index)
        : halves.get(1).holding(index - firstHalf);
  }

  /** The reason of a rejection; null if the batch was not rejected. */
  public @Nullable ApiException rejection() {
    return state == State.REJECTED ? lastError : null;
  }

  /** The records; only until they are acknowledged. */
  public List<LogRecord> records() {
    ByteBuffer batch = bytes();
    return RecordIterator.toList(RecordBatch.at(batch, batch.position()));
  }

  /** The timestamp that the broker gave the records; -1 if they keep their own. */
  public long logAppendTimeMs() {
    return state == State.SPLIT ? halves.get(0).logAppendTimeMs() : logAppendTimeMs;
  }

  State state() {
    return state;
  }

  long createdMs() {
    return createdMs;
  }

  int attempts() {
    return attempts;
  }

  @Nullable ApiException lastError() {
    return lastError;
  }

  long bufferedBytes() {
    return bufferedBytes;
  }

  int baseSequence() {
    return baseSequence;
  }

  boolean sentBehindAnother() {
    return sentBehindAnother;
  }

  /** Whether another record of this size would keep the batch within the size. */
  boolean hasRoom(long recordBytes, int batchSizeBytes) {
    return builder != null
        && state == State.OPEN
        && (recordCount == 0 || expectedBytes(builder) + recordBytes <= batchSizeBytes);
  }

  boolean isFull(int batchSizeBytes) {
    return builder == null || state != State.OPEN || expectedBytes(builder) >= batchSizeBytes;
  }

  private long expectedBytes(BatchBuilder open) {
    return compression == Compression.NONE
        ? open.sizeInBytesSoFar()
        : Math.max(
            open.sizeInBytesSoFar(), (long) (open.uncompressedSizeInBytes() * expectedRatio));
  }

  double compressionRatio() {
    return compressionRatio;
  }

  /** Adds a record and gives its index. */
  int append(
      long timestampMs,
      @Nullable ByteBuffer key,
      @Nullable ByteBuffer value,
      List<RecordHeader> headers,
      long recordBytes) {
    if (builder == null) {
      throw new IllegalStateException("batch of " + partition + " is closed");
    }
    builder.append(timestampMs, key, value, headers);
    lastTimestampMs = timestampMs;
    bufferedBytes += recordBytes;
    return recordCount++;
  }

  /** Closes the batch for further records. */
  void close() {
    if (builder != null && state == State.OPEN) {
      builder.close();
      state = State.CLOSED;
    }
  }

  /** Sets the producer id, epoch and sequence, at the first time or again. */
  void assignSequence(ProducerIdAndEpoch producer, int baseSequence) {
    this.producer = producer;
    this.baseSequence = baseSequence;
    if (builder != null) {
      seal(builder.producer(producer.producerId(), producer.producerEpoch(), baseSequence));
      return;
    }
    ByteBuffer batch = bytes();
    RecordBatch view = RecordBatch.at(batch, batch.position());
    view.setProducer(producer.producerId(), producer.producerEpoch(), baseSequence);
    view.writeCrc();
  }

  private ByteBuffer seal(BatchBuilder closed) {
    close();
    ByteBuffer built = closed.build();
    compressionRatio = (double) built.remaining() / closed.uncompressedSizeInBytes();
    bytes = built;
    builder = null;
    return built;
  }

  /** A copy of the bytes to send, because a broker in this JVM may change them. */
  ByteBuffer bytes() {
    if (bytes != null) {
      return bytes;
    }
    if (builder == null) {
      throw new IllegalStateException("batch of " + partition + " was already sent");
    }
    return seal(builder);
  }

  int sizeInBytes() {
    return bytes().remaining();
  }

  void onSent(boolean behindAnother) {
    state = State.IN_FLIGHT;
    sentBehindAnother = behindAnother;
    attempts++;
  }

  void onRetry(ApiException error) {
    state = State.RETRY;
    lastError = error;
  }

  void onAcknowledged(long baseOffset, long logAppendTimeMs) {
    this.state = State.ACKNOWLEDGED;
    this.baseOffset = baseOffset;
    this.logAppendTimeMs = logAppendTimeMs;
    this.lastError = null;
    this.bytes = null;
  }

  void onRejected(ApiException cause) {
    this.state = State.REJECTED;
    this.lastError = rejections == null ? cause : rejections.keep(cause);
    this.bytes = null;
  }

  /** Splits the batch into two with the same records and sequences. */
  List<PendingProducerBatch> split() {
    List<LogRecord> records = records();
    int middle = records.size() / 2;
    if (rejections == null) {
      rejections = new KeptRejections(recordCount);
    }
    halves =
        List.of(
            part(records.subList(0, middle), 0),
            part(records.subList(middle, records.size()), middle));
    state = State.SPLIT;
    lastError = null;
    bytes = null;
    return halves;
  }

  private PendingProducerBatch part(List<LogRecord> records, int firstIndex) {
    PendingProducerBatch part =
        new PendingProducerBatch(
            partition, compression, bufferedShare(records.size()), 1.0, transactional, createdMs);
    // The second half gets the remainder.
    part.bufferedBytes =
        firstIndex == 0 ? bufferedShare(records.size()) : bufferedBytes - bufferedShare(firstIndex);
    for (LogRecord record : new ArrayList<>(records)) {
      part.append(record.timestamp(), record.key(), record.value(), record.headers(), 0);
    }
    part.close();
    if (producer.isPresent()) {
      part.assignSequence(producer, RecordBatch.incrementSequence(baseSequence, firstIndex));
    }
    part.attempts = attempts;
    part.rejections = rejections;
    part.state = State.RETRY;
    return part;
  }

  private int bufferedShare(int records) {
    return Math.toIntExact(bufferedBytes * records / recordCount);
  }
}
