package dev.ritsem.docs;

import static dev.ritsem.docs.GeneratedPage.code;
import static dev.ritsem.docs.GeneratedPage.escape;
import static dev.ritsem.docs.GeneratedPage.header;
import static dev.ritsem.docs.GeneratedPage.row;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.StreamSupport;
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

      <!-- Generated from a node's OpenAPI document. Edit the endpoints' declarations and bodies.yaml instead of this page. -->

      A node serves these endpoints at `ritsem.http.address`, which is `localhost:8080` by default. `GET /openapi`
      describes them in an OpenAPI 3.1 document, which includes the [body schemas](#body-schemas) on this page.

      ## Authentication

      If any client listener requires authentication, so does HTTP. Send a Kafka user's credentials with HTTP Basic
      authentication (`curl -u USER:PASSWORD`), or a client certificate if the listeners only use certificates.
      If a client listener uses TLS, use HTTPS.

      `POST /login` exchanges Basic credentials for a session cookie, and `POST /logout` ends the session.

      This page lists the cluster permission that is checked before an endpoint runs. An endpoint may also check ACLs
      for the resources that it accesses, so one without a listed permission is not necessarily open to all users.

      Web pages from other origins can call the API only if you list them in `ritsem.http.allowed.origins`.

      ## Errors

      Unless an endpoint specifies otherwise, a failed request returns a 4xx or 5xx status and an [Error](#error) body.
      """;

  private record Section(String prefix, String title, String about) {}

  /** An endpoint belongs to the first section whose prefix matches. */
  private static final List<Section> SECTIONS =
      List.of(
          new Section(
              "/kafka/",
              "REST Proxy API",
              "These endpoints are also served without the `/kafka` prefix on `ritsem.rest.port` (8082 by default)."),
          new Section(
              "/registry/",
              "Schema Registry API",
              "These endpoints are also served without the `/registry` prefix on `ritsem.registry.port` (8081 by default).\nA `{version}` is a version number or `latest`. Lists of subjects, versions, schemas and contexts accept the query\nparameters `offset` and `limit`."),
          new Section(
              "/connect/",
              "Kafka Connect API",
              "The node forwards these requests to a worker in `ritsem.connect.workers`. Their bodies are defined by\n[Kafka Connect's REST API](https://kafka.apache.org/documentation/#connect_rest)."),
          new Section(
              "/api/",
              "Console API",
              "These endpoints are private to the [console](../guides/operate/console.md). They can change in any release,\nso their bodies are not documented."),
          new Section(
              "/",
              "Probes, metrics and other endpoints",
              "For metric names, see the [metrics reference](metrics.md)."));

  @Test
  void thePageMatchesTheEndpoints(@TempDir Path data) throws IOException {
    try (DocumentedNode node = new DocumentedNode(data)) {
      JsonNode api = DocumentedNode.openApi(node.port);

      GeneratedPage.check(
          "http-api.md", render(api.required("paths")) + schemas(api.at("/components/schemas")));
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
    text.append(bodies(operation));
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

  private static String bodies(JsonNode operation) {
    StringBuilder items = new StringBuilder();
    JsonNode request = operation.path("requestBody");
    if (request.isObject()) {
      items.append(
          body(request.get("required").asBoolean() ? "Request" : "Request (optional)", request));
    }
    for (var response : operation.required("responses").properties()) {
      if (!response.getKey().equals("default")) {
        items.append(body("Response " + response.getKey(), response.getValue()));
      } else if (response.getValue().path("content").has("application/json")) {
        items.append(body("Error response", response.getValue()));
      }
    }
    return items.isEmpty() ? "" : "\n" + items;
  }

  private static String body(String label, JsonNode body) {
    Map<String, List<String>> typesBySchema = new TreeMap<>();
    for (var media : body.required("content").properties()) {
      JsonNode schema = media.getValue().get("schema");
      typesBySchema
          .computeIfAbsent(schema == null ? "" : type(schema) + " as ", first -> new ArrayList<>())
          .add(media.getKey());
    }
    StringJoiner alternatives = new StringJoiner("; or ").setEmptyValue("no body");
    typesBySchema.forEach((schema, types) -> alternatives.add(schema + code(types)));
    return "- %s: %s\n".formatted(label, alternatives);
  }

  private static String schemas(JsonNode schemas) {
    StringBuilder text =
        new StringBuilder(
            "\n## Body schemas\n\nA required field must be sent in requests and is always present in responses.\n");
    for (String name : keys(schemas)) {
      JsonNode schema = schemas.get(name);
      text.append("\n### %s\n\n%s\n".formatted(name, schema.required("description").asText()));
      text.append(
          schema.has("properties") ? fields(schema) : "\nType: %s\n".formatted(type(schema)));
    }
    return text.toString();
  }

  private static String fields(JsonNode schema) {
    StringBuilder table = new StringBuilder(header("Field", "Type", "Required", "Description"));
    List<String> required = map(schema.path("required"), JsonNode::asText);
    for (var field : schema.get("properties").properties()) {
      table.append(
          row(
              code(field.getKey()),
              type(field.getValue()),
              required.contains(field.getKey()) ? "yes" : "no",
              field.getValue().required("description").asText()));
    }
    return table.toString();
  }

  private static String type(JsonNode schema) {
    if (schema.has("$ref")) {
      String name = schema.get("$ref").asText().replaceAll(".*/", "");
      return "[%s](#%s)".formatted(name, name.toLowerCase(Locale.ROOT));
    }
    if (schema.has("anyOf")) {
      return String.join(" or ", map(schema.get("anyOf"), HttpApiReferenceTest::type));
    }
    if (schema.has("enum")) {
      return code(map(schema.get("enum"), JsonNode::asText));
    }
    if (schema.has("items")) {
      return "array of " + type(schema.get("items"));
    }
    if (schema.has("additionalProperties")) {
      return "map of " + type(schema.get("additionalProperties"));
    }
    JsonNode type = schema.path("type");
    return type.isArray() ? String.join(" or ", map(type, JsonNode::asText)) : type.asText("any");
  }

  private static List<String> map(JsonNode array, Function<JsonNode, String> text) {
    return StreamSupport.stream(array.spliterator(), false).map(text).toList();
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
