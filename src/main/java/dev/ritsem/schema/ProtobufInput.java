package dev.ritsem.schema;

import com.fasterxml.jackson.databind.JsonNode;
import com.squareup.wire.schema.EnumType;
import com.squareup.wire.schema.Field;
import com.squareup.wire.schema.MessageType;
import com.squareup.wire.schema.ProtoType;
import com.squareup.wire.schema.Schema;
import java.io.IOException;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import okio.ByteString;

/**
 * Messages in JSON on their way to Protobuf: makes of them what Wire encodes, which is also what
 * {@link ProtobufValues} gets from it.
 */
record ProtobufInput(Schema schema) {
  private static final Set<ProtoType> INTEGERS =
      Set.of(
          ProtoType.INT32,
          ProtoType.SINT32,
          ProtoType.UINT32,
          ProtoType.FIXED32,
          ProtoType.SFIXED32);

  private static final Set<ProtoType> UNSIGNED =
      Set.of(ProtoType.UINT32, ProtoType.FIXED32, ProtoType.UINT64, ProtoType.FIXED64);

  /** A message. Missing fields have their defaults. */
  Map<String, Object> message(MessageType type, JsonNode value, String place) throws IOException {
    require(value.isObject(), place, "an object");
    Map<String, Object> members = new LinkedHashMap<>();
    for (Map.Entry<String, JsonNode> entry : value.properties()) {
      Field field =
          type.getFieldsAndOneOfFields().stream()
              .filter(one -> one.getName().equals(entry.getKey()))
              .findFirst()
              .orElseThrow(
                  () -> new IOException("%s has no field %s".formatted(place, entry.getKey())));
      if (!entry.getValue().isNull()) {
        members.put(field.getName(), field(field, entry.getValue(), place + "." + field.getName()));
      }
    }
    return members;
  }

  private Object field(Field field, JsonNode value, String place) throws IOException {
    ProtoType type = Objects.requireNonNull(field.getType());
    if (type.isMap()) {
      require(value.isObject(), place, "an object");
      Map<Object, Object> members = new LinkedHashMap<>();
      for (Map.Entry<String, JsonNode> entry : value.properties()) {
        members.put(
            key(Objects.requireNonNull(type.getKeyType()), entry.getKey(), place),
            one(
                Objects.requireNonNull(type.getValueType()),
                entry.getValue(),
                place + "." + entry.getKey()));
      }
      return members;
    }
    if (!field.isRepeated()) {
      return one(type, value, place);
    }
    require(value.isArray(), place, "an array");
    List<Object> members = new ArrayList<>();
    for (int i = 0; i < value.size(); i++) {
      members.add(one(type, value.get(i), "%s[%d]".formatted(place, i)));
    }
    return members;
  }

  private static Object key(ProtoType type, String text, String place) throws IOException {
    try {
      if (type.equals(ProtoType.STRING)) {
        return text;
      }
      if (type.equals(ProtoType.BOOL)) {
        return Boolean.valueOf(text);
      }
      return INTEGERS.contains(type) ? (Object) Integer.valueOf(text) : Long.valueOf(text);
    } catch (NumberFormatException e) {
      throw new IOException("%s has numbers as keys, and not %s".formatted(place, text), e);
    }
  }

  private Object one(ProtoType type, JsonNode value, String place) throws IOException {
    if (schema.getType(type) instanceof MessageType message) {
      return message(message, value, place);
    }
    if (schema.getType(type) instanceof EnumType constants) {
      require(constants.constant(value.asText()) != null, place, "a constant of " + type);
      return value.asText();
    }
    if (type.equals(ProtoType.STRING)) {
      require(value.isTextual(), place, "a text");
      return value.textValue();
    }
    if (type.equals(ProtoType.BYTES)) {
      require(value.isTextual(), place, "a text in base64");
      return ByteString.of(value.binaryValue());
    }
    if (type.equals(ProtoType.BOOL)) {
      require(value.isBoolean(), place, "true or false");
      return value.booleanValue();
    }
    if (type.equals(ProtoType.DOUBLE) || type.equals(ProtoType.FLOAT)) {
      require(value.isNumber(), place, "a number");
      return type.equals(ProtoType.FLOAT) ? (Object) value.floatValue() : value.doubleValue();
    }
    require(value.isIntegralNumber(), place, "a whole number");
    require(isInRange(type, value.bigIntegerValue()), place, "in the range of " + type);
    // Unsigned numbers have the same bits as these.
    return INTEGERS.contains(type) ? (Object) (int) value.longValue() : value.longValue();
  }

  private static boolean isInRange(ProtoType type, BigInteger number) {
    int bits = INTEGERS.contains(type) ? Integer.SIZE : Long.SIZE;
    return UNSIGNED.contains(type)
        ? number.signum() >= 0 && number.bitLength() <= bits
        : number.bitLength() < bits;
  }

  private static void require(boolean fits, String place, String wanted) throws IOException {
    if (!fits) {
      throw new IOException("%s must be %s".formatted(place, wanted));
    }
  }
}
