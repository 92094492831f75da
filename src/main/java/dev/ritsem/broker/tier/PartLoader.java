package dev.ritsem.broker.tier;

import dev.ritsem.base.OffsetRange;
import dev.ritsem.broker.tier.RemoteBatches.Aborted;
import dev.ritsem.broker.tier.RemoteIndexes.DamagedIndexException;
import dev.ritsem.broker.tier.ScannedObject.Piece;
import dev.ritsem.broker.tier.TierMetrics.Event;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteResourceNotFoundException;
import org.apache.kafka.server.log.remote.storage.RemoteStorageException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The download of verified parts of one remote segment into the cache. A part is found by the
 * offset index. If that leads to damage, or to a gap that compaction may have left, the whole
 * object is scanned once, and the scan locates the parts. Blocks.
 */
final class PartLoader {
  private static final Logger logger = LoggerFactory.getLogger(PartLoader.class);

  private final Services node;
  private final Supplier<RemoteSegments> segments;
  private final RemoteLogSegmentMetadata segment;
  private final @Nullable RemoteBatches keep;

  /** What all downloads of a node share. */
  record Services(
      SegmentStreams streams,
      StorageCalls calls,
      RemoteIndexes indexes,
      AbortedSearches aborted,
      ObjectScans scans,
      RemoteBatchCache cache,
      TierMetrics metrics) {}

  /**
   * @param segments of the log, because transactions can be aborted in later ones
   * @param keep for a prefetch, the part that its consumer is about to read
   */
  PartLoader(
      Services node,
      Supplier<RemoteSegments> segments,
      RemoteLogSegmentMetadata segment,
      @Nullable RemoteBatches keep) {
    this.node = node;
    this.segments = segments;
    this.segment = segment;
    this.keep = keep;
  }

  /** Loads the part with an offset. */
  void load(long offset) throws IOException, RemoteStorageException {
    add(partWith(offset));
  }

  /** Loads the part with an offset, unless that needs a scan. */
  void prefetch(long offset) throws IOException, RemoteStorageException {
    add(byIndex(offset));
  }

  /**
   * Loads the part at a position, unless that needs a scan.
   *
   * @param goesOn whether the next part will be read soon
   */
  void prefetchAt(int position, boolean goesOn) throws IOException, RemoteStorageException {
    add(consecutiveAt(position, goesOn));
  }

  private void add(@Nullable RemoteBatches part) {
    if (part != null) {
      node.cache().add(id(), part);
    }
  }

  private RemoteBatches partWith(long offset) throws IOException, RemoteStorageException {
    ScannedObject scanned = node.scans().recent(segment);
    Piece piece = scanned == null ? null : scanned.pieceWith(offset).orElse(null);
    // Damaged offsets are tried again, because the object may have been restored.
    RemoteBatches part = piece == null ? byIndex(offset) : read(piece);
    if (part != null) {
      return part;
    }
    if (scanned == null || piece != null) {
      node.indexes().forget(segment);
      scanned = node.scans().scanForReaders(segment);
    }
    return byScan(scanned, offset);
  }

  private RemoteBatches byScan(ScannedObject scanned, long offset)
      throws IOException, RemoteStorageException {
    Optional<Piece> piece = scanned.pieceWith(offset);
    if (piece.isPresent()) {
      RemoteBatches part = read(piece.get());
      if (part == null) {
        throw new IOException(
            "the remote segment %s differs from one read to the next"
                .formatted(segment.remoteLogSegmentId()));
      }
      return part;
    }
    Optional<OffsetRange> damage = scanned.damageAt(offset);
    if (damage.isPresent()) {
      throw new IOException(
          "offsets %s of the remote segment %s are damaged or missing"
              .formatted(damage.get(), segment.remoteLogSegmentId()));
    }
    // Compaction has removed the last records of the segment.
    long nextOffset = segment.endOffset() + 1;
    RemoteSegments known = segments.get();
    RemoteLogSegmentMetadata next = known.find(nextOffset).orElse(null);
    if (next == null || known.abandonedFrom(next) <= next.endOffset()) {
      throw new EOFException(
          "the remote segment %s ends before offset %s"
              .formatted(segment.remoteLogSegmentId(), offset));
    }
    return new PartLoader(node, segments, next, keep).partWith(nextOffset).startingAt(offset);
  }

  /** Returns null if the index does not lead to the offset through intact batches. */
  private @Nullable RemoteBatches byIndex(long offset) throws IOException, RemoteStorageException {
    int position = positionOf(offset);
    while (position >= 0 && position < segment.segmentSizeInBytes()) {
      RemoteBatches part = consecutiveAt(position, /* goesOn= */ false);
      if (part == null || part.covers(offset)) {
        return part;
      }
      position = part.endOffset() <= offset ? part.endPosition() : -1;
      add(part);
    }
    return null;
  }

