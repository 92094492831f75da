package dev.ritsem.broker.metadata.topic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.OffsetAndEpoch;
import dev.ritsem.base.OffsetRange;
import dev.ritsem.broker.metadata.broker.RecordLoss;
import dev.ritsem.broker.metadata.kraft.KraftRelease;
import dev.ritsem.broker.metadata.kraft.KraftSnapshotId;
import dev.ritsem.broker.metadata.kraft.KraftTakeover.Finding;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Elections after crashes and disk faults, when logs may have lost their ends. */
class SuspectLogElectionTest extends ElectionFixture {
  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  void afterAllReplicasCrashedTheLongestLogLeads(int longest) {
    crashAll();
    long[] ends = {100, 100, 100};
    ends[longest] = 900;

    cluster.reportEnds("a", ends[0], ends[1]);
    assertThat(partition().leader()).isNull();
    cluster.reportEnds("a", -1, -1, ends[2]);

    assertThat(partition().leader()).isEqualTo(new BrokerId(longest));
    assertThat(partition().recovery().reports()).isEmpty();
    assertThat(partition().recovery().uncleanEpoch()).isZero();
  }

  @Test
  void aComparisonPreventsTheReleaseToKafka() {
    crashAll();
    assertThat(releaseFindings())
        .filteredOn(Finding::prevents)
        .extracting(Finding::subject)
        .containsExactly("partition a-0");

    cluster.reportEnds("a", 100, 100, 100);
    assertThat(releaseFindings()).isEmpty();
  }

  private List<Finding> releaseFindings() {
    return KraftRelease.of(cluster.image, new KraftSnapshotId(1, 1), List.of(), 0).findings();
  }

  @Test
  void aReportFromBeforeAnotherCrashDoesNotCount() {
    crashAll();
    cluster.reportEnds("a", 900, 800);
    crash(0);

    cluster.reportEnds("a", -1, -1, 700);
    assertThat(partition().leader()).isNull();
    cluster.reportEnds("a", 100);

    assertThat(partition().leader()).isEqualTo(new BrokerId(1));
  }

  @Test
  void aDeposedLeadersNewerEpochDoesNotBeatCommittedRecords() {
    LogReport committed = logWithEpochs(0, 100, new OffsetAndEpoch(0, 3));
    LogReport deposed = logWithEpochs(1, 120, new OffsetAndEpoch(0, 3), new OffsetAndEpoch(90, 4));
    LogReport longer = logWithEpochs(2, 110, new OffsetAndEpoch(0, 3), new OffsetAndEpoch(100, 5));
    List<BrokerId> candidates = List.of(committed.broker());

    assertThat(LogSelection.best(List.of(deposed, committed), candidates, 0)).contains(committed);
    assertThat(LogSelection.best(List.of(deposed, committed, longer), candidates, 0))
        .contains(longer);
  }

  @ParameterizedTest
  @CsvSource({"63, 0, false", "64, 0, true", "63, 70, true"})
  void aLogContinuesDeletedRecordsOnlyIfItKnowsThatTheyWereCommitted(
      long highWatermark, long requiredEnd, boolean wins) {
    LogReport emptied =
        new LogReport(
            new BrokerId(0), 1, 6, 64, 64, 64, List.of(), requiredEnd, 0, List.of(), null, false);
    List<OffsetAndEpoch> epochs = List.of(new OffsetAndEpoch(0, 0));
    LogReport stopped =
        new LogReport(
            new BrokerId(1), 1, 6, 0, highWatermark, 74, epochs, 0, 0, List.of(), null, false);

    assertThat(LogSelection.best(List.of(emptied, stopped), List.of(emptied.broker()), 0))
        .contains(wins ? stopped : emptied);
  }

