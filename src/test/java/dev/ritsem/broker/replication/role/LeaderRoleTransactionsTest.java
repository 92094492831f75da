package dev.ritsem.broker.replication.role;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.LeaderEpoch;
import dev.ritsem.base.LeadershipLease;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.SimulatedDisk;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.index.AbortedTransaction;
import dev.ritsem.broker.log.manifest.OpenState;
import dev.ritsem.testing.ManualClock;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Transactions at the leader of a partition: how they begin, and how they end. */
class LeaderRoleTransactionsTest {
  private static final TopicIdPartition ID = new TopicIdPartition(new TopicId(7, 7), "topic", 0);
  private static final BrokerId SELF = new BrokerId(1);
  private static final BrokerId SECOND = new BrokerId(2);
  private static final LeaderEpoch EPOCH = new LeaderEpoch(4);
  private static final long PRODUCER = 7;

  private final ManualClock clock = new ManualClock(1_700_000_000_000L);
  private final AppendOutcomes answers = AppendOutcomes.immediate();
  private final Log log =
      Log.open(
          new SimulatedDisk(),
          Path.of("/data/topic-0"),
          ID,
          LogConfig.defaults(),
          clock,
          OpenState.UNKNOWN);

  @Test
  void anUnverifiedTransactionDoesNotBegin() {
    LeaderRole leading = leading(EPOCH, SELF);
    append(leading, 0, 0, null);
    assertThat(answers.next().error()).isEqualTo(ErrorCode.INVALID_TXN_STATE);
    assertThat(log.view().logEndOffset()).isZero();
  }

  @Test
  void aTransactionBeginsWithAGuardAndContinuesWithoutOne() {
    LeaderRole leading = leading(EPOCH, SELF);
    append(leading, 0, 0, verified(leading, 0, 0));
    assertThat(answers.next().isStored()).isTrue();

    assertThat(guard(leading, 0, 1)).as("it is open").isNull();
    assertThat(leading.guards().isEmpty()).isTrue();
    append(leading, 0, 1, null);
    assertThat(answers.next().isStored()).isTrue();
  }

  @Test
  void aBatchThatArrivesWhileEarlierOnesPassTheGuardFollowsThem() {
    LeaderRole leading = leading(EPOCH, SELF);
    VerificationGuard guard = Objects.requireNonNull(guard(leading, 0, 0));
    guard.await(verdict -> {
      append(leading, 0, 0, guard);
      assertThat(guard(leading, 0, 2)).isSameAs(guard);
      guard.await(later -> append(leading, 0, 2, guard));
    });
    guard.await(verdict -> append(leading, 0, 1, guard));

    guard.settle(ErrorCode.NONE);

    assertThat(log.view().logEndOffset()).isEqualTo(3);
    leading.append(Batches.end(PRODUCER, 0, 1, true, 0), answers);
    assertThat(leading.guards().isEmpty()).isTrue();
  }

  @Test
  void aBatchThatTheAbortOfItsTransactionOvertakesIsRefused() {
    LeaderRole leading = leading(EPOCH, SELF);
    VerificationGuard overtaken = verified(leading, 0, 0);
    leading.append(Batches.end(PRODUCER, 0, 1, false, 0), answers);
    assertThat(answers.next().isStored()).isTrue();

    append(leading, 0, 0, overtaken);
    assertThat(answers.next().error()).isEqualTo(ErrorCode.INVALID_TXN_STATE);
    VerificationGuard next = verified(leading, 0, 0);
    assertThat(next).isNotSameAs(overtaken);
    append(leading, 0, 0, next);
    assertThat(answers.next().isStored()).isTrue();
  }

  @Test
  void theNextTransactionMayWaitForTheMarkerOfThePreviousOne() {
    LeaderRole leading = leading(EPOCH, SELF);
    append(leading, 0, 0, verified(leading, 0, 0));
    assertThat(answers.next().isStored()).isTrue();
    VerificationGuard next = Objects.requireNonNull(guard(leading, 1, 0));
    boolean asks = next.await(verdict -> assertThat(verdict).isEqualTo(ErrorCode.NONE));
    assertThat(asks).isTrue();

    leading.append(Batches.end(PRODUCER, 1, 1, true, 2), answers);
    assertThat(answers.next().isStored()).isTrue();
    next.settle(ErrorCode.NONE);
    append(leading, 1, 0, next);
    assertThat(answers.next().isStored()).isTrue();

    VerificationGuard overtaken = Objects.requireNonNull(guard(leading, 2, 0));
    leading.append(Batches.end(PRODUCER, 3, 1, false, 2), answers);
    assertThat(answers.next().isStored()).isTrue();
    append(leading, 2, 0, overtaken);
    assertThat(answers.next().isStored()).as("its own abort").isFalse();
  }

