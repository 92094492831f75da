package dev.ritsem.wire.schema;

import java.util.Locale;

/**
 * The limit of the full names in a schema. Each is a copy of its namespace or base, so a text with
 * one long prefix and many names would need gigabytes.
 */
final class SchemaNames {
  static final int CHARACTERS_MAX = 1_000;

  /** The length limit for all full names in a schema and its references. */
  private static final long TOTAL_MAX = 10_000_000;

  /** The libraries keep two copies, or one with two bytes for a character. */
  private static final int BYTES_PER_CHARACTER = 2;

  /** A range of Protobuf takes as much memory as a name of this length. */
  private static final int CHARACTERS_PER_RANGE = 100;

  private long characters;

  /** Counts names before a library creates them. */
  void count(long moreCharacters) throws InvalidSchemaException {
    characters += moreCharacters;
    if (characters > TOTAL_MAX) {
      throw new InvalidSchemaException(
          String.format(
              Locale.ROOT, "its fully qualified names exceed %,d characters in total", TOTAL_MAX));
    }
  }

  /** Counts the values of Protobuf's {@code reserved} and {@code extensions}. */
  void countRanges(long ranges) throws InvalidSchemaException {
    characters += CHARACTERS_PER_RANGE * ranges;
    if (characters > TOTAL_MAX) {
      throw new InvalidSchemaException("it has too many ranges in 'reserved' and 'extensions'");
    }
  }

  long sizeInBytes() {
    return BYTES_PER_CHARACTER * characters;
  }

  /** Counts and returns a full name, unless it is too long. */
  String checked(String name) throws InvalidSchemaException {
    if (name.length() > CHARACTERS_MAX) {
      throw new InvalidSchemaException(
          String.format(Locale.ROOT, "it has a name longer than %,d characters", CHARACTERS_MAX));
    }
    count(name.length());
    return name;
  }
}
