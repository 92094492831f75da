package dev.ritsem.broker.replication;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.log.read.LogView;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.metadata.topic.PartitionDifferences;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import dev.ritsem.broker.metrics.MetricName;
import dev.ritsem.broker.metrics.MetricTable;
import dev.ritsem.broker.metrics.MetricsSource;
import dev.ritsem.broker.metrics.RateMeter;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/**
 * The metrics of this broker's topics, partitions and logs, under Kafka's names. A reader gets the
 * state of at most {@value #AGE_MS_MAX} ms ago, so that reading the beans of all partitions one by
 * one does not go through all replicas each time.
 */
public final class ReplicaMetrics implements MetricsSource {
  private static final long AGE_MS_MAX = 1_000;

  private final BrokerId self;
  private final Replicas replicas;
  private final ImagePublisher images;
  private final Clock clock;
  private final IntSupplier offlineDirectories;
  private final IntSupplier cordonedDirectories;
  private final long lateTransactionNanos;
  private final PartitionDifferences differences = new PartitionDifferences();
  private final LongAdder isrShrinks = new LongAdder();
  private final LongAdder isrExpands = new LongAdder();
  private final RateMeter shrinkRate = new RateMeter(isrShrinks::sum);
  private final RateMeter expandRate = new RateMeter(isrExpands::sum);
  private final ImagePublisher.Subscription subscription;
  private final List<MetricTable<?>> tables;
  private volatile @Nullable Snapshot snapshot;

  /** What is shown of a log. Not its view, which would keep deleted segments on the heap. */
  private record LogNumbers(
      long sizeInBytes,
      long logStartOffset,
      long logEndOffset,
      long highWatermark,
      long lastStableOffset,
      int segmentCount,
      boolean lacksRemoteRecords) {
    static LogNumbers of(LogView log) {
      return new LogNumbers(
          log.sizeInBytes(),
          log.logStartOffset(),
          log.logEndOffset(),
          log.highWatermark(),
          log.lastStableOffset(),
          log.segmentCount(),
          log.localLogStartOffset() > log.logStartOffset()
              && log.remote().state().damaged().stream()
                  .anyMatch(range -> range.from() < log.localLogStartOffset()));
    }
  }

  /**
   * A replica.
   *
   * @param log null while the replica is offline
   * @param registration null if the topic was just deleted
   * @param leads whether this broker leads the partition, as the metadata says
   */
  private record Row(
      Partition partition,
      @Nullable LogNumbers log,
      int minInsyncReplicas,
      @Nullable PartitionRegistration registration,
      boolean leads) {
    static Row of(Partition partition, ClusterImage image, BrokerId self) {
      PartitionRegistration registration =
          TopicsImage.of(image).partition(partition.id().topicPartition());
      PartitionView view = partition.view();
      LogView log = view.log();
      return new Row(
          partition,
          log == null ? null : LogNumbers.of(log),
          view.config().minInsyncReplicas(),
          registration,
          registration != null && registration.isLedBy(self));
    }

    /** A value that only the leader shows, as in Kafka. */
    int ofLeader(Function<PartitionRegistration, Integer> value) {
      return registration == null || !leads ? 0 : value.apply(registration);
    }

    boolean isUnderReplicated() {
      return ofLeader(known -> known.replicas().size() - known.isr().size()) > 0;
    }

    /** How many more in-sync replicas there are than min.insync.replicas wants. */
    private int spareReplicas(PartitionRegistration known) {
      return known.isr().size() - Math.min(minInsyncReplicas, known.replicas().size());
    }

    boolean isUnderMinIsr() {
      return registration != null
          && leads
          && (registration.lacksRacks() || spareReplicas(registration) < 0);
    }

    boolean hasLostRecords() {
      return registration != null
          && leads
          && (registration.recovery().lost() != null || (log != null && log.lacksRemoteRecords()));
    }

    boolean isAtMinIsr() {
      return registration != null
          && leads
          && !registration.lacksRacks()
          && spareReplicas(registration) == 0;
    }

    /** A value of the log; there is none while the replica is offline. */
    double ofLog(ToDoubleFunction<LogNumbers> value) {
      return log == null ? Double.NaN : value.applyAsDouble(log);
    }
  }

  /**
   * Readers of committed records stand still before an open transaction.
   *
   * @param offset the last stable offset
   */
  private record Held(long offset, long sinceNanos) {}

  /** All replicas at one moment, and the topics with traffic. */
  private record Snapshot(
      long nanoTime,
      Collection<? extends Partition> replicas,
      Map<TopicPartition, Row> rows,
      Map<TopicPartition, Held> held,
      Map<String, BrokerTopicMetrics> topics) {
    long count(Predicate<Row> counted) {
      return rows.values().stream().filter(counted).count();
    }
  }

