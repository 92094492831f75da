package dev.ritsem.client.internal.task;

import dev.ritsem.client.internal.cluster.ClientCore;
import dev.ritsem.client.internal.cluster.MetadataCore;
import dev.ritsem.client.internal.cluster.TopicMetadata;
import dev.ritsem.client.internal.consumer.FetchCore;
import dev.ritsem.client.internal.consumer.FetchedRecords;
import dev.ritsem.client.internal.consumer.Position;
import dev.ritsem.client.internal.diagnostics.ApplicationGroup;
import dev.ritsem.client.internal.metrics.MetricSample;
import dev.ritsem.client.internal.metrics.StreamMetric;
import dev.ritsem.client.internal.time.EventTime;
import dev.ritsem.client.internal.time.GraphSegment;
import dev.ritsem.client.serde.SchemaPendingException;
import dev.ritsem.wire.record.LogRecord;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fetches the inputs of an active task for its {@link EventTime}, and measures for how long each
 * has been quiet. That time advances only while responses keep showing the end of the input, so it
 * stands still during a backlog, an outage, a pause, or an open transaction upstream.
 */
final class TaskInputs extends CompositeCore {
  private static final Logger LOG = LoggerFactory.getLogger(TaskInputs.class);

  /** A longer gap between two responses is not quiet time, and an older response proves nothing. */
  private static final long RESPONSE_GAP_MAX_MS = 2L * CoreFactory.FETCH_WAIT_MS;

  /** After such a gap producers may have been held up too, so the quiet time starts anew. */
  private static final long OUTAGE_MS = 5_000;

  private static final long SCHEMA_RETRY_MS = 20;

  private final String applicationId;
  private final FetchCore fetch;
  private final EventTime time;
  private final List<Input> inputs = new ArrayList<>();
  private final Map<TopicIdPartition, Long> startOffsets;
  private long fillAgainAtMs = Long.MAX_VALUE;

  private static final class Input {
    final TopicPartition partition;
    final int graph;

    /** Of the topic; 0 while it is unknown. */
    int partitions;

    /** Null while the topic is unknown or has too few partitions for this task. */
    @Nullable TopicIdPartition id;

    /** The next record, if it is fetched but waits for a schema. */
    @Nullable LogRecord head;

    /** When it was last seen at its end; -1 if it has had records since. */
    long atEndMs = -1;

    boolean isSteady;

    Input(TopicPartition partition, int graph) {
      this.partition = partition;
      this.graph = graph;
    }
  }

  TaskInputs(
      CoreFactory cores,
      int partition,
      EventTime time,
      Map<TopicIdPartition, Long> startOffsets,
      long nowMs) {
    this.applicationId = cores.topics().applicationId();
    this.fetch = cores.fetcher(Set.of(), Optional.empty(), nowMs);
    this.time = time;
    this.startOffsets = startOffsets;
    for (GraphSegment segment : cores.topics().segments()) {
      for (GraphSegment.Input input : segment.inputs()) {
        inputs.add(new Input(new TopicPartition(input.topic(), partition), segment.graph()));
        fetch.metadata().want(input.topic());
      }
    }
  }

  MetadataCore metadata() {
    return fetch.metadata();
  }

  /**
   * Follows changes of the topics; not while a batch is being processed.
   *
   * @return whether all are known
   */
  boolean resolve() {
    return inputs.stream().allMatch(this::resolve);
  }

  private boolean resolve(Input input) {
    TopicMetadata topic = metadata().current().usable(input.partition.topic());
    if (topic == null) {
      return false;
    }
    input.partitions = topic.partitions().size();
    if (input.partition.partition() < input.partitions
        && (input.id == null || !input.id.topicId().equals(topic.id()))) {
      if (input.id != null) {
        LOG.warn(
            "The topic {} was recreated; {} reads it from the start", topic.name(), applicationId);
      }
      input.id = new TopicIdPartition(topic.id(), input.partition);
      input.head = null;
      Long offset = startOffsets.get(input.id);
      if (offset == null) {
        time.restart(topic.name());
      }
      fetch.unassign(input.partition);
      fetch.assign(
          input.partition, offset == null ? Position.earliest() : new Position.Known(offset));
    }
    return true;
  }

  /** Hands the fetched records on, as far as there is room for them. */
  void fill(long nowMs) {
    fillAgainAtMs = Long.MAX_VALUE;
    for (Input input : inputs) {
      if (input.id != null) {
        drain(input, nowMs);
        boolean isAtEnd = input.head == null && fetch.lag(input.partition) == 0;
        measure(input, isAtEnd ? fetch.progress(input.partition).caughtUpAtMs() : -1, nowMs);
      } else if (input.partitions > 0) {
        measure(input, nowMs, nowMs);
        fillAgainAtMs = Math.min(fillAgainAtMs, nowMs + CoreFactory.FETCH_WAIT_MS);
      }
    }
  }

