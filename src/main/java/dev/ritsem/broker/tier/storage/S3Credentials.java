package dev.ritsem.broker.tier.storage;

import dev.ritsem.base.config.Settings;
import dev.ritsem.base.config.SettingsException;
import dev.ritsem.base.file.FileFaults;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The keys for S3: from the node's settings, else from the environment variables of AWS, else from
 * the credentials file that AWS's tools share, else those of a role. They are read for each
 * request, so a changed file counts at once. A setting replaces all of this with {@link
 * SdkCredentials}.
 */
final class S3Credentials {
  private final Settings settings;
  private final Map<String, String> environment;
  private final AwsRole role;

  S3Credentials(Settings settings, Map<String, String> environment, AwsRole role) {
    this.settings = settings;
    this.role = role;
    this.environment = Map.copyOf(environment);
  }

  /**
   * An access key.
   *
   * @param sessionToken of keys that expire; empty for others
   */
  record Keys(String id, String secret, String sessionToken) {
    /** Without the secrets. */
    @Override
    public String toString() {
      return id;
    }
  }

  /**
   * The current keys.
   *
   * @throws SettingsException if there are none
   * @throws IOException if they cannot be read now
   */
  Keys keys() throws IOException, InterruptedException {
    Optional<String> id = settings.optional(S3Settings.ACCESS_KEY_ID);
    Optional<String> secret = settings.optional(S3Settings.SECRET_ACCESS_KEY);
    if (id.isPresent() != secret.isPresent()) {
      throw new SettingsException(
          "%s and %s must be set together"
              .formatted(S3Settings.ACCESS_KEY_ID, S3Settings.SECRET_ACCESS_KEY));
    }
    if (settings.get(S3Settings.USE_AWS_SDK)) {
      if (id.isPresent()) {
        throw new SettingsException(
            "Set either %s or %s, not both"
                .formatted(S3Settings.USE_AWS_SDK, S3Settings.ACCESS_KEY_ID));
      }
      return fromSdk();
    }
    if (id.isPresent()) {
      return new Keys(id.get(), secret.get(), "");
    }
    Optional<Keys> given =
        keys(environment, "AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY", "AWS_SESSION_TOKEN")
            .or(() ->
                keys(profile(), "aws_access_key_id", "aws_secret_access_key", "aws_session_token"));
    return (given.isPresent() ? given : role.keys())
        .orElseThrow(() ->
            new SettingsException(
                ("No S3 credentials found: set %s and %s, or the environment variables"
                        + " AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or add them to %s, profile %s,"
                        + " or attach an IAM role to this machine")
                    .formatted(
                        S3Settings.ACCESS_KEY_ID,
                        S3Settings.SECRET_ACCESS_KEY,
                        file(),
                        profileName())));
  }

  private static Keys fromSdk() throws IOException {
    try {
      return SdkCredentials.keys();
    } catch (NoClassDefFoundError e) {
      throw new SettingsException(
          "%s requires software.amazon.awssdk:auth and its dependencies in CLASSPATH, but %s is missing"
              .formatted(S3Settings.USE_AWS_SDK, e.getMessage()),
          e);
    }
  }

  private static Optional<Keys> keys(
      Map<String, String> values, String id, String secret, String sessionToken) {
    // Variables from files often end with a line break, which no header may have.
    Keys keys =
        new Keys(
            values.getOrDefault(id, "").strip(),
            values.getOrDefault(secret, "").strip(),
            values.getOrDefault(sessionToken, "").strip());
    return keys.id().isEmpty() || keys.secret().isEmpty() ? Optional.empty() : Optional.of(keys);
  }

  private Path file() {
    String named = environment.getOrDefault("AWS_SHARED_CREDENTIALS_FILE", "");
    return named.isEmpty()
        ? Path.of(System.getProperty("user.home", "."), ".aws", "credentials")
        : Path.of(named);
  }

  private String profileName() {
    return environment.getOrDefault("AWS_PROFILE", "default");
  }

  /** The lines of one section of the file: {@code name = value}. */
  private Map<String, String> profile() {
    Map<String, String> values = new HashMap<>();
    boolean inside = false;
    for (String line : lines()) {
      String text = line.strip();
      int equals = text.indexOf('=');
      if (text.startsWith("[")) {
        inside = text.equals("[" + profileName() + "]");
      } else if (inside && equals > 0 && !text.startsWith("#")) {
        values.put(text.substring(0, equals).strip(), text.substring(equals + 1).strip());
      }
    }
    return values;
  }

  private List<String> lines() {
    Path file = file();
    if (!Files.exists(file)) {
      return List.of();
    }
    try {
      return Files.readAllLines(file);
    } catch (IOException e) {
      throw new SettingsException("Cannot read the S3 credentials: " + FileFaults.explain(e), e);
    }
  }
}
