package dev.ritsem.wire.record;

import dev.ritsem.base.TopicId;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A reader for the fields of internal records: those of coordinators and of Kafka's controller. The
 * counterpart of {@link FieldWriter}. Skips unknown tagged fields. Throws an {@link
 * IllegalArgumentException} or a {@link java.nio.BufferUnderflowException} for a corrupt record.
 */
public final class FieldReader {
  private static final int LARGEST_SHIFT = 28;

  private final ByteBuffer buffer;
  private final boolean flexible;

  public FieldReader(ByteBuffer buffer, boolean flexible) {
    this.buffer = buffer;
    this.flexible = flexible;
  }

  public byte int8() {
    return buffer.get();
  }

  public short int16() {
    return buffer.getShort();
  }

  public int int32() {
    return buffer.getInt();
  }

  public long int64() {
    return buffer.getLong();
  }

  public TopicId uuid() {
    return new TopicId(buffer.getLong(), buffer.getLong());
  }

  public String string() {
    String text = nullableString();
    if (text == null) {
      throw new IllegalArgumentException("a non-nullable string is null");
    }
    return text;
  }

  public @Nullable String nullableString() {
    int length = flexible ? unsignedVarint() - 1 : buffer.getShort();
    return length < 0 ? null : new String(raw(length), StandardCharsets.UTF_8);
  }

  public byte[] bytes() {
    return raw(flexible ? unsignedVarint() - 1 : buffer.getInt());
  }

  public byte @Nullable [] nullableBytes() {
    int length = flexible ? unsignedVarint() - 1 : buffer.getInt();
    return length < 0 ? null : raw(length);
  }

  /** Reads an array with the supplier for each element. */
  public <T> List<T> array(Supplier<T> element) {
    return elements(arrayLength(), element);
  }

  /** Reads a nullable array with the supplier for each element. */
  public <T> @Nullable List<T> nullableArray(Supplier<T> element) {
    int length = nullableArrayLength();
    return length < 0 ? null : elements(length, element);
  }

  private static <T> List<T> elements(int length, Supplier<T> element) {
    List<T> elements = new ArrayList<>(length);
    for (int i = 0; i < length; i++) {
      elements.add(element.get());
    }
    return elements;
  }

  /** Reads a nullable array of numbers. */
  public @Nullable List<Integer> nullableInts() {
    int length = nullableArrayLength();
    if (length < 0) {
      return null;
    }
    List<Integer> numbers = new ArrayList<>(length);
    for (int i = 0; i < length; i++) {
      numbers.add(int32());
    }
    return numbers;
  }

  public int arrayLength() {
    int length = nullableArrayLength();
    if (length < 0) {
      throw new IllegalArgumentException("a non-nullable array is null");
    }
    return length;
  }

  private int nullableArrayLength() {
    int length = flexible ? unsignedVarint() - 1 : buffer.getInt();
    if (length > buffer.remaining()) {
      throw new IllegalArgumentException(
          "invalid array length " + length + " with " + buffer.remaining() + " bytes remaining");
    }
    return length;
  }

  /** Skips the tagged fields of a structure. */
  public void endOfStructure() {
    taggedFields(tag -> {});
  }

  /** Ends a structure whose only tagged field is a number, 0 if it is missing. */
  public long endWithLong(int tag) {
    Long number = this.<Long>taggedField(tag, this::int64);
    return number == null ? 0 : number;
  }

  /**
   * Reads the tagged fields of a structure and returns the known one.
   *
   * @return null if the field is missing
   */
  public <T> @Nullable T taggedField(int known, Supplier<? extends @Nullable T> field) {
    List<T> found = new ArrayList<>(1);
    taggedFields(tag -> {
      T content = tag == known ? field.get() : null;
      if (content != null) {
        found.add(content);
      }
    });
    return found.isEmpty() ? null : found.get(0);
  }

  /**
   * Reads the tagged fields of a structure.
   *
   * @param field called with each tag; may read the content
   */
  public void taggedFields(IntConsumer field) {
    if (!flexible) {
      return;
    }
    for (int rest = unsignedVarint(); rest > 0; rest--) {
      int tag = unsignedVarint();
      int length = unsignedVarint();
      if (length < 0 || length > buffer.remaining()) {
        throw new IllegalArgumentException("invalid tagged field length " + length);
      }
      int end = buffer.position() + length;
      field.accept(tag);
      buffer.position(end);
    }
  }

  private byte[] raw(int length) {
    if (length < 0 || length > buffer.remaining()) {
      throw new IllegalArgumentException(
          "cannot read " + length + " bytes with " + buffer.remaining() + " remaining");
    }
    byte[] content = new byte[length];
    buffer.get(content);
    return content;
  }

  public int unsignedVarint() {
    int value = 0;
    for (int shift = 0; shift <= LARGEST_SHIFT; shift += 7) {
      byte next = buffer.get();
      value |= (next & 0x7F) << shift;
      if (next >= 0) {
        return value;
      }
    }
    throw new IllegalArgumentException("a varint is longer than 5 bytes");
  }
}
