package dev.ritsem.client.internal.task;

import dev.ritsem.client.internal.cluster.ClientCore;
import dev.ritsem.client.internal.cluster.MetadataCore;
import dev.ritsem.client.internal.cluster.TopicMetadata;
import dev.ritsem.client.internal.consumer.FetchCore;
import dev.ritsem.client.internal.consumer.FetchedRecords;
import dev.ritsem.client.internal.consumer.Position;
import dev.ritsem.client.internal.metrics.MetricSample;
import dev.ritsem.client.internal.metrics.StreamMetric;
import dev.ritsem.client.internal.settings.StateKeys;
import dev.ritsem.client.internal.state.TaskBatch;
import dev.ritsem.wire.record.LogRecord;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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
 * The inputs of an active task, merged by timestamp into the next batch. While an input has records
 * at the broker but none here, the others wait for it (KIP-695).
 */
final class TaskInputs extends CompositeCore {
  private static final Logger LOG = LoggerFactory.getLogger(TaskInputs.class);

  /**
   * A longer gap between two responses is an outage or a pause, during which producers may have
   * been held up too.
   */
  private static final long CAUGHT_UP_STEP_MAX_MS = 2L * CoreFactory.FETCH_WAIT_MS;

  private final String applicationId;
  private final FetchCore fetch;
  private final List<Input> inputs;
  private final Map<TopicIdPartition, Long> startOffsets;
  private final long bytesMax;
  private int records;
  private long bytes;
  private long recordsTaken;
  private long caughtUpMs;
  private long lastCaughtUpAtMs = -1;

  private static final class Input {
    final TopicPartition partition;
    List<LogRecord> batch = new ArrayList<>();

    /** Null while the topic is unknown or has too few partitions for this task. */
    @Nullable TopicIdPartition id;

    /** The next record, which is fetched but not in the batch. */
    @Nullable LogRecord head;

    Input(TopicPartition partition) {
      this.partition = partition;
    }
  }

  TaskInputs(CoreFactory cores, int partition, TaskCheckpoint start, long nowMs) {
    this.applicationId = cores.topics().applicationId();
    this.fetch = cores.fetcher(Set.of(), Optional.empty(), nowMs);
    this.inputs =
        cores.topics().inputs().stream()
            .map(topic -> new Input(new TopicPartition(topic, partition)))
            .toList();
    this.startOffsets = start.offsets();
    this.caughtUpMs = start.caughtUpMs();
    this.bytesMax = cores.config().get(StateKeys.BATCH_MAX_BYTES);
    cores.topics().inputs().forEach(fetch.metadata()::want);
  }

  MetadataCore metadata() {
    return fetch.metadata();
  }

  /** Moves fetched records into the batch. */
  void fill(int recordsMax) {
    boolean more = inputs.stream().allMatch(this::resolve);
    while (more && !isFull(recordsMax)) {
      more = addNext();
    }
  }

  private boolean resolve(Input input) {
    TopicMetadata topic = metadata().current().usable(input.partition.topic());
    if (topic != null
        && topic.partition(input.partition.partition()) != null
        && (input.id == null || !input.id.topicId().equals(topic.id()))) {
      if (input.id != null) {
        LOG.warn(
            "The topic {} was recreated; {} reads it from the start", topic.name(), applicationId);
      }
      input.id = new TopicIdPartition(topic.id(), input.partition);
      input.head = null;
      Long offset = startOffsets.get(input.id);
      fetch.unassign(input.partition);
      fetch.assign(
          input.partition, offset == null ? Position.earliest() : new Position.Known(offset));
    }
    return topic != null;
  }

  /** On a tie the input declared last comes first, which is the table of a join. */
  private boolean addNext() {
    Input first = null;
    long firstMs = Long.MAX_VALUE;
    for (Input input : inputs) {
      LogRecord head = head(input);
      if (head == null && input.id != null && fetch.lag(input.partition) != 0) {
        return false;
      }
      if (head != null && head.timestamp() <= firstMs) {
        first = input;
        firstMs = head.timestamp();
      }
    }
    if (first == null) {
      onCaughtUp();
      return false;
    }
    LogRecord record = Objects.requireNonNull(first.head);
    first.head = null;
    first.batch.add(record);
    records++;
    bytes += record.bytesInMemory();
    return true;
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

  private void onCaughtUp() {
    long atMs =
        inputs.stream()
            .filter(input -> input.id != null)
            .mapToLong(input -> fetch.progress(input.partition).caughtUpAtMs())
            .min()
            .orElse(-1);
    if (lastCaughtUpAtMs >= 0 && atMs > lastCaughtUpAtMs) {
      caughtUpMs += Math.min(atMs - lastCaughtUpAtMs, CAUGHT_UP_STEP_MAX_MS);
    }
    lastCaughtUpAtMs = atMs;
  }

  /**
   * Discounts the time that a slow batch took, because its records for repartition topics were held
   * up meanwhile.
   */
  void onCommitted(long batchCaughtUpMs) {
    caughtUpMs = Math.min(caughtUpMs, batchCaughtUpMs + CAUGHT_UP_STEP_MAX_MS);
  }

  boolean isFull(int recordsMax) {
    return records >= recordsMax || bytes >= bytesMax;
  }

  int size() {
    return records;
  }

  /** See {@link TaskBatch#caughtUpMs}. */
  long caughtUpMs() {
    return caughtUpMs;
  }

  /** The offsets that follow the records in the batch. */
  Map<TopicIdPartition, Long> offsets() {
    Map<TopicIdPartition, Long> offsets = new HashMap<>();
    for (Input input : inputs) {
      long offset =
          input.head == null ? fetch.progress(input.partition).position() : input.head.offset();
      if (input.id != null && offset >= 0) {
        offsets.put(input.id, offset);
      }
    }
    return offsets;
  }

  /** Returns the batch by topic, and begins the next. */
  Map<String, List<LogRecord>> take() {
    Map<String, List<LogRecord>> batch = new HashMap<>();
    for (Input input : inputs) {
      batch.put(input.partition.topic(), input.batch);
      input.batch = new ArrayList<>();
    }
    recordsTaken += records;
    records = 0;
    bytes = 0;
    return batch;
  }

  @Override
  public void report(MetricSample sample) {
    fetch.report(sample);
    sample.add(StreamMetric.CONSUMER_RECORDS, recordsTaken);
  }

  @Override
  void advance(long nowMs, Consumer<ClientCore> poll) {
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