  /**
   * @param offlineDirectories the number of failed log directories
   * @param cordonedDirectories the number of log directories that get no new replicas
   * @param lateTransactionMs a transaction that holds readers for longer should have ended
   */
  public ReplicaMetrics(
      BrokerId self,
      Replicas replicas,
      ImagePublisher images,
      Clock clock,
      IntSupplier offlineDirectories,
      IntSupplier cordonedDirectories,
      long lateTransactionMs) {
    this.self = self;
    this.replicas = replicas;
    this.images = images;
    this.clock = clock;
    this.offlineDirectories = offlineDirectories;
    this.cordonedDirectories = cordonedDirectories;
    this.lateTransactionNanos = TimeUnit.MILLISECONDS.toNanos(lateTransactionMs);
    this.tables =
        List.of(
            ofAllTopics(),
            ofTopics(),
            ofBroker(),
            ofPartitions(),
            replicas.repairMetrics().table());
    this.subscription = images.subscribe(image -> differences.follow(image, this::count));
  }

  private void count(PartitionRegistration before, PartitionRegistration now) {
    if (now.isLedBy(self)) {
      if (!now.isr().containsAll(before.isr())) {
        isrShrinks.increment();
      }
      if (!before.isr().containsAll(now.isr())) {
        isrExpands.increment();
      }
    }
  }

  @Override
  public List<MetricTable<?>> tables() {
    return tables;
  }

  @Override
  public void sample() {
    long now = clock.nanoTime();
    replicas.metrics().sample(now);
    topicsWithTraffic().values().forEach(topic -> topic.sample(now));
    replicas.repairMetrics().sample(now);
    shrinkRate.sample(now);
    expandRate.sample(now);
  }

  @Override
  public void close() {
    subscription.cancel();
  }

  private Snapshot snapshot() {
    Snapshot known = snapshot;
    long now = clock.nanoTime();
    if (known != null && now - known.nanoTime() < TimeUnit.MILLISECONDS.toNanos(AGE_MS_MAX)) {
      return known;
    }
    return read(now);
  }

  private Snapshot read(long now) {
    ClusterImage image = images.current();
    Collection<? extends Partition> all = replicas.all();
    Map<TopicPartition, Row> rows = new HashMap<>();
    for (Partition partition : all) {
      rows.put(partition.id().topicPartition(), Row.of(partition, image, self));
    }
    Snapshot fresh = new Snapshot(now, all, rows, held(rows, now), topicsWithTraffic());
    snapshot = fresh;
    return fresh;
  }

  /** The partitions led here whose last stable offset is not the high watermark. */
  private Map<TopicPartition, Held> held(Map<TopicPartition, Row> rows, long now) {
    Snapshot before = snapshot;
    Map<TopicPartition, Held> held = new HashMap<>();
    rows.forEach((id, row) -> {
      LogNumbers log = row.log();
      if (row.leads() && log != null && log.lastStableOffset() < log.highWatermark()) {
        Held known = before == null ? null : before.held().get(id);
        held.put(
            id,
            known != null && known.offset() == log.lastStableOffset()
                ? known
                : new Held(log.lastStableOffset(), now));
      }
    });
    return held;
  }

  private long lateTransactions(Snapshot current) {
    return current.held().values().stream()
        .filter(one -> current.nanoTime() - one.sinceNanos() > lateTransactionNanos)
        .count();
  }

  /** By name. Costs little for idle topics, because it is called every few seconds. */
  private Map<String, BrokerTopicMetrics> topicsWithTraffic() {
    Map<String, BrokerTopicMetrics> topics = new HashMap<>();
    for (Partition partition : replicas.all()) {
      BrokerTopicMetrics metrics = partition.metrics();
      if (metrics.isUsed()) {
        topics.put(metrics.topic(), metrics);
      }
    }
    return topics;
  }

  private MetricTable<BrokerTopicMetrics> ofAllTopics() {
    return BrokerTopicMetrics.describe(MetricTable.ofOne(replicas.metrics()), /* byTopic= */ false)
        .histogram(
            bean("kafka.log", "LogFlushStats", "LogFlushRateAndTimeMs"),
            BrokerTopicMetrics::flushTimes);
  }

  private MetricTable<BrokerTopicMetrics> ofTopics() {
    return BrokerTopicMetrics.describe(
        new MetricTable<>(
            List.of("topic"),
            MetricTable.Rows.of(
                () -> topicsWithTraffic().values(),
                topic -> List.of(topic.topic()),
                key -> snapshot().topics().get(key.get(0)))),
        /* byTopic= */ true);
  }

