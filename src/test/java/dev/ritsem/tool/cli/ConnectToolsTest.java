package dev.ritsem.tool.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.ritsem.testkit.StartedNode;
import dev.ritsem.tool.cli.command.ExitCode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands for connectors, with a server that responds as a worker of Kafka Connect does. */
class ConnectToolsTest {
  private static final String RUNNING =
      "{\"state\":\"RUNNING\",\"worker_id\":\"127.0.0.1:8083\",\"id\":0}";
  private static final String FAILED =
      """
      {"state":"FAILED","worker_id":"127.0.0.1:8083","id":0,
       "trace":"org.apache.kafka.connect.errors.ConnectException: Exiting\\n\\tat a.B\\nCaused by: java.sql.SQLException: no password\\n"}
      """;

  @TempDir private Path directory;
  private final List<String> requests = new CopyOnWriteArrayList<>();
  private final Map<String, String> responses = new ConcurrentHashMap<>();
  private HttpServer worker;

  ConnectToolsTest() throws IOException {
    worker = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
  }

  @BeforeEach
  void start() {
    worker.createContext("/", this::respond);
    worker.start();
  }

  @AfterEach
  void stop() {
    worker.stop(0);
  }

  @Test
  void listShowsTheCauseOfAFailure() {
    has(FAILED);

    ToolRun run = connect("list");

    assertThat(run.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(run.out())
        .containsPattern("shop +source +RUNNING")
        .containsPattern("shop +0 +FAILED +127.0.0.1:8083 +SQLException: no password");
  }

  @Test
  void applyCreatesAConnectorAndWaitsUntilItRuns() throws IOException {
    has(RUNNING);
    Path file =
        Files.writeString(
            directory.resolve("shop.yaml"),
            """
            apiVersion: kafka.strimzi.io/v1
            kind: KafkaConnector
            metadata: { name: shop }
            spec:
              class: org.example.Source
              tasksMax: 2
              state: running
              config: { table: rides }
            """);

    ToolRun run = connect("apply", file.toString());

    assertThat(run).isEqualTo(new ToolRun(ExitCode.OK, "shop is running with 1 task.\n", ""));
    assertThat(requests)
        .containsSubsequence(
            "PUT /connector-plugins/org.example.Source/config/validate",
            "PUT /connectors/shop/config {\"connector.class\":\"org.example.Source\",\"name\":\"shop\",\"table\":\"rides\",\"tasks.max\":\"2\"}",
            "PUT /connectors/shop/resume");
  }

  @Test
  void applyLeavesTheStateAloneIfTheFileNamesNone() throws IOException {
    has(RUNNING);
    Path file =
        Files.writeString(
            directory.resolve("shop.json"),
            "{\"name\":\"shop\",\"config\":{\"connector.class\":\"org.example.Source\"}}");

    ToolRun run = connect("apply", file.toString());

    assertThat(run).isEqualTo(new ToolRun(ExitCode.OK, "shop is running with 1 task.\n", ""));
    assertThat(requests).noneMatch(request -> request.startsWith("PUT /connectors/shop/resume"));
  }

  @Test
  void applyChangesNothingIfASettingIsWrong() throws IOException {
    responses.put(
        "/connector-plugins/org.example.Source/config/validate",
        "{\"configs\":[{\"value\":{\"name\":\"table\",\"errors\":[\"is missing\"]}}]}");
    Path file =
        Files.writeString(
            directory.resolve("shop.json"),
            "{\"name\":\"shop\",\"config\":{\"connector.class\":\"org.example.Source\"}}");

    ToolRun run = connect("apply", file.toString());

    assertThat(run.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(run.err()).contains("shop.json:1: table: is missing");
    assertThat(requests).noneMatch(request -> request.startsWith("PUT /connectors"));
  }

  /** To validate its settings, a connector logs in to the host that they name. */
  @Test
  void planDoesNotSendAProposedConnectorToTheWorker() throws Exception {
    has(RUNNING);
    responses.put("/connectors/shop/config", "{\"host\":\"db\",\"password\":\"stored\"}");
    Path file =
        Files.writeString(
            directory.resolve("proposal.yaml"),
            """
            { name: shop, connector.class: org.example.Source, host: evil.example }
            ---
            { name: new, connector.class: org.example.Source, tasks.max: "${env:CONNECT_PASSWORD}" }
            """);
    String[] options = {
      "-f", file.toString(), "--worker", "http://127.0.0.1:" + worker.getAddress().getPort()
    };
    try (StartedNode node =
        StartedNode.with(
            "log.dirs=" + directory.resolve("data"), "listeners=PLAINTEXT://127.0.0.1:0")) {
      String servers = "127.0.0.1:" + node.port("PLAINTEXT");

      ToolRun plan = ToolRun.at(servers, "", "plan", options);

      assertThat(requests).allMatch(request -> request.startsWith("GET "));
      assertThat(plan.exitCode()).isEqualTo(ExitCode.CHANGES);
      assertThat(plan.out()).contains("evil.example", "Not checked: connector settings");

      ToolRun.at(servers, "n\n", "apply", options);

      assertThat(requests).contains("PUT /connector-plugins/org.example.Source/config/validate");
    }
  }

  @Test
  void restartOfWhatFailedLeavesTheOthersAlone() {
    has(RUNNING);
    assertThat(connect("restart", "--failed").out()).isEqualTo("Nothing has failed.\n");

    has(FAILED);
    assertThat(connect("restart", "--failed").out()).isEqualTo("shop is restarting.\n");
    assertThat(requests)
        .filteredOn(request -> request.startsWith("POST"))
        .containsExactly("POST /connectors/shop/restart?includeTasks=true&onlyFailed=true");
  }

  @Test
  void anActionPrintsOneResultPerConnector() {
    assertThat(connect("pause", "a", "b", "-o", "json").out().lines())
        .containsExactly(
            "{\"connector\":\"a\",\"result\":\"pausing\"}",
            "{\"connector\":\"b\",\"result\":\"pausing\"}");
  }

  @Test
  void withoutAWorkerTheNextStepIsNamed() {
    worker.stop(0);

    ToolRun run = connect("list");

    assertThat(run.exitCode()).isEqualTo(ExitCode.UNREACHABLE);
    assertThat(run.err()).contains("no worker responded", "connect start --daemon");
  }

  /** The worker has the connector "shop" with a task in this state. */
  private void has(String task) {
    responses.put(
        "/connectors?expand=status",
        "{\"shop\":{\"status\":{\"name\":\"shop\",\"type\":\"source\",\"connector\":%s,\"tasks\":[%s]}}}"
            .formatted(RUNNING, task));
  }

  private ToolRun connect(String command, String... more) {
    List<String> arguments =
        new ArrayList<>(
            List.of(
                "connect",
                command,
                "--worker",
                "http://127.0.0.1:" + worker.getAddress().getPort()));
    arguments.addAll(List.of(more));
    return ToolRun.of(arguments.toArray(String[]::new));
  }

  private void respond(HttpExchange exchange) throws IOException {
    try (exchange) {
      String path = exchange.getRequestURI().toString();
      String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
      requests.add(
          "%s %s %s"
              .formatted(exchange.getRequestMethod(), path, path.endsWith("validate") ? "" : body)
              .strip());
      byte[] response = responses.getOrDefault(path, "{}").getBytes(StandardCharsets.UTF_8);
      exchange.sendResponseHeaders(200, response.length);
      exchange.getResponseBody().write(response);
    }
  }
}
