package upstream;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.ConcurrentHashMap;
import javassist.util.proxy.ProxyFactory;
import javassist.util.proxy.ProxyObject;
import scala.jdk.javaapi.CollectionConverters;
import scala.jdk.javaapi.OptionConverters;

/**
 * An object of one of Kafka's internal types that answers a few methods; a test that calls another
 * one uses broker internals.
 */
final class Fake {
  interface Answer {
    Object to(Object[] args) throws Exception;
  }

  private static final Map<Class<?>, Class<?>> SUBCLASSES = new ConcurrentHashMap<>();
  private final Map<String, Answer> answers = new HashMap<>();

  Fake on(String method, Answer answer) {
    answers.put(method, answer);
    return this;
  }

  <T> T as(Class<T> type) {
    try {
      Field unsafe = sun.misc.Unsafe.class.getDeclaredField("theUnsafe");
      unsafe.setAccessible(true);
      Object made =
          ((sun.misc.Unsafe) unsafe.get(null))
              .allocateInstance(SUBCLASSES.computeIfAbsent(type, Fake::subclass));
      ((ProxyObject) made)
          .setHandler((self, method, proceed, args) -> answer(type, self, method, args));
      return type.cast(made);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }

  private Object answer(Class<?> type, Object self, Method method, Object[] args) throws Exception {
    String name = method.getName();
    if (answers.containsKey(name)) {
      return convert(answers.get(name).to(args), method.getReturnType());
    }
    if (name.equals("toString")) {
      return "stand-in for " + type.getSimpleName();
    }
    if (name.equals("hashCode")) {
      return System.identityHashCode(self);
    }
    if (name.equals("equals")) {
      return self == args[0];
    }
    if (name.contains("$default$") && method.getReturnType() == boolean.class) {
      return false;
    }
    throw StandIn.usesInternals(type.getSimpleName() + "." + name);
  }

  static Object convert(Object value, Class<?> wanted) {
    if (value == null || wanted.isInstance(value)) {
      return value;
    }
    if (value instanceof Optional<?> optional && wanted == scala.Option.class) {
      return OptionConverters.toScala(optional);
    }
    if (value instanceof Map<?, ?> map && wanted == Properties.class) {
      Properties properties = new Properties();
      properties.putAll(map);
      return properties;
    }
    if (value instanceof List<?> list && wanted.getName().startsWith("scala.")) {
      return CollectionConverters.asScala(list).toList();
    }
    return value;
  }

  private static Class<?> subclass(Class<?> type) {
    ProxyFactory factory = new ProxyFactory();
    if (type.isInterface()) {
      factory.setInterfaces(new Class<?>[] {type});
    } else {
      factory.setSuperclass(type);
    }
    factory.setFilter(method -> !method.getName().equals("finalize"));
    return factory.createClass();
  }
}
