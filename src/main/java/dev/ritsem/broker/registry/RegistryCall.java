package dev.ritsem.broker.registry;

import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.ritsem.wire.registryclient.RegistryException;
import dev.ritsem.wire.registryclient.SubjectLength;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * A request of the registry's API, wherever it comes from: HTTP, another broker or a tool.
 *
 * @param operation the name of a {@link RegistryOperation}
 * @param values of the variables in its path
 * @param parameters of the query
 * @param body JSON; empty if there is none. It is read only when it is needed, because that takes
 *     much more memory than the text
 */
public record RegistryCall(
    String operation,
    Map<String, String> values,
    Map<String, List<String>> parameters,
    String body) {
  /**
   * More than HTTP lets through. Copying names with equal hashes takes the square of their number.
   */
  private static final int NAMES_MAX = 2_000;

  /** The most tokens in a body. Each takes up to 100 bytes in a tree. */
  static final int TOKENS_MAX = 50_000;

  private static final JsonMapper JSON = JsonFragment.mapper(TOKENS_MAX);

  /**
   * Calls over Kafka's protocol are what a client has written.
   *
   * @throws NullPointerException if something is missing
   */
  public RegistryCall {
    Objects.requireNonNull(operation);
    Objects.requireNonNull(body);
    if (values.size() + parameters.size() > NAMES_MAX) {
      throw new IllegalArgumentException("more than %s values and parameters".formatted(NAMES_MAX));
    }
    values = Map.copyOf(values);
    parameters =
        parameters.entrySet().stream()
            .collect(
                Collectors.toUnmodifiableMap(
                    Map.Entry::getKey, one -> List.copyOf(one.getValue())));
  }

  /** What a path has for the newest version; {@code -1} means the same. */
  private static final String LATEST = "latest";

  /**
   * Reads the body.
   *
   * @throws RegistryException if it is no JSON; says where
   */
  JsonNode json() {
    try {
      JsonNode tree = JSON.readTree(body);
      LoneSurrogates.refuse(tree);
      return tree;
    } catch (JsonProcessingException e) {
      // Limits, of levels for example, have no place.
      JsonLocation at = e.getLocation();
      throw RegistryException.badRequest(
          "The body is not valid JSON: %s%s"
              .formatted(
                  e.getOriginalMessage(),
                  at == null
                      ? ""
                      : ", line %s, column %s".formatted(at.getLineNr(), at.getColumnNr())));
    }
  }

  /** A value in the path. */
  String value(String name) {
    String value = values.get(name);
    if (value == null) {
      throw RegistryException.badRequest("'%s' is missing.".formatted(name));
    }
    LoneSurrogates.refuse(value);
    return value;
  }

  /**
   * The subject in the path, with its context.
   *
   * @throws RegistryException if no subject can have this name
   */
  String subject() {
    String text = SubjectLength.checked(value("subject"));
    SubjectName name = SubjectName.of(text);
    // A prefix behind that of the default context would name another subject after the next load.
    boolean isStable = SubjectName.of(name.text()).equals(name);
    if (!isStable || text.isBlank() || text.chars().anyMatch(Character::isISOControl)) {
      throw RegistryException.badSubject(text);
    }
    return name.text();
  }

  /**
   * The version in the path, or {@link SchemaControl#LATEST}.
   *
   * @throws RegistryException if it is something else
   */
  int version() {
    String text = value("version");
    try {
      int version = text.equals(LATEST) ? SchemaControl.LATEST : Integer.parseInt(text);
      if (version > 0 || version == SchemaControl.LATEST) {
        return version;
      }
    } catch (NumberFormatException e) {
      // The same answer as for a number that no version has.
    }
    throw RegistryException.badVersion(text);
  }

  /** A parameter of the query; empty if it is missing or has no text. */
  Optional<String> parameter(String name) {
    return parameters.getOrDefault(name, List.of()).stream()
        .findFirst()
        .filter(value -> !value.isEmpty());
  }

  boolean isSet(String parameter) {
    return parameter(parameter).map(Boolean::parseBoolean).orElse(false);
  }

  /** A part of a sorted list, as the parameters {@code offset} and {@code limit} say. */
  <T> List<T> page(List<T> all) {
    int from = Math.min(all.size(), Math.max(0, number("offset", 0)));
    int limit = number("limit", -1);
    return limit < 0 || limit > all.size() - from
        ? all.subList(from, all.size())
        : all.subList(from, from + limit);
  }

  private int number(String name, int missing) {
    String text = parameter(name).orElse(null);
    if (text == null) {
      return missing;
    }
    try {
      return Integer.parseInt(text);
    } catch (NumberFormatException e) {
      throw RegistryException.badRequest("'%s' must be a number.".formatted(name));
    }
  }
}
