package dev.ritsem.broker.replication.healing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.OffsetRange;
import dev.ritsem.broker.log.digest.DigestScope;
import dev.ritsem.broker.log.digest.KeyHashRange;
import dev.ritsem.broker.log.digest.LogDigest;
import dev.ritsem.broker.metadata.topic.ComparedDigests.ReplicaDigest;
import dev.ritsem.broker.replication.fetch.DigestRequest.Occasion;
import dev.ritsem.broker.replication.healing.ComparisonCore.Conclude;
import dev.ritsem.broker.replication.healing.ComparisonCore.GiveUp;
import dev.ritsem.broker.replication.healing.ComparisonCore.Next;
import dev.ritsem.broker.replication.healing.ComparisonCore.Portion;
import dev.ritsem.broker.replication.healing.ComparisonCore.Read;
import dev.ritsem.broker.replication.healing.ComparisonCore.Repeat;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ComparisonCoreTest {
  private static final BrokerId LEADER = new BrokerId(1);
  private static final BrokerId FOLLOWER = new BrokerId(2);
  private static final List<BrokerId> BOTH = List.of(LEADER, FOLLOWER);
  private static final OffsetRange COMMON = new OffsetRange(20, 100);
  private static final LogDigest LEADERS_OFFER =
      LogDigest.offer(new OffsetRange(10, 100), LogDigest.NOT_COPIED, false);
  private static final KeyHashRange KEYS = KeyHashRange.all(42);

  private LogDigest followersOffer = offerOfCopy(LogDigest.NOT_COPIED, /* compacts= */ false);
  private ComparisonCore core = core(Occasion.REJOIN, OffsetRange.startingAt(0));

  @Test
  void theScopeEndsAtTheHighestHighWatermark() {
    assertThat(read()).isEqualTo(new Read(new DigestScope(COMMON, KEYS, 0, false), BOTH));
  }

  @Test
  void equalDigestsEndTheComparison() {
    assertThat(round(digest(7, 0))).isInstanceOf(Conclude.class);
    assertThat(core.occasion()).isEqualTo(Occasion.REJOIN);
  }

  @Test
  void aDifferenceMustBeSeenTwiceAndOverAllOffsets() {
    assertThat(round(digest(8, 0))).isEqualTo(new Repeat(false));
    assertThat(core.occasion()).isEqualTo(Occasion.VERIFICATION);
    assertThat(round(digest(8, 0))).isInstanceOf(Conclude.class);
  }

  @Test
  void tracesOfCompactionChangeTheScopeInsteadOfCountingAsADifference() {
    assertThat(round(digest(8, 50))).isEqualTo(new Repeat(false));

    assertThat(core.hasSeenDifference()).isFalse();
    assertThat(read().scope()).isEqualTo(new DigestScope(COMMON, KEYS, 50, false));
  }

  @Test
  void aSilentReplicaIsLeftOutAfterAWhile() {
    SortedMap<BrokerId, LogDigest> offers = new TreeMap<>(Map.of(LEADER, LEADERS_OFFER));
    for (int i = 0; i < ComparisonCore.RETRIES_MAX; i++) {
      assertThat(core.offered(LEADER, BOTH, offers)).isEqualTo(new Repeat(true));
    }

    assertThat(((Read) core.offered(LEADER, BOTH, offers)).replicas()).containsExactly(LEADER);
  }

  @Test
  void noFollowerWaitsForASuspectLeader() {
    assertThat(core.offered(LEADER, BOTH, new TreeMap<>(Map.of(FOLLOWER, followersOffer))))
        .isInstanceOf(GiveUp.class);
  }

  @Test
  void logsThatKeepChangingAreNotReadForever() {
    for (int i = 1; i <= ComparisonCore.READINGS_MAX; i++) {
      assertThat(round(digest(8, 20 + i))).isInstanceOf(Repeat.class);
    }

    assertThat(offer()).isInstanceOf(GiveUp.class);
  }

  @Test
  void anIdleFollowerDoesNotSpareAnotherOneItsComparison() {
    BrokerId idle = new BrokerId(3);
    SortedMap<BrokerId, LogDigest> offers =
        new TreeMap<>(Map.of(LEADER, LEADERS_OFFER, idle, LogDigest.IDLE));
    assertThat(core.offered(LEADER, List.of(LEADER, idle), offers)).isInstanceOf(Conclude.class);

    offers.put(FOLLOWER, followersOffer);

    assertThat(core.offered(LEADER, List.of(LEADER, FOLLOWER, idle), offers))
        .isEqualTo(new Read(new DigestScope(COMMON, KEYS, 0, false), BOTH));
  }

  @Test
  void recordsWithoutKeysAreLeftOutOnceCompactionIsKnownToHaveRun() {
    round(new LogDigest(COMMON, LogDigest.NOT_COPIED, KeyHashRange.END, true, 50, 8));

    assertThat(read().scope()).isEqualTo(new DigestScope(COMMON, KEYS, 50, true));
  }

  @Test
  void aScrubAgreesOnTheKeysThatFitAndADifferenceExtendsItToAll() {
    core = core(Occasion.SCRUB, OffsetRange.startingAt(0));
    LogDigest some = new LogDigest(COMMON, LogDigest.NOT_COPIED, 500, true, 0, 8);
    LogDigest others = new LogDigest(COMMON, LogDigest.NOT_COPIED, 500, true, 0, 9);
    assertThat(round(some)).isEqualTo(new Repeat(false));
    assertThat(core.hasSeenDifference()).isFalse();

    Read narrowed = read();
    assertThat(narrowed.scope().keys()).isEqualTo(KEYS.endingAt(500));
    core.computed(LEADER, narrowed, new TreeMap<>(Map.of(LEADER, some, FOLLOWER, others)));

    assertThat(core.occasion()).isEqualTo(Occasion.VERIFICATION);
    assertThat(read().scope().keys()).isEqualTo(KEYS);
  }

  @ParameterizedTest
  @CsvSource({"7, false", "8, true"})
  void aReplicaThatHasCopiedTheEndVotesOnlyIfTheDifferenceIsElsewhere(long end, boolean isCopy) {
    followersOffer = offerOfCopy(60, /* compacts= */ false);
    round(digest(8, 0));
    assertThat(read().scope().offsets()).isEqualTo(new OffsetRange(60, 100));
    round(digest(end, 0));

    assertThat(((Conclude) round(digest(8, 0))).digests())
        .extracting(ReplicaDigest::isCopy)
        .containsExactly(false, isCopy);
  }

  @Test
  void theEndOfACompactedLogConfirmsNoCopy() {
    followersOffer = offerOfCopy(60, /* compacts= */ true);
    core = core(Occasion.SCRUB, OffsetRange.startingAt(60));
    assertThat(read().scope().offsets()).isEqualTo(COMMON);
    round(digest(8, 0));

    assertThat(((Conclude) round(digest(8, 0))).digests())
        .extracting(ReplicaDigest::isCopy)
        .containsExactly(false, true);
  }

  @Test
  void aScrubWaitsAWhileForASuspectLeader() {
    core = core(Occasion.SCRUB, OffsetRange.startingAt(0));
    SortedMap<BrokerId, LogDigest> offers = new TreeMap<>(Map.of(FOLLOWER, followersOffer));
    for (int i = 0; i < ComparisonCore.RETRIES_MAX; i++) {
      assertThat(core.offered(LEADER, BOTH, offers)).isEqualTo(new Repeat(true));
    }

    assertThat(core.offered(LEADER, BOTH, offers)).isInstanceOf(GiveUp.class);
  }

  @Test
  void aReplicaThatCannotReadItsLogIsLeftOutAfterAWhile() {
    SortedMap<BrokerId, LogDigest> digests = new TreeMap<>(Map.of(LEADER, digest(7, 0)));
    for (int i = 1; i < ComparisonCore.READINGS_MAX / 2; i++) {
      assertThat(core.computed(LEADER, read(), digests)).isEqualTo(new Repeat(true));
    }

    assertThat(core.computed(LEADER, read(), digests)).isInstanceOf(Conclude.class);
  }

  @ParameterizedTest
  @ValueSource(longs = {20, 100})
  void aCopyOfAllOrNoneOfTheOffsetsNeedsNoExtraRound(long copiedFrom) {
    followersOffer = offerOfCopy(copiedFrom, /* compacts= */ false);
    round(digest(8, 0));

    assertThat(round(digest(8, 0))).isInstanceOf(Conclude.class);
  }

  @Test
  void theOffsetsAfterAnEarlierCompactionCanBeComparedAlone() {
    followersOffer = offerOfCopy(60, /* compacts= */ false);
    core = core(Occasion.REJOIN, OffsetRange.startingAt(60));
    round(digest(8, 60));
    assertThat(read().scope().offsets()).as("the portion").isEqualTo(new OffsetRange(60, 100));

    round(digest(8, 60));
    assertThat(read().scope().offsets()).as("the copy").isEqualTo(new OffsetRange(60, 100));
  }

  @Test
  void theNewsOfACompactionExcusesOneDifference() {
    LogDigest compacted =
        new LogDigest(COMMON, LogDigest.NOT_COPIED, KeyHashRange.END, true, 50, 8);
    round(digest(8, 50));
    round(compacted);
    assertThat(core.hasSeenDifference()).isFalse();

    round(compacted);
    assertThat(core.hasSeenDifference()).isTrue();
  }

  @Test
  void aScrubGoesFromTheNewestOffsetsToTheOldestThatStillExist() {
    core = core(Occasion.SCRUB, OffsetRange.startingAt(0));
    Conclude first = (Conclude) round(digest(7, 0));
    assertThat(first.offsets()).isEqualTo(new OffsetRange(50, 100));
    assertThat(first.rest()).isEqualTo(new Portion(new OffsetRange(0, 50), KEYS));

    core = core(Occasion.SCRUB, new OffsetRange(0, 50));
    Conclude last = (Conclude) round(digest(7, 0));
    assertThat(last.offsets()).isEqualTo(new OffsetRange(20, 50));
    assertThat(last.rest()).isNull();
  }

  @Test
  void aTurnHasAtLeastOneOffset() {
    core =
        new ComparisonCore(
            Occasion.SCRUB, new Portion(OffsetRange.startingAt(0), KEYS), end -> end);

    assertThat(read().scope().offsets()).isEqualTo(new OffsetRange(99, 100));
  }

  @Test
  void aScrubLeavesTheKeysThatDidNotFitToItsNextTurn() {
    core = core(Occasion.SCRUB, new OffsetRange(0, 50));
    LogDigest some = new LogDigest(COMMON, LogDigest.NOT_COPIED, 500, false, 0, 7);
    round(some);

    Conclude first =
        (Conclude)
            core.computed(LEADER, read(), new TreeMap<>(Map.of(LEADER, some, FOLLOWER, some)));

    assertThat(first.rest()).extracting(Portion::keys).isEqualTo(KEYS.endingAt(500).next());
  }

  @Test
  void aDifferenceInOneTurnIsConfirmedOverAllOffsets() {
    core = core(Occasion.SCRUB, new OffsetRange(0, 90));
    round(digest(8, 0));

    assertThat(read().scope().offsets()).isEqualTo(COMMON);
  }

  @Test
  void aReadingThatComesTooLateNeitherFailsNorCountsAsDone() {
    core = core(Occasion.SCRUB, OffsetRange.startingAt(0));

    Conclude postponed = (Conclude) round(LogDigest.TOO_LATE);

    assertThat(postponed.digests()).extracting(ReplicaDigest::value).containsExactly(0L, 0L);
    assertThat(postponed.rest()).isEqualTo(new Portion(new OffsetRange(0, 100), KEYS));
  }

  @Test
  void offsetsThatRetentionHasRemovedCountAsDone() {
    core = core(Occasion.SCRUB, new OffsetRange(0, 15));

    assertThat(((Conclude) offer()).rest()).isNull();
  }

  /** A turn has 50 offsets. */
  private static ComparisonCore core(Occasion occasion, OffsetRange offsets) {
    return new ComparisonCore(occasion, new Portion(offsets, KEYS), end -> end - 50);
  }

  private static LogDigest offerOfCopy(long copiedFrom, boolean compacts) {
    return LogDigest.offer(new OffsetRange(20, 90), copiedFrom, compacts);
  }

  private Next offer() {
    return core.offered(
        LEADER, BOTH, new TreeMap<>(Map.of(LEADER, LEADERS_OFFER, FOLLOWER, followersOffer)));
  }

  private Read read() {
    return (Read) offer();
  }

  private Next round(LogDigest followers) {
    return core.computed(
        LEADER, read(), new TreeMap<>(Map.of(LEADER, digest(7, 0), FOLLOWER, followers)));
  }

  private static LogDigest digest(long value, long compactedBefore) {
    return new LogDigest(
        COMMON, LogDigest.NOT_COPIED, KeyHashRange.END, false, compactedBefore, value);
  }
}
