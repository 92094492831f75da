package dev.ritsem.wire.registryclient;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The start of a key or value in Confluent's wire format: a zero byte and a four-byte schema ID.
 */
public final class SchemaPrefix {
  public static final int BYTES = 5;

  private SchemaPrefix() {}

  /** The schema ID of a key or value; 0 if it has none. */
  public static int idOf(@Nullable ByteBuffer bytes) {
    return bytes == null || bytes.remaining() < BYTES || bytes.get(bytes.position()) != 0
        ? 0
        : Math.max(0, bytes.getInt(bytes.position() + 1));
  }

  /** The prefix, followed by the payload. */
  public static byte[] prepend(int id, ByteBuffer payload) {
    byte[] bytes = new byte[BYTES + payload.remaining()];
    ByteBuffer.wrap(bytes).put((byte) 0).putInt(id).put(payload);
    return bytes;
  }
}
