package dev.ritsem.broker.replication.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.TopicId;
import dev.ritsem.testing.Seeds;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ReplicationThrottleTest {
  private static final BrokerId FOLLOWER = new BrokerId(2);
  private static final long SECOND = 1_000_000_000L;

  /** Rules that a test changes. */
  static final class FixedRules implements ReplicationThrottle.Rules {
    final Set<TopicId> named = new HashSet<>();
    long bytesPerSecond = Long.MAX_VALUE;

    @Override
    public long bytesPerSecond() {
      return bytesPerSecond;
    }

    @Override
    public boolean names(TopicId topicId, int partition, BrokerId follower) {
      return named.contains(topicId);
    }
  }

  private final TopicId topic = new TopicId(1, 1);
  private final FixedRules rules = new FixedRules();
  private final ReplicationThrottle throttle = new ReplicationThrottle(rules);

  @Test
  void otherReplicasAndThoseWithoutARateAreNotThrottled() {
    throttle.copied(topic, 0, FOLLOWER, 1_000_000, 0);
    assertThat(throttle.allowedBytes(topic, 0, FOLLOWER, 0)).isEqualTo(Long.MAX_VALUE);
    rules.bytesPerSecond = 1000;
    throttle.copied(topic, 0, FOLLOWER, 1_000_000, 0);
    assertThat(throttle.allowedBytes(topic, 0, FOLLOWER, 0)).isEqualTo(Long.MAX_VALUE);
    rules.named.add(topic);
    assertThat(throttle.allowedBytes(topic, 0, FOLLOWER, 0)).isEqualTo(1000);
  }

  @Test
  void aBurstIsFollowedByAPause() {
    rules.named.add(topic);
    rules.bytesPerSecond = 1000;
    assertThat(throttle.allowedBytes(topic, 0, FOLLOWER, 0)).isEqualTo(1000);
    throttle.copied(topic, 0, FOLLOWER, 3000, 0);
    assertThat(throttle.allowedBytes(topic, 0, FOLLOWER, 2 * SECOND)).isZero();
    assertThat(throttle.allowedBytes(topic, 0, FOLLOWER, 2 * SECOND + SECOND / 2)).isEqualTo(500);
    assertThat(throttle.allowedBytes(topic, 0, FOLLOWER, 9 * SECOND)).isEqualTo(1000);
  }

  @Test
  void aRateOfZeroStopsTheReplicationUntilItIsRemoved() {
    rules.named.add(topic);
    rules.bytesPerSecond = 0;
    assertThat(throttle.allowedBytes(topic, 0, FOLLOWER, 0)).isZero();
    assertThat(throttle.allowedBytes(topic, 0, FOLLOWER, 100 * SECOND)).isZero();
    rules.bytesPerSecond = Long.MAX_VALUE;
    assertThat(throttle.allowedBytes(topic, 0, FOLLOWER, 100 * SECOND)).isEqualTo(Long.MAX_VALUE);
  }

  @Test
  void theRateIsRespectedOnBothSidesAndOthersAreNotThrottled() {
    Seeds.forEach(
        ReplicationThrottleTest.class,
        20,
        seed -> {
          FixedRules leading = new FixedRules();
          FixedRules following = new FixedRules();
          SimulatedReplication run =
              new SimulatedReplication(Seeds.random(seed), leading, following);
          FixedRules one = run.random.nextBoolean() ? leading : following;
          one.named.add(run.firstTopic());
          one.bytesPerSecond = 5_000;
          run.stormy = false;
          run.appendToAll(20_000);
          run.loop.advanceMs(10_000);
          // A second's worth at the start, a batch beyond the rate, and what comes within 10 s.
          assertThat(run.bytesOfFirst()).isBetween(40_000L, 56_000L);
          run.expectAllButTheFirst();
          one.bytesPerSecond = Long.MAX_VALUE;
          run.calm();
        });
  }
}
