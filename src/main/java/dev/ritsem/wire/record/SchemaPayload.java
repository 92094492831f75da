package dev.ritsem.wire.record;

import java.nio.ByteBuffer;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A key or value with the schema that it names, in the format of Confluent's serialisers.
 *
 * @param data what the schema describes. With Protobuf it begins with the message's place in the
 *     schema
 */
public record SchemaPayload(NamedSchema schema, ByteBuffer data) {
  static final byte ID_FOLLOWS = 0;
  static final byte GUID_FOLLOWS = 1;
  static final int ID_PREFIX_BYTES = 1 + Integer.BYTES;
  static final int GUID_PREFIX_BYTES = 1 + 2 * Long.BYTES;

  /** The header with the global id of a key's schema. */
  static final String KEY_HEADER = "__key_schema_id";

  /** The same of a value's. */
  static final String VALUE_HEADER = "__value_schema_id";

  /** The key or value of a record; null if there is none, or it names no schema. */
  public static @Nullable SchemaPayload of(LogRecord record, boolean ofKey) {
    ByteBuffer payload = ofKey ? record.key() : record.value();
    if (payload == null) {
      return null;
    }
    ByteBuffer data = payload.slice();
    String name = ofKey ? KEY_HEADER : VALUE_HEADER;
    SchemaPayload byHeader = null;
    for (RecordHeader header : record.headers()) {
      ByteBuffer value = header.value();
      if (value != null
          && value.remaining() >= GUID_PREFIX_BYTES
          && value.get(value.position()) == GUID_FOLLOWS
          && header.key().equals(name)) {
        byHeader = of(value.slice().position(1).slice(), data);
      }
    }
    if (byHeader != null) {
      return byHeader;
    }
    if (data.remaining() < ID_PREFIX_BYTES || data.get() != ID_FOLLOWS) {
      return null;
    }
    return new SchemaPayload(NamedSchema.of(data.getInt()), data.slice());
  }

  private static SchemaPayload of(ByteBuffer header, ByteBuffer data) {
    NamedSchema schema = NamedSchema.of(new UUID(header.getLong(), header.getLong()));
    return new SchemaPayload(
        schema,
        header.hasRemaining()
            ? ByteBuffer.allocate(header.remaining() + data.remaining())
                .put(header)
                .put(data)
                .flip()
            : data);
  }
}
