package dev.ritsem.base.limit;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SharedBudgetTest {
  private final SharedBudget<String> budget = new SharedBudget<>(100);
  private final List<String> lost = new ArrayList<>();

  private SharedBudget<String>.Claim claim(String owner, long amount, String name) {
    return budget.claim(owner, amount, () -> lost.add(name));
  }

  @Test
  void oneHugeStepOfBackgroundWorkCostsNoOwnerItsClaims() {
    SharedBudget<String> full = new SharedBudget<>(1_000);
    var _ =
        full.background().run("delivery", 1_200, Runnable::run, turn -> new CompletableFuture<>());
    SharedBudget<String>.Claim connection = full.claim("alice", 10, () -> {});

    full.pin("alice", 200);
    assertThat(connection.isLost()).isFalse();

    full.pin("alice", 600);
    assertThat(connection.isLost()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 600, 2_000})
  void beforeALoginHoldingLosesAgainstANewHandshake(int addresses) {
    SharedBudget<String> memory = new SharedBudget<>(16_000);
    List<SharedBudget<String>.Claim> held = new ArrayList<>();
    for (int i = 0; i < 2_000; i++) {
      held.add(memory.claimBeforeLogin("address" + (i % addresses), 15, () -> {}));
    }
    SharedBudget<String>.Claim honest = memory.claimBeforeLogin("address0", 16, () -> {});

    honest.add(145);
    held.forEach(trickling -> trickling.add(1));
    for (int i = 0; i < 50; i++) {
      memory.claimBeforeLogin("address" + (i % addresses), 16, () -> {});
    }

    assertThat(honest.isLost()).isFalse();
    assertThat(memory.used()).isLessThanOrEqualTo(16_000);
  }

  @ParameterizedTest
  @ValueSource(ints = {16, 2_000})
  void aSlowLoginOutlastsAFloodFromFewAddresses(int amount) {
    SharedBudget<String> memory = new SharedBudget<>(16_000);
    SharedBudget<String>.Claim slow = memory.claimBeforeLogin("honest", 16, () -> {});

    for (int i = 0; i < 100_000 / amount; i++) {
      memory.claimBeforeLogin("address" + (i % 10), amount, () -> {});
    }

    assertThat(slow.isLost()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 15})
  void fewAddressesCannotAgeALoginUntilItLoses(int addresses) {
    SharedBudget<String> memory = new SharedBudget<>(16_000);
    SharedBudget<String>.Claim slow = memory.claimBeforeLogin("honest", 161, () -> {});
    for (int i = 0; i < 2_000; i++) {
      memory.claimBeforeLogin("address0", 16, () -> {}).release();
    }

    for (int i = 0; i < 15; i++) {
      memory.claimBeforeLogin("address" + (i % addresses), 1_100, () -> {});
    }

    assertThat(slow.isLost()).isFalse();
    assertThat(memory.lostClaims()).isOne();
  }

  @Test
  void ageDoesNotCountAfterALogin() {
    budget.claimBeforeLogin("address", 40, () -> lost.add("old")).moveTo("alice");

    budget.claimBeforeLogin("address", 61, () -> lost.add("new"));

    assertThat(lost).containsExactly("new");
  }

  @Test
  void oneOwnerMayUseAllThatNobodyElseNeeds() {
    claim("greedy", 60, "first");
    claim("greedy", 40, "second");

    assertThat(lost).isEmpty();
    assertThat(budget.used()).isEqualTo(100);
  }

  @Test
  void theLargestOwnerLosesItsLargestClaims() {
    claim("modest", 10, "modest");
    claim("greedy", 30, "first");
    claim("greedy", 30, "second");
    claim("greedy", 30, "third");
    claim("late", 20, "late");
    claim("late", 20, "later");

    assertThat(lost).containsExactly("first", "second");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5})
  void whateverHappensOnlyALargestOwnerLosesAndOnlyIfNecessary(int seed) {
    Random random = new Random(seed);
    List<Held> model = new ArrayList<>();
    for (int step = 0; step < 5_000; step++) {
      String owner = "owner " + random.nextInt(12);
      // Few amounts, so that many owners are equal.
      int amount = 5 * random.nextInt(3);
      Held held = model.isEmpty() ? null : model.get(random.nextInt(model.size()));
      int action = random.nextInt(5);
      if (held == null || action < 2) {
        Held added = new Held(owner, amount);
        model.add(added);
        added.claim = budget.claim(owner, amount, () -> lose(added, model));
      } else if (action == 2) {
        held.amount += amount;
        held.claim().add(amount);
      } else if (action == 3) {
        held.owner = owner;
        held.claim().moveTo(owner);
      } else {
        model.remove(held);
        held.claim().release();
      }
      assertThat(budget.used())
          .isEqualTo(model.stream().mapToLong(one -> one.amount).sum())
          .isLessThanOrEqualTo(100);
    }
  }

  private static void lose(Held lost, List<Held> model) {
    Map<String, Long> sums =
        model.stream().collect(Collectors.toMap(one -> one.owner, one -> one.amount, Long::sum));
    assertThat(sums.values().stream().mapToLong(sum -> sum).sum()).isGreaterThan(100);
    assertThat(sums.get(lost.owner)).isEqualTo(Collections.max(sums.values()));
    assertThat(model.remove(lost)).isTrue();
  }

  /** A claim as the model knows it. */
  private static final class Held {
    String owner;
    long amount;
    SharedBudget<String>.@Nullable Claim claim;

    Held(String owner, long amount) {
      this.owner = owner;
      this.amount = amount;
    }

    SharedBudget<String>.Claim claim() {
      return Objects.requireNonNull(claim);
    }
  }

  @Test
  void pinsOfOthersDoNotRefuseAnOwnerThatHoldsLittle() {
    budget.pin("greedy", 500);

    assertThat(budget.tryPin("greedy", 1)).isNull();
    assertThat(budget.tryPin("modest", 5)).isNotNull();
    assertThat(budget.tryPin("modest", 5)).isNull();
  }

  @Test
  void pinsOfOthersCostAnOwnerThatHoldsLittleNoClaim() {
    SharedBudget<String> shared = new SharedBudget<>(1_000);
    shared.pin("heavy", 1_000);
    assertThat(shared.tryPin("modest", 10)).isNotNull();

    assertThat(shared.claim("modest", 10, () -> {}).isLost()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 5, 50, 5_000})
  void leftoversOfAnyNumberOfOwnersAreBounded(int owners) {
    SharedBudget<String> shared = new SharedBudget<>(1_000_000);
    SharedBudget<String>.Claim light = shared.claim("light", 200, () -> {});

    for (int i = 0; i < owners; i++) {
      SharedBudget<String>.Claim connection = shared.claim("owner " + i, 0, () -> {});
      long admitted = 0;
      for (connection.add(100); !connection.isLost(); connection.add(100)) {
        admitted += 100;
      }
      shared.pinLeftover("owner " + i, admitted);
    }

    assertThat(shared.used()).isLessThanOrEqualTo(1_250_000);
    if (owners <= 50) {
      assertThat(light.isLost()).isFalse();
      assertThat(shared.claim("new", 200, () -> {}).isLost()).isFalse();
    }
  }

  @Test
  void leftoversOfOneOwnerCostOthersNoClaimWhenTheLimitHasShrunk() {
    SharedBudget<String> shared = new SharedBudget<>(1_000);
    shared.pinLeftover("heavy", 5_000);

    assertThat(shared.claim("modest", 50, () -> {}).isLost()).isFalse();
  }

  @Test
  void leftoversTakeTheRoomOfDurableState() {
    MemoryBudget memory = new MemoryBudget(1_000_000);
    SharedBudget<String>.Claim left = memory.transients().pinLeftover("heavy", 950_000);

    assertThat(memory.admit("heavy", MemoryUse.PRODUCERS, 300_000)).isPresent();
    assertThat(memory.admit("light", MemoryUse.PRODUCERS, 1_000)).isEmpty();
    left.add(400_000);
    assertThat(memory.admit("light", MemoryUse.PRODUCERS, 1_000)).isPresent();
    left.release();
    assertThat(memory.admit("heavy", MemoryUse.PRODUCERS, 300_000)).isEmpty();
  }

  @Test
  void ownersThatHoldLittleAreBoundedTogether() {
    budget.pin("greedy", 500);
    SharedBudget<String>.Claim first = Objects.requireNonNull(budget.tryPin("first", 5));
    for (int i = 0; i < 4; i++) {
      assertThat(budget.tryPin("modest " + i, 5)).isNotNull();
    }

    assertThat(budget.tryPin("late", 5)).isNull();
    first.release();
    assertThat(budget.tryPin("late", 5)).isNotNull();
  }

  @Test
  void amongEqualOwnersTheFirstLoses() {
    for (int i = 0; i < 12; i++) {
      claim("address " + i, 10, "claim " + i);
    }

    assertThat(lost).containsExactly("claim 0", "claim 1");
  }

  @Test
  void amongClaimsOfSimilarSizeTheOldestIsLost() {
    for (int i = 0; i < 10; i++) {
      claim("address", 10, "silent " + i);
    }
    claim("address", 10, "login").add(3);

    assertThat(lost).containsExactly("silent 0", "silent 1");
  }

  @Test
  void aClaimThatGrowsBeyondTheBudgetIsLostItself() {
    SharedBudget<String>.Claim growing = claim("greedy", 10, "growing");
    claim("modest", 10, "modest");
    growing.add(200);
    growing.add(5);

    assertThat(lost).containsExactly("growing");
    assertThat(budget.used()).isEqualTo(10);
  }

  @Test
  void aClaimThatMovesCountsForItsNewOwner() {
    SharedBudget<String>.Claim known = claim("address", 30, "known");
    claim("address", 30, "unknown");
    known.moveTo("user");
    claim("address", 20, "another unauthenticated client");
    claim("address", 25, "a third unauthenticated client");

    assertThat(lost).containsExactly("unknown");
    known.release();
    known.release();
    assertThat(budget.used()).isEqualTo(45);
  }

  @Test
  void anOwnerAboveItsOwnLimitLosesItsOldestClaim() {
    SharedBudget<String> places = new SharedBudget<>(4, 3);
    List<String> gone = new ArrayList<>();
    for (String name : List.of("ada 1", "bob 1", "bob 2", "bob 3", "bob 4", "eve 1")) {
      places.claim(name.substring(0, 3), 1, () -> gone.add(name));
    }

    assertThat(gone).containsExactly("bob 1", "bob 2");
  }
}
