package dev.ritsem.wire.schema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.BinaryNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.ritsem.base.limit.TaskAttempt;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.temporal.ChronoUnit;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.apache.avro.LogicalType;
import org.apache.avro.LogicalTypes;
import org.apache.avro.Schema;
import org.apache.avro.util.internal.Accessor;
import org.jspecify.annotations.Nullable;

/**
 * A value in JSON on its way to Avro's binary encoding: takes what {@link AvroValue} writes. A
 * missing field has its default.
 */
final class AvroInput {
  private static final int PLACE_LENGTH_MAX = 200;

  /** Characters of a value in a message. */
  private static final int SHOWN_MAX = 100;

  /** Defaults and sizes come from the schema, so a short text can stand for a large value. */
  private static final int BYTES_MAX = 8_000_000;

  private static final int PARTS_MAX = 1_000_000;

  /** The types and fields that are tried. Each part can be tried against a whole schema. */
  private static final int CHECKS_MAX = 10 * PARTS_MAX;

  private static final int CHECKS_PER_CHECKPOINT = 1_000;

  /** Levels of all types. The default of a field can contain its record, without end. */
  private static final int DEPTH_MAX = 500;

  /** More digits take too long to compute. */
  private static final int SCALE_MAX = 1_000;

  private final ByteArrayOutputStream out = new ByteArrayOutputStream();

  /** Converted once: in a recursive record each level would hold a copy. */
  private final IdentityHashMap<Schema.Field, JsonNode> defaults = new IdentityHashMap<>();

  private int parts;
  private int checks;
  private int depth;

  /** The bytes of a value. */
  static ByteBuffer bytesOf(Schema schema, JsonNode value) throws IOException {
    AvroInput input = new AvroInput();
    input.write(schema, value, "the value");
    return ByteBuffer.wrap(input.out.toByteArray());
  }

  /**
   * Writes the next value.
   *
   * @param place names it in messages
   */
  private void write(Schema schema, JsonNode value, String place) throws IOException {
    long fixedBytes = schema.getType() == Schema.Type.FIXED ? schema.getFixedSize() : 0;
    if (++parts > PARTS_MAX || out.size() + fixedBytes > BYTES_MAX) {
      throw new IOException(
          String.format(
              Locale.ROOT, "the value exceeds %,d elements or %,d bytes", PARTS_MAX, BYTES_MAX));
    }
    TaskAttempt.leaveQuickThreadsFor(out.size() + fixedBytes);
    boolean isExplainedLater = schema.getType() == Schema.Type.RECORD && value.isObject();
    if (!isExplainedLater && !fits(schema, value)) {
      throw new IOException(
          "%s must be %s, but is %s".formatted(place, schema.getType().getName(), cut(value)));
    }
    if (++depth > DEPTH_MAX) {
      throw new IOException("the value is nested more than %s levels deep".formatted(DEPTH_MAX));
    }
    switch (schema.getType()) {
      case NULL -> {
        // It has no bytes.
      }
      case BOOLEAN -> out.write(value.booleanValue() ? 1 : 0);
      case INT, LONG -> ZigZag.writeLong(number(schema, value, place), out);
      case FLOAT ->
          writeNumber(
              ByteBuffer.allocate(Float.BYTES)
                  .order(ByteOrder.LITTLE_ENDIAN)
                  .putFloat(value.floatValue()));
      case DOUBLE ->
          writeNumber(
              ByteBuffer.allocate(Double.BYTES)
                  .order(ByteOrder.LITTLE_ENDIAN)
                  .putDouble(value.doubleValue()));
      case STRING -> writeWithLength(value.textValue().getBytes(StandardCharsets.UTF_8));
      case BYTES -> writeWithLength(bytes(schema, value));
      case FIXED -> fixed(schema, value, place);
      case ENUM -> ZigZag.writeLong(schema.getEnumOrdinal(value.textValue()), out);
      case UNION -> union(schema.getTypes(), value, place);
      case ARRAY -> array(schema.getElementType(), value, place);
      case MAP -> map(schema.getValueType(), value, place);
      case RECORD -> record(schema, value, place);
    }
    depth--;
  }

