package dev.ritsem.broker.replication.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.LeaderEpoch;
import dev.ritsem.broker.log.ClosedLog;
import dev.ritsem.broker.replication.fetch.FollowerFetchRequest;
import dev.ritsem.broker.replication.fetch.FollowerFetchResponse;
import dev.ritsem.broker.replication.fetch.PeerLinks;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.Test;

/** How an idle follower retries a fetch request that its leader has rejected. */
class IdleFollowerTest {
  private final Deque<Runnable> timers = new ArrayDeque<>();
  private final List<Long> delaysMs = new ArrayList<>();
  private final IdleFollower follower =
      new IdleFollower(
          ClosedLog.unwritten(LogOwnerFixture.ID),
          new LeaderEpoch(1),
          () -> {},
          (delay, task) -> {
            delaysMs.add(delay.toMillis());
            timers.add(task);
          });

  IdleFollowerTest() {
    follower.follow(PeerLinks.NONE.link(new BrokerId(1)));
  }

  private void reject() {
    follower.answered(
        new FollowerFetchRequest(LogOwnerFixture.ID.topicId(), 0, 1, 0, -1, 0, 1),
        new FollowerFetchResponse.Refused(
            LogOwnerFixture.ID.topicId(), 0, 1, ErrorCode.NOT_LEADER_OR_FOLLOWER),
        () -> {});
  }

  @Test
  void newConnectionsAddNoTimers() {
    for (int i = 0; i < 3; i++) {
      follower.linkUp();
      reject();
    }

    assertThat(timers).hasSize(1);
  }

  @Test
  void theDelayGrowsToItsLimitAndBeginsAgainWithANewConnection() {
    for (int i = 0; i < 7; i++) {
      reject();
      timers.remove().run();
    }
    follower.linkUp();
    reject();

    assertThat(delaysMs).containsExactly(20L, 40L, 80L, 160L, 320L, 500L, 500L, 20L);
  }
}
