package dev.ritsem.wire.schema;

import com.google.protobuf.Descriptors.EnumDescriptor;
import java.lang.reflect.Field;
import java.util.List;

/**
 * In protobuf-java, an enum keeps an entry of about 80 bytes for each unknown number that it has
 * seen. It removes old entries only when it sees another such number, and has no method to do so.
 */
final class UnknownConstants {
  private static final Field ENTRIES = field("unknownValues");

  /** If it is null, the enum makes both anew. */
  private static final Field QUEUE = field("cleanupQueue");

  private UnknownConstants() {}

  private static Field field(String name) {
    try {
      Field field = EnumDescriptor.class.getDeclaredField(name);
      field.setAccessible(true);
      return field;
    } catch (NoSuchFieldException e) {
      throw unsupported(e);
    }
  }

  /** Removes at least the entries that this thread has caused. Messages keep their constants. */
  static void forget(List<EnumDescriptor> enums) {
    try {
      for (EnumDescriptor type : enums) {
        if (QUEUE.get(type) != null) {
          // The library's own lock for both fields.
          synchronized (type) {
            QUEUE.set(type, null);
            ENTRIES.set(type, null);
          }
        }
      }
    } catch (IllegalAccessException e) {
      throw unsupported(e);
    }
  }

  private static IllegalStateException unsupported(ReflectiveOperationException cause) {
    return new IllegalStateException("This version of protobuf-java is not supported", cause);
  }
}
