package dev.ritsem.broker.coordinator;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.LeadershipLease;
import dev.ritsem.base.WireException;
import dev.ritsem.base.concurrent.HeapExhaustion;
import dev.ritsem.base.limit.ClientNames;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.limit.Shrinking;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.coordinator.CoordinatorTurns.Work;
import dev.ritsem.broker.coordinator.PendingWrite.Entry;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.replication.role.VerificationGuard;
import dev.ritsem.wire.record.ValueTooLarge;
import dev.ritsem.wire.transport.BoundedLog;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The link between an entity's {@link CoordinatorStateMachine} and the partition's log. Replays the
 * events that the state machine appends, passes them on as a {@link PendingWrite}, holds responses
 * until they are committed, and restores the savepoint if they are refused. Also runs the entity's
 * timers. Not thread-safe; has no I/O.
 *
 * <p>Writes are settled in order, with {@link #written}, {@link #refused} or {@link #unknown}.
 *
 * @param <E> events
 * @param <Q> requests
 * @param <M> the state machine
 */
final class StateMachineCore<
    E, Q extends CoordinatorRequest, M extends CoordinatorStateMachine<E, Q>> {
  private static final Logger logger = LoggerFactory.getLogger(StateMachineCore.class);
  private static final long NANOS_PER_MS = 1_000_000L;

  /**
   * The most that one decision may append. Each key repeats the entity's id, so a short request can
   * ask for gigabytes. A larger decision is refused like one that is too large for the log.
   */
  static final long DECISION_BYTES_MAX = CoordinatorEventFormat.RECORD_BYTES_MAX;

  /** A timer whose decision has failed or was too large does not run again for this long. */
  private static final long FAILED_TIMER_PAUSE_MS = 5_000;

  /** So much growth in one decision counts as use of an entity, not as new state. */
  private static final long SMALL_STEP_BYTES = 64 * 1024;

  /** A partition's number has four bytes in a record, and about 64 in a sorted set. */
  private static final int HEAP_BYTES_PER_RECORD_BYTE = 16;

  /** An entry of {@link AwaitedTransactions}. */
  private static final long TRANSACTION_BYTES = 250;

  private final String entityId;
  private final StateMachineFactory<M> factory;
  private final CoordinatorEventFormat<E> format;
  private final Clock clock;
  private final LeadershipLease lease;
  private final WriteQueue writes;
  private final BoundedLog faults;
  private final StateMachineTimers timers = new StateMachineTimers();

  /** Unsettled writes, oldest first; their events are already replayed. */
  private final Deque<Open> open = Shrinking.deque();

  private final EntityMemory memory;
  private M machine;
  private ClusterImage image;
  private long lastWrite;

  /** About what only the savepoints of the unsettled writes keep in the heap. */
  private long savepointBytes;

  private int openTransactions;
  private String user = MemoryBudget.NODE;
  private boolean wasSlow;

  /**
   * Creates an entity, with its state machine if it was loaded.
   *
   * @param lease responses are sent only while it is valid; afterwards another broker may be the
   *     coordinator
   * @param faults for lines that each request can cause; shared, because entities come and go
   * @param writes receives the records to append
   */
  StateMachineCore(
      String entityId,
      M machine,
      StateMachineFactory<M> factory,
      CoordinatorEventFormat<E> format,
      Clock clock,
      LeadershipLease lease,
      EntityMemory memory,
      BoundedLog faults,
      WriteQueue writes) {
    this.faults = faults;
    this.memory = memory;
    this.entityId = entityId;
    this.machine = machine;
    this.factory = factory;
    this.format = format;
    this.clock = clock;
    this.lease = lease;
    this.writes = writes;
    this.image = ClusterImage.EMPTY;
  }

  /**
   * An unsettled write.
   *
   * @param savepoint the logged state before it
   * @param savepointBytes about how much of that the write has replaced or removed
   * @param answers responses of the call that made it
   * @param laterAnswers responses of later calls, which depend on it
   * @param ended transactions that ended since; a rollback applies them again
   */
  private record Open(
      long number,
      Object savepoint,
      long savepointBytes,
      List<Answer<?>> answers,
      List<Answer<?>> laterAnswers,
      List<EndedTransaction> ended) {
    Open(long number, Object savepoint, long savepointBytes, List<Answer<?>> answers) {
      this(number, savepoint, savepointBytes, answers, new ArrayList<>(), new ArrayList<>());
    }

    void fail(ErrorCode error, ErrorCode laterError) {
      answers.forEach(answer -> answer.fail(error));
      laterAnswers.forEach(answer -> answer.fail(laterError));
    }
  }

  private record EndedTransaction(long producerId, boolean committed) {}

  private record Answer<R>(
      ResponseCallback<R> reply, R response, @Nullable Function<ErrorCode, R> ifFailed) {
    void send() {
      guarded(() -> reply.send(response));
    }

    void fail(ErrorCode error) {
      guarded(() -> {
        if (ifFailed == null) {
          reply.refuse(error, null);
        } else {
          reply.send(ifFailed.apply(error));
        }
      });
    }
  }

  private void send(Answer<?> answer) {
    if (lease.held()) {
      answer.send();
    } else {
      answer.fail(ErrorCode.NOT_COORDINATOR);
    }
  }

  String entityId() {
    return entityId;
  }

  /** What log lines call the entity. The only entity of a topic has no id. */
  String name() {
    return entityId.isEmpty() ? machine.getClass().getSimpleName() : ClientNames.kept(entityId);
  }

  M machine() {
    return machine;
  }

  /**
   * The account of the last client that appended or set a timer, or the node's if none has. Unlike
   * the owner of the memory, it is known again after the first heartbeat that follows a load.
   */
  String user() {
    return user;
  }

  /** Whether a {@link #step} has ever taken a whole turn. */
  boolean wasSlow() {
    return wasSlow;
  }

  /** Does what no request has asked for: follows the topics, and runs the timers that are due. */
  void step(ClusterImage topics) {
    long startMs = monotonicMs();
    catchUp(topics);
    if (nextDeadlineMs() <= monotonicMs()) {
      timeReached();
    }
    wasSlow |= monotonicMs() - startMs >= CoordinatorTurns.TURN.toMillis();
  }

  /** Shows the image to the state machine, unless it has seen it. */
  @SuppressWarnings("ReferenceEquality") // images are large
  void catchUp(ClusterImage topics) {
    if (topics != image) {
      topicsChanged(topics);
    }
  }

  /** Starts the timers after the replay. Called once, first. */
  void loaded(ClusterImage topics) {
    image = topics;
    call(
        null,
        output -> {
          machine.loaded(clock.nowMs(), output);
          machine.topicsChanged(image, clock.nowMs(), output);
        });
  }

  void handle(Q request) {
    if (hasRoomForSavepoints(request.reply())) {
      call(request, output -> machine.handle(request, clock.nowMs(), output));
    } else {
      guarded(() ->
          request.refuse(
              ErrorCode.COORDINATOR_NOT_AVAILABLE, "Too many changes are waiting to be appended"));
    }
  }

  /** Savepoints of up to the entity's own size need no room, so that it is never stuck. */
  private boolean hasRoomForSavepoints(@Nullable ResponseCallback<?> client) {
    return client == null
        || savepointBytes <= machine.heapBytes()
        || memory.hasRoomBriefly(client.account(), savepointBytes);
  }

  /**
   * Removed state stays charged until that is settled, because a rollback brings it back. Timers
   * are charged by themselves, because they can outlive the state that they were set for.
   */
  private void charge() {
    memory.resize(
        machine.heapBytes() + timerBytes() + savepointBytes + openTransactions * TRANSACTION_BYTES);
  }

  long timerBytes() {
    return timers.heapBytes();
  }

  /** Charges the transactions that it waits for: they stay even if their events are deleted. */
  void waitsFor(int transactions) {
    if (transactions != openTransactions) {
      openTransactions = transactions;
      charge();
    }
  }

  void topicsChanged(ClusterImage topics) {
    image = topics;
    call(null, output -> machine.topicsChanged(topics, clock.nowMs(), output));
  }

  void transactionEnded(long producerId, boolean committed) {
    machine.transactionEnded(producerId, committed);
    charge();
    if (!open.isEmpty()) {
      open.getLast().ended().add(new EndedTransaction(producerId, committed));
    }
  }

  /** When to call {@link #timeReached}, on the monotonic clock. */
  long nextDeadlineMs() {
    return timers.nextMs();
  }

  /** The monotonic time in ms, for {@link #nextDeadlineMs}. */
  long monotonicMs() {
    return clock.nanoTime() / NANOS_PER_MS;
  }

  /** Runs the timers that are due, for one {@link CoordinatorTurns#TURN}; the others stay due. */
  void timeReached() {
    long nowMs = monotonicMs();
    for (String timer : timers.due(nowMs)) {
      if (monotonicMs() - nowMs >= CoordinatorTurns.TURN.toMillis()) {
        break;
      }

      // An earlier timer may have postponed it.
      if (timers.fires(timer, nowMs)
          && !call(null, output -> machine.timer(timer, clock.nowMs(), output))) {
        timers.pause(timer, monotonicMs() + FAILED_TIMER_PAUSE_MS);
      }
    }
    timers.recount();
  }

  /**
   * The result of a write.
   *
   * @param clientError error for clients, unless the write is committed
   */
  void settled(long number, AppendOutcome outcome, ErrorCode clientError, AnswerTurns turns) {
    switch (outcome) {
      case COMMITTED -> written(number, turns);
      case UNKNOWN -> unknown(number, clientError);
      case REFUSED -> refused(number, clientError);
      // The partition's coordinator stops, and fails all waiting requests.
      case LOST -> {}
    }
  }

  /** The write is committed. */
  void written(long number, AnswerTurns turns) {
    Open settled = settle(number);
    if (settled != null) {
      settled.answers().forEach(answer -> release(answer, turns));
      settled.laterAnswers().forEach(answer -> release(answer, turns));
    }
  }

  private void release(Answer<?> answer, AnswerTurns turns) {
    if (answer.reply().isUrgent()) {
      send(answer);
    } else {
      turns.respond(
          answer.reply().account(),
          entityId,
          new Work(
              () -> send(answer),
              () -> answer.fail(ErrorCode.NOT_COORDINATOR),
              null,
              answer.reply()));
    }
  }

  /**
   * The write is in the leader's log, but may not be committed. The state machine keeps its state,
   * and waiting requests fail with a retriable error.
   */
  void unknown(long number, ErrorCode error) {
    Open settled = settle(number);
    if (settled != null) {
      settled.fail(error, error);
    }
  }

  private @Nullable Open settle(long number) {
    Open first = open.peek();
    if (first == null || first.number() > number) {
      // Already void: an earlier write was refused.
      return null;
    }
    if (first.number() < number) {
      throw new IllegalStateException(
          "write %s of %s completed before write %s".formatted(number, entityId, first.number()));
    }
    savepointBytes -= first.savepointBytes();
    charge();
    return open.remove();
  }

  /**
   * The write is not in the log and never will be; all later ones are void too. The error may be
   * about the producer or the size of this write alone, so later requests get a retriable one.
   */
  void refused(long number, ErrorCode error) {
    Open first = open.peek();
    if (first == null || first.number() > number) {
      return;
    }
    if (first.number() < number) {
      throw new IllegalStateException(
          "write %s of %s was rejected before write %s completed"
              .formatted(number, entityId, first.number()));
    }
    List<Open> lost = List.copyOf(open);
    open.clear();
    savepointBytes = 0;
    call(
        null,
        output -> {
          machine.rollBack(first.savepoint(), error, clock.nowMs(), output);
          for (Open write : lost) {
            write
                .ended()
                .forEach(end -> machine.transactionEnded(end.producerId(), end.committed()));
          }
        });
    for (Open write : lost) {
      write.fail(
          write.number() == first.number() ? error : ErrorCode.COORDINATOR_NOT_AVAILABLE,
          ErrorCode.COORDINATOR_NOT_AVAILABLE);
    }
  }

  /** This broker is no longer the coordinator: fails all waiting requests. */
  void unloaded() {
    timers.clear();
    memory.release();
    List<Open> lost = List.copyOf(open);
    open.clear();
    guarded(machine::unloaded);
    lost.forEach(write -> write.fail(ErrorCode.NOT_COORDINATOR, ErrorCode.NOT_COORDINATOR));
  }

  /** Whether the entity can be removed. */
  boolean isIdle() {
    return open.isEmpty() && machine.isEmpty();
  }

  /** Returns whether the decision was accepted; the log may still refuse it. */
  private boolean call(@Nullable Q request, Consumer<StateMachineOutput<E>> decision) {
    Decision output = new Decision(request);
    boolean isAccepted = false;
    try {
      decision.accept(output);
      if (output.isTooLarge()) {
        faults.warn(name() + ": a change is too large for the log; taking it back");
        // At once, so that it takes no later decision with it, such as the removal of a member.
        takeBack(output, ErrorCode.UNKNOWN_SERVER_ERROR);
      } else if (request == null || !output.hasOutgrownBudget()) {
        output.complete();
        isAccepted = true;
      } else if (output.hasAppended()) {
        takeBack(output, ErrorCode.COORDINATOR_NOT_AVAILABLE);
      } else {
        // A rollback would keep what is not logged.
        faults.warn(name() + ": no memory for a request; restoring the state from the log");
        restore(request, output, ErrorCode.COORDINATOR_NOT_AVAILABLE);
      }
    } catch (WireException refusal) {
      if (request == null || output.hasAppended()) {
        restart(request, output, refusal);
      } else {
        output.complete();
        guarded(() -> request.refuse(refusal.error(), refusal.getMessage()));
      }
    } catch (RuntimeException | Error fault) {
      HeapExhaustion.report(fault);
      restart(request, output, fault);
    }
    charge();
    return isAccepted;
  }

  /** Treats a decision like a write that the log has refused. */
  private void takeBack(Decision refused, ErrorCode error) {
    Decision output = new Decision(null);
    // The client retries, and must not keep the sessions of dead members alive that way.
    output.keepsTimers = true;
    machine.rollBack(refused.savepoint(), error, clock.nowMs(), output);
    output.complete();
    refused.answers.forEach(answer -> answer.fail(error));
  }

  private void restart(@Nullable Q request, Decision failed, Throwable fault) {
    faults.error(name() + ": request failed; restoring the state from the log", fault);
    restore(request, failed, ErrorCode.UNKNOWN_SERVER_ERROR);
  }

  /** Replaces the state machine by a new one with the logged state before the call. */
  private void restore(@Nullable Q request, Decision failed, ErrorCode error) {
    Object before = failed.savepoint();
    M broken = machine;
    // A timer or a change of topics may fail again and again, and sessions must still end.
    Map<String, Long> deadlines = request == null ? timers.deadlinesMs() : Map.of();
    timers.clear();
    if (request != null) {
      guarded(() -> request.refuse(error, null));
    }
    failed.answers.forEach(answer -> answer.fail(error));
    guarded(broken::unloaded);
    machine = factory.create(entityId);
    Decision output = new Decision(null);
    machine.rollBack(before, error, clock.nowMs(), output);
    machine.loaded(clock.nowMs(), output);
    output.complete();
    showTopicsAfterRestore();
    deadlines.forEach(timers::advance);
  }

  /** The topics may be what has failed. A reload of the partition would only show them again. */
  private void showTopicsAfterRestore() {
    Decision output = new Decision(null);
    try {
      machine.topicsChanged(image, clock.nowMs(), output);
    } catch (RuntimeException fault) {
      faults.error(name() + ": failed to follow the topics; waiting for their next change", fault);
      takeBack(output, ErrorCode.UNKNOWN_SERVER_ERROR);
      return;
    }
    output.complete();
  }

  /** A callback is code of another component: its exception must not stop the entity. */
  private static void guarded(Runnable answer) {
    try {
      answer.run();
    } catch (RuntimeException | Error e) {
      HeapExhaustion.report(e);
      logger.error("Failed to send a response", e);
    }
  }

  /** The output of one call of the state machine. */
  private final class Decision implements StateMachineOutput<E> {
    private final List<Entry> entries = new ArrayList<>();
    private final List<Answer<?>> answers = new ArrayList<>();
    private long producerId = CoordinatorStateMachine.NO_PRODUCER;
    private short producerEpoch = -1;
    private @Nullable VerificationGuard guard;
    private @Nullable Object savepoint;
    private long bytes;

    /** Beyond this size the entries are dropped, and the write is refused. */
    private long writeBytesMax;

    /** Null if no client asked for this decision. */
    private final @Nullable ResponseCallback<?> client;

    /** Whether the entity had any state before this decision. */
    private final boolean exists;

    private boolean isAdmitted;
    private boolean keepsTimers;

    /** The size of the state machine before the first event; without one, before the decision. */
    private long bytesBefore;

    /** The growth that was admitted. */
    private long allowedBytes;

    Decision(@Nullable Q request) {
      this.client = request == null ? null : request.reply();
      this.exists = !machine.isEmpty();
      this.isAdmitted = exists;
      this.bytesBefore = machine.heapBytes();
    }

    @Override
    public void requireMemory(long more) {
      if (more > 0) {
        memory.require(account(), more, exists);
        isAdmitted = true;
        allowedBytes += more;
      }
    }

    @Override
    public boolean hasMemory(long more) {
      return more <= 0 || memory.admits(account(), more);
    }

    @Override
    public boolean fitsBatch(int records, long more) {
      return AppendQueue.batchBytes((long) entries.size() + records, bytes + more)
          <= Math.min(DECISION_BYTES_MAX, writes.batchBytesMax());
    }

    private String account() {
      return client == null ? MemoryBudget.NODE : client.account();
    }

    private void noteUser() {
      if (!account().equals(MemoryBudget.NODE)) {
        user = account();
      }
    }

    @Override
    public void append(E event) {
      add(CoordinatorStateMachine.NO_PRODUCER, (short) -1, null, event);
    }

    @Override
    public void appendTransactional(
        long ofProducer, short epoch, @Nullable VerificationGuard verified, E event) {
      add(ofProducer, epoch, verified, event);
    }

    private void add(long ofProducer, short epoch, @Nullable VerificationGuard verified, E event) {
      if (savepoint == null) {
        if (!isAdmitted && client != null) {
          requireMemory(machine.heapBytes());
        }
        noteUser();
        bytesBefore = machine.heapBytes();
        savepoint = machine.savepoint();
        writeBytesMax = Math.min(DECISION_BYTES_MAX, writes.writeBytesMax());
        producerId = ofProducer;
        producerEpoch = epoch;
        guard = verified;
      } else if (producerId != ofProducer || producerEpoch != epoch) {
        throw new IllegalStateException("a single decision cannot append to two transactions");
      }
      if (!isTooLarge()) {
        encode(event);
      }
      if (isTooLarge()) {
        entries.clear();
      }
      machine.replay(event, ofProducer);
    }

    private void encode(E event) {
      try {
        Entry entry =
            new Entry(format.key(event), format.value(event, (int) (writeBytesMax - bytes)));
        bytes += entry.sizeInBytes();
        entries.add(entry);
      } catch (ValueTooLarge tooLarge) {
        bytes = writeBytesMax + 1;
      }
    }

    @Override
    public <R> void answer(ResponseCallback<R> reply, R response) {
      answers.add(new Answer<>(reply, response, null));
    }

    @Override
    public <R> void answer(ResponseCallback<R> reply, R response, Function<ErrorCode, R> ifFailed) {
      answers.add(new Answer<>(reply, response, ifFailed));
    }

    @Override
    public <R> void answerNow(ResponseCallback<R> reply, R response) {
      guarded(() -> reply.send(response));
    }

    @Override
    public void schedule(String timer, long delayMs) {
      noteUser();
      if (!keepsTimers || !timers.isSet(timer)) {
        timers.schedule(timer, Clock.later(monotonicMs(), delayMs));
      }
    }

    @Override
    public boolean isScheduled(String timer) {
      return timers.isSet(timer);
    }

    @Override
    public void cancel(String timer) {
      timers.cancel(timer);
    }

    /** The backstop for a state machine that has not asked before it grew. */
    boolean hasOutgrownBudget() {
      if (!hasAppended() && client == null) {
        return false;
      }
      long unasked = machine.heapBytes() - bytesBefore - allowedBytes;
      return unasked > SMALL_STEP_BYTES
          ? !hasMemory(allowedBytes + unasked)
          : unasked > 0 && hasAppended() && !memory.admitsInUse(account(), unasked);
    }

    boolean hasAppended() {
      return !entries.isEmpty() || isTooLarge();
    }

    boolean isTooLarge() {
      return bytes > writeBytesMax;
    }

    private PendingWrite write() {
      ErrorCode refusal = refusal();
      return new PendingWrite(
          entityId,
          client == null ? user : account(),
          lastWrite,
          producerId,
          producerEpoch,
          guard,
          refusal == ErrorCode.NONE ? entries : List.of(),
          refusal);
    }

    private ErrorCode refusal() {
      if (isTooLarge()) {
        return ErrorCode.RECORD_LIST_TOO_LARGE;
      }
      return client == null || writes.hasRoomFor(account(), bytes)
          ? ErrorCode.NONE
          : ErrorCode.COORDINATOR_NOT_AVAILABLE;
    }

    /** The logged state before this decision. */
    Object savepoint() {
      return savepoint == null ? machine.savepoint() : savepoint;
    }

    /** What the records have built has either added to the state or replaced a part of it. */
    private long replacedBytes() {
      long growth = machine.heapBytes() - bytesBefore;
      return Math.max(0, Math.min(bytesBefore, HEAP_BYTES_PER_RECORD_BYTE * bytes - growth));
    }

    void complete() {
      if (hasAppended()) {
        lastWrite++;
        long replaced = replacedBytes();
        savepointBytes += replaced;
        open.add(new Open(lastWrite, savepoint(), replaced, answers));
        writes.offer(write());
      } else if (!answers.isEmpty()) {
        Open last = open.peekLast();
        if (last == null) {
          answers.forEach(StateMachineCore.this::send);
        } else {
          last.laterAnswers().addAll(answers);
        }
      }
      if (!open.isEmpty()) {
        answers.forEach(answer -> guarded(answer.reply()::awaitsCommit));
      }
    }
  }
}
