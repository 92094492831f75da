package dev.ritsem.broker.tier;

import static dev.ritsem.broker.tier.ThinnedIndex.OFFSET_ENTRY_BYTES;
import static dev.ritsem.broker.tier.ThinnedIndex.TIME_ENTRY_BYTES;

import dev.ritsem.base.limit.OperationLimit;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.log.disk.CorruptFileException;
import dev.ritsem.broker.log.index.AbortedTransaction;
import dev.ritsem.broker.log.index.TransactionIndex;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.AbstractList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteResourceNotFoundException;
import org.apache.kafka.server.log.remote.storage.RemoteStorageException;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager.IndexType;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The indexes of remote segments, in Kafka's formats; the newest ones stay in memory. Thread-safe;
 * blocks.
 */
final class RemoteIndexes {
  private static final Logger logger = LoggerFactory.getLogger(RemoteIndexes.class);

  private static final int TRANSACTION_ENTRY_BYTES = 34;

  /** Two million aborted transactions; half a million on a small heap. */
  private static final int BYTES_MAX =
      (int) Math.min(64 << 20, Math.max(16 << 20, OperationLimit.REMOTE_INDEX.bytes()));

  /** Each thread of tiered storage may hold as much. */
  private static final int USUAL_BYTES_MAX = 256 << 10;

  /** What an index takes in the cache besides its entries. */
  private static final int CACHED_BYTES = 250;

  private final RemoteStorageManager storage;
  private final StorageCalls calls;
  private final Clock clock;
  private final LongSupplier bytesMax;
  private final Map<Key, Cached> cached = new LinkedHashMap<>(16, 0.75f, true);
  private final ReentrantLock large = new ReentrantLock();
  private long bytes;

  /** An index that is damaged or missing, although the storage responds. */
  static final class DamagedIndexException extends IOException {
    private static final long serialVersionUID = 1L;

    DamagedIndexException(
        RemoteLogSegmentMetadata segment, IndexType type, @Nullable Exception cause) {
      super(
          "the %s index of the remote segment %s is damaged or missing"
              .formatted(type, segment.remoteLogSegmentId()),
          cause);
    }
  }

  private record Key(Uuid segment, IndexType type) {}

  private record Cached(ByteBuffer index, long usedNanos) {
    long bytes() {
      return CACHED_BYTES + (long) index.limit();
    }
  }

  private interface IndexReader<T> {
    T read(InputStream index) throws IOException;
  }

  /**
   * @param bytesMax of the indexes that stay in memory, at the moment
   */
  RemoteIndexes(
      RemoteStorageManager storage, StorageCalls calls, Clock clock, LongSupplier bytesMax) {
    this.storage = storage;
    this.calls = calls;
    this.clock = clock;
    this.bytesMax = bytesMax;
  }

  /** A position at or before the batch with an offset. */
  int positionOf(RemoteLogSegmentMetadata segment, long offset)
      throws IOException, RemoteStorageException {
    ByteBuffer index = index(segment, IndexType.OFFSET);
    int low = 0;
    int high = index.remaining() / OFFSET_ENTRY_BYTES;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (segment.startOffset() + index.getInt(middle * OFFSET_ENTRY_BYTES) <= offset) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low == 0 ? 0 : index.getInt((low - 1) * OFFSET_ENTRY_BYTES + Integer.BYTES);
  }

  /** Has {@link #lastBatchUpTo} know the segment, if the storage can read its index. */
  void readAhead(RemoteLogSegmentMetadata segment) {
    try {
      var _ = index(segment, IndexType.OFFSET);
    } catch (IOException | RemoteStorageException e) {
      logger.debug(
          "{}: cannot read the offset index; reading the segment sequentially",
          segment.remoteLogSegmentId(),
          e);
    }
  }

  /**
   * Where the last batch begins that the index has between two positions; -1 if it has none, or is
   * not in memory. Does not block.
   */
  int lastBatchUpTo(RemoteLogSegmentMetadata segment, int after, int upTo) {
    Cached known;
    synchronized (cached) {
      known = cached.get(new Key(segment.remoteLogSegmentId().id(), IndexType.OFFSET));
    }
    if (known == null) {
      return -1;
    }
    int low = 0;
    int high = known.index().remaining() / OFFSET_ENTRY_BYTES;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (known.index().getInt(middle * OFFSET_ENTRY_BYTES + Integer.BYTES) <= upTo) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    int last = low == 0 ? 0 : known.index().getInt((low - 1) * OFFSET_ENTRY_BYTES + Integer.BYTES);
    return last > after ? last : -1;
  }