  @ParameterizedTest
  @CsvSource({"1, false", "2, true", "3, true"})
  void aLogReplacesOneThatHasLostAllRecordsUnlessItsOwnAreOlder(int epoch, boolean wins) {
    LogReport emptied =
        new LogReport(
            new BrokerId(0),
            1,
            6,
            64,
            64,
            64,
            List.of(),
            Long.MAX_VALUE,
            2,
            List.of(),
            null,
            false);
    List<OffsetAndEpoch> epochs = List.of(new OffsetAndEpoch(0, 0), new OffsetAndEpoch(64, epoch));
    LogReport stopped =
        new LogReport(new BrokerId(1), 1, 6, 0, 0, 74, epochs, 0, 0, List.of(), null, false);

    assertThat(LogSelection.best(List.of(emptied, stopped), List.of(emptied.broker()), 0))
        .contains(wins ? stopped : emptied);
  }

  @Test
  void aCandidateFromABackupLosesToCommittedRecordsOfANewerEpoch() {
    LogReport restored = logWithEpochs(0, 100, new OffsetAndEpoch(0, 3));
    List<OffsetAndEpoch> epochs = List.of(new OffsetAndEpoch(0, 3), new OffsetAndEpoch(90, 4));
    LogReport newer =
        new LogReport(new BrokerId(1), 1, 6, 0, 91, 120, epochs, 0, 0, List.of(), null, false);
    List<LogReport> reports = List.of(restored, newer);
    List<BrokerId> candidates = List.of(restored.broker());

    assertThat(LogSelection.best(reports, candidates, 4)).contains(newer);
    assertThat(LogSelection.best(reports, candidates, 5))
        .as("given up by an unclean election")
        .contains(restored);
  }

  /** The damage may be a misdirected write, and the records behind it those of another log. */
  @ParameterizedTest
  @CsvSource({
    // damaged from, to, high watermark, required end of the other log, whether it is a candidate
    "11, 222, 23, 0, true, false",
    "23, 24, 0, 0, true, false",
    "24, 222, 0, 0, true, true",
    "11, 23, 0, 0, true, true",
    "11, 222, 24, 0, true, true",
    "11, 222, 0, 23, true, false",
    "11, 222, 0, 24, true, true",
    "11, 222, 0, 0, false, true"
  })
  void recordsBehindDamageThatNoLogCanRepairWereNotCommitted(
      long from, long to, long highWatermark, long requiredEnd, boolean isCandidate, boolean wins) {
    List<OffsetAndEpoch> epochs = List.of(new OffsetAndEpoch(0, 0));
    List<OffsetRange> hole = List.of(new OffsetRange(from, to));
    LogReport longer =
        new LogReport(
            new BrokerId(0), 1, 1, 0, highWatermark, 231, epochs, 0, 0, hole, null, false);
    LogReport other =
        new LogReport(
            new BrokerId(1), 1, 1, 0, 0, 23, epochs, requiredEnd, 0, List.of(), null, false);
    List<BrokerId> candidates =
        isCandidate ? List.of(longer.broker(), other.broker()) : List.of(longer.broker());

    assertThat(LogSelection.best(List.of(longer, other), candidates, 0))
        .contains(wins ? longer : other);
  }

  /** Without its journal and its checkpoint, a log does not know what was committed either. */
  @ParameterizedTest
  @CsvSource({"240, 0, false", "9223372036854775807, 0, true", "9223372036854775807, 23, false"})
  void aLostEndDoesNotShowThatRecordsBehindDamageWereCommitted(
      long requiredEnd, long highWatermark, boolean wins) {
    List<OffsetAndEpoch> epochs = List.of(new OffsetAndEpoch(0, 0));
    List<OffsetRange> hole = List.of(new OffsetRange(11, 222));
    LogReport longer =
        new LogReport(
            new BrokerId(0),
            1,
            1,
            0,
            highWatermark,
            231,
            epochs,
            requiredEnd,
            0,
            hole,
            null,
            false);
    LogReport other =
        new LogReport(new BrokerId(1), 1, 1, 0, 0, 23, epochs, 0, 0, List.of(), null, false);

    assertThat(
            LogSelection.best(List.of(longer, other), List.of(longer.broker(), other.broker()), 0))
        .contains(wins ? longer : other);
  }

