package dev.ritsem.wire.record;

import java.io.IOException;
import java.io.InputStream;

/**
 * Wraps a codec's stream: limits the decompressed bytes, and converts the exceptions of codecs into
 * {@link IOException}.
 */
final class BoundedDecompression extends InputStream {
  private final InputStream codec;
  private final long limitBytes;
  private long readBytes;

  BoundedDecompression(InputStream codec, long limitBytes) {
    this.codec = codec;
    this.limitBytes = limitBytes;
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
  }

  @Override
  public int read(byte[] target, int offset, int length) throws IOException {
    int read;
    try {
      read = codec.read(target, offset, length);
    } catch (RuntimeException e) {
      throw new IOException("corrupt compressed records: " + e.getMessage(), e);
    }
    if (read > 0) {
      readBytes += read;
      if (readBytes > limitBytes) {
        throw new DecompressionLimitException(limitBytes);
      }
    }
    return read;
  }

  @Override
  public void close() throws IOException {
    try {
      codec.close();
    } catch (RuntimeException e) {
      throw new IOException("corrupt compressed records: " + e.getMessage(), e);
    }
  }
}
