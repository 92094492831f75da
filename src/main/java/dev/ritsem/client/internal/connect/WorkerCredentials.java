package dev.ritsem.client.internal.connect;

import java.io.IOException;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Optional;
import java.util.Properties;
import java.util.function.BiConsumer;

/**
 * The one password of a cluster of workers: for their REST API, and for their user in the cluster.
 */
public record WorkerCredentials(String password) {
  public static final String USER = "connect";

  /** In the worker's directory. */
  public static final String FILE = "credentials.properties";

  /** The name of the password in that file, and in the settings of workers and nodes. */
  public static final String SETTING = "ritsem.connect.password";

  /** The credentials in a worker's directory; empty before its first start. */
  public static Optional<WorkerCredentials> read(Path directory) throws IOException {
    Path file = directory.resolve(FILE);
    if (!Files.exists(file)) {
      return Optional.empty();
    }
    Properties properties = new Properties();
    try (Reader text = Files.newBufferedReader(file)) {
      properties.load(text);
    }
    String password = properties.getProperty(SETTING, "").strip();
    if (password.isEmpty()) {
      throw new IOException("%s has no value for %s".formatted(file, SETTING));
    }
    return Optional.of(new WorkerCredentials(password));
  }

  /** Adds them to the headers of a request for a worker. */
  public void authorize(BiConsumer<String, String> headers) {
    byte[] login = (USER + ":" + password).getBytes(StandardCharsets.UTF_8);
    headers.accept("Authorization", "Basic " + Base64.getEncoder().encodeToString(login));
  }

  @Override
  public String toString() {
    return "credentials of " + USER;
  }
}
