package dev.ritsem.testing;

import dev.ritsem.wire.protocol.KeyedCollections;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Message;
import org.apache.kafka.common.record.internal.BaseRecords;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.utils.internals.ImplicitLinkedHashCollection;
import org.apache.kafka.common.utils.internals.ImplicitLinkedHashMultiCollection;

/**
 * Requests of any API in which one array is long, and the names and IDs of its elements differ but
 * have equal hashes. All other arrays have one element.
 */
public final class CollidingRequests {
  private static final int NAME_LENGTH = 32;

  /** A valid resource type, pattern type, operation and permission alike. */
  private static final byte CODE = 3;

  private static final ClassValue<List<Method>> SETTERS =
      new ClassValue<>() {
        @Override
        protected List<Method> computeValue(Class<?> message) {
          return Arrays.stream(message.getMethods())
              .filter(method -> method.getName().startsWith("set"))
              .filter(method -> method.getReturnType() == message)
              .sorted(Comparator.comparing(Method::getName))
              .toList();
        }
      };

  private final List<Method> longArray;
  private final int elements;

  private CollidingRequests(List<Method> longArray, int elements) {
    this.longArray = longArray;
    this.elements = elements;
  }

  /** One array of a request, at any depth. */
  public record Array(ApiKeys api, List<Method> setters) {
    public ApiMessage requestWith(int elements) {
      ApiMessage request = api.messageType.newRequest();
      try {
        new CollidingRequests(setters, elements).fill(request, List.of(), 0);
      } catch (ReflectiveOperationException e) {
        throw new AssertionError(this + " cannot be filled", e);
      }
      return request;
    }

    @Override
    public String toString() {
      return api.name + setters.stream().map(Method::getName).toList();
    }
  }

  public static Stream<Array> arraysOf(ApiKeys api) {
    return arraysBelow(api.messageType.newRequest().getClass(), List.of())
        .map(setters -> new Array(api, setters));
  }

  private static Stream<List<Method>> arraysBelow(Class<?> message, List<Method> above) {
    return SETTERS.get(message).stream()
        .filter(CollidingRequests::isOfArray)
        .flatMap(setter -> {
          List<Method> path = append(above, setter);
          return Stream.concat(Stream.of(path), arraysBelow(elementOf(setter), path));
        });
  }

  private void fill(Object message, List<Method> above, int number)
      throws ReflectiveOperationException {
    for (Method setter : SETTERS.get(message.getClass())) {
      Class<?> type = setter.getParameterTypes()[0];
      if (isOfArray(setter)) {
        setter.invoke(message, array(setter, append(above, setter), number));
      } else if (type == String.class || type == Uuid.class || type == byte.class) {
        setter.invoke(message, value(type, above, number));
      } else if (type == BaseRecords.class) {
        setter.invoke(message, MemoryRecords.EMPTY);
      } else if (setter.getName().equals("setAcks")) {
        setter.invoke(message, (short) 1);
      }
    }
  }

  private Object array(Method setter, List<Method> path, int number)
      throws ReflectiveOperationException {
    List<Object> all = new ArrayList<>();
    boolean isLong = path.equals(longArray);
    for (int i = 0; i < (isLong ? elements : 1); i++) {
      all.add(value(elementOf(setter), path, isLong ? i : number));
    }
    Class<?> type = setter.getParameterTypes()[0];
    return type == List.class ? all : keyed(type, all);
  }

  private Object value(Class<?> type, List<Method> path, int number)
      throws ReflectiveOperationException {
    if (Message.class.isAssignableFrom(type)) {
      Object message = type.getConstructor().newInstance();
      fill(message, path, number);
      return message;
    } else if (type == String.class) {
      return CollidingNames.of(number, NAME_LENGTH);
    } else if (type == Uuid.class) {
      return new Uuid(number + 2L, number + 2L);
    } else if (type == Long.class) {
      return (long) number << Integer.SIZE | number;
    }
    return type == Integer.class ? (Object) 0 : (Object) CODE;
  }

  @SuppressWarnings("unchecked") // the collection is that of these elements
  private static <E extends ImplicitLinkedHashCollection.Element> Object keyed(
      Class<?> collection, List<?> elements) {
    return KeyedCollections.of(
        (List<E>) elements,
        capacity -> {
          try {
            return (ImplicitLinkedHashMultiCollection<E>)
                collection.getConstructor(int.class).newInstance(capacity);
          } catch (ReflectiveOperationException e) {
            throw new AssertionError(e);
          }
        });
  }

  private static boolean isOfArray(Method setter) {
    Class<?> type = setter.getParameterTypes()[0];
    return type == List.class || ImplicitLinkedHashCollection.class.isAssignableFrom(type);
  }

  private static Class<?> elementOf(Method setter) {
    Type type = setter.getGenericParameterTypes()[0];
    Type generic = type instanceof Class<?> keyed ? keyed.getGenericSuperclass() : type;
    return (Class<?>) ((ParameterizedType) generic).getActualTypeArguments()[0];
  }

  private static List<Method> append(List<Method> path, Method setter) {
    return Stream.concat(path.stream(), Stream.of(setter)).toList();
  }
}
