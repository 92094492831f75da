package dev.ritsem.replication.hosting;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.log.digest.DigestScope;
import dev.ritsem.log.digest.LogDigest;
import dev.ritsem.model.BrokerId;
import dev.ritsem.model.OffsetRange;
import dev.ritsem.replication.hosting.ComparisonCore.Conclude;
import dev.ritsem.replication.hosting.ComparisonCore.GiveUp;
import dev.ritsem.replication.hosting.ComparisonCore.Next;
import dev.ritsem.replication.hosting.ComparisonCore.Read;
import dev.ritsem.replication.hosting.ComparisonCore.Repeat;
import dev.ritsem.replication.peer.DigestRequest.Occasion;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ComparisonCoreTest {
  private static final BrokerId LEADER = new BrokerId(1);
  private static final BrokerId FOLLOWER = new BrokerId(2);
  private static final List<BrokerId> BOTH = List.of(LEADER, FOLLOWER);
  private static final OffsetRange COMMON = new OffsetRange(20, 100);
  private static final LogDigest LEADERS_OFFER = new LogDigest(new OffsetRange(10, 100), 0, 0);
  private static final LogDigest FOLLOWERS_OFFER = new LogDigest(new OffsetRange(20, 90), 0, 0);

  private final ComparisonCore core = new ComparisonCore(Occasion.REJOIN);

  @Test
  void theScopeEndsAtTheHighestHighWatermark() {
    assertThat(read()).isEqualTo(new Read(new DigestScope(COMMON, 0), BOTH));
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
    assertThat(read().scope()).isEqualTo(new DigestScope(COMMON, 50));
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
    assertThat(core.offered(LEADER, BOTH, new TreeMap<>(Map.of(FOLLOWER, FOLLOWERS_OFFER))))
        .isInstanceOf(GiveUp.class);
  }

  @Test
  void logsThatKeepChangingAreNotReadForever() {
    for (int i = 1; i <= ComparisonCore.READINGS_MAX; i++) {
      assertThat(round(digest(8, 20 + i))).isInstanceOf(Repeat.class);
    }

    assertThat(offer()).isInstanceOf(GiveUp.class);
  }

  private Next offer() {
    return core.offered(
        LEADER, BOTH, new TreeMap<>(Map.of(LEADER, LEADERS_OFFER, FOLLOWER, FOLLOWERS_OFFER)));
  }

  private Read read() {
    return (Read) offer();
  }

  private Next round(LogDigest followers) {
    return core.computed(
        LEADER, read(), new TreeMap<>(Map.of(LEADER, digest(7, 0), FOLLOWER, followers)));
  }

  private static LogDigest digest(long value, long compactedBefore) {
    return new LogDigest(COMMON, compactedBefore, value);
  }
}
