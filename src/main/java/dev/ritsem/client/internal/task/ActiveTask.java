package dev.ritsem.client.internal.task;

import dev.ritsem.client.internal.cluster.ClientCore;
import dev.ritsem.client.internal.metrics.MetricSample;
import dev.ritsem.client.internal.settings.StateKeys;
import dev.ritsem.client.internal.state.BatchResult;
import dev.ritsem.client.internal.state.TaskBatch;
import dev.ritsem.client.internal.store.StoreChanges;
import dev.ritsem.wire.record.LogRecord;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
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
  /** How much idle time a restart may forget while timers are pending. */
  private static final long IDLE_CHECKPOINT_MS = 60_000;

  private final int partition;
  private final TaskStore store;
  private final TaskWriter writer;
  private final TaskInputs inputs;
  private final RepartitionPurge purge;
  private final BatchLimit limit;
  private final BatchProcessor graph;
  private final long commitIntervalMs;
  private final long batchTimeoutMs;
  private TaskCheckpoint committed;

  /** Null between batches. */
  private @Nullable Step step;

  /** The first batch is empty, and finds out when the next timer is due. */
  private long nextTimerMs = Long.MIN_VALUE;

  private long lastBatchMs;
  private boolean draining;
  private boolean hasCommitted;

  /** Runs the graph. A failure ends the task. */
  interface BatchProcessor {
    /** The callback runs later, on the task's thread. */
    void process(TaskBatch batch, Consumer<BatchResult> done);
  }

  private sealed interface Step {}

  private record Processing(int records, Map<TopicIdPartition, Long> offsets, long caughtUpMs)
      implements Step {}

  private record Processed(Processing input, BatchResult result) implements Step {}

  private record Committing(StoreChanges changes, TaskCheckpoint checkpoint) implements Step {}

  ActiveTask(
      CoreFactory cores,
      int partition,
      TaskStore store,
      TaskWriter writer,
      TaskCheckpoint start,
      BatchProcessor graph,
      long nowMs) {
    this.partition = partition;
    this.store = store;
    this.writer = writer;
    this.committed = start;
    this.graph = graph;
    this.inputs = new TaskInputs(cores, partition, start, nowMs);
    this.purge =
        new RepartitionPurge(
            cores.topics().repartitions(), inputs.metadata(), start.offsets(), nowMs);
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
  }

  @Override
  void advance(long nowMs, Consumer<ClientCore> poll) {
    if (step instanceof Processed processed && writer.isIdle()) {
      commit(processed.input(), processed.result(), nowMs);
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
    inputs.fill(limit.records());
    if (step == null && !draining) {
      startBatch(nowMs);
      inputs.fill(limit.records());
    }
    if (isProcessing()) {
      wakeAt(lastBatchMs + batchTimeoutMs + 1);
    }
    poll.accept(inputs);
    poll.accept(purge);
    inputs.gap().ifPresent(gap -> writer.abort(gap, nowMs));
  }

  private void startBatch(long nowMs) {
    if (nextTimerMs <= committed.caughtUpMs()) {
      // Input waits for overdue timers.
      process(new Processing(0, Map.of(), committed.caughtUpMs()), Map.of(), nowMs);
      return;
    }
    Processing next = new Processing(inputs.size(), inputs.offsets(), inputs.caughtUpMs());
    boolean timeMatters =
        nextTimerMs != Long.MAX_VALUE
            && next.caughtUpMs()
                >= Math.min(nextTimerMs, committed.caughtUpMs() + IDLE_CHECKPOINT_MS);
    if (!timeMatters && committed.offsets().entrySet().containsAll(next.offsets().entrySet())) {
      return;
    }
    if (inputs.isFull(limit.records()) || Math.abs(nowMs - lastBatchMs) >= commitIntervalMs) {
      process(next, inputs.take(), nowMs);
    } else {
      wakeAt(lastBatchMs + commitIntervalMs);
    }
  }

  private void process(Processing input, Map<String, List<LogRecord>> records, long nowMs) {
    step = input;
    lastBatchMs = nowMs;
    graph.process(
        new TaskBatch(
            partition, committed.partitions(), records, store.entries(), nowMs, input.caughtUpMs()),
        result -> step = new Processed(input, result));
  }

  private void commit(Processing input, BatchResult result, long nowMs) {
    limit.onProcessed(input.records(), result, nowMs - lastBatchMs);
    nextTimerMs = result.nextTimerMs();
    if (input.offsets().isEmpty() && result.size() == 0) {
      step = null;
      return;
    }
    Map<TopicIdPartition, Long> offsets = new HashMap<>(committed.offsets());
    offsets.putAll(input.offsets());
    StoreChanges changes = result.changes();
    TaskCheckpoint checkpoint =
        new TaskCheckpoint(
            store.checksumAfter(changes), committed.partitions(), input.caughtUpMs(), offsets);
    changes.put(TaskStore.CHECKPOINT, checkpoint.toBytes());
    writer.write(result.output(), changes, input.offsets(), nowMs);
    step = new Committing(changes, checkpoint);
  }

  private void onCommitted(Committing done) {
    committed = done.checkpoint();
    store.apply(done.changes(), committed.checksum(), writer.lastOffset() + 1);
    inputs.onCommitted(committed.caughtUpMs());
    purge.onCommitted(committed.offsets());
    hasCommitted = true;
    step = null;
  }
}
