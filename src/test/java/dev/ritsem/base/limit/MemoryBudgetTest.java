package dev.ritsem.base.limit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class MemoryBudgetTest {
  private static final long LIMIT = 1_000_000;
  private static final long STEP = 1_000;
  private static final long MOST_IN_USE = 720_000;

  private final MemoryBudget budget = new MemoryBudget(LIMIT);

  /** Adds durable state until it is refused. */
  private MemoryBudget.Charge fill(String owner) {
    MemoryBudget.Charge charge = budget.charge(owner, MemoryUse.GROUPS);
    while (admits(owner)) {
      charge.resize(charge.bytes() + STEP);
    }
    return charge;
  }

  private boolean admits(String owner) {
    return budget.admit(owner, MemoryUse.GROUPS, STEP).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"(deliveries)", "(positions of delay topics)"})
  void whatAUserMayHavePutIntoASharedAccountCountsAgainstIt(String shared) {
    budget.charge(shared, MemoryUse.SEGMENTS).resize(400_000);

    fill("mallory");
    fill(MemoryBudget.NODE);
    fill("(positions of delay topics)");

    assertThat(budget.roomFor(MemoryUse.METADATA)).isGreaterThan(90_000);
    assertThat(admits("alice")).isTrue();
  }

  @Test
  void deliveriesCountAgainstTheOtherSharedAccountsUnlessTheseAreSmall() {
    budget.charge("(deliveries)", MemoryUse.SEGMENTS).resize(budget.accountLimit());

    assertThat(admits(MemoryBudget.NODE)).isFalse();
    assertThat(fill("(positions of delay topics)").bytes()).isEqualTo(16_000);
  }

  @Test
  void aFollowerThatIsShortStopsOnlyLargeAccountsInItsPartitions() {
    MemoryBudget follower = new MemoryBudget(100_000);
    MemoryBudget.Charge replicated = follower.charge(MemoryBudget.NODE, MemoryUse.PRODUCERS);
    replicated.resize(60_000);
    assertThat(follower.isShort()).isFalse();
    replicated.resize(65_000);
    assertThat(follower.isShort()).isTrue();

    MemoryBudget leader = new MemoryBudget(100_000);
    leader.charge("large", MemoryUse.PRODUCERS).resize(10_000);
    List<BrokerId> withIt = List.of(new BrokerId(1), new BrokerId(2));
    leader.followerIsShort(new BrokerId(2), true);
    assertThat(leader.admit("large", MemoryUse.PRODUCERS, 1, withIt).orElseThrow().message())
        .startsWith("Node 2 has no memory for more producer IDs of large");
    assertThat(leader.admit("large", MemoryUse.PRODUCERS, 1, withIt.subList(0, 1))).isEmpty();
    assertThat(leader.admit("small", MemoryUse.PRODUCERS, 1, withIt)).isEmpty();

    leader.followerIsShort(new BrokerId(2), false);
    assertThat(leader.admit("large", MemoryUse.PRODUCERS, 1, withIt)).isEmpty();
  }

  @Test
  void logsThatAreOpenedWhileAFollowerIsAwayAreNoGrowth() {
    List<BrokerId> away = List.of(new BrokerId(2));
    budget.charge("large", MemoryUse.PRODUCERS).resize(100_000);
    assertThat(budget.admit("large", MemoryUse.PRODUCERS, 1, away)).isEmpty();

    budget.charge(MemoryBudget.NODE, MemoryUse.PRODUCERS).resize(200_000);

    assertThat(budget.admit("large", MemoryUse.PRODUCERS, 1, away)).isEmpty();
  }

  @Test
  void oneUserLeavesRoomForOthers() {
    MemoryBudget.Charge mallory = fill("mallory");

    assertThat(mallory.bytes()).isEqualTo(640_000);
    assertThat(admits("alice")).isTrue();
    assertThat(budget.lastRefusal().orElseThrow().message())
        .contains("groups and offsets of mallory");
    assertThat(budget.heaviest(1))
        .containsExactly(new MemoryBudget.Holder("mallory", 640_000, "groups and offsets"));

    mallory.resize(0);
    assertThat(admits("mallory")).isTrue();
  }

  @Test
  void stateInUseMayTakeHalfOfWhatIsLeftForOthers() {
    MemoryBudget.Charge mallory = fill("mallory");
    while (budget.admitInUse("mallory", MemoryUse.GROUPS, STEP).isEmpty()) {
      mallory.resize(mallory.bytes() + STEP);
    }

    assertThat(mallory.bytes()).isEqualTo(720_000);
    assertThat(admits("alice")).isTrue();
    budget.heapIsNearlyFull(true);
    assertThat(budget.admitInUse("alice", MemoryUse.GROUPS, STEP)).isEmpty();
  }

  @Test
  void manyUsersExceedTheDurablePartOnlyByWhatSmallOnesShare() {
    long large = 0;
    for (int user = 0; user < 100; user++) {
      long bytes = fill("user-" + user).bytes();
      large += bytes > 16_000 ? bytes : 0;
    }

    assertThat(large).isLessThanOrEqualTo(800_000);
    assertThat(budget.used() - large).isEqualTo(80_000);
  }

  @Test
  void aRestartGivesNoUserANewAllowance() {
    fill("mallory").moveTo(MemoryBudget.NODE);

    assertThat(fill("mallory").bytes()).isLessThan(LIMIT / 50);
    assertThat(admits("alice")).isTrue();
  }

  /** As after a wrong estimate of what a timer or a replay adds. */
  @ParameterizedTest
  @ValueSource(strings = {"mallory", MemoryBudget.NODE})
  void aFewSmallUsersAreServedAfterStateHasDoubledWithoutAdmission(String owner) {
    budget.charge(owner, MemoryUse.GROUPS).resize(2 * budget.accountLimit());

    for (MemoryUse use : List.of(MemoryUse.GROUPS, MemoryUse.TRANSACTIONS, MemoryUse.PRODUCERS)) {
      assertThat(budget.admit("alice", use, STEP)).isEmpty();
    }
    assertThat(admits(owner)).isFalse();
    for (int user = 0; user < 200; user++) {
      fill("user-" + user);
    }
    assertThat(budget.used()).isLessThanOrEqualTo(LIMIT + LIMIT / 3);
  }

  @Test
  void aReplayIsChargedBeyondTheLimit() {
    budget.charge(MemoryBudget.NODE, MemoryUse.PRODUCERS).resize(2 * LIMIT);

    assertThat(admits("alice")).isFalse();
    assertThat(budget.transients().claim("alice", LIMIT / 10, () -> {}).isLost()).isFalse();
  }

  @Test
  void roomIsKeptForTheGroupsOfFailedNodes() {
    budget.coordinatorsHave(3);

    assertThat(3 * fill("mallory").bytes()).isLessThanOrEqualTo(640_000);
  }

  @Test
  void aSmallUserIsServedAfterTheGroupsOfAFailedNodeHaveArrived() {
    budget.coordinatorsHave(3);
    long ofOneNode = fill("mallory").bytes();

    budget.charge(MemoryBudget.NODE, MemoryUse.GROUPS).resize(ofOneNode);

    assertThat(admits("alice")).isTrue();
    assertThat(admits("mallory")).isFalse();
  }

  /** The node has kept no room, because it had no groups of its own. */
  @ParameterizedTest
  @ValueSource(ints = {2, 3, 5})
  void aSmallUserIsServedAfterAFailoverToANodeThatIsFullOfProducers(int replicas) {
    budget.coordinatorsHave(replicas);
    budget.charge("mallory", MemoryUse.PRODUCERS).resize(budget.accountLimit());

    budget.coordinatorsHave(replicas - 1);
    budget.charge(MemoryBudget.NODE, MemoryUse.GROUPS).resize(MOST_IN_USE / replicas);

    for (MemoryUse use : List.of(MemoryUse.GROUPS, MemoryUse.TRANSACTIONS, MemoryUse.PRODUCERS)) {
      assertThat(budget.admit("alice", use, STEP)).isEmpty();
      assertThat(budget.admitInUse("alice", use, STEP)).isEmpty();
      assertThat(budget.admit("mallory", use, STEP)).isPresent();
      assertThat(budget.admitInUse("mallory", use, STEP)).isPresent();
    }
  }

  /** It stops catching up at the end of its room, or of its whole budget. */
  @ParameterizedTest
  @ValueSource(longs = {810_000, 1_010_000})
  void aFewSmallUsersAreServedByAFollowerThatIsFullOfCopies(long copies) {
    budget.coordinatorsHave(3);
    budget.charge(MemoryBudget.NODE, MemoryUse.PRODUCERS).resize(copies);

    for (MemoryUse use : List.of(MemoryUse.GROUPS, MemoryUse.TRANSACTIONS, MemoryUse.PRODUCERS)) {
      assertThat(budget.admit("alice", use, STEP)).isEmpty();
    }
    for (int user = 0; user < 200; user++) {
      fill("user-" + user);
    }
    assertThat(budget.used() - copies).isLessThan(LIMIT / 10);
  }

  @Test
  void aFewSmallUsersAreServedAfterASecondFailoverToAFullNode() {
    budget.coordinatorsHave(3);
    budget.charge("mallory", MemoryUse.PRODUCERS).resize(budget.accountLimit());
    budget.charge(MemoryBudget.NODE, MemoryUse.GROUPS).resize(MOST_IN_USE / 3 + MOST_IN_USE / 2);
    long before = budget.used();

    for (MemoryUse use : List.of(MemoryUse.GROUPS, MemoryUse.TRANSACTIONS, MemoryUse.PRODUCERS)) {
      assertThat(budget.admit("alice", use, STEP)).isEmpty();
      assertThat(budget.admitInUse("alice", use, STEP)).isEmpty();
      assertThat(budget.admitInUse("mallory", use, STEP)).isPresent();
    }
    for (int user = 0; user < 200; user++) {
      fill("user-" + user);
    }
    assertThat(budget.used() - before).isLessThan(LIMIT / 10);
  }

  @ParameterizedTest
  @CsvSource({"1, 800000", "3, 1000000"})
  void smallUsersGetNoMoreRoomFromAReplayThanOneNodesGroupsTake(int replicas, long most) {
    budget.coordinatorsHave(replicas);
    budget.charge(MemoryBudget.NODE, MemoryUse.GROUPS).resize(budget.accountLimit());

    for (int user = 0; user < 200; user++) {
      fill("user-" + user);
    }

    assertThat(budget.used()).isLessThanOrEqualTo(most);
  }

  @Test
  void anyNumberOfUsersLeavesRoomForTheGroupsOfOneFailedNode() {
    budget.coordinatorsHave(3);

    for (int user = 0; user < 100; user++) {
      fill("user-" + user);
    }

    assertThat(2 * budget.used()).isLessThanOrEqualTo(LIMIT);
  }

  @Test
  void aNearlyFullHeapRefusesStateAndShedsTheHeaviest() {
    List<String> lost = new ArrayList<>();
    budget.transients().claim("mallory", LIMIT / 2, () -> lost.add("mallory"));
    budget.transients().claim("alice", STEP, () -> lost.add("alice"));

    budget.heapIsNearlyFull(true);
    assertThat(admits("alice")).isFalse();
    assertThat(lost).containsExactly("mallory");

    budget.heapIsNearlyFull(false);
    assertThat(admits("alice")).isTrue();
  }
}
