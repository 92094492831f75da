package dev.ritsem.broker.replication.role;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import org.junit.jupiter.api.Test;

/** Since when a follower lags behind a busy leader. */
class FollowerProgressTest {
  private static final long START_MS = 100_000;
  private static final IsrRules RULES = IsrRules.of(3_000);

  private final FollowerProgress follower = new FollowerProgress(new BrokerId(2), START_MS);

  @Test
  void eachEndThatItReachesCountsAsOfTheLastRequestThatFoundIt() {
    follower.followerFetched(1, 0, 10, START_MS);
    follower.followerFetched(1, 5, 10, START_MS + 500);
    follower.followerFetched(1, 10, 20, START_MS + 1_000);
    assertKeepsUpUntil(START_MS + 1_500);

    follower.followerFetched(1, 20, 30, START_MS + 1_600);
    assertKeepsUpUntil(START_MS + 2_000);
  }

  @Test
  void aLeaderThatHasLostAllFollowersKeepsThemLonger() {
    long aloneMs = START_MS + RULES.aloneAfterMs();

    assertThat(follower.isOutOfSync(0, 1, RULES, /* areAllLost= */ true, aloneMs - 1)).isFalse();
    assertThat(follower.isOutOfSync(0, 1, RULES, /* areAllLost= */ true, aloneMs)).isTrue();
  }

  private void assertKeepsUpUntil(long timeMs) {
    assertThat(follower.keepsUp(timeMs)).isTrue();
    assertThat(follower.keepsUp(timeMs + 1)).isFalse();
  }
}
