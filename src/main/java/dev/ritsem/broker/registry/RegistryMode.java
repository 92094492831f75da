package dev.ritsem.broker.registry;

import dev.ritsem.base.LetterCase;
import dev.ritsem.wire.registryclient.RegistryException;

/** What may be done with the schemas of a subject. */
enum RegistryMode {
  READWRITE,
  READONLY,
  /** Read-only for all subjects, whatever their own modes are. */
  READONLY_OVERRIDE,
  /** Schemas come from another registry, with their ids. */
  IMPORT;

  boolean allowsChanges() {
    return this == READWRITE || this == IMPORT;
  }

  /**
   * Reads a mode; clients may write it in lower case.
   *
   * @throws RegistryException if there is none with this name
   */
  static RegistryMode of(String text) {
    try {
      return valueOf(LetterCase.upper(text));
    } catch (IllegalArgumentException e) {
      throw RegistryException.badMode(text);
    }
  }
}