  @Test
  void aRepeatedMarkerDoesNotVoidTheGuardOfTheNextTransaction() {
    LeaderRole leading = leading(EPOCH, SELF);
    append(leading, 0, 0, verified(leading, 0, 0));
    leading.append(Batches.end(PRODUCER, 1, 1, true, 2), answers);
    assertThat(answers.next().isStored()).isTrue();
    assertThat(answers.next().isStored()).isTrue();
    VerificationGuard next = verified(leading, 1, 0);

    leading.append(Batches.end(PRODUCER, 1, 1, true, 2), answers);
    assertThat(answers.next().error()).isEqualTo(ErrorCode.NONE);
    append(leading, 1, 0, next);
    assertThat(answers.next().isStored()).isTrue();
    leading.append(Batches.end(PRODUCER, 1, 1, true, 2), answers);
    assertThat(answers.next().error())
        .as("late, it must not end what came after it")
        .isEqualTo(ErrorCode.INVALID_PRODUCER_EPOCH);
  }

  @Test
  void aMarkerIsAcknowledgedWhenAllInSyncReplicasHaveItAndSoIsItsRepetition() {
    LeaderRole leading = leading(EPOCH, SELF, SECOND);
    append(leading, 0, 0, verified(leading, 0, 0));
    leading.append(Batches.end(PRODUCER, 1, 1, true, 2), answers);
    leading.append(Batches.end(PRODUCER, 1, 1, true, 2), answers);
    followerFetched(leading, 1);
    assertThat(answers.next().isStored()).as("the batch").isTrue();
    assertThat(answers.isEmpty()).isTrue();
    assertThat(log.view().lastStableOffset()).as("nobody else has the marker").isZero();

    followerFetched(leading, 2);
    assertThat(answers.next().isStored()).isTrue();
    assertThat(answers.next().isStored()).isTrue();
    assertThat(log.view().lastStableOffset()).isEqualTo(2);
    assertThat(log.view().logEndOffset()).as("one marker").isEqualTo(2);
  }

  @Test
  void markersAreFencedByBothEpochs() {
    LeaderRole leading = leading(EPOCH, SELF);
    append(leading, 3, 0, verified(leading, 3, 0));
    leading.append(Batches.end(PRODUCER, 2, 5, false, 0), answers);
    leading.append(Batches.end(PRODUCER, 3, 5, false, 2), answers);
    leading.append(Batches.end(PRODUCER, 3, 5, false, 0), answers);
    leading.append(Batches.end(PRODUCER, 3, 4, true, 0), answers);
    assertThat(answers.next().isStored()).isTrue();
    assertThat(answers.next().error()).isEqualTo(ErrorCode.INVALID_PRODUCER_EPOCH);
    assertThat(answers.next().error()).isEqualTo(ErrorCode.INVALID_PRODUCER_EPOCH);
    assertThat(answers.next().isStored()).isTrue();
    assertThat(answers.next().error()).isEqualTo(ErrorCode.TRANSACTION_COORDINATOR_FENCED);
    assertThat(log.view().abortedTransactions(0, 2))
        .containsExactly(new AbortedTransaction(PRODUCER, 0, 1, 2));
  }

  @Test
  void batchesWithAGuardOfAnEarlierLeaderEpochMustBeRepeated() {
    LeaderRole before = leading(EPOCH, SELF);
    VerificationGuard old = verified(before, 0, 0);
    before.end(ErrorCode.NOT_LEADER_OR_FOLLOWER, "over");

    LeaderRole leading = leading(EPOCH.next(), SELF);
    append(leading, 0, 0, old);
    assertThat(answers.next().error()).isEqualTo(ErrorCode.NOT_ENOUGH_REPLICAS);
    assertThat(log.view().logEndOffset()).isZero();
    append(leading, 0, 0, verified(leading, 0, 0));
    assertThat(answers.next().isStored()).isTrue();
  }

  @Test
  void aTransactionContinuesWithTheNextLeader() {
    LeaderRole before = leading(EPOCH, SELF);
    append(before, 0, 0, verified(before, 0, 0));
    before.end(ErrorCode.NOT_LEADER_OR_FOLLOWER, "over");

    LeaderRole leading = leading(EPOCH.next(), SELF);
    assertThat(guard(leading, 0, 1)).isNull();
    append(leading, 0, 1, null);
    assertThat(answers.next().isStored()).isTrue();
    assertThat(answers.next().isStored()).isTrue();
  }

  @Test
  void aBatchAfterALostOneWaitsForIt() {
    LeaderRole leading = leading(EPOCH, SELF);
    VerificationGuard guard = Objects.requireNonNull(guard(leading, 0, 0));
    guard.await(verdict -> assertThat(verdict).isEqualTo(ErrorCode.COORDINATOR_NOT_AVAILABLE));
    guard.settle(ErrorCode.COORDINATOR_NOT_AVAILABLE);

    append(leading, 0, 1, verified(leading, 0, 1));
    assertThat(answers.next().error()).isEqualTo(ErrorCode.NOT_ENOUGH_REPLICAS);
    append(leading, 0, 0, verified(leading, 0, 0));
    append(leading, 0, 1, null);
    assertThat(answers.next().isStored()).isTrue();
    assertThat(answers.next().isStored()).isTrue();
  }

