package dev.ritsem.node.feature;

import dev.ritsem.calls.ConsoleReport;
import dev.ritsem.calls.RitsemCalls;
import dev.ritsem.config.SettingsCatalogue;
import dev.ritsem.http.connect.ConnectWorkers;
import dev.ritsem.http.console.ClusterHistory;
import dev.ritsem.http.console.ConsolePaths;
import dev.ritsem.http.console.action.ConsoleActions;
import dev.ritsem.insight.ClusterReader;
import dev.ritsem.insight.ConnectorReader;
import dev.ritsem.metadata.history.HistoryImage;
import dev.ritsem.metadata.history.HistoryRequest.RecordChanges;
import dev.ritsem.model.IdleThreads;
import dev.ritsem.registryclient.SchemaSettings;
import dev.ritsem.routing.Backoff;
import dev.ritsem.routing.Retries;
import dev.ritsem.server.handler.ConfigDescriptions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** The console: web pages about the cluster. */
public final class ConsoleFeature implements Feature {
  /** They decode, filter and sort, so that no event loop of the broker does. */
  private static final int THREADS = 2;

  /** The history takes a sample in each minute, also if a timer is late. */
  private static final Duration SAMPLE_CHECK = Duration.ofSeconds(20);

  /** How long an action is tried if its errors can pass, for example while leaders move. */
  private static final int ACTION_MS_MAX = 15_000;

  /** Actions that wait for others, for example for a worker of Kafka Connect. */
  private static final int ACTIONS_WAITING_MAX = 20;

  private static final int RETRY_MS = 100;
  private static final int RETRY_MS_MAX = 1_000;

  private final HttpFeature http;

  /** Null if the node serves no console. */
  private volatile @Nullable ClusterHistory history;

  public ConsoleFeature(HttpFeature http) {
    this.http = http;
  }

  @Override
  public List<SettingsCatalogue.Section> settings() {
    return List.of(SchemaSettings.section());
  }

  @Override
  public void start(NodeContext node) {
    node.handlers().calls().add(RitsemCalls.DESCRIBE_CONSOLE, request -> report(request.series()));
    if (!http.isServed(node)) {
      return;
    }
    Executor threads = IdleThreads.of("ritsem-console", THREADS);
    ClusterReader reader = new ClusterReader(node.cluster().brokers(), node.nodeId(), threads);
    history = new ClusterHistory(reader, node.clock());
    ConsolePaths.of(
            node.nodeId(),
            () -> node.images().current().clusterId(),
            reader,
            () -> HistoryImage.of(node.images().current()).changes(),
            NodeSchemas.decoders(node),
            node.clock(),
            threads)
        .forEach(http::add);
    ConnectorReader connectors = new ConnectorReader(reader);
    ConsoleActions.of(
            new ConsoleActions.Parts(
                node.cluster().brokers(),
                node.nodeId(),
                retries(node),
                node.clock(),
                IdleThreads.of("ritsem-console-actions", THREADS, ACTIONS_WAITING_MAX, 0),
                () -> reader.state().thenCompose(connectors::read),
                () -> ConnectWorkers.clients(node.configuration().effective().get()),
                change -> node.controller().ask(new RecordChanges(List.of(change))),
                () ->
                    new ConfigDescriptions(node.configuration().effective(), List.of())
                        .topic(Map.of())))
        .forEach(http::add);
  }

  private static Retries retries(NodeContext node) {
    Retries retries =
        new Retries(
            IdleThreads.timers("ritsem-console-timers"),
            node.clock(),
            ACTION_MS_MAX,
            new Backoff(RETRY_MS, RETRY_MS_MAX, node.machine().sources().random()));
    node.shutdown().onEnd(retries::close);
    return retries;
  }

  @Override
  public void startServed(NodeContext node) {
    ClusterHistory served = history;
    if (served != null) {
      node.every(SAMPLE_CHECK, served::sampleIfDue);
    }
  }

  /** What the consoles of other brokers want to know of this one. */
  private ConsoleReport report(String series) {
    ClusterHistory served = history;
    return served == null ? ConsoleReport.NONE : new ConsoleReport(http.url(), served.of(series));
  }
}
