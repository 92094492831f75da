package dev.ritsem.broker.replication.replica;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.javadsl.Behaviors;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.limit.MemoryUse;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.broker.replication.dispatch.ActorDispatchers;
import dev.ritsem.broker.replication.role.Batches;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;

/** Logs that roll faster than the disk flushes. */
class FlushBacklogTest extends LogOwnerFixture {
  private static final LogConfig AWAITED =
      LogConfig.defaults().with(TopicSettings.FLUSH_MESSAGES, 1L);

  private final Queue<Runnable> pool = new ConcurrentLinkedQueue<>();
  private final Executor blockingIo = pool::add;

  @Test
  void aBacklogIsFlushedInStepsAlsoWithoutARole() {
    ReplicaHandle partition = flushing(LogConfig.defaults(), 40);

    assertThat(step(partition)).isEqualTo(16);
    assertThat(step(partition)).isEqualTo(32);
    assertThat(step(partition)).isEqualTo(40);
    assertThat(pool).isEmpty();
  }

  @Test
  void anAppendIsAcknowledgedOnlyAfterTheLastStep() {
    ReplicaHandle partition = flushing(AWAITED, 20);
    owner(partition).tell(lead(EPOCH, SELF));
    CompletableFuture<ErrorCode> answer = new CompletableFuture<>();
    partition.append(Batches.allReplicas("a"), result -> answer.complete(result.error()));
    settle(partition);

    assertThat(step(partition)).isEqualTo(16);
    assertThat(answer).isNotDone();
    assertThat(step(partition)).isEqualTo(21);
    assertThat(answer).isCompletedWithValue(ErrorCode.NONE);
  }

  @Test
  void backlogsTakeOnlyAPartOfThePoolForEachDirectory() {
    fillTurns();
    assertThat(pool).isEmpty();
    flushing(AWAITED, 2);
    assertThat(pool).isEmpty();

    flushes = new FlushRounds();
    assertThat(step(flushing(AWAITED, 2))).isEqualTo(2);
  }

  @Test
  void appendsDoNotWaitForATurnAfterOneRoll() {
    fillTurns();

    assertThat(step(flushing(AWAITED, 1))).isEqualTo(1);
  }

  @Test
  void aFlushByTimeDoesNotWaitForATurnAfterOneRoll() {
    fillTurns();

    assertThat(step(flushing(LogConfig.defaults().with(TopicSettings.FLUSH_MS, 100L), 1))).isOne();
  }

  @Test
  void segmentsThatWereFlushedBeforeATruncationNeedNoTurn() {
    fillTurns();
    ReplicaHandle partition = flushing(AWAITED, 0);
    Log log = Objects.requireNonNull(partition.log());
    roll(log, 40);
    log.flush();
    log.truncateTo(39);
    log.appendAsLeader(Batches.leaderOnly("a").batches(), 0);
    owner(partition).tell(new LogOwnerCommand.Maintain(LogOwnerCommand.Maintenance.FLUSH));
    settle(partition);

    assertThat(step(partition)).isEqualTo(40);
    assertThat(log.hasUnflushedClosedSegments()).isFalse();
  }

  @Test
  void aTruncationPassesAFlushThatWaitsForItsTurn() {
    fillTurns();
    directory = temporary.resolve("topic-0");
    Log log = openLog(AWAITED);
    roll(log, 3);
    ReplicaHandle partition = partition(AWAITED);
    TestProbe<LogTasks.Task> ended = actors.probe(LogTasks.Task.class);
    actors.spawn(
        Behaviors.<LogOwnerCommand>setup(context -> {
          LogTasks tasks = new LogTasks(partition, clock, blockingIo, context);
          tasks.flushUnlessBusy(log);
          tasks.truncateSoon(() -> log.truncateTo(1), log);
          return Behaviors.receiveMessage(done -> {
            ended.ref().tell(((LogOwnerCommand.TaskDone) done).task());
            tasks.ended();
            tasks.doNext(log);
            return Behaviors.same();
          });
        }),
        "tasks",
        ActorDispatchers.eventLoop(0));

    for (LogTasks.Task expected : List.of(LogTasks.Task.TRUNCATION, LogTasks.Task.FLUSH)) {
      Runnable task = ended.awaitAssert(() -> pool.remove());
      task.run();
      ended.expectMessage(expected);
    }
    assertThat(log.recoveryPoint()).isOne();
  }

