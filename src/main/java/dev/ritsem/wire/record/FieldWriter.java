package dev.ritsem.wire.record;

import dev.ritsem.base.TopicId;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collection;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * A writer for the fields of internal records: those of coordinators and of Kafka's controller. A
 * message is either <em>flexible</em> (KIP-482: lengths are unsigned varints plus one, structures
 * end with tagged fields) or has lengths of fixed width.
 */
public final class FieldWriter {
  /** The length of a null array. */
  public static final int NULL_LENGTH = -1;

  private static final int FIRST_CAPACITY = 64;

  private byte[] bytes;
  private int size;
  private final boolean flexible;

  public FieldWriter(boolean flexible) {
    this(flexible, FIRST_CAPACITY);
  }

  /** For a message of known size, which is then never copied. */
  public FieldWriter(boolean flexible, int capacity) {
    this.flexible = flexible;
    this.bytes = new byte[capacity];
  }

  /** The bytes of a text, without its length. */
  public static int sizeOf(@Nullable String text) {
    return text == null ? 0 : text.getBytes(StandardCharsets.UTF_8).length;
  }

  public byte[] toBytes() {
    // A full array is never written again.
    return size == bytes.length ? bytes : Arrays.copyOf(bytes, size);
  }

  public FieldWriter int8(int value) {
    room(Byte.BYTES);
    bytes[size++] = (byte) value;
    return this;
  }

  public FieldWriter int16(int value) {
    return int8(value >> 8).int8(value);
  }

  public FieldWriter int32(int value) {
    return int16(value >> 16).int16(value);
  }

  public FieldWriter int64(long value) {
    return int32((int) (value >> 32)).int32((int) value);
  }

  public FieldWriter uuid(TopicId id) {
    return int64(id.mostSignificantBits()).int64(id.leastSignificantBits());
  }

  public FieldWriter string(@Nullable String text) {
    if (text == null) {
      return flexible ? unsignedVarint(0) : int16(-1);
    }
    byte[] utf8 = text.getBytes(StandardCharsets.UTF_8);
    if (utf8.length > Short.MAX_VALUE) {
      throw new IllegalArgumentException("a string of " + utf8.length + " bytes is too long");
    }
    if (flexible) {
      unsignedVarint(utf8.length + 1);
    } else {
      int16(utf8.length);
    }
    return raw(utf8);
  }

  public FieldWriter bytes(byte[] value) {
    if (flexible) {
      unsignedVarint(value.length + 1);
    } else {
      int32(value.length);
    }
    return raw(value);
  }

  /** Writes the number of elements, or {@link #NULL_LENGTH}. */
  public FieldWriter arrayLength(int length) {
    return flexible ? unsignedVarint(length + 1) : int32(length);
  }

  public FieldWriter strings(Collection<String> texts) {
    arrayLength(texts.size());
    texts.forEach(this::string);
    return this;
  }

  public FieldWriter ints(Collection<Integer> numbers) {
    arrayLength(numbers.size());
    numbers.forEach(this::int32);
    return this;
  }

  /** Writes an empty list of tagged fields; nothing in a message that is not flexible. */
  public FieldWriter endOfStructure() {
    return flexible ? unsignedVarint(0) : this;
  }

  /** Writes one tagged field and ends the structure. Flexible messages only. */
  public FieldWriter taggedField(int tag, byte[] content) {
    return unsignedVarint(1).unsignedVarint(tag).unsignedVarint(content.length).raw(content);
  }

  /** Ends a structure whose only tagged field is a number; the default 0 is not written. */
  public FieldWriter endWithLong(int tag, long number) {
    return number == 0 ? endOfStructure() : taggedField(tag, ofLong(number));
  }

  /** Writes tagged fields and ends the structure. Flexible messages only. */
  public FieldWriter taggedFields(SortedMap<Integer, byte[]> fields) {
    unsignedVarint(fields.size());
    fields.forEach(
        (tag, content) -> unsignedVarint(tag).unsignedVarint(content.length).raw(content));
    return this;
  }

  public FieldWriter unsignedVarint(int value) {
    int rest = value;
    while ((rest & ~0x7F) != 0) {
      int8((rest & 0x7F) | 0x80);
      rest >>>= 7;
    }
    return int8(rest);
  }

  private FieldWriter raw(byte[] content) {
    room(content.length);
    System.arraycopy(content, 0, bytes, size, content.length);
    size += content.length;
    return this;
  }

  private void room(int more) {
    if (bytes.length - size < more) {
      bytes = Arrays.copyOf(bytes, Math.max(bytes.length * 2, size + more));
    }
  }

  /** The number in eight bytes, big-endian. */
  public static byte[] ofLong(long value) {
    return ByteBuffer.allocate(Long.BYTES).putLong(value).array();
  }
}
