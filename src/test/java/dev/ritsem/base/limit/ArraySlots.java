package dev.ritsem.base.limit;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Counts the slots of the arrays that an object keeps alive, also inside the JDK's collections. */
public final class ArraySlots {
  private ArraySlots() {}

  public static long of(Object root) throws ReflectiveOperationException {
    Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    Deque<Object> waiting = new ArrayDeque<>();
    waiting.add(root);
    long slots = 0;
    while (!waiting.isEmpty()) {
      Object value = waiting.remove();
      if (!seen.add(value)) {
        continue;
      }
      if (value instanceof Object[] elements) {
        slots += elements.length;
        Arrays.stream(elements).filter(Objects::nonNull).forEach(waiting::add);
      }
      for (Class<?> type = value.getClass(); isFollowed(type); type = type.getSuperclass()) {
        for (Field field : type.getDeclaredFields()) {
          if (!Modifier.isStatic(field.getModifiers()) && !field.getType().isPrimitive()) {
            Object next = read(field, value);
            if (next != null) {
              waiting.add(next);
            }
          }
        }
      }
    }
    return slots;
  }

  private static boolean isFollowed(Class<?> type) {
    return !type.isHidden()
        && (type.getName().startsWith("dev.ritsem.") || type.getName().startsWith("java.util."));
  }

  private static @Nullable Object read(Field field, Object owner)
      throws ReflectiveOperationException {
    if (field.trySetAccessible()) {
      return field.get(owner);
    }
    Class<?> type = Class.forName("sun.misc.Unsafe");
    Field instance = type.getDeclaredField("theUnsafe");
    instance.setAccessible(true);
    Object unsafe = instance.get(null);
    Object offset = type.getMethod("objectFieldOffset", Field.class).invoke(unsafe, field);
    return type.getMethod("getObject", Object.class, long.class).invoke(unsafe, owner, offset);
  }
}
