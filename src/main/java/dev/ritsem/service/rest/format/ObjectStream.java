package dev.ritsem.service.rest.format;

import dev.ritsem.broker.http.HttpException;
import java.io.ByteArrayOutputStream;
import java.util.Locale;

/**
 * Cuts JSON objects out of bytes that arrive in parts. It knows only braces and strings; whether
 * the objects are valid is found out later. Not thread-safe.
 */
public final class ObjectStream {
  /** A record with its base64 has to fit; topics take a megabyte by default. */
  private static final int OBJECT_BYTES_MAX = 4_000_000;

  /** What came after the last whole object. */
  private ByteArrayOutputStream rest = new ByteArrayOutputStream();

  /** Open braces and brackets. */
  private int depth;

  private boolean inString;
  private boolean isEscaped;

  /** Whether the rest has more than white space. */
  private boolean hasBegun;

  /**
   * Takes the next part.
   *
   * @return all objects that are whole now, one after the other; empty if there is none
   * @throws HttpException if an object is too long
   */
  public byte[] add(byte[] part) {
    int end = 0;
    for (int i = 0; i < part.length; i++) {
      hasBegun |= !Character.isWhitespace(part[i] & 0xFF);
      if (closesObject(part[i])) {
        end = i + 1;
        hasBegun = false;
      }
    }
    if (end == 0) {
      rest.writeBytes(part);
      if (rest.size() > OBJECT_BYTES_MAX) {
        throw HttpException.badRequest(
            String.format(
                Locale.ROOT, "a record must not exceed %,d bytes as JSON", OBJECT_BYTES_MAX));
      }
      return new byte[0];
    }
    rest.write(part, 0, end);
    byte[] whole = rest.toByteArray();
    // A reset would keep the memory of the largest object.
    rest = new ByteArrayOutputStream();
    rest.write(part, end, part.length - end);
    return whole;
  }

  private boolean closesObject(byte next) {
    if (inString) {
      boolean ends = next == '"' && !isEscaped;
      isEscaped = next == '\\' && !isEscaped;
      inString = !ends;
      return false;
    }
    switch (next) {
      case '"' -> inString = true;
      case '{', '[' -> depth++;
      case '}', ']' -> {
        depth--;
        return depth == 0;
      }
      default -> {
        // The parser finds out whether it makes sense.
      }
    }
    return false;
  }

  /** The buffer doubles when it grows. */
  public int heldBytes() {
    return 2 * rest.size();
  }

  /** Whether an object has begun and not ended. */
  public boolean isInside() {
    return hasBegun;
  }
}
