package dev.ritsem.multijvm;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.ritsem.testkit.FreePorts;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Objects;

/** A Prometheus server of the test, where {@code prometheus} is on the path. */
final class PrometheusServer implements AutoCloseable {
  private static final String PROGRAM = "prometheus";
  private static final Duration ANSWER_LIMIT = Duration.ofSeconds(30);

  private final HttpClient client = HttpClient.newHttpClient();
  private final int port = FreePorts.next();
  private final RunningProgram server;

  private PrometheusServer(Path directory) {
    server =
        ExternalProgram.start(
            PROGRAM,
            "--config.file=" + directory.resolve("prometheus.yml"),
            "--storage.tsdb.path=" + directory.resolve("prometheus"),
            "--web.listen-address=127.0.0.1:" + port);
  }

  static boolean isInstalled() {
    String path = Objects.requireNonNullElse(System.getenv("PATH"), "");
    return Arrays.stream(path.split(File.pathSeparator, -1))
        .anyMatch(directory -> Files.isExecutable(Path.of(directory, PROGRAM)));
  }

  /**
   * Starts a server, and returns at once.
   *
   * @param settings the text of its prometheus.yml
   * @param alerts a file of rules, which the settings find under its name
   */
  static PrometheusServer start(Path directory, String settings, Path alerts) throws IOException {
    Files.writeString(directory.resolve("prometheus.yml"), settings);
    Files.copy(alerts, directory.resolve(alerts.getFileName()));
    return new PrometheusServer(directory);
  }

  /** Returns when the query has one result, with that value. */
  void awaitValue(String query, String value, Duration limit) {
    String path = "query?query=" + URLEncoder.encode(query, StandardCharsets.UTF_8);
    Deadline.in(limit)
        .await(
            query + " is " + value,
            () -> get(path).at("/data/result/0/value/1").asText().equals(value),
            server::said);
  }

  /** Returns when that many rules have been evaluated without an error. */
  void awaitEvaluated(long count, Duration limit) {
    Deadline.in(limit)
        .await(
            count + " rules are evaluated",
            () ->
                get("rules").findValues("health").stream()
                        .filter(health -> health.asText().equals("ok"))
                        .count()
                    == count,
            server::said);
  }

  private JsonNode get(String path) throws IOException, InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/api/v1/" + path))
            .timeout(ANSWER_LIMIT)
            .build();
    return new ObjectMapper().readTree(client.send(request, BodyHandlers.ofString()).body());
  }

  @Override
  public void close() {
    server.kill();
  }
}
