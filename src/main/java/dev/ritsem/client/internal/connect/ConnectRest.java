package dev.ritsem.client.internal.connect;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.ritsem.base.limit.ClientNames;
import dev.ritsem.client.internal.diagnostics.ConnectorStatus;
import dev.ritsem.wire.schema.UntrustedJson;
import dev.ritsem.wire.transport.OneShotHttp;
import dev.ritsem.wire.transport.OneShotHttp.Incoming;
import dev.ritsem.wire.transport.OneShotHttp.Outgoing;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The REST API of a worker of Kafka Connect. Each worker responds for all of its cluster.
 *
 * <p>All methods wait for the response. They throw a {@link ConnectRestException} if the worker
 * rejects the request, and an {@link IOException} if there is no response.
 */
public final class ConnectRest {
  static final int UNAUTHORIZED = 401;
  static final int NOT_FOUND = 404;
  private static final int CONFLICT = 409;
  private static final int FIRST_ERROR = 400;

  /** A command may list all connectors with their stack traces. */
  private static final int COMMAND_RESPONSE_BYTES_MAX = 100_000_000;

  /** A node asks about one connector at a time. */
  private static final int NODE_RESPONSE_BYTES_MAX = 2_000_000;

  /** A worker itself gives up after 90 s. */
  private static final Duration TIMEOUT = Duration.ofSeconds(100);

  /** A worker responds at once, or not for 10 s if it does not reach its cluster. */
  private static final Duration HEALTH_TIMEOUT = Duration.ofSeconds(2);

  /** While connectors are distributed anew, requests are rejected; that takes a few seconds. */
  private static final int ATTEMPTS = 100;

  private static final long PAUSE_MS = 300;

  /** Each repeats the name of its setting, so a small response could stand for gigabytes. */
  private static final int PROBLEMS_MAX = 100;

  private static final String CLASS = "connector.class";

  /** Begins a message that lists all plugins with their files. */
  private static final String NO_CLASS = "Failed to find any class";

  private static final JsonMapper JSON = UntrustedJson.valueMapper().build();

  private final URI url;
  private final @Nullable WorkerCredentials credentials;
  private final int responseBytesMax;
  private final LongConsumer memory;

  private record WorkerText(int status, String body) {}

  /**
   * @param url such as {@code http://127.0.0.1:8083}
   * @param credentials null for a worker that needs none
   */
  public ConnectRest(URI url, @Nullable WorkerCredentials credentials) {
    this(url, credentials, COMMAND_RESPONSE_BYTES_MAX, bytes -> {});
  }

  private ConnectRest(
      URI url, @Nullable WorkerCredentials credentials, int responseBytesMax, LongConsumer memory) {
    this.credentials = credentials;
    this.url = url;
    this.responseBytesMax = responseBytesMax;
    this.memory = memory;
  }

  /**
   * The same worker for a request to a node.
   *
   * @param charged with the responses as they arrive; throws to refuse one
   */
  public ConnectRest charging(LongConsumer charged) {
    return new ConnectRest(url, credentials, NODE_RESPONSE_BYTES_MAX, charged);
  }

  /**
   * Whether the worker has joined its cluster, and can respond. False also for another server at
   * this address: nodes have consoles on the ports beside it.
   */
  public boolean isReady() throws InterruptedException {
    try {
      WorkerText health = response("GET", "/health", null, HEALTH_TIMEOUT);
      JsonNode result = parse(health.body());
      return health.status() < FIRST_ERROR
          && result != null
          && result.path("status").asText().equals("healthy");
    } catch (IOException e) {
      return false;
    }
  }

  /** All connectors, by name. */
  public List<ConnectorStatus> connectors() throws IOException, InterruptedException {
    List<ConnectorStatus> all = new ArrayList<>();
    call("GET", "/connectors?expand=status", null)
        .forEach(one -> all.add(ConnectorStatus.of(one.path("status"))));
    all.sort((one, other) -> one.name().compareTo(other.name()));
    return all;
  }

  /** The settings of a connector; null if there is no such connector. */
  public @Nullable Map<String, String> config(String name)
      throws IOException, InterruptedException {
    try {
      Map<String, String> config = new TreeMap<>();
      call("GET", path(name, "/config"), null)
          .properties()
          .forEach(one -> config.put(one.getKey(), one.getValue().asText()));
      return config;
    } catch (ConnectRestException e) {
      if (e.isNotFound()) {
        return null;
      }
      throw e;
    }
  }

  /**
   * Checks settings without using them.
   *
   * @return what is wrong with them, each with the name of the setting
   */
  public List<String> problems(Map<String, String> config)
      throws IOException, InterruptedException {
    String plugin = config.getOrDefault(CLASS, "");
    JsonNode result;
    try {
      result =
          call(
              "PUT",
              "/connector-plugins/%s/config/validate".formatted(encoded(plugin)),
              json(config));
    } catch (ConnectRestException e) {
      if (String.valueOf(e.getMessage()).contains(NO_CLASS)) {
        return List.of(
            "%s: no installed plugin has the class %s; 'ritsem connect install' adds plugins"
                .formatted(CLASS, plugin));
      }
      throw e;
    }
    List<String> problems = new ArrayList<>();
    int count = 0;
    for (JsonNode setting : result.path("configs")) {
      JsonNode value = setting.path("value");
      for (JsonNode error : value.path("errors")) {
        if (++count <= PROBLEMS_MAX) {
          problems.add(ClientNames.kept(value.path("name").asText()) + ": " + error.asText());
        }
      }
    }
    if (count > PROBLEMS_MAX) {
      problems.add("and %s more".formatted(count - PROBLEMS_MAX));
    }
    return List.copyOf(problems);
  }

