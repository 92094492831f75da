package dev.ritsem.wire.schema;

import java.util.function.Predicate;

/** Protobuf's rules for names. */
final class ProtobufScopes {
  private ProtobufScopes() {}

  /** The full name, without a leading dot, that a name has in the innermost scope that knows it. */
  static String resolve(String name, String scope, Predicate<String> exists) {
    if (name.startsWith(".")) {
      return name.substring(1);
    }
    for (String outer = scope;
        !outer.isEmpty();
        outer = outer.substring(0, Math.max(0, outer.lastIndexOf('.')))) {
      if (exists.test(outer + '.' + name)) {
        return outer + '.' + name;
      }
    }
    return name;
  }

  static String inside(String scope, String name) {
    return scope.isEmpty() ? name : scope + '.' + name;
  }

  /** The name in JSON that a field has if its schema gives none. */
  static String jsonName(String field) {
    StringBuilder json = new StringBuilder();
    for (int i = 0; i < field.length(); i++) {
      if (field.charAt(i) != '_') {
        boolean isUpper = i > 0 && field.charAt(i - 1) == '_';
        json.append(isUpper ? Character.toUpperCase(field.charAt(i)) : field.charAt(i));
      }
    }
    return json.toString();
  }

  /** The name of the message for the entries of a map field. */
  static String entryName(String field) {
    return jsonName('_' + field) + "Entry";
  }
}
