package dev.ritsem.wire.registryclient;

import java.io.IOException;
import java.io.Writer;
import java.nio.CharBuffer;
import java.util.Locale;
import org.apache.kafka.common.utils.Utils;

/** A JSON text that fails when its size in UTF-8 exceeds a limit. */
final class LimitedText extends Writer {
  /** The text has reached its limit. */
  static final class TooLongException extends IOException {
    private static final long serialVersionUID = 1L;

    private TooLongException(long bytesMax) {
      super(String.format(Locale.ROOT, "its JSON form exceeds %,d bytes", bytesMax));
    }
  }

  private final StringBuilder text = new StringBuilder();
  private final long bytesMax;
  private long bytes;

  LimitedText(long bytesMax) {
    this.bytesMax = bytesMax;
  }

  @Override
  public void write(char[] characters, int offset, int length) throws TooLongException {
    bytes += Utils.utf8Length(CharBuffer.wrap(characters, offset, length));
    if (bytes > bytesMax) {
      throw new TooLongException(bytesMax);
    }
    text.append(characters, offset, length);
  }

  @Override
  public void flush() {
    // It has no buffer.
  }

  @Override
  public void close() {
    // The text stays readable.
  }

  @Override
  public String toString() {
    return text.toString();
  }
}
