package dev.ritsem.broker.http;

import io.netty.handler.codec.http.QueryStringDecoder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The form of a path, such as {@code /subjects/{subject}/versions}. A part in braces stands for any
 * text; {@code {name*}} at the end for all that follows, also for nothing.
 */
record PathTemplate(String text, List<Part> parts) implements Comparable<PathTemplate> {
  /** In the order in which they are tried. */
  private enum Kind {
    LITERAL,
    VARIABLE,
    REST
  }

  private record Part(Kind kind, String text) {
    static Part of(String text) {
      if (!text.startsWith("{")) {
        return new Part(Kind.LITERAL, text);
      }
      return text.endsWith("*}")
          ? new Part(Kind.REST, text.substring(1, text.length() - 2))
          : new Part(Kind.VARIABLE, text.substring(1, text.length() - 1));
    }
  }

  static PathTemplate of(String text) {
    if (!text.startsWith("/")) {
      throw new IllegalArgumentException("the path " + text + " does not begin with a slash");
    }
    return new PathTemplate(text, split(text).stream().map(Part::of).toList());
  }

  /** The parts of a path as it was sent; a slash at the end means nothing. */
  static List<String> split(String path) {
    List<String> parts = new ArrayList<>(List.of(path.substring(1).split("/", -1)));
    if (parts.getLast().isEmpty()) {
      parts.removeLast();
    }
    return parts;
  }

  /** The names in braces. */
  List<String> variables() {
    return parts.stream().filter(part -> part.kind() != Kind.LITERAL).map(Part::text).toList();
  }

  /** Whether a path has this form. */
  boolean matches(List<String> path) {
    int fixed = fixedParts();
    if (path.size() < fixed || (path.size() > fixed && fixed == parts.size())) {
      return false;
    }
    for (int i = 0; i < fixed; i++) {
      Part part = parts.get(i);
      if (part.kind() == Kind.LITERAL && !part.text().equals(path.get(i))) {
        return false;
      }
    }
    return true;
  }

  /** How many parts stand for one part of a path each. */
  private int fixedParts() {
    boolean isOpen = !parts.isEmpty() && parts.getLast().kind() == Kind.REST;
    return isOpen ? parts.size() - 1 : parts.size();
  }

  /**
   * The values of the variables in a path that {@link #matches}.
   *
   * @throws HttpException if a value is badly encoded
   */
  Map<String, String> values(List<String> path) {
    Map<String, String> values = new HashMap<>();
    int fixed = fixedParts();
    for (int i = 0; i < fixed; i++) {
      Part part = parts.get(i);
      if (part.kind() == Kind.VARIABLE) {
        values.put(part.text(), decode(path.get(i)));
      }
    }
    if (fixed < parts.size()) {
      values.put(
          parts.get(fixed).text(), decode(String.join("/", path.subList(fixed, path.size()))));
    }
    return values;
  }

  private static String decode(String text) {
    try {
      // In a path, unlike a query, a plus sign is no space.
      return QueryStringDecoder.decodeComponent(text.replace("+", "%2B"));
    } catch (IllegalArgumentException e) {
      throw HttpException.badRequest("%s is not a valid URL-encoded path segment".formatted(text));
    }
  }

  /** Whether both match the same paths. */
  boolean isLike(PathTemplate other) {
    return compareTo(other) == 0;
  }

  /** The more exact form comes first. */
  @Override
  public int compareTo(PathTemplate other) {
    for (int i = 0; i < Math.min(parts.size(), other.parts.size()); i++) {
      Part one = parts.get(i);
      Part another = other.parts.get(i);
      int order = one.kind().compareTo(another.kind());
      if (order == 0 && one.kind() == Kind.LITERAL) {
        order = one.text().compareTo(another.text());
      }
      if (order != 0) {
        return order;
      }
    }
    return Integer.compare(parts.size(), other.parts.size());
  }
}
