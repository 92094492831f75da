package dev.ritsem.broker.tier;

import dev.ritsem.base.concurrent.IdleThreads;
import dev.ritsem.base.time.Clock;
import dev.ritsem.wire.record.RecordBatch;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteStorageException;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads parts of remote segments. For a reader that goes on, the plugin's stream stays open between
 * two parts: many plugins fetch chunks, decrypt and decompress them as a whole, so two requests
 * that meet within a chunk do that twice. Thread-safe; blocks.
 */
final class SegmentStreams implements Closeable {
  private static final Logger logger = LoggerFactory.getLogger(SegmentStreams.class);

  private static final int BUFFER_BYTES = 64 << 10;
  private static final int CLOSING_MAX = 100;
  private static final long UNUSED_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final RemoteStorageManager storage;
  private final Clock clock;
  private final int openMax;

  /** A plugin may block when it closes a stream. */
  private final Executor closer = IdleThreads.of("ritsem-tier-streams", 1, CLOSING_MAX, 0);

  /** Streams between two parts, by where they go on; least recently used first. */
  private final Map<Place, Stream> open = new LinkedHashMap<>();

  private record Place(Uuid segment, int position) {}

  /**
   * A stream between two parts.
   *
   * @param begun the bytes before it that belong to the next part: those of a batch that was cut
   *     off
   */
  private record Stream(InputStream records, ByteBuffer begun, long sinceNanos) {}

  /**
   * @param openMax how many streams stay open; a plugin may hold a chunk in memory for each
   */
  SegmentStreams(RemoteStorageManager storage, Clock clock, int openMax) {
    this.storage = storage;
    this.clock = clock;
    this.openMax = openMax;
  }

  /**
   * Fills the memory with a segment's bytes from a position on.
   *
   * @param goesOn whether the next part will be read soon, which begins after the last whole batch
   */
  void read(RemoteLogSegmentMetadata segment, int position, ByteBuffer to, boolean goesOn)
      throws IOException, RemoteStorageException {
    Uuid id = segment.remoteLogSegmentId().id();
    int end = position + to.remaining();
    boolean staysOpen = goesOn && end < segment.segmentSizeInBytes();
    Stream stream = take(new Place(id, position), to.remaining());
    InputStream records =
        stream != null
            ? stream.records()
            : storage.fetchLogSegment(
                segment, position, (staysOpen ? segment.segmentSizeInBytes() : end) - 1);
    boolean complete = false;
    try {
      if (stream != null) {
        to.put(stream.begun());
      }
      fill(to, records, segment, position);
      complete = true;
    } finally {
      if (!complete || !staysOpen) {
        records.close();
      }
    }
    to.flip();
    if (staysOpen) {
      int next = endOfBatches(to);
      ByteBuffer begun =
          ByteBuffer.allocate(to.limit() - next).put(to.slice(next, to.limit() - next));
      put(new Place(id, position + next), new Stream(records, begun.flip(), clock.nanoTime()));
    }
  }

  private static void fill(
      ByteBuffer to, InputStream records, RemoteLogSegmentMetadata segment, int position)
      throws IOException {
    byte[] buffer = new byte[Math.min(to.remaining(), BUFFER_BYTES)];
    // Some plugins ignore the end, so no more is read than was requested.
    while (to.hasRemaining()) {
      int read = records.read(buffer, 0, Math.min(buffer.length, to.remaining()));
      if (read < 0) {
        throw new EOFException(
            "the remote storage returned only %s of %s bytes of %s at position %s"
                .formatted(to.position(), to.limit(), segment.remoteLogSegmentId(), position));
      }
      to.put(buffer, 0, read);
    }
  }

  private static int endOfBatches(ByteBuffer bytes) {
    int end = 0;
    while (RecordBatch.fits(bytes, end)) {
      end += RecordBatch.at(bytes, end).sizeInBytes();
    }
    return end;
  }

  private @Nullable Stream take(Place place, int bytes) {
    Stream found;
    synchronized (this) {
      found = open.remove(place);
    }
    if (found != null && found.begun().remaining() > bytes) {
      close(List.of(found));
      return null;
    }
    return found;
  }

  private void put(Place place, Stream stream) {
    List<Stream> surplus = new ArrayList<>();
    synchronized (this) {
      Stream other = open.put(place, stream);
      if (other != null) {
        surplus.add(other);
      }
      if (open.size() > openMax) {
        surplus.add(open.remove(open.keySet().iterator().next()));
      }
    }
    close(surplus);
  }

  /** Closes the streams whose readers have not gone on. Does not block. */
  void closeUnused() {
    List<Stream> unused = new ArrayList<>();
    synchronized (this) {
      Iterator<Stream> all = open.values().iterator();
      while (all.hasNext()) {
        Stream oldest = all.next();
        if (clock.nanoTime() - oldest.sinceNanos() < UNUSED_NANOS) {
          break;
        }
        all.remove();
        unused.add(oldest);
      }
    }
    close(unused);
  }

  private void close(List<Stream> streams) {
    for (Stream stream : streams) {
      try {
        closer.execute(() -> close(stream));
      } catch (RejectedExecutionException e) {
        logger.warn(
            "Remote storage streams are not closing: {} are waiting to be closed", CLOSING_MAX);
      }
    }
  }

  private static void close(Stream stream) {
    try {
      stream.records().close();
    } catch (IOException e) {
      logger.debug("Cannot close a remote storage stream", e);
    }
  }

  /** Has all streams closed. Does not block. */
  @Override
  public void close() {
    List<Stream> all;
    synchronized (this) {
      all = List.copyOf(open.values());
      open.clear();
    }
    close(all);
  }
}
