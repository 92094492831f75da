package dev.ritsem.broker.coordinator;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.LeadershipLease;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.limit.MemoryUse;
import dev.ritsem.broker.coordinator.PendingWrite.Entry;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.wire.transport.BoundedLog;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Runs one state machine as in a broker, but in one thread: with an adjustable clock and timers,
 * and a log in memory whose appends succeed, wait or fail. The log holds bytes, so events are
 * encoded and decoded.
 *
 * <p>Between the state machine and the log is the broker's own {@link StateMachineCore}.
 *
 * @param <E> events
 * @param <Q> requests
 * @param <M> the state machine
 */
public final class StateMachineDriver<
    E, Q extends CoordinatorRequest, M extends CoordinatorStateMachine<E, Q>> {
  static final AnswerTurns AT_ONCE = (account, entityId, response) -> response.action().run();

  private static final long START_MS = 1_700_000_000_000L;
  private static final int STEPS_MAX = 100_000;
  private static final int UNADMITTED_PART = 20;
  private static final int UNADMITTED_BYTES = 1_000;

  private final String entityId;
  private final MemoryBudget memory = new MemoryBudget(200 << 20);
  private final StateMachineFactory<M> factory;
  private final CoordinatorEventFormat<E> format;
  private final ManualClock clock;
  private final List<Logged> log = new ArrayList<>();
  private final Deque<PendingWrite> pending = new ArrayDeque<>();

  /** The end of the log that is known to be committed. */
  private int committedSize;

  private StateMachineCore<E, Q, M> core;
  private ClusterImage image = ClusterImage.EMPTY;
  private long batchBytesMax = Long.MAX_VALUE;
  private long writeBytesMax = Long.MAX_VALUE;

  /**
   * The largest charge since the log last had all events. A replay cannot be refused, so it may
   * hardly exceed this: what the entity has given back before, others may have taken.
   */
  private long heapBytesMax;

  private boolean held;
  private boolean settling;

  /** One step of the log: a record, or the end of a producer's transaction. */
  private record Logged(long producerId, @Nullable Entry entry, boolean committed) {}

  public StateMachineDriver(
      String entityId, StateMachineFactory<M> factory, CoordinatorEventFormat<E> format) {
    this(entityId, factory, format, new ManualClock(START_MS));
  }

  /**
   * @param clock may be shared by several drivers of one test; then only the test advances it, and
   *     calls {@link #timeReached} of each
   */
  public StateMachineDriver(
      String entityId,
      StateMachineFactory<M> factory,
      CoordinatorEventFormat<E> format,
      ManualClock clock) {
    this.entityId = entityId;
    this.factory = factory;
    this.format = format;
    this.clock = clock;
    this.core = freshCore();
    begin();
  }

  /** The machine as it is now; another one after {@link #reload}. */
  public M machine() {
    return core.machine();
  }

  public long nowMs() {
    return clock.nowMs();
  }

  /** Sends a request to the state machine, and commits its events unless appends are held. */
  public void tell(Q request) {
    core.handle(request);
    if (memory.used() < heapBytes()) {
      throw new AssertionError("the state or the timers of " + entityId + " are not charged");
    }
    settleUnlessHeld();
  }

  /** Moves time on, firing each timer at its moment. */
  public void advanceMs(long ms) {
    long endMs = core.monotonicMs() + ms;
    for (int step = 0; core.nextDeadlineMs() <= endMs; step++) {
      if (step == STEPS_MAX) {
        throw new AssertionError("timers of " + entityId + " fire without end");
      }
      clock.advanceMs(Math.max(0, core.nextDeadlineMs() - core.monotonicMs()));
      timeReached();
    }
    clock.advanceMs(endMs - core.monotonicMs());
  }

  /** Fires expired timers, for a clock that the test advances. */
  public void timeReached() {
    core.timeReached();
    settleUnlessHeld();
  }

  /**
   * In how many ms to call {@link #timeReached} again; {@link Long#MAX_VALUE} if no timer runs. May
   * be too early for a timer that was put off.
   */
  public long nextTimerInMs() {
    long next = core.nextDeadlineMs();
    return next == StateMachineTimers.NEVER ? next : Math.max(0, next - core.monotonicMs());
  }

  public void topics(ClusterImage newImage) {
    image = newImage;
    core.topicsChanged(newImage);
    settleUnlessHeld();
  }

  /** The topics change, but only the next coordinator sees it. */
  public void topicsAtNextLoad(ClusterImage newImage) {
    image = newImage;
  }

  /**
   * From now on appends wait for {@link #commitNext}, {@link #refuseNext} or {@link #unknownNext}.
   */
  public void holdAppends() {
    held = true;
  }

  /** Appends are committed at once again, those that wait too. */
  public void releaseAppends() {
    held = false;
    settleUnlessHeld();
  }

  /** How many writes wait. */
  public int heldAppends() {
    return pending.size();
  }

  /** Commits the oldest write that waits. */
  public void commitNext() {
    PendingWrite write = pending.remove();
    log(write);
    committedSize = log.size();
    core.written(write.number(), AT_ONCE);
  }

  /** Refuses the oldest write that waits, and with it all that came after it. */
  public void refuseNext(ErrorCode error) {
    PendingWrite write = pending.remove();
    pending.clear();
    core.refused(write.number(), error);
  }

  /** The oldest waiting append is in the log, but its result is reported as unknown. */
  public void unknownNext(ErrorCode error) {
    PendingWrite write = pending.remove();
    log(write);
    core.unknown(write.number(), error);
  }

  /** Ends a producer's transaction, after the writes that wait. */
  public void endTransaction(long producerId, boolean committed) {
    while (!pending.isEmpty()) {
      commitNext();
    }
    log.add(new Logged(producerId, null, committed));
    committedSize = log.size();
    core.transactionEnded(producerId, committed);
  }

  /** The broker coordinates the entity no more; what waits for the log is lost. */
  public void unload() {
    pending.clear();
    core.unloaded();
  }

  /**
   * Another broker takes over, with nothing but the log.
   *
   * <p>The old state machine is notified first, as in a regular change of the leader; {@link
   * #crash} omits that.
   */
  public void reload() {
    unload();
    crash();
  }

  /**
   * The broker crashes, and the next one does not have the end of the log whose result was unknown.
   */
  public void crashLosingUnknown() {
    log.subList(committedSize, log.size()).clear();
    crash();
  }

  /** The broker crashes, and another one takes over from the log. */
  public void crash() {
    pending.clear();
    committedSize = log.size();
    core = freshCore();
    for (Logged logged : log) {
      if (logged.entry() == null) {
        core.machine().transactionEnded(logged.producerId(), logged.committed());
      } else {
        E event = decoded(logged.entry());
        if (event != null) {
          core.machine().replay(event, logged.producerId());
        }
      }
    }
    long admitted = heapBytesMax;
    begin();
    long replayed = heapBytes();
    if (replayed > admitted + admitted / UNADMITTED_PART + UNADMITTED_BYTES) {
      throw new AssertionError(
          "a replay grows %s from %s to %s bytes".formatted(entityId, admitted, replayed));
    }
  }

  /**
   * Keeps of the log only the last record of each key, and drops tombstones, as a cleaning does.
   * For logs without transactions.
   */
  public void compact() {
    Map<ByteBuffer, Integer> last = new HashMap<>();
    for (int i = 0; i < log.size(); i++) {
      Entry entry = Objects.requireNonNull(log.get(i).entry(), "a log with transactions");
      last.put(ByteBuffer.wrap(entry.key()), i);
    }
    List<Logged> kept = new ArrayList<>();
    for (int i = 0; i < log.size(); i++) {
      Entry entry = Objects.requireNonNull(log.get(i).entry());
      boolean newest = Objects.equals(last.get(ByteBuffer.wrap(entry.key())), i);
      if (newest && entry.value() != null) {
        kept.add(log.get(i));
      }
    }
    log.clear();
    log.addAll(kept);
    committedSize = log.size();
  }

  /** The committed events, oldest first; those of open and aborted transactions too. */
  public List<E> events() {
    List<E> events = new ArrayList<>();
    for (Logged logged : log) {
      E event = logged.entry() == null ? null : decoded(logged.entry());
      if (event != null) {
        events.add(event);
      }
    }
    return events;
  }

  /** Whether the broker would forget the entity now. */
  public boolean isIdle() {
    return core.isIdle();
  }

  private void settleUnlessHeld() {
    heapBytesMax = Math.max(heapBytesMax, heapBytes());
    // An answer may lead a test to the next request at once.
    if (settling) {
      return;
    }
    settling = true;
    try {
      for (int step = 0; !held && !pending.isEmpty(); step++) {
        if (step == STEPS_MAX) {
          throw new AssertionError(entityId + " appends without end");
        }
        commitNext();
      }
    } finally {
      settling = false;
    }
    if (pending.isEmpty() && committedSize == log.size()) {
      heapBytesMax = heapBytes();
    }
  }

  private long heapBytes() {
    return core.machine().heapBytes() + core.timerBytes();
  }

  /** Sets the size of batches that state machines are told. Larger ones are still appended. */
  public void limitBatches(long bytes) {
    batchBytesMax = bytes;
  }

  /** Sets the size beyond which a decision is taken back, as without compression. */
  public void limitWrites(long bytes) {
    writeBytesMax = bytes;
  }

  public MemoryBudget memory() {
    return memory;
  }

  private StateMachineCore<E, Q, M> freshCore() {
    return new StateMachineCore<>(
        entityId,
        factory.create(entityId),
        factory,
        format,
        clock,
        LeadershipLease.ALWAYS,
        new EntityMemory(memory, MemoryUse.GROUPS, entityId),
        new BoundedLog(LoggerFactory.getLogger(StateMachineCore.class), clock),
        new WriteQueue() {
          @Override
          public void offer(PendingWrite write) {
            pending.add(write);
          }

          @Override
          public long writeBytesMax() {
            return writeBytesMax;
          }

          @Override
          public long batchBytesMax() {
            return batchBytesMax;
          }
        });
  }

  private void begin() {
    core.loaded(image);
    settleUnlessHeld();
  }

  private void log(PendingWrite write) {
    for (Entry entry : write.entries()) {
      log.add(new Logged(write.producerId(), entry, false));
    }
  }

  private @Nullable E decoded(Entry entry) {
    byte[] value = entry.value();
    return format.decode(
        ByteBuffer.wrap(entry.key()), value == null ? null : ByteBuffer.wrap(value));
  }
}
