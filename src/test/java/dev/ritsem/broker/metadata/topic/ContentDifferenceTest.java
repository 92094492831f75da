package dev.ritsem.broker.metadata.topic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.OffsetRange;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.broker.metadata.controller.ClusterFixture;
import dev.ritsem.broker.metadata.image.CborFields;
import dev.ritsem.broker.metadata.topic.ComparedDigests.ReplicaDigest;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the controller makes of the digests of three replicas, of which broker 0 leads. */
class ContentDifferenceTest {
  private static final TopicPartition PARTITION = new TopicPartition("a", 0);
  private static final OffsetRange OFFSETS = new OffsetRange(0, 100);

  private final ClusterFixture cluster = ClusterFixture.ofBrokers(5);

  @BeforeEach
  void onePartition() {
    cluster.assigned("a", 0, 1, 2);
  }

  @Test
  void equalDigestsChangeNothing() {
    long version = cluster.image.version();
    compare("AAA");

    assertThat(cluster.image.version()).isEqualTo(version);
  }

  @Test
  void anOutvotedFollowerStaysOutOfTheIsrUntilItIsEqual() {
    assertThat(compare("ABA").isr()).isEqualTo(ids(0, 2));
    assertThat(partition().admitsToIsr(new BrokerId(1))).isFalse();
    assertThat(mustRecopy(1, 'B')).isTrue();
    assertThat(mustRecopy(1, 'A')).as("it has copied the log").isFalse();
    assertThat(partition().mustRecopy(new BrokerId(1), new OffsetRange(0, 99), 'B')).isFalse();

    assertThat(compare("A-A").admitsToIsr(new BrokerId(1))).isFalse();
    assertThat(compare("AA-").recovery().difference()).isNull();
  }

  @Test
  void anOutvotedLeaderGivesWay() {
    assertThat(compare("BAA").leader()).isEqualTo(new BrokerId(1));
    assertThat(partition().isr()).isEqualTo(ids(1, 2));
    assertThat(mustRecopy(0, 'B')).isTrue();
  }

  @Test
  void anOutvotedReplicaRemainsOutvotedWhenTheMajorityIsAway() {
    compare("ABA");
    compare("AB-");

    assertThat(mustRecopy(1, 'B')).isTrue();
  }

