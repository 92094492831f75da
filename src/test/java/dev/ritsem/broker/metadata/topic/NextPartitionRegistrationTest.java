package dev.ritsem.broker.metadata.topic;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.OffsetAndEpoch;
import dev.ritsem.base.OffsetRange;
import dev.ritsem.base.TopicId;
import dev.ritsem.broker.metadata.MetadataSerializer;
import dev.ritsem.broker.metadata.broker.BrokerEvent;
import dev.ritsem.broker.metadata.broker.RecordLoss;
import dev.ritsem.broker.metadata.controller.ClusterFixture;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Decisions in states that take a long sequence of faults to reach, starting from that state. */
class NextPartitionRegistrationTest {
  private static final OffsetRange RANGE = new OffsetRange(20, 40);

  private final ClusterFixture cluster = ClusterFixture.ofBrokers(4);

  @Test
  void candidatesAreForgottenOnlyWhenTheLeaderHasEnoughReplicasToCommit() {
    PartitionRegistration before = recovering(led(ids(0, 1, 2), ids(0)), ids(2), false);

    assertThat(decided(next(before, 3).withIsr(ids(0, 1))).recovery().candidates())
        .isEqualTo(ids(2));
    assertThat(decided(next(before, 2).withIsr(ids(0, 1))).recovery().candidates()).isEmpty();
  }

  @Test
  void aCandidateThatIsBackInTheIsrIsNoCandidateAnyMore() {
    PartitionRegistration before = recovering(led(ids(0, 1, 2), ids(0)), ids(1, 2), false);

    assertThat(decided(next(before, 3).withIsr(ids(0, 1))).recovery().candidates())
        .isEqualTo(ids(2));
  }

  @Test
  void eachReplicaIsOfflineUntilItsOwnBrokerReportsItsReturn() {
    PartitionRegistration before =
        led(ids(0, 1, 2), ids(0))
            .withOfflineReplicas(List.of(new OfflineReplica(id(1), 0), offline(2)));

    PartitionRegistration failed = decided(next(before, 1).withOfflineReplica(cluster.broker(1)));
    assertThat(failed.offlineReplicas()).containsExactlyInAnyOrder(offline(1), offline(2));
    assertThat(decided(next(failed, 1).withOnlineReplica(cluster.broker(1))).offlineReplicas())
        .containsExactly(offline(2));
    assertThat(decided(next(failed, 1).withReplicas(ids(0, 1), ids(), ids())).offlineReplicas())
        .as("a removed replica")
        .containsExactly(offline(1));
  }

  @Test
  void aSingleReplicaKeepsLeadingAfterACrashAndReportsAnEmptyDiskAsALoss() {
    PartitionRegistration single = led(ids(0), ids(0));

    assertThat(next(single, 1).withLossOn(id(0), RecordLoss.SOME).decide()).isEmpty();
    cluster.fence(0);
    assertThat(decided(next(single, 1).withLossOn(id(0), RecordLoss.SOME)).recovery())
        .isEqualTo(PartitionRecovery.NONE);
    assertThat(decided(next(single, 1).withLossOn(id(0), RecordLoss.ALL)).recovery().lost())
        .isEqualTo(OffsetRange.startingAt(0));
    assertThat(
            decided(next(led(ids(0, 1), ids(0, 1)), 1).withLossOn(id(0), RecordLoss.ALL))
                .recovery()
                .lost())
        .as("another replica has the records")
        .isNull();
  }

  @Test
  void anAddedReplicaIsNoCandidateWhenAllInSyncReplicasHaveNewDisks() {
    PartitionRegistration moving =
        new PartitionRegistration(ids(0, 3, 1), ids(0), ids(3), ids(1), id(0), 0, 0);

    assertThat(decided(next(moving, 1).withLossOn(id(0), RecordLoss.ALL)).recovery().candidates())
        .isEqualTo(ids(0, 1));
  }

