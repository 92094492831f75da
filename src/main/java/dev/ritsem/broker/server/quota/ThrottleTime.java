package dev.ritsem.broker.server.quota;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/**
 * The field {@code throttleTimeMs} of responses. Kafka's generated messages have no common type for
 * it, so it is accessed by its name.
 */
final class ThrottleTime {
  private static final ClassValue<@Nullable Accessors> ACCESSORS =
      new ClassValue<>() {
        @Override
        protected @Nullable Accessors computeValue(Class<?> response) {
          try {
            return new Accessors(
                response.getMethod("throttleTimeMs"),
                response.getMethod("setThrottleTimeMs", int.class));
          } catch (NoSuchMethodException e) {
            // Responses of authentication have no such field.
            return null;
          }
        }
      };

  private record Accessors(Method getter, Method setter) {}

  private ThrottleTime() {}

  /** The time in a response; 0 if it has none. */
  static int of(ApiMessage response) {
    Accessors accessors = ACCESSORS.get(response.getClass());
    return accessors == null ? 0 : (int) call(accessors.getter(), response);
  }

  /** Sets the time, unless the response has no such field. */
  static void set(ApiMessage response, int throttleMs) {
    Accessors accessors = ACCESSORS.get(response.getClass());
    if (accessors != null) {
      call(accessors.setter(), response, throttleMs);
    }
  }

  private static Object call(Method method, ApiMessage response, Object... arguments) {
    try {
      return method.invoke(response, arguments);
    } catch (IllegalAccessException | InvocationTargetException e) {
      throw new IllegalStateException("a response's field cannot be accessed", e);
    }
  }
}