  @Test
  void anotherEpochOfTheSameProducerIsAnotherMatter() {
    LeaderRole leading = leading(EPOCH, SELF);
    VerificationGuard guard = verified(leading, 3, 0);
    assertThat(guard(leading, 9, 0)).as("an unauthenticated client's").isNotSameAs(guard);
    append(leading, 3, 0, guard);
    assertThat(answers.next().isStored()).isTrue();
  }

  /** All users' groups share the partitions of the offsets topic. */
  @Test
  void oneUserCannotTakeAllGuards() {
    VerificationGuards guards = leading(EPOCH, SELF).guards();
    for (int producer = 1; producer <= VerificationGuards.GUARDS_MAX; producer++) {
      assertThat(guards.guard(log, "greedy", producer, (short) 0, 0, false)).isNotNull();
    }

    assertThat(guards.guard(log, "modest", 0, (short) 0, 0, false)).isNotNull();

    guards.forgetUnsettled();
    guards.forgetUnsettled();
    assertThat(guards.guard(log, "greedy", 1, (short) 0, 0, false)).isNotNull();
  }

  @Test
  void severalUsersCannotTakeAllGuardsEither() {
    VerificationGuards guards = leading(EPOCH, SELF).guards();
    for (String greedy : List.of("mallory", "trudy")) {
      assertThatThrownBy(
              () -> {
                for (int producer = 0; producer <= VerificationGuards.GUARDS_MAX; producer++) {
                  guards.guard(log, greedy, producer, (short) 0, 0, false);
                }
              })
          .isInstanceOf(WireException.class);
    }
    assertThat(guards.size()).isEqualTo(12_500);

    for (int producer = 0; producer < 100; producer++) {
      assertThat(guards.guard(log, "modest", producer, (short) 0, 0, false)).isNotNull();
    }
    assertThatThrownBy(() -> guards.guard(log, "modest", 100, (short) 0, 0, false))
        .isInstanceOf(WireException.class);
  }

  @Test
  void aUserWhoNamesTheProducerOfAnotherDoesNotDecideItsVerdict() {
    VerificationGuards guards = leading(EPOCH, SELF).guards();
    VerificationGuard forged = guards.guard(log, "forger", PRODUCER, (short) 0, 0, false);

    assertThat(guards.guard(log, "owner", PRODUCER, (short) 0, 0, false)).isNotSameAs(forged);
  }

  @Test
  void theNumberOfGuardsIsLimitedAndUnusedOnesExpire() {
    LeaderRole leading = leading(EPOCH, SELF);
    for (int producer = 0; producer < VerificationGuards.GUARDS_MAX; producer++) {
      assertThat(leading.guards().guard(log, "user", producer, (short) 0, 0, false)).isNotNull();
    }
    assertThatThrownBy(() ->
            leading.guards().guard(log, "user", VerificationGuards.GUARDS_MAX, (short) 0, 0, false))
        .isInstanceOfSatisfying(
            WireException.class,
            refused -> assertThat(refused.error()).isEqualTo(ErrorCode.NOT_ENOUGH_REPLICAS));

    leading.guards().forgetUnsettled();
    assertThat(leading.guards().isEmpty()).as("they may be new").isFalse();
    VerificationGuard used = verified(leading, 0, 0);
    leading.guards().forgetUnsettled();
    append(leading, 0, 0, used);
    assertThat(answers.next().isStored()).isTrue();
    assertThat(leading.guards().isEmpty()).isTrue();
  }

  @Test
  void withoutVerificationATransactionJustBegins() {
    LeaderRole leading = leading(EPOCH, SELF);
    leading.reconfigure(LogConfig.defaults().withTransactionVerification(false));
    append(leading, 0, 0, null);
    assertThat(answers.next().isStored()).isTrue();
  }

  private LeaderRole leading(LeaderEpoch epoch, BrokerId... isr) {
    return new LeaderRole(
        log,
        new RefusedBatches(),
        new LeaderAndIsr(epoch, 0, List.of(SELF, SECOND), List.of(isr)),
        LogConfig.defaults(),
        Leaders.node(SELF, clock, LeadershipLease.ALWAYS),
        new RecordingOwner());
  }

  private @Nullable VerificationGuard guard(LeaderRole leading, int epoch, int sequence) {
    return leading.guards().guard(log, "user", PRODUCER, (short) epoch, sequence, false);
  }

  /** The guard of a batch, which the coordinator has let through. */
  private VerificationGuard verified(LeaderRole leading, int epoch, int sequence) {
    VerificationGuard guard = Objects.requireNonNull(guard(leading, epoch, sequence));
    if (guard.await(verdict -> assertThat(verdict).isEqualTo(ErrorCode.NONE))) {
      guard.settle(ErrorCode.NONE);
    }
    return guard;
  }

  private void append(
      LeaderRole leading, int epoch, int sequence, @Nullable VerificationGuard guard) {
    leading.append(
        Batches.guarded(Batches.transactional(PRODUCER, epoch, sequence, "a"), guard), answers);
  }

  private static void followerFetched(LeaderRole leading, long offset) {
    leading.followerFetched(SECOND, Leaders.BROKER_EPOCH, EPOCH, offset);
  }
}
