package dev.ritsem.broker.server.share;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.base.concurrent.FairExecutor;
import dev.ritsem.base.concurrent.Waiter;
import dev.ritsem.base.limit.HeapSize;
import dev.ritsem.base.limit.PeakMemory;
import dev.ritsem.base.limit.SharedBudget;
import dev.ritsem.base.limit.Shrinking;
import dev.ritsem.base.time.Backoff;
import dev.ritsem.broker.coordinator.share.SharePartitionKey;
import dev.ritsem.broker.coordinator.share.ShareState;
import dev.ritsem.broker.log.index.AbortedTransaction;
import dev.ritsem.broker.log.read.LogRead;
import dev.ritsem.broker.log.read.LogView;
import dev.ritsem.broker.metrics.RateMeter;
import dev.ritsem.broker.replication.Partition;
import dev.ritsem.broker.replication.PartitionRead;
import dev.ritsem.broker.replication.PartitionView;
import dev.ritsem.broker.replication.Role;
import dev.ritsem.broker.server.delivery.ExpiredRecords;
import dev.ritsem.broker.server.share.SharePartitionCore.Acknowledged;
import dev.ritsem.wire.record.DecompressedBytes;
import dev.ritsem.wire.record.RecordsSlice;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A share partition at the leader of the partition, in one leader epoch: loads the stored state,
 * reads the log, stores changes, and wakes waiting requests. A {@link SharePartitionCore} decides.
 *
 * <p>Thread-safe by a lock, because requests of many connections acquire records: passing each
 * request to an actor would cost more than these short sections, which never wait for a disk or
 * another broker.
 *
 * <p>Its memory is a transient holding of the user who has loaded it. Losing that is like a change
 * of the leader: the records that members hold are delivered again.
 */
public final class SharePartition {
  private static final Logger logger = LoggerFactory.getLogger(SharePartition.class);

  /** Reads in one turn of a request that may find only records that are not for consumers. */
  private static final int READS_MAX = 100;

  /** After this time, further reads wait for the next turn. */
  private static final long READING_NANOS_MAX = Duration.ofMillis(100).toNanos();

  /** Never the number of {@link #changes}, so that a request that waits goes on at once. */
  private static final long UNFINISHED = -1;

  /** Bounds the batches and aborted transactions that one read brings into the heap. */
  private static final int READ_BYTES_MAX = 16 << 20;

  /** Dead letters of one request. */
  private static final int DEAD_LETTERS_MAX = 500;

  private static final Backoff BACKOFF = Backoff.of(Duration.ofMillis(50), Duration.ofSeconds(1));

  private static final long MEMORY_PAUSE_MS = 100;

  /** Failed writes after which members receive an error; the write is repeated all the same. */
  private static final int FAILURES_BEFORE_ERROR = 5;

  /** An empty share partition. Its claim grows in steps of this size, which spares the budget. */
  private static final int STEP_BYTES = 2048;

  private final SharePartitionKey key;
  private final Partition partition;
  private final String account;

  /** The group ID may be the copy of a session that has ended. */
  private final long groupIdBytes;

  private final int leaderEpoch;
  private final long createdNanos;
  private final SharePartitions.Parts parts;
  private final ShareStateTurns turns;

  /** Forgets this object, because its state is not valid or not needed any more. */
  private final Consumer<SharePartition> forget;

  private final SharedBudget<String>.Claim memory;
  private final DeadLetterSender deadLetters;
  private final ExpiredRecords expired;
  private final Set<Listener> listeners = Shrinking.linkedSet();
  private final WaitingResponses responses = new WaitingResponses();
  private final LongAdder lockTimeouts = new LongAdder();
  private final RateMeter timeoutRate = new RateMeter(lockTimeouts::sum);

  /** Null while the state is loaded, and after a failure. */
  private @Nullable SharePartitionCore core;

  private boolean wasLoaded;

  /** Ends the wait for a turn: of the last step of the loading, or of a repeated write. */
  private Waiter queued = () -> {};

  /** Whether the start offset is stored, so that records may be delivered. */
  private boolean isReady;