  private MetricTable<Snapshot> ofBroker() {
    MetricTable<Snapshot> table = MetricTable.ofOne(this::snapshot);
    replicaManager(table, "LeaderCount", Row::leads);
    replicaManager(table, "PartitionCount", row -> true);
    replicaManager(table, "UnderReplicatedPartitions", Row::isUnderReplicated);
    replicaManager(table, "UnderMinIsrPartitionCount", Row::isUnderMinIsr);
    replicaManager(table, "AtMinIsrPartitionCount", Row::isAtMinIsr);
    replicaManager(table, "OfflineReplicaCount", row -> row.log() == null);
    replicaManager(
        table,
        "ReassigningPartitions",
        row -> row.ofLeader(known -> known.reassigning() ? 1 : 0) > 0);
    return table
        .gauge(
            bean("kafka.server", "ReplicaManager", "PartitionsWithLateTransactionsCount"),
            this::lateTransactions)
        .meter(bean("kafka.server", "ReplicaManager", "IsrShrinksPerSec"), snapshot -> shrinkRate)
        .meter(bean("kafka.server", "ReplicaManager", "IsrExpandsPerSec"), snapshot -> expandRate)
        .gauge(
            bean("kafka.server", "ReplicaFetcherManager", "MaxLag").tagged("clientId", "Replica"),
            snapshot ->
                snapshot.rows().values().stream()
                    .mapToLong(row -> row.partition().lag())
                    .max()
                    .orElse(0))
        .gauge(
            bean("kafka.log", "LogCleanerManager", "uncleanable-partitions-count"),
            rows -> rows.count(row -> row.partition().isUncleanable()))
        .gauge(
            RepairMetrics.bean("SuspectReplicas"),
            rows -> rows.count(row -> row.partition().isSuspect()))
        .gauge(
            RepairMetrics.bean("PartitionsWithLostRecords"),
            rows -> rows.count(Row::hasLostRecords))
        .gauge(
            bean("kafka.log", "LogManager", "OfflineLogDirectoryCount"),
            snapshot -> offlineDirectories.getAsInt())
        .gauge(
            bean("kafka.log", "LogManager", "CordonedLogDirectoryCount"),
            snapshot -> cordonedDirectories.getAsInt());
  }

  private static void replicaManager(
      MetricTable<Snapshot> table, String name, Predicate<Row> counted) {
    table.gauge(bean("kafka.server", "ReplicaManager", name), rows -> rows.count(counted));
  }

  private MetricTable<Row> ofPartitions() {
    MetricTable<Row> table =
        new MetricTable<>(
                List.of("partition", "topic"),
                MetricTable.Rows.of(this::rows, ReplicaMetrics::key, this::find)
                    .changingWith(replicas::all))
            .withoutBeansOf(row -> row.partition().isIdle());
    ofPartition(table, "UnderReplicated", row -> row.isUnderReplicated() ? 1 : 0);
    ofPartition(table, "UnderMinIsr", row -> row.isUnderMinIsr() ? 1 : 0);
    ofPartition(table, "AtMinIsr", row -> row.isAtMinIsr() ? 1 : 0);
    ofPartition(table, "InSyncReplicasCount", row -> row.ofLeader(known -> known.isr().size()));
    ofPartition(table, "ReplicasCount", row -> row.ofLeader(known -> known.replicas().size()));
    ofPartition(
        table,
        "LastStableOffsetLag",
        row -> row.ofLog(log -> log.highWatermark() - log.lastStableOffset()));
    ofLog(table, "Size", LogNumbers::sizeInBytes);
    ofLog(table, "LogStartOffset", LogNumbers::logStartOffset);
    ofLog(table, "LogEndOffset", LogNumbers::logEndOffset);
    ofLog(table, "NumLogSegments", LogNumbers::segmentCount);
    return table;
  }

  private static void ofPartition(
      MetricTable<Row> table, String name, ToDoubleFunction<Row> value) {
    table.gauge(bean("kafka.cluster", "Partition", name), value);
  }

  private static void ofLog(
      MetricTable<Row> table, String name, ToDoubleFunction<LogNumbers> value) {
    table.gauge(bean("kafka.log", "Log", name), row -> row.ofLog(value));
  }

  /** The rows of all present replicas, so never older than {@link Replicas#all}. */
  @SuppressWarnings("ReferenceEquality")
  private Collection<Row> rows() {
    Snapshot known = snapshot();
    Snapshot current = known.replicas() == replicas.all() ? known : read(clock.nanoTime());
    return current.rows().values();
  }

  private static List<String> key(Row row) {
    TopicPartition id = row.partition().id().topicPartition();
    return List.of(String.valueOf(id.partition()), id.topic());
  }

  private @Nullable Row find(List<String> key) {
    return snapshot().rows().get(new TopicPartition(key.get(1), Integer.parseInt(key.get(0))));
  }

  private static MetricName bean(String domain, String type, String name) {
    return MetricName.of(domain, type, "Value").tagged("name", name);
  }
}
