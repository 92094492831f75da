package dev.ritsem.client.internal.group;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.time.Backoff;
import dev.ritsem.client.internal.consumer.Position;
import dev.ritsem.client.internal.group.GroupHeartbeats.Verdict;
import dev.ritsem.testing.Seeds;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The heartbeats of a member, and how it applies the responses. */
class MembershipTest {
  private static final Uuid TOPIC = new Uuid(1, 2);
  private static final Map<Uuid, Set<Integer>> NOTHING = Map.of();
  private static final Map<Uuid, Set<Integer>> ONE = Map.of(TOPIC, Set.of(0));
  private static final long BACKOFF_MS = 100;

  private static ConsumerGroupMembership membership(Optional<String> instanceId) {
    return new ConsumerGroupMembership(
        new GroupConsumerLimits(
            "g",
            instanceId,
            Optional.of("rack"),
            Optional.of("range"),
            45_000,
            1_000,
            10,
            1_000,
            BACKOFF_MS,
            1_000,
            false,
            1_000,
            Optional.of(Position.earliest())),
        "me",
        new GroupSubscriptionMode.Topics(Set.of("b", "a")),
        new Backoff(BACKOFF_MS, 1_000, Seeds.random(1)));
  }

  private static ConsumerGroupHeartbeatResponseData answer(int epoch) {
    return new ConsumerGroupHeartbeatResponseData()
        .setMemberId("me")
        .setMemberEpoch(epoch)
        .setHeartbeatIntervalMs(5_000);
  }

  private static ConsumerGroupHeartbeatResponseData rejected(ErrorCode error) {
    return new ConsumerGroupHeartbeatResponseData().setErrorCode(error.code());
  }

  private static ConsumerGroupMembership joined() {
    ConsumerGroupMembership membership = membership(Optional.empty());
    membership.request(NOTHING);
    membership.onResponse(answer(3), 1_000);
    return membership;
  }

  @Test
  void aJoiningMemberSendsAllFields() {
    ConsumerGroupMembership membership = membership(Optional.empty());
    assertThat(membership.isDue(NOTHING, 0)).isTrue();

    ConsumerGroupHeartbeatRequestData request = membership.request(NOTHING);

    assertThat(request.memberId()).isEqualTo("me");
    assertThat(request.memberEpoch()).isZero();
    assertThat(request.subscribedTopicNames()).containsExactly("a", "b");
    assertThat(request.rebalanceTimeoutMs()).isEqualTo(45_000);
    assertThat(request.rackId()).isEqualTo("rack");
    assertThat(request.serverAssignor()).isEqualTo("range");
    assertThat(request.topicPartitions()).isEmpty();
    assertThat(membership.isDue(NOTHING, 1_000_000)).as("one at a time").isFalse();
  }

  @Test
  void unchangedFieldsAreOmitted() {
    ConsumerGroupMembership membership = joined();
    assertThat(membership.wakeAtMs()).isEqualTo(6_000);
    assertThat(membership.isDue(NOTHING, 5_999)).isFalse();
    assertThat(membership.isDue(NOTHING, 6_000)).isTrue();

    ConsumerGroupHeartbeatRequestData request = membership.request(NOTHING);

    assertThat(request.memberEpoch()).isEqualTo(3);
    assertThat(request.subscribedTopicNames()).isNull();
    assertThat(request.topicPartitions()).isNull();
    assertThat(request.rebalanceTimeoutMs()).isEqualTo(-1);
  }

  @Test
  void ownedPartitionsAreReportedImmediatelyAfterAnAssignment() {
    ConsumerGroupMembership membership = joined();

    assertThat(membership.isDue(ONE, 1_000)).isTrue();
    assertThat(membership.request(ONE).topicPartitions())
        .singleElement()
        .satisfies(topic -> assertThat(topic.partitions()).isEqualTo(List.of(0)));
    membership.onResponse(answer(3), 1_001);
    assertThat(membership.isDue(ONE, 1_002)).isFalse();
  }

  @ParameterizedTest
  @EnumSource(
      value = ErrorCode.class,
      names = {"FENCED_MEMBER_EPOCH", "UNKNOWN_MEMBER_ID"})
  void aFencedMemberRejoinsImmediatelyAndThenWithPauses(ErrorCode error) {
    ConsumerGroupMembership membership = joined();
    membership.request(ONE);

    assertThat(membership.onResponse(rejected(error), 2_000)).isEqualTo(Verdict.LOST);
    assertThat(membership.isAdmitted()).isFalse();
    assertThat(membership.target()).isEmpty();
    assertThat(membership.isDue(NOTHING, 2_000)).isTrue();
    assertThat(membership.request(NOTHING).memberEpoch()).isZero();

    membership.onResponse(rejected(error), 2_001);
    assertThat(membership.isDue(NOTHING, 2_001)).isFalse();
    assertThat(membership.isDue(NOTHING, 2_001 + 4 * BACKOFF_MS)).isTrue();
  }

  @Test
  void allFieldsAreSentAfterALostResponse() {
    ConsumerGroupMembership membership = joined();
    membership.request(ONE);

    membership.onFailure(2_000);

    assertThat(membership.isDue(ONE, 2_000)).isFalse();
    assertThat(membership.isDue(ONE, 2_000 + 2 * BACKOFF_MS)).isTrue();
    ConsumerGroupHeartbeatRequestData request = membership.request(ONE);
    assertThat(request.memberEpoch()).isEqualTo(3);
    assertThat(request.subscribedTopicNames()).containsExactly("a", "b");
    assertThat(request.topicPartitions()).hasSize(1);
  }

  @Test
  void errorsLeadToARetryAnotherCoordinatorOrAFailure() {
    assertThat(joined().onResponse(rejected(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS), 0))
        .isEqualTo(Verdict.LATER);
    assertThat(joined().onResponse(rejected(ErrorCode.NOT_COORDINATOR), 0))
        .isEqualTo(Verdict.ELSEWHERE);
    assertThat(joined().onResponse(rejected(ErrorCode.GROUP_MAX_SIZE_REACHED), 0))
        .isEqualTo(Verdict.FATAL);
    assertThat(joined().onResponse(rejected(ErrorCode.UNRELEASED_INSTANCE_ID), 0))
        .isEqualTo(Verdict.FATAL);
  }

  @Test
  void aMemberLeavesAndAStaticMemberLeavesTemporarily() {
    assertThat(membership(Optional.empty()).leave()).as("never heard of").isNull();
    ConsumerGroupMembership dynamic = joined();
    assertThat(dynamic.leave()).extracting(r -> r == null ? 0 : r.memberEpoch()).isEqualTo(-1);

    ConsumerGroupMembership fixed = membership(Optional.of("seat-1"));
    fixed.request(NOTHING);
    ConsumerGroupHeartbeatRequestData farewell = fixed.leave();
    assertThat(farewell).isNotNull();
    assertThat(farewell == null ? 0 : farewell.memberEpoch()).isEqualTo(-2);
    assertThat(farewell == null ? "" : farewell.instanceId()).isEqualTo("seat-1");
  }
}