  @Test
  void aReplicaThatWasElectedWithAShortLogIsComparedAgainOnlyIfItLosesMore() {
    PartitionRegistration before =
        recovering(led(ids(0, 1), ids(0)), ids(), false, report(0, 100, 900));

    assertThat(decided(next(before, 1).withReport(report(0, 120, 900))).leader()).isEqualTo(id(0));
    assertThat(decided(next(before, 1).withReport(report(0, 80, 900))).leader()).isNull();
  }

  @Test
  void anAcceptedLossCoversOnlyTheSameDivergedOffsets() {
    PartitionRegistration before =
        recovering(led(ids(0, 1), ids(0)), ids(), false, diverged(1, RANGE).withLossAccepted(true));
    assertThat(before.recovery().hasUnacceptedLoss()).isFalse();

    assertThat(next(before, 1).withReport(diverged(1, RANGE)).decide()).isEmpty();
    assertThat(
            decided(next(before, 1).withReport(diverged(1, new OffsetRange(20, 60))))
                .recovery()
                .hasUnacceptedLoss())
        .isTrue();
  }

  @Test
  void removingAllInSyncReplicasIsAnUncleanElectionEvenIfTheOthersAreDown() {
    cluster.fence(1);

    PartitionRegistration after =
        decided(
            next(led(ids(0, 1), ids(0)), 1)
                .uncleanAllowed(true)
                .withReplicas(ids(1), ids(), ids()));

    assertThat(after.isr()).isEqualTo(ids(1));
    assertThat(after.recovery().uncleanEpoch()).isEqualTo(after.leaderEpoch()).isPositive();
  }

  @Test
  void aWinnerWithTheHighestLogStartOffsetHasNothingToDelete() {
    LogReport winner = report(0, 400, 900, 0, List.of(), null);

    PartitionRegistration after = decided(next(comparing(ids(0, 1), winner, report(1, 500, 0)), 2));

    assertThat(after.leader()).isEqualTo(id(0));
    assertThat(after.recovery().deletedBefore()).isZero();
  }

  @Test
  void theOnlyCandidateLeadsWithoutAReportOnceItsBrokerIsBack() {
    cluster.fence(1);
    PartitionRegistration before = comparing(ids(0));

    assertThat(decided(next(before, 1)).leader()).isEqualTo(id(0));
    cluster.fence(0);
    assertThat(next(before, 1).decide()).isEmpty();
  }

  @Test
  void aShortReportOfAnEarlierEpochMakesTheComparisonAwaitStoppedReplicas() {
    cluster.fence(1);
    LogReport earlier =
        new LogReport(id(0), 0, 0, 0, 0, 100, List.of(), 900, 0, List.of(), null, false);

    assertThat(comparing(ids(0), earlier).awaitedReplicas(cluster.image)).isEqualTo(ids(0, 1));
  }

  @Test
  void anUnregisteredCandidateIsNotAwaited() {
    cluster.apply(new BrokerEvent.BrokerUnregistered(id(1), cluster.broker(1).epoch()));

    assertThat(decided(next(comparing(ids(0, 1), report(0, 100, 0)), 2)).leader()).isEqualTo(id(0));
  }

  @Test
  void amongEqualLogsThePreferredLeaderWinsEvenIfItReportedLast() {
    PartitionRegistration before = comparing(ids(1, 0), report(1, 100, 0), report(0, 100, 0));

    assertThat(decided(next(before, 2)).leader()).isEqualTo(id(0));
  }

  @Test
  void anUncleanElectionWaitsForTheReportsOfRunningReplicasOnly() {
    PartitionRegistration before = comparing(ids(0, 1), report(0, 100, 0));
    assertThat(next(before, 2).uncleanAllowed(true).decide()).isEmpty();

    cluster.fence(1);
    assertThat(next(before, 2).decide()).isEmpty();
    assertThat(decided(next(before, 2).uncleanAllowed(true)).leader()).isEqualTo(id(0));
  }

  @Test
  void anAcceptedLossElectsARunningReplicaInsteadOfABetterLogThatIsDown() {
    PartitionRegistration before = comparing(ids(0, 1), report(0, 900, 0));
    cluster.fence(0);

    assertThat(decided(next(before, 2).acceptingLoss()).leader()).isEqualTo(id(1));
  }

