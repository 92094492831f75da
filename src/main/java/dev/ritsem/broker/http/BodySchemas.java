package dev.ritsem.broker.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Objects;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;

/**
 * The request and response schemas of an API, in the resource {@code bodies.yaml} of its package.
 * The file is read only to build the OpenAPI document. It has three keys:
 *
 * <ul>
 *   <li>{@code schemas}: JSON Schemas, by names that are unique across all APIs.
 *   <li>{@code operations}: for each route, its {@code request} body, its {@code responses} by
 *       status, and {@code requestOptional} if the request body may be omitted. A body is a schema
 *       name, a map from media types to schema names, or an empty map if there is no content.
 *   <li>{@code responseType}: the media type of responses that do not specify one.
 * </ul>
 *
 * @param owner a class in the package of the file
 * @param prefix the start of the routes' paths, which the file omits
 */
public record BodySchemas(Class<?> owner, String prefix) {
  /** Returns the routes with these schemas attached. The file must list exactly these routes. */
  public List<HttpRoute> describe(List<HttpRoute> routes) {
    return routes.stream().map(route -> route.with(this)).toList();
  }

  /** The route's key in {@code operations}. */
  String key(HttpRoute route) {
    return route.method() + " " + route.template().text().substring(prefix.length());
  }

  JsonNode read() {
    LoaderOptions options = new LoaderOptions();
    options.setAllowDuplicateKeys(false);
    try (InputStream file = Objects.requireNonNull(owner.getResourceAsStream("bodies.yaml"))) {
      return new JsonMapper().valueToTree(new Yaml(new SafeConstructor(options)).load(file));
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot read the body schemas of " + owner.getName(), e);
    }
  }
}
