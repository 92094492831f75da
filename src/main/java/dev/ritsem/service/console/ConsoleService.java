package dev.ritsem.service.console;

import dev.ritsem.base.concurrent.IdleThreads;
import dev.ritsem.base.concurrent.SingleFlight;
import dev.ritsem.base.config.SettingsCatalogue;
import dev.ritsem.base.limit.AttemptThreads;
import dev.ritsem.base.limit.UserThreads;
import dev.ritsem.broker.http.HttpRoute;
import dev.ritsem.broker.http.SingleSignOn;
import dev.ritsem.client.internal.browse.RecordBrowser;
import dev.ritsem.client.internal.connect.WorkerEndpoints;
import dev.ritsem.client.internal.diagnostics.ClusterMonitor;
import dev.ritsem.client.internal.diagnostics.Connectors;
import dev.ritsem.service.Service;
import dev.ritsem.service.ServiceContext;
import dev.ritsem.service.console.action.ConsoleActions;
import dev.ritsem.wire.calls.ConsoleReport;
import dev.ritsem.wire.calls.RitsemCalls;
import dev.ritsem.wire.registryclient.SchemaSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** The console: web pages about the cluster. */
public final class ConsoleService implements Service {
  /** They decode, filter and sort, so that no event loop of the broker does. */
  private static final int THREADS = 2;

  /** The history takes a sample in each minute, also if a timer is late. */
  private static final Duration SAMPLE_CHECK = Duration.ofSeconds(20);

  /** How often readings that no page shows any longer are released. */
  private static final Duration STALE_CHECK = Duration.ofSeconds(10);

  /** Actions that wait for a worker of Kafka Connect. */
  private static final int ACTIONS_WAITING_MAX = 20;

  @Override
  public List<SettingsCatalogue.Section> settings() {
    return List.of(SchemaSettings.section(), WorkerEndpoints.section());
  }

  @Override
  public void start(ServiceContext node) {
    Executor threads = IdleThreads.of("ritsem-console", THREADS);
    // The history and the pages share a monitor, so that they never run two readings of the lag.
    ClusterMonitor monitor = node.newMonitor(threads);
    ClusterHistory history = new ClusterHistory(monitor, node.clock());
    node.every(
        SAMPLE_CHECK,
        () -> {
          if (ClusterHistory.isKeptBy(node.nodeId(), node.metadata().brokers())) {
            history.sampleIfDue();
          }
        });
    node.answer(
        RitsemCalls.DESCRIBE_CONSOLE,
        (request, caller) ->
            CompletableFuture.completedFuture(
                new ConsoleReport(node.url(), node.load(), history.of(request.series()))));
    node.serve("", () -> paths(node, monitor, threads));
  }

  private static List<HttpRoute> paths(
      ServiceContext node, ClusterMonitor monitor, Executor threads) {
    Executor searching = IdleThreads.of("ritsem-console-search", THREADS);
    // On the same threads, each response would wait for a slow step and count against its user.
    Executor responses = IdleThreads.of("ritsem-console-responses", THREADS);
    List<HttpRoute> paths =
        new ArrayList<>(
            ConsoleRoutes.of(
                node.nodeId(),
                node::clusterId,
                monitor,
                new RecordBrowser(
                    node.brokers(),
                    node.nodeId(),
                    responses,
                    new UserThreads(searching, THREADS, node.clock()::nanoTime)::of,
                    node.clock()),
                node.memory(),
                node::history,
                node::schemasOf,
                node.clock(),
                threads,
                task -> node.every(STALE_CHECK, task)));
    paths.addAll(ConsoleFiles.signOnPaths(SingleSignOn.of(node.settings())));
    ClusterMonitor ofActions = node.newMonitor(threads);
    SingleFlight<ClusterMonitor, Connectors> connectors = new SingleFlight<>();
    paths.addAll(
        ConsoleActions.of(
            new ConsoleActions.Parts(
                node,
                new UserThreads(
                    IdleThreads.of("ritsem-console-actions", THREADS),
                    THREADS,
                    node.clock()::nanoTime),
                AttemptThreads.start("ritsem-console-schemas", node.clock()),
                IdleThreads.of("ritsem-console-connect", THREADS, ACTIONS_WAITING_MAX, 0),
                () ->
                    connectors.runAfresh(
                        ofActions, () -> ofActions.state().thenCompose(ofActions::connectors)),
                () -> WorkerEndpoints.clients(node.settings()))));
    return paths;
  }
}
