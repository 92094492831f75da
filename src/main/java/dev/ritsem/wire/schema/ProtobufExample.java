package dev.ritsem.wire.schema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import java.util.HashSet;
import java.util.Set;

/** A message of Protobuf in JSON, made of empty texts and zeros. */
final class ProtobufExample {
  /** A few messages that use each other twice make very many parts. */
  private static final int PARTS_MAX = 1_000;

  /** A chain of messages can be deeper than JSON may be. */
  private static final int DEPTH_MAX = 50;

  private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

  /** The messages around the present place; a type can contain itself. */
  private final Set<Descriptor> open = new HashSet<>();

  private int parts;

  /** The message; lacks fields if it would be too large. */
  JsonNode message(Descriptor type) {
    ObjectNode message = JSON.objectNode();
    open.add(type);
    for (FieldDescriptor field : type.getFields()) {
      if (++parts > PARTS_MAX) {
        break;
      }
      boolean isLeftOut =
          field.getJavaType() == FieldDescriptor.JavaType.MESSAGE
              && (open.size() >= DEPTH_MAX || open.contains(field.getMessageType()));
      if (field.isMapField()) {
        message.putObject(field.getName());
      } else if (!isLeftOut && field.getRealContainingOneof() == null) {
        JsonNode value = value(field);
        message.set(
            field.getName(),
            field.isRepeated() && !value.isNull() ? JSON.arrayNode().add(value) : value);
      }
    }
    open.remove(type);
    return message;
  }

  private JsonNode value(FieldDescriptor field) {
    return switch (field.getJavaType()) {
      case MESSAGE ->
          switch (field.getMessageType().getFullName()) {
            case "google.protobuf.Timestamp" -> JSON.textNode("2026-01-31T12:00:00Z");
            case "google.protobuf.Duration" -> JSON.textNode("0s");
            default ->
                ProtobufValues.isWellKnown(field.getMessageType())
                    ? JSON.nullNode()
                    : message(field.getMessageType());
          };
      case ENUM -> JSON.textNode(field.getEnumType().getValues().get(0).getName());
      case STRING, BYTE_STRING -> JSON.textNode("");
      case BOOLEAN -> JSON.booleanNode(false);
      case INT, LONG, FLOAT, DOUBLE -> JSON.numberNode(0);
    };
  }
}