  /** Whether a value may be of this type, without a look at its parts. */
  private boolean fits(Schema schema, JsonNode value) throws IOException {
    countCheck();
    return switch (schema.getType()) {
      case NULL -> value.isNull();
      case BOOLEAN -> value.isBoolean();
      case INT, LONG ->
          value.isIntegralNumber() || (value.isTextual() && schema.getLogicalType() != null);
      case FLOAT, DOUBLE -> value.isNumber();
      case STRING -> value.isTextual();
      case BYTES, FIXED ->
          value.isTextual()
              || value.isBinary()
              || (value.isNumber() && schema.getLogicalType() instanceof LogicalTypes.Decimal);
      case ENUM -> value.isTextual() && schema.hasEnumSymbol(value.textValue());
      case ARRAY -> value.isArray();
      case MAP -> value.isObject();
      case RECORD -> value.isObject() && hasRequiredFields(schema, value);
      case UNION -> true;
    };
  }

  private boolean hasRequiredFields(Schema schema, JsonNode value) throws IOException {
    for (Schema.Field field : schema.getFields()) {
      countCheck();
      if (!field.hasDefaultValue() && !value.has(field.name())) {
        return false;
      }
    }
    return true;
  }

  private void countCheck() throws IOException {
    if (++checks > CHECKS_MAX) {
      throw new IOException(
          String.format(
              Locale.ROOT,
              "finding the types of the value takes more than %,d checks",
              CHECKS_MAX));
    }
    if (checks % CHECKS_PER_CHECKPOINT == 0) {
      TaskAttempt.checkpoint();
    }
  }

  // These buffers are arrays of their own.
  @SuppressWarnings("ByteBufferBackingArray")
  private void writeNumber(ByteBuffer number) {
    out.writeBytes(number.array());
  }

  private void writeWithLength(byte[] bytes) {
    ZigZag.writeLong(bytes.length, out);
    out.writeBytes(bytes);
  }

  private static long number(Schema schema, JsonNode value, String place) throws IOException {
    if (value.isTextual()) {
      return time(schema.getLogicalType(), value.textValue(), place);
    }
    if (schema.getType() == Schema.Type.INT
        ? !value.canConvertToInt()
        : !value.canConvertToLong()) {
      throw new IOException("%s is too large: %s".formatted(place, value));
    }
    return value.longValue();
  }

  private static long time(@Nullable LogicalType type, String text, String place)
      throws IOException {
    try {
      return switch (type == null ? "" : type.getName()) {
        case "date" -> LocalDate.parse(text).toEpochDay();
        case "timestamp-millis" -> Instant.parse(text).toEpochMilli();
        case "timestamp-micros" -> ChronoUnit.MICROS.between(Instant.EPOCH, Instant.parse(text));
        case "timestamp-nanos" -> ChronoUnit.NANOS.between(Instant.EPOCH, Instant.parse(text));
        default -> throw new IOException("%s must be a number".formatted(place));
      };
    } catch (DateTimeException e) {
      throw new IOException(
          "%s must have the form 2026-11-20 or 2026-11-20T08:00:00Z, but is %s"
              .formatted(place, text),
          e);
    }
  }

  private static byte[] bytes(Schema schema, JsonNode value) throws IOException {
    if (!(schema.getLogicalType() instanceof LogicalTypes.Decimal decimal) || !value.isNumber()) {
      return value.binaryValue();
    }
    if (decimal.getScale() > SCALE_MAX
        || !Double.isFinite(value.doubleValue())
        || Math.abs((long) value.decimalValue().scale()) > SCALE_MAX) {
      throw new IOException(
          "the decimal has too many digits for a number: pass its bytes in base64");
    }
    return new BigDecimal(value.asText())
        .setScale(decimal.getScale(), RoundingMode.HALF_EVEN)
        .unscaledValue()
        .toByteArray();
  }

  private void fixed(Schema schema, JsonNode value, String place) throws IOException {
    byte[] bytes = bytes(schema, value);
    int missing = schema.getFixedSize() - bytes.length;
    if (missing < 0 || (missing > 0 && !value.isNumber())) {
      throw new IOException("%s must be %s bytes long".formatted(place, schema.getFixedSize()));
    }
    for (int i = 0; i < missing; i++) {
      // The sign goes on in front of a number.
      out.write(bytes[0] < 0 ? -1 : 0);
    }
    out.writeBytes(bytes);
  }

