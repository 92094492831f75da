package dev.ritsem.simulation;

import dev.ritsem.broker.replication.Partition;
import dev.ritsem.broker.replication.Replicas;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Replicas whose calls an injected bug can change. */
final class InterceptedReplicas {
  private InterceptedReplicas() {}

  /**
   * Lets a listener see the calls of one method of {@link Partition}, and replace their arguments.
   */
  static Replicas before(Replicas replicas, String name, BiConsumer<Partition, Object[]> listener) {
    return of(
        replicas,
        replica ->
            listening(
                Partition.class, replica, name, arguments -> listener.accept(replica, arguments)));
  }

  /** The same for one object of any interface. */
  static <T> T listening(Class<T> type, T target, String name, Consumer<Object[]> listener) {
    return proxy(
        type,
        (proxy, method, arguments) -> {
          if (method.getName().equals(name)) {
            listener.accept(arguments);
          }
          return invoke(target, method, arguments);
        });
  }

  /** Replaces each replica that is looked up. */
  static Replicas of(Replicas replicas, UnaryOperator<Partition> change) {
    return replacing(Replicas.class, replicas, "find", found -> change.apply((Partition) found));
  }

  /** Replaces the results of one method, unless they are null. */
  static <T> T replacing(Class<T> type, T target, String name, UnaryOperator<Object> change) {
    return proxy(
        type,
        (proxy, method, arguments) -> {
          Object result = invoke(target, method, arguments);
          return result != null && method.getName().equals(name) ? change.apply(result) : result;
        });
  }

  private static @Nullable Object invoke(Object target, Method method, Object[] arguments)
      throws Throwable {
    try {
      return method.invoke(target, arguments);
    } catch (InvocationTargetException e) {
      throw e.getCause();
    }
  }

  private static <T> T proxy(Class<T> type, InvocationHandler handler) {
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }
}
