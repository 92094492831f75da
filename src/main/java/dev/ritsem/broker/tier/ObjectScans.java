package dev.ritsem.broker.tier;

import dev.ritsem.base.OffsetRange;
import dev.ritsem.base.limit.LruCache;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.log.IndexCrcs;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentId;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteStorageException;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager.IndexType;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The scans of remote segments on this node, and their results. Thread-safe. */
final class ObjectScans {
  private static final Logger logger = LoggerFactory.getLogger(ObjectScans.class);

  private static final int RECENT_MAX = 64;
  private static final int DELETED_MAX = 1_024;

  private final RemoteStorageManager storage;
  private final StorageCalls calls;
  private final RemoteIndexes indexes;
  private final Predicate<TopicIdPartition> leads;
  private final Clock clock;
  private final Map<RemoteLogSegmentId, CompletableFuture<ScannedObject>> running =
      new ConcurrentHashMap<>();

  /** The objects that readers cannot read by their index. */
  private final LruCache<RemoteLogSegmentId, ScannedObject> recent = new LruCache<>(RECENT_MAX);

  /** The last objects that this node has deleted, which a running scan may still ask for. */
  private final LruCache<RemoteLogSegmentId, Boolean> deleted = new LruCache<>(DELETED_MAX);

  /** The objects whose last scan has found damage. */
  private final Map<TopicIdPartition, Map<RemoteLogSegmentId, Finding>> damage = new HashMap<>();

  /** When each object was last scanned, by the clock's nanoTime. */
  private final Map<TopicIdPartition, Map<RemoteLogSegmentId, Long>> scannedNanos = new HashMap<>();

  /** How many scans have found damage. */
  private long findings;

  /**
   * @param number how many findings there were before this one
   * @param mayBeDeleted whether the leader may have deleted the object, unknown to this node so far
   */
  private record Finding(List<OffsetRange> offsets, long number, boolean mayBeDeleted) {
    boolean isLike(@Nullable Finding other) {
      return other != null && offsets.equals(other.offsets) && mayBeDeleted == other.mayBeDeleted;
    }
  }

  /**
   * @param leads whether this node leads a partition
   */
  ObjectScans(
      RemoteStorageManager storage,
      StorageCalls calls,
      RemoteIndexes indexes,
      Predicate<TopicIdPartition> leads,
      Clock clock) {
    this.leads = leads;
    this.clock = clock;
    this.storage = storage;
    this.calls = calls;
    this.indexes = indexes;
  }

  /** Scans an object without remembering the result. Blocks. */
  ScannedObject scan(RemoteLogSegmentMetadata segment) throws IOException, RemoteStorageException {
    ScannedObject scanned =
        calls.run(segment.segmentSizeInBytes(), () -> ObjectScan.of(storage, segment));
    // Readers do without a damaged offset or time index, but must rebuild this one again and again.
    return indexes.hasIntactTransactionIndex(segment)
        ? scanned
        : new ScannedObject(
            scanned.pieces(),
            List.of(new OffsetRange(segment.startOffset(), segment.endOffset() + 1)));
  }

  /** Whether an object has exactly these indexes. Blocks. */
  boolean hasIndexes(RemoteLogSegmentMetadata segment, IndexCrcs expected)
      throws IOException, RemoteStorageException {
    return expected.equals(
        new IndexCrcs(
            indexes.checksum(segment, IndexType.OFFSET),
            indexes.checksum(segment, IndexType.TIMESTAMP),
            segment.isTxnIdxEmpty() ? 0 : indexes.checksum(segment, IndexType.TRANSACTION)));
  }

  /** Scans an object, and updates what is known about its damage. Blocks. */
  void verify(RemoteLogSegmentMetadata segment) throws IOException, RemoteStorageException {
    long before = findings();
    ScannedObject scanned = scan(segment);
    remember(segment, scanned, before, /* forReaders= */ !scanned.damaged().isEmpty());
  }

  /** Must be called before an object is deleted. */
  void expectMissing(RemoteLogSegmentMetadata segment) {
    deleted.put(segment.remoteLogSegmentId(), true);
  }

  /** Notes that an object was just scanned. */
  synchronized void scanned(RemoteLogSegmentMetadata segment) {
    scannedNanos
        .computeIfAbsent(segment.topicIdPartition(), first -> new HashMap<>())
        .put(segment.remoteLogSegmentId(), clock.nanoTime());
  }

