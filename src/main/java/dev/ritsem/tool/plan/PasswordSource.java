package dev.ritsem.tool.plan;

import org.jspecify.annotations.Nullable;

/** Passwords of new users. */
public interface PasswordSource {
  /**
   * Why there is no password for a user, with the next step; null if there is one.
   *
   * @param variable the environment variable that has it; null for a generated one
   */
  @Nullable String missing(String user, @Nullable String variable);

  /** The password; a generated one is stored before it is returned. */
  String password(String user, @Nullable String variable);
}
