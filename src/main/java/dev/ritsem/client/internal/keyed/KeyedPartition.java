package dev.ritsem.client.internal.keyed;

import dev.ritsem.base.time.Backoff;
import dev.ritsem.base.time.Clock;
import dev.ritsem.client.internal.producer.ProducerLimits;
import dev.ritsem.wire.calls.KeySequences;
import dev.ritsem.wire.record.BatchBuilder;
import dev.ritsem.wire.record.CompressionLevels;
import dev.ritsem.wire.record.RecordBatch;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.Errors;

/**
 * The operations on one partition. One batch of appends is in flight at a time, and the next batch
 * accumulates meanwhile.
 */
final class KeyedPartition {
  private final TopicPartition id;
  private final ProducerLimits limits;
  private final Backoff backoff;
  private final Deque<ConditionalAppend> appends = new ArrayDeque<>();
  private final Deque<PendingQuery<?>> queries = new ArrayDeque<>();
  private List<ConditionalAppend> inFlight = List.of();

  /**
   * Limits the batch after a refusal to the remaining appends of the refused one. Otherwise new
   * conflicts could keep them from ever being stored.
   */
  private int nextAppendsMax = Integer.MAX_VALUE;

  private int queriesInFlight;
  private int failures;
  private long retryAtMs = Long.MIN_VALUE;

  /** No waiting operation started earlier, so the queues are rarely searched for expired ones. */
  private long oldestMs = Long.MAX_VALUE;

  KeyedPartition(TopicPartition id, ProducerLimits limits, Backoff backoff) {
    this.id = id;
    this.limits = limits;
    this.backoff = backoff;
  }

  TopicPartition id() {
    return id;
  }

  void add(KeyOperation operation) {
    oldestMs = Math.min(oldestMs, operation.startedMs());
    if (operation instanceof ConditionalAppend append) {
      appends.add(append);
    } else {
      queries.add((PendingQuery<?>) operation);
    }
  }

  boolean isIdle() {
    return appends.isEmpty() && queries.isEmpty() && inFlight.isEmpty() && queriesInFlight == 0;
  }

  boolean hasBatch() {
    return inFlight.isEmpty() && !appends.isEmpty();
  }

  boolean hasQuery() {
    return queriesInFlight < limits.maxInFlight() && !queries.isEmpty();
  }

  long sendAtMs() {
    return hasBatch() || hasQuery() ? retryAtMs : Long.MAX_VALUE;
  }

  long expireAtMs() {
    return oldestMs == Long.MAX_VALUE
        ? oldestMs
        : Clock.later(oldestMs, limits.deliveryTimeoutMs());
  }

  /** Fails the waiting operations that started at or before the given time. */
  void failWaiting(long startedMs, Throwable cause) {
    List<KeyOperation> waiting = new ArrayList<>(appends);
    waiting.addAll(queries);
    appends.clear();
    queries.clear();
    oldestMs = Long.MAX_VALUE;
    for (KeyOperation operation : waiting) {
      if (operation.startedMs() <= startedMs) {
        operation.fail(cause);
      } else {
        add(operation);
      }
    }
  }

  void backOff(long nowMs) {
    if (retryAtMs <= nowMs) {
      failures++;
      retryAtMs = nowMs + backoff.pauseMs(failures);
    }
  }

  PendingQuery<?> takeQuery() {
    queriesInFlight++;
    return queries.remove();
  }

  void onQueryAnswered() {
    queriesInFlight--;
    failures = 0;
  }

  void onQueryFailed(PendingQuery<?> query, Throwable failure) {
    queriesInFlight--;
    retryOrFail(query, failure);
  }

  /**
   * Takes at most one append per key, because the broker refuses competing appends as malformed.
   */
  ByteBuffer takeBatch() {
    Map<ByteBuffer, ConditionalAppend> taken = new LinkedHashMap<>();
    Deque<ConditionalAppend> skipped = new ArrayDeque<>();
    ConditionalAppend first = appends.remove();
    taken.put(first.key(), first);
    long bytes = first.sizeInBytes();
    int records = first.recordCount();
    while (!first.isIsolated()
        && taken.size() < nextAppendsMax
        && !appends.isEmpty()
        && fits(appends.element(), bytes, records)) {
      ConditionalAppend next = appends.remove();
      if (taken.putIfAbsent(next.key(), next) == null) {
        bytes += next.sizeInBytes();
        records += next.recordCount();
      } else {
        skipped.push(next);
      }
    }
    skipped.forEach(appends::addFirst);
    nextAppendsMax = Integer.MAX_VALUE;
    inFlight = List.copyOf(taken.values());
    try (BatchBuilder batch =
        new BatchBuilder(
            limits.compression(),
            CompressionLevels.DEFAULTS,
            RecordBatch.HEADER_BYTES + (int) bytes)) {
      inFlight.forEach(append -> append.writeTo(batch));
      return batch.build();
    }
  }

  private boolean fits(ConditionalAppend next, long bytes, int records) {
    return !next.isIsolated()
        && bytes + next.sizeInBytes() <= Math.min(limits.batchSizeBytes(), limits.maxRequestBytes())
        && records + next.recordCount() <= KeySequences.BATCH_RECORDS_MAX;
  }

  void onBatchStored(long baseOffset) {
    failures = 0;
    long offset = baseOffset;
    for (ConditionalAppend append : endBatch()) {
      append.onStored(id.partition(), offset);
      offset += append.recordCount();
    }
  }

  /** The batch may have been stored. */
  void onBatchFailed(Throwable failure) {
    for (ConditionalAppend append : endBatch()) {
      append.onUnknownOutcome();
      retryOrFail(append, failure);
    }
  }

  private void retryOrFail(KeyOperation operation, Throwable failure) {
    if (failure instanceof RetriableException) {
      add(operation);
    } else {
      operation.fail(failure);
    }
  }

  /**
   * The batch was not stored. Only the appends that caused the error fail; the others are resent.
   */
  void onBatchRefused(PartitionProduceResponse response) {
    Errors error = Errors.forCode(response.errorCode());
    NavigableMap<Integer, String> reasons = new TreeMap<>();
    response
        .recordErrors()
        .forEach(record ->
            reasons.put(
                record.batchIndex(),
                Objects.requireNonNullElse(record.batchIndexErrorMessage(), error.message())));
    List<ConditionalAppend> batch = endBatch();
    Deque<ConditionalAppend> remaining = new ArrayDeque<>();
    int index = 0;
    for (ConditionalAppend append : batch) {
      Map.Entry<Integer, String> reason = reasons.ceilingEntry(index);
      index += append.recordCount();
      if (reason != null && reason.getKey() < index) {
        KeySequences.lastSequenceIn(reason.getValue())
            .ifPresentOrElse(
                last -> append.onConflict(last).ifPresent(this::add),
                () -> append.fail(error.exception(reason.getValue())));
      } else if (batch.size() == 1) {
        append.fail(error.exception(response.errorMessage()));
      } else {
        if (reasons.isEmpty()) {
          append.isolate();
        }
        remaining.push(append);
      }
    }
    for (ConditionalAppend append : remaining) {
      oldestMs = Math.min(oldestMs, append.startedMs());
      appends.addFirst(append);
    }
    nextAppendsMax = remaining.isEmpty() ? Integer.MAX_VALUE : remaining.size();
  }

  private List<ConditionalAppend> endBatch() {
    List<ConditionalAppend> batch = inFlight;
    inFlight = List.of();
    return batch;
  }
}
