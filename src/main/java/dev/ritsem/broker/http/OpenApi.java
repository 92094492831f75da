package dev.ritsem.broker.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.TextNode;
import dev.ritsem.base.LetterCase;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The description of a server's paths for people and programs, in the form of <a
 * href="https://spec.openapis.org/oas/v3.1.0">OpenAPI 3.1</a>.
 */
final class OpenApi {
  private OpenApi() {}

  static Map<String, Object> of(List<HttpRoute> paths) {
    Map<String, Map<String, Object>> described = new LinkedHashMap<>();
    Map<BodySchemas, JsonNode> files = readSchemas(paths);
    for (HttpRoute path : paths) {
      described
          .computeIfAbsent(path.template().text().replace("*}", "}"), text -> new LinkedHashMap<>())
          .put(LetterCase.lower(path.method().name()), operation(path, files));
    }
    return Map.of(
        "openapi",
        "3.1.0",
        "info",
        Map.of(
            "title",
            "Ritsem",
            "version",
            Optional.ofNullable(OpenApi.class.getPackage().getImplementationVersion())
                .orElse("development")),
        "paths",
        described,
        "components",
        Map.of(
            "schemas",
            schemas(files.values()),
            "securitySchemes",
            Map.of("user", Map.of("type", "http", "scheme", "basic"))));
  }

  private static Map<BodySchemas, JsonNode> readSchemas(List<HttpRoute> paths) {
    Map<BodySchemas, Set<String>> routes = new LinkedHashMap<>();
    routes.put(new BodySchemas(OpenApi.class, ""), Set.of());
    for (HttpRoute path : paths) {
      BodySchemas schemas = path.schemas();
      if (schemas != null) {
        routes.computeIfAbsent(schemas, first -> new TreeSet<>()).add(schemas.key(path));
      }
    }
    Map<BodySchemas, JsonNode> files = new LinkedHashMap<>();
    routes.forEach((schemas, served) -> {
      JsonNode file = schemas.read();
      Set<String> listed = new TreeSet<>();
      file.path("operations").fieldNames().forEachRemaining(listed::add);
      if (!listed.equals(served)) {
        throw new IllegalStateException(
            "%s lists %s, but the routes are %s".formatted(schemas, listed, served));
      }
      files.put(schemas, file);
    });
    return files;
  }

  /** Fails if two files define the same name. */
  private static Map<String, JsonNode> schemas(Collection<JsonNode> files) {
    return new TreeMap<>(
        files.stream()
            .flatMap(file -> file.path("schemas").properties().stream())
            .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue)));
  }

  private static Map<String, Object> operation(HttpRoute path, Map<BodySchemas, JsonNode> files) {
    BodySchemas schemas = path.schemas();
    JsonNode file = files.getOrDefault(schemas, MissingNode.getInstance());
    JsonNode bodies = schemas == null ? file : file.path("operations").path(schemas.key(path));
    Map<String, Object> operation = new LinkedHashMap<>();
    operation.put("summary", path.about());
    if (path.permission() != null) {
      operation.put(
          "description",
          "Requires the " + path.permission().name() + " permission on the cluster.");
    }
    List<Object> parameters = new ArrayList<>();
    path.template()
        .variables()
        .forEach(name -> parameters.add(parameter(name, "path", "A URL-encoded path segment.")));
    path.options().forEach((name, does) -> parameters.add(parameter(name, "query", does)));
    operation.put("parameters", parameters);
    if (path.body().bytesMax() > 0 && !path.body().types().isEmpty()) {
      operation.put(
          "requestBody",
          Map.of(
              "required",
              !bodies.path("requestOptional").asBoolean(),
              "content",
              content(bodies.path("request"), path.body().types())));
    }
    if (path.login()) {
      operation.put("security", List.of(Map.of("user", List.of())));
    }
    operation.put(
        "responses",
        schemas == null
            ? Map.of("default", Map.of("description", "The result, or an error."))
            : responses(bodies.path("responses"), file.path("responseType").asText()));
    return operation;
  }

  private static Map<String, Object> responses(JsonNode byStatus, String defaultType) {
    Map<String, Object> responses = new TreeMap<>();
    responses.put("default", response("default", TextNode.valueOf("Error"), "application/*"));
    for (Map.Entry<String, JsonNode> entry : byStatus.properties()) {
      responses.put(entry.getKey(), response(entry.getKey(), entry.getValue(), defaultType));
    }
    return responses;
  }

  private static Map<String, Object> response(String status, JsonNode body, String defaultType) {
    return Map.of(
        "description",
        status.startsWith("2") ? "Success." : "Failure.",
        "content",
        content(body, body.isTextual() ? List.of(defaultType) : List.of()));
  }

  private static Map<String, Object> content(JsonNode body, List<String> types) {
    Map<String, Object> content = new TreeMap<>();
    types.forEach(type -> content.put(type, body.isTextual() ? reference(body) : Map.of()));
    body.properties().forEach(type -> content.put(type.getKey(), reference(type.getValue())));
    return content;
  }

  private static Map<String, Object> reference(JsonNode name) {
    return Map.of("schema", Map.of("$ref", "#/components/schemas/" + name.asText()));
  }

  private static Map<String, Object> parameter(String name, String in, String about) {
    return Map.of(
        "name",
        name,
        "in",
        in,
        "description",
        about,
        "required",
        in.equals("path"),
        "schema",
        Map.of("type", "string"));
  }
}