  @Test
  void aFlushWithoutATurnLeavesLaterSegmentsToOne() {
    ReplicaHandle partition = flushing(AWAITED, 1);
    roll(Objects.requireNonNull(partition.log()), 10);

    assertThat(step(partition)).isEqualTo(1);
    assertThat(step(partition)).isEqualTo(11);
  }

  @Test
  void closingFlushesEverythingWithoutATurn() {
    fillTurns();
    ReplicaHandle partition = flushing(LogConfig.defaults(), 40);
    Log log = Objects.requireNonNull(partition.log());
    TestProbe<LogOwner.Closed> closed = actors.probe(LogOwner.Closed.class);
    owner(partition)
        .tell(new LogOwnerCommand.Close(ErrorCode.NOT_LEADER_OR_FOLLOWER, closed.ref()));
    settle(partition);

    pool.remove().run();

    assertThat(closed.receiveMessage().clean()).isTrue();
    assertThat(log.recoveryPoint()).isEqualTo(40);
  }

  @Test
  void aDeletedLogIsChargedUntilItIsGone() {
    fillTurns();
    ReplicaHandle partition = flushing(LogConfig.defaults(), 40);
    long charged = partition.memory().used(MemoryUse.SEGMENTS);
    owner(partition).tell(new LogOwnerCommand.Delete(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION));
    settle(partition);
    assertThat(partition.memory().used(MemoryUse.SEGMENTS)).isPositive().isEqualTo(charged);

    pool.remove().run();

    parent.expectTerminated(owner(partition));
    assertThat(partition.memory().used(MemoryUse.SEGMENTS)).isEqualTo(charged - 40 * 2_500);
  }

  @Test
  void anOwnerThatIsStoppedWhileDeletingReleasesTheCharge() {
    ReplicaHandle partition = flushing(LogConfig.defaults(), 2);
    owner(partition).tell(new LogOwnerCommand.Delete(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION));
    settle(partition);
    assertThat(partition.memory().used(MemoryUse.SEGMENTS)).isPositive();

    actors.kit().stop(owner(partition));

    assertThat(partition.memory().used(MemoryUse.SEGMENTS)).isZero();
  }

  /** The disk hangs in as many flushes as may run. */
  private void fillTurns() {
    for (int i = 0; i < 4; i++) {
      flushing(LogConfig.defaults(), 2);
    }
    pool.clear();
  }

  private ReplicaHandle flushing(LogConfig config, int closedSegments) {
    directory = temporary.resolve("disk" + owners.size()).resolve("topic-0");
    Log log = openLog(config);
    roll(log, closedSegments);
    ReplicaHandle partition = partition(config);
    spawn(partition, blockingIo)
        .tell(new LogOwnerCommand.Open(CompletableFuture.completedFuture(log)));
    settle(partition);
    owner(partition).tell(new LogOwnerCommand.Maintain(LogOwnerCommand.Maintenance.FLUSH));
    settle(partition);
    return partition;
  }

  private void roll(Log log, int times) {
    for (int i = 0; i < times; i++) {
      log.appendAsLeader(Batches.leaderOnly("a").batches(), 0);
      log.roll();
    }
  }

  /** Runs one task, and returns the recovery point. */
  private long step(ReplicaHandle partition) {
    pool.remove().run();
    settle(partition);
    return Objects.requireNonNull(partition.log()).recoveryPoint();
  }

  /** Waits until the owner has processed its messages, and those that it has sent itself. */
  private void settle(ReplicaHandle partition) {
    for (int i = 0; i < 2; i++) {
      LogOwnerCommand.ListProducers request =
          new LogOwnerCommand.ListProducers(new CompletableFuture<>(), partition);
      owner(partition).tell(request);
      request.reply().handle((listing, refusal) -> true).join();
    }
  }
}