  @Test
  void theWinnerDeletesWhatAnotherReplicaHasDeleted() {
    crashAll();
    cluster.reportEnds("a", 900, 100);
    cluster.report(
        cluster.topic("a"),
        0,
        new LogReport(
            new BrokerId(2),
            cluster.broker(2).epoch(),
            partition().leaderEpoch(),
            400,
            400,
            900,
            List.of(new OffsetAndEpoch(400, 0)),
            0,
            0,
            List.of(),
            null,
            false));

    assertThat(partition().leader()).isEqualTo(new BrokerId(0));
    assertThat(partition().recovery().deletedBefore()).isEqualTo(400);
  }

  @Test
  void aShortLeaderGivesWayAndCannotRejoinUntilItWithdrawsItsReport() {
    report(0, 440, 900, List.of());

    assertThat(partition().leader()).isEqualTo(new BrokerId(1));
    assertThatThrownBy(() -> cluster.joins("a", 0)).hasMessageContaining("INELIGIBLE_REPLICA");

    report(0, 900, 0, List.of());
    assertThat(cluster.joins("a", 0).isr()).hasSize(3);
    assertThat(partition().recovery()).isEqualTo(PartitionRecovery.NONE);
  }

  @Test
  void aLogThatIsKnownToBeShortWaitsForAllReplicas() {
    onlyBroker0HasTheNewestRecords();

    cluster.reportEnds("a", -1, 500);
    assertThat(partition().leader()).isNull();
    assertThat(partition().awaitedReplicas(cluster.image)).containsExactly(new BrokerId(2));

    crash(2);
    cluster.reportEnds("a", -1, -1, 600);
    assertThat(partition().leader()).isEqualTo(new BrokerId(2));
    assertThat(partition().recovery().lost()).isEqualTo(new OffsetRange(600, 900));

    acceptLoss();
    assertThat(partition().recovery().lost()).isNull();
  }

  /** Its records beyond the high watermark may be those of a deposed leader. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLongerLogThatWasOutOfSyncDoesNotEndTheWaitForTheStoppedReplica(boolean isEarlierCandidate) {
    cluster.create(
        new NewTopic("b", -1, -1, List.of(new ReplicaAssignment(0, List.of(0, 1, 2))), Map.of()));
    cluster.fence(2);
    if (!isEarlierCandidate) {
      cluster.fence(1);
    }
    crash(1);
    report("b", 0, 440, 900, List.of());
    report("b", 0, 440, 900, List.of());

    report("b", 1, 950, 0, List.of());

    assertThat(cluster.topic("b").partitions().get(0).awaitedReplicas(cluster.image))
        .containsExactly(new BrokerId(2));
  }

  @ParameterizedTest
  @CsvSource({"899, false", "900, true"})
  void aCandidateWithAllLostRecordsDoesNotWaitForTheStoppedReplica(long end, boolean leads) {
    onlyBroker0HasTheNewestRecords();

    report(1, end, 0, List.of());

    assertThat(new BrokerId(1).equals(partition().leader())).isEqualTo(leads);
  }

  /** The winner's log has epoch 1 up to offset 600, and epoch 2 from there to 950. */
  @ParameterizedTest
  @CsvSource({
    // required end, its epoch, the winner's high watermark, a candidate, the first lost offset
    "900, 3,   0, false, 440",
    "900, 3, 500, false, 500",
    "600, 2,   0, false, 440",
    "990, 3,   0, false, 440",
    "990, 2,   0, false, 950",
    "601, 2,   0, false,",
    "900, 2,   0, false,",
    "900, 3, 900, false,",
    "900, 3,   0, true,"
  })
  void recordsAreLostIfThoseOfADeposedLeaderHaveTheirOffsets(
      long requiredEnd,
      int requiredEpoch,
      long highWatermark,
      boolean isCandidate,
      @Nullable Long lostFrom) {
    List<OffsetAndEpoch> epochs = List.of(new OffsetAndEpoch(0, 1), new OffsetAndEpoch(600, 2));
    LogReport winner =
        new LogReport(
            new BrokerId(0), 1, 6, 0, highWatermark, 950, epochs, 0, 0, List.of(), null, false);
    LogReport other =
        new LogReport(
            new BrokerId(1),
            1,
            6,
            0,
            440,
            440,
            epochs.subList(0, 1),
            requiredEnd,
            requiredEpoch,
            List.of(),
            null,
            false);

    assertThat(LogSelection.missingFrom(winner, isCandidate, List.of(winner, other)))
        .isEqualTo(lostFrom == null ? null : new OffsetRange(lostFrom, requiredEnd));
  }

