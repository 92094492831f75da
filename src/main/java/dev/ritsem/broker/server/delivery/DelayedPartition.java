package dev.ritsem.broker.server.delivery;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.base.limit.BackgroundWork;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.limit.OperationLimit;
import dev.ritsem.base.limit.PeakMemory;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.broker.log.read.LogView;
import dev.ritsem.broker.replication.Partition;
import dev.ritsem.broker.replication.PartitionView;
import dev.ritsem.broker.replication.Role;
import dev.ritsem.broker.replication.role.AppendRequest;
import dev.ritsem.broker.replication.role.AppendResult;
import dev.ritsem.wire.record.BatchBuilder;
import dev.ritsem.wire.record.BatchRejected;
import dev.ritsem.wire.record.BatchRules;
import dev.ritsem.wire.record.BatchValidator;
import dev.ritsem.wire.record.Compression;
import dev.ritsem.wire.record.CompressionTime;
import dev.ritsem.wire.record.DecompressedBytes;
import dev.ritsem.wire.record.LogRecord;
import dev.ritsem.wire.record.Origin;
import dev.ritsem.wire.record.RecordBatch;
import dev.ritsem.wire.record.RecordHeader;
import dev.ritsem.wire.record.ValidatedBatches;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves the records of one delay partition into a partition that this broker leads, each when it is
 * due.
 *
 * <p><b>Each record is delivered once</b>, also for readers of uncommitted data. The {@link
 * DeliveredRecords} is in the last record of each delivered batch, so both are stored or neither.
 * Only the leader appends, because each append names the leader epoch. The next leader finds the
 * state in its own log. The group of the delay topic keeps a copy with the offset from which on the
 * log has to be searched; an old copy only makes the search longer.
 *
 * <p>Runs one step at a time. A step may block on file reads. Topics take turns, so a step holds
 * memory only while it runs, and leaves long work to further steps.
 */
final class DelayedPartition {
  /** The result of a step after which there is no other one. */
  static final long ENDED = -1;

  /** How often the delay partition is checked for new records, in ms. */
  private static final long POLL_MS = 200;

  private static final long UNKNOWN = -1;
  private static final int WAITING_MAX = 100_000;
  private static final int LATE_MAX = 5_000;
  private static final int RECORDS_MAX = 500;
  private static final int READ_BYTES = 1 << 20;

  /** A record is in a response, then apart from it, then in the new batch. */
  private static final int COPIES = 3;

  /** A step begins no further read after this time. */
  private static final long SLICE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /** After a step that found its records in time, the next one looks for this part more. */
  private static final int GROWTH_PART = 8;

  private static final int READS_IN_A_ROW = 20;

  /** What is due is delivered after reads of this duration, even if more could be read. */
  private static final long ROW_NANOS = TimeUnit.SECONDS.toNanos(1);

  private static final long RETRY_MS = 1_000;

  /** The work for a request goes on after its timeout, so quick retries would pile up. */
  private static final long TIMEOUT_RETRY_MS_MAX = 16_000;

  private static final int APPEND_TIMEOUT_MS = 5_000;
  private static final int ROOM_FOR_STATE_BYTES = 256;

  /** How often the copy of the state is renewed, so that it does not expire. */
  private static final long SAVE_NANOS = TimeUnit.HOURS.toNanos(1);

  /**
   * The copy has four numbers, and leading zeros up to their largest length. Other topics can fill
   * the account that pays for it, and only a copy that does not grow is still accepted then.
   */
  private static final int SAVED_CHARACTERS = 4 * (Long.MIN_VALUE + ",").length();

  private static final long TRIM_NANOS = TimeUnit.MINUTES.toNanos(1);

  private static final Logger log = LoggerFactory.getLogger(DelayedPartition.class);

  private final DelayTopic source;
  private final Partition target;
  private final int leaderEpoch;
  private final Clock clock;
  private final Executor blocking;
  private final MemoryBudget budget;
  private final ScheduleMemory memory;

  /** The step that runs, or the last one; null before the first. */
  private @Nullable Step last;

  /** The step that was asked for last; null before the first. */
  private volatile @Nullable Asked asked;

  /** Null unless the state is being searched in the target's log. */
  private @Nullable Search search;

