package dev.ritsem.broker.server.handler.topic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.metadata.controller.CoreController;
import dev.ritsem.broker.metadata.topic.NewTopic;
import dev.ritsem.broker.metadata.topic.ReplicaAssignment;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import dev.ritsem.broker.server.handler.HandlerCalls;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignablePartition;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignableTopic;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData.ReassignablePartitionResponse;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData.ListPartitionReassignmentsTopics;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData.OngoingPartitionReassignment;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class ReassignmentHandlersTest {
  private final CoreController controller = CoreController.ofBrokers(3);
  private final AlterPartitionReassignmentsHandler alter =
      new AlterPartitionReassignmentsHandler(controller);
  private final ListPartitionReassignmentsHandler list =
      new ListPartitionReassignmentsHandler(controller.publisher());

  static Stream<Short> versions() {
    return HandlerCalls.versionsOf(ApiKeys.ALTER_PARTITION_REASSIGNMENTS);
  }

  @BeforeEach
  void createTopic() {
    controller.create(
        new NewTopic(
            "a",
            -1,
            -1,
            List.of(new ReplicaAssignment(0, List.of(1)), new ReplicaAssignment(1, List.of(2))),
            Map.of()));
  }

  @ParameterizedTest
  @MethodSource("versions")
  void beginsListsAndCancels(short version) {
    AlterPartitionReassignmentsResponseData begun =
        alter(version, partition(0, List.of(3)), partition(1, List.of(2)));

    assertThat(begun.errorCode()).isEqualTo(ErrorCode.NONE.code());
    assertThat(begun.responses().get(0).partitions())
        .extracting(
            ReassignablePartitionResponse::partitionIndex, ReassignablePartitionResponse::errorCode)
        .containsExactly(tuple(0, ErrorCode.NONE.code()), tuple(1, ErrorCode.NONE.code()));
    assertThat(list(null))
        .containsExactly(
            new OngoingPartitionReassignment()
                .setPartitionIndex(0)
                .setReplicas(List.of(3, 1))
                .setAddingReplicas(List.of(3))
                .setRemovingReplicas(List.of(1)));

    alter(version, partition(0, null));
    assertThat(list(null)).isEmpty();
    assertThat(replicas()).containsExactly(new BrokerId(1));
  }

  @ParameterizedTest
  @MethodSource("versions")
  void answersEachPartitionInItsPlace(short version) {
    AlterPartitionReassignmentsResponseData response =
        alter(
            version,
            partition(0, List.of(9)),
            partition(-1, List.of(1)),
            partition(1, null),
            partition(7, List.of(1)));

    assertThat(response.responses().get(0).partitions())
        .extracting(
            ReassignablePartitionResponse::partitionIndex, ReassignablePartitionResponse::errorCode)
        .containsExactly(
            tuple(0, ErrorCode.INVALID_REPLICA_ASSIGNMENT.code()),
            tuple(-1, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION.code()),
            tuple(1, ErrorCode.NO_REASSIGNMENT_IN_PROGRESS.code()),
            tuple(7, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION.code()));
  }

  @Test
  void keepsTheReplicationFactorOnRequest() {
    AlterPartitionReassignmentsResponseData response =
        HandlerCalls.call(
            alter,
            1,
            request(partition(0, List.of(2, 3))).setAllowReplicationFactorChange(false),
            AlterPartitionReassignmentsResponseData.class);

    assertThat(response.responses().get(0).partitions().get(0).errorCode())
        .isEqualTo(ErrorCode.INVALID_REPLICATION_FACTOR.code());
    assertThat(response.allowReplicationFactorChange()).isFalse();
  }

  @Test
  void listsRequestedReassignments() {
    alter((short) 0, partition(0, List.of(3)));

    assertThat(list(List.of(wanted("a", 0, 1, 9)))).hasSize(1);
    assertThat(list(List.of(wanted("a", 1), wanted("b", 0)))).isEmpty();
  }

  @Test
  void aRejectionOfTheControllerHasAReason() {
    controller.refuseAll(new WireException(ErrorCode.NOT_CONTROLLER, "moved"));

    AlterPartitionReassignmentsResponseData response = alter((short) 0, partition(0, List.of(3)));

    assertThat(response.errorCode()).isEqualTo(ErrorCode.NOT_CONTROLLER.code());
    assertThat(response.errorMessage()).isEqualTo("moved");
  }

  private List<BrokerId> replicas() {
    return Objects.requireNonNull(
            TopicsImage.of(controller.image()).partition(new TopicPartition("a", 0)))
        .replicas();
  }

  private AlterPartitionReassignmentsResponseData alter(
      short version, ReassignablePartition... partitions) {
    return HandlerCalls.call(
        alter, version, request(partitions), AlterPartitionReassignmentsResponseData.class);
  }

  private static AlterPartitionReassignmentsRequestData request(
      ReassignablePartition... partitions) {
    return new AlterPartitionReassignmentsRequestData()
        .setTimeoutMs(1_000)
        .setTopics(
            List.of(new ReassignableTopic().setName("a").setPartitions(List.of(partitions))));
  }

  private static ReassignablePartition partition(int index, @Nullable List<Integer> replicas) {
    return new ReassignablePartition().setPartitionIndex(index).setReplicas(replicas);
  }

  private static ListPartitionReassignmentsTopics wanted(String topic, Integer... partitions) {
    return new ListPartitionReassignmentsTopics()
        .setName(topic)
        .setPartitionIndexes(List.of(partitions));
  }

  private List<OngoingPartitionReassignment> list(
      @Nullable List<ListPartitionReassignmentsTopics> topics) {
    return HandlerCalls.call(
            list,
            0,
            new ListPartitionReassignmentsRequestData().setTopics(topics),
            ListPartitionReassignmentsResponseData.class)
        .topics()
        .stream()
        .flatMap(topic -> topic.partitions().stream())
        .toList();
  }
}
