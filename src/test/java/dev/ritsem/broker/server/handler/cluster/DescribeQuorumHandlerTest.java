package dev.ritsem.broker.server.handler.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.metadata.broker.Endpoint;
import dev.ritsem.broker.metadata.controller.CoreController;
import dev.ritsem.broker.metadata.quorum.ObserverStatus;
import dev.ritsem.broker.metadata.quorum.QuorumStatus;
import dev.ritsem.broker.metadata.quorum.QuorumStatus.VoterStatus;
import dev.ritsem.broker.server.handler.HandlerCalls;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.apache.kafka.common.message.DescribeQuorumRequestData;
import org.apache.kafka.common.message.DescribeQuorumResponseData;
import org.apache.kafka.common.message.DescribeQuorumResponseData.Listener;
import org.apache.kafka.common.message.DescribeQuorumResponseData.PartitionData;
import org.apache.kafka.common.message.DescribeQuorumResponseData.ReplicaState;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class DescribeQuorumHandlerTest {
  private final CoreController controller = CoreController.ofBrokers(1);
  private final DescribeQuorumHandler handler =
      new DescribeQuorumHandler(
          controller,
          () -> Map.of(new BrokerId(2), new Endpoint("CONTROLLER", "PLAINTEXT", "two", 9093)));

  static Stream<Short> versions() {
    return HandlerCalls.versionsOf(ApiKeys.DESCRIBE_QUORUM);
  }

  @ParameterizedTest
  @MethodSource("versions")
  void returnsTheWriterAndTheOffsetsOfTheVoters(short version) {
    controller.quorum(
        new QuorumStatus(
            new BrokerId(2),
            7,
            100,
            List.of(),
            List.of(
                new VoterStatus(new BrokerId(1), new UUID(1, 2), true, 90, 5_000, 4_000),
                new VoterStatus(new BrokerId(2), new UUID(3, 4), true, 101, 6_000, 6_000),
                new VoterStatus(new BrokerId(3), null, false, -1, -1, -1),
                new VoterStatus(new BrokerId(4), new UUID(5, 6), false, 3, 6_000, -1))));

    PartitionData partition = partition(call(version, "__cluster_metadata"));

    assertThat(partition.errorCode()).isEqualTo(ErrorCode.NONE.code());
    assertThat(partition.leaderId()).isEqualTo(2);
    assertThat(partition.leaderEpoch()).isEqualTo(7);
    assertThat(partition.highWatermark()).isEqualTo(100);
    assertThat(partition.currentVoters())
        .extracting(ReplicaState::replicaId, ReplicaState::logEndOffset)
        .containsExactly(tuple(1, 90L), tuple(2, 101L), tuple(3, -1L));
    assertThat(partition.observers()).extracting(ReplicaState::replicaId).containsExactly(4);
  }

  @Test
  void brokersWithoutAJournalAreObservers() {
    controller.quorum(
        new QuorumStatus(
                new BrokerId(2),
                7,
                100,
                List.of(),
                List.of(new VoterStatus(new BrokerId(2), new UUID(3, 4), true, 100, 6_000, 6_000)))
            .withObservers(
                List.of(
                    new ObserverStatus(new BrokerId(2), 0, 6_000, 6_000),
                    new ObserverStatus(new BrokerId(5), 3, 5_000, 4_000))));

    assertThat(partition(call((short) 2, "__cluster_metadata")).observers())
        .extracting(
            ReplicaState::replicaId,
            ReplicaState::logEndOffset,
            ReplicaState::lastCaughtUpTimestamp)
        .containsExactly(tuple(5, 97L, 4_000L));
  }

  @Test
  void namesTheAddressesOfTheVoters() {
    controller.quorum(
        new QuorumStatus(
            new BrokerId(2),
            7,
            100,
            List.of(),
            List.of(new VoterStatus(new BrokerId(2), new UUID(3, 4), true, 101, 6_000, 6_000))));

    assertThat(call((short) 2, "__cluster_metadata").nodes().find(2).listeners())
        .extracting(Listener::name, Listener::host, Listener::port)
        .containsExactly(tuple("CONTROLLER", "two", 9093));
  }

  @Test
  void otherPartitionsAreUnknown() {
    assertThat(partition(call((short) 2, "a")).errorCode())
        .isEqualTo(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION.code());
  }

  @Test
  void aMissingStatusHasAReason() {
    controller.refuseAll(new WireException(ErrorCode.REQUEST_TIMED_OUT, "late"));

    DescribeQuorumResponseData response = call((short) 2, "__cluster_metadata");

    assertThat(response.errorCode()).isEqualTo(ErrorCode.REQUEST_TIMED_OUT.code());
    assertThat(response.errorMessage()).isEqualTo("late");
  }

  private static PartitionData partition(DescribeQuorumResponseData response) {
    return response.topics().get(0).partitions().get(0);
  }

  private DescribeQuorumResponseData call(short version, String topic) {
    DescribeQuorumRequestData request =
        new DescribeQuorumRequestData()
            .setTopics(
                List.of(
                    new DescribeQuorumRequestData.TopicData()
                        .setTopicName(topic)
                        .setPartitions(
                            List.of(
                                new DescribeQuorumRequestData.PartitionData()
                                    .setPartitionIndex(0)))));
    return HandlerCalls.call(handler, version, request, DescribeQuorumResponseData.class);
  }
}
