package dev.ritsem.broker.metadata.config;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.base.limit.ClientNames;
import dev.ritsem.broker.metadata.controller.DuplicateNames;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A client's request to change a topic's configs, not validated yet.
 *
 * @param replaceAll whether configs without an operation are reset to the broker's value, as in the
 *     older AlterConfigs request
 */
public record ConfigAlteration(String topic, List<ConfigOperation> operations, boolean replaceAll) {
  public ConfigAlteration {
    operations = List.copyOf(operations);
  }

  public static ConfigAlteration incremental(String topic, List<ConfigOperation> operations) {
    return new ConfigAlteration(topic, operations, false);
  }

  /** The operation on a config. */
  public enum OperationType {
    /** Sets the value. */
    SET,
    /** Resets the config to the broker's value. */
    DELETE,
    /** Adds elements to a list. */
    APPEND,
    /** Removes elements from a list. */
    SUBTRACT
  }

  /**
   * A change of one config.
   *
   * @param value ignored for DELETE; must not be null for the others
   */
  public record ConfigOperation(String key, OperationType type, @Nullable String value) {
    /** The longest string of the protocol. Only appending can exceed it. */
    private static final int VALUE_BYTES_MAX = Short.MAX_VALUE;

    /**
     * Checks the operations on one resource, whatever its kind is.
     *
     * @throws WireException INVALID_REQUEST if a config is named twice, or has no value
     */
    public static void check(List<ConfigOperation> operations) {
      if (!DuplicateNames.in(keys(operations)).isEmpty()) {
        throw new WireException(ErrorCode.INVALID_REQUEST, "Error due to duplicate config keys");
      }
      List<String> withoutValue =
          operations.stream()
              .filter(operation -> operation.type() != OperationType.DELETE)
              .filter(operation -> operation.value() == null)
              .map(ConfigOperation::key)
              .toList();
      if (!withoutValue.isEmpty()) {
        throw new WireException(
            ErrorCode.INVALID_REQUEST,
            "Null value not supported for : " + ClientNames.quoted(",", withoutValue));
      }
    }

    /** The names of the configs that the operations change. */
    public static List<String> keys(List<ConfigOperation> operations) {
      return operations.stream().map(ConfigOperation::key).toList();
    }

    /** The number of characters in the operations. */
    public static long textOf(List<ConfigOperation> operations) {
      return operations.stream()
          .mapToLong(one -> one.key().length() + (one.value() == null ? 0 : one.value().length()))
          .sum();
    }

    /**
     * The config's value after this operation; null if it is reset.
     *
     * @param list the elements before the operation; null if the config is not a list
     * @throws WireException INVALID_CONFIG if the operation needs a list, or makes it too long
     */
    public @Nullable String applyTo(@Nullable String list) {
      if (type == OperationType.DELETE || type == OperationType.SET) {
        return type == OperationType.SET ? value : null;
      }
      if (list == null) {
        throw new WireException(
            ErrorCode.INVALID_CONFIG,
            "Can't %s to key %s because its type is not LIST.".formatted(type, key));
      }
      Set<String> elements = elements(list);
      Set<String> named = elements(Objects.requireNonNull(value));
      if (type == OperationType.APPEND) {
        elements.addAll(named);
      } else {
        elements.removeAll(named);
      }
      String joined = String.join(",", elements);
      if (type == OperationType.APPEND
          && joined.getBytes(StandardCharsets.UTF_8).length > VALUE_BYTES_MAX) {
        throw new WireException(
            ErrorCode.INVALID_CONFIG,
            "The value of %s would exceed the maximum size of %s bytes."
                .formatted(key, VALUE_BYTES_MAX));
      }
      return joined;
    }

    /** The elements of a list, in order. A set, because a client may send very many. */
    private static Set<String> elements(String list) {
      return Arrays.stream(list.split(",", -1))
          .map(String::trim)
          .filter(element -> !element.isEmpty())
          .collect(Collectors.toCollection(LinkedHashSet::new));
    }

    public static ConfigOperation set(String key, String value) {
      return new ConfigOperation(key, OperationType.SET, value);
    }

    public static ConfigOperation delete(String key) {
      return new ConfigOperation(key, OperationType.DELETE, null);
    }
  }
}
