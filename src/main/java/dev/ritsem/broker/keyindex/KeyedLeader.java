package dev.ritsem.broker.keyindex;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.base.limit.Shrinking;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.replication.extension.PendingAppend;
import dev.ritsem.broker.replication.role.AppendRequest;
import dev.ritsem.broker.replication.role.AppendResult;
import dev.ritsem.broker.replication.role.LeaderClaim;
import dev.ritsem.broker.replication.role.LeaderRole;
import dev.ritsem.wire.calls.KeyRead;
import dev.ritsem.wire.calls.KeySequences;
import dev.ritsem.wire.record.BatchRejected;
import dev.ritsem.wire.record.RecordBatch;
import dev.ritsem.wire.record.ValidatedBatches;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Conditional appends and lookups by key, in front of a {@link LeaderRole} and for as long as that
 * exists. Runs on the thread of the log's owner and never blocks: appends wait, in order, while a
 * large batch is read or the index is asked for keys that are not cached.
 *
 * <p>The index only knows committed records. So nothing is answered until the records of earlier
 * leaders are committed, and a key stays cached until its own records are.
 */
final class KeyedLeader {
  /** Cached keys, in addition to those of pending records. Fewer if the node lacks memory. */
  static final int CACHED_KEYS_MAX = 16_384;

  /** Bounds both the records that wait here and the uncommitted ones. */
  static final int PENDING_RECORDS_MAX = 4 * KeySequences.BATCH_RECORDS_MAX;

  /** Appends may be many or roll a segment, and the owner's thread serves others too. */
  static final long SLICE_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  private static final String EXPIRED =
      "The sequence numbers could not be checked within the request's timeout";

  private final Log log;
  private final LeaderRole leader;
  private final KeyIndexTasks tasks;
  private final ConditionsReader reader;
  private final Clock clock;
  private final long batchBytesMax;
  private final KeyIndexMemory.Reservation cacheMemory;

  /** Covers a record from its arrival until it is committed or refused. */
  private final KeyIndexMemory.Reservation appendMemory;

  /** Least recently used first. All records of any other key are committed. */
  private Map<KeyHash, Last> cached = newCache(Map.of());

  /** The largest size of this map, whose table never shrinks. */
  private int cachedPeak;

  private final Deque<Queued> queue = Shrinking.deque();

  /**
   * The appends behind the queue, whose conditions have not been read yet. Only the first can be
   * with the reader.
   */
  private final Deque<Arrival> unread = Shrinking.deque();

  /** Includes the unread ones. */
  private int queuedRecords;

  /**
   * While there is one, nothing is appended or evicted, so its result stays true. It may take many
   * turns of the index, and is not null between them.
   */
  private @Nullable Lookup lookup;

  /** The high watermark that the first queued append needs. */
  private long awaitedOffset;

  /**
   * The last sequence number of a key.
   *
   * @param endOffset the high watermark at which it is committed
   */
  private record Last(long sequence, long endOffset) {}

  private record Arrival(PendingAppend append, long sinceNanos) {}

  private record Queued(PendingAppend append, ConditionalBatch conditions, long sinceNanos) {}

  /** The keys that are still to be looked up, and this turn's result for the first of them. */
  private record Lookup(List<KeyHash> keys, CompletableFuture<long[]> sequences) {}

  KeyedLeader(
      Log log,
      LeaderRole leader,
      KeyIndexTasks tasks,
      ConditionsReader reader,
      KeyIndexMemory memory,
      Clock clock) {
    this.log = log;
    this.leader = leader;
    this.tasks = tasks;
    this.reader = reader;
    this.clock = clock;
    this.batchBytesMax = memory.batchBytesMax();
    this.cacheMemory = memory.forCache(log.id().topicId());
    this.appendMemory = memory.forAppends(log.id().topicId());
  }

  private static Map<KeyHash, Last> newCache(Map<KeyHash, Last> entries) {
    Map<KeyHash, Last> cache = new LinkedHashMap<>(16, 0.75f, true);
    cache.putAll(entries);
    return cache;
  }

  /** Fails with a {@link WireException} whose error is retriable. */
  CompletionStage<KeyLookup> find(KeyRead read, String account) {
    try {
      LeaderClaim claim = leader.claim();
      if (log.highWatermark() < leader.epochStart()) {
        throw new WireException(
            ErrorCode.OFFSET_NOT_AVAILABLE,
            "The new leader does not know yet which records are committed");
      }
      return tasks.submitRead(account, index -> new KeyLookup(index.locate(read), claim));
    } catch (WireException refusal) {
      return CompletableFuture.failedStage(refusal);
    }
  }