  private @Nullable ErrorCode failure;
  private int stateEpoch;
  private int failedWrites;

  /** When the timer runs that releases records with an expired lock. */
  private long timerMs = SharePartitionCore.NEVER;

  private Waiter timer = () -> {};

  /** Whether no member has a session here, so that this object is forgotten when it is idle. */
  private boolean isUnused;

  /** Whether a timer will wake the requests that found no memory. */
  private boolean waitsForMemory;

  /** Rises when records may have become available. */
  private long changes;

  /** Runs once, when records may have become available. */
  private record Listener(Runnable listener) {}

  SharePartition(
      SharePartitionKey key,
      Partition partition,
      String account,
      SharePartitions.Parts parts,
      ShareStateTurns turns,
      Consumer<SharePartition> forget) {
    this.key = key;
    this.partition = partition;
    this.account = account;
    this.groupIdBytes = HeapSize.of(key.groupId());
    this.leaderEpoch = partition.view().leaderEpoch();
    this.parts = parts;
    this.turns = turns;
    this.forget = forget;
    this.memory =
        parts
            .memory()
            .claim(
                account,
                claimFor(0),
                () -> parts.timer().runIn(1, () -> fail(ErrorCode.NOT_LEADER_OR_FOLLOWER)));
    this.createdNanos = parts.clock().nanoTime();
    this.expired = new ExpiredRecords(parts.memory(), parts.clock());
    this.deadLetters =
        new DeadLetterSender(
            key, partition, account, parts, this::nextDeadLetters, this::deadLettersWritten);
  }

  /**
   * The result of {@link #acquire}.
   *
   * @param ranges in order; empty if there was nothing to acquire
   * @param records whole batches with these ranges; the receiver releases them
   * @param readableEnd of the log at that time; -1 if new records are no reason to try again
   * @param changes for {@link #await}
   */
  public record Acquired(
      List<AcquiredRange> ranges, RecordsSlice records, long readableEnd, long changes) {}

  public Partition partition() {
    return partition;
  }

  public boolean readsCommitted() {
    return parts.values().readsCommitted(key.groupId());
  }

  /** Where the next fetch reads; 0 while the state is loaded. */
  public synchronized long nextFetchOffset() {
    return core == null ? 0 : core.nextFetchOffset();
  }

  /** The state for metrics; null while it is loaded, and if another broker leads. */
  synchronized ShareMetrics.@Nullable Row sample() {
    LogView log = partition.view().log();
    return core == null || log == null || !leads()
        ? null
        : new ShareMetrics.Row(
            key.groupId(),
            partition.id().topicPartition(),
            core.inFlight().size(),
            core.inFlightCount(),
            core.lag(log.highWatermark()),
            timeoutRate);
  }

  int leaderEpoch() {
    return leaderEpoch;
  }

  /** Claims the memory for the records in flight; returns whether there is enough. */
  private boolean claimMemory(SharePartitionCore of, List<AcknowledgedRange> next) {
    if (!memory.isLost()) {
      memory.resize(claimFor(of.heapBytesAfter(next)));
    }
    return !memory.isLost();
  }

  private long claimFor(long inFlightBytes) {
    return ((groupIdBytes + inFlightBytes) / STEP_BYTES + 1) * STEP_BYTES;
  }

  /** No request finds this object any more. */
  void releaseMemory() {
    memory.release();
  }

  // Loading.

  void load() {
    load(/* failures= */ 0);
  }

  private void load(int failures) {
    if (hasFailedToLoad()) {
      return;
    }
    if (!leads() || memory.isLost()) {
      fail(ErrorCode.NOT_LEADER_OR_FOLLOWER);
      return;
    }
    LogView log = partition.view().log();
    CompletableFuture<Void> opening = log == null ? null : log.opening(log.logStartOffset());
    if (opening != null) {
      Callbacks.logFailure(opening.thenRunAsync(() -> load(failures), this::loadInTurn));
      return;
    }
    callInTurn(
        failures == 0 ? 0 : BACKOFF.pauseMs(failures),
        turns.ofLoad(account, endTurn -> read(failures, endTurn)));
  }

