package dev.ritsem.broker.liveness.membership;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.testing.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The decisions of the second oldest of three voters, and of whole clusters. */
class ControllerHostCoreTest {
  private static final long OLDEST = 1;
  private static final long SELF = 2;
  private static final long YOUNGEST = 3;
  private static final long BROKER = 4;

  private final ControllerHostCore core = new ControllerHostCore(SELF);

  @BeforeEach
  void join() {
    core.membersAre(Set.of(OLDEST, SELF, YOUNGEST, BROKER), List.of(OLDEST, SELF, YOUNGEST));
  }

  @Test
  void theOldestIsAppointedUntilItHasClaimedTheRole() {
    assertThat(core.host()).isEmpty();
    assertThat(core.successor(Set.of())).contains(OLDEST);

    core.claimed(OLDEST, 1);

    assertThat(core.host()).contains(OLDEST);
    assertThat(core.isSettled(0)).isTrue();
  }

  @Test
  void onlyTheLossOfTheHostCallsForASuccessor() {
    core.claimed(OLDEST, 1);

    assertThat(core.successor(Set.of(YOUNGEST))).isEmpty();
    assertThat(core.successor(Set.of(OLDEST))).contains(SELF);
    assertThat(core.successor(Set.of(OLDEST, SELF))).contains(YOUNGEST);
  }

  @Test
  void theControllerDoesNotReturnToAnOlderMember() {
    core.claimed(SELF, 2);

    assertThat(core.claimed(OLDEST, 1)).isFalse();
    assertThat(core.runsHere(0)).isTrue();
    assertThat(core.successor(Set.of())).isEmpty();
  }

  @Test
  void aNewerClaimEndsAnAppointmentAndALateOneIsIgnored() {
    core.claimed(OLDEST, 1);
    core.appointed(1, 0);
    assertThat(core.runsHere(0)).isTrue();

    core.claimed(YOUNGEST, 2);
    core.appointed(1, 0);
    assertThat(core.runsHere(0)).isFalse();
  }

  @Test
  void anAppointmentThatIsNotRepeatedExpires() {
    core.claimed(OLDEST, 1);
    core.appointed(1, 0);

    assertThat(core.isSettled(ControllerHostCore.APPOINTMENT_MS - 1)).isFalse();
    assertThat(core.runsHere(ControllerHostCore.APPOINTMENT_MS)).isFalse();
  }

  @Test
  void theSuccessorTakesOverWhenMostCandidatesHaveSeenTheHostEnd() {
    core.claimed(OLDEST, 1);

    core.hostEnded(1, SELF, 0);
    core.hostEnded(1, SELF, 0);
    core.hostEnded(1, BROKER, 0);
    core.hostEnded(0, YOUNGEST, 0);
    assertThat(core.runsHere(0)).isFalse();

    core.hostEnded(1, YOUNGEST, 0);
    assertThat(core.runsHere(0)).isTrue();
  }

  @Test
  void separateFalseAlarmsDoNotAddUp() {
    core.claimed(OLDEST, 1);

    core.hostEnded(1, SELF, 0);
    core.hostEnded(1, YOUNGEST, ControllerHostCore.WITNESS_MS);

    assertThat(core.runsHere(ControllerHostCore.WITNESS_MS)).isFalse();
  }

  @Test
  void aWitnessCountsOnlyAgainstOneClaim() {
    core.claimed(OLDEST, 1);
    core.hostEnded(1, SELF, 0);

    core.claimed(OLDEST, 2);
    core.hostEnded(2, YOUNGEST, 0);

    assertThat(core.runsHere(0)).isFalse();
  }

  @Test
  void aClaimIsRepeatedUntilEachMemberHasIt() {
    core.claimed(SELF, 2);
    core.confirmed(OLDEST, 2);
    core.confirmed(YOUNGEST, 1);

    assertThat(core.uninformed()).containsExactlyInAnyOrder(YOUNGEST, BROKER);
  }