  /** An offset before which no record is as new as the timestamp. */
  long offsetBefore(RemoteLogSegmentMetadata segment, long timestampMs)
      throws IOException, RemoteStorageException {
    long offset = segment.startOffset();
    ByteBuffer index;
    try {
      index = index(segment, IndexType.TIMESTAMP);
    } catch (DamagedIndexException e) {
      logger.debug("{}; searching the whole segment", e.getMessage());
      return offset;
    }
    for (int at = 0; at + TIME_ENTRY_BYTES <= index.limit(); at += TIME_ENTRY_BYTES) {
      if (index.getLong(at) >= timestampMs) {
        break;
      }
      offset = segment.startOffset() + index.getInt(at + Long.BYTES);
    }
    return offset;
  }

  /**
   * The transactions whose abort marker is in a segment.
   *
   * @param segments of the log, from which a damaged index is rebuilt
   */
  List<AbortedTransaction> abortedTransactions(
      RemoteSegments segments, RemoteLogSegmentMetadata segment)
      throws IOException, RemoteStorageException {
    if (segment.isTxnIdxEmpty()) {
      return List.of();
    }
    try {
      return transactions(index(segment, IndexType.TRANSACTION));
    } catch (DamagedIndexException e) {
      List<AbortedTransaction> rebuilt = replayOf(segments).abortedIn(segment);
      logger.warn(
          "{}: {}; rebuilt it from the records",
          segment.topicIdPartition().topicPartition(),
          e.getMessage());
      keep(
          new Key(segment.remoteLogSegmentId().id(), IndexType.TRANSACTION),
          TransactionIndex.encode(rebuilt));
      return rebuilt;
    }
  }

  RemoteReplay replayOf(RemoteSegments segments) {
    return new RemoteReplay(storage, calls, this, segments);
  }

  /** Downloads the transaction index of a segment again, if it has one, and checks it. */
  boolean hasIntactTransactionIndex(RemoteLogSegmentMetadata segment)
      throws IOException, RemoteStorageException {
    forget(segment);
    try {
      return segment.isTxnIdxEmpty()
          || hasSoundTransactions(segment, download(segment, IndexType.TRANSACTION));
    } catch (DamagedIndexException e) {
      return false;
    }
  }

  /** A view that decodes each entry when it is asked for. */
  private static List<AbortedTransaction> transactions(ByteBuffer index) {
    return new AbstractList<>() {
      @Override
      public AbortedTransaction get(int number) {
        int at = number * TRANSACTION_ENTRY_BYTES;
        return new AbortedTransaction(
            index.getLong(at + 2),
            index.getLong(at + 10),
            index.getLong(at + 18),
            index.getLong(at + 26));
      }

      @Override
      public int size() {
        return index.limit() / TRANSACTION_ENTRY_BYTES;
      }
    };
  }

  private ByteBuffer index(RemoteLogSegmentMetadata segment, IndexType type)
      throws IOException, RemoteStorageException {
    Key key = new Key(segment.remoteLogSegmentId().id(), type);
    synchronized (cached) {
      Cached known = cached.get(key);
      if (known != null) {
        cached.put(key, new Cached(known.index(), clock.nanoTime()));
        return known.index();
      }
    }
    ByteBuffer read =
        fetch(segment, type, index -> Optional.ofNullable(forSearches(segment, type, index)))
            .orElseThrow(() -> new DamagedIndexException(segment, type, null));
    keep(key, read);
    return read;
  }

  /** Reads an index from the storage, whose backend may verify its checksum. */
  ByteBuffer download(RemoteLogSegmentMetadata segment, IndexType type)
      throws IOException, RemoteStorageException {
    return fetch(segment, type, index -> readWhole(segment, type, index));
  }

  /** The CRC-32C of an index, which is not held in memory for that. */
  long checksum(RemoteLogSegmentMetadata segment, IndexType type)
      throws IOException, RemoteStorageException {
    return fetch(segment, type, RemoteIndexes::checksum);
  }

  private static long checksum(InputStream index) throws IOException {
    CRC32C checksum = new CRC32C();
    new CheckedInputStream(index, checksum).transferTo(OutputStream.nullOutputStream());
    return checksum.getValue();
  }

  private void keep(Key key, ByteBuffer index) {
    Cached added = new Cached(index, clock.nanoTime());
    synchronized (cached) {
      if (cached.putIfAbsent(key, added) == null) {
        bytes += added.bytes();
      }
    }
    removeUnused(-1);
  }