  private void read(int failures, Runnable endTurn) {
    CompletionStage<ShareState> state = parts.persister().read(key, leaderEpoch, account);
    Callbacks.onComplete(
        state.thenComposeAsync(this::withStart, this::loadInTurn),
        (loaded, fault) -> {
          if (loaded != null) {
            loaded(loaded);
          } else {
            ErrorCode error = SharePersister.errorOf(fault);
            if (SharePersister.isTemporary(error)) {
              load(failures + 1);
            } else {
              fail(error);
            }
          }
        });
    Callbacks.onSuccess(state, endTurn);
  }

  /** Queues a call to the coordinator. It is dropped at the end, when nothing is charged. */
  private void callInTurn(long pauseMs, ShareStateTurns.Turn turn) {
    if (cancelAtEnd(turn)) {
      turn.queueAfter(pauseMs);
    }
  }

  /** Queues the next step of the loading. It is dropped at the end, when nothing is charged. */
  private void loadInTurn(Runnable step) {
    FairExecutor.Place place = parts.blockingIo().place(account);
    if (cancelAtEnd(place::leave)) {
      place.execute(step);
    }
  }

  /** Returns false if this object has ended already. */
  private synchronized boolean cancelAtEnd(Waiter next) {
    if (failure == null) {
      queued = next;
    }
    return failure == null;
  }

  /** Another object has replaced this one, or no session is left that waits for it. */
  void stopLoading() {
    synchronized (this) {
      if (wasLoaded || failure != null) {
        return;
      }
    }
    fail(ErrorCode.NOT_LEADER_OR_FOLLOWER);
  }

  /** Whether this broker still leads in the epoch of this object. */
  private boolean leads() {
    PartitionView view = partition.view();
    return view.role() == Role.LEADER && view.leaderEpoch() == leaderEpoch;
  }

  private record Loaded(ShareState state, long startOffset, long logEnd) {}

  private CompletionStage<Loaded> withStart(ShareState state) {
    if (state.startOffset() != ShareState.NO_OFFSET) {
      return CompletableFuture.completedFuture(withLogEnd(state, state.startOffset()));
    }
    return StartOffset.of(
            parts.values().offsetReset(key.groupId()),
            () -> partition.view().leaderLog(PartitionRead.NO_EPOCH),
            parts.clock().nowMs(),
            this::loadInTurn)
        .thenApply(start -> withLogEnd(state, start));
  }

  private Loaded withLogEnd(ShareState state, long startOffset) {
    return new Loaded(
        state, startOffset, partition.view().leaderLog(PartitionRead.NO_EPOCH).logEndOffset());
  }

  private void loaded(Loaded loaded) {
    synchronized (this) {
      if (failure != null) {
        return;
      }
      wasLoaded = true;
      stateEpoch = loaded.state().stateEpoch();
      core =
          new SharePartitionCore(
              loaded.state(),
              loaded.startOffset(),
              loaded.logEnd(),
              parts.values().limits(key.groupId()));
      // Otherwise a leader that follows soon could decide on another start and skip records.
      isReady = !core.hasWrite();
    }
    parts.metrics().loaded(parts.clock().nanoTime() - createdNanos);
    changed();
    write();
    deadLetters.send();
  }

  // Fetching.

  /** Whether its state could not be loaded; {@link #acquire} throws the error. */
  public synchronized boolean hasFailedToLoad() {
    return !wasLoaded && failure != null;
  }

