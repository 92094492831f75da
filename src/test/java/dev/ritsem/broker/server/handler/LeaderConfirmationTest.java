package dev.ritsem.broker.server.handler;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.broker.metadata.controller.CoreController;
import dev.ritsem.broker.replication.role.LeaderClaim;
import dev.ritsem.wire.calls.RitsemCalls;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.EnvelopeResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class LeaderConfirmationTest {
  private static final LeaderClaim CLAIM =
      new LeaderClaim(
          new TopicIdPartition(new TopicId(1, 1), "topic", 0), 3, List.of(new BrokerId(2)));

  private final List<CompletableFuture<ApiMessage>> asked = new ArrayList<>();
  private final LeaderConfirmation waiting =
      new LeaderConfirmation(
          new PartitionLookup(new LedPartitions(), CoreController.ofBrokers(1).publisher()),
          (broker, api, request, version) -> {
            asked.add(new CompletableFuture<>());
            return asked.getLast();
          });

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

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void callersThatArriveDuringAConfirmationShareTheNextOne(boolean mustFollow) {
    Function<LeaderClaim, CompletableFuture<Void>> ask =
        mustFollow ? waiting::confirm : waiting::ruleOutSuccessor;
    CompletableFuture<Void> first = ask.apply(CLAIM);
    List<CompletableFuture<Void>> later = List.of(ask.apply(CLAIM), ask.apply(CLAIM));
    assertThat(asked).hasSize(1);

    asked.get(0).complete(RitsemCalls.CONFIRM_LEADER.response(new RitsemCalls.Empty()));
    assertThat(first).isCompleted();
    assertThat(later).noneMatch(CompletableFuture::isDone);

    asked.get(1).complete(answer(ErrorCode.FENCED_LEADER_EPOCH));
    assertThat(later).allMatch(CompletableFuture::isCompletedExceptionally);
    assertThat(asked).hasSize(2);
  }

  @Test
  void aConfirmationIsNotSharedWithTheWeakerQuestion() {
    var _ = waiting.ruleOutSuccessor(CLAIM);
    CompletableFuture<Void> ruledOut = waiting.ruleOutSuccessor(CLAIM);
    CompletableFuture<Void> confirmed = waiting.confirm(CLAIM);
    CompletableFuture<Void> ruledOutToo = waiting.ruleOutSuccessor(CLAIM);

    for (int i = 0; i < asked.size(); i++) {
      asked.get(i).complete(answer(ErrorCode.UNKNOWN_LEADER_EPOCH));
    }

    assertThat(confirmed).isCompletedExceptionally();
    assertThat(ruledOut).isCompleted();
    assertThat(ruledOutToo).isCompleted();
  }

  @Test
  void questionsWaitForRoomOnTheConnectionToTheirWitness() {
    List<CompletableFuture<Void>> all = confirmMany(waiting);
    int sent = asked.size();
    assertThat(sent).isLessThan(500);
    var _ = waiting.confirm(new LeaderClaim(CLAIM.partition(), 3, List.of(new BrokerId(3))));
    assertThat(asked).hasSize(sent + 1);

    for (int i = 0; i < asked.size(); i++) {
      asked.get(i).complete(RitsemCalls.CONFIRM_LEADER.response(new RitsemCalls.Empty()));
    }

    assertThat(all).allMatch(one -> one.isDone() && !one.isCompletedExceptionally());
  }

  @Test
  void allWaitingQuestionsFailWithTheirWitness() {
    CompletableFuture<ApiMessage> response = new CompletableFuture<>();
    List<CompletableFuture<Void>> all =
        confirmMany(
            new LeaderConfirmation(
                new PartitionLookup(new LedPartitions(), CoreController.ofBrokers(1).publisher()),
                (broker, api, request, version) -> response));

    response.completeExceptionally(new IllegalStateException("fenced"));

    assertThat(all).allMatch(CompletableFuture::isCompletedExceptionally);
  }

  private static List<CompletableFuture<Void>> confirmMany(LeaderConfirmation confirmation) {
    return IntStream.range(0, 10_000)
        .mapToObj(i -> new TopicIdPartition(new TopicId(1, 1), "topic", i))
        .map(id -> confirmation.confirm(new LeaderClaim(id, 3, CLAIM.witnesses())))
        .toList();
  }

  private static EnvelopeResponseData answer(ErrorCode error) {
    return new EnvelopeResponseData().setErrorCode(error.code());
  }
}