  /** Returns -1 if the index is damaged or missing. */
  private int positionOf(long offset) throws IOException, RemoteStorageException {
    int known = offset == segment.startOffset() ? 0 : node.cache().positionAfter(id(), offset);
    try {
      return known >= 0 ? known : node.indexes().positionOf(segment, offset);
    } catch (DamagedIndexException e) {
      return -1;
    }
  }

  /**
   * Where the part ends that begins at a position; -1 if that is known only when it is there. Does
   * not block.
   */
  int endOfPart(int position) {
    return segment.segmentSizeInBytes() - position <= RemoteBatchCache.PART_BYTES
        ? segment.segmentSizeInBytes()
        : node.indexes()
            .lastBatchUpTo(
                segment,
                position,
                position + RemoteBatchCache.PART_BYTES - BatchChecks.SUCCESSOR_BYTES);
  }

  /** The intact batches with consecutive offsets at a position; null if there are none. */
  private @Nullable RemoteBatches consecutiveAt(int position, boolean goesOn)
      throws IOException, RemoteStorageException {
    int end = endOfPart(position);
    int size =
        end < 0
            ? RemoteBatchCache.PART_BYTES
            : Math.min(
                segment.segmentSizeInBytes() - position,
                end - position + BatchChecks.SUCCESSOR_BYTES);
    ByteBuffer memory = download(position, size, goesOn);
    if (memory == null) {
      return null;
    }
    int needed = BatchChecks.bytesForFirstBatch(segment, memory, position);
    if (needed > size && node.cache().canHold(needed)) {
      node.cache().free(memory);
      memory = download(position, needed, goesOn);
    }
    return memory == null
        ? null
        : part(memory, position, BatchChecks.consecutiveBytes(segment, memory, position));
  }

  /** Returns null if the object has changed since the scan. */
  private @Nullable RemoteBatches read(Piece piece) throws IOException, RemoteStorageException {
    ByteBuffer memory = download(piece.position(), piece.bytes(), /* goesOn= */ false);
    RemoteBatches part =
        memory == null
            ? null
            : part(
                memory,
                piece.position(),
                BatchChecks.matches(segment, memory, piece) ? piece.bytes() : 0);
    return part == null ? null : part.startingAt(piece.offsets().from());
  }

  /** Returns null if the object is missing or too short, or if there is no room for a prefetch. */
  private @Nullable ByteBuffer download(int position, int size, boolean goesOn)
      throws IOException, RemoteStorageException {
    boolean hasRoom = node.cache().beginDownload(size);
    try {
      return transfer(position, size, goesOn);
    } finally {
      if (hasRoom) {
        node.cache().endDownload(size);
      }
    }
  }

  private @Nullable ByteBuffer transfer(int position, int size, boolean goesOn)
      throws IOException, RemoteStorageException {
    ByteBuffer memory = node.cache().allocate(segment.topicIdPartition().topic(), size, keep);
    if (memory == null) {
      if (keep != null) {
        return null;
      }
      throw new CacheFullException();
    }
    boolean filled = false;
    try {
      filled =
          node.calls()
              .run(
                  size,
                  () -> {
                    node.streams().read(segment, position, memory.limit(size), goesOn);
                    return true;
                  });
      node.metrics().count(segment.topicIdPartition().topic(), Event.FETCH_BYTES, size);
      return memory;
    } catch (EOFException | RemoteResourceNotFoundException e) {
      return null;
    } finally {
      if (!filled) {
        node.cache().free(memory);
      }
    }
  }

  /** The part with the intact bytes of a download; without any, null, and the memory is freed. */
  private @Nullable RemoteBatches part(ByteBuffer memory, int position, int intactBytes) {
    if (intactBytes == 0) {
      node.cache().free(memory);
      return null;
    }
    RemoteBatches part = RemoteBatches.of(memory.limit(intactBytes), position);
    if (part.hasTransactions()) {
      part.aborted(Aborted.UNKNOWN);
      try {
        findAborted(part);
      } catch (IOException | RemoteStorageException | RuntimeException e) {
        // Only read_committed consumers need them; their next fetch tries again and reports the
        // failure.
        logger.debug("{}: cannot load the aborted transactions", segment.remoteLogSegmentId(), e);
      }
    }
    return part;
  }

  /** See {@link AbortedSearches#step}. */
  void findAborted(RemoteBatches part) throws IOException, RemoteStorageException {
    node.aborted().step(segments.get(), id(), part);
  }

  private Uuid id() {
    return segment.remoteLogSegmentId().id();
  }
}
