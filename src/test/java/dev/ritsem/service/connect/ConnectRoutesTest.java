package dev.ritsem.service.connect;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpServer;
import dev.ritsem.testkit.FreePorts;
import dev.ritsem.testkit.StartedNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A node in front of a worker. Root is the administrator, ada may look at the cluster, and eve has
 * no permissions.
 */
class ConnectRoutesTest {
  private static final long LIMIT_S = 60;

  private static StartedNode node;
  private static String url;

  private final HttpClient client = HttpClient.newHttpClient();
  private final List<String> received = new CopyOnWriteArrayList<>();
  private HttpServer worker;

  @BeforeAll
  static void startNode(@TempDir Path directory) throws Exception {
    int port = FreePorts.next();
    url = "http://localhost:" + port + "/connect";
    node =
        StartedNode.withLogin(
            Map.of("ada", "secret", "eve", "secret", "root", "secret"),
            "super.users=User:ANONYMOUS;User:root",
            "log.dirs=" + directory.resolve("data"),
            "ritsem.http.address=localhost:" + port);
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", node.bootstrapServers()))) {
      admin
          .createAcls(
              List.of(
                  new AclBinding(
                      new ResourcePattern(
                          ResourceType.CLUSTER, Resource.CLUSTER_NAME, PatternType.LITERAL),
                      new AccessControlEntry(
                          "User:ada", "*", AclOperation.DESCRIBE, AclPermissionType.ALLOW))))
          .all()
          .get(LIMIT_S, TimeUnit.SECONDS);
    }
  }

  @AfterAll
  static void stopNode() {
    node.close();
  }

  /** It remembers the requests, and responds with its path. */
  @BeforeEach
  void startWorker() throws IOException {
    worker = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    worker.createContext(
        "/",
        exchange -> {
          String body =
              new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
          received.add(
              "%s %s %s %s"
                  .formatted(
                      exchange.getRequestMethod(),
                      exchange.getRequestURI(),
                      exchange.getRequestHeaders().containsKey("Authorization"),
                      body));
          byte[] response = "{\"from\":\"worker\"}".getBytes(StandardCharsets.UTF_8);
          exchange.getResponseHeaders().add("Content-Type", "text/html");
          exchange.getResponseHeaders().add("Set-Cookie", "a=b");
          exchange.sendResponseHeaders(201, response.length);
          exchange.getResponseBody().write(response);
          exchange.close();
        });
    worker.start();
  }

  @AfterEach
  void stopWorker() {
    worker.stop(0);
  }

  private static void name(String workers) throws Exception {
    Collection<AlterConfigOp> change =
        List.of(
            new AlterConfigOp(
                new ConfigEntry("ritsem.connect.workers", workers), AlterConfigOp.OpType.SET));
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", node.bootstrapServers()))) {
      admin
          .incrementalAlterConfigs(
              Map.of(new ConfigResource(ConfigResource.Type.BROKER, ""), change))
          .all()
          .get(LIMIT_S, TimeUnit.SECONDS);
    }
  }

  private String address() {
    return "localhost:" + worker.getAddress().getPort();
  }

  private HttpResponse<String> call(String user, String method, String path, String body)
      throws IOException, InterruptedException {
    return send(user, method, URI.create(url + path), body);
  }

  private HttpResponse<String> send(String user, String method, URI uri, String body)
      throws IOException, InterruptedException {
    String login =
        Base64.getEncoder().encodeToString((user + ":secret").getBytes(StandardCharsets.UTF_8));
    return client.send(
        HttpRequest.newBuilder(uri)
            .header("Authorization", "Basic " + login)
            .method(method, BodyPublishers.ofString(body))
            .build(),
        BodyHandlers.ofString());
  }

  @Test
  void theWorkerGetsTheRequestWithoutTheLogin() throws Exception {
    name("localhost:1," + address());

    HttpResponse<String> response =
        call("root", "PUT", "/connectors/a%2Fb%20%3F/config?x=1%262", "{\"tasks.max\":\"1\"}");

    assertThat(response.statusCode()).isEqualTo(201);
    assertThat(response.body()).isEqualTo("{\"from\":\"worker\"}");
    assertThat(response.headers().map())
        .doesNotContainKey("set-cookie")
        .containsEntry("content-type", List.of("application/json"));
    assertThat(received)
        .containsExactly("PUT /connectors/a%2Fb%20%3F/config?x=1%262 false {\"tasks.max\":\"1\"}");
  }

  @Test
  void anUnusedBodyIsToleratedButNotAdvertised() throws Exception {
    name(address());
    JsonNode paths =
        new ObjectMapper()
            .readTree(send("root", "GET", URI.create(url).resolve("/openapi"), "").body())
            .path("paths");
    String connector = "/connect/connectors/{connector}";

    assertThat(paths.required(connector + "/config").findValues("requestBody")).hasSize(2);
    for (String path :
        List.of(
            "",
            "/pause",
            "/resume",
            "/stop",
            "/restart",
            "/topics/reset",
            "/tasks/{task}/restart")) {
      assertThat(paths.required(connector + path).findValues("requestBody")).as(path).isEmpty();
    }
    assertThat(call("root", "PUT", "/connectors/shop/pause", "{}").statusCode()).isEqualTo(201);
    assertThat(call("root", "POST", "/connectors/shop/restart", "{}").statusCode()).isEqualTo(201);
  }

  @Test
  void statesNeedDescribeAndSettingsNeedAlter() throws Exception {
    name(address());

    assertThat(call("ada", "GET", "/", "").statusCode()).isEqualTo(201);
    assertThat(call("ada", "GET", "/connectors?expand=status", "").statusCode()).isEqualTo(201);
    assertThat(received).hasSize(2);
    received.clear();

    assertThat(call("eve", "GET", "/connectors", "").statusCode()).isEqualTo(403);
    assertThat(call("ada", "GET", "/connectors?expand=status&expand=info", "").statusCode())
        .isEqualTo(403);
    assertThat(call("ada", "GET", "/connectors/shop/config", "").statusCode()).isEqualTo(403);
    assertThat(call("ada", "POST", "/connectors", "{}").statusCode()).isEqualTo(403);
    assertThat(call("ada", "DELETE", "/connectors/shop", "").statusCode()).isEqualTo(403);
    assertThat(call("root", "GET", "/else", "").statusCode()).isEqualTo(404);
    // To a worker this is the connector "status" with its settings.
    assertThat(call("ada", "GET", "/connectors/%2E/status", "").statusCode()).isEqualTo(400);
    assertThat(call("ada", "GET", "/connector-plugins/%2E%2E/config", "").statusCode())
        .isEqualTo(400);
    assertThat(received).isEmpty();
  }

  @Test
  void withoutAWorkerTheResponseSaysWhatToDo() throws Exception {
    name("");
    assertThat(call("root", "GET", "/connectors", ""))
        .returns(503, HttpResponse::statusCode)
        .satisfies(none -> assertThat(none.body()).contains("ritsem.connect.workers=HOST:8083"));

    name("localhost:1");
    assertThat(call("root", "GET", "/connectors", ""))
        .returns(503, HttpResponse::statusCode)
        .satisfies(none -> assertThat(none.body()).contains("ritsem connect start"));
  }
}
