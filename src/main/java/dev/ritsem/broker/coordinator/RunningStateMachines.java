package dev.ritsem.broker.coordinator;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.concurrent.HeapExhaustion;
import dev.ritsem.base.limit.ClientNames;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.limit.Shrinking;
import dev.ritsem.broker.coordinator.AppendQueue.Item;
import dev.ritsem.broker.coordinator.AppendQueue.Marker;
import dev.ritsem.broker.coordinator.AppendQueue.Settled;
import dev.ritsem.broker.coordinator.DueEntities.AccountQueue;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.wire.transport.BoundedLog;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * The state machines of one partition and their timers. A state machine is created for its first
 * request, and removed when it has nothing to keep. Used by the {@link PartitionCoordinator} alone,
 * on its thread.
 *
 * <p>An entity whose timer is due, or that has to see new topics, waits for a {@link #step} in the
 * queue of its {@link StateMachineCore#user}. So slow entities hold up only those of the same user.
 *
 * @param <E> events
 * @param <Q> requests
 * @param <M> the state machines
 */
final class RunningStateMachines<
    E, Q extends CoordinatorRequest, M extends CoordinatorStateMachine<E, Q>> {
  private static final long NANOS_PER_MS = 1_000_000L;

  /**
   * The account of entities that no client has used since the load, so that none waits for them.
   */
  private static final String UNUSED = "(unused)";

  /** The same for those that have been slow. */
  private static final String UNUSED_AND_SLOW = "(unused and slow)";

  private final CoordinatorParts<E, Q, M> shared;
  private final StateMachineFactory<M> factory;
  private final WriteQueue writes;
  private final BoundedLog faults;
  private final Map<String, StateMachineCore<E, Q, M>> running = Shrinking.map();
  private final EntityDeadlines deadlines = new EntityDeadlines();
  private final DueEntities due = new DueEntities();
  private final AwaitedTransactions openTransactions = new AwaitedTransactions();

  private ClusterImage image;
  private @Nullable Failure failure;

  /** A state machine that has failed and could not be replaced. */
  record Failure(String entityId, Throwable fault) {}

  /**
   * @param image the newest one
   * @param writes receives the records to append
   */
  RunningStateMachines(
      CoordinatorParts<E, Q, M> shared,
      StateMachineFactory<M> factory,
      ClusterImage image,
      WriteQueue writes) {
    this.shared = shared;
    this.factory = factory;
    this.image = image;
    this.writes = writes;
    this.faults = new BoundedLog(LoggerFactory.getLogger(StateMachineCore.class), shared.clock());
  }

  int size() {
    return running.size();
  }

  private boolean isRunning(String entityId) {
    return running.containsKey(entityId);
  }

  /** The entities at the moment. */
  List<String> entityIds() {
    return List.copyOf(running.keySet());
  }

  /** The last failure, after which the partition has to be loaded again; null if there is none. */
  @Nullable Failure failure() {
    return failure;
  }

  /** Adds the open transactions of loaded entities. */
  void loaded(Map<Long, Set<String>> transactions) {
    transactions.forEach((producerId, entityIds) ->
        entityIds.forEach(entityId -> openTransactions.add(producerId, entityId)));
  }

  /** Starts a loaded state machine. */
  void start(String entityId, M machine) {
    add(entityId, machine);
    call(entityId, core -> core.loaded(image));
  }

  private void add(String entityId, M machine) {
    running.put(
        entityId,
        new StateMachineCore<>(
            entityId,
            machine,
            factory,
            shared.format(),
            shared.clock(),
            shared.lease(),
            new EntityMemory(shared.memory(), shared.use(), entityId),
            faults,
            writes));
  }

  /** Passes a request to its state machine, which is created if necessary. */
  void handle(Q request) {
    String entityId = request.entityId();
    if (isRunning(entityId)) {
      call(
          entityId,
          core -> {
            core.catchUp(image);
            core.handle(request);
          });
    } else {
      add(entityId, factory.create(entityId));
      call(
          entityId,
          core -> {
            core.loaded(image);
            core.handle(request);
          });
    }
  }

  /** Calls a state machine if it is running, and removes it if it has nothing to keep then. */
  private void call(String entityId, Consumer<StateMachineCore<E, Q, M>> work) {
    StateMachineCore<E, Q, M> core = running.get(entityId);
    if (core == null) {
      return;
    }
    try {
      work.accept(core);
      if (core.isIdle()) {
        remove(entityId, core);
      } else {
        core.waitsFor(openTransactions.countOf(entityId));
        // Not the request's copy of the ID, which is not charged.
        deadlines.atLatest(core.entityId(), core.nextDeadlineMs());
      }
    } catch (RuntimeException | Error fault) {
      HeapExhaustion.report(fault);
      failure = new Failure(entityId, fault);
      remove(entityId, core);
    }
  }

  private void remove(String entityId, StateMachineCore<E, Q, M> core) {
    running.remove(entityId);
    deadlines.remove(entityId);
    due.remove(entityId);
    openTransactions.forget(entityId);
    core.unloaded();
  }

  /** Asks a state machine, unless it was removed. */
  void query(String entityId, StateMachineQuery<M, ?> query) {
    StateMachineCore<E, Q, M> core = running.get(entityId);
    if (core != null) {
      query.ask(core.machine());
    }
  }

  /** Sets the image that an entity sees before its next request or {@link #step}. */
  void imageChanged(ClusterImage changed) {
    image = changed;
  }

  /**
   * Queues an entity for a {@link #step}, unless it was removed.
   *
   * @param onNewQueue see {@link DueEntities#add}
   */
  void queue(String entityId, Consumer<AccountQueue> onNewQueue) {
    StateMachineCore<E, Q, M> core = running.get(entityId);
    if (core != null) {
      due.add(accountOf(core), core.entityId(), onNewQueue);
    }
  }

  private static String accountOf(StateMachineCore<?, ?, ?> core) {
    if (!core.user().equals(MemoryBudget.NODE)) {
      return core.user();
    }
    return core.wasSlow() ? UNUSED_AND_SLOW : UNUSED;
  }

  /** The account that the writes of a queue's steps are charged to. */
  static String payerOf(AccountQueue queue) {
    String account = queue.account();
    return account.equals(UNUSED) || account.equals(UNUSED_AND_SLOW) ? MemoryBudget.NODE : account;
  }

  void step(String entityId) {
    call(entityId, core -> core.step(image));
  }

  /** Shows the image to an entity that has not seen it. Its timers still wait for its step. */
  void catchUp(String entityId) {
    call(entityId, core -> core.catchUp(image));
  }

  /** When to call {@link #timeReached}, on the monotonic clock. */
  long nextDeadlineMs() {
    return deadlines.nextMs();
  }

  /** The monotonic time in ms, for {@link #nextDeadlineMs}. */
  long monotonicMs() {
    return shared.clock().nanoTime() / NANOS_PER_MS;
  }

  /**
   * {@link #queue Queues} the entities whose timers are due.
   *
   * @param entitiesMax the others stay due
   */
  void timeReached(int entitiesMax, Consumer<AccountQueue> onNewQueue) {
    long nowMs = monotonicMs();
    for (int i = 0; i < entitiesMax; i++) {
      String entityId = deadlines.takeDue(nowMs);
      if (entityId == null) {
        return;
      }
      queue(entityId, onNewQueue);
    }
  }

  /** Passes the result of an append to its entities, whose responses take turns. */
  void settle(Settled settled, AnswerTurns turns) {
    ErrorCode clientError = AppendOutcome.clientError(settled.error());
    for (Item item : settled.batch().items()) {
      PendingWrite write = item.write();
      Marker marker = item.marker();
      if (write != null) {
        if (clientError == ErrorCode.UNKNOWN_SERVER_ERROR) {
          StateMachineCore<E, Q, M> core = running.get(write.entityId());
          String name = core == null ? ClientNames.kept(write.entityId()) : core.name();
          faults.warn(name + ": the log has refused a change: " + settled.error());
        }
        settle(write, settled.outcome(), clientError, turns);
      } else if (marker != null) {
        if (settled.outcome() == AppendOutcome.COMMITTED) {
          transactionEnded(marker.end().producerId(), marker.end().committed());
        }
        marker.done().complete(settled.error());
      }
    }
  }

  private void settle(
      PendingWrite write, AppendOutcome outcome, ErrorCode clientError, AnswerTurns turns) {
    if (write.isTransactional() && outcome != AppendOutcome.REFUSED) {
      openTransactions.add(write.producerId(), write.entityId());
    }
    call(write.entityId(), core -> core.settled(write.number(), outcome, clientError, turns));
  }

  private void transactionEnded(long producerId, boolean committed) {
    for (String entityId : openTransactions.end(producerId)) {
      call(entityId, core -> core.transactionEnded(producerId, committed));
    }
  }

  /** Fails the requests that wait, because this broker no longer coordinates the partition. */
  void stopAll() {
    running.values().forEach(StateMachineCore::unloaded);
    running.clear();
  }
}
