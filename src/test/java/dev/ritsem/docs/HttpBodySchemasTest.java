package dev.ritsem.docs;

import static dev.ritsem.testing.Patience.awaitAsserted;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.ritsem.wire.schema.InvalidSchemaException;
import dev.ritsem.wire.schema.SchemaType;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Calls every public endpoint of a node, and validates the requests and responses against the
 * node's OpenAPI document. Undocumented fields fail, and so do documented fields that never occur.
 */
@Tag("pre-merge")
class HttpBodySchemasTest {
  private static final Path REQUESTS = Path.of("src/test/resources/docs/http-requests.txt");
  private static final Pattern REQUEST =
      Pattern.compile(
          "(?<status>\\d+) (?<method>\\w+) (?<path>\\S+)(?: (?<type>\\w\\S+))? ?(?<body>.*)");

  /** The console, the proxy for Kafka Connect, and the endpoints in Prometheus format. */
  private static final Pattern WITHOUT_SCHEMAS =
      Pattern.compile("/(api|connect|metrics|\\{file})(/.*)?");

  private static final String AWAIT = "await ";
  private static final String SCHEMAS = "#/components/schemas/";
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final HttpClient HTTP = HttpClient.newHttpClient();

  /** The endpoints that have not succeeded yet, and the schemas and fields not seen yet. */
  private final Set<String> uncovered = new TreeSet<>();

  private final Map<String, String> variables = new HashMap<>();
  private JsonNode api = JSON.missingNode();

  @Test
  void trafficMatchesTheSchemas(@TempDir Path data) throws Exception {
    try (DocumentedNode node = new DocumentedNode(data)) {
      api = DocumentedNode.openApi(node.port);
      awaitAsserted(() -> DocumentedNode.get(node.port, "/health/ready"));
      expectAllEndpoints();
      expectExactlyTheDocumentedFields();

      for (String line : Files.readString(REQUESTS).replaceAll("\n +", " ").lines().toList()) {
        if (line.startsWith(AWAIT)) {
          awaitAsserted(() -> exchange(node.port, line.substring(AWAIT.length())));
        } else if (!line.isEmpty() && !line.startsWith("#")) {
          exchange(node.port, line);
        }
      }

      // This field occurs only for a record that is too large for HTTP.
      assertThat(uncovered).as("not covered by %s", REQUESTS).containsExactly("RecordEvent.error");
      assertSameEndpoints(DocumentedNode.openApi(node.restPort), "/kafka");
      assertSameEndpoints(DocumentedNode.openApi(node.registryPort), "/registry");
    }
  }

  private void assertSameEndpoints(JsonNode ownPort, String prefix) {
    assertThat(ownPort.get("paths").properties())
        .isNotEmpty()
        .allSatisfy(path ->
            assertThat(path.getValue()).isEqualTo(api.get("paths").get(prefix + path.getKey())));
  }

  private void expectAllEndpoints() {
    for (var path : api.get("paths").properties()) {
      if (!WITHOUT_SCHEMAS.matcher(path.getKey()).matches()) {
        path.getValue()
            .fieldNames()
            .forEachRemaining(method -> uncovered.add(method + " " + path.getKey()));
      }
    }
  }

  /** The published schemas stay open, so that adding a field does not break generated clients. */
  private void expectExactlyTheDocumentedFields() {
    for (var schema : api.at("/components/schemas").properties()) {
      uncovered.add(schema.getKey());
      JsonNode fields = schema.getValue().path("properties");
      fields.fieldNames().forEachRemaining(field -> uncovered.add(schema.getKey() + "." + field));
      if (!fields.isEmpty()) {
        ((ObjectNode) schema.getValue()).put("additionalProperties", false);
      }
    }
  }

  private void exchange(int port, String line) throws Exception {
    Matcher request = REQUEST.matcher(line);
    assertThat(request.matches()).as("syntax of %s", line).isTrue();
    String path =
        Pattern.compile("\\$(\\w+)")
            .matcher(request.group("path"))
            .replaceAll(name -> variables.get(name.group(1)));
    String type = request.group("type") == null ? "application/json" : request.group("type");
    String body = request.group("body");
    HttpResponse<String> response =
        HTTP.send(
            HttpRequest.newBuilder(DocumentedNode.uri(port, path))
                .header("Content-Type", type)
                .method(request.group("method"), BodyPublishers.ofString(body))
                .build(),
            BodyHandlers.ofString());
    String context = line + " -> " + response.body();
    assertThat(response.statusCode()).as(context).hasToString(request.group("status"));

    String template = template(response.uri().getPath());
    String method = request.group("method").toLowerCase(Locale.ROOT);
    JsonNode operation = api.get("paths").get(template).required(method);
    if (body.isEmpty()) {
      assertThat(operation.at("/requestBody/required").asBoolean()).as(context).isFalse();
    } else if (type.endsWith("json")) {
      validate(operation.at("/requestBody/content").path(type), body, context);
    }
    boolean succeeded = response.statusCode() < 300;
    JsonNode expected =
        operation.get("responses").path(succeeded ? request.group("status") : "default");
    assertThat(expected.isObject()).as("documented status of %s", context).isTrue();
    validateResponse(expected.path("content"), response, context);
    if (succeeded) {
      uncovered.remove(method + " " + template);
    }
  }

  private String template(String path) {
    return api.get("paths").properties().stream()
        .map(Map.Entry::getKey)
        .filter(template -> path.matches(template.replaceAll("\\{\\w+}", "[^/]+")))
        .findFirst()
        .orElseThrow();
  }

  private void validateResponse(JsonNode content, HttpResponse<String> response, String context)
      throws Exception {
    assertThat(response.body().isEmpty())
        .as("empty body of %s", context)
        .isEqualTo(content.isEmpty());
    String type = response.headers().firstValue("Content-Type").orElse("").replaceAll(";.*", "");
    JsonNode media = content.path(content.has(type) ? type : "application/*");
    if (type.equals("text/event-stream")) {
      for (var event :
          Pattern.compile("(?m)^data: (.*)").matcher(response.body()).results().toList()) {
        validate(media, event.group(1), context);
      }
    } else if (!content.isEmpty()) {
      validate(media, response.body(), context + " as " + type);
    }
  }

  private void validate(JsonNode media, String body, String context) throws Exception {
    assertThat(media.has("schema")).as("has a schema: %s", context).isTrue();
    assertThat(problem(media.get("schema"), body)).as(context).isEmpty();
    cover(media.get("schema"), JSON.readTree(body));
  }

  private String problem(JsonNode schema, String body) throws InvalidSchemaException {
    ObjectNode root = schema.deepCopy();
    root.put("$schema", "https://json-schema.org/draft/2020-12/schema");
    root.set("$defs", api.at("/components/schemas"));
    return SchemaType.JSON
        .parse(root.toString().replace(SCHEMAS, "#/$defs/"), List.of())
        .problemOf(UTF_8.encode(body));
  }

  private void cover(JsonNode schema, JsonNode value) {
    if (schema.has("items")) {
      value.forEach(item -> cover(schema.get("items"), item));
    } else if (schema.has("$ref")) {
      String name = schema.get("$ref").asText().substring(SCHEMAS.length());
      JsonNode named = api.at("/components/schemas").required(name);
      uncovered.remove(name);
      cover(named, value);
      for (var field : value.properties()) {
        uncovered.remove(name + "." + field.getKey());
        variables.putIfAbsent(field.getKey(), field.getValue().asText());
        cover(named.path("properties").path(field.getKey()), field.getValue());
      }
    }
  }
}
