package dev.ritsem.broker.replication.replica;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.OffsetAndEpoch;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.broker.log.manifest.LogManifest;
import dev.ritsem.broker.replication.role.Batches;
import dev.ritsem.testing.Patience;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Requests to a partition that has no log or no role yet. */
class OpeningBehaviorTest extends LogOwnerFixture {
  @Test
  void requestsDuringTheOpeningOfTheLogWaitForIt() {
    ReplicaHandle partition = partition(LogConfig.defaults());
    ActorRef<LogOwnerCommand> owner = spawn(partition, AT_ONCE);
    owner.tell(lead(EPOCH, SELF));
    partition.append(Batches.leaderOnly("a", "b"), answers);
    owner.tell(new LogOwnerCommand.Open(opening));
    partition.append(Batches.leaderOnly("c"), answers);

    opening.complete(openLog(LogConfig.defaults()));

    assertThat(answers.next().baseOffset()).isZero();
    assertThat(answers.next().baseOffset()).isEqualTo(2);
  }

  @Test
  void aConfigurationThatChangesWhileTheLogIsBeingOpenedIsInForce() {
    ReplicaHandle partition = partition(LogConfig.defaults());
    ActorRef<LogOwnerCommand> owner = spawn(partition, AT_ONCE);
    LogConfig two = LogConfig.defaults().with(TopicSettings.MIN_INSYNC_REPLICAS, 2);
    owner.tell(new LogOwnerCommand.Open(opening));
    owner.tell(new LogOwnerCommand.Reconfigure(two));
    owner.tell(lead(EPOCH, SELF));
    partition.append(Batches.allReplicas("a"), answers);
    opening.complete(openLog(LogConfig.defaults()));
    assertThat(answers.next().error()).isEqualTo(ErrorCode.NOT_ENOUGH_REPLICAS);
    assertThat(partition.view().config()).isEqualTo(two);
  }

  @Test
  void aShortLogJournalsItsLossThenLowersItsCheckpointsThenTakesItsRole() {
    ActorRef<LogOwnerCommand> owner = spawn(partition(LogConfig.defaults()), AT_ONCE);
    Log log = openLog(LogConfig.defaults());
    log.integrity().doubtEnd();
    owner.tell(new LogOwnerCommand.Open(opening));
    owner.tell(lead(EPOCH, SELF));
    opening.complete(log);

    for (int lowered = 0; lowered <= 1; lowered++) {
      assertThat(parent.expectMessageClass(ReplicaEntity.LogChanged.class).manifest().requiredEnd())
          .isPositive();
      assertThat(checkpointsLowered).hasValue(lowered);
      owner.tell(LogOwnerCommand.TruncationJournaled.MESSAGE);
    }

    parent.expectMessageClass(ReplicaEntity.RoleSettled.class);
  }

  @Test
  void requestsBeforeTheFirstRoleWaitForIt() {
    ReplicaHandle partition = partition(LogConfig.defaults());
    ActorRef<LogOwnerCommand> owner = spawn(partition, AT_ONCE);
    owner.tell(
        new LogOwnerCommand.Open(CompletableFuture.completedFuture(openLog(LogConfig.defaults()))));
    Patience.await("the log is open", () -> partition.log() != null);
    partition.append(Batches.leaderOnly("a"), answers);
    owner.tell(lead(EPOCH, SELF));
    assertThat(answers.next().baseOffset()).isZero();
    partition.append(Batches.leaderOnly("b"), answers);
    assertThat(answers.next().baseOffset()).isEqualTo(1);
  }

