package dev.ritsem.tool.cli.plan;

import dev.ritsem.tool.cli.connection.SecureFiles;
import dev.ritsem.tool.plan.PasswordSource;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Passwords from the environment, and generated ones in files. A generated password is in its file
 * before the cluster has it, so that none is lost if the command is interrupted: the next one takes
 * it from there.
 */
final class NewPasswords implements PasswordSource {
  /** For plans: the machine that makes them needs no secrets. */
  static final PasswordSource UNCHECKED = new NewPasswords(Map.of(), null, false);

  private final Map<String, String> environment;
  private final @Nullable Path directory;
  private final boolean checked;

  private NewPasswords(Map<String, String> environment, @Nullable Path directory, boolean checked) {
    this.environment = environment;
    this.directory = directory;
    this.checked = checked;
  }

  /**
   * @param directory for generated passwords; null if there must be none
   */
  static PasswordSource of(Map<String, String> environment, @Nullable Path directory) {
    return new NewPasswords(environment, directory, true);
  }

  @Override
  public @Nullable String missing(String user, @Nullable String variable) {
    if (!checked) {
      return null;
    }
    if (variable != null) {
      return environment.getOrDefault(variable, "").isEmpty()
          ? "set it in the environment variable " + variable
          : null;
    }
    return directory == null
        ? "specify a secret (spec.authentication.password), or use --passwords DIR to generate one"
        : null;
  }

  @Override
  public String password(String user, @Nullable String variable) {
    return variable == null
        ? generated(user, Objects.requireNonNull(directory))
        : Objects.requireNonNull(environment.get(variable));
  }

  private static String generated(String user, Path directory) {
    Path file = directory.resolve(URLEncoder.encode(user, StandardCharsets.UTF_8) + ".password");
    new SecureFiles(directory).createDirectory();
    try {
      if (!Files.exists(file)) {
        SecureFiles.writeWhole(file, SecureFiles.secret());
      }
      return Files.readString(file).strip();
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot read " + file, e);
    }
  }
}
