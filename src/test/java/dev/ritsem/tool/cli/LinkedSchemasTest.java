package dev.ritsem.tool.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.testing.Patience;
import dev.ritsem.testkit.RitsemCluster;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The schema registry behind a link. */
@Timeout(120)
class LinkedSchemasTest {
  private static final String SCHEMA = "{\"schema\": \"\\\"%s\\\"\"}";

  private final RitsemCluster source = RitsemCluster.start();
  private final RitsemCluster target = RitsemCluster.start();
  private final HttpClient http = HttpClient.newHttpClient();

  @AfterEach
  void stop() {
    http.close();
    target.close();
    source.close();
  }

  @Test
  @Tag("pre-merge")
  void schemasKeepTheirIdsAndCanBeChangedAfterTheSwitch() throws Exception {
    register(source, "a", "int");
    assertThat(create(".*").err()).isEmpty();
    Patience.awaitAsserted(() -> assertThat(get(target, "/subjects")).isEqualTo("[\"a\"]"));
    register(source, "b", "long");
    Patience.awaitAsserted(() -> assertThat(get(target, "/schemas/ids/2")).contains("long"));
    assertThat(register(target, "c", "string")).contains("42205", "a link copies it");

    assertThat(link("switch", "east").exitCode()).isZero();

    Patience.awaitAsserted(() -> assertThat(register(target, "c", "string")).contains("\"id\":3"));
    assertThat(register(source, "c", "float")).contains("error_code");
  }

  @Test
  void aRegistryWithItsOwnSchemasIsLeftAlone() throws Exception {
    register(source, "a", "int");
    register(target, "own", "long");

    assertThat(create(".*").err()).contains("has schemas of its own");
    link("delete", "east");

    assertThat(create("orders").err()).contains("schemas are not copied");
    assertThat(get(target, "/subjects")).isEqualTo("[\"own\"]");
  }

  private ToolRun create(String topics) {
    return link("create", "east", "--from", source.bootstrapServers(), "--topics", topics);
  }

  private ToolRun link(String... arguments) {
    return LinkedNodes.linkAt(target.bootstrapServers(), arguments);
  }

  private String register(RitsemCluster cluster, String subject, String type) throws Exception {
    return send(
        request(cluster, "/subjects/%s/versions".formatted(subject))
            .header("Content-Type", "application/json")
            .POST(HttpRequest.BodyPublishers.ofString(SCHEMA.formatted(type))));
  }

  private String get(RitsemCluster cluster, String path) throws Exception {
    return send(request(cluster, path));
  }

  private static HttpRequest.Builder request(RitsemCluster cluster, String path) {
    return HttpRequest.newBuilder(URI.create(cluster.schemaRegistryUrl() + path));
  }

  private String send(HttpRequest.Builder request) throws Exception {
    return http.send(request.build(), HttpResponse.BodyHandlers.ofString()).body();
  }
}
