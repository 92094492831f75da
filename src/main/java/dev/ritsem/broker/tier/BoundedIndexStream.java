package dev.ritsem.broker.tier;

import java.io.IOException;
import java.io.InputStream;

/** An index from the remote storage. Reading fails if it does not end in time. */
final class BoundedIndexStream extends InputStream {
  private final InputStream index;
  private final String name;
  private final long bytesMax;
  private long bytes;

  BoundedIndexStream(InputStream index, String name, long bytesMax) {
    this.index = index;
    this.name = name;
    this.bytesMax = bytesMax;
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
  }

  @Override
  public int read(byte[] target, int offset, int count) throws IOException {
    int read = index.read(target, offset, count);
    bytes += Math.max(0, read);
    if (bytes > bytesMax) {
      throw new IOException("%s has more than %s bytes".formatted(name, bytesMax));
    }
    return read;
  }
}