  @Test
  void whenAllInSyncReplicasHaveNewDisksTheStoppedOneIsAwaited() {
    cluster.fence(2);
    for (int id = 0; id < 2; id++) {
      cluster.unfence(cluster.commit(cluster.restarted(id, RecordLoss.ALL)));
    }
    cluster.reportEnds("a", 0, 0);
    assertThat(partition().leader()).isNull();

    crash(2);
    cluster.reportEnds("a", -1, -1, 600);
    assertThat(partition().leader()).isEqualTo(new BrokerId(2));
    assertThat(partition().recovery().lost()).hasToString("600 and any later ones");
  }

  @Test
  void afterAllReplicasHaveRegisteredWithNewDisksTheNewestEpochWins() {
    cluster.fence(0);
    cluster.fence(1);
    for (int id : new int[] {1, 0, 2}) {
      cluster.unfence(cluster.commit(cluster.restarted(id, RecordLoss.ALL)));
    }
    OffsetAndEpoch first = new OffsetAndEpoch(0, 0);

    reportEpochs(0, 100, first);
    reportEpochs(1, 100, first);
    reportEpochs(2, 120, first, new OffsetAndEpoch(90, 1));

    assertThat(partition().leader()).isEqualTo(new BrokerId(2));
  }

  @Test
  void aNewDiskDoesNotMakeAnEarlierCandidateCount() {
    crash(0);
    crash(1);
    replaceDisk(2);
    OffsetAndEpoch first = new OffsetAndEpoch(0, 0);

    reportEpochs(0, 120, first, new OffsetAndEpoch(90, 1));
    reportEpochs(1, 100, first);
    reportEpochs(2, 0);

    assertThat(partition().leader()).isEqualTo(new BrokerId(1));
  }

  @Test
  void anEarlierCandidateDoesNotHideThatTheLastInSyncReplicasHaveNewDisks() {
    crash(0);
    replaceDisk(1);
    replaceDisk(2);

    cluster.reportEnds("a", 50, 0, 0);

    assertThat(partition().leader()).isEqualTo(new BrokerId(0));
    assertThat(partition().recovery().lost()).hasToString("50 and any later ones");
  }

  @Test
  void theNewDiskOfAnEarlierCandidateLeavesTheEndKnown() {
    crashAll();
    replaceDisk(2);
    replaceDisk(0);

    cluster.reportEnds("a", 0, 100, 0);

    assertThat(partition().leader()).isEqualTo(new BrokerId(1));
    assertThat(partition().recovery().lost()).isNull();
  }

  @Test
  void anAcceptedLossIsNotReportedAgainAfterTheNextCrash() {
    crash(0);
    replaceDisk(1);
    replaceDisk(2);
    cluster.reportEnds("a", 50, 0, 0);
    acceptLoss();

    crash(0);
    cluster.reportEnds("a", 50, 0, 0);

    assertThat(partition().leader()).isEqualTo(new BrokerId(0));
    assertThat(partition().recovery().lost()).isNull();
  }

  @Test
  void theShortLogOfAStoppedReplicaThatWasOutOfSyncDelaysNoElection() {
    cluster.fence(2);
    crash(2);
    report(2, 10, 50, List.of());
    cluster.fence(2);
    crash(0);
    crash(1);

    cluster.reportEnds("a", 100, 90);

    assertThat(partition().leader()).isEqualTo(new BrokerId(0));
  }

  @Test
  void damageInALogThatIsNoLongerDelaysNoElection() {
    cluster.fence(2);
    crash(0);
    crash(1);

    report(0, 100, 0, List.of());
    report(1, 100, 0, List.of(DAMAGE));

    assertThat(partition().leader()).isEqualTo(new BrokerId(0));
  }