  @Test
  void nothingIsCopiedFromADamagedLeader() {
    compare("ABA");
    cluster.fence(2);
    LogReport intact = cluster.log(partition(), 0, 100);
    cluster.report(
        cluster.topic("a"),
        0,
        new LogReport(
            intact.broker(),
            intact.brokerEpoch(),
            0,
            0,
            0,
            100,
            List.of(),
            0,
            0,
            List.of(new OffsetRange(4, 5)),
            null,
            false));

    assertThat(mustRecopy(1, 'B')).isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"ABC", "AB-"})
  void withoutAMajorityNothingChangesUntilAnOperatorDecides(String digests) {
    assertThat(compare(digests).isr()).isEqualTo(ids(0, 1, 2));
    assertThat(partition().recovery().differs(new BrokerId(1))).isTrue();
    assertThat(mustRecopy(1, 'B')).isFalse();

    acceptLoss();
    compare(digests);

    assertThat(mustRecopy(1, 'B')).isTrue();
  }

  @Test
  void theOperatorDecidesForTheCurrentLeader() {
    compare("ABC");
    reassign(1, 0, 2);
    cluster.commit(
        cluster.core.decide(
            cluster.image,
            new TopicRequest.ElectLeaders(ElectionType.PREFERRED, List.of(PARTITION))));

    acceptLoss();
    compare("ABC");

    assertThat(partition().isr()).isEqualTo(ids(1));
    assertThat(mustRecopy(0, 'A')).isTrue();
    assertThat(mustRecopy(1, 'B')).isFalse();
  }

  @Test
  void aDifferenceIsNotForgottenWhenOnlyOneSideIsCompared() {
    compare("AB-");
    cluster.fence(0);

    assertThat(compare("-B-").recovery().difference()).isNotNull();
  }

  @Test
  void aNewCopyOfTheLeaderHasNoVote() {
    reassign(0, 1, 2, 3, 4);

    assertThat(compare("BAABB").leader()).isEqualTo(new BrokerId(1));
  }

  @Test
  void aReplicaWithANewDiskDoesNotVoteWithTheLeaderThatItHasCopied() {
    assertThat(compare("BbA").isr()).isEqualTo(ids(0, 1, 2));
    assertThat(partition().recovery().hasUnacceptedLoss()).isTrue();
    assertThat(mustRecopy(2, 'A')).isFalse();
  }

  @Test
  void copiesDoNotCountTowardTheSizeOfTheMajority() {
    cluster.assigned("five", 0, 1, 2, 3, 4);

    assertThat(cluster.compare("five", 0, digests("BAAbb")).isr()).isEqualTo(ids(1, 2));
  }

  @Test
  void aDigestWithAnotherSaltIsNoReasonToCopyAgain() {
    compare("ABA");

    assertThat(mustRecopy(1, 'C')).isFalse();
  }

  @Test
  void moreCopiesOfTheLeaderDoNotSettleADispute() {
    compare("ABC");
    reassign(0, 1, 2, 3, 4);
    cluster.joins("a", 3);
    cluster.joins("a", 4);

    compare("ABCAA");

    assertThat(mustRecopy(1, 'B')).isFalse();
  }

  @Test
  void theOnlyCopyThatRemainsMustBeTheRightOne() {
    reassign(0);

    assertThat(compare("A-A").replicas()).as("one was not compared").hasSize(3);
    assertThat(compare("BAA").replicas()).as("the remaining one is outvoted").hasSize(3);
    assertThat(compare("AAA").replicas()).as("it is not in sync yet").hasSize(3);
    cluster.joins("a", 0);
    assertThat(compare("AAA").replicas()).isEqualTo(ids(0));
  }

  @Test
  void anOutvotedReplicaMayBeRemovedButNoDisputedOne() {
    reassign(0);

    assertThat(compare("ABC").replicas()).hasSize(3);
    assertThat(compare("AAC").replicas()).isEqualTo(ids(0));
    assertThat(partition().recovery().difference()).isNull();
  }

  @Test
  void digestsOfAnEarlierLeaderEpochAreRejected() {
    cluster.fence(0);
    TopicRequest.ReportDigests late =
        new TopicRequest.ReportDigests(
            new PartitionRef(cluster.topic("a").id(), 0),
            new ComparedDigests(0, List.of(), OFFSETS, digests("ABA")));

    assertThatThrownBy(() -> cluster.commit(cluster.core.decide(cluster.image, late)))
        .hasMessageContaining("another leader");
  }

  @Test
  void aComparisonForAnEarlierReassignmentRemovesNoReplica() {
    reassign(0, 1);
    TopicRequest.ReportDigests late =
        new TopicRequest.ReportDigests(
            new PartitionRef(cluster.topic("a").id(), 0),
            new ComparedDigests(0, ids(2), OFFSETS, digests("AAA")));
    reassign(0);

    assertThat(cluster.commit(cluster.core.decide(cluster.image, late)).replicas()).hasSize(3);
    assertThat(compare("AAA").replicas()).isEqualTo(ids(0));
  }

  @Test
  void twoOfFourReplicasAreNoMajority() {
    cluster.assigned("four", 0, 1, 2, 3);

    assertThat(cluster.compare("four", 0, digests("AABC")).isr()).hasSize(4);
  }

  @Test
  void anOutvotedReplicaIsNoEligibleLeader() {
    cluster.apply(
        new TopicEvent.TopicConfigsChanged(
            cluster.topic("a").id(), Map.of("min.insync.replicas", "3"), Set.of()));

    assertThat(compare("ABA").eligibleLeaders()).isEmpty();
  }

  @Test
  void theSizeEstimateCoversEachDifferingReplica() {
    List<BrokerId> many = Collections.nCopies(100, new BrokerId(Integer.MAX_VALUE));
    ContentDifference difference = new ContentDifference(OFFSETS, List.of(-1L), many, true);

    assertThat(
            new PartitionRecovery(List.of(), 0, false, List.of(), 0, 0, null, difference, null)
                .storedBytesMax())
        .isGreaterThan(100L * CborFields.NUMBER_BYTES_MAX);
  }

  @Test
  void theSizeEstimateCoversADeletion() {
    PartitionRecovery deleted =
        new PartitionRecovery(
            List.of(), 0, false, List.of(), 0, 0, null, null, PartitionDeletion.SETTLED);

    assertThat(deleted.storedBytesMax()).isGreaterThan(PartitionRecovery.NONE.storedBytesMax());
  }

  @Test
  void theSizeEstimateCoversEachDeviatingDigest() {
    ContentDifference difference =
        new ContentDifference(OFFSETS, Collections.nCopies(100, -1L), ids(0), true);

    assertThat(difference.storedBytesMax()).isGreaterThan(100L * (1 + Long.BYTES));
  }

  /** A letter for each broker; lower case for an unconfirmed copy, a hyphen for no digest. */
  private PartitionRegistration compare(String digests) {
    return cluster.compare("a", 0, digests(digests));
  }

  private static List<ReplicaDigest> digests(String letters) {
    return IntStream.range(0, letters.length())
        .filter(id -> letters.charAt(id) != '-')
        .mapToObj(id ->
            new ReplicaDigest(
                new BrokerId(id),
                Character.toUpperCase(letters.charAt(id)),
                Character.isLowerCase(letters.charAt(id))))
        .toList();
  }

  private boolean mustRecopy(int id, char digest) {
    return partition().mustRecopy(new BrokerId(id), OFFSETS, digest);
  }

  private void acceptLoss() {
    cluster.commit(
        cluster.core.decide(
            cluster.image,
            new TopicRequest.ElectLeaders(ElectionType.UNCLEAN, List.of(PARTITION))));
  }

  private void reassign(Integer... target) {
    cluster.commit(
        cluster.core.decide(
            cluster.image,
            new TopicRequest.AlterReassignments(
                List.of(new NewReassignment(PARTITION, List.of(target))), true)));
  }

  private PartitionRegistration partition() {
    return cluster.topic("a").partitions().get(0);
  }

  private static List<BrokerId> ids(int... ids) {
    return Arrays.stream(ids).mapToObj(BrokerId::new).toList();
  }
}