  /** Queues or refuses an append without reading its records; {@link #proceed} follows. */
  void add(PendingAppend append) {
    try {
      if (append.request().acks() != AppendRequest.ACKS_ALL) {
        throw new BatchRejected(
            ErrorCode.INVALID_REQUIRED_ACKS,
            "A topic with %s=true requires acks=all".formatted(KeySequences.TOPIC_CONFIG));
      }
      leader.checkCanCommit();
      ConditionalBatch.checkRecordCount(append.request().batches());
      int records = append.request().batches().recordCount();
      if (queuedRecords >= PENDING_RECORDS_MAX
          || !appendMemory.growTo(pendingRecords() + records)) {
        throw new WireException(
            ErrorCode.NOT_ENOUGH_REPLICAS, "Too many conditional appends are pending");
      }
      unread.add(new Arrival(append, clock.nanoTime()));
      queuedRecords += records;
    } catch (BatchRejected rejection) {
      LeaderRole.answer(append.listener(), AppendResult.rejected(rejection, null));
    } catch (WireException refusal) {
      refuse(append, refusal.error(), refusal.getMessage());
    }
  }

  private void readFirst() {
    Arrival first = unread.element();
    ValidatedBatches batches = first.append().request().batches();
    boolean isErasable = log.config().erases();
    try {
      ConditionalBatch conditions =
          reader.read(batches, () -> ConditionalBatch.of(batches, batchBytesMax, isErasable));
      if (conditions == null) {
        return;
      }
      if (conditions.erases() && !isErasable) {
        throw new BatchRejected(
            ErrorCode.INVALID_RECORD,
            "Records can be erased only in a topic that was created with "
                + KeySequences.ERASURE_CONFIG);
      }
      queue.add(new Queued(unread.remove().append(), conditions, first.sinceNanos()));
    } catch (BatchRejected rejection) {
      LeaderRole.answer(removeUnread().listener(), AppendResult.rejected(rejection, null));
    } catch (WireException refusal) {
      refuse(removeUnread(), refusal.error(), refusal.getMessage());
    }
  }

  boolean hasQueuedAppends() {
    return !queue.isEmpty() || !unread.isEmpty();
  }

  /** Whether {@link #proceed} would read or decide an append, or free memory. */
  boolean canProceed() {
    return hasWork() || (lookup == null && appendMemory.surplusOver(pendingRecords()) > 0);
  }

  /** Whether an append can be read or decided. */
  boolean hasWork() {
    return canRead() || canDecide();
  }

  private boolean canRead() {
    return !unread.isEmpty() && !reader.isBusy();
  }

  /** Whether the first queued append waits for nothing. */
  private boolean canDecide() {
    return lookup == null
        && !queue.isEmpty()
        && log.highWatermark() >= Math.max(awaitedOffset, leader.epochStart())
        && uncommittedRecords() < PENDING_RECORDS_MAX;
  }

  /** Reads and decides appends for a slice of time. Must be called again if it {@link #hasWork}. */
  void proceed() {
    if (lookup != null && lookup.sequences().isDone()) {
      finish(lookup);
    }
    long begunNanos = clock.nanoTime();
    while (canRead()) {
      readFirst();
      if (clock.nanoTime() - begunNanos >= SLICE_NANOS) {
        break;
      }
    }
    while (canDecide()) {
      if (cached.keySet().containsAll(queue.element().conditions().advances().keySet())) {
        decideFirst();
      } else {
        lookUp();
      }
      if (canDecide() && clock.nanoTime() - begunNanos >= SLICE_NANOS) {
        // An eviction could remove the keys that were looked up for the remaining appends.
        return;
      }
    }
    if (lookup == null) {
      evict();
    }
  }

  private void lookUp() {
    evict();
    List<KeyHash> keys =
        queue.stream()
            .flatMap(queued -> queued.conditions().advances().keySet().stream())
            .filter(key -> !cached.containsKey(key))
            .distinct()
            .limit(KeySequences.BATCH_RECORDS_MAX)
            .toList();
    lookUp(keys);
  }

  private void lookUp(List<KeyHash> keys) {
    lookup = new Lookup(keys, tasks.submit(index -> index.lastSequencesOfFirst(keys)));
  }

  private void finish(Lookup done) {
    lookup = null;
    try {
      long[] sequences = done.sequences().join();
      for (int i = 0; i < sequences.length; i++) {
        cached.put(done.keys().get(i), new Last(sequences[i], 0));
      }
      if (sequences.length < done.keys().size() && !queue.isEmpty()) {
        lookUp(done.keys().subList(sequences.length, done.keys().size()));
      }
    } catch (CompletionException failure) {
      // Every producer retries after this error.
      refuseAll(ErrorCode.KAFKA_STORAGE_ERROR, CompletionCause.of(failure).getMessage());
    }
  }