  @Test
  void requestsThatWaitForARoleAreAnsweredWhenTheReplicaStops() {
    ReplicaHandle partition = partition(LogConfig.defaults());
    ActorRef<LogOwnerCommand> owner = spawn(partition, AT_ONCE);
    partition.append(Batches.leaderOnly("a"), answers);
    owner.tell(new LogOwnerCommand.Open(opening));
    owner.tell(new LogOwnerCommand.Delete(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION));
    partition.append(Batches.leaderOnly("b"), answers);
    opening.complete(openLog(LogConfig.defaults()));
    assertThat(answers.next().error()).isEqualTo(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    assertThat(answers.next().error()).isEqualTo(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    parent.expectTerminated(owner);
  }

  /** The node stops, and a log directory fails at the same time. */
  @Test
  void aReplicaThatIsToBeClosedStopsAlsoIfItsDirectoryFails() {
    ReplicaHandle partition = partition(LogConfig.defaults());
    ActorRef<LogOwnerCommand> owner = spawn(partition, AT_ONCE);
    TestProbe<LogOwner.Closed> closed = actors.probe(LogOwner.Closed.class);
    owner.tell(new LogOwnerCommand.Open(opening));
    owner.tell(new LogOwnerCommand.Close(ErrorCode.NOT_LEADER_OR_FOLLOWER, closed.ref()));
    owner.tell(new LogOwnerCommand.GoOffline("on purpose"));
    opening.completeExceptionally(new IllegalStateException("on purpose"));
    assertThat(closed.receiveMessage().clean()).isFalse();
    parent.expectTerminated(owner);
  }

  @Test
  void theNumberOfRequestsThatWaitForTheFirstRoleIsLimited() {
    ReplicaHandle partition = partition(LogConfig.defaults());
    ActorRef<LogOwnerCommand> owner = spawn(partition, AT_ONCE);
    for (int i = 0; i <= LogOwner.STASHED_MAX; i++) {
      partition.append(Batches.leaderOnly("a"), answers);
    }
    assertThat(answers.next().error()).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    owner.tell(
        new LogOwnerCommand.Open(CompletableFuture.completedFuture(openLog(LogConfig.defaults()))));
    owner.tell(lead(EPOCH, SELF));
    for (int i = 0; i < LogOwner.STASHED_MAX; i++) {
      assertThat(answers.next().baseOffset()).isEqualTo(i);
    }
  }

  @Test
  void ifTheLogCannotBeOpenedWaitingRequestsAreAnswered() {
    ReplicaHandle partition = partition(LogConfig.defaults());
    ActorRef<LogOwnerCommand> owner = spawn(partition, AT_ONCE);
    owner.tell(new LogOwnerCommand.Open(opening));
    partition.append(Batches.leaderOnly("a"), answers);
    opening.completeExceptionally(new IllegalStateException("on purpose"));
    assertThat(answers.next().error()).isEqualTo(ErrorCode.KAFKA_STORAGE_ERROR);
    parent.expectMessageClass(ReplicaEntity.LogFailed.class);
  }

  /** The old manifest would make the next recovery cut the records that get the lost offsets. */
  @Test
  void aLogThatHasLostAJournaledEpochGetsNoRecordsBeforeTheJournalKnowsThat() {
    ReplicaHandle partition = partition(LogConfig.defaults());
    ActorRef<LogOwnerCommand> owner = spawn(partition, AT_ONCE);
    Log log = openLog(LogConfig.defaults());
    log.integrity()
        .journaled(
            new LogManifest(
                0,
                0,
                0,
                0,
                List.of(new OffsetAndEpoch(0, 1)),
                List.of(),
                List.of(),
                LogManifest.NO_REPLAY));
    owner.tell(lead(EPOCH, SELF));
    partition.append(Batches.leaderOnly("a"), answers);
    owner.tell(new LogOwnerCommand.Open(CompletableFuture.completedFuture(log)));

    assertThat(parent.expectMessageClass(ReplicaEntity.LogChanged.class).manifest().epochs())
        .isEmpty();
    assertThat(partition.runOnLog("waiting for the actor", Log::id).toCompletableFuture().join())
        .isEmpty();
    assertThat(log.view().logEndOffset()).isZero();

    owner.tell(LogOwnerCommand.TruncationJournaled.MESSAGE);
    assertThat(answers.next().baseOffset()).isZero();
  }
}