  @Test
  void aNewDiskIsForgottenWhenEnoughReplicasAreInSyncAgain() {
    crash(0);
    replaceDisk(1);

    cluster.joins("a", 0);
    cluster.joins("a", 1);

    assertThat(partition().recovery()).isEqualTo(PartitionRecovery.NONE);
  }

  @Test
  void aLogThatDoesNotKnowWhatItHasLostWaitsForTheStoppedReplica() {
    cluster.fence(2);
    crash(0);
    crash(1);

    report(0, 50, Long.MAX_VALUE, List.of());
    report(1, 40, 0, List.of());
    assertThat(partition().leader()).isNull();

    crash(2);
    report(2, 100, 0, List.of());
    assertThat(partition().leader()).isEqualTo(new BrokerId(2));
  }

  @Test
  void theReportOfAFencedBrokerDoesNotEndTheWaitForAShortLog() {
    cluster.fence(2);
    cluster.fence(1);
    cluster.commit(cluster.restarted(1, RecordLoss.ALL));
    report(0, 0, 46, List.of());

    report(1, 0, 0, List.of());

    assertThat(partition().leader()).isNull();
  }

  @Test
  void aBrokerWithLogsRemainsACandidateAlthoughItsDirectoryIdHasChanged() {
    cluster.commit(cluster.restarted(0, RecordLoss.SOME));

    cluster.commit(cluster.restarted(0, RecordLoss.ALL, /* hasLogs= */ true));

    assertThat(partition().recovery().candidates()).contains(new BrokerId(0));
  }

  @Test
  void recordsBehindAHoleMakeTheElectionWaitForTheStoppedReplica() {
    cluster.fence(2);
    crash(0);
    crash(1);

    report(0, DAMAGE.from(), 0, List.of());
    report(1, 100, 0, List.of(DAMAGE));
    assertThat(partition().leader()).isNull();

    crash(2);
    report(2, 100, 0, List.of());
    assertThat(partition().leader()).isEqualTo(new BrokerId(2));
  }

  /** Brokers 1 and 2 can commit their older records without appending any in the new epoch. */
  @Test
  void aLeaderThatCrashedEarlierDoesNotWinByItsEpoch() {
    crashAll();
    OffsetAndEpoch first = new OffsetAndEpoch(0, 0);
    reportEpochs(0, 120, first, new OffsetAndEpoch(90, 1));
    reportEpochs(1, 100, first);
    reportEpochs(2, 100, first);

    assertThat(partition().leader()).isEqualTo(new BrokerId(1));
  }

  /**
   * A log leaves out an epoch that the partition never had, and seems to continue the one before.
   */
  @Test
  void aCandidateThatKnowsTheEpochOfTheLastBatchWins() {
    crashAll();
    OffsetAndEpoch first = new OffsetAndEpoch(0, 0);
    reportEpochs(0, 100, first);
    reportEpochs(1, 100, first, new OffsetAndEpoch(99, 1));
    reportEpochs(2, 99, first);

    assertThat(partition().leader()).isEqualTo(new BrokerId(1));
  }

