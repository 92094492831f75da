package dev.ritsem.broker.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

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
  void thirtyUsersWhoTakeAllThatTheyGetLeaveRoomForAnother() {
    UserLimit limit = new UserLimit("event streams", 200, 50);
    int granted = 0;
    for (int user = 0; user < 30; user++) {
      String name = "greedy-" + user;
      while (catchThrowable(() -> limit.add(name)) == null) {
        granted++;
      }
    }

    limit.checkRoom("ada");
    limit.add("ada");

    assertThat(granted).isBetween(200, 249);
    assertThatThrownBy(() -> limit.checkRoom("greedy-5")).hasMessageContaining("try another");
  }

  @Test
  void workCountsUntilItEnds() {
    UserLimit limit = new UserLimit("searches", 10, 1);
    CompletableFuture<String> slow = new CompletableFuture<>();
    var _ = limit.during("ada", () -> slow);

    assertThatThrownBy(() -> limit.during("ada", () -> slow))
        .hasMessageContaining("per-user limit of");
    assertThat(limit.during("bob", () -> CompletableFuture.completedFuture("done")))
        .isCompletedWithValue("done");

    slow.completeExceptionally(new IllegalStateException("refused"));
    assertThat(
            limit.during(
                "ada",
                () -> {
                  throw new IllegalStateException("before it begins");
                }))
        .isCompletedExceptionally();
    limit.checkRoom("ada");
  }
}
