package dev.ritsem.base.limit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.testing.ManualAttempts;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class AttemptThreadsTest {
  private final ManualAttempts attempts = new ManualAttempts();
  private final List<String> begun = new ArrayList<>();

  @Test
  void aTaskRunsAgainUntilItsLimitSuffices() {
    var tasks = List.of(work("ada", 40), work("bob", 400), work("eve", 4_000));

    attempts.runAll();

    assertThat(begun).containsExactlyInAnyOrder("ada", "bob", "bob", "eve", "eve", "eve");
    assertThat(tasks).extracting(CompletableFuture::join).containsExactly(40, 400, 4_000);
  }

  @Test
  void unlimitedAttemptsLeaveASlowThreadToTheOthers() {
    var first = work("eve", 4_000);
    var second = work("mallory", 4_000);
    attempts.runQuick();
    attempts.slow.remove().run();
    attempts.slow.remove().run();
    assertThat(attempts.slow).hasSize(1);

    var medium = work("ada", 400);
    attempts.runQuick();

    assertThat(attempts.slow).hasSize(2);
    attempts.runAll();
    assertThat(List.of(first, second, medium)).allMatch(CompletableFuture::isDone);
  }

  @Test
  void theTasksOfAUserKeepTheirOrder() {
    var slow = work("ada", 400);
    var quick = work("ada", 1);

    attempts.runQuick();
    assertThat(quick).isNotDone();
    attempts.runAll();

    assertThat(List.of(slow, quick)).allMatch(CompletableFuture::isDone);
  }

  @Test
  void anAbandonedAttemptHasNoResultEvenIfItsTaskCatchesEverything() {
    var task =
        attempt(
            "ada",
            () -> {
              try {
                TaskAttempt.leaveQuickThreads();
                return "valid";
              } catch (RuntimeException e) {
                return "invalid";
              }
            });

    attempts.runAll();

    assertThat(task).isCompletedWithValue("valid");
  }

  @Test
  void aFailureEndsTheTurn() {
    var failing =
        attempt(
            "ada",
            () -> {
              throw new StackOverflowError();
            });
    var next = work("ada", 1);

    attempts.runQuick();

    assertThat(failing).isCompletedExceptionally();
    assertThat(next).isCompletedWithValue(1);
  }

  private CompletableFuture<Integer> work(String user, int ms) {
    return attempt(
        user,
        () -> {
          begun.add(user);
          for (int i = 0; i < ms; i++) {
            TaskAttempt.checkpoint();
          }
          return ms;
        });
  }

  private <T> CompletableFuture<T> attempt(String user, Supplier<T> task) {
    return attempts.threads.of(user).attempt(task).toCompletableFuture();
  }
}
