package dev.ritsem.wire.schema;

import java.util.Locale;

/** Work with a schema was given up, because it would take too long. The message says which. */
public final class SchemaLimitException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  SchemaLimitException(String message) {
    super(message, null, false, false);
  }

  static SchemaLimitException ofMemory(long bytesMax) {
    return new SchemaLimitException(
        String.format(Locale.ROOT, "the value would take more than %,d bytes of memory", bytesMax));
  }
}
