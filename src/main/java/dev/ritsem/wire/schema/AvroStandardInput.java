package dev.ritsem.wire.schema;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import dev.ritsem.base.limit.OperationLimit;
import dev.ritsem.base.limit.TaskAttempt;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericData;
import org.apache.avro.util.Utf8;

/**
 * A value in the JSON encoding of Avro's specification, on its way to the binary encoding. Avro's
 * own decoder first expands the whole schema, which can take minutes; the work of this class
 * depends only on the value. It follows that decoder where the specification is silent, because
 * clients of Confluent's REST proxy rely on it. The parser limits the depth.
 */
final class AvroStandardInput {
  /** Several threads encode values at the same time. */
  static final long BYTES_MAX = OperationLimit.PARSED_VALUE.bytes();

  /** One digit can stand for eight bytes, which are copied while their buffers grow. */
  private static final int VALUE_BYTES = 40;

  /** A member is kept by itself until its record or map ends. */
  private static final int MEMBER_BYTES = 200;

  private static final int STEPS_PER_CHECKPOINT = 1_000;

  /** Each level copies the bytes of its parts. */
  private static final int COPIED_BYTES_PER_STEP = 1_000;

  private static final Map<String, Double> NOT_FINITE =
      Map.of(
          "NaN", Double.NaN,
          "Infinity", Double.POSITIVE_INFINITY,
          "INF", Double.POSITIVE_INFINITY,
          "-Infinity", Double.NEGATIVE_INFINITY,
          "-INF", Double.NEGATIVE_INFINITY);

  private final JsonParser in;
  private long heldBytes;
  private int steps;

  private AvroStandardInput(JsonParser in) {
    this.in = in;
  }

  /**
   * The bytes of a value.
   *
   * @throws SchemaLimitException if it could take more than {@link #BYTES_MAX}
   */
  static byte[] bytesOf(Schema schema, String json) throws IOException {
    try (JsonParser in = JsonText.parser(json)) {
      if (in.nextToken() == null) {
        throw new IOException("the value is empty");
      }
      byte[] bytes = new AvroStandardInput(in).value(schema, ValuePlace.ROOT, true);
      if (in.nextToken() != null) {
        throw new IOException("unexpected content after the JSON value");
      }
      return bytes;
    }
  }

  /**
   * Reads from the current token to the last one of its value.
   *
   * @param isLast whether nothing follows it in the binary encoding
   */
  private byte[] value(Schema schema, ValuePlace place, boolean isLast) throws IOException {
    if (!fits(schema)) {
      throw new IOException(
          "%s must be %s, but is %.100s"
              .formatted(place, schema.getType().getName(), in.getText()));
    }
    hold(VALUE_BYTES);
    byte[] bytes =
        switch (schema.getType()) {
          case NULL -> new byte[0];
          case BOOLEAN -> new byte[] {(byte) (in.getBooleanValue() ? 1 : 0)};
          case INT -> zigZag(isInteger() ? in.getIntValue() : Math.round(in.getFloatValue()));
          case LONG -> zigZag(isInteger() ? in.getLongValue() : Math.round(in.getDoubleValue()));
          case FLOAT -> floatBytes(isText() ? (float) notFinite() : in.getFloatValue());
          case DOUBLE -> doubleBytes(isText() ? notFinite() : in.getDoubleValue());
          case STRING -> withLength(in.getText().getBytes(StandardCharsets.UTF_8));
          case BYTES -> withLength(in.getText().getBytes(StandardCharsets.ISO_8859_1));
          case FIXED -> fixed(schema.getFixedSize(), place);
          case ENUM -> zigZag(schema.getEnumOrdinal(in.getText()));
          case UNION -> union(schema, place, isLast);
          case ARRAY -> array(schema.getElementType(), place);
          case MAP -> map(schema, place);
          case RECORD -> record(schema, place, isLast);
        };
    steps += 1 + bytes.length / COPIED_BYTES_PER_STEP;
    if (steps >= STEPS_PER_CHECKPOINT) {
      steps = 0;
      TaskAttempt.checkpoint();
    }
    return bytes;
  }

  /** Whether a value of this type can begin with the current token. */
  private boolean fits(Schema schema) throws IOException {
    JsonToken token = in.currentToken();
    return switch (schema.getType()) {
      case NULL -> token == JsonToken.VALUE_NULL;
      case BOOLEAN -> token.isBoolean();
      case INT ->
          isInteger()
              || (token.isNumeric()
                  && in.getFloatValue() == (float) Math.round(in.getFloatValue()));
      case LONG ->
          isInteger()
              || (token.isNumeric()
                  && in.getDoubleValue() == (double) Math.round(in.getDoubleValue()));
      case FLOAT, DOUBLE -> token.isNumeric() || (isText() && NOT_FINITE.containsKey(in.getText()));
      case STRING, BYTES, FIXED -> isText();
      case ENUM -> isText() && schema.hasEnumSymbol(in.getText());
      case ARRAY -> token == JsonToken.START_ARRAY;
      case MAP, RECORD -> token == JsonToken.START_OBJECT;
      case UNION -> true;
    };
  }

  private boolean isInteger() {
    return in.hasToken(JsonToken.VALUE_NUMBER_INT);
  }

  private boolean isText() {
    return in.hasToken(JsonToken.VALUE_STRING);
  }

  private double notFinite() throws IOException {
    return NOT_FINITE.getOrDefault(in.getText(), Double.NaN);
  }

