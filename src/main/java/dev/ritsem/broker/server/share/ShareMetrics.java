package dev.ritsem.broker.server.share;

import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.metrics.Histogram;
import dev.ritsem.broker.metrics.MetricName;
import dev.ritsem.broker.metrics.MetricTable;
import dev.ritsem.broker.metrics.MetricTable.Rows;
import dev.ritsem.broker.metrics.MetricsObserver.Kind;
import dev.ritsem.broker.metrics.MetricsSource;
import dev.ritsem.broker.metrics.RateMeter;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/**
 * Counts the deliveries of this broker to share groups, under the names of Kafka's
 * ShareGroupMetrics, SharePartitionMetrics and ShareSessionCache. Kafka has no metric of a share
 * group's lag: it is shown as that of other groups. Thread-safe.
 */
public final class ShareMetrics {
  private static final Map<AcknowledgeType, String> TYPES =
      Map.of(
          AcknowledgeType.ACCEPT, "Accept",
          AcknowledgeType.RELEASE, "Release",
          AcknowledgeType.REJECT, "Reject",
          AcknowledgeType.RENEW, "Renew");

  /** Kafka has no metrics of dead letters. */
  private static final MetricName DEAD_LETTERS =
      MetricName.of("ritsem.server", "ShareGroupDeadLetters", "");

  private final Clock clock;
  private final Map<AcknowledgeType, LongAdder> counts = new EnumMap<>(AcknowledgeType.class);
  private final Map<AcknowledgeType, RateMeter> rates = new EnumMap<>(AcknowledgeType.class);
  private final LongAdder deadLetters = new LongAdder();
  private final RateMeter deadLetterRate = new RateMeter(deadLetters::sum);
  private final LongAdder lostLetters = new LongAdder();
  private final RateMeter lostLetterRate = new RateMeter(lostLetters::sum);
  private final Histogram loadTimes = Histogram.ofMicros();

  /** Guarded by itself. */
  private final Histogram.Recorder loadRecorder = loadTimes.newRecorder();

  /**
   * A share partition.
   *
   * @param batches ranges of records with the same state
   * @param records offsets between the first and the last one in flight
   * @param lag records that are not finished
   * @param lockTimeouts records that a member held for too long
   */
  record Row(
      String groupId,
      TopicPartition partition,
      int batches,
      long records,
      long lag,
      RateMeter lockTimeouts) {
    List<String> key() {
      return List.of(groupId, partition.topic(), String.valueOf(partition.partition()));
    }
  }

  public ShareMetrics(Clock clock) {
    this.clock = clock;
    for (AcknowledgeType type : AcknowledgeType.values()) {
      LongAdder count = new LongAdder();
      counts.put(type, count);
      rates.put(type, new RateMeter(count::sum));
    }
  }

  /** Records were acknowledged. */
  void acknowledged(AcknowledgedRange range) {
    if (range.types().size() == 1) {
      count(range.types().get(0), range.lastOffset() - range.firstOffset() + 1);
    } else {
      range.types().forEach(type -> count(type, 1));
    }
  }

  private void count(AcknowledgeType type, long records) {
    Objects.requireNonNull(counts.get(type)).add(records);
  }

  /** Records were written to a dead-letter topic. */
  void deadLetters(int records) {
    deadLetters.add(records);
  }

  /** Records were given up without a dead letter, although the group wants one. */
  void lostLetters(int records) {
    lostLetters.add(records);
  }

  /** The state of a share partition was loaded. */
  void loaded(long nanos) {
    synchronized (loadRecorder) {
      loadRecorder.record(TimeUnit.NANOSECONDS.toMicros(nanos));
    }
  }

  private static MetricName bean(String type, String name) {
    return MetricName.of("kafka.server", type, "").tagged("name", name);
  }

  /** The metrics of these partitions and sessions. */
  public MetricsSource of(SharePartitions partitions, ShareSessions sessions) {
    RateMeter evictions = new RateMeter(sessions::evictionCount);
    List<MetricTable<?>> tables =
        List.of(broker(partitions, sessions, evictions), partitions(partitions));
    return new MetricsSource() {
      @Override
      public List<MetricTable<?>> tables() {
        return tables;
      }

      @Override
      public void sample() {
        long now = clock.nanoTime();
        rates.values().forEach(rate -> rate.sample(now));
        List.of(evictions, deadLetterRate, lostLetterRate).forEach(rate -> rate.sample(now));
        loadTimes.sample(now);
        rows(partitions).forEach(row -> row.lockTimeouts().sample(now));
      }
    };
  }

  private MetricTable<ShareMetrics> broker(
      SharePartitions partitions, ShareSessions sessions, RateMeter evictions) {
    MetricTable<ShareMetrics> table =
        MetricTable.ofOne(this)
            .histogram(bean("ShareGroupMetrics", "PartitionLoadTimeMs"), one -> one.loadTimes)
            .gauge(bean("ShareSessionCache", "ShareSessionsCount"), one -> sessions.count())
            .gauge(
                bean("ShareSessionCache", "SharePartitionsCount"), one -> partitions.all().size())
            .meter(bean("ShareSessionCache", "ShareSessionEvictionsPerSec"), one -> evictions)
            .meter(DEAD_LETTERS.tagged("name", "WrittenPerSec"), one -> one.deadLetterRate)
            .meter(DEAD_LETTERS.tagged("name", "LostPerSec"), one -> one.lostLetterRate);
    TYPES.forEach((type, name) ->
        table.meter(
            bean("ShareGroupMetrics", "RecordAcknowledgementsPerSec").tagged("ackType", name),
            one -> Objects.requireNonNull(one.rates.get(type))));
    return table;
  }

  private static MetricTable<Row> partitions(SharePartitions partitions) {
    return new MetricTable<>(
            List.of("group", "topic", "partition"),
            Rows.searching(() -> rows(partitions), Row::key))
        .gauge(bean("SharePartitionMetrics", "InFlightMessageCount"), Row::records)
        .gauge(bean("SharePartitionMetrics", "InFlightBatchCount"), Row::batches)
        .meter(bean("SharePartitionMetrics", "AcquisitionLockTimeoutPerSec"), Row::lockTimeouts)
        .add(MetricName.of("ritsem.coordinator.group", "group-lag", "lag"), Kind.GAUGE, Row::lag);
  }

  private static List<Row> rows(SharePartitions partitions) {
    return partitions.all().stream().map(SharePartition::sample).filter(Objects::nonNull).toList();
  }
}
