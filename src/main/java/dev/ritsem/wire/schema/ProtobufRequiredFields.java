package dev.ritsem.wire.schema;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Checks messages that were parsed or built partially. The methods {@code parseFrom} and {@code
 * build} of protobuf-java list the paths of all missing fields, which can take gigabytes.
 */
final class ProtobufRequiredFields {
  private ProtobufRequiredFields() {}

  /** Names one missing field; null if none is missing. */
  static @Nullable String problemOf(Message message) {
    return message.isInitialized()
        ? null
        : "missing required fields, such as " + firstMissing(message);
  }

  private static @Nullable String firstMissing(Message message) {
    for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
      if (field.isRequired() && !message.hasField(field)) {
        return field.getName();
      }
    }
    for (Map.Entry<FieldDescriptor, Object> field : message.getAllFields().entrySet()) {
      for (Object value :
          field.getValue() instanceof List<?> all ? all : List.of(field.getValue())) {
        String missing = value instanceof Message inner ? firstMissing(inner) : null;
        if (missing != null) {
          return ValueCheck.cut(field.getKey().getName() + "." + missing);
        }
      }
    }
    return null;
  }
}