  private void union(List<Schema> types, JsonNode value, String place) throws IOException {
    int index = branch(types, value);
    if (index < 0) {
      throw new IOException(
          "%s must be one of %s, but is %s"
              .formatted(place, types.stream().map(Schema::getName).toList(), cut(value)));
    }
    ZigZag.writeLong(index, out);
    write(types.get(index), value, place);
  }

  /** The index of the first type that fits; -1 if none does. */
  private int branch(List<Schema> types, JsonNode value) throws IOException {
    for (int i = 0; i < types.size(); i++) {
      if (fits(types.get(i), value)) {
        return i;
      }
    }
    return -1;
  }

  private void array(Schema element, JsonNode value, String place) throws IOException {
    if (!value.isEmpty()) {
      ZigZag.writeLong(value.size(), out);
      for (int i = 0; i < value.size(); i++) {
        write(element, value.get(i), below(place, "[", i + "]"));
      }
    }
    ZigZag.writeLong(0, out);
  }

  private void map(Schema type, JsonNode value, String place) throws IOException {
    if (!value.isEmpty()) {
      ZigZag.writeLong(value.size(), out);
      for (Map.Entry<String, JsonNode> entry : value.properties()) {
        writeWithLength(entry.getKey().getBytes(StandardCharsets.UTF_8));
        write(type, entry.getValue(), below(place, ".", entry.getKey()));
      }
    }
    ZigZag.writeLong(0, out);
  }

  private void record(Schema schema, JsonNode value, String place) throws IOException {
    for (Iterator<String> names = value.fieldNames(); names.hasNext(); ) {
      String name = names.next();
      if (schema.getField(name) == null) {
        throw new IOException("%s has no field %s".formatted(place, name));
      }
    }
    for (Schema.Field field : schema.getFields()) {
      JsonNode given = value.get(field.name());
      if (given == null && !field.hasDefaultValue()) {
        throw new IOException("%s is missing the field %s".formatted(place, field.name()));
      }
      write(
          field.schema(),
          given == null ? defaultOf(field) : given,
          below(place, ".", field.name()));
    }
  }

  /** Every level holds its place, so a long one keeps only its end. */
  private static String below(String place, String separator, String name) {
    String next = place + separator + name.substring(0, Math.min(name.length(), PLACE_LENGTH_MAX));
    return next.length() <= PLACE_LENGTH_MAX
        ? next
        : "…" + next.substring(next.length() - PLACE_LENGTH_MAX);
  }

  /** The default of a field that has one, as this class takes it. */
  JsonNode defaultOf(Schema.Field field) throws IOException {
    JsonNode known = defaults.get(field);
    if (known == null) {
      known = withBytes(field.schema(), Accessor.defaultValue(field));
      defaults.put(field, known);
    }
    return known;
  }

  /** A default has a character for each byte, not base64. What does not fit stays as it is. */
  private JsonNode withBytes(Schema schema, JsonNode value) throws IOException {
    if (!fits(schema, value)) {
      return value;
    }
    return switch (schema.getType()) {
      case BYTES, FIXED ->
          value.isTextual()
              ? BinaryNode.valueOf(value.textValue().getBytes(StandardCharsets.ISO_8859_1))
              : value;
      case UNION -> {
        int index = branch(schema.getTypes(), value);
        yield index < 0 ? value : withBytes(schema.getTypes().get(index), value);
      }
      case ARRAY -> {
        ArrayNode elements = JsonNodeFactory.instance.arrayNode();
        for (JsonNode element : value) {
          elements.add(withBytes(schema.getElementType(), element));
        }
        yield elements;
      }
      case MAP, RECORD -> membersWithBytes(schema, value);
      default -> value;
    };
  }

  /** Avro ignores the members of a default that its record does not have. */
  private JsonNode membersWithBytes(Schema schema, JsonNode value) throws IOException {
    ObjectNode members = JsonNodeFactory.instance.objectNode();
    for (Map.Entry<String, JsonNode> member : value.properties()) {
      String name = member.getKey();
      if (schema.getType() == Schema.Type.MAP) {
        members.set(name, withBytes(schema.getValueType(), member.getValue()));
      } else if (schema.getField(name) != null) {
        members.set(name, withBytes(schema.getField(name).schema(), member.getValue()));
      }
    }
    return members;
  }

  private static String cut(JsonNode value) {
    String text = value.toString();
    return text.length() <= SHOWN_MAX ? text : text.substring(0, SHOWN_MAX) + "…";
  }
}
