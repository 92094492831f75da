package dev.ritsem.broker.coordinator.group.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.TopicId;
import dev.ritsem.broker.coordinator.group.consumer.ConsumerGroupDriver.Heartbeat;
import org.junit.jupiter.api.Test;

/** Subscriptions by pattern of clients that may not describe all topics. */
class PatternPermissionsTest {
  private static final int BEAT_MS = 30_000;

  private final ConsumerGroupDriver group = new ConsumerGroupDriver();

  @Test
  void aPatternMatchesOnlyTopicsThatTheClientMayDescribe() {
    TopicId allowed = group.topic("orders-1", 1);
    TopicId granted = group.topic("orders-2", 1);

    group
        .tell(Heartbeat.join("a").subscribing(null, "orders-.*"), topic -> topic.equals("orders-1"))
        .response();

    assertThat(group.described("a").target()).containsOnlyKeys(allowed);

    for (long ms = 0; ms <= ConsumerGroupDriver.REGEX_REFRESH_MS; ms += BEAT_MS) {
      group.log.advanceMs(BEAT_MS);
      group.beat("a", group.described("a").epoch(), null);
    }

    assertThat(group.described("a").target()).containsOnlyKeys(allowed, granted);
  }
}
