package dev.ritsem.broker.coordinator.group.record;

import dev.ritsem.broker.coordinator.group.record.GroupEvent.RecordRemoved;
import dev.ritsem.wire.record.FieldReader;
import dev.ritsem.wire.record.FieldWriter;
import java.nio.ByteBuffer;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The format of one record type of the newer group protocols. The key has the group, and in some
 * types a member or a regular expression. The value has one version, 0, which is flexible: newer
 * fields of Kafka are tagged fields.
 *
 * @param part the second part of the key; null if the record is about the whole group
 * @param write writes the value after its version
 * @param read reads the value after its version
 */
public record RecordSchema<E extends GroupEvent>(
    RecordType type,
    Class<E> event,
    @Nullable Function<E, String> part,
    BiConsumer<FieldWriter, E> write,
    ValueReader<E> read) {
  private static final int VERSION = 0;

  /** Reads a value; {@code part} is empty if the key has none. */
  interface ValueReader<E> {
    E read(String group, String part, FieldReader in);
  }

  /** The format of a record about the whole group. */
  RecordSchema(
      RecordType type, Class<E> event, BiConsumer<FieldWriter, E> write, ValueReader<E> read) {
    this(type, event, null, write, read);
  }

  byte[] key(GroupEvent written) {
    return key(type, written.groupId(), part == null ? null : part.apply(event.cast(written)));
  }

  static byte[] key(RecordRemoved removed) {
    return key(removed.type(), removed.groupId(), removed.part());
  }

  private static byte[] key(RecordType type, String groupId, @Nullable String part) {
    FieldWriter key = new FieldWriter(false).int16(type.number()).string(groupId);
    return part == null ? key.toBytes() : key.string(part).toBytes();
  }

  byte[] value(GroupEvent written, int bytesMax) {
    return FieldWriter.encode(
        true, bytesMax, out -> write.accept(out.int16(VERSION), event.cast(written)));
  }

  GroupEvent decode(FieldReader key, @Nullable ByteBuffer value) {
    // A group keeps many events, which share these IDs as they do before they are written.
    String group = key.string().intern();
    String keyPart = part == null ? null : key.string().intern();
    if (value == null) {
      return new RecordRemoved(group, type, keyPart);
    }
    version(value, VERSION);
    return read.read(group, keyPart == null ? "" : keyPart, new FieldReader(value, true));
  }

  /**
   * Reads the version at the start of a value.
   *
   * @throws IllegalArgumentException if it is not between 0 and the newest
   */
  static int version(ByteBuffer value, int newest) {
    int version = value.getShort();
    if (version < 0 || version > newest) {
      throw new IllegalArgumentException(
          "unknown group record version "
              + version
              + "; the latest supported version is "
              + newest);
    }
    return version;
  }
}
