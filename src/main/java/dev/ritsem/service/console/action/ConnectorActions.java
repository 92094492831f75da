package dev.ritsem.service.console.action;

import dev.ritsem.base.ShellWords;
import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.broker.http.HttpCall;
import dev.ritsem.broker.http.HttpException;
import dev.ritsem.broker.http.HttpMethod;
import dev.ritsem.broker.http.HttpRoute;
import dev.ritsem.broker.http.UserMemory;
import dev.ritsem.client.internal.connect.ConnectRest;
import dev.ritsem.client.internal.connect.ConnectRestException;
import dev.ritsem.client.internal.connect.Secrets;
import dev.ritsem.client.internal.diagnostics.ConnectorStatus;
import dev.ritsem.client.internal.diagnostics.Connectors;
import dev.ritsem.service.console.action.ConsoleAction.Outcome;
import dev.ritsem.service.console.action.ConsoleActions.Parts;
import java.io.IOException;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.apache.kafka.common.acl.AclOperation;
import org.jspecify.annotations.Nullable;

/**
 * The actions on Kafka Connect connectors. Workers do not know the console's user, so every path
 * requires Alter on the cluster, as in the node's proxy for Connect's REST API.
 */
final class ConnectorActions {
  private static final int WORKER_S_MAX = 20;
  private static final int BODY_BYTES_MAX = 1_000_000;
  private static final int UNAVAILABLE = 503;
  private static final String CONNECTOR = "/api/connectors/{connector}";

  /** A longer setting is hidden, because the search for secrets can take quadratic time. */
  private static final int SHOWN_CHARS_MAX = 10_000;

  /** They wait for the worker, and short ones take far more heap than their request is charged. */
  private static final int SETTINGS_MAX = 1_000;

  private ConnectorActions() {}

  private interface WorkerRequest<T> {
    T send(ConnectRest worker) throws IOException, InterruptedException;
  }

  private interface ConnectorCommand {
    void send(ConnectRest worker, ConnectorStatus connector)
        throws IOException, InterruptedException;
  }

  record ConnectorSetting(String name, @Nullable String value, boolean sensitive) {
    static ConnectorSetting of(Map.Entry<String, String> setting) {
      boolean isSecret =
          setting.getValue().length() > SHOWN_CHARS_MAX
              || Secrets.isSecret(setting.getKey(), setting.getValue());
      return new ConnectorSetting(setting.getKey(), isSecret ? null : setting.getValue(), isSecret);
    }
  }

  static List<ConsoleAction> all() {
    return List.of(
        action(
            "create",
            HttpRoute.change(
                HttpMethod.POST,
                "/api/connectors",
                "Validates and creates a connector.",
                BODY_BYTES_MAX),
            ConnectorActions::create),
        command(
            "restart",
            "restarted",
            HttpRoute.change(
                HttpMethod.POST,
                CONNECTOR + "/restart",
                "Restarts the failed parts of a connector, or all parts if none has failed.",
                0),
            ConnectorActions::restart),
        command(
            "pause",
            "paused",
            HttpRoute.change(HttpMethod.POST, CONNECTOR + "/pause", "Pauses a connector.", 0),
            (worker, connector) -> worker.pause(connector.name())),
        command(
            "resume",
            "resumed",
            HttpRoute.change(HttpMethod.POST, CONNECTOR + "/resume", "Resumes a connector.", 0),
            (worker, connector) -> worker.resume(connector.name())),
        command(
            "delete",
            "deleted",
            HttpRoute.change(HttpMethod.DELETE, CONNECTOR, "Deletes a connector.", 0),
            (worker, connector) -> worker.delete(connector.name())));
  }

  private static ConsoleAction action(String verb, HttpRoute.Plan path, ConsoleAction.Work work) {
    return new ConsoleAction(
        verb + "-connector",
        path.needs(AclOperation.ALTER),
        Permission.onCluster(AclOperation.ALTER),
        work);
  }

  private static ConsoleAction command(
      String verb, String done, HttpRoute.Plan path, ConnectorCommand command) {
    return action(
        verb,
        path,
        (call, cluster) -> {
          String name = call.part("connector");
          return find(cluster, name)
              .thenCompose(connector ->
                  atWorker(
                      cluster,
                      verb + " " + ShellWords.quote(name),
                      worker -> {
                        command.send(worker, connector);
                        return outcome(name, done);
                      }));
        });
  }

  private static Outcome outcome(String name, String done) {
    return Outcome.recorded("Connector %s %s.".formatted(name, done), "connector", name, done);
  }

