package dev.ritsem.service.console;

import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.http.HttpCall;
import dev.ritsem.client.admin.Health;
import dev.ritsem.client.internal.diagnostics.ClientTraffic;
import dev.ritsem.client.internal.diagnostics.ClusterMonitor;
import dev.ritsem.client.internal.diagnostics.ClusterState;
import dev.ritsem.client.internal.diagnostics.ClusterState.Broker;
import dev.ritsem.client.internal.diagnostics.Connectors;
import dev.ritsem.client.internal.diagnostics.GroupLags;
import dev.ritsem.client.internal.diagnostics.LogDirectoryReader.LogDirectories;
import dev.ritsem.client.internal.diagnostics.TopicRates;
import dev.ritsem.wire.calls.BalanceReport;
import dev.ritsem.wire.calls.ConsoleReport;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * What the console reads from the cluster, shared by all pages and users: each value is read again
 * when it is asked for and too old. A view waits for a value with {@link HttpCall#after}.
 */
final class ClusterReadings {
  private static final Duration STATE_AGE = Duration.ofSeconds(1);
  private static final Duration LAG_AGE = Duration.ofSeconds(4);
  private static final Duration RATES_AGE = Duration.ofSeconds(2);

  /** Brokers look at all partition directories for the sizes. */
  private static final Duration SIZES_AGE = Duration.ofSeconds(20);

  /** How long a state waits for what a broker that stands still would add. */
  private static final int WAIT_MS_MAX = 2_000;

  private static final String NOT_YET = "it is still being read";

  /** Before the first reading has ended. */
  static final GroupLags UNKNOWN_GROUPS =
      new GroupLags(List.of(), List.of("all nodes: " + NOT_YET));

  /** A console that has just started is found soon. */
  private static final Duration CONSOLES_AGE = Duration.ofSeconds(5);

  final Refreshed<ClusterState> state;
  final Refreshed<Map<Integer, ConsoleReport>> consoles;
  final Refreshed<GroupLags> groups;
  final Refreshed<TopicRates> rates;
  final Refreshed<ClientTraffic> clients;
  final Refreshed<LogDirectories> directories;
  final Refreshed<Connectors> connectors;
  final Refreshed<BalanceReport> balancer;
  final Refreshed<List<Health.Problem>> links;

  /** Whether {@link #clients} has rates, which takes two readings. */
  volatile boolean hasClientRates;

  private final Clock clock;
  private final Executor background;
  private volatile TopicRates lastRates = TopicRates.NONE;
  private volatile ClientTraffic lastTraffic = ClientTraffic.NONE;

  ClusterReadings(ClusterMonitor monitor, Clock clock, Executor background) {
    this.clock = clock;
    this.background = background;
    this.state = new Refreshed<>(monitor::state, STATE_AGE, clock, background);
    this.groups = refreshed(monitor::groupLags, LAG_AGE);
    this.rates =
        refreshed(
            known ->
                monitor
                    .endOffsets(known)
                    .thenApply(ends -> {
                      lastRates = lastRates.next(known, ends, clock);
                      return lastRates;
                    }),
            RATES_AGE);
    this.clients =
        refreshed(
            known ->
                monitor
                    .clients(known)
                    .thenApply(found -> {
                      hasClientRates = !lastTraffic.readings().isEmpty();
                      lastTraffic = lastTraffic.next(found, clock);
                      return lastTraffic;
                    }),
            RATES_AGE);
    this.consoles = refreshed(monitor::consoles, CONSOLES_AGE);
    this.connectors = refreshed(monitor::connectors, LAG_AGE);
    this.balancer = refreshed(monitor::balancerStatus, LAG_AGE);
    this.links = refreshed(monitor::copyProblems, LAG_AGE);
    this.directories = refreshed(monitor::logDirectories, SIZES_AGE);
  }

  /** A value that is read from the brokers of the newest state. */
  private <T> Refreshed<T> refreshed(
      Function<ClusterState, CompletionStage<T>> reading, Duration age) {
    return new Refreshed<>(() -> state.get().thenCompose(reading), age, clock, background);
  }

  /** Frees the memory of the values that no page has asked for lately. */
  void releaseStale() {
    List.of(state, consoles, groups, rates, clients, directories, connectors, balancer, links)
        .forEach(Refreshed::releaseIfStale);
  }

  /** The state without the topics that the user may not see. */
  CompletionStage<ClusterState> visibleState(HttpCall call) {
    return call.after(state.get()).thenApply(known -> VisibleParts.of(call, known));
  }

  /** Waits a little for a value, so that the first state of a page is a whole one. */
  static <T> CompletionStage<T> soon(Refreshed<T> value, T unknown) {
    return value
        .get()
        .toCompletableFuture()
        .copy()
        .completeOnTimeout(value.latest().orElse(unknown), WAIT_MS_MAX, TimeUnit.MILLISECONDS)
        .exceptionally(failure -> value.latest().orElse(unknown));
  }

  /** The log directories, or those that are known so far. */
  CompletionStage<LogDirectories> disks(ClusterState known) {
    TreeMap<Integer, String> missing = new TreeMap<>();
    known.brokers().values().stream()
        .filter(Broker::up)
        .forEach(broker -> missing.put(broker.id(), NOT_YET));
    return soon(directories, new LogDirectories(List.of(), missing));
  }
}
