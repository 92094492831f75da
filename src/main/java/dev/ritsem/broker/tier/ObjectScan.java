package dev.ritsem.broker.tier;

import dev.ritsem.base.OffsetRange;
import dev.ritsem.broker.tier.ScannedObject.Piece;
import dev.ritsem.wire.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteStorageException;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager;
import org.jspecify.annotations.Nullable;

/**
 * One pass over the records of a remote segment, which verifies each batch and resumes after
 * damage. Blocks.
 */
final class ObjectScan {
  /** The limit of the checksums that searches compute in vain, in sizes of the object. */
  private static final long SEARCHED_SIZES_MAX = 4;

  private final RemoteLogSegmentMetadata segment;
  private final ObjectWindow object;
  private final List<Piece> pieces = new ArrayList<>();
  private final OffsetSet damaged = new OffsetSet();

  /** The end of the last intact batch, as a position and as an offset. */
  private int position;

  private long offset;

  /** Where the last gap between two intact batches begins. */
  private long lastGapFrom = Long.MAX_VALUE;

  /** Record values can be full of forged headers, each of which claims the rest of the object. */
  private long searchedBytes;

  private record Found(int position, int bytes, long baseOffset, long nextOffset) {
    int end() {
      return position + bytes;
    }
  }

  private ObjectScan(RemoteLogSegmentMetadata segment, ObjectWindow object) {
    this.segment = segment;
    this.object = object;
    this.offset = segment.startOffset();
  }

  /** Scans an object. Damage is a result; an exception means that the storage has failed. */
  static ScannedObject of(RemoteStorageManager storage, RemoteLogSegmentMetadata segment)
      throws IOException, RemoteStorageException {
    try (ObjectWindow object = new ObjectWindow(storage, segment)) {
      return new ObjectScan(segment, object).run();
    }
  }

  private ScannedObject run() throws IOException, RemoteStorageException {
    while (position < segment.segmentSizeInBytes()) {
      Found batch = intactAt(position);
      if (batch == null) {
        batch = afterDamage();
        addDamage(batch == null ? segment.endOffset() + 1 : batch.baseOffset());
        if (batch == null) {
          break;
        }
        offset = batch.baseOffset();
      }
      add(batch);
    }
    return new ScannedObject(List.copyOf(pieces), damaged.ranges());
  }

  /**
   * Damaged bytes had at least one offset. If none is left for them, a misdirected copy of later
   * batches has used it up, and the last gap is not one that compaction has left.
   */
  private void addDamage(long upToOffset) {
    long from = offset;
    while (offset == upToOffset && from > lastGapFrom && !pieces.isEmpty()) {
      from = pieces.removeLast().offsets().from();
    }
    damaged.add(from, upToOffset);
  }

  private void add(Found batch) {
    lastGapFrom = batch.baseOffset() > offset ? offset : lastGapFrom;
    Piece last = pieces.isEmpty() || batch.position() != position ? null : pieces.getLast();
    if (last != null && batch.end() - last.position() <= RemoteBatchCache.PART_BYTES) {
      pieces.set(
          pieces.size() - 1,
          new Piece(
              last.position(),
              batch.end() - last.position(),
              new OffsetRange(last.offsets().from(), batch.nextOffset())));
    } else {
      pieces.add(
          new Piece(batch.position(), batch.bytes(), new OffsetRange(offset, batch.nextOffset())));
    }
    position = batch.end();
    offset = batch.nextOffset();
  }

  private @Nullable Found intactAt(int at) throws IOException, RemoteStorageException {
    ByteBuffer bytes = object.at(at);
    if (!isHeader(bytes, 0, at, offset)) {
      return null;
    }
    RecordBatch header = RecordBatch.at(bytes, 0);
    Found batch = new Found(at, header.sizeInBytes(), header.baseOffset(), header.nextOffset());
    long storedCrc = header.storedCrc();
    return crcOf(batch) == storedCrc && !isShifted(batch) ? batch : null;
  }

  private boolean isHeader(ByteBuffer bytes, int index, int at, long fromOffset) {
    return BatchChecks.isHeader(segment, bytes, index, at, fromOffset);
  }

  /** Returns -1 if the object ends within the batch. */
  private long crcOf(Found batch) throws IOException, RemoteStorageException {
    CRC32C crc = new CRC32C();
    for (int at = batch.position() + RecordBatch.ATTRIBUTES_AT; at < batch.end(); ) {
      ByteBuffer bytes = object.at(at);
      int count = Math.min(bytes.remaining(), batch.end() - at);
      if (count == 0) {
        return -1;
      }
      crc.update(bytes.limit(count));
      at += count;
    }
    return crc.getValue();
  }

  /**
   * The checksum does not cover the base offset. After a gap that compaction has left, a batch ends
   * before its successor; a batch whose base offset is too high does not.
   */
  private boolean isShifted(Found batch) throws IOException, RemoteStorageException {
    if (batch.baseOffset() == offset) {
      return false;
    }
    ByteBuffer next = object.at(batch.end());
    return isHeader(next, 0, batch.end(), offset + 1)
        && RecordBatch.at(next, 0).baseOffset() < batch.nextOffset();
  }

  /** The first intact batch after the damaged one at the position; null if there is none. */
  private @Nullable Found afterDamage() throws IOException, RemoteStorageException {
    ByteBuffer header = object.at(position);
    int length =
        header.remaining() < RecordBatch.HEADER_BYTES ? 0 : header.getInt(RecordBatch.LENGTH_AT);
    long next = (long) position + RecordBatch.LOG_OVERHEAD_BYTES + length;
    Found batch = length > 0 && next < segment.segmentSizeInBytes() ? intactAt((int) next) : null;
    Found first = batch != null ? batch : search(position + 1);
    return first != null && precedesGap(first) ? search(first.end()) : first;
  }

  /** Damage that reaches into a base offset can lower it, which leaves a gap behind its batch. */
  private boolean precedesGap(Found batch) throws IOException, RemoteStorageException {
    return batch.end() == segment.segmentSizeInBytes()
        ? batch.nextOffset() <= segment.endOffset()
        : isHeader(object.at(batch.end()), 0, batch.end(), batch.nextOffset() + 1);
  }

  private @Nullable Found search(int from) throws IOException, RemoteStorageException {
    long searchedMax = SEARCHED_SIZES_MAX * segment.segmentSizeInBytes();
    for (int at = nextHeader(from);
        at >= 0 && searchedBytes <= searchedMax;
        at = nextHeader(at + 1)) {
      int claimedBytes = RecordBatch.at(object.at(at), 0).sizeInBytes();
      Found batch = intactAt(at);
      if (batch != null && !isEmbedded(batch)) {
        return batch;
      }
      searchedBytes += claimedBytes;
    }
    return null;
  }

  /** Returns -1 at the end of the object. */
  private int nextHeader(int from) throws IOException, RemoteStorageException {
    int at = from;
    for (ByteBuffer bytes = object.at(at);
        bytes.remaining() >= RecordBatch.HEADER_BYTES;
        bytes = object.at(at)) {
      for (int index = 0; index <= bytes.limit() - RecordBatch.HEADER_BYTES; index++, at++) {
        if (isHeader(bytes, index, at, offset)) {
          return at;
        }
      }
    }
    return -1;
  }

  /** The value of a record can itself be a batch. No other batch follows such a value directly. */
  private boolean isEmbedded(Found batch) throws IOException, RemoteStorageException {
    return batch.end() < segment.segmentSizeInBytes()
        && !isHeader(object.at(batch.end()), 0, batch.end(), batch.nextOffset());
  }
}
