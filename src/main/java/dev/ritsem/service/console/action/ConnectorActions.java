package dev.ritsem.service.console.action;

import dev.ritsem.connectclient.ConnectRest;
import dev.ritsem.connectclient.ConnectRestException;
import dev.ritsem.http.HttpCall;
import dev.ritsem.http.HttpException;
import dev.ritsem.http.HttpMethod;
import dev.ritsem.http.HttpPath;
import dev.ritsem.insight.ConnectorStatus;
import dev.ritsem.insight.Connectors;
import dev.ritsem.model.ShellWords;
import dev.ritsem.service.console.action.ConsoleAction.Outcome;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.acl.AclOperation;

/** What users do with the connectors of Kafka Connect. */
final class ConnectorActions {
  private static final int WORKER_S_MAX = 20;
  private static final int UNAVAILABLE = 503;

  private ConnectorActions() {}

  static List<ConsoleAction> all() {
    return List.of(
        new ConsoleAction(
            "restart-connector",
            HttpPath.change(
                    HttpMethod.POST,
                    "/api/connectors/{connector}/restart",
                    "Starts what has failed of a connector again, or else all of it.",
                    0)
                .needs(AclOperation.ALTER),
            Permission.onCluster(AclOperation.ALTER),
            ConnectorActions::restart));
  }

  private static CompletionStage<Outcome> restart(HttpCall call, UserCluster cluster) {
    String name = call.part("connector");
    return cluster
        .parts()
        .connectors()
        .get()
        .thenApplyAsync(
            found -> restart(find(found, name), cluster.parts().connectWorkers().get()),
            cluster.parts().threads())
        .toCompletableFuture()
        .orTimeout(WORKER_S_MAX, TimeUnit.SECONDS);
  }

  private static ConnectorStatus find(Connectors known, String name) {
    return known.connectors().stream()
        .filter(one -> one.name().equals(name))
        .findFirst()
        .orElseThrow(() -> HttpException.notFound("connector " + name));
  }

  /**
   * Sends the request to a worker.
   *
   * @param workers of the settings. The connector's state has an address too, but clients can write
   *     that
   */
  private static Outcome restart(ConnectorStatus connector, List<ConnectRest> workers) {
    String name = connector.name();
    for (ConnectRest worker : workers) {
      try {
        restart(connector, worker);
        return Outcome.recorded(
            "Started %s again.".formatted(name), "connector", name, "restarted");
      } catch (ConnectRestException e) {
        throw HttpException.badRequest("The worker refuses it: " + e.getMessage());
      } catch (IOException e) {
        // Each worker can do it, so the next one is tried.
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new HttpException(UNAVAILABLE, "The node stops.");
      }
    }
    throw new HttpException(
        UNAVAILABLE,
        "This node reaches no worker in ritsem.connect.workers. On the machine of the worker: ritsem connect restart "
            + ShellWords.quote(name));
  }

  private static void restart(ConnectorStatus connector, ConnectRest worker)
      throws IOException, InterruptedException {
    if (connector.failed().isEmpty()) {
      worker.restart(connector.name());
    } else {
      worker.restartFailed(connector.name());
    }
  }
}
