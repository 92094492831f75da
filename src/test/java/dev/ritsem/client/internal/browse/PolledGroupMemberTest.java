package dev.ritsem.client.internal.browse;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.client.internal.browse.PolledGroupMember.Next;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.GroupMaxSizeReachedException;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData.Assignment;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData.TopicPartitions;
import org.junit.jupiter.api.Test;

class PolledGroupMemberTest {
  private static final Uuid RIDES = new Uuid(1, 1);

  private final PolledGroupMember member = new PolledGroupMember("billing", "m");

  @Test
  void theGroupLearnsAtOnceWhichPartitionsTheMemberHas() {
    assertThat(member.heartbeat(List.of("rides")).memberEpoch()).isZero();
    assertThat(member.onResponse(assigned(1, 0, 2))).isEqualTo(Next.SEND_NOW);

    assertThat(member.heartbeat(List.of("rides")).topicPartitions().get(0).partitions())
        .containsExactly(0, 2);
    assertThat(member.heartbeat(List.of("rides")).memberEpoch()).isEqualTo(1);
    assertThat(member.partitions(id -> id.equals(RIDES) ? "rides" : null))
        .containsExactlyInAnyOrder(new TopicPartition("rides", 0), new TopicPartition("rides", 2));
    assertThat(member.onResponse(assigned(1, 0, 2))).isEqualTo(Next.WAIT);
  }

  @Test
  void aMemberThatTheGroupHasForgottenJoinsAgainWithoutPartitions() {
    member.onResponse(assigned(4, 0));

    assertThat(member.onResponse(failed(ErrorCode.FENCED_MEMBER_EPOCH))).isEqualTo(Next.SEND_NOW);

    assertThat(member.isMember()).isFalse();
    assertThat(member.heartbeat(List.of("rides")).memberEpoch()).isZero();
    assertThat(member.heartbeat(List.of("rides")).topicPartitions()).isEmpty();
  }

  @Test
  void aCoordinatorThatMovesIsNoReasonToLoseThePartitions() {
    member.onResponse(assigned(1, 0));

    assertThat(member.onResponse(failed(ErrorCode.NOT_COORDINATOR))).isEqualTo(Next.RETRY);

    assertThat(member.partitions(id -> "rides")).hasSize(1);
  }

  @Test
  void theClientLearnsWhyTheGroupDoesNotTakeIt() {
    assertThatThrownBy(
            () ->
                member.onResponse(
                    failed(ErrorCode.GROUP_MAX_SIZE_REACHED).setErrorMessage("it is full")))
        .isInstanceOf(GroupMaxSizeReachedException.class)
        .hasMessage("it is full");
  }

  private static ConsumerGroupHeartbeatResponseData assigned(int epoch, Integer... partitions) {
    return new ConsumerGroupHeartbeatResponseData()
        .setMemberEpoch(epoch)
        .setAssignment(
            new Assignment()
                .setTopicPartitions(
                    List.of(
                        new TopicPartitions()
                            .setTopicId(RIDES)
                            .setPartitions(List.of(partitions)))));
  }

  private static ConsumerGroupHeartbeatResponseData failed(ErrorCode error) {
    return new ConsumerGroupHeartbeatResponseData().setErrorCode(error.code());
  }
}
