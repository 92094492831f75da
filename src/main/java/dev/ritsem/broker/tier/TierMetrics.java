package dev.ritsem.broker.tier;

import dev.ritsem.broker.metrics.MetricName;
import dev.ritsem.broker.metrics.MetricTable;
import dev.ritsem.broker.metrics.RateMeter;
import java.util.Collection;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;

/** Counts what this node does with the remote storage, by topic. Thread-safe. */
final class TierMetrics {
  private static final String TOPICS = "BrokerTopicMetrics";

  /** The counted values, with Kafka's names. */
  enum Event {
    COPY_BYTES(TOPICS, "RemoteCopyBytesPerSec"),
    COPY_REQUESTS(TOPICS, "RemoteCopyRequestsPerSec"),
    COPY_ERRORS(TOPICS, "RemoteCopyErrorsPerSec"),
    FETCH_BYTES(TOPICS, "RemoteFetchBytesPerSec"),
    FETCH_REQUESTS(TOPICS, "RemoteFetchRequestsPerSec"),
    FETCH_ERRORS(TOPICS, "RemoteFetchErrorsPerSec"),
    DELETE_REQUESTS(TOPICS, "RemoteDeleteRequestsPerSec"),
    DELETE_ERRORS(TOPICS, "RemoteDeleteErrorsPerSec"),
    /** Responses to consumers that were sent before the records were there. */
    LATE_FETCHES("DelayedRemoteFetchMetrics", "ExpiresPerSec"),
    /** Searches by time that took too long. */
    LATE_SEARCHES("DelayedRemoteListOffsetsMetrics", "ExpiresPerSec");

    private final String type;
    private final String kafkaName;

    Event(String type, String kafkaName) {
      this.type = type;
      this.kafkaName = kafkaName;
    }

    /** Whether the event is also counted by topic. */
    private boolean isByTopic() {
      return type.equals(TOPICS);
    }

    private MetricName bean() {
      return MetricName.of("kafka.server", type, "Count").tagged("name", kafkaName);
    }
  }

  /** The events of one topic, or of all. */
  static final class Counts {
    private final Map<Event, LongAdder> adders = new EnumMap<>(Event.class);
    private final Map<Event, RateMeter> meters = new EnumMap<>(Event.class);

    Counts() {
      for (Event event : Event.values()) {
        LongAdder adder = new LongAdder();
        adders.put(event, adder);
        meters.put(event, new RateMeter(adder::sum));
      }
    }

    private void add(Event event, long times) {
      Objects.requireNonNull(adders.get(event)).add(times);
    }

    RateMeter meter(Event event) {
      return Objects.requireNonNull(meters.get(event));
    }
  }

  /** Also has the events of topics that are gone. */
  private final Counts all = new Counts();

  private final Map<String, Counts> byTopic = new ConcurrentHashMap<>();

  void count(String topic, Event event, long times) {
    all.add(event, times);
    of(topic).add(event, times);
  }

  /** Counts an event that is not shown by topic. */
  void count(Event event) {
    all.add(event, 1);
  }

  Counts all() {
    return all;
  }

  Counts of(String topic) {
    return byTopic.computeIfAbsent(topic, first -> new Counts());
  }

  /**
   * Brings the rates up to date, and forgets the other topics.
   *
   * @param present topics that this node has
   */
  void sample(long nanoTime, Collection<String> present) {
    byTopic.keySet().retainAll(present);
    sample(nanoTime, all);
    byTopic.values().forEach(counts -> sample(nanoTime, counts));
  }

  private static void sample(long nanoTime, Counts counts) {
    counts.meters.values().forEach(meter -> meter.sample(nanoTime));
  }

  /** Adds the columns of the events to a table. */
  static <R> void describe(MetricTable<R> table, Function<R, Counts> counts, boolean byTopic) {
    for (Event event : Event.values()) {
      if (event.isByTopic() || !byTopic) {
        table.meter(event.bean(), row -> counts.apply(row).meter(event));
      }
    }
  }
}
