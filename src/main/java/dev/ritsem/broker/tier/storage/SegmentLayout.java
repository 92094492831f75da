package dev.ritsem.broker.tier.storage;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.server.log.remote.storage.RemoteStorageException;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager.IndexType;

/**
 * The lengths of a segment's files in their object, and the checksums of all but the log, whose
 * batches have their own. The last {@link #BYTES} of the object are the layout itself. It is also
 * the custom metadata of the segment, so that reads need no request for it.
 *
 * @param log the length of the records, which come first
 * @param indexes those that follow, in the order of {@link #INDEXES}
 */
record SegmentLayout(int log, List<StoredIndex> indexes) {
  static final List<IndexType> INDEXES =
      List.of(
          IndexType.OFFSET,
          IndexType.TIMESTAMP,
          IndexType.TRANSACTION,
          IndexType.PRODUCER_SNAPSHOT,
          IndexType.LEADER_EPOCH);

  /** The version, the length of the log, and a length and a checksum for each index. */
  static final int BYTES = 1 + Integer.BYTES + INDEXES.size() * 2 * Integer.BYTES;

  private static final byte VERSION = 2;

  /** The length and the CRC-32C of an index. */
  record StoredIndex(int length, int checksum) {}

  SegmentLayout {
    indexes = List.copyOf(indexes);
    if (log < 0 || indexes.stream().anyMatch(index -> index.length() < 0)) {
      throw new IllegalArgumentException("negative length");
    }
  }

  StoredIndex index(IndexType type) {
    return indexes.get(INDEXES.indexOf(type));
  }

  /** Where an index begins in the object. */
  long position(IndexType type) {
    return log
        + indexes.subList(0, INDEXES.indexOf(type)).stream().mapToLong(StoredIndex::length).sum();
  }

  byte[] toBytes() {
    ByteBuffer out = ByteBuffer.allocate(BYTES).put(VERSION).putInt(log);
    indexes.forEach(index -> out.putInt(index.length()).putInt(index.checksum()));
    return out.array();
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
    int log = in.getInt();
    List<StoredIndex> indexes = new ArrayList<>();
    while (in.hasRemaining()) {
      indexes.add(new StoredIndex(in.getInt(), in.getInt()));
    }
    try {
      return new SegmentLayout(log, indexes);
    } catch (IllegalArgumentException e) {
      throw new RemoteStorageException("the layout of the segment is damaged", e);
    }
  }
}
