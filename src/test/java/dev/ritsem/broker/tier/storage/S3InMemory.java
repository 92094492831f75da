package dev.ritsem.broker.tier.storage;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.ritsem.base.Sha256;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;

/**
 * A server with the requests of S3 that the storage uses, and with the failures that a test adds.
 */
final class S3InMemory implements AutoCloseable {
  /** What happens to one request instead of its usual treatment. */
  interface Failure {
    void answer(HttpExchange exchange) throws IOException;
  }

  /** The usual treatment. */
  static final Failure NONE = exchange -> {};

  private final Map<String, byte[]> objects = new ConcurrentHashMap<>();

  /** Parts by upload; the id of an upload is its object's path. */
  private final Map<String, Map<Integer, byte[]>> uploads = new ConcurrentHashMap<>();

  private final Queue<Failure> failures = new ConcurrentLinkedQueue<>();
  private final List<String> requests = new CopyOnWriteArrayList<>();
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final HttpServer server;

  S3InMemory() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", this::answer);
    server.setExecutor(threads);
    server.start();
  }

  String endpoint() {
    return "http://localhost:" + server.getAddress().getPort();
  }

  /** Lets the next requests fail, each in one way. */
  void fail(Failure... next) {
    failures.addAll(Arrays.asList(next));
  }

  static Failure status(int status, String code) {
    return exchange -> {
      exchange.getRequestBody().readAllBytes();
      respond(exchange, status, error(code));
    };
  }

  static byte[] error(String code) {
    return "<?xml version=\"1.0\"?><Error><Code>%s</Code><Message>as tested</Message></Error>"
        .formatted(code)
        .getBytes(StandardCharsets.UTF_8);
  }

  /** The methods and parameters of all requests. */
  List<String> requests() {
    return List.copyOf(requests);
  }

  Map<String, byte[]> objects() {
    return objects;
  }

  Map<String, Map<Integer, byte[]>> uploads() {
    return uploads;
  }

  @SuppressWarnings("ReferenceEquality")
  private void answer(HttpExchange exchange) throws IOException {
    try (exchange) {
      String query = exchange.getRequestURI().getRawQuery();
      requests.add(exchange.getRequestMethod() + (query == null ? "" : " " + query));
      Failure failure = failures.poll();
      if (failure == null || failure == NONE) {
        treat(exchange, exchange.getRequestURI().getPath(), query == null ? "" : query);
      } else {
        failure.answer(exchange);
      }
    }
  }

  private void treat(HttpExchange exchange, String path, String query) throws IOException {
    byte[] body = exchange.getRequestBody().readAllBytes();
    String hash = S3Signature.hex(Sha256.of(body));
    if (!hash.equals(exchange.getRequestHeaders().getFirst("x-amz-content-sha256"))) {
      respond(exchange, 400, error("XAmzContentSHA256Mismatch"));
      return;
    }
    switch (exchange.getRequestMethod()) {
      case "PUT" -> put(exchange, path, query, body);
      case "POST" -> post(exchange, path, query);
      case "DELETE" -> {
        if (query.isEmpty()) {
          objects.remove(path);
        } else {
          uploads.remove(path);
        }
        respond(exchange, 204, new byte[0]);
      }
      default -> get(exchange, path, query);
    }
  }

  private void put(HttpExchange exchange, String path, String query, byte[] body)
      throws IOException {
    if (query.isEmpty()) {
      objects.put(path, body);
    } else {
      int part = Integer.parseInt(query.replaceAll(".*partNumber=(\\d+).*", "$1"));
      uploads.getOrDefault(path, Map.of()).put(part, body);
    }
    exchange.getResponseHeaders().set("ETag", "\"" + body.length + "\"");
    respond(exchange, 200, new byte[0]);
  }

  private void post(HttpExchange exchange, String path, String query) throws IOException {
    if (query.equals("uploads=")) {
      uploads.put(path, new TreeMap<>());
      respond(exchange, 200, upload(path));
      return;
    }
    ByteArrayOutputStream whole = new ByteArrayOutputStream();
    uploads.getOrDefault(path, Map.of()).values().forEach(whole::writeBytes);
    uploads.remove(path);
    objects.put(path, whole.toByteArray());
    respond(exchange, 200, "<CompleteMultipartUploadResult/>".getBytes(StandardCharsets.UTF_8));
  }

  private static byte[] upload(String path) {
    return "<UploadId>%s</UploadId>".formatted(path).getBytes(StandardCharsets.UTF_8);
  }

  void truncateAll(int bytes) {
    objects.replaceAll((name, object) -> Arrays.copyOf(object, bytes));
  }

  private void get(HttpExchange exchange, String path, String query) throws IOException {
    if (query.contains("uploads")) {
      String all =
          uploads.keySet().stream()
              .map(upload -> new String(upload(upload), StandardCharsets.UTF_8))
              .collect(Collectors.joining());
      respond(exchange, 200, all.getBytes(StandardCharsets.UTF_8));
      return;
    }
    byte[] object = objects.get(path);
    if (object == null) {
      respond(exchange, 404, error("NoSuchKey"));
      return;
    }
    String[] range =
        exchange.getRequestHeaders().getFirst("range").replace("bytes=", "").split("-", -1);
    int start =
        range[0].isEmpty()
            ? object.length - Integer.parseInt(range[1])
            : Integer.parseInt(range[0]);
    int end = range[0].isEmpty() ? object.length : Integer.parseInt(range[1]) + 1;
    if (start >= object.length) {
      respond(exchange, 416, error("InvalidRange"));
      return;
    }
    end = Math.min(end, object.length);
    exchange
        .getResponseHeaders()
        .set("Content-Range", "bytes %s-%s/%s".formatted(start, end - 1, object.length));
    respond(exchange, 206, Arrays.copyOfRange(object, start, end));
  }

  static void respond(HttpExchange exchange, int status, byte[] body) throws IOException {
    exchange.sendResponseHeaders(status, body.length == 0 ? -1 : body.length);
    if (body.length > 0) {
      exchange.getResponseBody().write(body);
    }
  }

  @Override
  public void close() {
    server.stop(0);
    threads.shutdownNow();
  }
}
