package dev.ritsem.service.console;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.time.Clock;
import dev.ritsem.client.internal.diagnostics.ClusterMonitor;
import dev.ritsem.client.internal.diagnostics.ClusterState;
import dev.ritsem.client.internal.diagnostics.GroupLag;
import dev.ritsem.client.internal.diagnostics.GroupLags;
import dev.ritsem.client.internal.diagnostics.TopicRates;
import dev.ritsem.wire.calls.ConsoleReport;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Reads the cluster once a minute and keeps what charts show, so that they do not begin with the
 * visit. A few nodes do that, and they complete each other after restarts.
 */
public final class ClusterHistory {
  /** The series of the records written per second in the whole cluster. */
  static final String RECORDS = "records";

  /** The series of {@link ClusterPicture#produceMs}. */
  static final String LATENCY = "latency";

  /** The series of {@link ClusterPicture#totalLag}. */
  static final String LAG = "lag";

  /** The series of a group's lag has its name behind this. */
  static final String GROUPS = "groups/";

  /** A reading asks every broker about all its partitions, so not every node can take one. */
  private static final int SAMPLING_NODES = 3;

  private final ClusterMonitor monitor;
  private final Clock clock;
  private final RecentSamples samples;

  /** The rates of the previous sample. Written by one reading after the other. */
  private volatile TopicRates rates = TopicRates.NONE;

  /** Used only by {@link #sampleIfDue}. */
  private CompletionStage<?> reading = CompletableFuture.completedFuture(null);

  public ClusterHistory(ClusterMonitor monitor, Clock clock) {
    this.monitor = monitor;
    this.clock = clock;
    this.samples = new RecentSamples(clock);
  }

  /** Whether a node takes samples: it is among the running brokers with the lowest IDs. */
  static boolean isKeptBy(BrokerId node, List<BrokerId> running) {
    return running.stream().filter(other -> other.compareTo(node) < 0).count() < SAMPLING_NODES;
  }

  /** Takes the sample of this minute if it is missing; called by one timer, never concurrently. */
  public void sampleIfDue() {
    if (samples.isDue() && reading.toCompletableFuture().isDone()) {
      reading = monitor.state().thenCompose(this::sample);
    }
  }

  private CompletionStage<Void> sample(ClusterState state) {
    return monitor
        .endOffsets(state)
        .thenCompose(ends -> {
          rates = rates.next(state, ends, clock);
          return monitor.groupLags(state, ends);
        })
        .thenAcceptBoth(
            monitor.consoles(state), (lags, reports) -> samples.add(values(lags, reports)));
  }

  private Map<String, Double> values(GroupLags lags, Map<Integer, ConsoleReport> reports) {
    Map<String, Double> values = new LinkedHashMap<>();
    Optional.ofNullable(rates.total()).ifPresent(records -> values.put(RECORDS, records));
    ClusterPicture.produceMs(reports).ifPresent(ms -> values.put(LATENCY, ms));
    ClusterPicture.totalLag(lags).ifPresent(lag -> values.put(LAG, lag.doubleValue()));
    for (GroupLag group : lags.groups()) {
      Long lag = group.lag();
      if (lag != null) {
        values.put(GROUPS + group.group(), lag.doubleValue());
      }
    }
    return values;
  }

  /** The samples of a series, by the minute since the epoch. */
  public SortedMap<Long, Double> of(String series) {
    return samples.of(series);
  }
}