  private void decideFirst() {
    Queued first = queue.element();
    Map<KeyHash, Long> conflicts = new HashMap<>();
    long conflictsEnd = 0;
    for (var advance : first.conditions().advances().entrySet()) {
      Last last = Objects.requireNonNull(cached.get(advance.getKey()));
      if (last.sequence() != advance.getValue().expected()) {
        conflicts.put(advance.getKey(), last.sequence());
        conflictsEnd = Math.max(conflictsEnd, last.endOffset());
      }
    }
    RecordBatch batch = first.append().request().firstBatch();
    if (conflicts.isEmpty() || log.producers().isDuplicate(batch)) {
      store(removeFirst());
    } else if (batch.hasProducerId() && leader.errorForGapBefore(batch).retriable()) {
      // The conditions may be met once the producer has resent its earlier batch.
      refuse(
          removeFirst().append(), leader.errorForGapBefore(batch), "An earlier batch is missing");
    } else if (conflictsEnd > log.highWatermark()) {
      // The other record may still be lost, and then there was no conflict.
      awaitedOffset = conflictsEnd;
    } else {
      reject(removeFirst().append(), first.conditions().conflictsWith(conflicts));
    }
  }

  private void store(Queued queued) {
    long endBefore = log.view().logEndOffset();
    queued.append().applyTo(leader, log);
    long end = log.view().logEndOffset();
    if (end > endBefore) {
      queued
          .conditions()
          .advances()
          .forEach((key, advance) -> cached.put(key, new Last(advance.last(), end)));
    }
  }

  private void reject(PendingAppend append, BatchRejected conflict) {
    try {
      LeaderRole.answer(append.listener(), AppendResult.rejected(conflict, leader.claim()));
    } catch (WireException refusal) {
      refuse(append, refusal.error(), refusal.getMessage());
    }
  }

  private void evict() {
    cachedPeak = Math.max(cachedPeak, cached.size());
    cacheMemory.growTo(Math.min(cached.size(), CACHED_KEYS_MAX));
    long keysMax = cacheMemory.capacity() + pendingRecords();
    for (Iterator<Last> all = cached.values().iterator();
        cached.size() > keysMax && all.hasNext(); ) {
      if (all.next().endOffset() <= log.highWatermark()) {
        all.remove();
      }
    }
    if (cached.size() < cachedPeak / 4) {
      cached = newCache(cached);
      cachedPeak = cached.size();
    }
    appendMemory.shrinkTo(pendingRecords());
  }

  private long pendingRecords() {
    return queuedRecords + uncommittedRecords();
  }

  private long uncommittedRecords() {
    return log.view().logEndOffset() - log.highWatermark();
  }

  /** Refuses the appends whose time is up, or all if the leader cannot commit any more. */
  void expire() {
    try {
      leader.checkCanCommit();
    } catch (WireException refusal) {
      refuseAll(refusal.error(), refusal.getMessage());
    }
    for (int left = queue.size(); left > 0; left--) {
      Queued queued = removeFirst();
      AppendRequest request = queued.append().request();
      if (isExpired(request, queued.sinceNanos())) {
        refuse(queued.append(), ErrorCode.REQUEST_TIMED_OUT, EXPIRED);
      } else {
        queue.add(queued);
        queuedRecords += request.batches().recordCount();
      }
    }
    expireUnread();
  }

  private void expireUnread() {
    for (int i = 0, count = unread.size(); i < count; i++) {
      Arrival arrival = unread.element();
      if (!isExpired(arrival.append().request(), arrival.sinceNanos())) {
        unread.add(unread.remove());
      } else if (i == 0) {
        abandonFirst(ErrorCode.REQUEST_TIMED_OUT, EXPIRED);
      } else {
        refuse(removeUnread(), ErrorCode.REQUEST_TIMED_OUT, EXPIRED);
      }
    }
  }

  private boolean isExpired(AppendRequest request, long sinceNanos) {
    return TimeUnit.NANOSECONDS.toMillis(clock.nanoTime() - sinceNanos) >= request.timeoutMs();
  }

  /** Refuses the queued appends and returns all memory to the node. */
  void close(ErrorCode error, String message) {
    refuseAll(error, message);
    cacheMemory.shrinkTo(0);
    appendMemory.shrinkTo(0);
  }

  private void refuseAll(ErrorCode error, @Nullable String message) {
    while (!queue.isEmpty()) {
      refuse(removeFirst().append(), error, message);
    }
    while (!unread.isEmpty()) {
      abandonFirst(error, message);
    }
  }

  /** The answer frees the batch's buffer, so it waits for a thread that still reads from it. */
  private void abandonFirst(ErrorCode error, @Nullable String message) {
    CompletableFuture<?> readEnd = reader.abandon();
    PendingAppend first = removeUnread();
    leader.refuse(
        first.request().firstBatch(),
        result ->
            Callbacks.onComplete(readEnd, (value, failure) -> first.listener().accept(result)),
        error,
        message);
  }

  private PendingAppend removeUnread() {
    PendingAppend first = unread.remove().append();
    queuedRecords -= first.request().batches().recordCount();
    return first;
  }

  private Queued removeFirst() {
    Queued first = queue.remove();
    queuedRecords -= first.append().request().batches().recordCount();
    awaitedOffset = 0;
    return first;
  }

  private void refuse(PendingAppend append, ErrorCode error, @Nullable String message) {
    leader.refuse(append.request().firstBatch(), append.listener(), error, message);
  }
}
