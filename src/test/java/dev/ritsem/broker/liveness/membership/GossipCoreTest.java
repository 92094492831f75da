package dev.ritsem.broker.liveness.membership;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.broker.liveness.membership.GossipCore.View;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class GossipCoreTest {
  private static final String FIRST = "first";
  private static final String SECOND = "second";
  private static final String LEADER = "leader";
  private static final Set<String> ALL = Set.of(LEADER, FIRST, SECOND);

  private final GossipCore<String> core = new GossipCore<>();

  @Test
  void eachChangeGoesOnceToEachMemberThatLacksIt() {
    assertThat(core.due(ofLeader(FIRST), 0)).containsExactly(SECOND);
    assertThat(core.due(ofLeader(FIRST), 1)).isEmpty();
    assertThat(core.due(ofLeader(FIRST, SECOND), 2)).isEmpty();

    assertThat(core.due(ofLeader(), 3)).containsExactlyInAnyOrder(FIRST, SECOND);
  }

  @Test
  void aSlowMemberIsNotSwamped() {
    assertThat(
            LongStream.iterate(0, ms -> ms <= 12_000, ms -> ms + 100)
                .filter(ms -> !core.due(ofLeader(FIRST), ms).isEmpty()))
        .containsExactly(0L, 200L, 600L, 1_400L, 3_000L, 6_200L, 11_200L);

    core.hurry(SECOND);
    assertThat(core.due(ofLeader(FIRST), 12_001)).containsExactly(SECOND);
  }

  @Test
  void aBrokerWithoutAVoteInformsOnlyTheLeader() {
    assertThat(
            core.due(
                new View<>(
                    FIRST,
                    /* isVoter= */ false,
                    LEADER,
                    ALL,
                    Set.of(SECOND),
                    Set.of(FIRST),
                    /* isChanging= */ true),
                0))
        .containsExactly(LEADER);
  }

  @Test
  void aVoterTellsTheLeaderThatAMissedMemberRespondsToIt() {
    assertThat(core.due(missingSecond(Set.of(LEADER, FIRST)), 0)).containsExactly(SECOND);

    assertThat(core.due(missingSecond(ALL), 1)).containsExactly(LEADER);
  }

  @Test
  void aVoterRelaysAChangeThatIsStuck() {
    assertThat(core.due(changeSeenBy(LEADER, FIRST), 0)).isEmpty();
    assertThat(core.due(changeSeenBy(LEADER, FIRST), 4_999)).isEmpty();

    assertThat(core.due(changeSeenBy(LEADER, FIRST), 5_000))
        .containsExactlyInAnyOrder(LEADER, SECOND);
    assertThat(core.due(changeSeenBy(LEADER, FIRST, SECOND), 5_200)).containsExactly(LEADER);
  }

  private static View<String> changeSeenBy(String... seenBy) {
    return new View<>(
        FIRST, /* isVoter= */ true, LEADER, ALL, Set.of(), Set.of(seenBy), /* isChanging= */ true);
  }

  private static View<String> ofLeader(String... seenBy) {
    return new View<>(
        LEADER,
        /* isVoter= */ true,
        LEADER,
        ALL,
        Set.of(),
        Set.of(seenBy),
        /* isChanging= */ false);
  }

  private static View<String> missingSecond(Set<String> seenBy) {
    return new View<>(
        FIRST, /* isVoter= */ true, LEADER, ALL, Set.of(SECOND), seenBy, /* isChanging= */ false);
  }
}