  /**
   * Acquires records for a member.
   *
   * @param maxBytes of records, except for the first batch
   * @param minBytes how many bytes must be readable; otherwise nothing is acquired
   * @throws WireException if this replica does not lead, or the state could not be loaded
   */
  public Acquired acquire(AcquireRequest request, int maxBytes, int minBytes) {
    Acquired acquired;
    synchronized (this) {
      PartitionView view = partition.view();
      LogView log = view.leaderLog(PartitionRead.NO_EPOCH);
      // Not a failure of this object: responses may wait for a write that is in flight.
      ErrorCode error =
          view.leaderEpoch() == leaderEpoch ? failure : ErrorCode.NOT_LEADER_OR_FOLLOWER;
      if (error != null) {
        throw new WireException(error, "The share partition is not available.");
      }
      isUnused = false;
      SharePartitionCore current = core;
      acquired =
          current == null || !isReady || memory.isLost()
              ? nothing(-1)
              : acquire(current, log, request, maxBytes, minBytes);
      if (!acquired.ranges().isEmpty()) {
        setTimer(nowMs() + parts.values().lockDurationMs(key.groupId()));
      }
    }
    write();
    return acquired;
  }

  private Acquired nothing(long readableEnd) {
    return new Acquired(List.of(), RecordsSlice.EMPTY, readableEnd, changes);
  }

  private static Acquired unfinished() {
    return new Acquired(List.of(), RecordsSlice.EMPTY, -1, UNFINISHED);
  }

  /** The budget does not tell when memory is free again, so waiting requests try after a pause. */
  private Acquired nothingForLackOfMemory() {
    if (!waitsForMemory) {
      waitsForMemory = true;
      parts.timer().runIn(MEMORY_PAUSE_MS, this::onMemoryPauseEnded);
    }
    return nothing(-1);
  }

  private void onMemoryPauseEnded() {
    synchronized (this) {
      waitsForMemory = false;
    }
    changed();
  }

  private Acquired acquire(
      SharePartitionCore from, LogView log, AcquireRequest request, int maxBytes, int minBytes) {
    from.limits(parts.values().limits(key.groupId()));
    from.logStartsAt(log.logStartOffset());
    boolean committed = readsCommitted();
    long end = committed ? log.lastStableOffset() : log.highWatermark();
    DecompressedBytes decompressed = new DecompressedBytes();
    long first = from.nextFetchOffset();
    long startNanos = parts.clock().nanoTime();
    for (int reads = 0; from.mayAcquire(); reads++) {
      long next = from.nextFetchOffset();
      if (next >= end) {
        return nothing(end);
      }
      boolean isTimeUp = reads > 0 && parts.clock().nanoTime() - startNanos > READING_NANOS_MAX;
      if (isTimeUp || reads == READS_MAX || decompressed.areTooMany()) {
        // In front of a corrupt batch, another turn would get no further either.
        return next == first ? nothing(end) : unfinished();
      }
      int bytes = Math.min(maxBytes, READ_BYTES_MAX);
      LogRead read =
          committed ? log.readCommitted(next, bytes, true, end) : log.read(next, bytes, true, end);
      if (read.isEmpty() || read.records().sizeInBytes() < Math.min(minBytes, READ_BYTES_MAX / 2)) {
        read.records().release();
        return nothing(end);
      }
      RecordsSlice records = withoutExpired(read.records());
      if (records == null) {
        return nothingForLackOfMemory();
      }
      boolean isDelivered = false;
      try (PeakMemory peak = new PeakMemory(parts.memory(), account)) {
        List<AbortedTransaction> aborted =
            committed ? log.abortedTransactions(next, read.upToOffset()) : List.of();
        ReadBatches batches = new ReadBatches(records, aborted, decompressed, peak);
        List<AcquiredRange> ranges = from.acquire(request, next, batches, nowMs());
        if (!ranges.isEmpty()) {
          long last = ranges.getLast().lastOffset();
          isDelivered = true;
          return new Acquired(ranges, records.first(batches.bytesUpTo(last)), end, changes);
        }
        if (batches.lackedMemory()) {
          return nothingForLackOfMemory();
        }
      } finally {
        if (!isDelivered) {
          records.release();
        }
      }
    }
    return nothing(-1);
  }

  /** Null if there is no memory for that now. */
  private @Nullable RecordsSlice withoutExpired(RecordsSlice records) {
    try {
      return expired.removeFrom(records, partition.view().config(), account);
    } catch (WireException e) {
      if (e.error() == ErrorCode.REPLICA_NOT_AVAILABLE) {
        return null;
      }
      throw e;
    }
  }

