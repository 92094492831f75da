package dev.ritsem.broker.coordinator;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.base.concurrent.Waiter;
import dev.ritsem.broker.coordinator.PartitionCoordinator.CheckLeadership;
import dev.ritsem.broker.coordinator.PartitionCoordinator.Command;
import dev.ritsem.broker.coordinator.PartitionCoordinator.HoldExpired;
import dev.ritsem.broker.coordinator.PartitionCoordinator.LeadsOn;
import dev.ritsem.broker.coordinator.PartitionCoordinator.LoadEnded;
import dev.ritsem.broker.coordinator.PartitionCoordinator.Request;
import dev.ritsem.broker.coordinator.PartitionCoordinator.Stop;
import dev.ritsem.broker.coordinator.PartitionCoordinator.TopicsChanged;
import dev.ritsem.broker.coordinator.PartitionLoader.Loaded;
import dev.ritsem.broker.log.read.LogView;
import dev.ritsem.broker.replication.Partition;
import dev.ritsem.broker.replication.PartitionView;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The first state of a coordinator: waits until this broker leads and all that was appended before
 * is committed, then loads the partition. Requests wait in {@link HeldRequests}. {@link
 * PartitionCoordinator} follows.
 *
 * @param <E> events
 * @param <Q> requests
 * @param <M> the state machines
 */
