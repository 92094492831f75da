package dev.ritsem.schema;

/**
 * The limit of the full names in a schema. Each is a copy of its namespace or base, so a text with
 * one long prefix and many names would need gigabytes.
 */
final class SchemaNames {
  private static final int CHARACTERS_MAX = 1_000;

  private SchemaNames() {}

  /** Returns a full name, unless it is too long. */
  static String checked(String name) throws InvalidSchemaException {
    if (name.length() > CHARACTERS_MAX) {
      throw new InvalidSchemaException(
          "it has a name of more than %,d characters".formatted(CHARACTERS_MAX));
    }
    return name;
  }
}
