package dev.ritsem.http;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The description of a server's paths for people and programs, in the form of <a
 * href="https://spec.openapis.org/oas/v3.1.0">OpenAPI 3.1</a>.
 */
final class OpenApi {
  private OpenApi() {}

  static Map<String, Object> of(List<HttpPath> paths) {
    Map<String, Map<String, Object>> described = new LinkedHashMap<>();
    for (HttpPath path : paths) {
      described
          .computeIfAbsent(path.template().text().replace("*}", "}"), text -> new LinkedHashMap<>())
          .put(path.method().name().toLowerCase(Locale.ROOT), operation(path));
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
        Map.of("securitySchemes", Map.of("user", Map.of("type", "http", "scheme", "basic"))));
  }

  private static Map<String, Object> operation(HttpPath path) {
    Map<String, Object> operation = new LinkedHashMap<>();
    operation.put("summary", path.about());
    if (path.permission() != null) {
      operation.put(
          "description", "Needs the " + path.permission().name() + " permission on the cluster.");
    }
    List<Object> parameters = new ArrayList<>();
    path.template()
        .variables()
        .forEach(name -> parameters.add(parameter(name, "path", "In the path.")));
    path.options().forEach((name, does) -> parameters.add(parameter(name, "query", does)));
    operation.put("parameters", parameters);
    if (path.body().bytesMax() > 0) {
      operation.put(
          "requestBody",
          Map.of(
              "required",
              true,
              "content",
              path.body().types().stream()
                  .collect(Collectors.toMap(type -> type, type -> Map.of()))));
    }
    if (path.login()) {
      operation.put("security", List.of(Map.of("user", List.of())));
    }
    operation.put("responses", Map.of("default", Map.of("description", "JSON, or an error.")));
    return operation;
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