  /** Returns null if the index cannot be that of the segment. */
  private @Nullable ByteBuffer forSearches(
      RemoteLogSegmentMetadata segment, IndexType type, InputStream index) throws IOException {
    if (type == IndexType.OFFSET) {
      return ThinnedIndex.ofOffsets(segment, index);
    }
    if (type == IndexType.TIMESTAMP) {
      return ThinnedIndex.ofTimes(segment, index);
    }
    ByteBuffer whole = readWhole(segment, type, index);
    return hasSoundTransactions(segment, whole) ? whole : null;
  }

  private static boolean hasSoundTransactions(RemoteLogSegmentMetadata segment, ByteBuffer index) {
    if (index.limit() % TRANSACTION_ENTRY_BYTES != 0
        || (index.limit() == 0 && SegmentIds.hasTransactionIndex(segment))) {
      return false;
    }
    return transactions(index).stream()
        .allMatch(one ->
            one.firstOffset() >= 0
                && one.firstOffset() <= one.lastOffset()
                && one.lastOffset() >= segment.startOffset()
                && one.lastOffset() <= segment.endOffset());
  }

  /** Has the indexes of a segment read again. */
  void forget(RemoteLogSegmentMetadata segment) {
    synchronized (cached) {
      for (IndexType type : IndexType.values()) {
        Cached known = cached.remove(new Key(segment.remoteLogSegmentId().id(), type));
        bytes -= known == null ? 0 : known.bytes();
      }
    }
  }

  /**
   * Removes indexes from memory: those that were not used lately, and the oldest of too many.
   *
   * @param unusedMsMax -1 for no limit
   */
  void removeUnused(long unusedMsMax) {
    long now = clock.nanoTime();
    long unusedNanosMax = TimeUnit.MILLISECONDS.toNanos(unusedMsMax);
    synchronized (cached) {
      Iterator<Cached> oldest = cached.values().iterator();
      while (oldest.hasNext()) {
        Cached next = oldest.next();
        boolean unused = unusedMsMax >= 0 && now - next.usedNanos() > unusedNanosMax;
        if (!unused && bytes <= bytesMax.getAsLong()) {
          return;
        }
        bytes -= next.bytes();
        oldest.remove();
      }
    }
  }

  /** The number of indexes in memory. */
  int count() {
    synchronized (cached) {
      return cached.size();
    }
  }

  /** One at a time: a storage that never ends an index must not fill the heap. */
  private byte[] readLarge(
      RemoteLogSegmentMetadata segment, IndexType type, byte[] begin, InputStream index)
      throws IOException {
    try {
      large.lockInterruptibly();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("other large indexes are being read");
    }
    try {
      byte[] rest = index.readNBytes(BYTES_MAX - begin.length);
      if (begin.length + rest.length == BYTES_MAX) {
        throw new IOException(
            "the %s index of %s has more than %s bytes; a heap of 1 GB reads up to 64 MB"
                .formatted(type, segment.remoteLogSegmentId(), BYTES_MAX));
      }
      byte[] all = Arrays.copyOf(begin, begin.length + rest.length);
      System.arraycopy(rest, 0, all, begin.length, rest.length);
      return all;
    } finally {
      large.unlock();
    }
  }

  private ByteBuffer readWhole(RemoteLogSegmentMetadata segment, IndexType type, InputStream index)
      throws IOException {
    byte[] content = index.readNBytes(USUAL_BYTES_MAX);
    return ByteBuffer.wrap(
        content.length < USUAL_BYTES_MAX ? content : readLarge(segment, type, content, index));
  }

  private <T> T fetch(RemoteLogSegmentMetadata segment, IndexType type, IndexReader<T> reader)
      throws IOException, RemoteStorageException {
    return calls.run(BYTES_MAX, () -> read(segment, type, reader));
  }

  private <T> T read(RemoteLogSegmentMetadata segment, IndexType type, IndexReader<T> reader)
      throws IOException, RemoteStorageException {
    try (InputStream index = storage.fetchIndex(segment, type)) {
      // An entry is smaller than its batch.
      long limit = Math.max(BYTES_MAX, segment.segmentSizeInBytes());
      String name = "the %s index of %s".formatted(type, segment.remoteLogSegmentId());
      return reader.read(new BoundedIndexStream(index, name, limit));
    } catch (EOFException | CorruptFileException e) {
      throw new DamagedIndexException(segment, type, e);
    } catch (RemoteResourceNotFoundException e) {
      if (type != IndexType.TRANSACTION) {
        throw new DamagedIndexException(segment, type, e);
      }
      // Backends respond like this to a segment without aborted transactions, and to a lost one.
      long _ = read(segment, IndexType.OFFSET, RemoteIndexes::checksum);
      return reader.read(InputStream.nullInputStream());
    }
  }
}
