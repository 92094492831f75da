package dev.ritsem.testing;

import dev.ritsem.base.limit.HeapSize;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Measures all that an object keeps alive. Unlike {@link HeapSize} it also follows inherited
 * fields, lambdas and the classes of libraries.
 */
public final class RetainedHeap {
  private static final int OBJECT_BYTES = 16;
  private static final int FIELD_BYTES = 4;
  private static final int ENTRY_BYTES = 32;

  private final Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
  private final Deque<Object> waiting = new ArrayDeque<>();

  private RetainedHeap() {}

  public static long of(Object root) {
    RetainedHeap heap = new RetainedHeap();
    heap.reach(root);
    long bytes = 0;
    while (!heap.waiting.isEmpty()) {
      bytes += OBJECT_BYTES + heap.visit(heap.waiting.remove());
    }
    return bytes;
  }

  /**
   * By how much an action makes the live heap of the whole JVM grow. Inexact, but it also sees what
   * waits for a future.
   */
  public static long growthBy(Runnable action) {
    long before = liveBytes();
    action.run();
    return liveBytes() - before;
  }

  private static long liveBytes() {
    System.gc();
    return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
  }

  private void reach(@Nullable Object value) {
    if (value != null && !(value instanceof Enum<?>) && seen.add(value)) {
      waiting.add(value);
    }
  }

  private long visit(Object value) {
    if (value instanceof String text) {
      return HeapSize.of(text);
    } else if (value instanceof byte[] bytes) {
      return bytes.length;
    } else if (value instanceof int[] numbers) {
      return (long) Integer.BYTES * numbers.length;
    } else if (value instanceof long[] numbers) {
      return (long) Long.BYTES * numbers.length;
    } else if (value instanceof Long) {
      return Long.BYTES;
    } else if (value instanceof ByteBuffer bytes) {
      return bytes.capacity();
    } else if (value instanceof Object[] elements) {
      return visitAll(Arrays.asList(elements), FIELD_BYTES);
    } else if (!value.getClass().getModule().isNamed()) {
      return visitFields(value);
    } else if (value instanceof Map<?, ?> map) {
      return visitAll(map.keySet(), ENTRY_BYTES) + visitAll(map.values(), 0);
    } else if (value instanceof Collection<?> elements) {
      return visitAll(elements, value instanceof Set<?> ? ENTRY_BYTES : FIELD_BYTES);
    } else if (value instanceof AtomicReferenceArray<?> elements) {
      IntStream.range(0, elements.length()).mapToObj(elements::get).forEach(this::reach);
    } else if (value instanceof AtomicReference<?> reference) {
      reach(reference.get());
    } else if (value instanceof Optional<?> optional) {
      reach(optional.orElse(null));
    }
    return 0;
  }

  private long visitAll(Collection<?> elements, long bytesEach) {
    elements.forEach(this::reach);
    return elements.size() * bytesEach;
  }

  private long visitFields(Object value) {
    long bytes = 0;
    for (Class<?> type = value.getClass();
        type != null && !type.getModule().isNamed();
        type = type.getSuperclass()) {
      for (Field field : type.getDeclaredFields()) {
        if (!Modifier.isStatic(field.getModifiers())) {
          bytes += field.getType() == long.class ? Long.BYTES : FIELD_BYTES;
          reach(field.getType().isPrimitive() ? null : read(field, value));
        }
      }
    }
    return bytes;
  }

  private static @Nullable Object read(Field field, Object owner) {
    try {
      field.setAccessible(true);
      return field.get(owner);
    } catch (IllegalAccessException e) {
      throw new IllegalStateException("cannot read " + field, e);
    }
  }
}