  private static void restart(ConnectRest worker, ConnectorStatus connector)
      throws IOException, InterruptedException {
    if (connector.failed().isEmpty()) {
      worker.restart(connector.name());
    } else {
      worker.restartFailed(connector.name());
    }
  }

  private static CompletionStage<Outcome> create(HttpCall call, UserCluster cluster) {
    ActionBody body = ActionBody.of(call);
    String name = body.text("name");
    Map<String, @Nullable String> given = body.texts("config");
    if (given.size() > SETTINGS_MAX) {
      throw HttpException.badRequest(
          "The console takes at most %s settings for a connector, but this one has %s. Create it with 'ritsem connect apply'."
              .formatted(SETTINGS_MAX, given.size()));
    }
    Map<String, String> config = new TreeMap<>();
    given.forEach((key, value) -> config.put(key, value == null ? "" : value));
    config.put("name", name);
    if (config.getOrDefault("connector.class", "").isBlank()) {
      throw HttpException.badRequest("The setting connector.class is required.");
    }
    return atWorker(
        cluster,
        "apply FILE",
        worker -> {
          List<String> problems = worker.problems(config);
          if (!problems.isEmpty()) {
            throw HttpException.badRequest(String.join("\n", problems));
          }
          worker.create(name, config);
          return outcome(name, "created");
        });
  }

  /** The settings of a connector, without the values that look like secrets. */
  static CompletionStage<?> settings(HttpCall call, UserCluster cluster) {
    String name = call.part("connector");
    return atWorker(
        cluster,
        "list",
        worker -> {
          Map<String, String> config = worker.config(name);
          if (config == null) {
            throw HttpException.notFound("connector " + name);
          }
          return config.entrySet().stream().map(ConnectorSetting::of).toList();
        });
  }

  private static CompletionStage<ConnectorStatus> find(UserCluster cluster, String name) {
    return cluster.parts().connectors().get().thenApply(known -> require(known, name));
  }

  /** A connector of the reading. Refuses with 404, or with 503 if the reading lacks connectors. */
  static ConnectorStatus require(Connectors known, String name) {
    return known.connectors().stream()
        .filter(one -> one.name().equals(name))
        .findFirst()
        .orElseThrow(() ->
            known.missing().isEmpty()
                ? HttpException.notFound("connector " + name)
                : new HttpException(
                    HttpURLConnection.HTTP_UNAVAILABLE,
                    "connector %s may exist, but is not among those that could be read (%s)"
                        .formatted(name, known.missing())));
  }

  /**
   * Sends a request to the first configured worker that is reachable. A connector's status has an
   * address too, but clients can forge it.
   *
   * @param alternative the subcommand of {@code ritsem connect} to suggest if no worker responds
   */
  private static <T> CompletionStage<T> atWorker(
      UserCluster cluster, String alternative, WorkerRequest<T> request) {
    Parts parts = cluster.parts();
    return new UserMemory(parts.node().memory())
        .reading(
            cluster.user().account(),
            held ->
                interruptibly(
                        () ->
                            send(
                                parts.connectWorkers().get(),
                                alternative,
                                worker -> request.send(worker.charging(held::add))),
                        parts.connectThreads())
                    .orTimeout(WORKER_S_MAX, TimeUnit.SECONDS));
  }

  /** Like {@code supplyAsync}, but interrupts the work when the returned future times out. */
  static <T> CompletableFuture<T> interruptibly(Supplier<T> work, Executor threads) {
    CompletableFuture<T> result = new CompletableFuture<>();
    FutureTask<?> task = new FutureTask<>(() -> result.completeAsync(work, Runnable::run));
    // Completing the result runs its dependent stages, which must not find their thread
    // interrupted.
    Callbacks.onComplete(
        result,
        (value, failure) -> {
          if (failure instanceof TimeoutException) {
            task.cancel(true);
          }
        });
    threads.execute(task);
    return result;
  }

  private static <T> T send(
      List<ConnectRest> workers, String alternative, WorkerRequest<T> request) {
    for (ConnectRest worker : workers) {
      try {
        return request.send(worker);
      } catch (ConnectRestException e) {
        throw HttpException.badRequest("Kafka Connect rejected the request: " + e.getMessage());
      } catch (ConnectException e) {
        // This worker did not receive the request, so it is safe to try the next one.
      } catch (IOException e) {
        throw new HttpException(
            UNAVAILABLE,
            "The connection to the Kafka Connect worker was lost, or its response was too large. A change may still have been applied, so check before you retry.");
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new HttpException(UNAVAILABLE, "The node is shutting down.");
      }
    }
    throw new HttpException(
        UNAVAILABLE,
        "This node cannot reach any worker in ritsem.connect.workers. On the worker's machine, run: ritsem connect "
            + alternative);
  }
}
