package dev.ritsem.wire.record;

import java.nio.charset.StandardCharsets;
import java.util.List;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/**
 * The encoded key, value and headers of a record. They do not depend on the record's position, so
 * they can be encoded before its batch is chosen.
 */
public final class RecordBody {
  private final byte[] bytes;

  public RecordBody(byte @Nullable [] key, byte @Nullable [] value, List<Header> headers) {
    byte[][] names = new byte[headers.size()][];
    long size = sizeOf(key) + sizeOf(value) + Varints.sizeOf(names.length);
    for (int i = 0; i < names.length; i++) {
      names[i] = headers.get(i).key().getBytes(StandardCharsets.UTF_8);
      size += sizeOf(names[i]) + sizeOf(headers.get(i).value());
    }
    bytes = new byte[Math.toIntExact(size)];
    int at = put(0, key);
    at = put(at, value);
    at = Varints.put(bytes, at, names.length);
    for (int i = 0; i < names.length; i++) {
      at = put(at, names[i]);
      at = put(at, headers.get(i).value());
    }
  }

  private static long sizeOf(byte @Nullable [] field) {
    return field == null ? Varints.sizeOf(-1) : (long) Varints.sizeOf(field.length) + field.length;
  }

  private int put(int at, byte @Nullable [] field) {
    if (field == null) {
      return Varints.put(bytes, at, -1);
    }
    int start = Varints.put(bytes, at, field.length);
    System.arraycopy(field, 0, bytes, start, field.length);
    return start + field.length;
  }

  /** An upper bound of what the record adds to a batch without compression. */
  public long sizeInBytesMax() {
    return (long) RecordPrefix.BYTES_MAX + bytes.length;
  }

  byte[] bytes() {
    return bytes;
  }
}
