package dev.ritsem.broker.replication;

import dev.ritsem.broker.metrics.Histogram;
import dev.ritsem.broker.metrics.MetricName;
import dev.ritsem.broker.metrics.MetricTable;
import dev.ritsem.broker.metrics.RateMeter;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * Counts the traffic of a topic on this broker, like Kafka's class of the same name. Counted are
 * whole batches and partitions of requests, not records. Thread-safe.
 */
public final class BrokerTopicMetrics {
  private static final MetricName BEAN =
      MetricName.of("kafka.server", "BrokerTopicMetrics", "Count");

  /** The counter and the meter of one event. */
  private static final long EVENT_BYTES = 150;

  /** The counted values, with Kafka's names. */
  public enum Event {
    MESSAGES_IN("MessagesInPerSec", true),
    BYTES_IN("BytesInPerSec", true),
    /** To clients. */
    BYTES_OUT("BytesOutPerSec", true),
    BYTES_REJECTED("BytesRejectedPerSec", true),
    /** Each partition of a request counts. */
    PRODUCE_REQUESTS("TotalProduceRequestsPerSec", true),
    FETCH_REQUESTS("TotalFetchRequestsPerSec", true),
    FAILED_PRODUCE_REQUESTS("FailedProduceRequestsPerSec", true),
    FAILED_FETCH_REQUESTS("FailedFetchRequestsPerSec", true),
    SHARE_FETCH_REQUESTS("TotalShareFetchRequestsPerSec", true),
    FAILED_SHARE_FETCH_REQUESTS("FailedShareFetchRequestsPerSec", true),
    SHARE_ACKNOWLEDGEMENTS("TotalShareAcknowledgementRequestsPerSec", true),
    FAILED_SHARE_ACKNOWLEDGEMENTS("FailedShareAcknowledgementRequestsPerSec", true),
    RECORDS_WITH_WRONG_CHECKSUM("InvalidMessageCrcRecordsPerSec", false),
    RECORDS_OUT_OF_ORDER("InvalidOffsetOrSequenceRecordsPerSec", false),
    RECORDS_WITHOUT_KEY("NoKeyCompactedTopicRecordsPerSec", false),
    /** Not in Kafka. */
    RECORDS_WITH_WRONG_SCHEMA("InvalidSchemaRecordsPerSec", true),
    REPLICATION_BYTES_IN("ReplicationBytesInPerSec", false),
    REPLICATION_BYTES_OUT("ReplicationBytesOutPerSec", false);

    private final String bean;
    private final boolean byTopic;

    Event(String bean, boolean byTopic) {
      this.bean = bean;
      this.byTopic = byTopic;
    }
  }

  private final String topic;

  /** Also gets every event, so that the sums stay when a topic goes; null for the sums. */
  private final @Nullable BrokerTopicMetrics allTopics;

  /** Null until the first event: most topics of a large cluster are idle. */
  private volatile @Nullable Counts counts;

  /** The times of flushes of any topic. */
  private final Histogram flushTimes;

  private final Histogram.Recorder flushRecorder;

  private record Counts(Map<Event, LongAdder> adders, Map<Event, RateMeter> meters) {
    static Counts ofNone() {
      Counts counts = new Counts(new EnumMap<>(Event.class), new EnumMap<>(Event.class));
      for (Event event : Event.values()) {
        LongAdder adder = new LongAdder();
        counts.adders().put(event, adder);
        counts.meters().put(event, new RateMeter(adder::sum));
      }
      return counts;
    }
  }

  private BrokerTopicMetrics(String topic, @Nullable BrokerTopicMetrics allTopics) {
    this.topic = topic;
    this.allTopics = allTopics;
    this.flushTimes = allTopics == null ? Histogram.ofMicros() : allTopics.flushTimes;
    this.flushRecorder = allTopics == null ? flushTimes.newRecorder() : allTopics.flushRecorder;
  }

  /** Counts the events of all topics of a broker. */
  public static BrokerTopicMetrics ofAllTopics() {
    return new BrokerTopicMetrics("", null);
  }

  /** Counts the events of one topic, here and in the sums of this object. */
  public BrokerTopicMetrics ofTopic(String name) {
    return new BrokerTopicMetrics(name, this);
  }

  public String topic() {
    return topic;
  }

  public void count(Event event) {
    count(event, 1);
  }

  public void count(Event event, long times) {
    counter(event).add(times);
    if (allTopics != null) {
      allTopics.counter(event).add(times);
    }
  }

  /** Whether there was any event. As in Kafka, a topic without one has no metrics. */
  boolean isUsed() {
    return counts != null;
  }

  /** The heap that the counters take. */
  public long heapBytes() {
    Counts known = counts;
    return known == null ? 0 : known.adders().size() * EVENT_BYTES;
  }

  private Counts counts() {
    Counts known = counts;
    return known == null ? firstCounts() : known;
  }

  private synchronized Counts firstCounts() {
    Counts known = counts;
    if (known == null) {
      known = Counts.ofNone();
      counts = known;
    }
    return known;
  }

  private LongAdder counter(Event event) {
    return Objects.requireNonNull(counts().adders().get(event));
  }

  private RateMeter meter(Event event) {
    return Objects.requireNonNull(counts().meters().get(event));
  }

  /** A log was flushed to the disk. */
  public void flushed(long nanos) {
    // Any thread may flush, and rarely does.
    synchronized (flushRecorder) {
      flushRecorder.record(TimeUnit.NANOSECONDS.toMicros(nanos));
    }
  }

  Histogram flushTimes() {
    return flushTimes;
  }

  void sample(long nanoTime) {
    for (RateMeter meter : counts().meters().values()) {
      meter.sample(nanoTime);
    }
  }

  /** Adds the columns of these counts to a table. */
  static MetricTable<BrokerTopicMetrics> describe(
      MetricTable<BrokerTopicMetrics> table, boolean byTopic) {
    for (Event event : Event.values()) {
      if (event.byTopic || !byTopic) {
        table.meter(BEAN.tagged("name", event.bean), metrics -> metrics.meter(event));
      }
    }
    return table;
  }
}
