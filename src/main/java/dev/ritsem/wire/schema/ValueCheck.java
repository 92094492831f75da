package dev.ritsem.wire.schema;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.StreamWriteConstraints;
import java.io.IOException;
import java.io.Writer;
import java.nio.ByteBuffer;
import java.util.Locale;

/** Finds out whether bytes have the format of a schema: by writing them as JSON to nowhere. */
final class ValueCheck {
  /** Each level takes some of the thread's stack. */
  private static final int NESTED_MAX = 200;

  private static final JsonFactory JSON =
      UntrustedJson.factory()
          .streamWriteConstraints(
              StreamWriteConstraints.builder().maxNestingDepth(NESTED_MAX).build())
          .build();

  /** Reads a value, and may write it as JSON. */
  @FunctionalInterface
  interface Reader {
    void read(ByteBuffer value, JsonGenerator out) throws IOException;
  }

  private ValueCheck() {}

  /** What is wrong with a value; empty if all its bytes fit. */
  // Bytes that do not fit make the libraries throw many kinds of exceptions.
  static String problem(ByteBuffer value, Reader reader) {
    ByteBuffer left = value.slice();
    try (JsonGenerator nowhere = JSON.createGenerator(Writer.nullWriter())) {
      reader.read(left, nowhere);
    } catch (IOException | RuntimeException e) {
      return e.getMessage() == null ? "the value is truncated" : e.getMessage();
    }
    return left.hasRemaining()
        ? String.format(Locale.ROOT, "%,d trailing bytes", left.remaining())
        : "";
  }
}
