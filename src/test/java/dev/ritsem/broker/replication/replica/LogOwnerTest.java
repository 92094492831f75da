package dev.ritsem.broker.replication.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.LeaderEpoch;
import dev.ritsem.base.OffsetAndEpoch;
import dev.ritsem.base.WireException;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.limit.MemoryUse;
import dev.ritsem.broker.log.CleanableLog;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.compaction.CleanerLimits;
import dev.ritsem.broker.log.compaction.LogCompaction;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.broker.log.disk.BrokenLogException;
import dev.ritsem.broker.log.manifest.LogManifest;
import dev.ritsem.broker.metadata.topic.AlterPartitionResult;
import dev.ritsem.broker.metadata.topic.IsrMember;
import dev.ritsem.broker.metadata.topic.IsrProposal;
import dev.ritsem.broker.metadata.topic.PartitionRecovery;
import dev.ritsem.broker.replication.DeleteRecordsResult;
import dev.ritsem.broker.replication.PartitionView;
import dev.ritsem.broker.replication.Role;
import dev.ritsem.broker.replication.fetch.FollowerFetchListener;
import dev.ritsem.broker.replication.fetch.FollowerFetchRequest;
import dev.ritsem.broker.replication.fetch.FollowerFetchResponse;
import dev.ritsem.broker.replication.fetch.FollowerId;
import dev.ritsem.broker.replication.role.AppendRequest;
import dev.ritsem.broker.replication.role.AppendResult;
import dev.ritsem.broker.replication.role.Batches;
import dev.ritsem.broker.replication.role.FollowerLink;
import dev.ritsem.broker.replication.role.IsrHandover;
import dev.ritsem.broker.replication.role.LeaderAndIsr;
import dev.ritsem.broker.replication.role.Leaders;
import dev.ritsem.testing.Patience;
import dev.ritsem.wire.record.RecordBatch;
import dev.ritsem.wire.record.ValidatedBatches;
import java.lang.ref.WeakReference;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicIntegerArray;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class LogOwnerTest extends LogOwnerFixture {
  @Test
  void aLeaderStoresCommitsAndAnswersOnItsLoop() {
    ReplicaHandle partition = leading(LogConfig.defaults(), AT_ONCE, SELF);
    LinkedBlockingQueue<String> threads = new LinkedBlockingQueue<>();
    partition.append(
        Batches.allReplicas("a", "b"),
        result -> {
          threads.add(Thread.currentThread().getName());
          answers.accept(result);
        });
    AppendResult result = answers.next();
    assertThat(result.error()).isEqualTo(ErrorCode.NONE);
    assertThat(result.currentLeaderEpoch()).isEqualTo(EPOCH.value());
    assertThat(threads).containsExactly("test-loop-0");
    PartitionView view = partition.view();
    assertThat(view.role()).isEqualTo(Role.LEADER);
    assertThat(view.leaderLog(EPOCH.value()).highWatermark()).isEqualTo(2);
  }

  @Test
  void aClientWithAnotherLeaderEpochLearnsWhichOneIsOutdated() {
    ReplicaHandle partition = leading(LogConfig.defaults(), AT_ONCE, SELF);
    assertError(partition, EPOCH.value() - 1, ErrorCode.FENCED_LEADER_EPOCH);
    assertError(partition, EPOCH.value() + 1, ErrorCode.UNKNOWN_LEADER_EPOCH);
  }

  @Test
  void aFollowerRefusesAppendsAndReads() {
    ReplicaHandle partition = leading(LogConfig.defaults(), AT_ONCE, SELF);
    owner(partition).tell(new LogOwnerCommand.Follow(EPOCH.next(), OTHER, PartitionRecovery.NONE));
    partition.append(Batches.leaderOnly("a"), answers);
    assertThat(answers.next().error()).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    assertError(partition, -1, ErrorCode.NOT_LEADER_OR_FOLLOWER);
  }

  /** The batches behind it get the same error until it comes again. */
  @Test
  void aRefusalAfterTheActorsEndIsRemembered() {
    ReplicaHandle partition = partition(LogConfig.defaults());
    AppendRequest request =
        new AppendRequest(Batches.of(7, 0, "a"), AppendRequest.ACKS_ALL, 30_000);
    UndeliveredRequests.answer(new LogOwnerCommand.Append(request, answers, partition));
    assertThat(answers.next().error()).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);

    ValidatedBatches next = Batches.of(7, 1, "b");
    assertThat(
            partition
                .refusedBatches()
                .errorForGapBefore(
                    RecordBatch.at(next.buffer(), next.buffer().position()), 0, false))
        .isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
  }

  @Test
  void tooFewInSyncReplicasRejectBeforeTheWrite() {
    LogConfig two = LogConfig.defaults().with(TopicSettings.MIN_INSYNC_REPLICAS, 2);
    ReplicaHandle partition = leading(two, AT_ONCE, SELF);
    partition.append(Batches.allReplicas("a"), answers);
    AppendResult refused = answers.next();
    assertThat(refused.error()).isEqualTo(ErrorCode.NOT_ENOUGH_REPLICAS);
    assertThat(refused.message()).contains("min.insync.replicas is 2");
    assertThat(partition.view().leaderLog(-1).logEndOffset()).isZero();
    partition.append(Batches.leaderOnly("a"), answers);
    assertThat(answers.next().error()).isEqualTo(ErrorCode.NONE);
  }

  @Test
  void anAppendThatWaitsForReplicasIsInvisibleAndTimesOut() {
    ReplicaHandle partition = leading(LogConfig.defaults(), AT_ONCE, SELF, OTHER);
    partition.append(new AppendRequest(Batches.of("a"), AppendRequest.ACKS_ALL, 1), answers);
    partition.append(Batches.leaderOnly("b"), answers);
    assertThat(answers.next().baseOffset()).as("acks 1 does not wait").isEqualTo(1);
    assertThat(partition.view().leaderLog(-1).highWatermark()).isZero();
    clock.advanceMs(1);
    assertThat(answers.next().error()).isEqualTo(ErrorCode.REQUEST_TIMED_OUT);
  }

  @Test
  void aNewLeaderEpochGetsTheOffsetsOfItsFollowersAgain() {
    ReplicaHandle partition = leading(LogConfig.defaults(), AT_ONCE, SELF, OTHER);
    fetch(partition);
    owner(partition).tell(new LogOwnerCommand.StandDown(EPOCH));
    parent.expectMessageClass(ReplicaEntity.RoleSettled.class);
    owner(partition).tell(lead(EPOCH, SELF, OTHER));
    parent.expectMessageClass(ReplicaEntity.RoleSettled.class);
    fetch(partition);
    appendAndCheck(partition);
    isrProposals.expectMessageClass(IsrProposals.WatchBegun.class);

    clock.advanceMs(Leaders.RULES.silenceMaxMs());
    appendAndCheck(partition);
    isrProposals.expectNoMessage(Duration.ZERO);
  }

  /** The second append is answered after the check was done. */
  private void appendAndCheck(ReplicaHandle partition) {
    partition.append(Batches.leaderOnly("a"), answers);
    owner(partition).tell(LogOwnerCommand.CheckFollowers.INSTANCE);
    partition.append(Batches.leaderOnly("b"), answers);
    assertThat(answers.next().isStored()).isTrue();
    assertThat(answers.next().isStored()).isTrue();
  }

  private static void fetch(ReplicaHandle partition) {
    FollowerFetchRequest request =
        new FollowerFetchRequest(ID.topicId(), 0, EPOCH.value(), 0, -1, -1, 1_000);
    FollowerFetchResponse answer =
        partition.fetchTarget().answer(new FollowerId(OTHER, Leaders.BROKER_EPOCH), request, 0);
    assertThat(answer).isInstanceOf(FollowerFetchResponse.Records.class);
  }

  @Test
  void theEndOfALeadershipAnswersAllWaitingRequests() {
    ReplicaHandle partition = leading(LogConfig.defaults(), AT_ONCE, SELF, OTHER);
    partition.append(Batches.allReplicas("a"), answers);
    owner(partition).tell(new LogOwnerCommand.Follow(EPOCH.next(), OTHER, PartitionRecovery.NONE));
    assertThat(answers.next().error()).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
  }

  @Test
  void aLeaderThatTheControllerHasReplacedStopsBeforeTheMetadataArrive() {
    ReplicaHandle partition = leading(LogConfig.defaults(), AT_ONCE, SELF, OTHER);
    partition.append(Batches.allReplicas("a"), answers);
    IsrProposal proposal =
        new IsrProposal(
            ID.topicId(), 0, EPOCH.value(), 0, List.of(new IsrMember(SELF, Leaders.BROKER_EPOCH)));
    owner(partition)
        .tell(
            new LogOwnerCommand.IsrAnswered(
                proposal,
                new AlterPartitionResult(ID.topicId(), 0, ErrorCode.NEW_LEADER_ELECTED, null)));
    partition.append(Batches.leaderOnly("b"), answers);
    for (String refused : List.of("a", "b")) {
      assertThat(answers.next().error()).as(refused).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    }
    assertError(partition, -1, ErrorCode.NOT_LEADER_OR_FOLLOWER);

    owner(partition).tell(lead(EPOCH.next(), SELF));
    parent.expectMessageClass(ReplicaEntity.RoleSettled.class);
    partition.append(Batches.allReplicas("c"), answers);
    assertThat(answers.next().isStored()).isTrue();
  }

  @Test
  void aLeaderThatIsOpenedAgainWaitsForTheReplicaThatItHasProposed() {
    LeaderAndIsr alone = new LeaderAndIsr(EPOCH, 0, List.of(SELF, OTHER), List.of(SELF));
    ReplicaHandle before = partition(LogConfig.defaults());
    IsrProposal proposal =
        new IsrProposal(
            ID.topicId(),
            0,
            EPOCH.value(),
            0,
            List.of(
                new IsrMember(SELF, Leaders.BROKER_EPOCH),
                new IsrMember(OTHER, Leaders.BROKER_EPOCH)));
    before.keep(new IsrHandover(alone, proposal));
    open(before, alone);
    before.append(Batches.leaderOnly("unreplicated"), answers);
    assertThat(answers.next().isStored()).isTrue();
    TestProbe<LogOwner.Closed> closed = actors.probe(LogOwner.Closed.class);
    owner(before).tell(new LogOwnerCommand.Close(ErrorCode.NOT_LEADER_OR_FOLLOWER, closed.ref()));
    closed.receiveMessage();

    ReplicaHandle moved = before.movedTo(before.home());
    open(moved, alone);
    moved.append(Batches.leaderOnly("a"), answers);

    assertThat(answers.next().isStored()).isTrue();
    assertThat(moved.view().leaderLog(-1).highWatermark()).isZero();
  }

  private void open(ReplicaHandle partition, LeaderAndIsr committed) {
    ActorRef<LogOwnerCommand> owner = spawn(partition, AT_ONCE);
    owner.tell(
        new LogOwnerCommand.Open(CompletableFuture.completedFuture(openLog(LogConfig.defaults()))));
    owner.tell(new LogOwnerCommand.Lead(committed, PartitionRecovery.NONE));
    parent.expectMessageClass(ReplicaEntity.RoleSettled.class);
  }

  @Test
  void aNewIsrOfTheControllerAnswersAppendsThatWaitedForARemovedReplica() {
    ReplicaHandle partition = leading(LogConfig.defaults(), AT_ONCE, SELF, OTHER);
    partition.append(Batches.allReplicas("a"), answers);
    owner(partition).tell(lead(EPOCH, SELF));
    assertThat(answers.next().error()).isEqualTo(ErrorCode.NONE);
    assertThat(partition.view().leaderLog(-1).highWatermark()).isEqualTo(1);
  }

  @Test
  void aFailedDiskTakesTheReplicaOfflineAndIsReportedOnce() {
    ReplicaHandle partition = leading(LogConfig.defaults(), AT_ONCE, SELF);
    AtomicInteger woken = new AtomicInteger();
    partition.awaitProgress(0, false, woken::incrementAndGet);
    faulty.refuse("write");
    partition.append(Batches.leaderOnly("a"), answers);
    assertThat(answers.next().error()).isEqualTo(ErrorCode.KAFKA_STORAGE_ERROR);
    parent.expectMessageClass(ReplicaEntity.LogFailed.class);
    assertThat(woken).hasValue(1);
    faulty.refuseNothing();
    partition.append(Batches.leaderOnly("b"), answers);
    assertThat(answers.next().error()).isEqualTo(ErrorCode.KAFKA_STORAGE_ERROR);
    assertError(partition, -1, ErrorCode.KAFKA_STORAGE_ERROR);
    assertThat(partition.view().role()).isEqualTo(Role.OFFLINE);
  }

  /** Akka would end the actor system, and so the node. */
  @Test
  void anErrorTakesTheReplicaOfflineAndNothingMoreIsAcknowledged() {
    ReplicaHandle partition = leading(LogConfig.defaults(), AT_ONCE, SELF);
    faulty.refuseWith(() -> {
      throw new StackOverflowError("on purpose");
    });
    faulty.refuse("write");
    partition.append(Batches.leaderOnly("a"), answers);
    assertThat(answers.next().error()).isEqualTo(ErrorCode.KAFKA_STORAGE_ERROR);
    parent.expectMessageClass(ReplicaEntity.LogFailed.class);
    partition.append(Batches.leaderOnly("b"), answers);
    assertThat(answers.next().error()).isEqualTo(ErrorCode.KAFKA_STORAGE_ERROR);
    assertThat(partition.view().role()).isEqualTo(Role.OFFLINE);
  }

  @Test
  void aBrokenInvariantTakesTheReplicaOfflineAndNothingMoreIsAcknowledged() {
    ReplicaHandle partition = leading(LogConfig.defaults(), AT_ONCE, SELF);
    // A leader outside of its ISR cannot be.
    owner(partition).tell(lead(EPOCH.next(), OTHER));
    partition.append(Batches.leaderOnly("a"), answers);
    assertThat(answers.next().isStored()).isFalse();
    parent.expectMessageClass(ReplicaEntity.LogFailed.class);
    assertError(partition, -1, ErrorCode.KAFKA_STORAGE_ERROR);
  }

  @Test
  void aDeletedPartitionIsUnknownAndItsDirectoryRemoved() {
    ReplicaHandle partition = leading(LogConfig.defaults(), AT_ONCE, SELF, OTHER);
    partition.append(Batches.allReplicas("a"), answers);
    ActorRef<LogOwnerCommand> owner = owner(partition);
    owner.tell(new LogOwnerCommand.Delete(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION));
    assertThat(answers.next().error()).isEqualTo(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    partition.append(Batches.leaderOnly("b"), answers);
    assertThat(answers.next().error()).isEqualTo(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    parent.expectTerminated(owner);
    assertThat(Files.exists(directory)).isFalse();
  }

  /** Sessions and metrics may keep the handle for long. */
  @Test
  void theHandleOfADeletedReplicaKeepsNoLog() {
    ReplicaHandle partition = leading(LogConfig.defaults(), AT_ONCE, SELF);
    ActorRef<LogOwnerCommand> owner = owner(partition);

    owner.tell(new LogOwnerCommand.Delete(ErrorCode.NOT_LEADER_OR_FOLLOWER));
    parent.expectTerminated(owner);

    assertThat(partition.log()).isNull();
    assertThat(partition.isOpening()).isFalse();
  }

  /** It would keep the segments that are deleted later. */
  @Test
  void theViewThatWokeTheLastReaderIsNotKept() throws Exception {
    ReplicaHandle partition = leading(LogConfig.defaults(), AT_ONCE, SELF);
    CompletableFuture<WeakReference<?>> seen = new CompletableFuture<>();
    partition.awaitProgress(
        0, false, () -> seen.complete(new WeakReference<>(partition.view().log())));
    partition.append(Batches.leaderOnly("a"), answers);
    answers.next();
    WeakReference<?> old = seen.get(60, TimeUnit.SECONDS);

    partition.append(Batches.leaderOnly("b"), answers);
    answers.next();
    System.gc();

    assertThat(old.get() == null).as("the old view is collected").isTrue();
  }

  @Test
  void withFlushMessagesResponsesAndReadersWaitForTheFlush() {
    LogConfig flushing = LogConfig.defaults().with(TopicSettings.FLUSH_MESSAGES, 1L);
    LinkedBlockingQueue<Runnable> disk = new LinkedBlockingQueue<>();
    ReplicaHandle partition = leading(flushing, disk::add, SELF);
    partition.append(Batches.leaderOnly("a"), answers);
    partition.append(Batches.allReplicas("b"), answers);
    Patience.await("both are in the log", () -> partition.view().leaderLog(-1).logEndOffset() == 2);
    run(disk);
    assertThat(answers.next().baseOffset()).isZero();
    assertThat(answers.next().baseOffset()).as("one flush covers both").isEqualTo(1);
    assertThat(partition.view().leaderLog(-1).highWatermark()).isEqualTo(2);
    partition.append(Batches.leaderOnly("c"), answers);
    assertThat(answers.isEmpty()).as("it came after the flush").isTrue();
    assertThat(partition.view().leaderLog(-1).highWatermark()).isEqualTo(2);
    run(disk);
    assertThat(answers.next().baseOffset()).isEqualTo(2);
  }

  /** A truncation after the first append of the new leader would remove acknowledged records. */
  @Test
  void aNewLeaderWaitsForTheTruncationOfItsRoleBefore() {
    LogConfig flushing = LogConfig.defaults().with(TopicSettings.FLUSH_MESSAGES, 1L);
    LinkedBlockingQueue<Runnable> disk = new LinkedBlockingQueue<>();
    ReplicaHandle partition = followingWithOneRecord(flushing, disk);
    truncateToNothing(partition, disk);

    LeaderEpoch third = EPOCH.next().next();
    partition.assignedToLead(third);
    owner(partition).tell(new LogOwnerCommand.Follow(third, OTHER, PartitionRecovery.NONE));
    owner(partition).tell(lead(third, SELF));
    parent.expectMessageClass(ReplicaEntity.RoleSettled.class); // the one that was replaced
    partition.append(Batches.leaderOnly("b"), answers);
    run(disk);
    assertThat(parent.expectMessageClass(ReplicaEntity.LogChanged.class).manifest().flushedOffset())
        .isZero();
    owner(partition).tell(LogOwnerCommand.TruncationJournaled.MESSAGE);
    run(disk); // The record was flushed, so it is removed only now.
    parent.expectMessageClass(ReplicaEntity.LogChanged.class);
    parent.expectNoMessage(Duration.ZERO);
    owner(partition).tell(LogOwnerCommand.TruncationJournaled.MESSAGE);
    parent.expectMessageClass(ReplicaEntity.RoleSettled.class);
    run(disk);
    assertThat(answers.next().baseOffset()).isZero();
    assertThat(partition.view().leaderLog(third.value()).logEndOffset()).isOne();
  }

  @Test
  void aFollowerFetchesOnlyAfterItsTruncationIsDurable() {
    LinkedBlockingQueue<Runnable> disk = new LinkedBlockingQueue<>();
    ReplicaHandle partition = followingWithOneRecord(LogConfig.defaults(), disk);
    truncateToNothing(partition, disk);
    Objects.requireNonNull(fromLeader.peek()).linkUp();
    owner(partition).tell(new LogOwnerCommand.Follow(EPOCH.next(), OTHER, PartitionRecovery.NONE));
    run(disk);
    parent.expectMessageClass(ReplicaEntity.LogChanged.class);
    assertThat(toLeader.take()).as("it is not journaled").isNull();
    owner(partition).tell(LogOwnerCommand.TruncationJournaled.MESSAGE);
    parent.expectMessageClass(ReplicaEntity.RoleSettled.class);
    assertThat(Objects.requireNonNull(toLeader.take()).fetchOffset()).isZero();
  }

  @Test
  void theProducersAfterATruncationAreChargedAtOnce() {
    LinkedBlockingQueue<Runnable> disk = new LinkedBlockingQueue<>();
    AppendRequest idempotent =
        AppendRequest.ofClient(Batches.of(1, 0, "a"), (short) 1, 30_000, null, "alice");
    ReplicaHandle partition = followingWith(idempotent, LogConfig.defaults(), disk);
    assertThat(partition.memory().used(MemoryUse.PRODUCERS)).isPositive();

    truncateToNothing(partition, disk);
    owner(partition).tell(new LogOwnerCommand.Follow(EPOCH.next(), OTHER, PartitionRecovery.NONE));
    run(disk);
    parent.expectMessageClass(ReplicaEntity.LogChanged.class);
    owner(partition).tell(LogOwnerCommand.TruncationJournaled.MESSAGE);
    parent.expectMessageClass(ReplicaEntity.RoleSettled.class);

    assertThat(partition.memory().used(MemoryUse.PRODUCERS)).isZero();
  }

  @Test
  void duringATruncationNothingElseTouchesTheLog() throws Exception {
    LinkedBlockingQueue<Runnable> disk = new LinkedBlockingQueue<>();
    ReplicaHandle partition = followingWithOneRecord(LogConfig.defaults(), disk);
    Log log = Objects.requireNonNull(partition.log());
    truncateToNothing(partition, disk);
    partition.maintain(LogOwnerCommand.Maintenance.RETENTION);
    assertThat(beginCleaning(partition, log).toCompletableFuture().get(60, TimeUnit.SECONDS))
        .isEmpty();
    assertThat(partition.producers().toCompletableFuture())
        .failsWithin(Duration.ofSeconds(60))
        .withThrowableThat()
        .withCauseInstanceOf(WireException.class);
    assertThat(disk).hasSize(1);
  }

  /** The log may be opened again in another directory, without a restart of the node. */
  @Test
  void aLogThatIsBeingTruncatedIsClosedAfterwards() {
    LinkedBlockingQueue<Runnable> disk = new LinkedBlockingQueue<>();
    ReplicaHandle partition = followingWithOneRecord(LogConfig.defaults(), disk);
    truncateToNothing(partition, disk);
    TestProbe<LogOwner.Closed> closed = actors.probe(LogOwner.Closed.class);
    owner(partition)
        .tell(new LogOwnerCommand.Close(ErrorCode.NOT_LEADER_OR_FOLLOWER, closed.ref()));
    run(disk);
    run(disk);
    assertThat(Objects.requireNonNull(partition.log()).view().logEndOffset()).isZero();
    assertThat(closed.receiveMessage().clean()).isTrue();
  }

  @Test
  void aTruncationThatFailsTakesTheReplicaOffline() {
    LinkedBlockingQueue<Runnable> disk = new LinkedBlockingQueue<>();
    ReplicaHandle partition = followingWithOneRecord(LogConfig.defaults(), disk);
    truncateToNothing(partition, disk);
    faulty.refuse("force");
    run(disk);
    parent.expectMessageClass(ReplicaEntity.LogFailed.class);
    assertError(partition, -1, ErrorCode.KAFKA_STORAGE_ERROR);
  }

  private final FollowerLink toLeader = new FollowerLink();
  private final LinkedBlockingQueue<FollowerFetchListener> fromLeader = new LinkedBlockingQueue<>();

  /** A former leader with a record that the next leader does not have. */
  private ReplicaHandle followingWithOneRecord(
      LogConfig config, LinkedBlockingQueue<Runnable> disk) {
    return followingWith(Batches.leaderOnly("a"), config, disk);
  }

  private ReplicaHandle followingWith(
      AppendRequest own, LogConfig config, LinkedBlockingQueue<Runnable> disk) {
    links =
        leader ->
            (topicId, number, listener) -> {
              fromLeader.add(listener);
              return toLeader;
            };
    ReplicaHandle partition = leading(config, disk::add, SELF, OTHER);
    partition.append(own, answers);
    if (config.flushMessages() < Long.MAX_VALUE) {
      run(disk);
    }
    answers.next();
    owner(partition).tell(new LogOwnerCommand.Follow(EPOCH.next(), OTHER, PartitionRecovery.NONE));
    parent.expectMessageClass(ReplicaEntity.RoleSettled.class);
    return partition;
  }

  /** Returns when the truncation waits for the disk. */
  private void truncateToNothing(ReplicaHandle partition, LinkedBlockingQueue<Runnable> disk) {
    FollowerFetchListener follower = Objects.requireNonNull(fromLeader.peek());
    follower.linkUp();
    follower.answered(
        toLeader.await(),
        new FollowerFetchResponse.Diverging(ID.topicId(), 0, EPOCH.next().value(), -1, 0),
        () -> {});
    Patience.await("a truncation waits for the disk", () -> !disk.isEmpty());
    assertThat(Objects.requireNonNull(partition.log()).view().logEndOffset())
        .as("the event loop does not truncate")
        .isOne();
  }

  @Test
  void withoutFlushSettingsNoRequestWaitsForTheDisk() {
    LinkedBlockingQueue<Runnable> disk = new LinkedBlockingQueue<>();
    ReplicaHandle partition = leading(LogConfig.defaults(), disk::add, SELF);
    partition.append(Batches.allReplicas("a"), answers);
    assertThat(answers.next().error()).isEqualTo(ErrorCode.NONE);
    assertThat(disk).isEmpty();
  }

  @Test
  void aFailedFlushAcknowledgesNothing() {
    LogConfig flushing = LogConfig.defaults().with(TopicSettings.FLUSH_MESSAGES, 1L);
    ReplicaHandle partition = leading(flushing, AT_ONCE, SELF);
    faulty.refuse("force");
    partition.append(Batches.leaderOnly("a"), answers);
    assertThat(answers.next().error()).isEqualTo(ErrorCode.KAFKA_STORAGE_ERROR);
    parent.expectMessageClass(ReplicaEntity.LogFailed.class);
  }

  /** The cleaner waits for the answer, and the stop of the node for the cleaner. */
  @Test
  void theCleanerGetsAnAnswerFromALogThatHasJustFailed() throws Exception {
    ReplicaHandle partition = leading(LogConfig.defaults(), AT_ONCE, SELF);
    partition.append(Batches.leaderOnly("a"), answers);
    answers.next();
    Log log = Objects.requireNonNull(partition.log());
    faulty.refuse("force");
    assertThatThrownBy(log::flush).isInstanceOf(BrokenLogException.class);

    CompletionStage<Optional<LogCompaction>> begun = beginCleaning(partition, log);
    assertThat(begun.toCompletableFuture().get(60, TimeUnit.SECONDS)).isEmpty();
    parent.expectMessageClass(ReplicaEntity.LogFailed.class);
  }

  private static CompletionStage<Optional<LogCompaction>> beginCleaning(
      ReplicaHandle partition, Log log) {
    CleanableLog target = log.cleaning().candidate(0);
    CleanerLimits limits = CleanerLimits.of(Settings.defaults(), 1);
    return partition.runOnLog(
        "a compaction",
        open -> LogCompaction.begin(open, target, limits, /* deletionsExpire= */ true));
  }

  @Test
  void theFirstRecordOfAnEpochHasTheEpochJournaled() {
    ReplicaHandle partition = leading(LogConfig.defaults(), AT_ONCE, SELF);

    partition.append(Batches.leaderOnly("a"), answers);

    LogManifest manifest = manifests.receiveMessage().manifest();
    assertThat(manifest.epochs()).containsExactly(new OffsetAndEpoch(0, EPOCH.value()));
    assertThat(manifest.flushedOffset()).isZero();
  }

  @Test
  void deletingRecordsMovesTheStartAndIsAnsweredWhenThatIsJournaled() throws Exception {
    ReplicaHandle partition = leading(LogConfig.defaults(), AT_ONCE, SELF);
    partition.append(Batches.leaderOnly("a", "b", "c"), answers);
    answers.next();
    owner(partition).tell(new LogOwnerCommand.Journaled(manifests.receiveMessage().manifest()));
    CompletableFuture<DeleteRecordsResult> result =
        partition.deleteRecords(2).toCompletableFuture();
    LogManifest moved = manifests.receiveMessage().manifest();
    assertThat(moved.logStartOffset()).isEqualTo(2);
    assertThat(result).as("not before it is journaled").isNotDone();
    assertThat(partition.view().leaderLog(-1).logStartOffset()).isEqualTo(2);
    owner(partition).tell(new LogOwnerCommand.Journaled(moved));
    assertThat(result.get(60, TimeUnit.SECONDS).lowWatermark()).isEqualTo(2);
    assertThat(partition.deleteRecords(4).toCompletableFuture().get(60, TimeUnit.SECONDS).error())
        .isEqualTo(ErrorCode.OFFSET_OUT_OF_RANGE);
  }

  @Test
  void recordsOfACompactedTopicAreNotDeleted() throws Exception {
    LogConfig compacted =
        LogConfig.defaults().with(TopicSettings.CLEANUP_POLICY, List.of("compact"));
    ReplicaHandle partition = leading(compacted, AT_ONCE, SELF);
    assertThat(partition.deleteRecords(0).toCompletableFuture().get(60, TimeUnit.SECONDS).error())
        .isEqualTo(ErrorCode.POLICY_VIOLATION);
  }

  @Test
  @Timeout(60)
  void everyAppendOfManyThreadsIsAnsweredOnceDuringAClose() throws Exception {
    ReplicaHandle partition = leading(LogConfig.defaults(), AT_ONCE, SELF);
    ActorRef<LogOwnerCommand> owner = owner(partition);
    int threads = 3;
    int appendsEach = 4_000;
    AtomicIntegerArray answered = new AtomicIntegerArray(threads * appendsEach);
    CountDownLatch all = new CountDownLatch(threads * appendsEach);
    ExecutorService producers = Executors.newFixedThreadPool(threads);
    try {
      for (int thread = 0; thread < threads; thread++) {
        int first = thread * appendsEach;
        producers.execute(() -> {
          for (int i = first; i < first + appendsEach; i++) {
            int number = i;
            partition.append(
                Batches.leaderOnly("x"),
                result -> {
                  answered.incrementAndGet(number);
                  all.countDown();
                });
            if (number == appendsEach / 2) {
              owner.tell(
                  new LogOwnerCommand.Close(
                      ErrorCode.NOT_LEADER_OR_FOLLOWER, actors.probe(LogOwner.Closed.class).ref()));
            }
          }
        });
      }
      assertThat(all.await(40, TimeUnit.SECONDS)).as("all were answered").isTrue();
      for (int i = 0; i < answered.length(); i++) {
        assertThat(answered.get(i)).isEqualTo(1);
      }
    } finally {
      producers.shutdownNow();
    }
  }

  @Test
  @Timeout(60)
  void readersAtTheLogEndSeeEveryAppend() throws Exception {
    ReplicaHandle partition = leading(LogConfig.defaults(), AT_ONCE, SELF);
    int appends = 20_000;
    CountDownLatch seenAll = new CountDownLatch(2);
    ExecutorService readers = Executors.newFixedThreadPool(2);
    try {
      for (int i = 0; i < 2; i++) {
        readers.execute(() -> follow(partition, appends, seenAll, readers));
      }
      for (int i = 0; i < appends; i++) {
        partition.append(Batches.leaderOnly("x"), result -> {});
      }
      assertThat(seenAll.await(40, TimeUnit.SECONDS)).as("both readers saw the end").isTrue();
    } finally {
      readers.shutdownNow();
    }
  }

  private static void follow(
      ReplicaHandle partition, long end, CountDownLatch seenAll, ExecutorService readers) {
    long seen = partition.view().leaderLog(-1).highWatermark();
    if (seen == end) {
      seenAll.countDown();
    } else {
      partition.awaitProgress(
          seen, false, () -> readers.execute(() -> follow(partition, end, seenAll, readers)));
    }
  }

  private static void run(LinkedBlockingQueue<Runnable> disk) {
    try {
      Runnable work = disk.poll(20, TimeUnit.SECONDS);
      assertThat(work).as("work for the disk").isNotNull();
      work.run();
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  private static void assertError(ReplicaHandle partition, int leaderEpoch, ErrorCode expected) {
    assertThatThrownBy(() -> partition.view().leaderLog(leaderEpoch))
        .isInstanceOfSatisfying(
            WireException.class, refused -> assertThat(refused.error()).isEqualTo(expected));
  }
}