  /** Null before the state is known. */
  private @Nullable DeliverySchedule schedule;

  /**
   * The target's log must be committed up to here before the state in it counts, because an earlier
   * append may still be committed. {@link #UNKNOWN} until the next step reads the log end.
   */
  private long unsettledEnd = UNKNOWN;

  /** A delivery that is refused memory or time does not end the row, so it comes next again. */
  private int readsInRow;

  private long rowNanos;
  private long timeoutRetryMs = RETRY_MS;

  private int recordsMax = RECORDS_MAX;

  /** Fewer if records are so slow to find that it takes more than one step. */
  private int foundMax = RECORDS_MAX;

  private long savedNanos;
  private long trimmedNanos;
  private long trimmedTo;
  private boolean failing;

  /**
   * A search in the target's log.
   *
   * @param newest the state in the log below {@code next}
   * @param start the first offset of the delay partition
   */
  private record Search(DeliveredRecords newest, long next, long end, long start) {}

  /**
   * A step that was asked for.
   *
   * @param waits cleared once, by the beginning of the step or by its cancellation
   */
  private record Asked(AtomicBoolean waits, CompletableFuture<Long> result) {}

  /** The memory and the time of one step. */
  private final class Step {
    private final BackgroundWork<String>.Turn turn;
    private final long begunNanos = clock.nanoTime();

    /** The most that it has asked for, with which the next step begins. */
    private long wantedBytes = COPIES * READ_BYTES;

    /** Whether it was refused memory or time, before it changed anything. */
    private boolean isRefused;

    private Step(BackgroundWork<String>.Turn turn) {
      this.turn = turn;
    }

    /** Claims the memory for a response and what is made of it, until the end of the step. */
    private boolean mayHold(long responseBytes) {
      wantedBytes = Math.max(wantedBytes, COPIES * responseBytes);
      isRefused = !turn.tryHold(wantedBytes);
      return !isRefused;
    }

    private boolean hasTime() {
      return clock.nanoTime() - begunNanos < SLICE_NANOS;
    }

    private boolean mayFindMoreOf(int records) {
      if (!hasTime()) {
        foundMax = Math.max(1, records / 2);
        isRefused = true;
      }
      return !isRefused;
    }

    private CompletionStage<Long> run() {
      return work(this)
          .thenApply(nextMs -> {
            timeoutRetryMs = RETRY_MS;
            return nextMs;
          })
          .exceptionallyCompose(failure ->
              isRefused
                  ? CompletableFuture.completedFuture(0L)
                  : CompletableFuture.failedFuture(failure));
    }
  }

  /**
   * @param blocking reads the target's log
   */
  DelayedPartition(
      DelayTopic source,
      Partition target,
      int leaderEpoch,
      MemoryBudget budget,
      Clock clock,
      Executor blocking) {
    this.memory = new ScheduleMemory(budget.transients());
    this.budget = budget;
    this.source = source;
    this.target = target;
    this.leaderEpoch = leaderEpoch;
    this.clock = clock;
    this.blocking = blocking;
    this.trimmedNanos = clock.nanoTime();
  }

  private static String accountOf(Partition target) {
    return "(delayed records of " + target.id().topic() + ")";
  }

  /** Returns after how many ms the next step is due, or {@link #ENDED}. */
  CompletionStage<Long> step() {
    long bytes = last == null ? COPIES * READ_BYTES : last.wantedBytes;
    AtomicBoolean waits = new AtomicBoolean(true);
    CompletableFuture<Long> result =
        budget
            .transients()
            .background()
            .run(
                accountOf(target),
                bytes,
                blocking,
                turn -> {
                  if (!waits.getAndSet(false)) {
                    return CompletableFuture.completedFuture(ENDED);
                  }
                  memory.use();
                  last = new Step(turn);
                  return last.run();
                });
    asked = new Asked(waits, result);
    return result
        .exceptionallyCompose(
            failure -> result.isCancelled() ? CompletableFuture.completedFuture(ENDED) : result)
        .whenComplete((nextMs, failure) -> {
          if (schedule != null) {
            memory.rest(schedule);
          }
        });
  }

