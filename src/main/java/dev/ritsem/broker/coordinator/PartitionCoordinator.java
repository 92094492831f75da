package dev.ritsem.broker.coordinator;

import akka.actor.DeadLetterSuppression;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TransactionEnd;
import dev.ritsem.base.limit.ClientNames;
import dev.ritsem.base.limit.Limiter;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.broker.coordinator.AppendQueue.Batch;
import dev.ritsem.broker.coordinator.AppendQueue.Marker;
import dev.ritsem.broker.coordinator.AppendQueue.Settled;
import dev.ritsem.broker.coordinator.CoordinatorTurns.Work;
import dev.ritsem.broker.coordinator.DueEntities.AccountQueue;
import dev.ritsem.broker.coordinator.PartitionLoader.Loaded;
import dev.ritsem.broker.coordinator.RunningStateMachines.Failure;
import dev.ritsem.broker.replication.Partition;
import dev.ritsem.broker.replication.PartitionView;
import dev.ritsem.broker.replication.role.AppendRequest;
import dev.ritsem.broker.replication.role.AppendRequest.Requester;
import dev.ritsem.broker.replication.role.AppendResult;
import dev.ritsem.wire.record.Compression;
import dev.ritsem.wire.record.ValidatedBatches;
import java.time.Duration;
import java.util.HashSet;
import java.util.Iterator;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The coordinator of one partition, like Kafka's CoordinatorShard. {@link PartitionLoading} has
 * loaded the partition; this state passes requests to the state machines and appends their events.
 * After a failure it refuses what waits and stops; {@link CoordinatorSupervisor} starts another
 * one.
 *
 * <p>Each append names the leader epoch, so a coordinator that has lost its partition cannot
 * append. It continues while this broker leads without a break ({@link LedEpochs}).
 *
 * @param <E> events
 * @param <Q> requests
 * @param <M> the state machines
 */
