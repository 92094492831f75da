package dev.ritsem.broker.coordinator.group.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicId;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import dev.ritsem.testing.Seeds;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SortedSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Groups of simulated consumers on one coordinator: no partition ever has two owners, with any loss
 * of messages, and a group without further faults soon becomes stable.
 */
class ConvergenceTest {
  private static final List<List<String>> SUBSCRIPTIONS =
      List.of(
          List.of("one"), List.of("one", "two"), List.of("two"), List.of("one", "two", "three"));

  @Test
  void tenMembersThatStartTogetherShareAHundredPartitionsWithinTwoSeconds() {
    Group group = new Group();
    group.driver.topic("one", 100);
    for (int i = 0; i < 10; i++) {
      group.start("member-" + i, List.of("one"), group.now() + i * 20L);
    }
    group.run(2_000);
    group.assertEvenlySpread();
    assertThat(group.heartbeats()).as("heartbeats").isLessThan(10 * 15);
  }

  @Test
  @Tag("pre-merge")
  void aStableGroupAddsAMemberWithinThreeSeconds() {
    for (int phase = 0; phase < 20; phase++) {
      Group group = settled();
      group.run(100_000 + phase * 100L);
      group.start("late", List.of("one"), group.now());
      group.run(3_000);
      group.assertEvenlySpread();
    }
  }

  @Test
  void aStableGroupReassignsPartitionsOfALeavingMemberWithinThreeSeconds() {
    Group group = settled();
    group.run(100_000);
    group.leave(group.members.get(3));
    group.run(3_000);
    group.assertEvenlySpread();
  }

  @Test
  void aChangeCostsAMemberSomeTwentyHeartbeatsAndThenNoMoreThanAtRest() {
    Group group = settled();
    group.run(100_000);
    int before = group.heartbeats();
    group.run(60_000);
    int perMinute = group.heartbeats() - before;
    assertThat(perMinute).isBetween(10 * 28, 10 * 31);
    group.start("late", List.of("one"), group.now());
    before = group.heartbeats();
    group.run(60_000);
    assertThat(group.heartbeats() - before - perMinute).isLessThan(11 * 25 + 40);
  }

  @Test
  void heldHeartbeatsAnnounceAJoinImmediatelyAndCostOneRequestASecond() {
    Group group = new Group();
    group.driver.topic("one", 100);
    for (int i = 0; i < 10; i++) {
      group.start("member-" + i, List.of("one"), group.now() + i * 37L).mayHold = true;
    }
    group.run(2_000);
    group.assertEvenlySpread();
    group.run(100_000);
    int before = group.heartbeats();
    group.run(60_000);
    assertThat(group.heartbeats() - before).isLessThanOrEqualTo(10 * 61);
    group.start("late", List.of("one"), group.now()).mayHold = true;
    group.run(500);
    group.assertEvenlySpread();
    group.leave(group.members.get(2));
    group.run(500);
    group.assertEvenlySpread();
  }

  @Test
  void aMemberThatWaitsForASlowOneSendsNoExtraHeartbeats() {
    Group group = new Group();
    group.driver.topic("one", 10);
    group.start("slow", List.of("one"), group.now());
    group.run(30_000);
    group.revocationMs = 40_000;
    group.start("waiting", List.of("one"), group.now());
    group.run(39_000);
    assertThat(group.members.get(1).heartbeats).isLessThan(45);
    group.run(6_000);
    group.assertEvenlySpread();
  }

  @Test
  @Tag("pre-merge")
  void noPartitionHasTwoReadersAndAGroupBecomesStable() {
    Seeds.forEach(ConvergenceTest.class, 40, seed -> new Chaos(Seeds.random(seed)).run());
  }

  private static Group settled() {
    Group group = new Group();
    group.driver.topic("one", 100);
    for (int i = 0; i < 10; i++) {
      group.start("member-" + i, List.of("one"), group.now() + i * 37L);
    }
    group.run(10_000);
    group.assertEvenlySpread();
    return group;
  }

  /** Members that respect their heartbeat interval. */
  private static class Group {
    final ConsumerGroupDriver driver = new ConsumerGroupDriver();
    final List<SimulatedMember> members = new ArrayList<>();
    long revocationMs = 5;

    long now() {
      return driver.log.nowMs();
    }

    SimulatedMember start(String id, List<String> topics, long atMs) {
      SimulatedMember member = new SimulatedMember(id, null, topics, atMs);
      member.mayHold = patients();
      members.add(member);
      return member;
    }

    void leave(SimulatedMember member) {
      members.remove(member);
      driver.tell(
          ConsumerGroupDriver.Heartbeat.of(member.id, member.instanceId == null ? -1 : -2)
              .as(member.instanceId));
    }

    int heartbeats() {
      return members.stream().mapToInt(member -> member.heartbeats).sum();
    }

    boolean loses() {
      return false;
    }

    boolean patients() {
      return false;
    }

    void run(long ms) {
      long endMs = now() + ms;
      while (now() < endMs) {
        long dueMs = members.stream().mapToLong(member -> member.nextMs).min().orElse(endMs);
        if (dueMs > now()) {
          long timerInMs = Math.max(1, driver.log.nextTimerInMs());
          driver.log.advanceMs(Math.min(Math.min(dueMs, endMs) - now(), timerInMs));
        }
        look();
        for (SimulatedMember member : List.copyOf(members)) {
          if (member.nextMs <= now() && now() < endMs) {
            member.beat(driver, loses(), revocationMs);
            look();
            assertNothingIsReadByTwo();
          }
        }
      }
    }

