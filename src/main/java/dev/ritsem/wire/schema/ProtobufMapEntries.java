package dev.ritsem.wire.schema;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import java.util.List;

/**
 * Checks the entry types of maps that a text spells out, which protoc does and protobuf-java does
 * not. That library gives each entry the defaults of all fields that it lacks, so a few bytes could
 * stand for thousands of fields or a long text.
 */
final class ProtobufMapEntries {
  private ProtobufMapEntries() {}

  /**
   * @throws SchemaLimitException if the type is marked as an entry, and {@code map<K, V>} would not
   *     make such a type
   */
  static void check(Descriptor type) {
    if (type.getOptions().getMapEntry() && !isPair(type)) {
      throw new SchemaLimitException(
          "%s has the option map_entry, so it must have only a scalar key = 1 and a value = 2, without defaults. Use map<K, V> instead"
              .formatted(type.getFullName()));
    }
  }

  private static boolean isPair(Descriptor type) {
    List<FieldDescriptor> fields = type.getFields();
    return fields.size() == 2
        && isPlain(fields.get(0), "key", 1)
        && fields.get(0).getJavaType() != JavaType.MESSAGE
        && isPlain(fields.get(1), "value", 2)
        && !type.isExtendable();
  }

  private static boolean isPlain(FieldDescriptor field, String name, int number) {
    return field.getName().equals(name)
        && field.getNumber() == number
        && !field.isRepeated()
        && !field.hasDefaultValue()
        && field.getRealContainingOneof() == null;
  }
}
