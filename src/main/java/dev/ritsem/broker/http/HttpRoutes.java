package dev.ritsem.broker.http;

import dev.ritsem.base.concurrent.Lazy;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * The routing table of a server, which clients can also read. The paths of a service are mounted
 * below a prefix and created by the first request for it, so that an unused service is never
 * loaded.
 */
final class HttpRoutes {
  /** The description of the API, in the form of OpenAPI. */
  private static final String OPEN_API = "/openapi";

  private final Table own;

  /** In reverse order, which puts each prefix before the shorter ones that it begins with. */
  private final Map<String, Lazy<Table>> mounted = new TreeMap<>(Comparator.reverseOrder());

  /** A path with the values of its variables. */
  record Found(HttpRoute path, Map<String, String> values) {}

  /** The paths that differ only in their method, and perhaps in the names of their variables. */
  private record Place(PathTemplate template, Map<HttpMethod, HttpRoute> paths) {}

  /**
   * @throws IllegalArgumentException if two paths match the same requests
   */
  HttpRoutes(List<HttpRoute> served) {
    List<HttpRoute> paths = new ArrayList<>(served);
    Lazy<HttpReply> description = new Lazy<>(() -> describe(served));
    paths.add(HttpRoute.get(OPEN_API, "This description.").answer(call -> description.get()));
    this.own = new Table(paths);
  }

  /**
   * Adds the paths that begin with a prefix, before the first request.
   *
   * @param prefix empty for all requests that no other path or prefix matches
   * @throws IllegalArgumentException if the prefix is taken
   */
  HttpRoutes mount(String prefix, Supplier<List<HttpRoute>> paths) {
    if (mounted.put(prefix + "/", new Lazy<>(() -> load(paths))) != null) {
      throw new IllegalArgumentException("two features serve " + prefix + "/");
    }
    return this;
  }

  // Any other exception would close the connection without a response or a warning.
  private static Table load(Supplier<List<HttpRoute>> paths) {
    try {
      return new Table(paths.get());
    } catch (RuntimeException e) {
      throw HttpException.logged(e);
    }
  }

  private HttpReply describe(List<HttpRoute> served) {
    List<HttpRoute> all = new ArrayList<>(served);
    mounted.values().forEach(table -> all.addAll(table.get().paths));
    return HttpReply.json(OpenApi.of(all));
  }

  /**
   * Finds the most exact path for a request.
   *
   * @throws HttpException if there is none, or none with this method
   */
  Found find(String method, String rawPath) {
    if (!rawPath.startsWith("/")) {
      throw HttpException.badRequest("a path must begin with a slash");
    }
    List<String> parts = PathTemplate.split(rawPath);
    Place place =
        own.find(parts)
            .or(() -> mountedAt(rawPath + "/").flatMap(table -> table.find(parts)))
            .orElseThrow(() -> HttpException.notFound(rawPath));
    HttpRoute path =
        HttpMethod.of(method)
            .map(place.paths()::get)
            .orElseThrow(() -> HttpException.wrongMethod(List.copyOf(place.paths().keySet())));
    return new Found(path, path.template().values(parts));
  }

  private Optional<Table> mountedAt(String path) {
    return mounted.entrySet().stream()
        .filter(mount -> path.startsWith(mount.getKey()))
        .findFirst()
        .map(mount -> mount.getValue().get());
  }

  private static final class Table {
    private final List<HttpRoute> paths;

    /** The most exact first. */
    private final List<Place> places = new ArrayList<>();

    Table(List<HttpRoute> paths) {
      this.paths = paths;
      Place last = null;
      for (HttpRoute path :
          paths.stream().sorted(Comparator.comparing(HttpRoute::template)).toList()) {
        if (last == null || !last.template().isLike(path.template())) {
          last = new Place(path.template(), new EnumMap<>(HttpMethod.class));
          places.add(last);
        }
        if (last.paths().put(path.method(), path) != null) {
          throw new IllegalArgumentException("two features serve " + path.template().text());
        }
      }
    }

    Optional<Place> find(List<String> parts) {
      return places.stream().filter(place -> place.template().matches(parts)).findFirst();
    }
  }
}