  /**
   * Runs a listener once when another {@link #acquire} may find records, or at once if that is so
   * already.
   *
   * @param seen the result of the last one
   * @param listener runs on any thread and must not block
   */
  public Waiter await(Acquired seen, Runnable listener) {
    Listener registered = new Listener(listener);
    synchronized (this) {
      if (changes != seen.changes() || failure != null) {
        listener.run();
        return () -> {};
      }
      listeners.add(registered);
    }
    Waiter forLog =
        seen.readableEnd() < 0
            ? () -> {}
            : partition.awaitProgress(seen.readableEnd(), readsCommitted(), listener);
    return () -> {
      forLog.cancel();
      synchronized (this) {
        listeners.remove(registered);
      }
    };
  }

  private void changed() {
    List<Listener> woken;
    synchronized (this) {
      changes++;
      woken = List.copyOf(listeners);
      listeners.clear();
    }
    woken.forEach(one -> one.listener().run());
  }

  // Acknowledging.

  /**
   * Applies a member's acknowledgements, all or none.
   *
   * @return completes with NONE when the change is stored, or with the error
   */
  public CompletionStage<ErrorCode> acknowledge(String memberId, List<AcknowledgedRange> ranges) {
    CompletableFuture<ErrorCode> result = new CompletableFuture<>();
    synchronized (this) {
      if (failure != null || core == null) {
        return CompletableFuture.completedFuture(
            failure == null ? ErrorCode.INVALID_RECORD_STATE : failure);
      }
      // Before the ranges are split: a byte of a request can cost a hundred.
      if (!claimMemory(core, ranges)) {
        return CompletableFuture.completedFuture(ErrorCode.NOT_LEADER_OR_FOLLOWER);
      }
      Acknowledged acknowledged = core.acknowledge(memberId, ranges, nowMs());
      if (acknowledged.error() == ErrorCode.NONE) {
        ranges.forEach(parts.metrics()::acknowledged);
      }
      if (acknowledged.error() != ErrorCode.NONE
          || acknowledged.write() == SharePartitionCore.NO_WRITE) {
        return CompletableFuture.completedFuture(acknowledged.error());
      }
      responses.add(acknowledged.write(), result);
    }
    write();
    if (ranges.stream().anyMatch(range -> range.types().contains(AcknowledgeType.RELEASE))) {
      changed();
    }
    return result;
  }

  /** Releases everything that a member holds, because its session has ended. */
  void release(String memberId) {
    boolean heldAny;
    synchronized (this) {
      heldAny = core != null && core.releaseAll(memberId);
    }
    if (heldAny) {
      write();
    }
    changed();
  }

  /** An earlier deadline replaces a later one. */
  private void setTimer(long deadlineMs) {
    if (deadlineMs < timerMs) {
      timerMs = deadlineMs;
      timer.cancel();
      timer = parts.timer().runIn(Math.max(1, deadlineMs - nowMs()), () -> onTimer(deadlineMs));
    }
  }

  private void onTimer(long deadlineMs) {
    long released;
    synchronized (this) {
      if (core == null || failure != null || deadlineMs != timerMs) {
        return;
      }
      timerMs = SharePartitionCore.NEVER;
      released = core.releaseExpired(nowMs());
      setTimer(core.nextDeadlineMs());
    }
    if (released > 0) {
      lockTimeouts.add(released);
      logger.debug("{}: released {} records because their acquisition lock expired", key, released);
      write();
      changed();
    }
  }

  // Storing.

  private void write() {
    write(/* isRepeated= */ false, () -> {});
  }

  private void write(boolean isRepeated, Runnable onStored) {
    SharePartitionCore.Write write;
    synchronized (this) {
      boolean mustWait = failedWrites > 0 && !isRepeated;
      if (core == null
          || failure != null
          || !claimMemory(core, List.of())
          || mustWait
          || !core.hasWrite()) {
        return;
      }
      write = core.takeWrite();
    }
    CompletionStage<ErrorCode> stored =
        parts.persister().write(key, stateEpoch, leaderEpoch, write, account);
    Callbacks.onComplete(
        stored,
        (done, fault) -> written(fault == null ? ErrorCode.NONE : SharePersister.errorOf(fault)));
    Callbacks.onSuccess(stored, onStored);
  }

