package dev.ritsem.broker.coordinator.group.classic;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.coordinator.Answer;
import dev.ritsem.broker.coordinator.group.record.ClassicGroupEvent.ClassicGroupMetadata;
import dev.ritsem.broker.coordinator.group.record.GroupEvent;
import dev.ritsem.testing.Seeds;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Many members that come, go, fall silent and lose answers, with a log that refuses and a
 * coordinator that moves. Always: no two members are given a partition in one generation, every
 * request is answered once, generations that are logged only rise. Once it is quiet: every
 * partition is read by exactly one member.
 */
class RandomGroupTest {
  private static final int STEP_MS = 50;
  private static final int MEMBERS_MAX = 8;
  private static final int SETTLE_MS_MAX = 120_000;

  @Test
  void noPartitionHasTwoOwnersInAGenerationWithAllFaults() {
    Seeds.forEach(RandomGroupTest.class, 60, seed -> new Run(seed, true).run());
  }

  @Test
  @Tag("pre-merge")
  void noPartitionIsReadByTwoMembersWithoutFaults() {
    Seeds.forEach(RandomGroupTest.class, 60, seed -> new Run(seed, false).run());
  }

  private static final class Run {
    private final Random random;
    private final boolean rough;
    private final GroupUnderTest group = new GroupUnderTest();
    private final List<RandomMember> members = new ArrayList<>();
    private final List<Answer<?>> asked = new ArrayList<>();
    private final Map<Integer, Map<Integer, String>> givenByGeneration = new HashMap<>();
    private final Map<RandomMember, Integer> silentSteps = new HashMap<>();
    private int instances;

    Run(long seed, boolean rough) {
      this.random = Seeds.random(seed);
      this.rough = rough;
    }

    void run() {
      for (int step = 0; step < 2_000; step++) {
        change();
        if (rough) {
          fail();
        }
        step();
      }
      group.driver.releaseAppends();
      settle();
      members.forEach(RandomMember::leave);
      group.advanceMs(60_000);
      group.driver.unload();
      assertThat(asked).as("requests without an answer").noneMatch(Answer::isOpen);
      checkLog();
    }

    private void change() {
      if (random.nextInt(60) == 0 && members.size() < MEMBERS_MAX) {
        String instance = random.nextInt(3) == 0 ? "i" + instances++ : null;
        members.add(new RandomMember(group, random, instance, asked));
      }
      RandomMember member = anyone();
      if (member != null && random.nextInt(150) == 0) {
        member.leave();
        members.remove(member);
      }
    }

    private void fail() {
      RandomMember member = anyone();
      if (member != null) {
        switch (random.nextInt(200)) {
          case 0 -> member.restart();
          case 1 -> silentSteps.put(member, random.nextInt(500));
          case 2 -> member.loseAnswer();
          default -> {}
        }
      }
      switch (random.nextInt(300)) {
        case 0 -> group.driver.holdAppends();
        case 1 -> group.driver.reload();
        case 2 -> {
          // No member is left to respond to.
          group.driver.crash();
          asked.removeIf(Answer::isOpen);
        }
        default -> {}
      }
      if (group.driver.heldAppends() > 0 && random.nextInt(20) == 0) {
        switch (random.nextInt(4)) {
          case 0 -> group.driver.refuseNext(ErrorCode.COORDINATOR_NOT_AVAILABLE);
          case 1 -> group.driver.unknownNext(ErrorCode.COORDINATOR_NOT_AVAILABLE);
          case 2 -> group.driver.releaseAppends();
          default -> group.driver.commitNext();
        }
      }
    }

    private @Nullable RandomMember anyone() {
      return members.isEmpty() ? null : members.get(random.nextInt(members.size()));
    }

    private void step() {
      for (RandomMember member : members) {
        int silent = silentSteps.merge(member, -1, Integer::sum);
        if (silent < 0) {
          Set<Integer> given = member.act();
          if (given != null) {
            checkGiven(member, given);
          }
        }
      }
      if (!rough) {
        checkOwned();
      }
      group.advanceMs(random.nextInt(2 * STEP_MS));
    }

    private void checkGiven(RandomMember member, Set<Integer> given) {
      Map<Integer, String> owners =
          givenByGeneration.computeIfAbsent(member.generation(), generation -> new HashMap<>());
      for (int partition : given) {
        String other = owners.put(partition, member.name());
        assertThat(other == null || other.equals(member.name()))
            .as(
                "generation %d: partition %d was given to %s and to %s",
                member.generation(), partition, other, member.name())
            .isTrue();
      }
    }

    private void checkOwned() {
      Map<Integer, String> owners = new HashMap<>();
      for (RandomMember member : members) {
        for (int partition : member.owned()) {
          String other = owners.put(partition, member.name());
          assertThat(other).as("partition %d is read by two", partition).isNull();
        }
      }
    }

    private void settle() {
      silentSteps.clear();
      if (members.isEmpty()) {
        members.add(new RandomMember(group, random, null, asked));
      }
      long untilMs = group.driver.nowMs() + SETTLE_MS_MAX;
      while (!isSettled()) {
        assertThat(group.driver.nowMs()).as("has not settled in time").isLessThan(untilMs);
        step();
      }
    }

    private boolean isSettled() {
      Set<Integer> read = new TreeSet<>();
      int count = 0;
      for (RandomMember member : members) {
        if (!member.isSettled()) {
          return false;
        }
        read.addAll(member.owned());
        count += member.owned().size();
      }
      return read.size() == RandomMember.PARTITIONS && count == RandomMember.PARTITIONS;
    }

    private void checkLog() {
      int generation = 0;
      for (GroupEvent event : group.driver.events()) {
        if (event instanceof ClassicGroupMetadata metadata) {
          assertThat(metadata.generation()).isGreaterThanOrEqualTo(generation);
          generation = metadata.generation();
        }
      }
    }
  }
}