  /** Replica 0 has an epoch from offset 50 on that may be a flipped bit. Replica 1 lacks it. */
  @ParameterizedTest
  @CsvSource({
    "NOTHING, 1",
    "HIGH_WATERMARK, 0",
    "OTHER_FLIPPED_BIT, 1",
    "INTACT_JOURNAL, 0",
    "KNOWN_END, 0",
    "OTHER_LOG, 0",
    "LOST_BY_OTHER_LOG, 0",
    "EQUAL_END, 0",
    "NO_CANDIDATE, 0",
    "SECOND_NEW_EPOCH, 0"
  })
  void anEpochWinsAgainstALongerLogOnlyIfSomethingSupportsIt(String support, int winner) {
    OffsetAndEpoch first = new OffsetAndEpoch(0, 1);
    OffsetAndEpoch doubtful = new OffsetAndEpoch(50, 3);
    long requiredEnd =
        Map.of("INTACT_JOURNAL", 0L, "KNOWN_END", 60L).getOrDefault(support, Long.MAX_VALUE);
    long highWatermark = support.equals("HIGH_WATERMARK") ? 51 : 50;
    LogReport third =
        switch (support) {
          case "OTHER_LOG" -> logWithEpochs(2, 51, first, doubtful);
          case "LOST_BY_OTHER_LOG" -> shortLog(2, 0, 10, 51, 3, first);
          case "OTHER_FLIPPED_BIT" ->
              shortLog(2, 0, 10, Long.MAX_VALUE, 0, first, new OffsetAndEpoch(9, 5));
          default -> logWithEpochs(2, 10, first);
        };
    List<LogReport> reports =
        List.of(
            support.equals("SECOND_NEW_EPOCH")
                ? shortLog(0, 49, 52, requiredEnd, 0, first, new OffsetAndEpoch(49, 2), doubtful)
                : shortLog(0, highWatermark, 52, requiredEnd, 0, first, doubtful),
            logWithEpochs(1, support.equals("EQUAL_END") ? 52 : 100, first),
            third);
    List<BrokerId> candidates =
        List.of(new BrokerId(0), new BrokerId(support.equals("NO_CANDIDATE") ? 2 : 1));

    assertThat(LogSelection.best(reports, candidates, 0))
        .map(LogReport::broker)
        .hasValue(new BrokerId(winner));
  }

  /** What follows damage may be the records of another partition. */
  @ParameterizedTest
  @CsvSource({"true, 50, 1", "true, 51, 0", "false, 50, 0"})
  void aDamagedLongerLogBeatsOnlyTheUncommittedEpochOfAnotherDamagedOne(
      boolean isDamaged, long highWatermark, int winner) {
    OffsetAndEpoch first = new OffsetAndEpoch(0, 1);
    LogReport newer =
        shortLog(0, highWatermark, 52, Long.MAX_VALUE, 0, first, new OffsetAndEpoch(50, 3));
    List<LogReport> reports =
        List.of(isDamaged ? withDamage(newer) : newer, withDamage(logWithEpochs(1, 100, first)));

    assertThat(LogSelection.best(reports, List.of(new BrokerId(0), new BrokerId(1)), 0))
        .map(LogReport::broker)
        .hasValue(new BrokerId(winner));
  }

  private static LogReport withDamage(LogReport log) {
    return new LogReport(
        log.broker(),
        1,
        6,
        0,
        log.highWatermark(),
        log.endOffset(),
        log.epochs(),
        log.requiredEnd(),
        0,
        List.of(DAMAGE),
        null,
        false);
  }

  private static LogReport shortLog(
      int id,
      long highWatermark,
      long end,
      long requiredEnd,
      int requiredEpoch,
      OffsetAndEpoch... epochs) {
    return new LogReport(
        new BrokerId(id),
        1,
        6,
        0,
        highWatermark,
        end,
        List.of(epochs),
        requiredEnd,
        requiredEpoch,
        List.of(),
        null,
        false);
  }

  private void reportEpochs(int id, long end, OffsetAndEpoch... epochs) {
    cluster.report(
        cluster.topic("a"),
        0,
        new LogReport(
            new BrokerId(id),
            cluster.broker(id).epoch(),
            partition().leaderEpoch(),
            0,
            0,
            end,
            List.of(epochs),
            0,
            0,
            List.of(),
            null,
            false));
  }

  @Test
  void anUncleanElectionOfAllPartitionsGivesUpNothingWhereThereIsALeader() {
    report(0, 900, 0, List.of(DAMAGE));

    cluster.commit(
        cluster.core.decide(
            cluster.image, new TopicRequest.ElectLeaders(ElectionType.UNCLEAN, null)));

    assertThat(partition().recovery().reports()).noneMatch(LogReport::lossAccepted).hasSize(1);
  }

  @Test
  void anOperatorCanChooseTheBestAvailableLog() {
    onlyBroker0HasTheNewestRecords();
    cluster.reportEnds("a", -1, 500);

    acceptLoss();

    assertThat(partition().leader()).isEqualTo(new BrokerId(1));
    assertThat(partition().recovery().uncleanEpoch()).isEqualTo(partition().leaderEpoch());
  }
}
