package dev.ritsem.service.rest.format;

import dev.ritsem.wire.record.RecordHeader;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** A record in the form of REST Proxy v3, where key and value have types. */
public record TypedRecord(RecordToWrite record, Form key, Form value) {
  /**
   * How a key or value was sent.
   *
   * @param type {@code BINARY}, {@code STRING} or {@code JSON}; null with a schema or without data
   * @param schema with which its JSON is still to be encoded
   */
  public record Form(@Nullable String type, @Nullable SchemaChoice schema) {
    static final Form NONE = new Form(null, null);

    private int copiedBytes(@Nullable ByteBuffer data) {
      return type == null || type.equals("JSON") ? 0 : size(data);
    }
  }

  /**
   * The headers and the decoded data, which it holds beside the body. JSON is not copied, and text
   * at most once.
   */
  public long copiedBytes() {
    long bytes = (long) key.copiedBytes(record.key()) + value.copiedBytes(record.value());
    for (RecordHeader header : record.headers()) {
      bytes += ((long) Character.BYTES * header.key().length()) + size(header.value());
    }
    return bytes;
  }

  private static int size(@Nullable ByteBuffer data) {
    return data == null ? 0 : data.remaining();
  }
}