  private byte[] fixed(int size, ValuePlace place) throws IOException {
    byte[] bytes = in.getText().getBytes(StandardCharsets.ISO_8859_1);
    if (bytes.length != size) {
      throw new IOException(String.format(Locale.ROOT, "%s must be %,d bytes long", place, size));
    }
    return bytes;
  }

  private byte[] union(Schema schema, ValuePlace place, boolean isLast) throws IOException {
    if (in.hasToken(JsonToken.VALUE_NULL)) {
      return zigZag(branch(schema, "null", place));
    }
    if (!in.hasToken(JsonToken.START_OBJECT) || !nextMember()) {
      throw new IOException(
          place
              + " must be null or an object that names a type of the union, such as"
              + " {\"string\":\"a\"}");
    }
    int index = branch(schema, in.currentName(), place);
    in.nextToken();
    byte[] bytes = value(schema.getTypes().get(index), place, isLast);
    skipOtherMembers();
    return behind(index, bytes);
  }

  private static int branch(Schema union, String name, ValuePlace place) throws IOException {
    Integer index = union.getIndexNamed(name);
    if (index == null) {
      throw new IOException("%s has no type %.100s in its union".formatted(place, name));
    }
    return index;
  }

  private byte[] array(Schema element, ValuePlace place) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    int count = 0;
    while (in.nextToken() != JsonToken.END_ARRAY) {
      out.writeBytes(value(element, place.inside(Integer.toString(count++)), false));
    }
    return block(count, out);
  }

  private byte[] map(Schema schema, ValuePlace place) throws IOException {
    // The same table as in Avro's reader, for the same order: a key's bytes choose its partition.
    @SuppressWarnings("UndefinedEquals") // The keys of one map have one class.
    Map<CharSequence, byte[]> members = new HashMap<>(1);
    boolean hasStrings = "String".equals(schema.getProp(GenericData.STRING_PROP));
    while (nextMember()) {
      String key = in.currentName();
      in.nextToken();
      keep(
          members,
          hasStrings ? key : new Utf8(key),
          value(schema.getValueType(), place.inside(key), false));
    }
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    members.forEach((key, bytes) -> {
      out.writeBytes(withLength(key.toString().getBytes(StandardCharsets.UTF_8)));
      out.writeBytes(bytes);
    });
    release(members);
    return block(members.size(), out);
  }

  /**
   * As in Avro's decoder, defaults do not apply, an alias counts only for the field that is next,
   * and other members are ignored if they follow all fields, or if the record ends the value.
   */
  private byte[] record(Schema schema, ValuePlace place, boolean isLast) throws IOException {
    List<Schema.Field> fields = schema.getFields();
    SortedMap<Integer, byte[]> members = new TreeMap<>();
    int next = 0;
    while (next < fields.size()) {
      Schema.Field expected = fields.get(next);
      if (!nextMember()) {
        throw new IOException("%s is missing the field %.100s".formatted(place, expected.name()));
      }
      String name = in.currentName();
      Schema.Field field = expected.aliases().contains(name) ? expected : schema.getField(name);
      in.nextToken();
      if (field != null && field.pos() >= next) {
        boolean endsValue = isLast && field.pos() == fields.size() - 1;
        keep(members, field.pos(), value(field.schema(), place.inside(name), endsValue));
      } else if (isLast) {
        in.skipChildren();
      } else {
        throw new IOException("%s has an unknown or repeated field %.100s".formatted(place, name));
      }
      while (members.containsKey(next)) {
        next++;
      }
    }
    skipOtherMembers();
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    members.values().forEach(out::writeBytes);
    release(members);
    return out.toByteArray();
  }

  private boolean nextMember() throws IOException {
    return in.nextToken() == JsonToken.FIELD_NAME;
  }

  private void skipOtherMembers() throws IOException {
    while (nextMember()) {
      in.nextToken();
      in.skipChildren();
    }
  }

  private <K> void keep(Map<K, byte[]> members, K key, byte[] bytes) {
    if (members.put(key, bytes) == null) {
      hold(MEMBER_BYTES);
    }
  }

  private void release(Map<?, byte[]> members) {
    heldBytes -= (long) MEMBER_BYTES * members.size();
  }

  private void hold(int bytes) {
    heldBytes += bytes;
    if (heldBytes > BYTES_MAX) {
      throw SchemaLimitException.ofMemory(BYTES_MAX);
    }
    ValueMemory.hold(heldBytes);
  }

  /** All members of an array or map in one block, and the empty block that ends them. */
  private static byte[] block(int count, ByteArrayOutputStream members) {
    if (count > 0) {
      members.write(0);
    }
    return behind(count, members.toByteArray());
  }

  private static byte[] withLength(byte[] bytes) {
    return behind(bytes.length, bytes);
  }

  private static byte[] behind(long number, byte[] bytes) {
    byte[] first = zigZag(number);
    return ByteBuffer.allocate(first.length + bytes.length).put(first).put(bytes).array();
  }

  private static byte[] zigZag(long number) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ZigZag.writeLong(number, out);
    return out.toByteArray();
  }

  private static byte[] floatBytes(float number) {
    return ByteBuffer.allocate(Float.BYTES)
        .putInt(Integer.reverseBytes(Float.floatToIntBits(number)))
        .array();
  }

  private static byte[] doubleBytes(double number) {
    return ByteBuffer.allocate(Double.BYTES)
        .putLong(Long.reverseBytes(Double.doubleToLongBits(number)))
        .array();
  }
}
