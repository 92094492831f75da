package dev.ritsem.service.rest;

import static dev.ritsem.testing.Patience.awaitAsserted;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.ritsem.testkit.ClusterPlan;
import dev.ritsem.testkit.FreePorts;
import dev.ritsem.testkit.RitsemCluster;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Three nodes whose REST paths a test calls, for most requests not at the leader. */
public final class RestCluster implements AutoCloseable {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final HttpClient HTTP = HttpClient.newHttpClient();

  private final RitsemCluster cluster;
  private final List<String> nodes = new ArrayList<>();

  public RestCluster() {
    String first = "http://127.0.0.1:" + FreePorts.next();
    cluster =
        RitsemCluster.start(
            ClusterPlan.of(3)
                .with("ritsem.http.address", first.substring("http://".length()))
                .with("ritsem.registry.port", "0")
                .with("ritsem.rest.port", "0"));
    nodes.add(first + "/kafka");
    awaitAsserted(() -> {
      List<JsonNode> others = new ArrayList<>();
      JSON.readTree(send(HttpRequest.newBuilder(URI.create(first + "/api/nodes"))).body())
          .path("others")
          .forEach(others::add);
      assertThat(others).hasSize(2);
      others.forEach(other -> nodes.add(other.path("url").asText() + "/kafka"));
    });
  }

  public RitsemCluster cluster() {
    return cluster;
  }

  /** The URL of a node, 0 to 2. */
  public String url(int node) {
    return nodes.get(node);
  }

  /** The number of a node that does not lead a partition. */
  int follower(String topic, int partition) throws IOException, InterruptedException {
    int leader = cluster.leader(topic, partition);
    for (int node = 0; node < nodes.size(); node++) {
      String console = nodes.get(node).replace("/kafka", "/api/me");
      JsonNode self = JSON.readTree(send(HttpRequest.newBuilder(URI.create(console))).body());
      if (self.path("node").asInt() != leader) {
        return node;
      }
    }
    throw new AssertionError("all nodes lead " + topic);
  }

  public HttpResponse<String> get(int node, String path) throws IOException, InterruptedException {
    return send(request(node, path));
  }

  public HttpResponse<String> post(int node, String path, String type, String body)
      throws IOException, InterruptedException {
    return send(
        request(node, path).header("Content-Type", type).POST(BodyPublishers.ofString(body)));
  }

  public HttpResponse<String> delete(int node, String path)
      throws IOException, InterruptedException {
    return send(request(node, path).DELETE());
  }

  public HttpRequest.Builder request(int node, String path) {
    return HttpRequest.newBuilder(URI.create(nodes.get(node) + path));
  }

  public static HttpResponse<String> send(HttpRequest.Builder request)
      throws IOException, InterruptedException {
    return HTTP.send(request.build(), BodyHandlers.ofString());
  }

  public static CompletableFuture<HttpResponse<String>> sendAsync(HttpRequest.Builder request) {
    return HTTP.sendAsync(request.build(), BodyHandlers.ofString());
  }

  /** An open event stream. */
  public static final class Events implements AutoCloseable {
    private final InputStream bytes;
    private final BufferedReader lines;
    private String id = "";

    private Events(InputStream bytes) {
      this.bytes = bytes;
      this.lines = new BufferedReader(new InputStreamReader(bytes, UTF_8));
    }

    /** The data of the next event; waits for it. */
    public JsonNode next() throws IOException {
      while (true) {
        String line = lines.readLine();
        assertThat(line).as("the stream is open").isNotNull();
        if (line.startsWith("id: ")) {
          id = line.substring("id: ".length());
        } else if (line.startsWith("data: ")) {
          return JSON.readTree(line.substring("data: ".length()));
        }
      }
    }

    /** The id of the last event, as a browser sends it back. */
    public String id() {
      return id;
    }

    @Override
    public void close() throws IOException {
      bytes.close();
    }
  }

  public static Events events(HttpRequest.Builder request)
      throws IOException, InterruptedException {
    HttpResponse<InputStream> response =
        HTTP.send(
            request.header("Accept", "text/event-stream").build(), BodyHandlers.ofInputStream());
    assertThat(response.statusCode()).isEqualTo(200);
    return new Events(response.body());
  }

  @Override
  public void close() {
    cluster.close();
  }
}