  private void written(ErrorCode error) {
    if (error != ErrorCode.NONE && !(SharePersister.isTemporary(error) && leads())) {
      fail(error);
      return;
    }
    List<CompletableFuture<ErrorCode>> answered;
    boolean mayHaveRoom;
    synchronized (this) {
      SharePartitionCore current = core;
      if (current == null || failure != null) {
        return;
      }
      long startBefore = current.startOffset();
      long number = current.written(error == ErrorCode.NONE);
      failedWrites = error == ErrorCode.NONE ? 0 : failedWrites + 1;
      boolean givesUp = failedWrites > FAILURES_BEFORE_ERROR;
      answered = responses.take(error == ErrorCode.NONE ? number : givesUp ? Long.MAX_VALUE : 0);
      mayHaveRoom = current.startOffset() > startBefore || !isReady || current.isOrderedByKey();
      isReady |= error == ErrorCode.NONE;
    }
    answered.forEach(one -> one.complete(error));
    if (error != ErrorCode.NONE) {
      long delayMs = BACKOFF.pauseMs(failedWrites + 1);
      callInTurn(
          delayMs, turns.ofWrite(account, endTurn -> write(/* isRepeated= */ true, endTurn)));
      return;
    }
    if (mayHaveRoom) {
      changed();
    }
    write();
    deadLetters.send();
    if (isUnused()) {
      closeIfIdle();
    }
  }

  private synchronized List<GivenUpRecord> nextDeadLetters() {
    boolean isValid = failure == null && leads(); // another leader sends them
    return core != null && isValid ? core.deadLetters(DEAD_LETTERS_MAX) : List.of();
  }

  private void deadLettersWritten(List<GivenUpRecord> letters) {
    synchronized (this) {
      if (core != null && failure == null) {
        core.archive(letters);
      }
    }
    write();
  }

  /** The state in memory is not valid any more: the next request loads it again. */
  void fail(ErrorCode error) {
    List<CompletableFuture<ErrorCode>> lost;
    ErrorCode forClients =
        switch (error) {
          case FENCED_LEADER_EPOCH, FENCED_STATE_EPOCH -> ErrorCode.NOT_LEADER_OR_FOLLOWER;
          case INVALID_REQUEST -> ErrorCode.UNKNOWN_SERVER_ERROR;
          default -> error;
        };
    synchronized (this) {
      end(forClients);
      lost = responses.take(Long.MAX_VALUE);
    }
    logger.debug("{}: discarding the state: {}", key, error);
    deadLetters.cancel();
    forget.accept(this);
    lost.forEach(one -> one.complete(forClients));
    changed();
  }

  /** Nothing is charged from now on, but waiting requests still refer to this object. */
  private void end(ErrorCode forClients) {
    failure = forClients;
    core = null;
    timer.cancel();
    queued.cancel();
  }

  private synchronized boolean isUnused() {
    return isUnused;
  }

  /** No member has a session here any more: forgets the state as soon as all changes are stored. */
  void closeIfIdle() {
    stopLoading();
    synchronized (this) {
      isUnused = true;
      if (core == null || failure != null || !responses.isEmpty() || !core.isIdle()) {
        return;
      }
      // A request that still has this object tries again and gets another one.
      end(ErrorCode.COORDINATOR_NOT_AVAILABLE);
    }
    forget.accept(this);
    changed();
  }

  /** Discards the state, unless responses wait for a write that is in flight. */
  void replicaRemoved() {
    synchronized (this) {
      if (!responses.isEmpty()) {
        return;
      }
    }
    fail(ErrorCode.NOT_LEADER_OR_FOLLOWER);
  }

  private long nowMs() {
    return parts.clock().nanoTime() / 1_000_000;
  }
}
