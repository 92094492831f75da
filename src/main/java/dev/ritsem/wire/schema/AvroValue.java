package dev.ritsem.wire.schema;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.LocalDate;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import org.apache.avro.LogicalType;
import org.apache.avro.LogicalTypes;
import org.apache.avro.Schema;

/**
 * A value in Avro's binary encoding, on its way to JSON. Avro's own readers allocate what a length
 * claims; this one only what the value has. The generator limits the depth.
 */
final class AvroValue {
  /** A value is read up to this many parts, because a few bytes can stand for very many. */
  private static final int PARTS_MAX = 1_000_000;

  /** Larger decimals are written as bytes: their digits take too long to compute. */
  private static final int DECIMAL_BYTES_MAX = 1_000;

  private final ByteBuffer in;
  private final JsonGenerator out;

  /**
   * Whether it is in the JSON encoding of the specification. If not, unions are plain, and dates,
   * times and decimals are written as people read them.
   */
  private final boolean isStandard;

  private int parts;

  AvroValue(ByteBuffer in, JsonGenerator out, boolean isStandard) {
    this.isStandard = isStandard;
    this.in = in;
    this.out = out;
  }

  /** Writes the next value. */
  void write(Schema schema) throws IOException {
    if (++parts > PARTS_MAX) {
      throw new IOException(
          String.format(Locale.ROOT, "the value has more than %,d elements", PARTS_MAX));
    }
    switch (schema.getType()) {
      case NULL -> out.writeNull();
      case BOOLEAN -> out.writeBoolean(flag());
      case INT -> number(schema, ZigZag.readInt(in));
      case LONG -> number(schema, ZigZag.readLong(in));
      case FLOAT -> out.writeNumber(Float.intBitsToFloat(Integer.reverseBytes(in.getInt())));
      case DOUBLE -> out.writeNumber(Double.longBitsToDouble(Long.reverseBytes(in.getLong())));
      case STRING -> out.writeString(text());
      case BYTES -> bytes(schema, take(ZigZag.readLong(in)));
      case FIXED -> bytes(schema, take(schema.getFixedSize()));
      case ENUM -> out.writeString(schema.getEnumSymbols().get(ZigZag.readInt(in)));
      case UNION -> branch(schema.getTypes().get(ZigZag.readInt(in)));
      case ARRAY -> {
        out.writeStartArray();
        for (long left = block(); left > 0; left = left == 1 ? block() : left - 1) {
          write(schema.getElementType());
        }
        out.writeEndArray();
      }
      case MAP -> {
        out.writeStartObject();
        for (long left = block(); left > 0; left = left == 1 ? block() : left - 1) {
          out.writeFieldName(text());
          write(schema.getValueType());
        }
        out.writeEndObject();
      }
      case RECORD -> {
        out.writeStartObject();
        for (Schema.Field field : schema.getFields()) {
          out.writeFieldName(field.name());
          write(field.schema());
        }
        out.writeEndObject();
      }
    }
  }

  private void branch(Schema schema) throws IOException {
    if (isStandard && schema.getType() != Schema.Type.NULL) {
      out.writeStartObject();
      out.writeFieldName(schema.getFullName());
      write(schema);
      out.writeEndObject();
    } else {
      write(schema);
    }
  }

  private boolean flag() throws IOException {
    byte flag = in.get();
    if (flag != 0 && flag != 1) {
      throw new IOException("a boolean is neither 0 nor 1");
    }
    return flag == 1;
  }

  /** The number of the next members of an array or map. If it is negative, their size follows. */
  private long block() throws IOException {
    long count = ZigZag.readLong(in);
    if (count < 0) {
      var _ = ZigZag.readLong(in);
    }
    return Math.absExact(count);
  }

  private byte[] take(long size) throws IOException {
    if (size < 0 || size > in.remaining()) {
      throw new IOException("the value is truncated");
    }
    byte[] bytes = new byte[(int) size];
    in.get(bytes);
    return bytes;
  }

  private String text() throws IOException {
    return new String(take(ZigZag.readLong(in)), StandardCharsets.UTF_8);
  }

  private void number(Schema schema, long value) throws IOException {
    LogicalType type = schema.getLogicalType();
    switch (isStandard || type == null ? "" : type.getName()) {
      case "date" -> out.writeString(LocalDate.ofEpochDay(value).toString());
      case "timestamp-millis" -> out.writeString(Instant.ofEpochMilli(value).toString());
      case "timestamp-micros" ->
          out.writeString(Instant.EPOCH.plus(value, ChronoUnit.MICROS).toString());
      case "timestamp-nanos" -> out.writeString(Instant.EPOCH.plusNanos(value).toString());
      default -> out.writeNumber(value);
    }
  }

  private void bytes(Schema schema, byte[] value) throws IOException {
    if (isStandard) {
      out.writeString(new String(value, StandardCharsets.ISO_8859_1));
    } else if (schema.getLogicalType() instanceof LogicalTypes.Decimal decimal
        && value.length > 0
        && value.length <= DECIMAL_BYTES_MAX) {
      out.writeNumber(new BigDecimal(new BigInteger(value), decimal.getScale()));
    } else {
      out.writeBinary(value);
    }
  }
}