final class PartitionCoordinator<
        E, Q extends CoordinatorRequest, M extends CoordinatorStateMachine<E, Q>>
    extends AbstractBehavior<PartitionCoordinator.Command> {
  /** Markers that may wait to be appended; others are refused with a retriable error. */
  private static final int MARKERS_MAX = 10_000;

  /** Entities that a round visits before this actor looks at its other messages. */
  private static final int ENTITIES_PER_BATCH = 100;

  /** The same for finding those whose timers are due, which calls no state machine. */
  private static final int DEADLINES_PER_BATCH = 1_000;

  /**
   * Rounds over all entities take turns like an account of this name, which no client can have.
   * They must leave what can be slow to the entities' own steps.
   */
  private static final String BACKGROUND = "";

  /** The same for showing the image to entities whose own steps have not come in time. */
  private static final String OVERDUE = "(overdue)";

  /**
   * How long an entity may keep an old image while it waits for its step. Each can keep other
   * deleted topics, and no account pays for those.
   */
  private static final Duration OLD_IMAGE_MAX = Duration.ofSeconds(3);

  private static final Logger logger = LoggerFactory.getLogger(PartitionCoordinator.class);

  /** Minimum delay of a timer. */
  private static final long TIMER_MS_MIN = 1;

  /** Akka refuses delays of centuries; after a shorter one the timer is set again. */
  private static final long TIMER_MS_MAX = Duration.ofDays(1).toMillis();

  /**
   * How often the work that waits for {@link WritePacing} is checked for clients that have gone.
   */
  private static final Duration ABANDONED_CHECK_INTERVAL = Duration.ofMillis(250);

  sealed interface Command {}

  /**
   * A request of a client, for one of the entities.
   *
   * @param account stays the same, even if the client logs in again
   */
  record Request(
      CoordinatorRequest request, String account, CoordinatorHandle handle, AtomicBoolean claimed)
      implements Command, Undeliverable {
    Request(CoordinatorRequest request, CoordinatorHandle handle) {
      this(request, request.account(), handle, new AtomicBoolean());
    }

    /**
     * Returns true to the first caller only, which must answer the request. While a coordinator
     * stops, the actor, the dead letter listener and the sender may all try to answer.
     */
    boolean claim() {
      boolean isFirst = claimed.compareAndSet(false, true);
      if (isFirst) {
        handle.leave(account);
      }
      return isFirst;
    }

    void refuse(ErrorCode error) {
      if (claim()) {
        request.refuse(error, null);
      }
    }

    @Override
    public void undelivered() {
      refuse(ErrorCode.NOT_COORDINATOR);
    }
  }

  record EndTransaction(TransactionEnd end, CompletableFuture<ErrorCode> done)
      implements Command, Undeliverable {
    @Override
    public void undelivered() {
      done.complete(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    }
  }

  /** Runs a query on all state machines. */
  record RunQuery(StateMachineQuery<?, ?> query) implements Command, Undeliverable {
    @Override
    public void undelivered() {
      query.answered();
    }
  }

  /** {@link PartitionLeadership#image} has other topics. */
  record TopicsChanged() implements Command {}

  /** From the supervisor: this broker has led the partition all the time up to this epoch. */
  record LeadsOn(int leaderEpoch) implements Command {}

  /**
   * From the supervisor: this broker does not coordinate the partition any more.
   *
   * @param nodeStops whether no other coordinator follows on this broker
   */
  record Stop(boolean nodeStops) implements Command {}

  record CheckLeadership() implements Command {}

  record HoldExpired() implements Command {}

  record LoadEnded(@Nullable Loaded<?> loaded, @Nullable Throwable fault) implements Command {}

  /**
   * Work on many entities, some in each turn.
   *
   * @param account whose turns it takes
   * @param rest the entities that are not processed yet
   * @param mustWait whether the rest has to wait for the log; only if nothing runs when stopped
   * @param end runs after the last one
   * @param ifStopped runs instead, on any thread, if this actor stops before
   */
  private record Round<T>(
      String account,
      Iterator<T> rest,
      Consumer<T> work,
      BooleanSupplier mustWait,
      Runnable end,
      Runnable ifStopped)
      implements Command, Undeliverable {
    /** Processes the next entity; returns false if there is none, or it has to wait. */
    boolean step() {
      if (!rest.hasNext() || mustWait.getAsBoolean()) {
        return false;
      }
      work.accept(rest.next());
      return true;
    }

    @Override
    public void undelivered() {
      ifStopped.run();
    }
  }

  private record TimeReached() implements Command {}

  private record RecordsCommitted() implements Command {}

  private record NextTurn(String account) implements Command, DeadLetterSuppression {}

  private record GivenUp(Request message, Work work) implements Command, DeadLetterSuppression {}

  private record PauseEnded(String account) implements Command {}

  private record DropAbandoned() implements Command {}

  private record ImageOverdue() implements Command {}

  private record AppendNext() implements Command {}

  private record AppendStored(Batch batch) implements Command {}

  private record AppendEnded(Batch batch, int leaderEpoch, AppendResult result)
      implements Command {}

  private static final TimeReached TIME_REACHED = new TimeReached();
  private static final AppendNext APPEND_NEXT = new AppendNext();
  private static final DropAbandoned DROP_ABANDONED = new DropAbandoned();

  private final CoordinatorParts<E, Q, M> shared;
  private final PartitionLeadership leadership;
  private final LedEpochs epochs;
  private final Partition partition;
  private final TimerScheduler<Command> timers;
  private final HeldRequests held;
  private final CoordinatorTurns turns;
  private final AppendQueue appends;
  private final AppendBacklog.Part backlog;
  private final RunningStateMachines<E, Q, M> machines;

  /** The accounts that pause for {@link WritePacing}. Each has a timer for {@link PauseEnded}. */
  private final Set<String> paced = new HashSet<>();

  /** Those of {@link #paced} that have had a batched request served during their pause. */
  private final Set<String> servedInPause = new HashSet<>();

  /** Null if only the coordinator writes to its topic. */
  private @Nullable ClientRecords clientRecords;

  private boolean appendDue;

  /**
   * Whether a round queues the entities to see the image, and whether it has changed again since.
   */
  private boolean isShowingImage;

  private boolean hasNewerImage;

  /**
   * The changes of the image since {@link ImageOverdue} was scheduled; 0 once its round has ended.
   */
  private long awaitedImages;

  /** When the timer for the state machines' timers expires. */
  private long armedForMs = StateMachineTimers.NEVER;

  PartitionCoordinator(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      CoordinatorParts<E, Q, M> shared,
      PartitionLeadership leadership,
      Partition partition,
      StateMachineFactory<M> factory,
      HeldRequests held) {
    super(context);
    this.held = held;
    ActorRef<Command> self = context.getSelf();
    Executor loop = context.getExecutionContext();
    this.turns =
        new CoordinatorTurns(
            shared.clock(),
            shared.loopTurns().computeIfAbsent(loop, first -> new Limiter<>()),
            loop,
            (delay, action) ->
                context
                    .getSystem()
                    .scheduler()
                    .scheduleOnce(delay, action, context.getExecutionContext()),
            account -> self.tell(new NextTurn(account)));
    this.shared = shared;
    this.leadership = leadership;
    this.epochs = leadership.epochs();
    this.partition = partition;
    this.timers = timers;
    this.appends = new AppendQueue(shared.settings().codec(), shared.backlog()::charge);
    this.backlog = shared.backlog().new Part();
    this.machines =
        new RunningStateMachines<>(shared, factory, leadership.image().get(), new Writes());
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(Request.class, this::onRequest)
        .onMessage(NextTurn.class, this::onNextTurn)
        .onMessage(GivenUp.class, this::onGivenUp)
        .onMessage(PauseEnded.class, this::onPauseEnded)
        .onMessage(DropAbandoned.class, message -> onDropAbandoned())
        .onMessage(AppendNext.class, message -> onAppendNext())
        .onMessage(AppendStored.class, this::onAppendStored)
        .onMessage(AppendEnded.class, this::onAppendEnded)
        .onMessage(TimeReached.class, message -> onTimeReached())
        .onMessage(RecordsCommitted.class, message -> onRecordsCommitted())
        .onMessage(EndTransaction.class, this::onEndTransaction)
        .onMessage(RunQuery.class, this::onRunQuery)
        .onMessage(TopicsChanged.class, message -> onTopicsChanged())
        .onMessage(ImageOverdue.class, message -> onImageOverdue())
        .onMessage(CheckLeadership.class, message -> this) // Sent before the partition was loaded.
        .onMessage(HoldExpired.class, message -> onHoldExpired())
        .onMessage(Round.class, this::onRound)
        .onMessage(LeadsOn.class, this::onLeadsOn)
        .onMessage(Stop.class, this::onStop)
        .onSignal(PostStop.class, signal -> onPostStop())
        .build();
  }

  /** Starts the loaded state machines, and then accepts requests. */
  Behavior<Command> start(Loaded<M> loaded) {
    if (shared.settings().topic().isOpenToClients()) {
      ActorRef<Command> self = getContext().getSelf();
      clientRecords =
          new ClientRecords(partition, loaded.endOffset(), () -> self.tell(new RecordsCommitted()));
      self.tell(new RecordsCommitted());
    }
    machines.loaded(loaded.openTransactions());
    Behavior<Command> next = Behaviors.stopped();
    try {
      next =
          onRound(
              new Round<>(
                  BACKGROUND,
                  loaded.machines().entrySet().iterator(),
                  one -> machines.start(one.getKey(), one.getValue()),
                  this::hasFullBacklog,
                  () -> serve(loaded),
                  () -> {}));
      return next;
    } finally {
      if (!Behavior.isAlive(next)) {
        // This is not the actor's behavior yet, so it would get no signal.
        release();
      }
    }
  }

  private void serve(Loaded<M> loaded) {
    leadership.handle().loaded();
    leadership.onLoaded().loaded(machines.size(), loaded.recordCount());
    held.takeAll().forEach(this::offer);
  }

  private Behavior<Command> onHoldExpired() {
    held.expire();
    return this;
  }

  // Entities.

  private Behavior<Command> onRequest(Request message) {
    if (leadership.handle().wasLoaded()) {
      offer(message);
    } else {
      held.add(message);
    }
    return proceed();
  }

  private void offer(Request message) {
    String account = message.account();
    String entityId = message.request().entityId();
    ResponseCallback<?> reply = message.request().reply();
    boolean isBatched = reply != null && reply.isBatched();
    if (isBatched && paced.contains(account)) {
      answerInPause(message);
    } else if (turns.isFull(account, entityId)) {
      message.refuse(ErrorCode.COORDINATOR_NOT_AVAILABLE);
    } else {
      Work work =
          new Work(
              () -> handle(message),
              message::undelivered,
              isBatched ? () -> message.refuse(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS) : null,
              reply);
      dropWhenGivenUp(message, work);
      turns.offer(account, entityId, work);
    }
  }

  /**
   * Other accounts would wait with a batched request. One is served in each pause, because the
   * account's other writes can start the next pause before any retry arrives. What it writes
   * extends the pause.
   */
  private void answerInPause(Request message) {
    if (servedInPause.add(message.account())) {
      handle(message);
    } else {
      message.refuse(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
    }
  }

  /** A request that has its response is no longer charged, so it must not stay in the queue. */
  private void dropWhenGivenUp(Request message, Work work) {
    ResponseCallback<?> reply = message.request().reply();
    if (reply != null) {
      ActorRef<Command> self = getContext().getSelf();
      reply.whenGivenUp(() -> {
        if (message.claim()) {
          self.tell(new GivenUp(message, work));
        }
      });
    }
  }

  private Behavior<Command> onGivenUp(GivenUp late) {
    turns.withdraw(late.message().account(), late.message().request().entityId(), late.work());
    return this;
  }

  private Behavior<Command> onNextTurn(NextTurn turn) {
    turns.next(turn.account());
    return proceed();
  }

  // Safe: the runtime only accepts requests of type Q.
  @SuppressWarnings("unchecked")
  private void handle(Request message) {
    if (machines.failure() != null) {
      message.undelivered();
      return;
    }
    if (!message.claim()) {
      return;
    }
    if (hasFullBacklog(message.account())) {
      message
          .request()
          .refuse(ErrorCode.COORDINATOR_NOT_AVAILABLE, "Too many bytes are waiting to be appended");
      return;
    }
    machines.handle((Q) message.request());
  }

  /** For the work that no client has asked for. */
  private boolean hasFullBacklog() {
    return hasFullBacklog(MemoryBudget.NODE);
  }

  private boolean hasFullBacklog(String account) {
    backlog.resize(appends.heldBytes());
    return backlog.isFull(account);
  }

  // Safe: the query was made for this coordinator's state machines.
  @SuppressWarnings("unchecked")
  private Behavior<Command> onRunQuery(RunQuery message) {
    StateMachineQuery<M, ?> query = (StateMachineQuery<M, ?>) message.query();
    return onRound(
        new Round<>(
            BACKGROUND,
            machines.entityIds().stream().takeWhile(entityId -> query.isAwaited()).iterator(),
            entityId -> machines.query(entityId, query),
            () -> false,
            query::answered,
            query::answered));
  }

  private Behavior<Command> onTopicsChanged() {
    machines.imageChanged(leadership.image().get());
    awaitImage();
    if (isShowingImage) {
      // Each round has a list of all entities.
      hasNewerImage = true;
      return this;
    }
    return onRound(imageRound());
  }

  private Round<String> imageRound() {
    isShowingImage = true;
    hasNewerImage = false;
    return new Round<>(
        BACKGROUND,
        machines.entityIds().iterator(),
        entityId -> machines.queue(entityId, this::beginSteps),
        () -> false,
        this::imageShown,
        () -> {});
  }

  private void imageShown() {
    isShowingImage = false;
    if (hasNewerImage) {
      getContext().getSelf().tell(imageRound());
    }
  }

  private void awaitImage() {
    if (++awaitedImages == 1) {
      timers.startSingleTimer(new ImageOverdue(), OLD_IMAGE_MAX);
    }
  }

  private Behavior<Command> onImageOverdue() {
    return onRound(
        new Round<>(
            OVERDUE,
            machines.entityIds().iterator(),
            machines::catchUp,
            this::hasFullBacklog,
            this::overdueImageShown,
            () -> {}));
  }

  private void overdueImageShown() {
    boolean hasChangedAgain = awaitedImages > 1;
    awaitedImages = 0;
    if (hasChangedAgain) {
      awaitImage();
    }
  }

  private Behavior<Command> onRound(Round<?> round) {
    turns.offer(round.account(), round, new Work(() -> advance(round), round::undelivered));
    return proceed();
  }

  private void advance(Round<?> round) {
    long endNanos = shared.clock().nanoTime() + CoordinatorTurns.TURN.toNanos();
    for (int i = 0; i < ENTITIES_PER_BATCH && round.step(); i++) {
      if (shared.clock().nanoTime() - endNanos >= 0) {
        break;
      }
    }
    if (machines.failure() != null) {
      round.undelivered();
    } else if (!round.rest().hasNext()) {
      round.end().run();
    } else if (round.mustWait().getAsBoolean()) {
      timers.startSingleTimer(round, Duration.ofMillis(TIMER_MS_MIN));
    } else {
      getContext().getSelf().tell(round);
    }
  }

  private Behavior<Command> onTimeReached() {
    armedForMs = StateMachineTimers.NEVER;
    machines.timeReached(DEADLINES_PER_BATCH, this::beginSteps);
    return proceed();
  }

  private void beginSteps(AccountQueue queue) {
    String payer = RunningStateMachines.payerOf(queue);
    Round<String> steps =
        new Round<>(
            queue.account(),
            queue,
            machines::step,
            () -> hasFullBacklog(payer),
            queue::close,
            () -> {});
    getContext().getSelf().tell(steps);
  }

  /** After each call of state machines: sets their timer, or stops if one cannot go on. */
  private Behavior<Command> proceed() {
    backlog.resize(appends.heldBytes());
    Failure failure = machines.failure();
    if (failure != null) {
      logger.error(
          "{}: the state machine of {} failed; reloading the partition",
          leadership.id().topicPartition(),
          ClientNames.kept(failure.entityId()),
          failure.fault());
      return end();
    }
    long nextMs = machines.nextDeadlineMs();
    if (nextMs < armedForMs) {
      armedForMs = nextMs;
      long delayMs = Math.min(TIMER_MS_MAX, nextMs - machines.monotonicMs());
      timers.startSingleTimer(
          TIME_REACHED, TIME_REACHED, Duration.ofMillis(Math.max(TIMER_MS_MIN, delayMs)));
    }
    return this;
  }

  // Appending.

  private final class Writes implements WriteQueue {
    @Override
    public void offer(PendingWrite write) {
      appends.offer(write);
      long pauseMs =
          shared.pacing().pauseMsAfter(write, partition.view(), shared.clock().nanoTime());
      if (pauseMs > 0) {
        if (paced.add(write.account())) {
          turns.dismiss(write.account());
          dropAbandonedSoon();
        }
        timers.startSingleTimer(new PauseEnded(write.account()), Duration.ofMillis(pauseMs));
      }
      if (mustPause(write.account())) {
        turns.pause(write.account());
      }
      appendSoon();
    }

    @Override
    public long writeBytesMax() {
      return shared.settings().codec() == Compression.NONE ? batchBytesMax() : Long.MAX_VALUE;
    }

    @Override
    public long batchBytesMax() {
      return partition.view().config().batchBytesMax();
    }

    @Override
    public boolean hasRoomFor(String account, long bytes) {
      return backlog.hasRoomFor(account, bytes);
    }
  }

  private boolean mustPause(String account) {
    return appends.isCrowdedBy(account) || paced.contains(account);
  }

  private Behavior<Command> onPauseEnded(PauseEnded ended) {
    paced.remove(ended.account());
    servedInPause.remove(ended.account());
    turns.resumeUnless(this::mustPause);
    return this;
  }

  private void dropAbandonedSoon() {
    if (!paced.isEmpty() && !timers.isTimerActive(DROP_ABANDONED)) {
      timers.startSingleTimer(DROP_ABANDONED, ABANDONED_CHECK_INTERVAL);
    }
  }

  /**
   * Pauses can follow each other for minutes, and the memory of a closed connection's requests
   * cannot be taken back. Outside of pauses, such requests are still handled, as in Kafka.
   */
  private Behavior<Command> onDropAbandoned() {
    paced.forEach(turns::dropAbandoned);
    dropAbandonedSoon();
    return this;
  }

  private Behavior<Command> onEndTransaction(EndTransaction request) {
    if (appends.waitingMarkers() >= MARKERS_MAX) {
      request.done().complete(ErrorCode.NOT_ENOUGH_REPLICAS);
      return this;
    }
    appends.offer(new Marker(request.end(), request.done()));
    appendSoon();
    return this;
  }

  /** Queued behind the messages in the mailbox, which may join the same batch. */
  private void appendSoon() {
    if (!appendDue && appends.hasNext()) {
      appendDue = true;
      getContext().getSelf().tell(APPEND_NEXT);
    }
  }

  private Behavior<Command> onAppendNext() {
    appendDue = false;
    PartitionView view = partition.view();
    epochs.follow(view);
    // The log also refuses a batch that exceeds a segment, and its writes would retry together.
    int batchBytesMax = view.config().batchBytesMax();
    while (appends.hasNext()) {
      Batch batch = Objects.requireNonNull(appends.next(batchBytesMax, shared.clock().nowMs()));
      if (batch.batches() == null) {
        appends.answered(batch, batch.error());
        settle();
      } else {
        append(batch, batch.batches());
      }
    }
    turns.resumeUnless(this::mustPause);
    return proceed();
  }

  private void append(Batch batch, ValidatedBatches batches) {
    ActorRef<Command> self = getContext().getSelf();
    int leaderEpoch = epochs.current();
    partition.append(
        new AppendRequest(
            batches,
            AppendRequest.ACKS_ALL,
            shared.settings().appendTimeoutMs(),
            leaderEpoch,
            batch.guard(),
            batch.markerVersion(),
            () -> self.tell(new AppendStored(batch)),
            batch.account(),
            Requester.COORDINATOR),
        result -> self.tell(new AppendEnded(batch, leaderEpoch, result)));
  }

  private Behavior<Command> onAppendStored(AppendStored stored) {
    appends.stored(stored.batch());
    return onAppendNext();
  }

  private Behavior<Command> onAppendEnded(AppendEnded ended) {
    AppendResult result = ended.result();
    if (result.error() == ErrorCode.FENCED_LEADER_EPOCH
        && result.currentLeaderEpoch() > ended.leaderEpoch()
        && epochs.follow(result.currentLeaderEpoch())) {
      // This broker now leads in the next epoch; nothing was stored.
      appends.retry(ended.batch());
      settle();
      return onAppendNext();
    }
    AppendOutcome outcome = AppendOutcome.of(result.error());
    if (outcome == AppendOutcome.LOST) {
      logger.debug(
          "{}: coordinator of leader epoch {} stopped: {}",
          leadership.id().topicPartition(),
          epochs.current(),
          result.error());
      appends.answered(ended.batch(), result.error());
      // The next load must not miss a marker that is still on its way to the log.
      return appends.awaitsLog() ? end() : Behaviors.stopped();
    }
    if (outcome != AppendOutcome.COMMITTED) {
      logger.warn(
          "{}: coordinator append failed: {}, {}",
          leadership.id().topicPartition(),
          result.error(),
          result.message());
    }
    boolean isWithoutOthers =
        clientRecords == null
            || outcome != AppendOutcome.COMMITTED
            || clientRecords.appended(result.baseOffset(), recordCount(ended.batch()));
    appends.answered(ended.batch(), isWithoutOthers ? result.error() : ErrorCode.REQUEST_TIMED_OUT);
    settle();
    return isWithoutOthers ? onAppendNext() : loadAgain();
  }

  private static int recordCount(Batch batch) {
    ValidatedBatches batches = batch.batches();
    return batches == null ? 0 : batches.recordCount();
  }

  private void settle() {
    for (Settled settled = appends.settle(); settled != null; settled = appends.settle()) {
      machines.settle(settled, turns::respond);
    }
  }

  /** Either the coordinator's own records, or those of clients. */
  private Behavior<Command> onRecordsCommitted() {
    if (clientRecords == null) {
      return this;
    }
    if (!appends.awaitsAnswers() && clientRecords.exist()) {
      return loadAgain();
    }
    clientRecords.watch();
    return this;
  }

  private Behavior<Command> loadAgain() {
    logger.info(
        "{}: clients wrote records directly; reloading the partition",
        leadership.id().topicPartition());
    return end();
  }

  private Behavior<Command> onLeadsOn(LeadsOn leadsOn) {
    epochs.extend(leadsOn.leaderEpoch());
    return this;
  }

  // Stopping.

  private Behavior<Command> onStop(Stop stop) {
    return stop.nodeStops() ? Behaviors.stopped() : end();
  }

  /** Refuses what waits, and stops after the last response to an append: the next load needs it. */
  private Behavior<Command> end() {
    if (!appends.awaitsAnswers()) {
      return Behaviors.stopped();
    }
    leadership.handle().deactivate();
    held.abandon();
    turns.abandon();
    machines.stopAll();
    return Behaviors.receive(Command.class)
        .onMessage(AppendEnded.class, this::onLastAppends)
        .onMessage(Stop.class, Stop::nodeStops, stop -> Behaviors.stopped())
        .onAnyMessage(message -> {
          if (message instanceof Undeliverable request) {
            request.undelivered();
          }
          return Behaviors.same();
        })
        .onSignal(PostStop.class, signal -> onPostStop())
        .build();
  }

  private Behavior<Command> onLastAppends(AppendEnded ended) {
    appends.answered(ended.batch(), ended.result().error());
    return appends.awaitsAnswers() ? Behaviors.same() : Behaviors.stopped();
  }

  private Behavior<Command> onPostStop() {
    release();
    return this;
  }

  private void release() {
    leadership.handle().deactivate();
    held.abandon();
    turns.abandon();
    if (clientRecords != null) {
      clientRecords.cancel();
    }
    machines.stopAll();
    appends.close(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    backlog.resize(0);
  }
}
