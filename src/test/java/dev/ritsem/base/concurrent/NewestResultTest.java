package dev.ritsem.base.concurrent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNullPointerException;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

class NewestResultTest {
  private final NewestResult<String> newest = new NewestResult<>();

  @Test
  void aCallerThatWaitsGetsTheNewestResultWhichEndsWithTheLastCaller() {
    CompletableFuture<Void> turn = new CompletableFuture<>();
    CompletionStage<String> slow = use("old", turn);
    assertThat(use("new", CompletableFuture.failedFuture(new IllegalStateException("left"))))
        .isCompletedExceptionally();

    turn.complete(null);

    assertThat(slow).isCompletedWithValue("new");
    assertThatNullPointerException().isThrownBy(newest::get);
  }

  private CompletionStage<String> use(String result, CompletionStage<Void> turn) {
    return newest.during(() -> {
      newest.keep(result);
      return turn.thenApply(begun -> newest.get());
    });
  }
}
