package dev.ritsem.tool.cli.cluster;

import dev.ritsem.base.SystemTopics;
import dev.ritsem.base.time.SystemClock;
import dev.ritsem.client.internal.diagnostics.ClientTraffic;
import dev.ritsem.client.internal.diagnostics.ClientTraffic.BrokerClients;
import dev.ritsem.client.internal.diagnostics.ClusterMonitor;
import dev.ritsem.client.internal.diagnostics.ClusterState;
import dev.ritsem.client.internal.diagnostics.GroupLag;
import dev.ritsem.client.internal.diagnostics.GroupLags;
import dev.ritsem.client.internal.diagnostics.HealthRules;
import dev.ritsem.client.internal.diagnostics.LogDirectoryReader.LogDirectories;
import dev.ritsem.client.internal.diagnostics.Quantities;
import dev.ritsem.client.internal.diagnostics.TopicRates;
import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.connection.ClusterSession;
import dev.ritsem.tool.cli.output.AnnouncedWait;
import dev.ritsem.tool.cli.output.SafeWriter;
import dev.ritsem.tool.cli.output.TextTable;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Shows the busiest topics and clients, and the groups that are most behind. */
@Command(
    name = "top",
    description =
        "Continuously show the busiest topics and clients, and the groups with the most lag.",
    footer = {"", "Examples:", "  ritsem top", "  ritsem top --count 1 --output json"})
public final class TopCommand extends DiagnosticCommand {
  private static final Duration INTERVAL = Duration.ofSeconds(2);

  /** Before the first screen: enough for rates. */
  private static final Duration FIRST = Duration.ofSeconds(1);

  /** Set by the launcher script if the output goes to another program. */
  private static final String PIPE = "ritsem.pipe";

  private static final String CLEAR = "\u001b[H\u001b[2J";

  @Option(
      names = "--count",
      description = "Exit after this number of updates (default: run until Ctrl-C).")
  private int count = Integer.MAX_VALUE;

  @Option(
      names = "--rows",
      description = "Number of topics, groups and clients to show (default: 10).")
  private int rows = 10;

  /** Records per second of a topic. */
  record TopicRow(String topic, double recordsPerSecond) {}

  /**
   * One screen.
   *
   * @param unknownTopics how many have no known rate, as of those with a leader that does not
   *     respond
   * @param unknownGroups why there may be more groups
   * @param missing brokers whose clients are not known, with the reason
   */
  record View(
      String health,
      List<TopicRow> topics,
      long unknownTopics,
      List<GroupLag> groups,
      List<String> unknownGroups,
      List<ClientTraffic.Client> clients,
      SortedMap<Integer, String> missing) {}

  @Override
  protected int run(ClusterSession cluster) {
    ClusterMonitor monitor = cluster.monitor();
    ClusterState state = cluster.state();
    CompletionStage<Map<Integer, BrokerClients>> before = monitor.clients(state);
    TopicRates rates = rates(cluster, state, TopicRates.NONE);
    ClientTraffic traffic = ClientTraffic.NONE.next(cluster.await(before), SystemClock.INSTANCE);
    cluster.await(monitor.groupLags(state, rates.ends()));
    for (int i = 0; i < count; i++) {
      AnnouncedWait.pause(i == 0 ? FIRST : INTERVAL);
      state = cluster.state();
      CompletionStage<LogDirectories> disks = monitor.logDirectories(state);
      CompletionStage<Map<Integer, BrokerClients>> clients = monitor.clients(state);
      rates = rates(cluster, state, rates);
      traffic = traffic.next(cluster.await(clients), SystemClock.INSTANCE);
      GroupLags lags = cluster.await(monitor.groupLags(state, rates.ends()));
      View view =
          new View(
              HealthRules.of(state, cluster.await(disks), lags).summary(),
              rates.perSecond().entrySet().stream()
                  .filter(entry -> !SystemTopics.isInternal(entry.getKey()))
                  .sorted(Map.Entry.<String, Double>comparingByValue().reversed())
                  .limit(rows)
                  .map(entry -> new TopicRow(entry.getKey(), entry.getValue()))
                  .toList(),
              unknown(state, rates),
              lags.groups().stream().sorted(GroupLag.BY_AGE).limit(rows).toList(),
              lags.missing(),
              traffic.clients().stream().limit(rows).toList(),
              traffic.missing());
      if (printsTable()) {
        table(view);
      } else {
        printEach(view);
      }
      if (lags.exceedsHeap() && (printsTable() || i == 0)) {
        err().println(GroupLags.HEAP_ADVICE);
      }
    }
    return ExitCode.OK;
  }

  private static TopicRates rates(ClusterSession cluster, ClusterState state, TopicRates before) {
    return before.next(
        state, cluster.await(cluster.monitor().endOffsets(state)), SystemClock.INSTANCE);
  }

  private static long unknown(ClusterState state, TopicRates rates) {
    return state.topics().values().stream()
        .filter(topic -> !topic.internal() && !rates.perSecond().containsKey(topic.name()))
        .count();
  }

  private void table(View view) {
    if (count == Integer.MAX_VALUE && !Boolean.getBoolean(PIPE)) {
      SafeWriter.control(out(), CLEAR);
    }
    out().println(view.health());
    TextTable topics = new TextTable(List.of("TOPIC", "RECORDS/S"));
    view.topics()
        .forEach(one -> topics.add(List.of(one.topic(), Math.round(one.recordsPerSecond()))));
    topics.print(out());
    if (view.unknownTopics() > 0) {
      out()
          .printf(
              "Topics without a known rate: %s (not all of their leaders have responded)%n",
              view.unknownTopics());
    }
    TextTable groups =
        new TextTable(List.of("GROUP", "BEHIND", "RECORDS", "CATCHES-UP-IN", "STATE"));
    for (GroupLag group : view.groups()) {
      groups.add(
          List.of(
              group.group(),
              group.seconds() == null && group.isBehind()
                  ? "unknown"
                  : Quantities.duration(Objects.requireNonNullElse(group.seconds(), 0L)),
              group.lag() == null ? "unknown" : group.lag(),
              catchUp(group),
              group.heldBy() == null
                  ? group.state()
                  : group.state() + ", held by " + group.heldBy().describe()));
    }
    out().println();
    groups.print(out());
    view.unknownGroups().forEach(reason -> out().println("Could not list the groups of " + reason));
    out().println();
    clients(view);
    out().flush();
  }

  private void clients(View view) {
    TextTable clients =
        new TextTable(List.of("CLIENT-ID", "USER", "NODES", "SENDS/S", "RECEIVES/S", "REQUESTS/S"));
    for (ClientTraffic.Client client : view.clients()) {
      clients.add(
          List.of(
              client.clientId().isEmpty() ? "-" : client.clientId(),
              client.user(),
              client.nodes().keySet().stream()
                  .map(String::valueOf)
                  .collect(Collectors.joining(",")),
              Quantities.bytes(Math.round(client.inPerSecond())),
              Quantities.bytes(Math.round(client.outPerSecond())),
              Math.round(client.requestsPerSecond())));
    }
    clients.print(out());
    view.missing()
        .forEach((node, reason) ->
            out().printf("Could not list the clients of node %s: %s%n", node, reason));
  }

  private static String catchUp(GroupLag group) {
    if (!group.isBehind() || group.catchUpSeconds() == null) {
      return "-";
    }
    return group.catchUpSeconds() == GroupLag.NEVER
        ? "never"
        : Quantities.duration(group.catchUpSeconds());
  }
}
