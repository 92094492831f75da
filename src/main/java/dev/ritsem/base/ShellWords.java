package dev.ritsem.base;

import java.util.regex.Pattern;

/** Quotes for a POSIX shell, for names in commands that users are invited to copy. */
public final class ShellWords {
  private static final Pattern PLAIN = Pattern.compile("[\\w@%+=:,./-]+");

  private ShellWords() {}

  /** A text as one word of a command. */
  public static String quote(String word) {
    return PLAIN.matcher(word).matches() ? word : "'" + word.replace("'", "'\\''") + "'";
  }

  /** An option with its value. A value that begins like an option needs the equals sign. */
  public static String option(String name, String value) {
    return name + (value.startsWith("-") ? "=" : " ") + quote(value);
  }
}
