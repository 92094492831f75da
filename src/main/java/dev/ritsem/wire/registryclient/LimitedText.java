package dev.ritsem.wire.registryclient;

import java.io.IOException;
import java.io.Writer;
import java.util.Locale;

/** The text of a decoded value, which fails when it gets longer than a limit. */
final class LimitedText extends Writer {
  /** The text has reached its limit. */
  static final class TooLongException extends IOException {
    private static final long serialVersionUID = 1L;

    private TooLongException(long lengthMax) {
      super(String.format(Locale.ROOT, "its JSON form exceeds %,d characters", lengthMax));
    }
  }

  private final StringBuilder text = new StringBuilder();
  private final long lengthMax;

  LimitedText(long lengthMax) {
    this.lengthMax = lengthMax;
  }

  @Override
  public void write(char[] characters, int offset, int length) throws TooLongException {
    if ((long) text.length() + length > lengthMax) {
      throw new TooLongException(lengthMax);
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