  @Test
  void anUncleanElectionPrefersAnOldReplicaToAnAddedOne() {
    cluster.fence(0);
    PartitionRegistration moving =
        new PartitionRegistration(ids(3, 1, 0), ids(0), ids(3), ids(0), null, 0, 0);

    assertThat(decided(next(moving, 1).uncleanAllowed(true)).leader()).isEqualTo(id(1));
  }

  @Test
  void aReplacementCompletesWithoutAReplicaThatWasOutOfSyncBefore() {
    PartitionRegistration moving =
        new PartitionRegistration(ids(0, 1, 3, 2), ids(0, 2), ids(3), ids(2), id(0), 0, 0);

    assertThat(compared(decided(next(moving, 1).withIsr(ids(0, 2, 3)))).replicas())
        .isEqualTo(ids(0, 1, 3));
  }

  @Test
  void aReassignmentDoesNotLeaveOnlyADamagedReplica() {
    PartitionRegistration before =
        recovering(led(ids(0, 1), ids(0, 1)), ids(), false, damaged(0, RANGE), damaged(1, RANGE));

    assertThat(compared(decided(next(before, 1).withReplicas(ids(0, 1), ids(), ids(1)))).replicas())
        .isEqualTo(ids(0, 1));
  }

  @Test
  void theLeaderStaysIfAllInSyncReplicasAreShuttingDown() {
    for (int id = 0; id < 2; id++) {
      cluster.apply(new BrokerEvent.BrokerShutdownBegun(id(id), cluster.broker(id).epoch()));
    }

    assertThat(next(new PartitionRegistration(ids(0, 1), ids(0, 1), id(1), 0, 0), 1).decide())
        .isEmpty();
  }

  @Test
  void amongLogsOfEqualLengthTheLeastDamagedOneIsTheBest() {
    LogReport less = damaged(1, RANGE);

    assertThat(LogSelection.best(List.of(damaged(0, new OffsetRange(0, 50)), less), ids(0, 1), 0))
        .contains(less);
  }

  @Test
  void aCandidateThatEndsBeforeAnotherLogStartsIsNotUsable() {
    LogReport restored =
        new LogReport(
            id(0),
            1,
            0,
            0,
            0,
            100,
            List.of(new OffsetAndEpoch(0, 5)),
            0,
            0,
            List.of(),
            null,
            false);
    LogReport emptied = report(1, 400, 400, 0, List.of(), null);

    assertThat(LogSelection.best(List.of(restored, emptied), ids(0), 0)).contains(emptied);
  }

  @Test
  void nothingIsMissingIfTheBestLogEndsWhereAShortOneHasEnded() {
    LogReport best = report(0, 900, 0);

    assertThat(LogSelection.missingFrom(best, true, List.of(best, report(1, 100, 900)))).isNull();
  }

  @Test
  void anAcceptedLossElectsTheBestOfTheRunningReplicas() {
    PartitionRegistration before =
        recovering(
            new PartitionRegistration(ids(0, 1, 2, 3), ids(0), null, 0, 0),
            ids(0, 1, 2),
            true,
            report(0, 900, 0),
            report(1, 100, 0),
            report(2, 500, 0));
    cluster.fence(0);

    assertThat(decided(next(before, 3).acceptingLoss()).leader()).isEqualTo(id(2));
  }

  @Test
  void aReassignmentThatOnlyAddsOrOnlyRemovesCompletes() {
    PartitionRegistration growing =
        new PartitionRegistration(ids(0, 1), ids(0), ids(1), ids(), id(0), 0, 0);
    PartitionRegistration grown = decided(next(growing, 1).withIsr(ids(0, 1)));
    assertThat(grown.reassigning()).isFalse();

    assertThat(compared(decided(next(grown, 1).withReplicas(ids(0, 1), ids(), ids(1)))).replicas())
        .isEqualTo(ids(0));
  }

