package dev.ritsem.service.console;

import static dev.ritsem.testing.Patience.awaitAsserted;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.testkit.ClusterPlan;
import dev.ritsem.testkit.FreePorts;
import dev.ritsem.testkit.RitsemCluster;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;

class ConsoleFilesTest {
  private static final Pattern VIEW = Pattern.compile("path: '(/[a-z]+)'");

  private final HttpClient client = HttpClient.newHttpClient();
  private final String address = "127.0.0.1:" + FreePorts.next();

  @Test
  void thePageIsServedForEveryViewAndForNoOtherPath() throws Exception {
    try (RitsemCluster cluster =
        RitsemCluster.start(
            ClusterPlan.of(1)
                .with("ritsem.http.address", address)
                .with("ritsem.registry.port", "0")
                .with("ritsem.rest.port", "0"))) {
      assertThat(cluster.runningNodes()).hasSize(1);
      awaitAsserted(() -> assertThat(get("/").body()).startsWith("<!doctype html>"));
      List<String> views =
          VIEW.matcher(get("/console.js").body()).results().map(view -> view.group(1)).toList();

      assertThat(views).contains("/topics");
      assertThat(getGzipped("/console.js")).isEqualTo(get("/console.js").body());
      for (String view : views) {
        assertThat(get(view).body()).as(view).startsWith("<!doctype html>");
        assertThat(get(view + "/a.b%2Fc").body()).as(view).startsWith("<!doctype html>");
      }
      for (String unknown : List.of("/healthz", "/v3/clusters", "/topicsx", "/missing.js")) {
        assertThat(get(unknown).statusCode()).as(unknown).isEqualTo(404);
      }
    }
  }

  private String getGzipped(String path) throws IOException, InterruptedException {
    HttpResponse<InputStream> response =
        client.send(
            HttpRequest.newBuilder(URI.create("http://" + address + path))
                .header("Accept-Encoding", "gzip, br")
                .build(),
            HttpResponse.BodyHandlers.ofInputStream());
    assertThat(response.headers().allValues("Content-Encoding")).containsExactly("gzip");
    try (InputStream text = new GZIPInputStream(response.body())) {
      return new String(text.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  private HttpResponse<String> get(String path) throws IOException, InterruptedException {
    return client.send(
        HttpRequest.newBuilder(URI.create("http://" + address + path)).build(),
        HttpResponse.BodyHandlers.ofString());
  }
}
