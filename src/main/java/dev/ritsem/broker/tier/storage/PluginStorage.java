package dev.ritsem.broker.tier.storage;

import dev.ritsem.base.concurrent.IdleThreads;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.server.log.remote.storage.LogSegmentData;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata.CustomMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteStorageException;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager.IndexType;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A storage that was made for Kafka. */
final class PluginStorage implements RemoteStorageManager {
  private static final Logger logger = LoggerFactory.getLogger("Tiered storage");

  private static final Duration CLOSE_LIMIT = Duration.ofSeconds(5);

  private final KafkaPlugin<RemoteStorageManager> plugin;

  PluginStorage(KafkaPlugin<RemoteStorageManager> plugin) {
    this.plugin = plugin;
  }

  /** Without effect: the plugin has its settings. */
  @Override
  public void configure(Map<String, ?> settings) {}

  @Override
  public Optional<CustomMetadata> copyLogSegmentData(
      RemoteLogSegmentMetadata segment, LogSegmentData data) throws RemoteStorageException {
    return plugin.call(storage -> storage.copyLogSegmentData(segment, data));
  }

  @Override
  public InputStream fetchLogSegment(RemoteLogSegmentMetadata segment, int start)
      throws RemoteStorageException {
    return new Reading(
        plugin.call(storage -> storage.fetchLogSegment(segment, start)), Long.MAX_VALUE);
  }

  /** Not all plugins end where the range does, or accept a range that ends after the segment. */
  @Override
  public InputStream fetchLogSegment(RemoteLogSegmentMetadata segment, int start, int end)
      throws RemoteStorageException {
    int last = Math.min(end, segment.segmentSizeInBytes() - 1);
    return start > last
        ? InputStream.nullInputStream()
        : new Reading(
            plugin.call(storage -> storage.fetchLogSegment(segment, start, last)),
            last - start + 1L);
  }

  @Override
  public InputStream fetchIndex(RemoteLogSegmentMetadata segment, IndexType index)
      throws RemoteStorageException {
    return new Reading(plugin.call(storage -> storage.fetchIndex(segment, index)), Long.MAX_VALUE);
  }

  @Override
  public void deleteLogSegmentData(RemoteLogSegmentMetadata segment) throws RemoteStorageException {
    plugin.call(storage -> {
      storage.deleteLogSegmentData(segment);
      return true;
    });
  }

  /** Waits a limited time. */
  @Override
  public void close() {
    CompletableFuture.runAsync(this::closePlugin, IdleThreads.of("ritsem-tier-end", 1))
        .completeOnTimeout(null, CLOSE_LIMIT.toMillis(), TimeUnit.MILLISECONDS)
        .join();
  }

  private void closePlugin() {
    try {
      plugin.call(storage -> {
        storage.close();
        return true;
      });
    } catch (RemoteStorageException e) {
      logger.warn("Cannot close a storage backend: {}", e.getMessage(), e);
    }
  }

  /** What the plugin returns may call it, too. */
  private final class Reading extends InputStream {
    private final InputStream stream;
    private long remaining;

    Reading(InputStream stream, long bytesMax) {
      this.stream = stream;
      this.remaining = bytesMax;
    }

    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
    }

    @Override
    public int read(byte[] target, int offset, int count) throws IOException {
      Objects.checkFromIndexSize(offset, count, target.length);
      if (remaining == 0 && count > 0) {
        return -1;
      }
      int read = call(() -> stream.read(target, offset, (int) Math.min(count, remaining)));
      if (read == 0 && count > 0) {
        throw new IOException("the plugin returned zero bytes before the end of the stream");
      }
      remaining -= Math.max(0, read);
      return read;
    }

    @Override
    public void close() throws IOException {
      call(() -> {
        stream.close();
        return true;
      });
    }

    private <R> R call(Callable<R> step) throws IOException {
      try {
        return plugin.call(storage -> step.call());
      } catch (RemoteStorageException e) {
        throw new IOException(e.getMessage(), e);
      }
    }
  }
}