  /** Creates a connector. The worker rejects the request if the name is taken. */
  public void create(String name, Map<String, String> config)
      throws IOException, InterruptedException {
    call(
        "POST",
        "/connectors",
        JSON.createObjectNode().put("name", name).set("config", json(config)));
  }

  /** Creates a connector, or gives it other settings. */
  public void put(String name, Map<String, String> config)
      throws IOException, InterruptedException {
    call("PUT", path(name, "/config"), json(config));
  }

  /** The classes that connectors can have. */
  public JsonNode plugins() throws IOException, InterruptedException {
    return call("GET", "/connector-plugins", null);
  }

  /** Starts the failed parts of a connector again. */
  public void restartFailed(String name) throws IOException, InterruptedException {
    call("POST", path(name, "/restart?includeTasks=true&onlyFailed=true"), null);
  }

  /** Starts a connector with all of its tasks again. */
  public void restart(String name) throws IOException, InterruptedException {
    call("POST", path(name, "/restart?includeTasks=true"), null);
  }

  /** Starts a connector alone, or one of its tasks again. */
  public void restart(FailedTaskRestarts.Place place) throws IOException, InterruptedException {
    call(
        "POST",
        path(
            place.connector(),
            place.task() == null ? "/restart" : "/tasks/" + place.task() + "/restart"),
        null);
  }

  /** The tasks stay where they are, and do nothing. */
  public void pause(String name) throws IOException, InterruptedException {
    call("PUT", path(name, "/pause"), null);
  }

  public void resume(String name) throws IOException, InterruptedException {
    call("PUT", path(name, "/resume"), null);
  }

  /** Ends the tasks, and keeps the settings and the position. */
  public void stop(String name) throws IOException, InterruptedException {
    call("PUT", path(name, "/stop"), null);
  }

  public void delete(String name) throws IOException, InterruptedException {
    call("DELETE", path(name, ""), null);
  }

  private static String path(String connector, String rest) {
    return "/connectors/" + encoded(connector) + rest;
  }

  private static String encoded(String name) {
    return URLEncoder.encode(name, StandardCharsets.UTF_8).replace("+", "%20");
  }

  private static ObjectNode json(Map<String, String> config) {
    ObjectNode json = JSON.createObjectNode();
    config.forEach(json::put);
    return json;
  }

  private JsonNode call(String method, String path, @Nullable JsonNode body)
      throws IOException, InterruptedException {
    WorkerText response = response(method, path, body, TIMEOUT);
    for (int i = 1; i < ATTEMPTS && isRebalancing(response); i++) {
      new CompletableFuture<Void>().completeOnTimeout(null, PAUSE_MS, TimeUnit.MILLISECONDS).join();
      response = response(method, path, body, TIMEOUT);
    }
    JsonNode result = parse(response.body());
    if (response.status() >= FIRST_ERROR) {
      String message = result == null ? "" : result.path("message").asText();
      throw new ConnectRestException(
          response.status(),
          message.isBlank()
              ? "%s responds %s".formatted(url, response.status())
              : ConnectorStatus.reason(message));
    }
    if (result == null) {
      throw new ConnectRestException(NOT_FOUND, url + " is no worker of Kafka Connect");
    }
    return result;
  }

  /** A worker uses the same status for a rebalance and for a name that is taken. */
  private static boolean isRebalancing(WorkerText response) {
    return response.status() == CONFLICT && !response.body().contains(" already exists");
  }

  private WorkerText response(String method, String path, @Nullable JsonNode body, Duration timeout)
      throws IOException, InterruptedException {
    Map<String, String> headers = new HashMap<>(Map.of("Content-Type", "application/json"));
    if (credentials != null) {
      credentials.authorize(headers::put);
    }
    ByteBuffer bytes = StandardCharsets.UTF_8.encode(body == null ? "" : body.toString());
    Incoming response =
        new OneShotHttp(timeout, responseBytesMax, memory)
            .call(new Outgoing(method, url.resolve(path), headers, bytes));
    return new WorkerText(
        response.status(), new String(response.body().array(), StandardCharsets.UTF_8));
  }

  /** Null if it is something else, such as a page of another server. */
  private static @Nullable JsonNode parse(String text) throws StreamConstraintsException {
    try {
      return text.isEmpty() ? MissingNode.getInstance() : JSON.readTree(text);
    } catch (StreamConstraintsException tooLarge) {
      throw tooLarge;
    } catch (JsonProcessingException e) {
      return null;
    }
  }
}
