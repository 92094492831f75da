package dev.ritsem.client.internal.task;

import dev.ritsem.client.internal.cluster.ClientCore;
import dev.ritsem.client.internal.metrics.MetricSample;
import dev.ritsem.client.internal.metrics.StreamMetric;
import dev.ritsem.client.internal.settings.StateKeys;
import dev.ritsem.client.internal.state.BatchResult;
import dev.ritsem.client.internal.state.ProcessedBatch;
import dev.ritsem.client.internal.state.RawRecord;
import dev.ritsem.client.internal.state.TaskBatch;
import dev.ritsem.client.internal.store.StoreChanges;
import dev.ritsem.client.internal.time.Cut;
import dev.ritsem.client.internal.time.EventTime;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * The loop of a task's owner: cut a batch, have the graph process it, commit output, changes and
 * offsets in one transaction, and only then apply the changes to the store. The next batch is
 * fetched meanwhile.
 */
final class ActiveTask extends CompositeCore {
  private final int partition;
  private final int tasks;
  private final TaskStore store;
  private final TaskWriter writer;
  private final EventTime time;
  private final TaskInputs inputs;
  private final RepartitionPurge purge;
  private final BatchLimit limit;
  private final BatchProcessor graph;
  private final long commitIntervalMs;
  private final long batchTimeoutMs;
  private final Map<String, Long> lateRecords = new HashMap<>();
  private long failedRecords;
  private long processedRecords;
  private TaskCheckpoint committed;

  /** Null between batches. */
  private @Nullable Step step;

  private long lastBatchMs;
  private boolean draining;
  private boolean hasCommitted;

  /** Runs the graph. A failure ends the task. */
  interface BatchProcessor {
    /** The callback runs later, on the task's thread. */
    void process(TaskBatch batch, Consumer<ProcessedBatch> done);
  }

  private sealed interface Step {}

  private record Processing() implements Step {}

  private record Processed(ProcessedBatch done) implements Step {}

  private record Committing(ProcessedBatch done, TaskStore.Totals totals, TaskCheckpoint checkpoint)
      implements Step {}

  ActiveTask(
      CoreFactory cores,
      int partition,
      int tasks,
      TaskStore store,
      TaskWriter writer,
      TaskCheckpoint start,
      BatchProcessor graph,
      long nowMs) {
    this.partition = partition;
    this.tasks = tasks;
    this.store = store;
    this.writer = writer;
    this.committed = start;
    this.graph = graph;
    this.time =
        new EventTime(
            cores.topics().segments(),
            partition,
            tasks,
            cores.config().get(StateKeys.IDLE_TIMEOUT_MS),
            cores.config().get(StateKeys.BATCH_MAX_BYTES),
            start.time());
    this.inputs = new TaskInputs(cores, partition, time, start.offsets(), nowMs);
    this.purge =
        new RepartitionPurge(
            Set.copyOf(cores.topics().repartitions()), inputs.metadata(), start.offsets(), nowMs);
    this.limit = new BatchLimit(cores.config().get(StateKeys.BATCH_INITIAL_RECORDS));
    this.commitIntervalMs = cores.config().get(StateKeys.COMMIT_INTERVAL_MS);
    this.batchTimeoutMs = cores.config().get(StateKeys.BATCH_TIMEOUT_MS);
  }

  /** A draining task finishes its batch and starts no other. */
  void draining(boolean value) {
    draining = value;
  }

  /** Whether the graph may be reading the store. */
  boolean isProcessing() {
    return step instanceof Processing;
  }

  /** Whether this owner has committed progress. */
  boolean hasCommitted() {
    return hasCommitted;
  }

  @Override
  public void report(MetricSample sample) {
    inputs.report(sample);
    sample.add(StreamMetric.CONSUMER_RECORDS, processedRecords);
    sample.add(StreamMetric.STATE_RECORDS_FAILED, failedRecords);
    lateRecords.forEach(
        (state, count) -> sample.add(StreamMetric.STATE_RECORDS_LATE, count, "state", state));
  }

  @Override
  void advance(long nowMs, Consumer<ClientCore> poll) {
    if (step instanceof Processed processed && writer.isIdle()) {
      commit(processed.done(), nowMs);
    } else if (step instanceof Committing committing && writer.isIdle()) {
      onCommitted(committing);
    } else if (isProcessing() && nowMs - lastBatchMs > batchTimeoutMs) {
      throw new TimeoutException(
          "Task %s did not process a batch within %s (%s). Check for a call that never completes, or lower %s."
              .formatted(
                  partition,
                  StateKeys.BATCH_TIMEOUT_MS.name(),
                  batchTimeoutMs,
                  StateKeys.BATCH_INITIAL_RECORDS.name()));
    }
    boolean mayStart = step == null && !draining && inputs.resolve();
    inputs.fill(nowMs);
    if (mayStart) {
      startBatch(nowMs);
    }
    if (isProcessing()) {
      wakeAt(lastBatchMs + batchTimeoutMs + 1);
    }
    poll.accept(inputs);
    poll.accept(purge);
    inputs.gap().ifPresent(gap -> writer.abort(gap, nowMs));
  }

  private void startBatch(long nowMs) {
    boolean isEarly = Math.abs(nowMs - lastBatchMs) < commitIntervalMs;
    if (isEarly) {
      wakeAt(lastBatchMs + commitIntervalMs);
      if (!time.holds(limit.records())) {
        return;
      }
    }
    Cut cut = time.cut(limit.records(), nowMs);
    boolean isDue =
        isEarly
            ? time.isFull(cut, limit.records())
            : time.hasEffect(cut)
                || !committed.offsets().entrySet().containsAll(inputs.offsets().entrySet());
    if (isDue) {
      step = new Processing();
      lastBatchMs = nowMs;
      Map<String, Integer> counts = inputs.partitionCounts();
      graph.process(
          new TaskBatch(
              partition, tasks, topic -> counts.getOrDefault(topic, 0), cut, store.entries()),
          done -> step = new Processed(done));
    } else if (time.holds(limit.records())) {
      // The cut may have found that an input must be read further.
      wakeAt(nowMs + commitIntervalMs + 1);
    }
  }

  private void commit(ProcessedBatch done, long nowMs) {
    limit.onProcessed(done.batch().cut().width(), done.result(), nowMs - lastBatchMs);
    processedRecords += done.batch().cut().records().size();
    List<RawRecord> output = done.complete(time, nowMs);
    Map<TopicIdPartition, Long> consumed = inputs.offsets();
    Map<TopicIdPartition, Long> offsets = new HashMap<>(committed.offsets());
    offsets.putAll(consumed);
    StoreChanges changes = done.result().changes();
    TaskStore.Totals totals = store.totalsAfter(changes);
    TaskCheckpoint checkpoint = new TaskCheckpoint(totals.checksum(), time.save(), offsets);
    changes.put(TaskStore.CHECKPOINT, checkpoint.toBytes());
    writer.write(output, changes, consumed, inputs.offsetMetadata(), nowMs);
    step = new Committing(done, totals, checkpoint);
  }

  private void onCommitted(Committing committing) {
    BatchResult result = committing.done().result();
    committed = committing.checkpoint();
    store.apply(result.changes(), committing.totals(), writer.lastOffset() + 1);
    result.lateRecords().forEach((state, count) -> lateRecords.merge(state, count, Long::sum));
    failedRecords += committing.done().batch().failed().size();
    purge.onCommitted(committed.offsets());
    hasCommitted = true;
    step = null;
  }
}
