package dev.ritsem.wire.record;

import dev.ritsem.base.Sha256;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Reads the fields of records from a buffer or from a decompressing stream. Of a stream it keeps a
 * window of fixed size, independent of the lengths in the records; of a buffer the window is the
 * buffer. So one loop validates both, without an allocation per record.
 *
 * <p>Throws {@link MalformedRecordsException} if the bytes end within a record.
 */
final class RecordCursor {
  static final int WINDOW_BYTES = 16 * 1024;

  /** The size up to which {@link #readKey} returns a key whole. */
  static final int KEY_BYTES_MAX = 64 * 1024;

  private static final int PREFIX_BYTES = 5;
  private static final int VARINT_BYTES_MAX = 5;
  private static final int VARLONG_BYTES_MAX = 10;

  private final @Nullable InputStream source;
  private byte[] chunk;
  private final ByteBuffer window;
  private int position;
  private int limit;

  /** The total size of the earlier windows; {@link #consumed} adds it to the position. */
  private long windowStart;

  private RecordCursor(@Nullable InputStream source, byte[] chunk, ByteBuffer window) {
    this.source = source;
    this.chunk = chunk;
    this.window = window;
    this.position = window.position();
    this.limit = window.limit();
    this.windowStart = -window.position();
  }

  /** Over the bytes from the buffer's position to its limit. */
  static RecordCursor over(ByteBuffer buffer) {
    return new RecordCursor(null, new byte[0], buffer);
  }

  /** Over what the stream gives. The caller closes the stream. */
  static RecordCursor over(InputStream source) {
    byte[] chunk = new byte[WINDOW_BYTES];
    return new RecordCursor(source, chunk, ByteBuffer.wrap(chunk, 0, 0));
  }

  /** How many bytes have been read so far. */
  long consumed() {
    return windowStart + position;
  }

  /** Whether every byte has been read. */
  boolean atEnd() {
    return position == limit && !refill();
  }

  byte readByte() {
    if (position == limit && !refill()) {
      throw endOfRecords();
    }
    return window.get(position++);
  }

  /**
   * Skips bytes, of which there are at least five.
   *
   * @return the first five as a big-endian number
   */
  long skipBehindPrefix(int length) {
    if (length >= Long.BYTES && length <= limit - position) {
      long first = window.getLong(position) >>> (Long.SIZE - PREFIX_BYTES * Byte.SIZE);
      position += length;
      return first;
    }
    long first = 0;
    for (int i = 0; i < PREFIX_BYTES; i++) {
      first = (first << Byte.SIZE) | (readByte() & 0xFF);
    }
    skip(length - PREFIX_BYTES);
    return first;
  }

  /** A zigzag-coded 32-bit number of 1 to 5 bytes. */
  int readVarint() {
    int first = readByte();
    if (first >= 0) {
      return (first >>> 1) ^ -(first & 1);
    }
    int value = first & 0x7F;
    for (int i = 1; i < VARINT_BYTES_MAX; i++) {
      byte next = readByte();
      value |= (next & 0x7F) << (7 * i);
      if (next >= 0) {
        return (value >>> 1) ^ -(value & 1);
      }
    }
    throw new MalformedRecordsException("a varint is longer than 5 bytes");
  }

  /** A zigzag-coded 64-bit number of 1 to 10 bytes. */
  long readVarlong() {
    long first = readByte();
    if (first >= 0) {
      return (first >>> 1) ^ -(first & 1);
    }
    long value = first & 0x7F;
    for (int i = 1; i < VARLONG_BYTES_MAX; i++) {
      byte next = readByte();
      value |= (next & 0x7FL) << (7 * i);
      if (next >= 0) {
        return (value >>> 1) ^ -(value & 1);
      }
    }
    throw new MalformedRecordsException("a varlong is longer than 10 bytes");
  }

  /** Skips bytes; a negative length means null and skips nothing. */
  void skip(int length) {
    int left = length;
    while (left > limit - position) {
      left -= limit - position;
      position = limit;
      if (!refill()) {
        throw endOfRecords();
      }
    }
    if (left > 0) {
      position += left;
    }
  }

  /**
   * The next bytes as a buffer of their own: a slice of the buffer, or a copy of what the stream
   * gives. The copy grows as bytes arrive and not as the length announces.
   */
  ByteBuffer read(int length) {
    if (source == null) {
      if (length > limit - position) {
        throw endOfRecords();
      }
      ByteBuffer slice = window.slice(position, length);
      position += length;
      return slice;
    }
    byte[] bytes = new byte[Math.min(length, Math.max(WINDOW_BYTES, limit - position))];
    int filled = 0;
    while (filled < length) {
      if (position == limit && !refill()) {
        throw endOfRecords();
      }
      if (filled == bytes.length) {
        bytes = Arrays.copyOf(bytes, (int) Math.min(length, 2L * bytes.length));
      }
      int count = Math.min(bytes.length - filled, limit - position);
      window.get(position, bytes, filled, count);
      filled += count;
      position += count;
    }
    return ByteBuffer.wrap(bytes);
  }

  /**
   * Reads a key for comparisons. A digest replaces the end of a long one, because a few kilobytes
   * can inflate to a key of a hundred megabytes.
   */
  @Nullable ByteBuffer readKey() throws IOException {
    int length = readVarint();
    if (length <= KEY_BYTES_MAX) {
      return length < 0 ? null : read(length);
    }
    ByteBuffer start = read(KEY_BYTES_MAX);
    MessageDigest rest = Sha256.newDigest();
    copy(length - KEY_BYTES_MAX, new DigestOutputStream(OutputStream.nullOutputStream(), rest));
    return ByteBuffer.allocate(KEY_BYTES_MAX + rest.getDigestLength())
        .put(start)
        .put(rest.digest())
        .flip();
  }

  /** Writes the next bytes to a stream, a window at a time. */
  void copy(long length, OutputStream target) throws IOException {
    long left = length;
    while (left > 0) {
      if (position == limit && !refill()) {
        throw endOfRecords();
      }
      left -= copyWithinWindow((int) Math.min(left, limit - position), target);
    }
  }

  /** Writes all bytes that are left to a stream. */
  void copyAll(OutputStream target) throws IOException {
    while (!atEnd()) {
      copyWithinWindow(limit - position, target);
    }
  }

  private int copyWithinWindow(int length, OutputStream target) throws IOException {
    int count = length;
    if (window.hasArray()) {
      target.write(window.array(), window.arrayOffset() + position, count);
    } else {
      // Direct memory has no array to hand to a stream, so it passes through one.
      byte[] copyBuffer = copyBuffer();
      count = Math.min(count, copyBuffer.length);
      window.get(position, copyBuffer, 0, count);
      target.write(copyBuffer, 0, count);
    }
    position += count;
    return count;
  }

  private byte[] copyBuffer() {
    if (chunk.length == 0) {
      chunk = new byte[WINDOW_BYTES];
    }
    return chunk;
  }

  /** Gets the next window of a stream; false at its end, and always for a buffer. */
  private boolean refill() {
    if (source == null) {
      return false;
    }
    int read;
    try {
      read = source.read(chunk, 0, chunk.length);
    } catch (IOException e) {
      throw new UncheckedIOException(e.getMessage(), e);
    }
    if (read <= 0) {
      return false;
    }
    windowStart += limit;
    position = 0;
    limit = read;
    window.limit(read);
    return true;
  }

  private static MalformedRecordsException endOfRecords() {
    return new MalformedRecordsException("the batch ends in the middle of a record");
  }
}
