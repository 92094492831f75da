package dev.ritsem.service.console;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.SearchedText;
import dev.ritsem.broker.http.HttpCall;
import dev.ritsem.broker.http.HttpException;
import dev.ritsem.client.internal.diagnostics.ClientTraffic;
import dev.ritsem.client.internal.diagnostics.ClusterMonitor;
import dev.ritsem.client.internal.diagnostics.ClusterState;
import dev.ritsem.client.internal.diagnostics.Connectors;
import dev.ritsem.client.internal.diagnostics.GroupLag;
import dev.ritsem.client.internal.diagnostics.GroupLags;
import dev.ritsem.client.internal.diagnostics.PartitionReport;
import dev.ritsem.client.internal.diagnostics.SearchResult;
import dev.ritsem.service.console.OtherConsoles.Console;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.jspecify.annotations.Nullable;

/**
 * Nodes, partitions, clients and connectors as the console shows them, and what belongs to no page
 * alone.
 */
final class ClusterViews {
  private static final SearchResult GROUPS_MISSING =
      new SearchResult("note", "Some groups could not be searched");

  private final BrokerId self;
  private final ClusterMonitor monitor;
  private final ClusterReadings readings;

  ClusterViews(BrokerId self, ClusterMonitor monitor, ClusterReadings readings) {
    this.self = self;
    this.monitor = monitor;
    this.readings = readings;
  }

  /**
   * Reads the topics while the browser loads the scripts of the page: with 10,000 topics the first
   * reading of a node takes longer than the others.
   */
  void prepare() {
    var _ = readings.state.latest();
  }

  /**
   * The node that responds, and the consoles with which a page can continue without it.
   *
   * @param self its id
   * @param doubt why what it knows of partitions may be old; null if it is right
   */
  record Nodes(int self, List<Console> others, @Nullable String doubt) {}

  CompletionStage<Nodes> nodes(HttpCall call) {
    return call.after(readings.state.get())
        .thenCombine(
            call.after(readings.consoles.get()),
            (known, reports) ->
                new Nodes(self.value(), OtherConsoles.of(known, self, reports), doubt(known)));
  }

  private static @Nullable String doubt(ClusterState state) {
    return state.controller() == ClusterState.NONE || state.voters().isEmpty()
        ? "The controller is not responding, so partition and replica information may be out of date."
        : null;
  }

  /**
   * A value of a chart.
   *
   * @param time in ms
   * @param value null if not known
   */
  record Point(long time, @Nullable Double value) {}

  /** The last hours of a series, as far as one of the nodes has kept them. */
  CompletionStage<List<Point>> history(HttpCall call) {
    return call.after(readings.state.get())
        .thenCombine(
            call.after(readings.groups.get()), (known, lags) -> requireSeries(call, known, lags))
        .thenCompose(known -> monitor.consoles(known, call.part("series"), call.owner()))
        .thenApply(reports -> {
          TreeMap<Long, Double> merged = new TreeMap<>();
          reports.values().forEach(report -> report.samples().forEach(merged::putIfAbsent));
          return merged.isEmpty()
              ? List.of()
              : LongStream.rangeClosed(merged.firstKey(), merged.lastKey())
                  .mapToObj(
                      minute -> new Point(minute * RecentSamples.INTERVAL_MS, merged.get(minute)))
                  .toList();
        });
  }

  /** Charts of the whole cluster and of whole groups are for those who may see all of that. */
  private static ClusterState requireSeries(HttpCall call, ClusterState known, GroupLags groups) {
    String series = call.part("series");
    String subject = "history of " + series;
    boolean isVisible =
        series.startsWith(ClusterHistory.GROUPS)
            ? VisibleParts.seesAllTopicsOf(
                call,
                VisibleParts.requireGroup(
                    call, groups, series.substring(ClusterHistory.GROUPS.length()), subject),
                known)
            : (series.equals(ClusterHistory.RECORDS)
                    || series.equals(ClusterHistory.LATENCY)
                    || (series.equals(ClusterHistory.LAG)
                        && VisibleParts.seesAllLag(call, groups, known)))
                && call.access().allowsQuietlyOnCluster(AclOperation.DESCRIBE);
    if (!isVisible) {
      throw HttpException.notFound(subject);
    }
    return known;
  }

  /** The connectors of Kafka Connect with their tasks. */
  CompletionStage<Connectors> connectors(HttpCall call) {
    return call.after(readings.connectors.get());
  }

  /**
   * Partitions that lack replicas.
   *
   * @param doubt why there may be others; null if there are none
   */
  record PartitionsView(int total, List<PartitionReport> rows, @Nullable String doubt) {}

  /** The partitions that lack replicas, all or those of a topic, or one by its name. */
  CompletionStage<PartitionsView> partitions(HttpCall call) {
    return readings
        .visibleState(call)
        .thenCompose(known ->
            call.after(readings.disks(known))
                .thenApply(disks -> {
                  Page<PartitionReport> page =
                      Page.of(call, PartitionReport.of(known, call.part("name"), disks));
                  return new PartitionsView(page.total(), page.rows(), doubt(known));
                }));
  }

  /**
   * Some clients of the whole cluster.
   *
   * @param missing brokers whose clients are not known, with the reason
   */
  record ClientsView(
      int total,
      List<ClientTraffic.Client> rows,
      SortedMap<Integer, String> missing,
      boolean hasRates) {}

  CompletionStage<ClientsView> clients(HttpCall call) {
    SearchedText search = new SearchedText(call.parameter("search").orElse(""));
    Comparator<ClientTraffic.Client> order =
        Comparator.comparingDouble(
            switch (call.parameter("sort").orElse("bytes")) {
              case "in" -> client -> -client.inPerSecond();
              case "out" -> client -> -client.outPerSecond();
              case "requests" -> client -> -client.requestsPerSecond();
              default -> client -> -client.bytesPerSecond();
            });
    return call.after(readings.clients.get())
        .thenApply(traffic -> {
          Page<ClientTraffic.Client> page =
              Page.of(
                  call,
                  traffic.clients().stream()
                      .filter(one -> search.isIn(one.toString()))
                      .sorted(Comparator.comparing(ClusterViews::isBroker).thenComparing(order))
                      .toList());
          return new ClientsView(
              page.total(), page.rows(), traffic.missing(), readings.hasClientRates);
        });
  }

  /** Brokers are listed last, because replication would otherwise dominate the list. */
  private static boolean isBroker(ClientTraffic.Client client) {
    return client.clientId().startsWith("broker-");
  }

  /** Topics, groups and nodes whose name contains the text, then a note if groups are missing. */
  CompletionStage<List<SearchResult>> find(HttpCall call) {
    return readings
        .visibleState(call)
        .thenApply(known -> {
          GroupLags lags = VisibleParts.of(call, readings.groups.latest().orElse(GroupLags.NONE));
          List<String> groups = lags.groups().stream().map(GroupLag::group).toList();
          return Stream.concat(
                  SearchResult.find(known, groups, call.parameter("q").orElse("")).stream()
                      .limit(Page.ROWS),
                  lags.missing().isEmpty() ? Stream.empty() : Stream.of(GROUPS_MISSING))
              .toList();
        });
  }
}
