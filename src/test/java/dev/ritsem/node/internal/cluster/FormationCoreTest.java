package dev.ritsem.node.internal.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.node.internal.cluster.FormationCore.Decision;
import dev.ritsem.node.internal.cluster.MembershipView.Member;
import dev.ritsem.testing.Seeds;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class FormationCoreTest {
  private static final FormationTimings TIMINGS = FormationTimings.DEFAULT;

  @Test
  void aNodeJoinsTheClusterThatAVoterIsIn() {
    FormationCore two = core(2, 3);
    NodeAnnouncement one = announcement(1, true, 1);
    two.onAnswer(10, one, false, 0);
    assertThat(two.decide(20, MembershipView.OUTSIDE, null))
        .isEqualTo(new FormationCore.Join(one.id(), one.address()));
  }

  @Test
  void theLargerOfTwoClustersIsJoined() {
    FormationCore three = core(3, 5);
    three.onAnswer(10, announcement(1, true, 1), false, 0);
    three.onAnswer(10, announcement(2, true, 2), false, 0);
    assertThat(three.decide(20, MembershipView.OUTSIDE, null))
        .isEqualTo(new FormationCore.Join(new BrokerId(2), address(2)));
  }

  @Test
  void aMinorityOfVotersWaitsAndNamesTheMissingOnes() {
    FormationCore one = core(1, 3);
    assertThat(one.requestsVotes(0, MembershipView.OUTSIDE, null)).isFalse();
    assertThat(one.decide(0, MembershipView.OUTSIDE, null))
        .isInstanceOfSatisfying(
            FormationCore.Wait.class,
            wait ->
                assertThat(wait.missing())
                    .extracting(voter -> voter.id().value())
                    .containsExactly(2, 3));
  }

  @Test
  void aNodeWithoutAVoteGreetsLessOftenTheLongerItWaits() {
    FormationCore voter = core(1, 3);
    FormationCore broker = core(4, 3);
    assertThat(broker.greetingPauseMs(0)).isEqualTo(TIMINGS.greetMs());
    voter.decide(0, MembershipView.OUTSIDE, null);
    broker.decide(0, MembershipView.OUTSIDE, null);

    assertThat(broker.greetingPauseMs(4_000)).isEqualTo(1_000);
    assertThat(broker.greetingPauseMs(3_600_000)).isLessThan(TIMINGS.freshMs());
    assertThat(voter.greetingPauseMs(3_600_000)).isEqualTo(TIMINGS.greetMs());
  }

  @Test
  void theLowestOfAnAwakeMajorityFoundsWithItsVotes() {
    FormationCore one = core(1, 3);
    one.onAnswer(10, announcement(3, false, 0), false, 0);
    assertThat(one.requestsVotes(20, MembershipView.OUTSIDE, null)).isTrue();
    assertThat(one.decide(30, MembershipView.OUTSIDE, null)).isInstanceOf(FormationCore.Wait.class);
    one.onAnswer(40, announcement(3, false, 0), true, 20);
    assertThat(one.decide(50, MembershipView.OUTSIDE, null))
        .isInstanceOf(FormationCore.Found.class);
  }

  @Test
  void returningVotersGiveASurvivorTimeToReachThem() {
    FormationCore one = core(1, 3);
    one.decide(0, MembershipView.OUTSIDE, "ours");
    one.onAnswer(10, announcement(2, false, 0), false, 0);
    one.requestsVotes(20, MembershipView.OUTSIDE, "ours");
    one.onAnswer(40, announcement(2, false, 0), true, 20);

    assertThat(one.decide(2_000, MembershipView.OUTSIDE, "ours"))
        .isInstanceOf(FormationCore.Wait.class);
    assertThat(one.decide(TIMINGS.survivorMs(), MembershipView.OUTSIDE, "ours"))
        .isInstanceOf(FormationCore.Found.class);
  }

  @Test
  void returningVotersFoundAtOnceIfNoneIsMissing() {
    FormationCore one = core(1, 3);
    one.onAnswer(10, announcement(3, false, 0), false, 0);
    one.requestsVotes(20, MembershipView.OUTSIDE, "ours");
    one.onAnswer(40, announcement(2, false, 0), true, 20);

    assertThat(one.decide(50, MembershipView.OUTSIDE, "ours"))
        .isInstanceOf(FormationCore.Found.class);
  }

  @Test
  void aLateVoteDoesNotCount() {
    FormationCore one = core(1, 3);
    one.onAnswer(10, announcement(3, false, 0), false, 0);
    assertThat(one.requestsVotes(20, MembershipView.OUTSIDE, null)).isTrue();
    long late = 20 + TIMINGS.countedMs();
    one.onAnswer(late, announcement(3, false, 0), true, 20);
    assertThat(one.decide(late, MembershipView.OUTSIDE, null))
        .isInstanceOf(FormationCore.Wait.class);
  }

  @Test
  void aVoterVotesForOneCandidateAtATime() {
    FormationCore three = core(3, 3);
    assertThat(greeted(three, 0, announcement(2, false, 0), true).vote()).isTrue();
    assertThat(greeted(three, 100, announcement(1, false, 0), true).vote()).isFalse();
    long over = TIMINGS.voteMs();
    assertThat(greeted(three, over, announcement(1, false, 0), true).vote()).isTrue();
  }

  @Test
  void votersOfAnotherClusterAreNotCountedAsAwake() {
    FormationCore one = core(1, 3);
    NodeAnnouncement anonymous =
        new NodeAnnouncement(new BrokerId(2), "x", address(2), "other", false, 0, 0, 0);
    one.onAnswer(10, anonymous, false, 0);
    assertThat(one.requestsVotes(20, MembershipView.OUTSIDE, "ours")).isFalse();
    assertThat(one.requestsVotes(20, MembershipView.OUTSIDE, null)).isTrue();
  }

  @Test
  void aSecondNodeWithAUsedIdIsRefusedByName() {
    FormationCore one = core(1, 3);
    MembershipView view = new MembershipView(true, List.of(member(7, true)));
    NodeAnnouncement second =
        new NodeAnnouncement(new BrokerId(7), "y", address(8), null, false, 0, 0, 0);
    assertThat(one.onGreeting(0, view, "ours", second, false).refusal())
        .contains("node.id 7")
        .contains("already in use")
        .contains(address(7).toString());
  }

  @Test
  void aLostIdMayReturnWithAnotherAddress() {
    FormationCore one = core(1, 3);
    MembershipView view = new MembershipView(true, List.of(member(7, false)));
    NodeAnnouncement heir =
        new NodeAnnouncement(new BrokerId(7), "y", address(8), null, false, 0, 0, 0);
    assertThat(one.onGreeting(0, view, "ours", heir, false).refusal()).isNull();
  }

  @Test
  void aNodeWithTheDataOfAnotherClusterIsRefused() {
    FormationCore one = core(1, 3);
    MembershipView view = new MembershipView(true, List.of());
    NodeAnnouncement anonymous =
        new NodeAnnouncement(new BrokerId(2), "x", address(2), "other", false, 0, 0, 0);
    assertThat(one.onGreeting(0, view, "ours", anonymous, false).refusal())
        .contains("cluster other")
        .contains("cluster ours");
  }

  @Test
  void theGreetingOfAnotherClusterIsNoReasonToJoinIt() {
    FormationCore one = core(1, 3);
    NodeAnnouncement member =
        new NodeAnnouncement(new BrokerId(2), "x", address(2), "other", true, 2, 0, 0);
    one.onGreeting(0, MembershipView.OUTSIDE, "ours", member, false);
    assertThat(one.decide(10, MembershipView.OUTSIDE, "ours"))
        .isInstanceOf(FormationCore.Wait.class);
  }

  @Test
  void theVoterWithTheNewestMetadataOfKafkaFounds() {
    KafkaMetadataEnd older = new KafkaMetadataEnd(4, 500);
    FormationCore one = new FormationCore(settings(1, 3), older, "first", TIMINGS);
    NodeAnnouncement two =
        new NodeAnnouncement(new BrokerId(2), "first", address(2), null, false, 0, 4, 501);
    NodeAnnouncement three =
        new NodeAnnouncement(new BrokerId(3), "first", address(3), null, false, 0, 3, 900);

    one.onAnswer(10, two, false, 0);

    assertThat(one.requestsVotes(20, MembershipView.OUTSIDE, null)).isFalse();
    assertThat(greeted(one, 30, three, true).vote()).isFalse();
    assertThat(greeted(one, 40, two, true).vote()).isTrue();
  }

  @Test
  void anUnknownMemberWithoutAVoteIsNoSignOfAnotherCluster() {
    FormationCore one = core(1, 3);
    MembershipView alone = new MembershipView(true, List.of());
    one.decide(0, alone, null);

    one.onGreeting(2_000, alone, null, announcement(4, true, 2), false);

    assertThat(one.decide(2_010, alone, null)).isInstanceOf(FormationCore.Stay.class);
  }

  @Test
  void aMinorityClusterIsReplacedByALargerOne() {
    FormationCore one = core(1, 3);
    MembershipView alone = new MembershipView(true, List.of());
    one.onAnswer(0, announcement(2, true, 2), false, 0);
    assertThat(one.decide(10, alone, null))
        .as("a new member may not see the others yet")
        .isInstanceOf(FormationCore.Stay.class);
    one.onAnswer(2_000, announcement(2, true, 2), false, 2_000);
    assertThat(one.decide(2_010, alone, null)).isInstanceOf(FormationCore.Restart.class);
  }

  @Test
  void aSpareControllerMakesNoMajority() {
    FormationCore one = core(1, 3);
    MembershipView withSpare = new MembershipView(true, List.of(member(4, true)));
    one.decide(0, withSpare, null);
    one.onAnswer(2_000, announcement(2, true, 2), false, 2_000);

    assertThat(one.decide(2_010, withSpare, null)).isInstanceOf(FormationCore.Restart.class);
  }

  @Test
  void aMajorityStaysInItsCluster() {
    FormationCore one = core(1, 3);
    MembershipView view = new MembershipView(true, List.of(member(2, true)));
    one.onAnswer(0, announcement(3, true, 1), false, 0);
    assertThat(one.decide(10, view, null)).isInstanceOf(FormationCore.Stay.class);
  }

  /** As in a rolling restart of a busy cluster. */
  @Test
  void theLastAnswerOfAVoterThatHasLeftIsNoSignOfAnotherCluster() {
    FormationCore broker = core(4, 3);
    Member two = member(2, true);
    Member slowThree = member(3, false);
    MembershipView withoutOne = new MembershipView(true, List.of(two, slowThree));
    broker.decide(0, withoutOne, null);

    broker.onAnswer(2_000, announcement(1, true, 3), false, 1_900);

    assertThat(broker.decide(5_000, withoutOne, null)).isInstanceOf(FormationCore.Stay.class);
  }

  /** A slow voter is downed at once while another one leaves. */
  @Test
  void aDownedVoterIsInAnotherClusterOnlyAfterItsRestart() {
    FormationCore broker = core(4, 3);
    Member leavingOne = member(1, true);
    Member two = member(2, true);
    Member slowThree = member(3, false);
    MembershipView onlyTwo = new MembershipView(true, List.of(two));
    broker.decide(0, new MembershipView(true, List.of(leavingOne, two, slowThree)), null);

    broker.onAnswer(2_000, announcement(3, true, 3), false, 1_900);
    assertThat(broker.decide(3_000, onlyTwo, null)).isInstanceOf(FormationCore.Stay.class);

    NodeAnnouncement restarted =
        new NodeAnnouncement(new BrokerId(3), "second", address(3), null, true, 2, 0, 0);
    broker.onAnswer(3_500, restarted, false, 3_400);
    assertThat(broker.decide(3_510, onlyTwo, null)).isInstanceOf(FormationCore.Restart.class);
  }

  /**
   * Nodes start at different times over a network that delays, loses and is cut, and then heals.
   * Meanwhile, voters are restarted one at a time.
   */
  @Test
  @Tag("pre-merge")
  void allNodesFormOneClusterAndNeverTwo() {
    Seeds.forEach(FormationCoreTest.class, 60, seed -> new World(seed).run());
  }

  @Test
  void aReplacedVoterGetsNoVote() {
    assertThat(greeted(core(3, 3), 0, announcement(4, false, 0), true).vote()).isFalse();
  }

  private static FormationCore.Verdict greeted(
      FormationCore core, long nowMs, NodeAnnouncement from, boolean asks) {
    return core.onGreeting(nowMs, MembershipView.OUTSIDE, null, from, asks);
  }

  private static FormationCore core(int id, int voters) {
    return new FormationCore(settings(id, voters), KafkaMetadataEnd.NONE, "first", TIMINGS);
  }

  private static ClusterSettings settings(int id, int voters) {
    List<ClusterSettings.VoterAddress> all = new ArrayList<>();
    for (int voter = 1; voter <= voters; voter++) {
      all.add(new ClusterSettings.VoterAddress(new BrokerId(voter), address(voter)));
    }
    return new ClusterSettings(new BrokerId(id), address(id), address(id), all);
  }

  private static NodeAddress address(int id) {
    return new NodeAddress("127.0.0.1", 25_520 + id);
  }

  private static Member member(int id, boolean reachable) {
    return new Member(new BrokerId(id), address(id), "first", reachable);
  }

  private static NodeAnnouncement announcement(int id, boolean member, int voters) {
    return new NodeAnnouncement(new BrokerId(id), "first", address(id), null, member, voters, 0, 0);
  }

  /** Some nodes, a network and an idealised Akka Cluster with its downing of minorities. */
  private static final class World {
    private static final int STEP_MS = 10;
    private static final int HEALED_MS = 20_000;
    private static final int END_MS = 40_000;
    private static final int DOWN_AFTER_MS = 3_000;

    private final Random random;
    private final int voters;
    private final List<Node> nodes = new ArrayList<>();
    private final PriorityQueue<Event> events =
        new PriorityQueue<>((a, b) -> Long.compare(a.atMs, b.atMs));
    private final Set<Long> cut = new HashSet<>();
    private final List<Long> foundings = new ArrayList<>();
    private final int healedDelayMs;

    /** Whether all nodes take over Kafka nodes, which have stopped at different times. */
    private final boolean takeover;

    private long nowMs;
    private int clusters;

    private record Event(long atMs, Runnable action) {}

    private final class Node {
      private final int id;
      private final KafkaMetadataEnd kafka;
      private long startMs;
      private int life;
      private FormationCore core;
      private int cluster;
      private long greetMs;
      private long alonesinceMs;

      Node(int id) {
        this.id = id;
        this.kafka =
            takeover
                ? new KafkaMetadataEnd(1 + random.nextInt(2), 100 + random.nextInt(3))
                : KafkaMetadataEnd.NONE;
        this.startMs = random.nextInt(4_000);
        this.core = newCore();
        this.greetMs = startMs;
      }

      private FormationCore newCore() {
        life++;
        cluster = 0;
        alonesinceMs = -1;
        return new FormationCore(settings(id, voters), kafka, "life-" + life, TIMINGS);
      }

      MembershipView view() {
        if (cluster == 0) {
          return MembershipView.OUTSIDE;
        }
        return new MembershipView(
            true,
            nodes.stream()
                .filter(other -> other != this && other.cluster == cluster)
                .map(other ->
                    new Member(
                        new BrokerId(other.id),
                        address(other.id),
                        "life-" + other.life,
                        linked(id, other.id)))
                .toList());
      }

      void step() {
        if (nowMs < startMs) {
          return;
        }
        if (nowMs >= greetMs) {
          greetMs = nowMs + TIMINGS.greetMs();
          greetVoters();
        }
        act(core.decide(nowMs, view(), null));
        downIfMinority();
      }

      private void greetVoters() {
        boolean asks = core.requestsVotes(nowMs, view(), null);
        NodeAnnouncement self = core.announcement(view(), null);
        long sentMs = nowMs;
        int sentLife = life;
        nodes.stream()
            .filter(other -> other != this && other.id <= voters)
            .forEach(other ->
                send(
                    id,
                    other.id,
                    () -> {
                      if (nowMs < other.startMs) {
                        return;
                      }
                      FormationCore.Verdict verdict =
                          other.core.onGreeting(nowMs, other.view(), null, self, asks);
                      assertThat(verdict.refusal()).isNull();
                      NodeAnnouncement answer = other.core.announcement(other.view(), null);
                      send(
                          other.id,
                          id,
                          () -> {
                            if (life == sentLife) {
                              core.onAnswer(nowMs, answer, verdict.vote(), sentMs);
                            }
                          });
                    }));
      }

      private void act(Decision decision) {
        if (decision instanceof FormationCore.Found) {
          foundings.add(nowMs);
          assertHasNewestMetadataOfAMajority();
          cluster = ++clusters;
        } else if (decision instanceof FormationCore.Join join) {
          Node target = nodes.get(join.id().value() - 1);
          int joiningLife = life;
          send(
              id,
              target.id,
              () -> {
                if (target.cluster != 0 && cluster == 0 && life == joiningLife) {
                  cluster = target.cluster;
                }
              });
        } else if (decision instanceof FormationCore.Restart) {
          assertThat(clusters > 1 || votersIn(cluster) <= voters / 2)
              .as("node %d may leave the only cluster at %d ms", id, nowMs)
              .isTrue();
          core = newCore();
        }
      }

      /** Leaves in order, so that the others never find it unreachable, and returns later. */
      void restart() {
        core = newCore();
        startMs = nowMs + random.nextInt(4_000);
      }

      /** So it has everything that Kafka's controllers had committed. */
      private void assertHasNewestMetadataOfAMajority() {
        NodeAnnouncement self = core.announcement(view(), null);
        assertThat(nodes.subList(0, voters))
            .filteredOn(
                voter -> !voter.core.announcement(voter.view(), null).hasNewerMetadataThan(self))
            .hasSizeGreaterThan(voters / 2);
      }

      private void downIfMinority() {
        MembershipView view = view();
        long all =
            view.others().stream().filter(one -> one.id().value() <= voters).count()
                + (id <= voters ? 1 : 0);
        int here =
            (int)
                    view.others().stream()
                        .filter(one -> one.reachable() && one.id().value() <= voters)
                        .count()
                + (id <= voters ? 1 : 0);
        boolean majority = cluster == 0 || here > all / 2;
        if (majority) {
          alonesinceMs = -1;
        } else if (alonesinceMs < 0) {
          alonesinceMs = nowMs;
        } else if (nowMs - alonesinceMs > DOWN_AFTER_MS) {
          core = newCore();
        }
      }
    }

    World(long seed) {
      random = Seeds.random(seed);
      voters = 1 + 2 * random.nextInt(3);
      // Busy machines respond after seconds.
      healedDelayMs = random.nextInt(3) == 0 ? 1_200 : 50;
      takeover = random.nextBoolean();
      int brokers = voters + random.nextInt(3);
      for (int id = 1; id <= brokers; id++) {
        nodes.add(new Node(id));
      }
    }

    void run() {
      for (nowMs = 0; nowMs < END_MS; nowMs += STEP_MS) {
        disturb();
        while (!events.isEmpty() && events.peek().atMs <= nowMs) {
          events.poll().action.run();
        }
        nodes.forEach(Node::step);
      }
      assertThat(nodes).as("founded at %s", foundings).allMatch(node -> node.cluster != 0);
      assertThat(nodes.stream().map(node -> node.cluster).distinct()).hasSize(1);
      for (int i = 1; i < foundings.size(); i++) {
        assertThat(foundings.get(i) - foundings.get(i - 1))
            .as("two foundings, at %s", foundings)
            .isGreaterThanOrEqualTo(TIMINGS.voteMs() - TIMINGS.countedMs());
      }
    }

    private void disturb() {
      if (nowMs >= HEALED_MS) {
        cut.clear();
      } else if (random.nextInt(100) == 0) {
        long link = link(1 + random.nextInt(nodes.size()), 1 + random.nextInt(nodes.size()));
        if (!cut.add(link)) {
          cut.remove(link);
        }
      } else if (random.nextInt(200) == 0) {
        Node voter = nodes.get(random.nextInt(voters));
        if (voters > 1 && voter.cluster != 0 && votersIn(voter.cluster) == voters) {
          voter.restart();
        }
      }
    }

    private long votersIn(int cluster) {
      return nodes.subList(0, voters).stream().filter(voter -> voter.cluster == cluster).count();
    }

    private void send(int from, int to, Runnable arrival) {
      if (!linked(from, to) || (nowMs < HEALED_MS && random.nextInt(10) == 0)) {
        return;
      }
      events.add(
          new Event(nowMs + random.nextLong(nowMs < HEALED_MS ? 400 : healedDelayMs), arrival));
    }

    private boolean linked(int left, int right) {
      return !cut.contains(link(left, right));
    }

    private static long link(int left, int right) {
      return Math.min(left, right) * 100L + Math.max(left, right);
    }
  }
}
