package dev.ritsem.tier.storage;

import java.nio.ByteBuffer;
import org.apache.kafka.server.log.remote.storage.RemoteStorageException;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager.IndexType;

/**
 * The lengths of a segment's files in their object, where they follow each other in this order. The
 * last {@link #BYTES} of the object are the layout itself. It is also the custom metadata of the
 * segment, so that reads need no request for it.
 */
record SegmentLayout(
    int log,
    int offsetIndex,
    int timeIndex,
    int transactionIndex,
    int producerSnapshot,
    int leaderEpochs) {
  /** The version, and six lengths. */
  static final int BYTES = 1 + 6 * Integer.BYTES;

  private static final byte VERSION = 1;

  SegmentLayout {
    if ((log | offsetIndex | timeIndex | transactionIndex | producerSnapshot | leaderEpochs) < 0) {
      throw new IllegalArgumentException("negative length");
    }
  }

  /** Where a file is in the object. */
  record Part(long position, int length) {}

  Part part(IndexType index) {
    long timeIndexAt = (long) log + offsetIndex;
    long transactionIndexAt = timeIndexAt + timeIndex;
    long producerSnapshotAt = transactionIndexAt + transactionIndex;
    return switch (index) {
      case OFFSET -> new Part(log, offsetIndex);
      case TIMESTAMP -> new Part(timeIndexAt, timeIndex);
      case TRANSACTION -> new Part(transactionIndexAt, transactionIndex);
      case PRODUCER_SNAPSHOT -> new Part(producerSnapshotAt, producerSnapshot);
      case LEADER_EPOCH -> new Part(producerSnapshotAt + producerSnapshot, leaderEpochs);
    };
  }

  byte[] toBytes() {
    return ByteBuffer.allocate(BYTES)
        .put(VERSION)
        .putInt(log)
        .putInt(offsetIndex)
        .putInt(timeIndex)
        .putInt(transactionIndex)
        .putInt(producerSnapshot)
        .putInt(leaderEpochs)
        .array();
  }

  /**
   * Reads a layout.
   *
   * @throws RemoteStorageException if another version or another program has written the bytes
   */
  static SegmentLayout read(byte[] bytes) throws RemoteStorageException {
    ByteBuffer in = ByteBuffer.wrap(bytes);
    if (bytes.length != BYTES || in.get() != VERSION) {
      throw new RemoteStorageException(
          "the segment has an unknown format: it was stored by a newer version, or by a"
              + " plugin (remote.log.storage.manager.class.name)");
    }
    try {
      return new SegmentLayout(
          in.getInt(), in.getInt(), in.getInt(), in.getInt(), in.getInt(), in.getInt());
    } catch (IllegalArgumentException e) {
      throw new RemoteStorageException("the layout of the segment is damaged", e);
    }
  }
}
