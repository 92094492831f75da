package dev.ritsem.broker.metadata.publishing;

import dev.ritsem.base.ControlMessage;
import java.io.NotSerializableException;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;

/**
 * The registry of {@link ControlMessage} types by their simple class names. Classes can move to
 * another package between versions, but released ones must keep their name.
 */
final class MessageTypes {
  private final Map<String, Class<?>> byName = new HashMap<>();

  /**
   * @param types message types, and sealed interfaces for all their subtypes
   */
  MessageTypes(Collection<Class<?>> types) {
    types.forEach(this::add);
  }

  private void add(Class<?> type) {
    if (type.isSealed()) {
      for (Class<?> permitted : type.getPermittedSubclasses()) {
        add(permitted);
      }
      return;
    }
    Class<?> other = byName.put(type.getSimpleName(), type);
    if (other != null && !other.equals(type)) {
      throw new IllegalStateException("two messages have the same name: " + type + " and " + other);
    }
  }

  /**
   * The name of a message type.
   *
   * @throws IllegalArgumentException if it is not registered
   */
  String nameOf(Class<?> type) {
    if (!type.equals(byName.get(type.getSimpleName()))) {
      throw new IllegalArgumentException("unregistered control message: " + type);
    }
    return type.getSimpleName();
  }

  Class<?> find(String name) throws NotSerializableException {
    Class<?> type = byName.get(name);
    if (type == null) {
      throw new NotSerializableException("unknown control message: " + name);
    }
    return type;
  }
}
