package dev.ritsem.broker.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class MountedPathsTest {
  private final List<String> created = new ArrayList<>();
  private final HttpRoutes paths =
      new HttpRoutes(List.of(path("/metrics")))
          .mount("", () -> create("/{file*}"))
          .mount("/kafka", () -> create("/kafka/topics"));

  @Test
  void aServiceIsCreatedOnceByItsFirstRequest() {
    assertThat(route("/metrics")).isEqualTo("/metrics");
    assertThat(created).isEmpty();

    assertThat(route("/kafka/topics")).isEqualTo("/kafka/topics");
    assertThat(route("/kafka/topics/")).isEqualTo("/kafka/topics");
    assertThat(created).containsExactly("/kafka/topics");
  }

  @Test
  void aPrefixMatchesWholeSegmentsOnly() {
    assertThat(route("/kafkaesque")).isEqualTo("/{file*}");
    assertThatThrownBy(() -> route("/kafka")).isInstanceOf(HttpException.class);
  }

  @Test
  void twoServicesCannotShareAPrefix() {
    assertThatThrownBy(() -> paths.mount("/kafka", List::of)).hasMessageContaining("/kafka");
  }

  @Test
  void theDescriptionIsComputedOnce() {
    assertThat(description().array()).isSameAs(description().array());
  }

  private ByteBuffer description() {
    HttpReply reply =
        paths.find("GET", "/openapi").path().answer().apply(null).toCompletableFuture().join();
    return ((HttpReply.Document) reply).body();
  }

  private String route(String request) {
    return paths.find("GET", request).path().template().text();
  }

  private List<HttpRoute> create(String template) {
    created.add(template);
    return List.of(path(template));
  }

  private static HttpRoute path(String template) {
    return HttpRoute.get(template, "A test.").answer(call -> HttpReply.json(template));
  }
}