  /** The objects of a partition whose last scan is at most so old, whatever it has found. */
  synchronized Set<RemoteLogSegmentId> scannedWithin(TopicIdPartition partition, long nanos) {
    long now = clock.nanoTime();
    return scannedNanos.getOrDefault(partition, Map.of()).entrySet().stream()
        .filter(scan -> now - scan.getValue() <= nanos)
        .map(Map.Entry::getKey)
        .collect(Collectors.toSet());
  }

  /** The known damage in the objects of a partition. */
  synchronized Map<RemoteLogSegmentId, List<OffsetRange>> damageIn(TopicIdPartition partition) {
    return damage.getOrDefault(partition, Map.of()).entrySet().stream()
        .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, one -> one.getValue().offsets()));
  }

  /** Forgets the scans of a partition, except for those of the given segments. */
  synchronized void retain(TopicIdPartition partition, List<RemoteLogSegmentMetadata> segments) {
    retain(damage, partition, segments);
    retain(scannedNanos, partition, segments);
  }

  private static <V> void retain(
      Map<TopicIdPartition, Map<RemoteLogSegmentId, V>> all,
      TopicIdPartition partition,
      List<RemoteLogSegmentMetadata> segments) {
    Map<RemoteLogSegmentId, V> known = all.get(partition);
    if (known != null) {
      known
          .keySet()
          .retainAll(
              segments.stream()
                  .map(RemoteLogSegmentMetadata::remoteLogSegmentId)
                  .collect(Collectors.toSet()));
      if (known.isEmpty()) {
        all.remove(partition);
      }
    }
  }

  /** The last scan for readers; null if there is none. */
  synchronized @Nullable ScannedObject recent(RemoteLogSegmentMetadata segment) {
    return recent.find(segment.remoteLogSegmentId());
  }

  /**
   * Scans an object for a reader, or waits for the scan that another reader has started. Blocks.
   */
  ScannedObject scanForReaders(RemoteLogSegmentMetadata segment)
      throws IOException, RemoteStorageException {
    RemoteLogSegmentId id = segment.remoteLogSegmentId();
    CompletableFuture<ScannedObject> own = new CompletableFuture<>();
    CompletableFuture<ScannedObject> other = running.putIfAbsent(id, own);
    if (other != null) {
      return other.join();
    }
    try {
      long before = findings();
      ScannedObject scanned = scan(segment);
      remember(segment, scanned, before, /* forReaders= */ true);
      own.complete(scanned);
      return scanned;
    } finally {
      running.remove(id, own);
      if (!own.isDone()) {
        own.completeExceptionally(new IOException("the scan of " + id + " failed"));
      }
    }
  }

  private synchronized long findings() {
    return findings;
  }

  /**
   * @param findingsBefore how many there were when the scan began. It does not erase later ones
   */
  private synchronized void remember(
      RemoteLogSegmentMetadata segment,
      ScannedObject scanned,
      long findingsBefore,
      boolean forReaders) {
    RemoteLogSegmentId id = segment.remoteLogSegmentId();
    TopicIdPartition partition = id.topicIdPartition();
    Finding known = damage.getOrDefault(partition, Map.of()).get(id);
    boolean isIntact = scanned.damaged().isEmpty();
    if (deleted.find(id) != null
        || (isIntact && known != null && known.number() >= findingsBefore)) {
      return;
    }
    scanned(segment);
    recent.remove(id);
    if (forReaders) {
      recent.put(id, scanned);
    }
    if (isIntact) {
      damage.getOrDefault(partition, new HashMap<>()).remove(id);
      return;
    }
    boolean lacksEnd =
        scanned.damaged().stream().anyMatch(one -> one.contains(segment.endOffset()));
    Finding found = new Finding(scanned.damaged(), findings++, lacksEnd && !leads.test(partition));
    damage.computeIfAbsent(partition, first -> new HashMap<>()).put(id, found);
    if (!found.isLike(known)) {
      log(segment, found);
    }
  }

  private static void log(RemoteLogSegmentMetadata segment, Finding found) {
    RemoteLogSegmentId id = segment.remoteLogSegmentId();
    if (found.mayBeDeleted()) {
      logger.warn(
          "{}: offsets {} cannot be read from the remote segment {} with base offset {}. Unless the"
              + " leader has just deleted it, check the partition with ritsem verify",
          id.topicIdPartition().topicPartition(),
          found.offsets(),
          id.id(),
          segment.startOffset());
    } else {
      logger.error(
          "{}: offsets {} are damaged or missing in the remote segment {} with base offset {}",
          id.topicIdPartition().topicPartition(),
          found.offsets(),
          id.id(),
          segment.startOffset());
    }
  }
}