  /**
   * Ends a step that still waits for its turn, if the delay topic or the leadership is gone. A step
   * that has begun goes on. Any thread.
   */
  void endIfWaitingInVain() {
    Asked step = asked;
    if (step != null && !isWanted(target.view()) && step.waits().getAndSet(false)) {
      memory.release();
      step.result().cancel(false);
    }
  }

  private boolean isWanted(PartitionView view) {
    return view.role() == Role.LEADER
        && view.leaderEpoch() == leaderEpoch
        && view.config().value(TopicSettings.DELAYED_DELIVERY)
        && source.goesTo(target.id());
  }

  private CompletionStage<Long> work(Step step) {
    PartitionView view = target.view();
    LogView targetLog = view.log();
    if (targetLog == null || !isWanted(view)) {
      memory.release();
      return CompletableFuture.completedFuture(ENDED);
    }
    DeliverySchedule known = schedule;
    if (known == null) {
      if (search != null) {
        return search(targetLog, search, step);
      }
      if (unsettledEnd == UNKNOWN) {
        unsettledEnd = targetLog.logEndOffset();
      }
      return targetLog.highWatermark() >= unsettledEnd
          ? load(targetLog, step)
          : CompletableFuture.completedFuture(POLL_MS);
    }
    if (known.mustReadAgain()) {
      return source
          .records()
          .firstOffset()
          .thenApply(start -> {
            known.readAgain(start);
            return 0L;
          });
    }
    if (known.mayRead() && readsInRow < READS_IN_A_ROW && rowNanos < ROW_NANOS) {
      return source
          .records()
          .fetch(known.next(), READ_BYTES, step::mayHold)
          .thenCompose(read -> onRead(known, read, step));
    }
    return deliver(known, 0L, step);
  }

  private CompletionStage<Long> onRead(
      DeliverySchedule known, CommittedRecords.Fetched read, Step step) {
    long nowMs = clock.nowMs();
    long ttlMs = source.recordTtlMs();
    long next = read.next();
    for (LogRecord record : read.records()) {
      if (!known.mayRead()) {
        next = record.offset();
        break;
      }
      if (ttlMs < 0 || !ExpiredRecords.isExpired(record, ttlMs, nowMs)) {
        known.add(
            new WaitingRecord(DeliveryHeaders.dueMs(record), record.offset(), sizeOf(record)));
      }
    }
    long before = known.next();
    known.readTo(next);
    memory.charge(known);
    if (known.next() > before) {
      readsInRow++;
      rowNanos += clock.nanoTime() - step.begunNanos;
      return CompletableFuture.completedFuture(0L);
    }
    return deliver(known, POLL_MS, step);
  }

  private CompletionStage<Long> load(LogView targetLog, Step step) {
    return source
        .savedState()
        .thenCombine(source.records().firstOffset(), (text, start) -> begin(targetLog, text, start))
        .thenCompose(begun -> search(targetLog, begun, step));
  }

  private Search begin(LogView targetLog, String text, long start) {
    int split = text.indexOf(',');
    DeliveredRecords state =
        split < 0 ? DeliveredRecords.NONE : DeliveredRecords.read(text.substring(split + 1));
    if (state == null) {
      throw new IllegalStateException("invalid saved state for " + source.source() + ": " + text);
    }
    // Only this object delivers from now on, so later batches have no newer state.
    long end = targetLog.highWatermark();
    return new Search(
        state, split < 0 ? end : Long.parseLong(text.substring(0, split)), end, start);
  }

  /** Goes on with the search for the newest state in the target's log. */
  private CompletionStage<Long> search(LogView targetLog, Search begun, Step step) {
    if (begun.next() >= begun.end()) {
      return resume(targetLog, begun);
    }
    AtomicReference<DeliveredRecords> newest = new AtomicReference<>(begun.newest());
    return new BatchReplay(
            targetLog,
            blocking,
            batch ->
                newest.updateAndGet(
                    before -> DeliveryHeaders.stateAfter(batch, source.source(), before)))
        .from(begun.next(), begun.end(), step::hasTime)
        .thenApply(next -> {
          search =
              new Search(Objects.requireNonNull(newest.get()), next, begun.end(), begun.start());
          return 0L;
        });
  }

