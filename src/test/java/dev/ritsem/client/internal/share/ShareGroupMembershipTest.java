package dev.ritsem.client.internal.share;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.time.Backoff;
import dev.ritsem.client.internal.cluster.MetadataLimits;
import dev.ritsem.client.internal.group.GroupHeartbeats.Verdict;
import dev.ritsem.testing.Seeds;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData.Assignment;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData.TopicPartitions;
import org.junit.jupiter.api.Test;

/** The heartbeats of a member of a share group. */
class ShareGroupMembershipTest {
  private static final Uuid TOPIC = new Uuid(1, 2);
  private static final int INTERVAL_MS = 5_000;

  private final ShareGroupMembership membership =
      new ShareGroupMembership(
          new ShareConsumerLimits(
              "g",
              Set.of("b", "a"),
              Optional.of("rack"),
              10,
              1,
              1_000,
              500,
              true,
              1_000,
              100,
              1_000,
              new MetadataLimits(1_000, 100, 1_000, 1_000, false)),
          "me",
          new Backoff(100, 1_000, Seeds.random(1)));

  private static ShareGroupHeartbeatResponseData answer(int epoch) {
    return new ShareGroupHeartbeatResponseData()
        .setMemberEpoch(epoch)
        .setHeartbeatIntervalMs(INTERVAL_MS);
  }

  private static Assignment partitions(Integer... numbers) {
    return new Assignment()
        .setTopicPartitions(
            List.of(new TopicPartitions().setTopicId(TOPIC).setPartitions(List.of(numbers))));
  }

  @Test
  void theSubscriptionIsSentOnceAndAgainAfterAnError() {
    ShareGroupHeartbeatRequestData joining = membership.request();
    assertThat(joining.memberEpoch()).isZero();
    assertThat(joining.subscribedTopicNames()).containsExactly("a", "b");
    assertThat(joining.rackId()).isEqualTo("rack");
    membership.onResponse(answer(3).setAssignment(partitions(0, 1)), 0);
    assertThat(membership.assignment()).isEqualTo(Map.of(TOPIC, Set.of(0, 1)));

    assertThat(membership.request().subscribedTopicNames()).isNull();
    Verdict verdict =
        membership.onResponse(
            new ShareGroupHeartbeatResponseData().setErrorCode(ErrorCode.UNKNOWN_MEMBER_ID.code()),
            0);

    assertThat(verdict).isEqualTo(Verdict.LOST);
    assertThat(membership.assignment()).isEmpty();
    ShareGroupHeartbeatRequestData again = membership.request();
    assertThat(again.memberEpoch()).isZero();
    assertThat(again.subscribedTopicNames()).hasSize(2);
  }

  @Test
  void aMemberWithoutPartitionsAsksSoonerAndThenLessOften() {
    membership.request();
    membership.onResponse(answer(1), 0);
    assertThat(membership.wakeAtMs()).isEqualTo(100);
    membership.request();
    membership.onResponse(answer(1), 100);
    assertThat(membership.wakeAtMs()).isEqualTo(300);
    for (int i = 0; i < 20; i++) {
      membership.request();
      membership.onResponse(answer(1), 0);
    }
    assertThat(membership.wakeAtMs()).isEqualTo(INTERVAL_MS);

    membership.request();
    membership.onResponse(answer(2).setAssignment(partitions(0)), 0);

    assertThat(membership.wakeAtMs()).isEqualTo(INTERVAL_MS);
  }
}
