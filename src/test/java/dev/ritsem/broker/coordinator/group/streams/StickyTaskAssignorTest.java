package dev.ritsem.broker.coordinator.group.streams;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.broker.coordinator.group.record.AssignedTasks;
import dev.ritsem.broker.coordinator.group.record.TaskId;
import dev.ritsem.broker.coordinator.group.streams.TaskAssignmentInput.Member;
import dev.ritsem.testing.Seeds;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class StickyTaskAssignorTest {
  private static final int IMPROVEMENTS_MAX = 6;
  private static final Set<String> STATEFUL = Set.of("1");

  @Test
  void theSubtopologiesAreMixedInEachMember() {
    Map<String, AssignedTasks> assignment =
        StickyTaskAssignor.assign(
            input(4, 4, 0, List.of(), List.of(member("a", "p", "x"), member("b", "q", "x"))));

    for (AssignedTasks tasks : assignment.values()) {
      assertThat(tasks.active()).filteredOn(task -> task.subtopologyId().equals("0")).hasSize(2);
      assertThat(tasks.active()).filteredOn(task -> task.subtopologyId().equals("1")).hasSize(2);
    }
  }

  @Test
  void aProcessWithACopyOfTheStateTakesOver() {
    List<Member> members =
        List.of(member("a", "p", "x"), member("b", "q", "x"), member("c", "r", "x"));
    Map<String, AssignedTasks> before =
        StickyTaskAssignor.assign(input(0, 6, 1, List.of(), members));
    Map<String, AssignedTasks> after =
        StickyTaskAssignor.assign(
            input(0, 6, 1, List.of(), continued(members.subList(0, 2), before)));

    for (String id : List.of("a", "b")) {
      AssignedTasks had = before.getOrDefault(id, AssignedTasks.NONE);
      AssignedTasks has = after.getOrDefault(id, AssignedTasks.NONE);
      assertThat(has.active()).containsAll(had.active());
      TreeSet<TaskId> taken = new TreeSet<>(has.active());
      taken.removeAll(had.active());
      assertThat(taken).as("tasks that moved to " + id).isSubsetOf(had.standby());
    }
  }

  @Test
  void copiesAreInDifferentRacks() {
    List<Member> members =
        List.of(
            member("a", "p", "x"),
            member("b", "q", "x"),
            member("c", "r", "y"),
            member("d", "s", "y"));
    Map<String, AssignedTasks> assignment =
        StickyTaskAssignor.assign(input(0, 8, 1, List.of("rack"), members));

    for (int task = 0; task < 8; task++) {
      TaskId id = new TaskId("1", task);
      Set<String> racks = new TreeSet<>();
      for (Member member : members) {
        if (assignment.getOrDefault(member.id(), AssignedTasks.NONE).all().anyMatch(id::equals)) {
          racks.add(member.clientTags().getOrDefault("rack", ""));
        }
      }
      assertThat(racks).as("racks of " + id).containsExactly("x", "y");
    }
  }

  @Test
  void eachAssignmentIsWholeAndEvenAndMovesLittle() {
    Seeds.forEach(StickyTaskAssignorTest.class, 300, seed -> new Run(Seeds.random(seed)).run());
  }

  /** A group whose members come and go. */
  private static final class Run {
    private final Random random;
    private final int stateless;
    private final int stateful;
    private final int replicas;
    private List<Member> members = new ArrayList<>();
    private int joined;

    Run(Random random) {
      this.random = random;
      this.stateless = random.nextInt(12);
      this.stateful = 1 + random.nextInt(12);
      this.replicas = random.nextInt(3);
    }

    void run() {
      for (int step = 0; step < 12; step++) {
        if (members.isEmpty() || random.nextInt(3) > 0) {
          members.add(member("m" + joined++, "p" + random.nextInt(4), "r" + random.nextInt(2)));
        } else {
          members.remove(random.nextInt(members.size()));
        }
        assign();
      }
    }

    private void assign() {
      TaskAssignmentInput input = input(stateless, stateful, replicas, List.of("rack"), members);
      Map<String, AssignedTasks> assignment = StickyTaskAssignor.assign(input);
      List<Member> shuffled = new ArrayList<>(members);
      Collections.shuffle(shuffled, random);
      assertThat(
              StickyTaskAssignor.assign(
                  input(stateless, stateful, replicas, List.of("rack"), shuffled)))
          .as("assignment with members in another order")
          .isEqualTo(assignment);
      if (members.isEmpty()) {
        return;
      }
      assertWhole(input, assignment);
      assertKept(assignment);
      settle(assignment);
    }

    /** Without changes in the group only a better placement of standby tasks moves any of them. */
    private void settle(Map<String, AssignedTasks> assignment) {
      Map<String, AssignedTasks> last = assignment;
      for (int improvement = 0; improvement < IMPROVEMENTS_MAX; improvement++) {
        members = continued(members, last);
        Map<String, AssignedTasks> next =
            StickyTaskAssignor.assign(
                input(stateless, stateful, replicas, List.of("rack"), members));
        if (next.equals(last)) {
          return;
        }
        for (Member member : members) {
          assertThat(next.getOrDefault(member.id(), AssignedTasks.NONE).active())
              .as("active tasks of %s", member.id())
              .isEqualTo(member.previous().active());
        }
        last = next;
      }
      throw new AssertionError("the assignment does not settle: " + last);
    }

    private void assertWhole(TaskAssignmentInput input, Map<String, AssignedTasks> assignment) {
      List<TaskId> active = new ArrayList<>();
      Map<String, List<TaskId>> copies = new HashMap<>();
      Map<TaskId, Integer> standbys = new HashMap<>();
      for (Member member : members) {
        AssignedTasks tasks = assignment.getOrDefault(member.id(), AssignedTasks.NONE);
        active.addAll(tasks.active());
        tasks.standby().forEach(task -> standbys.merge(task, 1, Integer::sum));
        List<TaskId> ofProcess =
            copies.computeIfAbsent(member.processId(), id -> new ArrayList<>());
        tasks.all().forEach(ofProcess::add);
        assertThat(tasks.active().size())
            .isBetween(
                (stateless + stateful) / members.size(),
                (stateless + stateful + members.size() - 1) / members.size());
      }
      List<TaskId> all = new ArrayList<>();
      input
          .tasks()
          .forEach(
              (id, count) -> IntStream.range(0, count).forEach(i -> all.add(new TaskId(id, i))));
      assertThat(active).containsExactlyInAnyOrderElementsOf(all);
      copies.values().forEach(tasks -> assertThat(tasks).doesNotHaveDuplicates());
      int expected = Math.min(replicas, copies.size() - 1);
      assertThat(standbys).hasSize(expected == 0 ? 0 : stateful);
      assertThat(standbys.values()).allMatch(count -> count == expected);
    }

    /** A member gives tasks up only if it had more than its share. */
    private void assertKept(Map<String, AssignedTasks> assignment) {
      int share = (stateless + stateful) / members.size();
      for (Member member : members) {
        Set<TaskId> kept = new TreeSet<>(member.previous().active());
        kept.retainAll(assignment.getOrDefault(member.id(), AssignedTasks.NONE).active());
        assertThat(kept.size())
            .as("tasks that %s keeps", member.id())
            .isGreaterThanOrEqualTo(Math.min(share, member.previous().active().size()));
      }
    }
  }

  @Test
  @Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void aMemberGivesUpManyTasksWithoutSearchingForEach() {
    List<Member> first = List.of(member("a", "p", "x"));
    List<Member> both =
        new ArrayList<>(
            continued(
                first, StickyTaskAssignor.assign(input(50_000, 50_000, 0, List.of(), first))));
    both.add(member("b", "q", "x"));

    assertThat(StickyTaskAssignor.assign(input(50_000, 50_000, 0, List.of(), both)).values())
        .allMatch(tasks -> tasks.active().size() == 50_000);
  }

  @Test
  @Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void aTaskIsNotOfferedToEachOfManyMembers() {
    List<Member> members =
        IntStream.range(0, 20_000).mapToObj(i -> member("m" + i, "p" + i, "x")).toList();

    assertThat(StickyTaskAssignor.assign(input(30_000, 30_000, 0, List.of(), members)).values())
        .allMatch(tasks -> tasks.active().size() == 3);
  }

  @Test
  @Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void aStandbyIsNotOfferedToEachOfManyProcesses() {
    assertStandbysAreEven(i -> member("m" + i, "p" + i, "x"));
  }

  @Test
  @Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void aStandbyIsNotOfferedToEachMemberOfAProcess() {
    assertStandbysAreEven(i -> member("m" + i, "p" + i % 2, "x"));
  }

  private static void assertStandbysAreEven(IntFunction<Member> member) {
    List<Member> members = IntStream.range(0, 25_000).mapToObj(member).toList();

    assertThat(StickyTaskAssignor.assign(input(0, 50_000, 1, List.of("rack"), members)).values())
        .allMatch(tasks -> Math.abs(tasks.standby().size() - 2) <= 1);
  }

  @Test
  @Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void aDelayedMoveDoesNotVisitEachMember() {
    TaskAssignmentInput alone = input(0, 50_000, 0, List.of(), List.of(member("a", "p", "x")));
    List<Member> members = continued(alone.members(), StickyTaskAssignor.assign(alone));
    for (int i = 0; i < 30_000; i++) {
      members.add(new Member("m" + i, "p" + i, Map.of(), AssignedTasks.NONE, true, Set.of()));
    }

    var assigned =
        StickyTaskAssignor.assign(
            new TaskAssignmentInput(alone.tasks(), STATEFUL, 0, List.of(), 2, members));

    assertThat(assigned.getOrDefault("a", AssignedTasks.NONE).active()).hasSize(50_000);
  }

  private static List<Member> continued(
      List<Member> members, Map<String, AssignedTasks> assignment) {
    return new ArrayList<>(
        members.stream()
            .map(member ->
                new Member(
                    member.id(),
                    member.processId(),
                    member.clientTags(),
                    assignment.getOrDefault(member.id(), AssignedTasks.NONE),
                    false,
                    Set.of()))
            .toList());
  }

  private static Member member(String id, String process, String rack) {
    return new Member(id, process, Map.of("rack", rack), AssignedTasks.NONE, false, Set.of());
  }

  /** Tasks of a subtopology "0" without state and of "1" with state. */
  private static TaskAssignmentInput input(
      int stateless, int stateful, int replicas, List<String> rackTags, List<Member> members) {
    return new TaskAssignmentInput(
        new TreeMap<>(Map.of("0", stateless, "1", stateful)),
        STATEFUL,
        replicas,
        rackTags,
        0,
        members);
  }
}
