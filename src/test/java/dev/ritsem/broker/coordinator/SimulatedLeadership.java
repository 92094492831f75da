package dev.ritsem.broker.coordinator;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.LeadershipLease;
import dev.ritsem.base.SystemTopics;
import dev.ritsem.base.TransactionEnd;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.limit.MemoryUse;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.coordinator.AppendQueue.Batch;
import dev.ritsem.broker.coordinator.AppendQueue.Marker;
import dev.ritsem.broker.coordinator.AppendQueue.Settled;
import dev.ritsem.broker.coordinator.PartitionLoader.Loaded;
import dev.ritsem.broker.log.read.LogView;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.replication.role.AppendRequest;
import dev.ritsem.broker.replication.role.AppendRequest.Requester;
import dev.ritsem.wire.record.Compression;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * The coordinator of a partition, for one leadership, for a simulation that has the partition. All
 * but the actor is the runtime's own: the loader, the queue and the state machines.
 *
 * @param <E> events
 * @param <Q> requests
 * @param <M> the machine
 */
public final class SimulatedLeadership<
    E, Q extends CoordinatorRequest, M extends CoordinatorStateMachine<E, Q>> {
  private static final int LOAD_BUFFER_BYTES = 10_000;
  private static final int BATCH_BYTES_MAX = 2_000;
  private static final int APPEND_TIMEOUT_MS = 500;

  private static final CoordinatorTopic TOPIC =
      new CoordinatorTopic(SystemTopics.CONSUMER_OFFSETS, 1, 1, Map.of());

  private final int leaderEpoch;
  private final Clock clock;
  private final Appender appender;
  private final Executor mailbox;
  private final AppendQueue appends = new AppendQueue(Compression.NONE, (account, bytes) -> {});
  private final RunningStateMachines<E, Q, M> machines;

  private boolean isOver;

  /** Takes appends to the partition, if this is still the newest leadership. */
  @FunctionalInterface
  public interface Appender {
    void append(AppendRequest request, Consumer<ErrorCode> listener);
  }

  /**
   * Loads the partition and begins to serve.
   *
   * @param log completely committed
   * @param mailbox receives the partition's messages
   */
  public SimulatedLeadership(
      StateMachineFactory<M> factory,
      CoordinatorEventFormat<E> format,
      int leaderEpoch,
      LogView log,
      Clock clock,
      Appender appender,
      Executor mailbox) {
    this.leaderEpoch = leaderEpoch;
    this.clock = clock;
    this.appender = appender;
    this.mailbox = mailbox;
    Loaded<M> loaded =
        new PartitionLoader<>(format, factory, LOAD_BUFFER_BYTES, () -> false).load(log);
    this.machines =
        new RunningStateMachines<>(
            new CoordinatorParts<>(
                new CoordinatorSettings(
                    TOPIC, Compression.NONE, LOAD_BUFFER_BYTES, APPEND_TIMEOUT_MS),
                format,
                StateMachineFactories.always(factory),
                clock,
                LeadershipLease.ALWAYS,
                bytes -> Runnable::run,
                MemoryBudget.unlimited(),
                MemoryUse.GROUPS,
                new AppendBacklog(Long.MAX_VALUE),
                new WritePacing(() -> 0),
                new ConcurrentHashMap<>()),
            factory,
            ClusterImage.EMPTY,
            appends::offer);
    machines.loaded(loaded.openTransactions());
    loaded.machines().forEach(machines::start);
    appendNext();
  }

  /** Whether another coordinator must start, if the partition is still led here. */
  public boolean isOver() {
    return isOver;
  }

  public void handle(Q request) {
    if (isOver) {
      request.refuse(ErrorCode.NOT_COORDINATOR, null);
    } else {
      machines.handle(request);
      appendNext();
    }
  }

  /** Writes the marker of a transaction. */
  public void endTransaction(TransactionEnd end, Consumer<ErrorCode> answer) {
    if (isOver) {
      answer.accept(ErrorCode.NOT_LEADER_OR_FOLLOWER);
      return;
    }
    CompletableFuture<ErrorCode> done = new CompletableFuture<>();
    appends.offer(new Marker(end, done));
    done.minimalCompletionStage().thenAccept(answer);
    appendNext();
  }

  /** The leadership is over. */
  public void resign() {
    if (!isOver) {
      isOver = true;
      machines.stopAll();
      appends.close(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    }
  }

  private void appendNext() {
    RunningStateMachines.Failure failure = machines.failure();
    if (failure != null) {
      throw new AssertionError(failure.entityId() + " has failed", failure.fault());
    }
    Batch batch = appends.next(BATCH_BYTES_MAX, clock.nowMs());
    if (batch == null) {
      return;
    }
    if (batch.batches() == null) {
      throw new AssertionError("a write that is too large: " + batch);
    }
    appender.append(
        new AppendRequest(
            batch.batches(),
            AppendRequest.ACKS_ALL,
            APPEND_TIMEOUT_MS,
            leaderEpoch,
            batch.guard(),
            batch.markerVersion(),
            () -> mailbox.execute(() -> stored(batch)),
            batch.account(),
            Requester.COORDINATOR),
        error -> mailbox.execute(() -> answered(batch, error)));
    appendNext();
  }

  private void stored(Batch batch) {
    if (!isOver) {
      appends.stored(batch);
      appendNext();
    }
  }

  private void answered(Batch batch, ErrorCode error) {
    if (isOver) {
      return;
    }
    if (AppendOutcome.of(error) == AppendOutcome.LOST) {
      resign();
      return;
    }
    appends.answered(batch, error);
    for (Settled settled = appends.settle(); settled != null; settled = appends.settle()) {
      machines.settle(settled, StateMachineDriver.AT_ONCE);
    }
    appendNext();
  }
}
