package dev.ritsem.broker.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class UserLimitTest {
  @Test
  void requestsThatHaveAllFoundRoomDoNotAllGetIt() {
    UserLimit limit = new UserLimit("event streams", 3, 1);
    limit.checkRoom("ada");
    limit.checkRoom("ada");

    limit.add("ada");

    assertThatThrownBy(() -> limit.add("ada")).hasMessageContaining("per-user limit of 1");
  }

  @Test
  void aUserWithTooManyStreamsGetsNoMore() {
    UserLimit limit = new UserLimit("event streams", 3, 2);
    limit.add("ada");
    limit.add("ada");

    assertThatThrownBy(() -> limit.checkRoom("ada")).hasMessageContaining("per-user limit of 2");
    limit.checkRoom("bob");
    limit.add("bob");
    assertThatThrownBy(() -> limit.checkRoom("eve")).hasMessageContaining("try another");
    limit.remove("ada");
    limit.checkRoom("ada");
  }

  @Test
  void workHoldsItsAmountUntilItEnds() {
    UserLimit limit = new UserLimit("bytes", 1_000, 100);
    CompletableFuture<String> slow = new CompletableFuture<>();
    var unused = limit.during("ada", 150, () -> slow);

    assertThatThrownBy(() -> limit.during("ada", 1, () -> slow))
        .hasMessageContaining("per-user limit of");
    assertThat(limit.during("bob", 1, () -> CompletableFuture.completedFuture("done")))
        .isCompletedWithValue("done");

    slow.completeExceptionally(new IllegalStateException("refused"));
    assertThat(
            limit.during(
                "ada",
                150,
                () -> {
                  throw new IllegalStateException("before it begins");
                }))
        .isCompletedExceptionally();
    limit.checkRoom("ada");
  }
}