  private CompletionStage<Long> resume(LogView targetLog, Search ended) {
    search = null;
    return save(ended.newest(), targetLog.highWatermark())
        .thenApply(saved -> {
          // Not before: without a saved state all would come again.
          schedule = new DeliverySchedule(ended.newest(), ended.start(), WAITING_MAX, LATE_MAX);
          return 0L;
        });
  }

  /** Delivers the records that are due. */
  private CompletionStage<Long> deliver(DeliverySchedule known, long idleMs, Step step) {
    long nowMs = clock.nowMs();
    List<WaitingRecord> due = known.due(nowMs, Math.min(recordsMax, foundMax), READ_BYTES);
    if (due.isEmpty()) {
      endRow();
      return maintain(known)
          .thenApply(done -> Math.min(idleMs, Math.max(0, known.nextDueMs() - nowMs)));
    }
    if (!step.mayHold(due.stream().mapToLong(WaitingRecord::bytes).sum())) {
      return CompletableFuture.completedFuture(0L);
    }
    TreeSet<Long> offsets = new TreeSet<>();
    due.forEach(waiting -> offsets.add(waiting.offset()));
    return source
        .records()
        .find(offsets, step::mayHold, () -> step.mayFindMoreOf(due.size()))
        .thenCompose(records -> {
          endRow();
          foundMax = Math.min(RECORDS_MAX, foundMax + 1 + foundMax / GROWTH_PART);
          return append(known, due, records);
        });
  }

  private void endRow() {
    readsInRow = 0;
    rowNanos = 0;
  }

  /** In the heap, and at least as written. A header name that was not UTF-8 grows threefold. */
  private static int sizeOf(LogRecord record) {
    long bytes = record.bytesInMemory();
    for (RecordHeader header : record.headers()) {
      bytes += Utils.utf8Length(header.key()) - header.key().length();
    }
    return Math.toIntExact(bytes);
  }

  private CompletionStage<Long> append(
      DeliverySchedule known, List<WaitingRecord> due, Map<Long, LogRecord> records) {
    long nowMs = clock.nowMs();
    long ttlMs = source.recordTtlMs();
    BatchRules rules = target.view().config().batchRules();
    List<WaitingRecord> taken = new ArrayList<>();
    List<LogRecord> toAppend = new ArrayList<>();
    long bytes = RecordBatch.HEADER_BYTES + ROOM_FOR_STATE_BYTES;
    for (WaitingRecord waiting : due) {
      LogRecord record = records.get(waiting.offset());
      if (record != null && !ExpiredRecords.isExpired(record, ttlMs, nowMs)) {
        bytes += sizeOf(record);
        if (bytes > rules.maxMessageBytes() && !toAppend.isEmpty()) {
          break;
        }
        toAppend.add(record);
      }
      taken.add(waiting);
    }
    DeliveredRecords after = known.stateAfter(taken);
    ValidatedBatches batch = null;
    try {
      batch = toAppend.isEmpty() ? null : batch(toAppend, after, rules, nowMs);
    } catch (BatchRejected e) {
      if (taken.size() > 1) {
        recordsMax = 1; // finds the one that is wrong
        return CompletableFuture.completedFuture(0L);
      }
      log.error(
          "Delayed record {} of {} cannot be delivered to {} and is skipped: {}",
          taken.get(0).offset(),
          source.source(),
          target.id(),
          e.getMessage());
    }
    recordsMax = RECORDS_MAX;
    if (batch == null) {
      return save(after, target.view().readableLog(leaderEpoch).highWatermark())
          .thenApply(saved -> {
            known.delivered(taken);
            return 0L;
          });
    }
    CompletableFuture<AppendResult> appended = new CompletableFuture<>();
    target.append(
        AppendRequest.ofDelivery(batch, APPEND_TIMEOUT_MS, leaderEpoch, MemoryBudget.DELIVERIES),
        appended::complete);
    int count = toAppend.size();
    return appended.thenCompose(result -> onAppended(known, taken, after, count, result));
  }

