package dev.ritsem.broker.server.handler;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.broker.metadata.controller.CoreController;
import dev.ritsem.broker.replication.role.LeaderClaim;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.EnvelopeResponseData;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LeaderConfirmationTest {
  private static final LeaderClaim CLAIM =
      new LeaderClaim(
          new TopicIdPartition(new TopicId(1, 1), "topic", 0), 3, List.of(new BrokerId(2)));

  @ParameterizedTest
  @CsvSource({
    "FENCED_LEADER_EPOCH, true",
    "UNKNOWN_LEADER_EPOCH, false",
    "NOT_LEADER_OR_FOLLOWER, false",
    "UNKNOWN_TOPIC_ID, false",
    "KAFKA_STORAGE_ERROR, true",
    "CLUSTER_AUTHORIZATION_FAILED, true"
  })
  void aWitnessThatLagsConfirmsNothingButIsNoSuccessor(ErrorCode answer, boolean mayHaveSuccessor) {
    LeaderConfirmation confirmation =
        new LeaderConfirmation(
            new PartitionLookup(new LedPartitions(), CoreController.ofBrokers(1).publisher()),
            (broker, api, request, version) ->
                CompletableFuture.completedStage(
                    new EnvelopeResponseData().setErrorCode(answer.code())));

    assertThat(confirmation.confirm(CLAIM)).isCompletedExceptionally();
    assertThat(confirmation.ruleOutSuccessor(CLAIM).isCompletedExceptionally())
        .isEqualTo(mayHaveSuccessor);
  }
}
