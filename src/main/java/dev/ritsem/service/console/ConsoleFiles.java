package dev.ritsem.service.console;

import dev.ritsem.broker.http.AcceptedEncodings;
import dev.ritsem.broker.http.ContentPolicy;
import dev.ritsem.broker.http.HttpCall;
import dev.ritsem.broker.http.HttpException;
import dev.ritsem.broker.http.HttpReply;
import dev.ritsem.broker.http.HttpRoute;
import dev.ritsem.broker.http.SingleSignOn;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;

/** The pages, styles and scripts of the console. They are resources of this program. */
final class ConsoleFiles {
  private static final String PAGE = "index.html";

  /** The first path segment of each view in console.js. */
  private static final Set<String> VIEWS =
      Set.of(
          "",
          "balance",
          "changes",
          "clients",
          "connectors",
          "groups",
          "nodes",
          "partitions",
          "schemas",
          "topics",
          "transactions",
          "users");

  private record File(String resource, String type) {}

  private record Content(ByteBuffer plain, ByteBuffer gzipped) {
    static Content of(byte[] plain) {
      ByteArrayOutputStream gzipped = new ByteArrayOutputStream();
      try (OutputStream out = new GZIPOutputStream(gzipped)) {
        out.write(plain);
      } catch (IOException e) {
        throw new UncheckedIOException("Cannot write to memory", e);
      }
      return new Content(ByteBuffer.wrap(plain), ByteBuffer.wrap(gzipped.toByteArray()));
    }
  }

  /** By resource. Each is read once: anyone may ask for it, and is served on the event loop. */
  private static final Map<String, Content> CONTENTS = new ConcurrentHashMap<>();

  private static final String SCRIPT = "text/javascript";

  /** By path. The libraries lie where their web jars have them. */
  private static final Map<String, File> FILES =
      new HashMap<>(
          Map.of(
              "console.css", new File("console.css", "text/css"),
              "icon.svg", new File("icon.svg", "image/svg+xml"),
              "lib/preact.js",
                  new File(
                      "/META-INF/resources/_static/htm/3.1.1/preact/standalone.module.js", SCRIPT),
              "lib/uplot.js",
                  new File("/META-INF/resources/webjars/uplot/1.6.30/dist/uPlot.esm.js", SCRIPT),
              "lib/uplot.css",
                  new File(
                      "/META-INF/resources/webjars/uplot/1.6.30/dist/uPlot.min.css", "text/css")));

  static {
    List.of(
            "actions.js",
            "balance.js",
            "cluster.js",
            "connectors.js",
            "console.js",
            "group-actions.js",
            "json.js",
            "login.js",
            "nodes.js",
            "pages.js",
            "parts.js",
            "record-actions.js",
            "records.js",
            "schemas.js",
            "sign-on.js",
            "settings.js",
            "topic-actions.js",
            "transactions.js",
            "users.js")
        .forEach(name -> FILES.put(name, new File(name, SCRIPT)));
  }

  private ConsoleFiles() {}

  /** Serves a file, or the page if the path belongs to one of its views. */
  static HttpReply serve(HttpCall call) {
    String path = call.part("file");
    if (path.startsWith("kafkacruisecontrol")) {
      return new HttpReply.Document(
          404,
          "text/plain",
          StandardCharsets.UTF_8.encode(
              "Cruise Control's API is not served. Use 'ritsem balance'.\n"),
          Map.of());
    }
    if (!FILES.containsKey(path) && !VIEWS.contains(path.split("/", 2)[0])) {
      throw HttpException.notFound("/" + path);
    }
    File file = FILES.getOrDefault(path, new File(PAGE, "text/html; charset=utf-8"));
    return document(
        file, call.header("Accept-Encoding").filter(AcceptedEncodings::haveGzip).isPresent());
  }

  private static HttpReply document(File file, boolean acceptsGzip) {
    Content content = CONTENTS.computeIfAbsent(file.resource(), name -> Content.of(read(name)));
    HttpReply.Document document =
        new HttpReply.Document(
            200,
            file.type(),
            (acceptsGzip ? content.gzipped() : content.plain()).duplicate(),
            Map.of("Cache-Control", "no-cache", "Vary", "Accept-Encoding, Origin"));
    return acceptsGzip ? document.with(Map.of("Content-Encoding", "gzip")) : document;
  }

  /**
   * The script that finds out which nodes respond. It may ask others than its own, which the page
   * itself may not.
   *
   * @param origins of the other nodes
   */
  static HttpReply probe(List<String> origins) {
    return worker("probe.js", origins);
  }

  /** The paths by which the login page offers single sign-on, if that is enabled. */
  static List<HttpRoute> signOnPaths(Optional<SingleSignOn> provider) {
    List<String> origins = provider.map(SingleSignOn::tokenOrigin).stream().toList();

    return List.of(
        HttpRoute.get(
                "/api/sign-on", "Returns the identity provider for single sign-on; {} without one.")
            .forEveryone()
            .answer(_ -> provider.map(HttpReply::json).orElseGet(() -> HttpReply.json(Map.of()))),
        HttpRoute.get(
                "/api/token.js", "Returns the script that gets a token from the identity provider.")
            .forEveryone()
            .answer(_ -> worker("token.js", origins)));
  }

  private static HttpReply worker(String script, List<String> origins) {
    Content content = CONTENTS.computeIfAbsent(script, name -> Content.of(read(name)));
    return new HttpReply.Document(
        200, SCRIPT, content.plain().duplicate(), ContentPolicy.header(origins));
  }

  private static byte[] read(String resource) {
    try (@Nullable InputStream in = ConsoleFiles.class.getResourceAsStream(resource)) {
      if (in == null) {
        throw new IllegalStateException("the program lacks its resource " + resource);
      }
      return in.readAllBytes();
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot read " + resource, e);
    }
  }
}
