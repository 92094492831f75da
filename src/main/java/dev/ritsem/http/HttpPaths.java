package dev.ritsem.http;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** The table of all paths of a server. Requests are routed by it, and clients can read it. */
final class HttpPaths {
  /** The description of the API, in the form of OpenAPI. */
  private static final String OPEN_API = "/openapi";

  /** The most exact first. */
  private final List<Place> places = new ArrayList<>();

  /** The paths that differ only in their method, and perhaps in the names of their variables. */
  private record Place(PathTemplate template, Map<HttpMethod, HttpPath> paths) {}

  /**
   * @throws IllegalArgumentException if two paths match the same requests
   */
  HttpPaths(List<HttpPath> served) {
    List<HttpPath> paths = new ArrayList<>(served);
    paths.add(
        HttpPath.get(OPEN_API, "This description.")
            .answer(call -> HttpReply.json(OpenApi.of(served))));
    paths.sort(Comparator.comparing(HttpPath::template));
    Place last = null;
    for (HttpPath path : paths) {
      if (last == null || !last.template().isLike(path.template())) {
        last = new Place(path.template(), new EnumMap<>(HttpMethod.class));
        places.add(last);
      }
      if (last.paths().put(path.method(), path) != null) {
        throw new IllegalArgumentException("two features serve " + path.template().text());
      }
    }
  }

  /** A path with the values of its variables. */
  record Found(HttpPath path, Map<String, String> values) {}

  /**
   * Finds the most exact path for a request.
   *
   * @throws HttpException if there is none, or none with this method
   */
  Found find(String method, String rawPath) {
    if (!rawPath.startsWith("/")) {
      throw HttpException.badRequest("a path begins with a slash");
    }
    List<String> parts = PathTemplate.split(rawPath);
    for (Place place : places) {
      if (place.template().matches(parts)) {
        HttpPath path = HttpMethod.of(method).map(place.paths()::get).orElse(null);
        if (path == null) {
          throw HttpException.wrongMethod(List.copyOf(place.paths().keySet()));
        }
        return new Found(path, path.template().values(parts));
      }
    }
    throw HttpException.notFound(rawPath);
  }
}
