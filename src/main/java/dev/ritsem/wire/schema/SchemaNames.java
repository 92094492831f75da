package dev.ritsem.wire.schema;

import dev.ritsem.base.limit.EqualHashes;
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

  /** The same for a part of an option's name or a key in its value, without the name itself. */
  private static final int CHARACTERS_PER_OPTION_PART = 150;

  /** The same for a member of a list in an option. */
  private static final int CHARACTERS_PER_OPTION_VALUE = 100;

  /** For each part of an option, Wire may put the full names of all extensions into a new map. */
  private static final long LOOKUP_CHARACTERS_MAX = 1_000_000_000;

  /** An entry of that map takes as long as a name of this length. */
  private static final int CHARACTERS_PER_LOOKUP = 50;

  private final SchemaMemory memory;
  private final EqualHashes types = new EqualHashes();
  private long charged;
  private long characters;
  private long extensionCharacters;
  private long optionParts;
  private int longestExtensionScope;

  /** Only checks the limits. */
  SchemaNames() {
    this(SchemaMemory.uncharged());
  }

  SchemaNames(SchemaMemory memory) {
    this.memory = memory;
  }

  /** Counts names before a library creates them. */
  void count(long moreCharacters) throws InvalidSchemaException {
    characters += moreCharacters;
    if (total() > TOTAL_MAX) {
      throw new InvalidSchemaException(
          String.format(
              Locale.ROOT, "its fully qualified names exceed %,d characters in total", TOTAL_MAX));
    }
    charge();
  }

  /** Counts the values of Protobuf's {@code reserved} and {@code extensions}. */
  void countRanges(long ranges) throws InvalidSchemaException {
    characters += CHARACTERS_PER_RANGE * ranges;
    if (total() > TOTAL_MAX) {
      throw new InvalidSchemaException("it has too many ranges in 'reserved' and 'extensions'");
    }
    charge();
  }

  /** Counts the parts of names and the keys in Protobuf's options, and the members of lists. */
  void countOptions(long parts, long values) throws InvalidSchemaException {
    optionParts += parts;
    characters += CHARACTERS_PER_OPTION_PART * parts + CHARACTERS_PER_OPTION_VALUE * values;
    if (total() > TOTAL_MAX) {
      throw new InvalidSchemaException("its options have too many parts");
    }
    if (optionParts * extensionCharacters > LOOKUP_CHARACTERS_MAX) {
      throw new InvalidSchemaException("it has too many options for its number of extensions");
    }
    charge();
  }

  private void charge() {
    memory.add(sizeInBytes() - charged);
    charged = sizeInBytes();
  }

  /** Any part of an option may name an extension, and Wire then makes its full name anew. */
  void countExtension(String scope, String name) throws InvalidSchemaException {
    longestExtensionScope = Math.max(longestExtensionScope, scope.length());
    extensionCharacters += CHARACTERS_PER_LOOKUP + scope.length() + name.length();
    countOptions(0, 0);
  }

  private long total() {
    return characters + optionParts * longestExtensionScope;
  }

  long sizeInBytes() {
    return BYTES_PER_CHARACTER * total();
  }

  /** The libraries' names of types are not comparable, so maps search equal hashes one by one. */
  void countHash(String fullName) throws InvalidSchemaException {
    if (!types.tryAdd(fullName)) {
      throw new InvalidSchemaException("too many of its names have the same hash");
    }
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
