package dev.ritsem.service.connect;

import dev.ritsem.broker.http.HttpCall;
import dev.ritsem.broker.http.HttpException;
import dev.ritsem.broker.http.HttpMethod;
import dev.ritsem.broker.http.HttpReply;
import dev.ritsem.broker.http.HttpRoute;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.apache.kafka.common.acl.AclOperation;

/**
 * The paths of Connect's REST API with the permissions that they need on the cluster.
 *
 * <p>A user who changes connectors reads and writes topics with the login of the workers, and the
 * settings of connectors may have passwords. So both need the permission to change the permissions
 * of others, Alter.
 */
public final class ConnectRoutes {
  private static final int BODY_BYTES_MAX = 1_000_000;

  private static final String CONNECTORS = "/connectors";
  private static final String CONNECTOR = CONNECTORS + "/{connector}";
  private static final String PLUGIN = "/connector-plugins/{plugin}";

  private final ConnectWorkers workers;
  private final String prefix;
  private final List<HttpRoute> paths = new ArrayList<>();

  private ConnectRoutes(ConnectWorkers workers, String prefix) {
    this.workers = workers;
    this.prefix = prefix;
  }

  /**
   * All paths.
   *
   * @param prefix in front of each
   */
  static List<HttpRoute> of(ConnectWorkers workers, String prefix) {
    ConnectRoutes all = new ConnectRoutes(workers, prefix);
    all.addStates();
    all.addSettings();
    all.addChanges();
    return List.copyOf(all.paths);
  }

  private void addStates() {
    // Otherwise the console's page would be there.
    add(
        HttpRoute.get(prefix + "/{path*}", "Returns 404 for unknown paths.")
            .answer(call -> {
              throw HttpException.notFound(prefix + "/" + call.part("path"));
            }));
    state("/", "Returns the Kafka Connect version.");
    state("/health", "Checks the worker's health.");
    add(
        HttpRoute.get(prefix + CONNECTORS, "Lists the connectors.")
            .option(
                "expand",
                "Use status to include statuses, or info to include configs (requires ALTER).")
            .needs(AclOperation.DESCRIBE)
            .answerLater(this::connectors));
    state(CONNECTOR + "/status", "Returns the status of a connector and its tasks.");
    state(CONNECTOR + "/topics", "Lists the topics that a connector has used.");
    state(CONNECTOR + "/offsets", "Returns a connector's offsets.");
    state(CONNECTOR + "/tasks/{task}/status", "Returns a task's status.");
    state("/connector-plugins", "Lists the installed connector plugins.");
    state(PLUGIN + "/config", "Returns a plugin's config definitions.");
  }

  private void addSettings() {
    secret(CONNECTOR, "Returns a connector and its config.");
    secret(CONNECTOR + "/config", "Returns a connector's config.");
    secret(CONNECTOR + "/tasks", "Lists a connector's tasks and their configs.");
    secret("/admin/loggers", "Lists the worker's loggers.");
    secret("/admin/loggers/{logger}", "Returns a logger's level.");
  }

  private void addChanges() {
    change(HttpMethod.POST, CONNECTORS, "Creates a connector.");
    command(HttpMethod.DELETE, CONNECTOR, "Deletes a connector.");
    change(HttpMethod.PUT, CONNECTOR + "/config", "Creates a connector or replaces its config.");
    change(HttpMethod.PATCH, CONNECTOR + "/config", "Updates part of a connector's config.");
    change(HttpMethod.PATCH, CONNECTOR + "/offsets", "Alters a stopped connector's offsets.");
    command(HttpMethod.DELETE, CONNECTOR + "/offsets", "Resets a stopped connector's offsets.");
    command(HttpMethod.PUT, CONNECTOR + "/pause", "Pauses a connector and its tasks.");
    command(HttpMethod.PUT, CONNECTOR + "/resume", "Resumes a paused or stopped connector.");
    command(HttpMethod.PUT, CONNECTOR + "/stop", "Stops a connector and shuts down its tasks.");
    command(
        HttpMethod.PUT, CONNECTOR + "/topics/reset", "Clears a connector's list of used topics.");
    add(
        HttpRoute.change(
                HttpMethod.POST,
                prefix + CONNECTOR + "/restart",
                "Restarts a connector.",
                BODY_BYTES_MAX)
            .ignoringBody()
            .option("includeTasks", "If true, also restarts the tasks.")
            .option("onlyFailed", "If true, restarts only failed instances.")
            .needs(AclOperation.ALTER)
            .answerLater(call -> forward(HttpMethod.POST, CONNECTOR + "/restart", call)));
    command(HttpMethod.POST, CONNECTOR + "/tasks/{task}/restart", "Restarts a task.");
    change(HttpMethod.PUT, PLUGIN + "/config/validate", "Validates a connector config.");
    change(HttpMethod.PUT, "/admin/loggers/{logger}", "Sets a logger's level.");
  }

  private void add(HttpRoute path) {
    paths.add(path);
  }

  private void state(String path, String about) {
    read(path, about, AclOperation.DESCRIBE);
  }

  private void secret(String path, String about) {
    read(path, about, AclOperation.ALTER);
  }

  private void read(String path, String about, AclOperation permission) {
    add(
        HttpRoute.get(prefix + path, about)
            .needs(permission)
            .answerLater(call -> forward(HttpMethod.GET, path, call)));
  }

  /** A change that needs no body. Workers tolerate one, so the node does too. */
  private void command(HttpMethod method, String path, String about) {
    add(
        HttpRoute.change(method, prefix + path, about, BODY_BYTES_MAX)
            .ignoringBody()
            .needs(AclOperation.ALTER)
            .answerLater(call -> forward(method, path, call)));
  }

  private void change(HttpMethod method, String path, String about) {
    add(
        HttpRoute.change(method, prefix + path, about, BODY_BYTES_MAX)
            .needs(AclOperation.ALTER)
            .answerLater(call -> forward(method, path, call)));
  }

  private CompletionStage<HttpReply.Document> connectors(HttpCall call) {
    boolean onlyStates =
        call.parameters().getOrDefault("expand", List.of()).stream().allMatch("status"::equals);
    if (!onlyStates && !call.access().allowsOnCluster(AclOperation.ALTER)) {
      throw HttpException.missingPermission(call.access(), "Alter", "cluster", "--cluster alter");
    }
    return forward(HttpMethod.GET, CONNECTORS, call);
  }

  private CompletionStage<HttpReply.Document> forward(
      HttpMethod method, String template, HttpCall call) {
    String path = template;
    for (Map.Entry<String, String> part : call.parts().entrySet()) {
      path = path.replace("{" + part.getKey() + "}", segment(part.getValue()));
    }
    String query =
        call.parameters().entrySet().stream()
            .flatMap(
                one -> one.getValue().stream().map(v -> encoded(one.getKey()) + "=" + encoded(v)))
            .collect(Collectors.joining("&"));
    return workers.send(
        call.owner(), method, query.isEmpty() ? path : path + "?" + query, call.body());
  }

  /**
   * A name as part of a path. The worker would take dots for another path, which can need another
   * right: {@code /connectors/./status} has the settings of the connector {@code status}.
   */
  private static String segment(String name) {
    if (name.isEmpty() || name.equals(".") || name.equals("..")) {
      throw HttpException.badRequest(
          "Kafka Connect does not support the name '%s'".formatted(name));
    }
    return encoded(name);
  }

  private static String encoded(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
  }
}
