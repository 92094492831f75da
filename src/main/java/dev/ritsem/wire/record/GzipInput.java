package dev.ritsem.wire.record;

import java.io.IOException;
import java.io.InputStream;
import java.util.zip.GZIPInputStream;

/**
 * A gzip stream with a bounded number of empty members in a row. The JDK reads on by recursion
 * after each of them, so one megabyte of such members would overflow the stack.
 */
final class GzipInput extends GZIPInputStream {
  private static final int EMPTY_MEMBERS_MAX = 100;

  /** Calls of {@link #read(byte[], int, int)} that have not returned. */
  private int depth;

  GzipInput(InputStream compressed, int bufferBytes) throws IOException {
    super(compressed, bufferBytes);
  }

  @Override
  public int read(byte[] target, int offset, int length) throws IOException {
    if (depth > EMPTY_MEMBERS_MAX) {
      throw new IOException("more than " + EMPTY_MEMBERS_MAX + " empty gzip members in a row");
    }
    depth++;
    try {
      return super.read(target, offset, length);
    } finally {
      depth--;
    }
  }
}
