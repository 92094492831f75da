package dev.ritsem.broker.tier;

import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.log.read.LogView;
import dev.ritsem.broker.log.read.RemoteLogState;
import dev.ritsem.broker.metrics.MetricName;
import dev.ritsem.broker.metrics.MetricTable;
import dev.ritsem.broker.metrics.MetricsObserver.Kind;
import dev.ritsem.broker.metrics.MetricsSource;
import dev.ritsem.broker.replication.PartitionView;
import dev.ritsem.broker.tier.TierMetrics.Counts;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/**
 * The metrics of tiered storage, under Kafka's names. A reader gets the state of at most {@value
 * #AGE_MS_MAX} ms ago.
 */
final class TierMetricTables implements MetricsSource {
  private static final long AGE_MS_MAX = 1_000;
  private static final String REMOTE_LOG = "kafka.log.remote";

  private final Supplier<Collection<UploadScheduler>> work;
  private final TierMetrics metrics;
  private final Downloads downloads;
  private final TransferLimit copies;
  private final TransferLimit fetches;
  private final Clock clock;
  private final List<MetricTable<?>> tables;
  private volatile @Nullable Snapshot snapshot;

  /** A topic, or all of them. */
  private record Topic(String name, Counts counts, RemoteLogState state) {}

  private record Snapshot(long nanoTime, Topic all, Map<String, Topic> topics) {}

  /**
   * @param work for the replicas of tiered topics
   */
  TierMetricTables(
      Supplier<Collection<UploadScheduler>> work,
      TierMetrics metrics,
      TierThreads threads,
      Downloads downloads,
      TransferLimit copies,
      TransferLimit fetches,
      Clock clock) {
    this.work = work;
    this.metrics = metrics;
    this.downloads = downloads;
    this.copies = copies;
    this.fetches = fetches;
    this.clock = clock;
    this.tables =
        List.of(
            describe(MetricTable.ofOne(() -> snapshot().all()), /* byTopic= */ false),
            describe(
                new MetricTable<>(
                    List.of("topic"),
                    MetricTable.Rows.of(
                        () -> snapshot().topics().values(),
                        topic -> List.of(topic.name()),
                        key -> snapshot().topics().get(key.get(0)))),
                /* byTopic= */ true),
            ofNode(threads),
            ofPartitions());
  }

  @Override
  public List<MetricTable<?>> tables() {
    return tables;
  }

  @Override
  public void sample() {
    long now = clock.nanoTime();
    copies.sample(now);
    fetches.sample(now);
    downloads.times().sample(now);
    metrics.sample(now, work.get().stream().map(one -> one.name().topic()).distinct().toList());
  }

  private Snapshot snapshot() {
    Snapshot known = snapshot;
    long now = clock.nanoTime();
    if (known != null && now - known.nanoTime() < TimeUnit.MILLISECONDS.toNanos(AGE_MS_MAX)) {
      return known;
    }
    Map<String, RemoteLogState> states = new HashMap<>();
    RemoteLogState sum = RemoteLogState.NONE;
    for (UploadScheduler one : work.get()) {
      RemoteLogState state = one.state();
      states.merge(one.name().topic(), state, RemoteLogState::plus);
      sum = sum.plus(state);
    }
    Map<String, Topic> topics = new HashMap<>();
    states.forEach((name, state) -> topics.put(name, new Topic(name, metrics.of(name), state)));
    Snapshot fresh = new Snapshot(now, new Topic("", metrics.all(), sum), topics);
    snapshot = fresh;
    return fresh;
  }

  private static MetricTable<Topic> describe(MetricTable<Topic> table, boolean byTopic) {
    TierMetrics.describe(table, Topic::counts, byTopic);
    gauge(table, "RemoteCopyLagBytes", state -> state.toCopy().bytes());
    gauge(table, "RemoteCopyLagSegments", state -> state.toCopy().segments());
    gauge(table, "RemoteDeleteLagBytes", state -> state.toDelete().bytes());
    gauge(table, "RemoteDeleteLagSegments", state -> state.toDelete().segments());
    gauge(table, "RemoteLogMetadataCount", RemoteLogState::segments);
    gauge(table, "RemoteLogSizeBytes", RemoteLogState::bytes);
    return table;
  }

  private static void gauge(
      MetricTable<Topic> table, String name, ToDoubleFunction<RemoteLogState> value) {
    table.gauge(
        bean("kafka.server", "BrokerTopicMetrics", name),
        topic -> value.applyAsDouble(topic.state()));
  }

  private MetricTable<TierThreads> ofNode(TierThreads threads) {
    MetricTable<TierThreads> table =
        MetricTable.ofOne(threads)
            .gauge(
                bean(REMOTE_LOG, "RemoteLogManager", "RemoteLogManagerTasksAvgIdlePercent"),
                now -> now.copiers().idleShare())
            .histogram(
                bean(REMOTE_LOG, "RemoteLogManager", "RemoteLogReaderFetchRateAndTimeMs"),
                now -> downloads.times())
            .gauge(
                bean(REMOTE_LOG, "RemoteStorageThreadPool", "RemoteLogReaderTaskQueueSize"),
                now -> now.readers().waiting() + downloads.waiting())
            .gauge(
                bean(REMOTE_LOG, "RemoteStorageThreadPool", "RemoteLogReaderAvgIdlePercent"),
                now -> now.readers().idleShare());
    limit(table, "RLMCopy", "remote-copy", copies);
    limit(table, "RLMFetch", "remote-fetch", fetches);
    return table;
  }

  private static void limit(
      MetricTable<TierThreads> table, String type, String waits, TransferLimit limit) {
    MetricName manager = MetricName.of("kafka.server", "RemoteLogManager", "");
    table
        .add(
            MetricName.of("kafka.server", type, "byte-rate"),
            Kind.GAUGE,
            now -> limit.rate().oneMinuteRate())
        .add(
            manager.attribute(waits + "-throttle-time-avg"),
            Kind.GAUGE,
            now -> limit.waits().recent().mean())
        .add(
            manager.attribute(waits + "-throttle-time-max"),
            Kind.GAUGE,
            now -> limit.waits().recent().quantile(1));
  }

  private MetricTable<UploadScheduler> ofPartitions() {
    MetricTable<UploadScheduler> table =
        new MetricTable<>(
            List.of("partition", "topic"),
            MetricTable.Rows.searching(
                work, one -> List.of(String.valueOf(one.name().partition()), one.name().topic())));
    return table
        .gauge(
            bean(REMOTE_LOG, "RemoteLogManager", "RetentionSizeInPercent"),
            TierMetricTables::usedRetention)
        .gauge(
            bean(REMOTE_LOG, "RemoteLogManager", "LocalRetentionSizeInPercent"),
            TierMetricTables::usedLocalRetention);
  }

  /** How much of retention.bytes the log has, in percent; 0 without that limit. */
  private static double usedRetention(UploadScheduler one) {
    RemoteLogState state = one.state();
    return percent(
        state.bytes() + state.toCopy().bytes(), one.partition().view().config().retentionBytes());
  }

  private static double usedLocalRetention(UploadScheduler one) {
    PartitionView view = one.partition().view();
    LogView log = view.log();
    return log == null ? 0 : percent(log.sizeInBytes(), view.config().localRetentionBytes());
  }

  private static double percent(long bytes, long limit) {
    return limit <= 0 ? 0 : bytes * 100.0 / limit;
  }

  private static MetricName bean(String domain, String type, String name) {
    return MetricName.of(domain, type, "Value").tagged("name", name);
  }
}
