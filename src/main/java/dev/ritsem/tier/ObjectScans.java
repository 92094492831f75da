package dev.ritsem.tier;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentId;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteStorageException;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager;
import org.jspecify.annotations.Nullable;

/** The scans of remote segments on this node, and their results. Thread-safe. */
final class ObjectScans {
  private static final int RECENT_MAX = 64;

  private final RemoteStorageManager storage;
  private final StorageCalls calls;
  private final Map<RemoteLogSegmentId, CompletableFuture<ScannedObject>> running =
      new ConcurrentHashMap<>();

  /** The objects that readers cannot read by their index; least recently used first. */
  private final Map<RemoteLogSegmentId, ScannedObject> recent =
      new LinkedHashMap<>(16, 0.75f, true);

  ObjectScans(RemoteStorageManager storage, StorageCalls calls) {
    this.storage = storage;
    this.calls = calls;
  }

  /** Scans an object without remembering the result. Blocks. */
  ScannedObject scan(RemoteLogSegmentMetadata segment) throws IOException, RemoteStorageException {
    return calls.run(segment.segmentSizeInBytes(), () -> ObjectScan.of(storage, segment));
  }

  /** The last scan for readers; null if there is none. */
  synchronized @Nullable ScannedObject recent(RemoteLogSegmentMetadata segment) {
    return recent.get(segment.remoteLogSegmentId());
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
      ScannedObject scanned = scan(segment);
      remember(id, scanned);
      own.complete(scanned);
      return scanned;
    } finally {
      running.remove(id);
      if (!own.isDone()) {
        own.completeExceptionally(new IOException("the scan of " + id + " failed"));
      }
    }
  }

  private synchronized void remember(RemoteLogSegmentId id, ScannedObject scanned) {
    recent.put(id, scanned);
    if (recent.size() > RECENT_MAX) {
      recent.remove(recent.keySet().iterator().next());
    }
  }
}
