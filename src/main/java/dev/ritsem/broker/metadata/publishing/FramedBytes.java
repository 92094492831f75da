package dev.ritsem.broker.metadata.publishing;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.zip.Deflater;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/**
 * The bytes of a message in one frame of remoting, which drops larger ones. They are compressed
 * only if they do not fit otherwise. No CBOR value begins as gzip does.
 */
final class FramedBytes {
  /** Akka's {@code maximum-frame-size}, without room for its header. */
  private static final int BYTES_MAX = (2 << 20) - 1024;

  /** The same on all nodes, so that each reads what another has sent. */
  static final int INFLATED_BYTES_MAX = 8 << 20;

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
   * @throws FrameOverflowException if the content exceeds its limit, or the frame
   */
  static byte[] of(Content content) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try {
      content.writeTo(new LimitedOutput(bytes, BYTES_MAX));
    } catch (FrameOverflowException e) {
      bytes.reset();
      content.writeTo(
          new LimitedOutput(
              new QuickGzipOutput(new LimitedOutput(bytes, BYTES_MAX)), INFLATED_BYTES_MAX));
    }
    return bytes.toByteArray();
  }

  /**
   * The content of a received message.
   *
   * @throws FrameOverflowException if it exceeds its limit
   */
  static byte[] contentOf(byte[] bytes) throws IOException {
    if (bytes.length == 0 || bytes[0] != GZIP) {
      return bytes;
    }
    ByteArrayOutputStream content = new ByteArrayOutputStream();
    try (InputStream inflated = new GZIPInputStream(new ByteArrayInputStream(bytes))) {
      inflated.transferTo(new LimitedOutput(content, INFLATED_BYTES_MAX));
    }
    return content.toByteArray();
  }

  /** Every other message to the same node waits meanwhile. */
  private static final class QuickGzipOutput extends GZIPOutputStream {
    QuickGzipOutput(OutputStream target) throws IOException {
      super(target);
      def.setLevel(Deflater.BEST_SPEED);
    }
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
