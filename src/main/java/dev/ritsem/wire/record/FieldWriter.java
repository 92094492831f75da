package dev.ritsem.wire.record;

import dev.ritsem.base.TopicId;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collection;
import java.util.SortedMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A writer for the fields of internal records: those of coordinators and of Kafka's controller. A
 * message is either <em>flexible</em> (KIP-482: lengths are unsigned varints plus one, structures
 * end with tagged fields) or has lengths of fixed width.
 */
public final class FieldWriter {
  /** For one {@code char}. */
  private static final int UTF8_BYTES_MAX = 3;

  /** The length of a null array. */
  public static final int NULL_LENGTH = -1;

  private static final int FIRST_CAPACITY = 64;

  /** Beyond this size, {@link #encode} measures a message before it allocates a buffer. */
  private static final int GROWN_BYTES_MAX = 64 * 1024;

  private byte[] bytes;

  /** Exceeds {@link #heldBytesMax} once the message is only measured. */
  private int size;

  private final boolean flexible;
  private final int heldBytesMax;
  private final int bytesMax;

  public FieldWriter(boolean flexible) {
    this(flexible, FIRST_CAPACITY, Integer.MAX_VALUE, Integer.MAX_VALUE);
  }

  private FieldWriter(boolean flexible, int capacity, int heldBytesMax, int bytesMax) {
    this.flexible = flexible;
    this.bytes = new byte[Math.min(capacity, heldBytesMax)];
    this.heldBytesMax = heldBytesMax;
    this.bytesMax = bytesMax;
  }

  /**
   * Encodes a message whose size a client controls. A large one is measured first, so that it is in
   * the heap once, or not at all if it is too large.
   *
   * @param fields writes the same fields at each call
   * @throws ValueTooLarge if the message has more than {@code bytesMax} bytes
   */
  public static byte[] encode(boolean flexible, int bytesMax, Consumer<FieldWriter> fields) {
    FieldWriter out =
        new FieldWriter(flexible, FIRST_CAPACITY, Math.min(GROWN_BYTES_MAX, bytesMax), bytesMax);
    fields.accept(out);
    if (out.size > out.heldBytesMax) {
      out = new FieldWriter(flexible, out.size, out.size, out.size);
      fields.accept(out);
    }
    return out.toBytes();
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
    if (makeRoom(Byte.BYTES)) {
      bytes[size] = (byte) value;
    }
    size++;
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

  /** Whether a text fits into a string. Invalid bytes that were decoded take three bytes each. */
  public static boolean fits(String text) {
    return text.length() <= Short.MAX_VALUE / UTF8_BYTES_MAX
        || text.getBytes(StandardCharsets.UTF_8).length <= Short.MAX_VALUE;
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
    if (makeRoom(content.length)) {
      System.arraycopy(content, 0, bytes, size, content.length);
    }
    size += content.length;
    return this;
  }

  /** Returns false if the bytes are only counted. */
  private boolean makeRoom(int more) {
    if (more <= bytes.length - size) {
      return true;
    }
    if (more > bytesMax - size) {
      throw new ValueTooLarge(bytesMax);
    }
    if (more > heldBytesMax - size) {
      return false;
    }
    bytes = Arrays.copyOf(bytes, Math.min(heldBytesMax, Math.max(bytes.length * 2, size + more)));
    return true;
  }

  /** The number in eight bytes, big-endian. */
  public static byte[] ofLong(long value) {
    return ByteBuffer.allocate(Long.BYTES).putLong(value).array();
  }
}
