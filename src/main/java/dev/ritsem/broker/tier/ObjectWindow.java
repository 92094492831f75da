package dev.ritsem.broker.tier;

import dev.ritsem.wire.record.RecordBatch;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteResourceNotFoundException;
import org.apache.kafka.server.log.remote.storage.RemoteStorageException;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager;
import org.jspecify.annotations.Nullable;

/**
 * A buffer that moves over the records of a remote segment. It needs one request as long as it
 * moves forward. A missing or truncated object simply ends early. Blocks; not thread-safe.
 */
final class ObjectWindow implements Closeable {
  private static final int BUFFER_BYTES = 1 << 20;

  private final RemoteStorageManager storage;
  private final RemoteLogSegmentMetadata segment;
  private final byte[] buffer;

  /** The buffer contains the bytes from {@code start} up to {@code next}, where the stream is. */
  private int start;

  private int next;
  private int end;
  private @Nullable InputStream stream;

  ObjectWindow(RemoteStorageManager storage, RemoteLogSegmentMetadata segment) {
    this.storage = storage;
    this.segment = segment;
    this.end = segment.segmentSizeInBytes();
    this.buffer = new byte[Math.min(BUFFER_BYTES, end)];
  }

  /**
   * The bytes from a position on, valid until the next call: at least a batch header, unless the
   * object ends before.
   */
  ByteBuffer at(int position) throws IOException, RemoteStorageException {
    if (position < start || position > next) {
      close();
      start = position;
      next = position;
    }
    if (next - position < RecordBatch.HEADER_BYTES && next < end) {
      System.arraycopy(buffer, position - start, buffer, 0, next - position);
      start = position;
      fill();
    }
    return ByteBuffer.wrap(buffer, position - start, next - position).slice();
  }

  /** A stream that ends early is requested again; if that gives nothing, the object ends there. */
  private void fill() throws IOException, RemoteStorageException {
    while (next < end && next - start < buffer.length) {
      boolean isNew = stream == null;
      int read = read();
      if (read >= 0) {
        next += read;
      } else {
        close();
        end = isNew ? next : end;
      }
    }
  }

  private int read() throws IOException, RemoteStorageException {
    try {
      if (stream == null) {
        stream = storage.fetchLogSegment(segment, next, end - 1);
      }
      return stream.read(
          buffer, next - start, Math.min(buffer.length - (next - start), end - next));
    } catch (EOFException | RemoteResourceNotFoundException e) {
      return -1;
    }
  }

  @Override
  public void close() throws IOException {
    InputStream open = stream;
    stream = null;
    if (open != null) {
      open.close();
    }
  }
}