  private ValidatedBatches batch(
      List<LogRecord> records, DeliveredRecords after, BatchRules limits, long nowMs) {
    // A record that was accepted may have been compressed, and lacks the state.
    long bytesMax =
        Math.min(
            limits.maxMessageBytes(), OperationLimit.STORED_BATCH.bytes() - ROOM_FOR_STATE_BYTES);
    boolean isLarge = RecordBatch.HEADER_BYTES + sizeOf(records.get(0)) > bytesMax;
    BatchRules rules = DeliveryRules.atDelivery(target.view().config());
    try (BatchBuilder builder = new BatchBuilder(isLarge ? Compression.GZIP : Compression.NONE)) {
      for (int i = 0; i < records.size(); i++) {
        LogRecord record = records.get(i);
        boolean last = i == records.size() - 1;
        builder.append(
            nowMs,
            record.key(),
            record.value(),
            DeliveryHeaders.delivered(record, last ? after : null, source.source()));
      }
      builder.producer(
          RecordBatch.NO_PRODUCER_ID, RecordBatch.DELIVERY_EPOCH, RecordBatch.NO_SEQUENCE);
      ByteBuffer built = builder.build();
      try {
        return BatchValidator.validate(
            built,
            rules,
            nowMs,
            Origin.COORDINATOR,
            new DecompressedBytes(),
            CompressionTime.inBackground(clock),
            PeakMemory.uncharged(),
            null);
      } catch (BatchRejected e) {
        // No record is skipped because it fits only at the topic's level, which is slow.
        return BatchValidator.validate(built, rules, nowMs, Origin.COORDINATOR);
      }
    }
  }

  private CompletionStage<Long> onAppended(
      DeliverySchedule known,
      List<WaitingRecord> taken,
      DeliveredRecords after,
      int count,
      AppendResult result) {
    if (!result.isStored()) {
      if (result.error() != ErrorCode.NOT_ENOUGH_REPLICAS) {
        // The records may be in the log, also if the lease has expired: the log decides.
        loadAgain();
      }
      throw new WireException(result.error(), "Failed to deliver delayed records");
    }
    known.delivered(taken);
    failing = false;
    return save(after, result.baseOffset() + count)
        .handle((saved, failure) -> {
          if (failure != null) {
            log.debug("Failed to save the state of {}", source.source(), failure);
          }
          return 0L;
        });
  }

  /** Saves a copy of the state; the target's log below the offset has no newer one. */
  private CompletionStage<Void> save(DeliveredRecords state, long targetOffset) {
    savedNanos = clock.nanoTime();
    String text = targetOffset + "," + state.write();
    return source.save(state.end(), "0".repeat(SAVED_CHARACTERS - text.length()) + text);
  }

  /** Deletes delivered records, and renews the copy of the state. */
  private CompletionStage<Void> maintain(DeliverySchedule known) {
    long now = clock.nanoTime();
    if (now - savedNanos > SAVE_NANOS) {
      return save(known.state(), target.view().readableLog(leaderEpoch).highWatermark());
    }
    if (now - trimmedNanos > TRIM_NANOS) {
      trimmedNanos = now;
      long needed = known.firstNeeded();
      if (needed > trimmedTo) {
        trimmedTo = needed;
        return source.records().deleteBefore(needed).thenAccept(response -> {});
      }
    }
    return CompletableFuture.completedFuture(null);
  }

  private void loadAgain() {
    schedule = null;
    search = null;
    unsettledEnd = UNKNOWN;
  }

  /** Notes a failed step, and returns after how many ms the next one tries again. */
  long failed(Throwable failure) {
    Throwable cause = CompletionCause.of(failure);
    if (cause instanceof WireException refused
        && (refused.error() == ErrorCode.OFFSET_OUT_OF_RANGE
            || refused.error() == ErrorCode.OFFSET_NOT_AVAILABLE)) {
      loadAgain(); // the log begins later or ends earlier than before
    } else if (!failing) {
      log.warn("Delayed delivery to {} failed; retrying", target.id(), cause);
      failing = true;
    }
    if (!(cause instanceof TimeoutException)) {
      return RETRY_MS;
    }
    long retryMs = timeoutRetryMs;
    timeoutRetryMs = Math.min(TIMEOUT_RETRY_MS_MAX, 2 * retryMs);
    return retryMs;
  }
}