  @Test
  void aMemberThatLeavesStopsItsController() {
    core.claimed(SELF, 2);
    core.appointed(2, 0);

    core.membersAre(Set.of(OLDEST, SELF, YOUNGEST), List.of(OLDEST, YOUNGEST));

    assertThat(core.runsHere(0)).isFalse();
  }

  @Test
  void onlyCandidatesAppoint() {
    ControllerHostCore broker = new ControllerHostCore(BROKER);
    broker.membersAre(Set.of(OLDEST, BROKER), List.of(OLDEST));

    assertThat(broker.successor(Set.of())).isEmpty();
    assertThat(broker.isSettled(0)).isTrue();
  }

  @Test
  void afterLostMessagesAndMembersAllAgreeOnOneController() {
    Seeds.forEach(ControllerHostCoreTest.class, 300, seed -> new Hosts(Seeds.random(seed)).check());
  }

  /** Hosts whose messages are lost and reordered, and that learn late who the members are. */
  private static final class Hosts {
    private final Random random;
    private final Map<Long, ControllerHostCore> hosts = new TreeMap<>();
    private final List<Runnable> messages = new ArrayList<>();
    private long nextUid = 6;
    private long nowMs;

    /** The quorum's latest epoch, and the member that has won it. */
    private int epoch;

    private long writer;

    Hosts(Random random) {
      this.random = random;
      LongStream.range(1, nextUid).forEach(uid -> hosts.put(uid, new ControllerHostCore(uid)));
    }

    void check() {
      for (int steps = random.nextInt(400); steps > 0; steps--) {
        disturb(anyMember());
      }
      hosts.keySet().forEach(this::gossip);
      for (int round = 0; round < 10; round++) {
        nowMs += ControllerHostCore.APPOINTMENT_MS / 3;
        hosts.keySet().forEach(this::repeat);
        while (!messages.isEmpty()) {
          messages.remove(0).run();
        }
        hosts.keySet().forEach(this::elect);
      }
      assertThat(hosts)
          .allSatisfy((uid, host) -> {
            assertThat(host.host()).contains(writer);
            assertThat(host.runsHere(nowMs)).isEqualTo(uid == writer);
            assertThat(host.isSettled(nowMs)).isTrue();
          });
    }

    private void disturb(long member) {
      nowMs += random.nextInt(1_000);
      int choice = random.nextInt(20);
      if (choice == 0) {
        hosts.remove(member);
        hosts.put(nextUid, new ControllerHostCore(nextUid));
        nextUid++;
      } else if (choice < 3) {
        appoint(member, Set.of(anyMember()));
      } else if (choice < 7) {
        gossip(member);
      } else if (choice < 10) {
        repeat(member);
      } else if (choice < 13) {
        elect(member);
      } else if (!messages.isEmpty()) {
        Runnable message = messages.remove(random.nextInt(messages.size()));
        if (random.nextInt(4) > 0) {
          message.run();
        }
      }
    }

    private void gossip(long member) {
      host(member).membersAre(Set.copyOf(hosts.keySet()), List.copyOf(hosts.keySet()));
    }

    private void elect(long member) {
      if (host(member).runsHere(nowMs) && writer != member) {
        writer = member;
        host(member).claimed(member, ++epoch);
      }
    }

    private void repeat(long member) {
      appoint(member, Set.of());
      int claimed = host(member).epoch();
      for (long other : host(member).uninformed()) {
        messages.add(() -> {
          host(other).claimed(member, claimed);
          messages.add(() -> host(member).confirmed(other, claimed));
        });
      }
    }

    private void appoint(long member, Set<Long> lost) {
      int known = host(member).epoch();
      host(member)
          .successor(lost)
          .ifPresent(next -> messages.add(() -> host(next).appointed(known, nowMs)));
    }

    /** Messages to a member that has gone have no effect. */
    private ControllerHostCore host(long member) {
      return hosts.getOrDefault(member, new ControllerHostCore(member));
    }

    private long anyMember() {
      return List.copyOf(hosts.keySet()).get(random.nextInt(hosts.size()));
    }
  }
}
