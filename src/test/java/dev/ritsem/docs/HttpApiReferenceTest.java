package dev.ritsem.docs;

import static dev.ritsem.docs.GeneratedPage.code;
import static dev.ritsem.docs.GeneratedPage.escape;
import static dev.ritsem.docs.GeneratedPage.header;
import static dev.ritsem.docs.GeneratedPage.row;
import static dev.ritsem.testing.Patience.awaitAsserted;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.ritsem.testkit.FreePorts;
import dev.ritsem.testkit.StartedNode;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Generates the HTTP API reference from a node's OpenAPI document and compares it with the
 * committed page.
 */
class HttpApiReferenceTest {
  private static final String INTRODUCTION =
      """
      # HTTP API

      <!-- Generated from a node's OpenAPI document. Edit the endpoints' declarations instead of this page. -->

      A node serves these endpoints at `ritsem.http.address`, which is `localhost:8080` by default. `GET /openapi`
      describes them in an OpenAPI 3.1 document. Like this page, it gives the media types of request bodies, but no
      schemas for requests or responses.

      ## Authentication

      If any client listener requires authentication, so does HTTP. Send a Kafka user's credentials with HTTP Basic
      authentication (`curl -u USER:PASSWORD`), or a client certificate if the listeners only use certificates.
      If a client listener uses TLS, use HTTPS.

      `POST /login` exchanges Basic credentials for a session cookie, and `POST /logout` ends the session.

      This page lists the cluster permission that is checked before an endpoint runs. An endpoint may also check ACLs
      for the resources that it accesses, so one without a listed permission is not necessarily open to all users.

      Web pages from other origins can call the API only if you list them in `ritsem.http.allowed.origins`.

      ## Errors

      Most errors have a JSON body with a numeric `error_code` and a `message`.
      """;

  private record Section(String prefix, String title, String about) {}

  /** An endpoint belongs to the first section whose prefix matches. */
  private static final List<Section> SECTIONS =
      List.of(
          new Section(
              "/api/",
              "Cluster API",
              "The [console](../guides/operate/console.md) uses these endpoints."),
          new Section(
              "/kafka/",
              "REST Proxy API",
              "These endpoints are also served without the `/kafka` prefix on `ritsem.rest.port` (8082 by default)."),
          new Section(
              "/registry/",
              "Schema Registry API",
              "These endpoints are also served without the `/registry` prefix on `ritsem.registry.port` (8081 by default)."),
          new Section(
              "/connect/",
              "Kafka Connect API",
              "The node forwards these requests to a worker in `ritsem.connect.workers`."),
          new Section(
              "/",
              "Probes, metrics and other endpoints",
              "For metric names, see the [metrics reference](metrics.md)."));

  @Test
  void thePageMatchesTheEndpoints(@TempDir Path data) throws IOException {
    String address = "127.0.0.1:" + FreePorts.next();
    URI openApi = URI.create("http://" + address + "/openapi");
    StartedNode node =
        StartedNode.with(
            "log.dirs=" + data,
            "ritsem.http.address=" + address,
            "ritsem.registry.port=0",
            "ritsem.rest.port=0");
    try (node) {
      awaitAsserted(() -> read(openApi));

      GeneratedPage.check("http-api.md", render(read(openApi).required("paths")));
    }
  }

  private static JsonNode read(URI uri) throws IOException {
    try (InputStream body = uri.toURL().openStream()) {
      return new ObjectMapper().readTree(body);
    }
  }

  private static String render(JsonNode paths) {
    StringBuilder page = new StringBuilder(INTRODUCTION);
    Set<String> remaining = keys(paths);
    // These catch-all routes only reject unknown paths.
    remaining.removeAll(Set.of("/api/{path}", "/connect/{path}"));
    for (Section section : SECTIONS) {
      List<String> matching =
          remaining.stream().filter(path -> (path + "/").startsWith(section.prefix())).toList();
      assertThat(matching).as("endpoints below %s", section.prefix()).isNotEmpty();
      page.append("\n## %s\n\n%s\n".formatted(section.title(), section.about()));
      for (String path : matching) {
        remaining.remove(path);
        for (String method : keys(paths.get(path))) {
          page.append("\n### `%s %s`\n".formatted(method.toUpperCase(Locale.ROOT), path));
          page.append(operation(paths.get(path).get(method)));
        }
      }
    }
    return page.toString();
  }

  private static String operation(JsonNode operation) {
    StringBuilder text = new StringBuilder(paragraph(operation.required("summary").asText()));
    if (operation.has("description")) {
      text.append(paragraph(operation.get("description").asText()));
    }
    if (!operation.has("security")) {
      text.append(paragraph("Does not require authentication."));
    }
    if (operation.has("requestBody")) {
      text.append(
          "\nRequest body: %s\n".formatted(code(keys(operation.at("/requestBody/content")))));
    }
    Set<String> rows = new TreeSet<>();
    for (JsonNode parameter : operation.required("parameters")) {
      if (parameter.get("in").asText().equals("query")) {
        rows.add(
            row(
                code(parameter.get("name").asText()),
                escape(parameter.get("description").asText())));
      }
    }
    if (!rows.isEmpty()) {
      text.append(header("Query parameter", "Description")).append(String.join("", rows));
    }
    return text.toString();
  }

  private static String paragraph(String text) {
    return "\n" + escape(text) + "\n";
  }

  private static Set<String> keys(JsonNode object) {
    Set<String> keys = new TreeSet<>();
    object.fieldNames().forEachRemaining(keys::add);
    return keys;
  }
}
