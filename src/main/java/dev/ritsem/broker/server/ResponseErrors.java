package dev.ritsem.broker.server;

import dev.ritsem.broker.metrics.CountArray;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.apache.kafka.common.protocol.Message;
import org.jspecify.annotations.Nullable;

/**
 * Counts the error codes in responses, for all APIs alike: each field {@code errorCode} of the
 * response and of the elements in it.
 */
final class ResponseErrors {
  /** Counts of error codes have the code plus this as index: UNKNOWN_SERVER_ERROR is -1. */
  static final int OFFSET = 1;

  private static final ClassValue<ResponseErrors> BY_CLASS =
      new ClassValue<>() {
        @Override
        protected ResponseErrors computeValue(Class<?> type) {
          return new ResponseErrors(type);
        }
      };

  /** Reads the error code; null if messages of this class have none. */
  private final @Nullable MethodHandle code;

  private final List<Elements> elements = new ArrayList<>();

  /** Messages within a message. */
  private record Elements(MethodHandle getter, ResponseErrors errors) {}

  private ResponseErrors(Class<?> type) {
    MethodHandle found = null;
    for (Method method : type.getMethods()) {
      if (method.getParameterCount() != 0) {
        continue;
      }
      if (method.getName().equals("errorCode") && method.getReturnType() == short.class) {
        found = handle(method, MethodType.methodType(short.class, Object.class));
      } else if (Collection.class.isAssignableFrom(method.getReturnType())) {
        Class<?> element = elementOf(method.getGenericReturnType());
        ResponseErrors errors = element == null ? null : new ResponseErrors(element);
        if (errors != null && (errors.code != null || !errors.elements.isEmpty())) {
          elements.add(
              new Elements(
                  handle(method, MethodType.methodType(Collection.class, Object.class)), errors));
        }
      }
    }
    code = found;
  }

  /** The class of a collection's elements, if they are messages. */
  private static @Nullable Class<?> elementOf(Type collection) {
    Type generic =
        collection instanceof Class<?> special ? special.getGenericSuperclass() : collection;
    if (generic instanceof ParameterizedType parameterized
        && parameterized.getActualTypeArguments()[0] instanceof Class<?> element
        && Message.class.isAssignableFrom(element)) {
      return element;
    }
    return null;
  }

  private static MethodHandle handle(Method method, MethodType type) {
    try {
      return MethodHandles.publicLookup().unreflect(method).asType(type);
    } catch (IllegalAccessException e) {
      throw new IllegalStateException("a message's getter is not public: " + method, e);
    }
  }

  static void count(Message response, CountArray counts) {
    BY_CLASS.get(response.getClass()).addTo(counts, response);
  }

  private void addTo(CountArray counts, Object message) {
    try {
      if (code != null) {
        int index = (short) code.invokeExact(message) + OFFSET;
        if (index >= 0 && index < counts.length()) {
          counts.add(index, 1);
        }
      }
      for (Elements one : elements) {
        Collection<?> messages = (Collection<?>) (Collection) one.getter().invokeExact(message);
        if (messages != null) {
          for (Object element : messages) {
            one.errors().addTo(counts, element);
          }
        }
      }
    } catch (RuntimeException | Error e) {
      throw e;
    } catch (Throwable e) {
      throw new IllegalStateException("a getter failed", e);
    }
  }
}
