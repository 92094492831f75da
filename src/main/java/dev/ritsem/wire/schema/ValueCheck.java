package dev.ritsem.wire.schema;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.StreamWriteConstraints;
import com.fasterxml.jackson.core.util.JsonGeneratorDelegate;
import dev.ritsem.base.limit.PeakMemory;
import java.io.IOException;
import java.io.Writer;
import java.nio.ByteBuffer;
import java.util.Locale;

/** Finds out whether bytes have the format of a schema: by writing them as JSON to nowhere. */
final class ValueCheck {
  /** Each level takes some of the thread's stack. */
  private static final int NESTED_MAX = 200;

  private static final int PROBLEM_LENGTH_MAX = 300;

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

  /** Skips texts, because a few bytes can repeat a long name of the schema very often. */
  private static final class Nowhere extends JsonGeneratorDelegate {
    Nowhere() throws IOException {
      super(JSON.createGenerator(Writer.nullWriter()));
    }

    @Override
    public void writeFieldName(String name) throws IOException {
      super.writeFieldName("");
    }

    @Override
    public void writeString(String text) throws IOException {
      super.writeString("");
    }
  }

  private ValueCheck() {}

  /** A problem may quote much of a schema or value, and each record of a batch keeps its own. */
  static String cut(String problem) {
    return problem.substring(0, Math.min(problem.length(), PROBLEM_LENGTH_MAX));
  }

  /** What is wrong with a value; empty if all its bytes fit. */
  // Bytes that do not fit make the libraries throw many kinds of exceptions.
  static String problem(ByteBuffer value, Reader reader) {
    ByteBuffer left = value.slice();
    try (JsonGenerator nowhere = new Nowhere()) {
      reader.read(left, nowhere);
    } catch (PeakMemory.NoMemoryNow notOfTheValue) {
      throw notOfTheValue;
    } catch (IOException | RuntimeException e) {
      return e.getMessage() == null ? "the value is truncated" : cut(e.getMessage());
    }
    return left.hasRemaining()
        ? String.format(Locale.ROOT, "%,d trailing bytes", left.remaining())
        : "";
  }
}