  @ParameterizedTest
  @CsvSource({"100, 0", "0, 5"})
  void theRecoveryStateIsNoLargerThanItsEstimate(int candidates, int reports) {
    PartitionRegistration plain = led(ids(0), ids(0));
    PartitionRegistration large =
        recovering(
            plain,
            Collections.nCopies(candidates, id(Integer.MAX_VALUE)),
            true,
            Collections.nCopies(reports, damaged(0, RANGE)).toArray(LogReport[]::new));

    assertThat(large.recovery().storedBytesMax())
        .isGreaterThanOrEqualTo(storedBytes(large) - storedBytes(plain));
  }

  @Test
  void aLogWhoseEndIsUnknownDoesNotHideWhatAnotherOneHasLost() {
    LogReport best = report(0, 100, 900);

    assertThat(LogSelection.missingFrom(best, true, List.of(best, report(1, 50, Long.MAX_VALUE))))
        .isEqualTo(new OffsetRange(100, 900));
  }

  private static int storedBytes(PartitionRegistration partition) {
    TopicEvent.PartitionChange change =
        new TopicEvent.PartitionChange(new TopicId(1, 2), 0, partition);
    return new MetadataSerializer()
        .toBinary(new TopicEvent.PartitionsChanged(List.of(change)))
        .length;
  }

  private NextPartitionRegistration next(PartitionRegistration before, int minInSyncReplicas) {
    return new NextPartitionRegistration(
        cluster.image, before, minInSyncReplicas, InSyncRacks.of(cluster.image, Map.of(), 1));
  }

  /** The partition after broker 0 has found the whole ISR equal. */
  private PartitionRegistration compared(PartitionRegistration before) {
    List<ComparedDigests.ReplicaDigest> digests =
        before.isr().stream().map(id -> new ComparedDigests.ReplicaDigest(id, 1, false)).toList();
    return next(before, 1)
        .withDigests(
            new ComparedDigests(before.leaderEpoch(), before.removingReplicas(), RANGE, digests),
            id(0))
        .decide()
        .orElse(before);
  }

  private static PartitionRegistration decided(NextPartitionRegistration next) {
    return next.decide().orElseThrow();
  }

  private static PartitionRegistration led(List<BrokerId> replicas, List<BrokerId> isr) {
    return PartitionRegistration.initial(replicas, isr);
  }

  /** A partition on the brokers 0 and 1 that has no leader until they have reported. */
  private static PartitionRegistration comparing(List<BrokerId> candidates, LogReport... reports) {
    return recovering(
        new PartitionRegistration(ids(0, 1), ids(0), null, 0, 0), candidates, true, reports);
  }

  private static PartitionRegistration recovering(
      PartitionRegistration partition,
      List<BrokerId> candidates,
      boolean comparing,
      LogReport... reports) {
    return partition.with(
        List.of(),
        new PartitionRecovery(candidates, 0, comparing, List.of(reports), 0, 0, null, null, null),
        List.of());
  }

  private LogReport report(int broker, long end, long requiredEnd) {
    return report(broker, 0, end, requiredEnd, List.of(), null);
  }

  private LogReport damaged(int broker, OffsetRange offsets) {
    return report(broker, 0, 100, 0, List.of(offsets), null);
  }

  private LogReport diverged(int broker, OffsetRange offsets) {
    return report(broker, 0, 100, 0, List.of(), offsets);
  }

  private LogReport report(
      int broker,
      long start,
      long end,
      long requiredEnd,
      List<OffsetRange> damaged,
      @Nullable OffsetRange diverged) {
    long brokerEpoch = cluster.broker(broker).epoch();
    List<OffsetAndEpoch> epochs = List.of(new OffsetAndEpoch(start, 0));
    return new LogReport(
        id(broker),
        brokerEpoch,
        0,
        start,
        0,
        end,
        epochs,
        requiredEnd,
        0,
        damaged,
        diverged,
        false);
  }

  private OfflineReplica offline(int broker) {
    return new OfflineReplica(id(broker), cluster.broker(broker).epoch());
  }

  private static BrokerId id(int id) {
    return new BrokerId(id);
  }

  private static List<BrokerId> ids(int... ids) {
    return Arrays.stream(ids).mapToObj(BrokerId::new).toList();
  }
}