  private void drain(Input input, long nowMs) {
    String topic = input.partition.topic();
    long room = time.room(topic);
    try {
      for (LogRecord record = head(input); record != null && room > 0; record = head(input)) {
        if (time.add(topic, record, nowMs)) {
          input.atEndMs = -1;
        }
        input.head = null;
        room -= record.bytesInMemory();
      }
    } catch (SchemaPendingException pending) {
      fillAgainAtMs = nowMs + SCHEMA_RETRY_MS;
    }
  }

  private @Nullable LogRecord head(Input input) {
    while (input.head == null) {
      FetchedRecords fetched = fetch.ready(input.partition);
      if (fetched == null) {
        break;
      }
      input.head = fetched.next();
      if (input.head == null) {
        fetch.onConsumed(fetched);
      }
    }
    return input.head;
  }

  /**
   * @param atEndMs when the end was last confirmed; -1 if the input is not there
   */
  private void measure(Input input, long atEndMs, long nowMs) {
    String topic = input.partition.topic();
    long gapMs = input.atEndMs < 0 || atEndMs < 0 ? 0 : Math.max(0, atEndMs - input.atEndMs);
    if (gapMs > OUTAGE_MS) {
      time.onOutage(topic);
    }
    if (gapMs > 0) {
      input.isSteady = gapMs <= RESPONSE_GAP_MAX_MS;
    }
    input.atEndMs = atEndMs;
    time.onQuiet(
        topic,
        Math.min(gapMs, RESPONSE_GAP_MAX_MS),
        atEndMs >= 0 && input.isSteady && nowMs - atEndMs <= RESPONSE_GAP_MAX_MS);
  }

  /** By topic. */
  Map<String, Integer> partitionCounts() {
    Map<String, Integer> counts = new HashMap<>();
    inputs.forEach(input -> counts.put(input.partition.topic(), input.partitions));
    return counts;
  }

  /** The first offset of each input that is not processed. */
  Map<TopicIdPartition, Long> offsets() {
    Map<TopicIdPartition, Long> offsets = new HashMap<>();
    for (Input input : inputs) {
      long next =
          input.head == null ? fetch.progress(input.partition).position() : input.head.offset();
      long offset = time.firstHeldOffset(input.partition.topic()).orElse(next);
      if (input.id != null && offset >= 0) {
        offsets.put(input.id, offset);
      }
    }
    return offsets;
  }

  /** What is committed with the offsets. */
  Map<TopicIdPartition, String> offsetMetadata() {
    Map<TopicIdPartition, String> metadata = new HashMap<>();
    for (Input input : inputs) {
      if (input.id != null) {
        long progressMs = time.progressMs(input.partition.topic());
        metadata.put(input.id, new ApplicationGroup.Progress(input.graph, progressMs).metadata());
      }
    }
    return metadata;
  }

  @Override
  public void report(MetricSample sample) {
    fetch.report(sample);
    for (Input input : inputs) {
      String topic = input.partition.topic();
      if (input.id != null && time.progressMs(topic) >= 0) {
        add(
            sample,
            StreamMetric.STATE_WATERMARK,
            time.progressMs(topic),
            topic,
            input.id.partition());
      }
    }
    for (EventTime.Wait wait : time.waits()) {
      add(sample, StreamMetric.STATE_RECORDS_WAITING, wait.records(), wait.topic(), wait.origin());
    }
  }

  private static void add(
      MetricSample sample, StreamMetric metric, long value, String topic, int partition) {
    sample.add(metric, value, "topic", topic, "partition", Integer.toString(partition));
  }

  @Override
  void advance(long nowMs, Consumer<ClientCore> poll) {
    wakeAt(fillAgainAtMs);
    poll.accept(fetch);
    if (gap().isEmpty()) {
      rethrow(fetch.failure());
    }
  }

  /** Present once the next records of an input have turned out to be deleted. */
  Optional<OffsetOutOfRangeException> gap() {
    if (fetch.failure() instanceof OffsetOutOfRangeException lost) {
      return Optional.of(
          new OffsetOutOfRangeException(
              "The input at %s no longer exists, so the state would miss records. To continue anyway, stop all instances and reset the offsets of group %s."
                  .formatted(lost.offsetOutOfRangePartitions(), applicationId),
              lost.offsetOutOfRangePartitions()));
    }
    return Optional.empty();
  }
}
