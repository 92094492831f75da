package dev.ritsem.wire.schema;

import java.io.ByteArrayOutputStream;
import java.util.Locale;

/** The JSON of an example. Names and defaults come from the schema, so it can be huge. */
public final class LimitedJson extends ByteArrayOutputStream {
  /** More than a person would edit, and little enough to need no charge. */
  private static final int BYTES_MAX = 100_000;

  @Override
  public synchronized void write(int one) {
    checkRoom(1);
    super.write(one);
  }

  @Override
  public synchronized void write(byte[] bytes, int from, int length) {
    checkRoom(length);
    super.write(bytes, from, length);
  }

  private void checkRoom(int more) {
    if (more > BYTES_MAX - size()) {
      throw new SchemaLimitException(
          String.format(Locale.ROOT, "its JSON form exceeds %,d bytes", BYTES_MAX));
    }
  }
}
