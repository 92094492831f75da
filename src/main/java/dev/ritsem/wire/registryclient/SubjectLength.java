package dev.ritsem.wire.registryclient;

import java.util.Locale;

/** The limit of a subject's name, for the registry and for those who pass a name on to it. */
public final class SubjectLength {
  /** Even if all are escaped, the key of the subject is short enough to be loaded. */
  private static final int CHARACTERS_MAX = 10_240;

  private SubjectLength() {}

  /**
   * Returns the name.
   *
   * @throws RegistryException if it is too long
   */
  public static String checked(String subject) {
    if (subject.length() > CHARACTERS_MAX) {
      throw RegistryException.tooLarge(
          String.format(
              Locale.ROOT, "A subject name must not exceed %,d characters.", CHARACTERS_MAX));
    }
    return subject;
  }
}
