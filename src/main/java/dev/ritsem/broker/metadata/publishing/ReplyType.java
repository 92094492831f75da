package dev.ritsem.broker.metadata.publishing;

import dev.ritsem.broker.metadata.controller.ControllerReply;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import org.jspecify.annotations.Nullable;

/**
 * The type of a controller's reply to a request: {@code ControllerReply<R>} for a request that
 * implements {@code ControllerRequest<R>}.
 */
record ReplyType(Class<?> request) implements ParameterizedType {
  @Override
  public Type getRawType() {
    return ControllerReply.class;
  }

  @Override
  public Type[] getActualTypeArguments() {
    return new Type[] {response(request)};
  }

  @Override
  public @Nullable Type getOwnerType() {
    return null;
  }

  private static Type response(Class<?> request) {
    Type implemented = request.getGenericInterfaces()[0];
    return implemented instanceof ParameterizedType generic
        ? generic.getActualTypeArguments()[0]
        : response((Class<?>) implemented);
  }
}
