package dev.ritsem.client.internal.connect;

import java.util.regex.Pattern;

/**
 * Recognizes the settings of connectors that must not be shown or written to files. A heuristic
 * that rather hides too much.
 */
public final class Secrets {
  private static final String WORDS =
      "pass(word|wd|phrase|code)|pwd|secret|token|credential|jaas|private|authorization|signature|cookie|webhook|user\\.?info"
          + "|(api|app|access|account|auth|client|encryption|signing|master|licen[cs]e|shared|sas|subscription|keystore|ssl|tls)[._-]?key";

  private static final Pattern NAME =
      Pattern.compile(
          "(?i)"
              + WORDS
              + "|(^|[._-])(pass|pw|keyfile|keytab|pin|auth|dsn)$|(?<!record|message|primary|partition|routing|dedup)\\.key$");

  /** A password in a URL or connection string, a header with credentials, or a private key. */
  private static final Pattern VALUE =
      Pattern.compile(
          "(?i)://[^/@\\s:]*:[^@\\s]+@|(?<!abfs|abfss|wasb|wasbs)://[^/@\\s:]+@|://hooks\\.|oracle:\\w+:[^/@]+/[^@]+@"
              + "|("
              + WORDS
              + "|[?&;-]key|[?&;](sig|code))[\"']?\\s*[=:]\\s*[\"']?[^\\s\"';&,]"
              + "|\\b(bearer|basic) \\S{8}|PRIVATE KEY-----");

  /** Such as ${env:NAME}, which a config provider of the worker resolves. */
  private static final Pattern REFERENCE = Pattern.compile("\\$\\{[^{}:]+:[^{}]*}");

  private Secrets() {}

  public static boolean isSecret(String name, String value) {
    String literal = REFERENCE.matcher(value).replaceAll("");
    return (NAME.matcher(name).find() && !literal.isBlank()) || VALUE.matcher(literal).find();
  }
}
