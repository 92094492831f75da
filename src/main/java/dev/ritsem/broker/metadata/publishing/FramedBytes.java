package dev.ritsem.broker.metadata.publishing;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/**
 * The bytes of a message in one frame of remoting, which drops larger ones. They are compressed
 * only if they do not fit otherwise. No CBOR value begins as gzip does.
 */
final class FramedBytes {
  /** Akka's {@code maximum-frame-size}, without room for its header. */
  private static final int BYTES_MAX = (2 << 20) - 1024;

  private static final byte GZIP = (byte) GZIPInputStream.GZIP_MAGIC;

  private FramedBytes() {}

  /** Writes a message, and closes the stream. */
  interface Content {
    void writeTo(OutputStream target) throws IOException;
  }

  /** A message does not fit. */
  static final class FrameOverflowException extends IOException {
    private static final long serialVersionUID = 1L;

    FrameOverflowException(long limit) {
      super("the message has more than " + limit + " bytes");
    }
  }

  /**
   * @param inflatedMax the limit for the content of a compressed message
   * @throws FrameOverflowException if it exceeds that, or the frame
   */
  static byte[] of(Content content, long inflatedMax) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try {
      content.writeTo(new LimitedOutput(bytes, BYTES_MAX));
    } catch (FrameOverflowException e) {
      bytes.reset();
      content.writeTo(
          new LimitedOutput(
              new GZIPOutputStream(new LimitedOutput(bytes, BYTES_MAX)), inflatedMax));
    }
    return bytes.toByteArray();
  }

  static boolean areCompressed(byte[] bytes) {
    return bytes.length > 0 && bytes[0] == GZIP;
  }

  static InputStream inflated(byte[] bytes) throws IOException {
    return new GZIPInputStream(new ByteArrayInputStream(bytes));
  }

  private static final class LimitedOutput extends FilterOutputStream {
    private final long limit;
    private long written;

    LimitedOutput(OutputStream target, long limit) {
      super(target);
      this.limit = limit;
    }

    @Override
    public void write(byte[] source, int offset, int length) throws IOException {
      written += length;
      if (written > limit) {
        throw new FrameOverflowException(limit);
      }
      out.write(source, offset, length);
    }
  }
}
