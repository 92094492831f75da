package dev.ritsem.base.limit;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Estimates the heap that an immutable value keeps alive, by following its fields and collections.
 * Unlike a formula, this cannot miss a field that is added later. It takes about as long as
 * encoding the value.
 */
public final class HeapSize {
  private static final String OWN_CLASSES = "dev.ritsem.";
  private static final String MESSAGE_CLASSES = "org.apache.kafka.common.message.";
  private static final int HEADER_BYTES = 16;
  private static final int FIELD_BYTES = 6;
  private static final int TEXT_BYTES = 48;
  private static final int COLLECTION_BYTES = 48;

  /** The node of a map or set. */
  private static final int ENTRY_BYTES = 40;

  private static final ClassValue<List<Field>> FIELDS =
      new ClassValue<>() {
        @Override
        protected List<Field> computeValue(Class<?> type) {
          List<Field> fields =
              Arrays.stream(type.getDeclaredFields())
                  .filter(field -> !Modifier.isStatic(field.getModifiers()))
                  .toList();
          fields.forEach(field -> field.setAccessible(true));
          return fields;
        }
      };

  /** Whether to count an object that is reached. */
  private final Predicate<Object> counts;

  /** How the names of the classes begin whose fields are followed. */
  private final String followed;

  private final long max;

  /** The bytes of the elements that have been measured to their end. */
  private long counted;

  private HeapSize(long max, Predicate<Object> counts, String followed) {
    this.followed = followed;
    this.counts = counts;
    this.max = max;
  }

  /** The estimate in bytes. The value must not refer to services, threads or callbacks. */
  public static long of(@Nullable Object value) {
    return value instanceof String text ? ofText(text) : upTo(Long.MAX_VALUE, value);
  }

  /** The lesser of {@code max} and the estimate. Takes no longer than for a value of that size. */
  public static long upTo(long max, @Nullable Object value) {
    Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    return Math.min(max, new HeapSize(max, seen::add, OWN_CLASSES).measure(value));
  }

  /**
   * The estimate for a copy that shares no objects, as a replay may make one. It is the same for
   * equal values. The value must have no cycles.
   */
  public static long ofCopy(@Nullable Object value) {
    return new HeapSize(Long.MAX_VALUE, object -> true, OWN_CLASSES).measure(value);
  }

  /** The estimate for a decoded message of Kafka's protocol, without its records. */
  public static long ofMessage(Object message) {
    return new HeapSize(Long.MAX_VALUE, object -> true, MESSAGE_CLASSES).measure(message);
  }

  /** A string takes two bytes for each character unless all are in Latin-1. */
  private static long ofText(String text) {
    for (int i = 0; i < text.length(); i++) {
      if (text.charAt(i) >>> Byte.SIZE != 0) {
        return TEXT_BYTES + 2L * text.length();
      }
    }
    return TEXT_BYTES + (long) text.length();
  }

  private long measure(@Nullable Object value) {
    if (value == null || value instanceof Enum<?>) {
      return 0;
    } else if (value instanceof Number) {
      return HEADER_BYTES;
    } else if (!counts.test(value)) {
      return 0;
    } else if (value instanceof String text) {
      return ofText(text);
    } else if (value instanceof byte[] bytes) {
      return HEADER_BYTES + (long) bytes.length;
    } else if (value instanceof ByteBuffer bytes) {
      return COLLECTION_BYTES + (long) bytes.capacity();
    } else if (value instanceof Optional<?> optional) {
      return HEADER_BYTES + measure(optional.orElse(null));
    } else if (value instanceof Map<?, ?> map) {
      return ofElements(map.keySet(), ENTRY_BYTES) + ofElements(map.values(), 0);
    } else if (value instanceof Iterable<?> elements && !(value instanceof Path)) {
      return ofElements(elements, value instanceof List<?> ? FIELD_BYTES : ENTRY_BYTES);
    }
    return value.getClass().getName().startsWith(followed) && !value.getClass().isHidden()
        ? ofFields(value)
        : COLLECTION_BYTES;
  }

  private long ofElements(Iterable<?> elements, int bytesEach) {
    long bytes = COLLECTION_BYTES;
    for (Object element : elements) {
      long before = counted;
      long ofElement = bytesEach + measure(element);
      bytes += ofElement;
      counted = before + ofElement;
      if (counted >= max) {
        break;
      }
    }
    return bytes;
  }

  private long ofFields(Object value) {
    long bytes = HEADER_BYTES;
    for (Field field : FIELDS.get(value.getClass())) {
      try {
        bytes += FIELD_BYTES + (field.getType().isPrimitive() ? 0 : measure(field.get(value)));
      } catch (IllegalAccessException e) {
        throw new IllegalStateException("cannot read " + field, e);
      }
    }
    return bytes;
  }
}