final class PartitionLoading<
        E, Q extends CoordinatorRequest, M extends CoordinatorStateMachine<E, Q>>
    extends AbstractBehavior<Command> {
  /** How often to check for the leadership while there is no notification of it. */
  private static final Duration CHECK_INTERVAL = Duration.ofMillis(25);

  /** So many accounts give their turns to one load. Each takes a little memory until it ends. */
  private static final int ASKING_MAX = 100;

  private static final Logger logger = LoggerFactory.getLogger(PartitionLoading.class);
  private static final long NANOS_PER_MS = 1_000_000L;
  private static final CheckLeadership CHECK_LEADERSHIP = new CheckLeadership();

  private final CoordinatorParts<E, Q, M> shared;
  private final PartitionLeadership leadership;
  private final TimerScheduler<Command> timers;
  private final StateMachineFactory<M> factory;
  private final long begunNanos;
  private final HeldRequests held = new HeldRequests();

  /** The accounts that have sent a request, also if it was refused. */
  private final Set<String> asking = new LinkedHashSet<>();

  private @Nullable LoadTurn turn;

  /**
   * The end of what earlier coordinators may have appended; loading waits until it is committed.
   */
  private long loadUpTo;

  private @Nullable Waiter waiter;

  /** The partition whose log the loader reads. */
  private @Nullable Partition partition;

  /** Read by the loader on its own thread. */
  private volatile boolean stopped;

  private PartitionLoading(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      CoordinatorParts<E, Q, M> shared,
      PartitionLeadership leadership) {
    super(context);
    this.shared = shared;
    this.leadership = leadership;
    this.timers = timers;
    this.factory = shared.factories().inEpoch(leadership.epochs().current());
    this.begunNanos = shared.clock().nanoTime();
    timers.startTimerWithFixedDelay(CHECK_LEADERSHIP, CHECK_LEADERSHIP, CHECK_INTERVAL);
    leadership.handle().started(context.getSelf());
    timers.startSingleTimer(new HoldExpired(), HeldRequests.LIMIT);
    context.getSelf().tell(CHECK_LEADERSHIP);
  }

  /** Not supervised: it stops, and the supervisor loads the partition again. */
  static <E, Q extends CoordinatorRequest, M extends CoordinatorStateMachine<E, Q>>
      Behavior<Command> create(CoordinatorParts<E, Q, M> shared, PartitionLeadership leadership) {
    return Behaviors.setup(context ->
        Behaviors.withTimers(
            timers -> new PartitionLoading<E, Q, M>(context, timers, shared, leadership)));
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(CheckLeadership.class, message -> onCheckLeadership())
        .onMessage(LoadEnded.class, this::onLoadEnded)
        .onMessage(Request.class, this::onRequest)
        .onMessage(HoldExpired.class, message -> onHoldExpired())
        .onMessage(TopicsChanged.class, message -> this) // The coordinator begins with the newest.
        .onMessage(LeadsOn.class, this::onLeadsOn)
        .onMessage(Stop.class, message -> Behaviors.stopped())
        .onSignal(PostStop.class, signal -> onPostStop())
        .build();
  }

  private Behavior<Command> onCheckLeadership() {
    Partition led = partition == null ? leadership.replica().get() : null;
    if (led == null) {
      return this;
    }
    PartitionView view = led.view();
    LogView log = view.log();
    cancelWaiter();
    if (log != null && leadership.epochs().follow(view)) {
      // Not the start of the epoch: an earlier coordinator may have appended in the same epoch.
      loadUpTo = Math.max(loadUpTo, log.logEndOffset());
      if (log.highWatermark() >= loadUpTo) {
        timers.cancel(CHECK_LEADERSHIP);
        partition = led;
        load(log);
        return this;
      }
    }
    // Without a log there is no offset to wait for: the timer checks again.
    if (log != null) {
      ActorRef<Command> self = getContext().getSelf();
      waiter = led.awaitProgress(log.highWatermark(), false, () -> self.tell(CHECK_LEADERSHIP));
    }
    return this;
  }

  private void load(LogView log) {
    PartitionLoader<E, M> loader =
        new PartitionLoader<>(
            shared.format(), factory, shared.settings().loadBufferBytes(), () -> stopped);
    turn = shared.loads().apply(log.sizeInBytes());
    getContext()
        .pipeToSelf(CompletableFuture.supplyAsync(() -> loader.load(log), turn), LoadEnded::new);
    asking.forEach(turn::askedBy);
  }

  // The loader of this actor made it.
  @SuppressWarnings("unchecked")
  private Behavior<Command> onLoadEnded(LoadEnded end) {
    Loaded<M> loaded = (Loaded<M>) end.loaded();
    Throwable fault = CompletionCause.ofNullable(end.fault());
    if (fault instanceof UnreadableRecord) {
      // Health shows an actor that keeps failing. Damage and failed disks have reports of their
      // own.
      throw new IllegalStateException(
          leadership.id().topicPartition() + ": failed to load the coordinator", fault);
    }
    if (loaded == null) {
      logger.error(
          "{}: failed to load the coordinator; retrying after a backoff",
          leadership.id().topicPartition(),
          fault);
      return Behaviors.stopped();
    }
    if (partition == null || !leadership.epochs().follow(partition.view())) {
      return Behaviors.stopped();
    }
    logger.debug(
        "{}: loaded in leader epoch {}: {} state machines from {} records in {} ms",
        leadership.id().topicPartition(),
        leadership.epochs().current(),
        loaded.machines().size(),
        loaded.recordCount(),
        (shared.clock().nanoTime() - begunNanos) / NANOS_PER_MS);
    return new PartitionCoordinator<>(
            getContext(), timers, shared, leadership, partition, factory, held)
        .start(loaded);
  }

  private Behavior<Command> onRequest(Request request) {
    held.add(request);
    if (asking.size() < ASKING_MAX && asking.add(request.account()) && turn != null) {
      turn.askedBy(request.account());
    }
    return this;
  }

  private Behavior<Command> onHoldExpired() {
    held.expire();
    return this;
  }

  private Behavior<Command> onLeadsOn(LeadsOn leadsOn) {
    leadership.epochs().extend(leadsOn.leaderEpoch());
    return this;
  }

  private Behavior<Command> onPostStop() {
    stopped = true;
    leadership.handle().deactivate();
    held.abandon();
    cancelWaiter();
    return this;
  }

  private void cancelWaiter() {
    if (waiter != null) {
      waiter.cancel();
      waiter = null;
    }
  }
}
