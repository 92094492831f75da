package dev.ritsem.broker.coordinator.group.consumer;

import static dev.ritsem.broker.coordinator.group.consumer.ConsumerGroupDriver.numbers;
import static dev.ritsem.broker.coordinator.group.consumer.ConsumerGroupDriver.partitions;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicId;
import dev.ritsem.broker.coordinator.group.consumer.ConsumerGroupDriver.Heartbeat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** What a consumer group does when topics and subscriptions change. */
class ConsumerGroupTopicsTest {
  private final ConsumerGroupDriver group = new ConsumerGroupDriver();

  @Test
  void aPatternMatchesExistingAndLaterTopics() {
    TopicId first = group.topic("orders-1", 1);
    group.topic("other", 1);
    ConsumerHeartbeatResult answer =
        group.tell(Heartbeat.join("a").subscribing(null, "orders-.*")).response();
    assertThat(answer.assignment()).isEqualTo(partitions(first, 0));
    group.log.advanceMs(5_000);
    TopicId later = group.topic("orders-2", 1);
    ConsumerHeartbeatResult more = group.beat("a", 2, null);
    assertThat(more.assignment()).isEqualTo(Map.of(first, numbers(0), later, numbers(0)));
    assertThat(group.group().subscribedTopics().test("orders-2")).isTrue();
    assertThat(group.group().subscribedTopics().test("other")).isFalse();
  }

  /**
   * A client that evaluates its pattern itself sends an empty list until the first topic matches.
   */
  @Test
  void aMemberCanJoinBeforeItsTopicsExist() {
    assertThat(group.join("names").assignment()).isEmpty();
    group.tell(Heartbeat.join("no-pattern").subscribing(null, "")).response();
    group.tell(Heartbeat.join("pattern").subscribing(List.of(), "later-.*")).response();
    ConsumerHeartbeatResult missing = group.join("missing", "later-1");
    assertThat(missing.assignment()).isEmpty();
    group.log.advanceMs(5_000);

    group.topic("later-1", 3);
    Heartbeat matches = Heartbeat.of("names", group.described("names").epoch());
    ConsumerHeartbeatResult subscribed =
        group.tell(matches.subscribing(List.of("later-1"), null)).response();
    assertThat(subscribed.assignment()).hasSize(1);
    for (String member : List.of("pattern", "missing")) {
      ConsumerHeartbeatResult answer = group.beat(member, group.described(member).epoch(), null);
      assertThat(answer.assignment()).as(member).hasSize(1);
    }
    assertThat(group.beat("no-pattern", group.described("no-pattern").epoch(), null))
        .extracting(ConsumerHeartbeatResult::assignment)
        .isNull();
  }

  @Test
  void newTopicsAreMatchedAtMostOnceASecond() {
    group.topic("orders-0", 1);
    group.tell(Heartbeat.join("a").subscribing(null, "orders-.*"));
    group.log.advanceMs(5_000);
    for (int i = 1; i <= 20; i++) {
      group.topic("orders-" + i, 1);
    }
    assertThat(group.epoch()).isEqualTo(3);
    group.log.advanceMs(ConsumerGroup.PATTERNS_EVERY_MS);
    assertThat(group.epoch()).isEqualTo(4);
    assertThat(group.beat("a", 2, null).assignment()).hasSize(21);
  }

  @Test
  void invalidAndTooExpensivePatternsAreRejected() {
    for (String pattern : List.of("[", "(a{1000}){1000}", "((((a{100}){100}){100}){100})", "x**")) {
      refused(Heartbeat.join("a").subscribing(null, pattern), ErrorCode.INVALID_REGULAR_EXPRESSION);
    }
    assertThat(group.group().isPresent()).isFalse();
    refused(Heartbeat.of("a", 2).subscribing(null, "["), ErrorCode.GROUP_ID_NOT_FOUND);
    group
        .tell(Heartbeat.join("a").subscribing(null, "[a-z]{1,50}-[0-9]{1,50}|\\Qx.y\\E"))
        .response();
  }

  @Test
  void aTopicWithNewPartitionsOrADeletedOneCausesANewAssignment() {
    TopicId topic = group.topic("one", 1);
    group.join("a", "one", "two");
    group.grow("one", 2);
    assertThat(group.beat("a", 2, null).assignment()).isEqualTo(partitions(topic, 0, 1, 2));
    TopicId two = group.topic("two", 1);
    assertThat(group.beat("a", 3, null).assignment()).containsKey(two);
    group.delete("one");
    assertThat(group.beat("a", 4, null).assignment()).isEqualTo(partitions(two, 0));
  }

  @Test
  void partitionsOutsideOfTheSubscriptionAreRevoked() {
    group.topic("one", 1);
    TopicId two = group.topic("two", 1);
    group.join("a", "one", "two");
    ConsumerHeartbeatResult answer =
        group.tell(Heartbeat.of("a", 2).subscribing(List.of("two"), null)).response();
    assertThat(answer.assignment()).isEqualTo(partitions(two, 0));
    assertThat(answer.memberEpoch()).isEqualTo(2);
    assertThat(group.beat("a", 2, Map.of(two, List.of(0))).memberEpoch()).isEqualTo(3);
  }

  private void refused(Heartbeat heartbeat, ErrorCode error) {
    assertThat(group.tell(heartbeat).refusal()).as("%s", heartbeat).isEqualTo(error);
  }
}