    private void look() {
      members.forEach(member -> member.look(now(), revocationMs));
    }

    void assertNothingIsReadByTwo() {
      Map<List<Object>, String> readers = new HashMap<>();
      for (SimulatedMember member : members) {
        member.held.forEach((topic, partitions) ->
            partitions.forEach(partition ->
                assertThat(readers.put(List.of(topic, partition), member.id))
                    .as("%s-%d is read by %s and", topic, partition, member.id)
                    .isNull()));
      }
    }

    void assertEvenlySpread() {
      assertThat(driver.state()).isEqualTo("Stable");
      Map<TopicId, Set<Integer>> read = new HashMap<>();
      for (SimulatedMember member : members) {
        assertThat(member.held)
            .as("what %s reads", member.id)
            .isEqualTo(driver.described(member.id).target());
        member.held.forEach((topic, partitions) ->
            read.computeIfAbsent(topic, id -> new java.util.TreeSet<>()).addAll(partitions));
      }
      for (SimulatedMember member : members) {
        for (String name : member.topics) {
          var topic = TopicsImage.of(driver.image).find(name);
          if (topic != null) {
            assertThat(read.get(topic.id()))
                .as("partitions of %s that are read", name)
                .containsExactlyElementsOf(
                    IntStream.range(0, topic.partitions().size()).boxed().toList());
          }
        }
      }
      if (members.stream().map(member -> member.topics).distinct().count() == 1) {
        int most = members.stream().mapToInt(member -> load(member.held)).max().orElse(0);
        int least = members.stream().mapToInt(member -> load(member.held)).min().orElse(0);
        assertThat(most - least).isLessThanOrEqualTo(1);
      }
    }

    private static int load(Map<TopicId, SortedSet<Integer>> held) {
      return held.values().stream().mapToInt(Set::size).sum();
    }
  }

  /** A group to which everything happens that can. */
  private static final class Chaos extends Group {
    private static final int MOST_MEMBERS = 8;

    private final Random random;
    private boolean lossy = true;
    private int started;

    Chaos(Random random) {
      this.random = random;
    }

    @Override
    boolean loses() {
      return lossy && random.nextInt(8) == 0;
    }

    @Override
    boolean patients() {
      return random.nextBoolean();
    }

    void run() {
      driver.topic("one", 1 + random.nextInt(10));
      driver.topic("two", 1 + random.nextInt(10));
      for (int step = 0; step < 40; step++) {
        happen();
        run(random.nextInt(4_000));
      }
      lossy = false;
      revocationMs = 5;
      int before = heartbeats();
      run(ConsumerGroupDriver.SESSION_MS + 15_000);
      if (!members.isEmpty()) {
        assertEvenlySpread();
        assertThat(heartbeats() - before)
            .as("heartbeats until all is quiet and a minute after")
            .isLessThan(members.size() * 120);
      }
    }

    private void happen() {
      for (SimulatedMember member : members) {
        if (random.nextInt(5) == 0) {
          member.reconnect(now());
        }
      }
      revocationMs = random.nextInt(3) == 0 ? random.nextInt(8_000) : 5;
      switch (random.nextInt(12)) {
        case 0, 1, 2 -> join();
        case 3 -> {
          if (!members.isEmpty()) {
            leave(anyone());
          }
        }
        case 4 -> { // a crash
          if (!members.isEmpty()) {
            members.remove(anyone());
          }
        }
        case 5 -> {
          if (!members.isEmpty()) {
            anyone().subscribe(anything());
          }
        }
        case 6 -> driver.grow("one", 1 + random.nextInt(3));
        case 7 -> {
          if (TopicsImage.of(driver.image).find("three") == null) {
            driver.topic("three", 1 + random.nextInt(5));
          } else {
            driver.delete("three");
          }
        }
        case 8 -> crash();
        case 9 -> {
          driver.log.compact();
          crash();
        }
        case 10 -> refuseAppends();
        default -> restartStatic();
      }
    }

    /** With the broker go the connections on which answers were awaited. */
    private void crash() {
      driver.log.crash();
      members.forEach(member -> member.reconnect(now()));
    }

    /** The coordinator's decisions in this time are lost, and no client is notified. */
    private void refuseAppends() {
      driver.log.holdAppends();
      for (SimulatedMember member : List.copyOf(members)) {
        if (random.nextBoolean()) {
          member.beat(driver, true, revocationMs);
        }
      }
      while (driver.log.heldAppends() > 0) {
        if (random.nextInt(3) == 0) {
          driver.log.refuseNext(ErrorCode.COORDINATOR_NOT_AVAILABLE);
        } else {
          driver.log.commitNext();
        }
      }
      driver.log.releaseAppends();
    }

    private void join() {
      if (members.size() < MOST_MEMBERS) {
        start("member-" + started++, anything(), now());
      }
    }

    private void restartStatic() {
      SimulatedMember old =
          members.stream().filter(member -> member.instanceId != null).findFirst().orElse(null);
      if (old == null && members.size() < MOST_MEMBERS) {
        members.add(new SimulatedMember("member-" + started++, "instance", anything(), now()));
      } else if (old != null) {
        leave(old);
        members.add(new SimulatedMember("member-" + started++, "instance", old.topics, now()));
      }
    }

    private SimulatedMember anyone() {
      return members.get(random.nextInt(members.size()));
    }

    private List<String> anything() {
      return SUBSCRIPTIONS.get(random.nextInt(SUBSCRIPTIONS.size()));
    }
  }
}
