package dev.ritsem.base.limit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.concurrent.FairExecutor;
import dev.ritsem.base.concurrent.TopicOwner;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;

class BackgroundWorkTest {
  private static final long MB = 1 << 20;

  private final SharedBudget<String> budget = new SharedBudget<>(48 * MB);
  private final List<Begun> begun = new ArrayList<>();

  private record Begun(
      String owner, BackgroundWork<String>.Turn turn, CompletableFuture<Void> end) {}

  private void ask(String owner, long megabytes, int steps) {
    ask(owner, megabytes, steps, Runnable::run);
  }

  private void ask(String owner, long megabytes, int steps, Executor executor) {
    for (int i = 0; i < steps; i++) {
      var _ =
          budget
              .background()
              .run(
                  owner,
                  megabytes * MB,
                  executor,
                  turn -> {
                    CompletableFuture<Void> end = new CompletableFuture<>();
                    begun.add(new Begun(owner, turn, end));
                    return end;
                  });
    }
  }

  @Test
  void stepsThatWaitHoldNothingAndOwnersTakeTurns() {
    List.of("a", "b", "c", "d").forEach(owner -> ask(owner, 3, 250));
    ask("cheap", 3, 1);
    assertThat(budget.used()).isEqualTo(12 * MB);

    for (int i = 0; i < 5; i++) {
      begun.get(i).end().complete(null);
    }

    assertThat(begun).extracting(Begun::owner).hasSize(9).contains("cheap");
  }

  @Test
  void anOwnerWithCheapStepsPassesManyOthers() {
    FairExecutor readers = FairExecutor.cheapFirst(Runnable::run, 1, () -> 0);
    for (int i = 0; i < 30; i++) {
      readers.of("cheap").execute(() -> {});
    }
    for (int i = 0; i < 100; i++) {
      ask("new " + i, 3, 1, readers.of("new " + i));
    }
    ask("cheap", 3, 3, readers.of("cheap"));
    assertThat(begun).extracting(Begun::owner).hasSize(5).endsWith("cheap");

    begun.get(4).end().complete(null);
    assertThat(begun).extracting(Begun::owner).hasSize(6).endsWith("cheap", "cheap");

    begun.get(0).end().complete(null);
    begun.get(1).end().complete(null);
    assertThat(begun).extracting(Begun::owner).hasSize(7).endsWith("cheap", "cheap", "cheap");
  }

  @Test
  void aNewTopicPassesManyOfAnotherPrefix() {
    FairExecutor readers = FairExecutor.cheapFirst(Runnable::run, 1, () -> 0);
    for (int i = 0; i < 100; i++) {
      ask("slow " + i, 3, 1, readers.of(new TopicOwner("mallory." + i)));
    }
    ask("new", 3, 1, readers.of(new TopicOwner("alice.orders")));

    begun.get(0).end().complete(null);
    begun.get(1).end().complete(null);

    assertThat(begun).extracting(Begun::owner).hasSize(6).endsWith("new");
  }

  @Test
  void anOwnerWhoseStepsHangLeavesRoom() {
    ask("hanging", 3, 250);
    ask("other", 3, 1);

    assertThat(begun).extracting(Begun::owner).containsExactly("hanging", "hanging", "other");
  }

  @Test
  void largeStepsBlockNeitherSmallOnesNorUsers() {
    List.of("a", "b").forEach(owner -> ask(owner, 60, 10));
    ask("small", 3, 1);

    assertThat(begun).extracting(Begun::owner).containsExactly("a", "small");
    assertThat(budget.tryPin("user", 20 * MB)).isNotNull();
  }

  @Test
  void aStepGrowsOnlyIfThereIsRoom() {
    ask("a", 3, 1);
    ask("b", 3, 1);

    assertThat(begun.get(0).turn().tryHold(24 * MB)).isTrue();
    assertThat(begun.get(0).turn().tryHold(30 * MB)).isTrue();
    assertThat(begun.get(1).turn().tryHold(24 * MB)).isFalse();
    assertThat(budget.used()).isEqualTo(33 * MB);
  }

  @Test
  void aStepThatFailsReleasesItsMemory() {
    ask("a", 60, 1);

    begun.get(0).end().completeExceptionally(new IllegalStateException());

    assertThat(budget.used()).isZero();
  }
}
