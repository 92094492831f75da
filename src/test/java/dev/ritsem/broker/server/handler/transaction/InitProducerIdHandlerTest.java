package dev.ritsem.broker.server.handler.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.coordinator.ProducerIds;
import dev.ritsem.broker.coordinator.transaction.InitTransaction;
import dev.ritsem.broker.coordinator.transaction.InitTransactionResult;
import dev.ritsem.broker.metadata.controller.CoreController;
import dev.ritsem.broker.server.handler.HandlerCalls;
import dev.ritsem.broker.server.handler.RecordedTransactions;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class InitProducerIdHandlerTest {
  private final CoreController controller = CoreController.ofBrokers(1);
  private final RecordedTransactions transactions = new RecordedTransactions();
  private final InitProducerIdHandler handler =
      new InitProducerIdHandler(new ProducerIds(controller, () -> 0), transactions.coordinator());

  static Stream<Short> versions() {
    return HandlerCalls.versionsOf(ApiKeys.INIT_PRODUCER_ID);
  }

  @ParameterizedTest
  @MethodSource("versions")
  void anIdempotentProducerGetsANewIdWithTheFirstEpoch(short version) {
    InitProducerIdResponseData response = call(version, idempotent());

    assertThat(response.errorCode()).isEqualTo(ErrorCode.NONE.code());
    assertThat(response.producerId()).isNotNegative();
    assertThat(response.producerEpoch()).isZero();
  }

  @Test
  void idsAreUniqueOverBlocksAndRestarts() {
    Set<Long> ids = new HashSet<>();
    for (int i = 0; i < 1_500; i++) {
      assertThat(ids.add(call(5, idempotent()).producerId())).isTrue();
    }
    InitProducerIdHandler restarted =
        new InitProducerIdHandler(new ProducerIds(controller, () -> 0), transactions.coordinator());
    InitProducerIdResponseData response =
        HandlerCalls.call(restarted, 5, idempotent(), InitProducerIdResponseData.class);

    assertThat(ids.add(response.producerId())).isTrue();
  }

  @Test
  void isRetriableWhileTheControllerIsUnavailable() {
    controller.refuseAll(new WireException(ErrorCode.REQUEST_TIMED_OUT, "away"));

    InitProducerIdResponseData response = call(5, idempotent());

    assertThat(response.errorCode()).isEqualTo(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS.code());
    assertThat(response.producerId()).isEqualTo(-1);
  }

  @Test
  void refusesHalfAnIdentityAndAnEmptyTransactionalId() {
    assertThat(call(5, idempotent().setProducerId(7)).errorCode())
        .isEqualTo(ErrorCode.INVALID_REQUEST.code());
    assertThat(call(5, idempotent().setProducerEpoch((short) 7)).errorCode())
        .isEqualTo(ErrorCode.INVALID_REQUEST.code());
    assertThat(call(5, idempotent().setTransactionalId("")).errorCode())
        .isEqualTo(ErrorCode.INVALID_REQUEST.code());
  }

  @ParameterizedTest
  @MethodSource("versions")
  void aTransactionalIdGetsTheResultOfItsCoordinator(short version) {
    transactions.on(
        InitTransaction.class, init -> init.reply().send(new InitTransactionResult(9, (short) 4)));
    InitProducerIdRequestData request = idempotent().setTransactionalId("id");
    if (version >= 3) {
      request.setProducerId(7).setProducerEpoch((short) 3);
    }

    InitProducerIdResponseData response = call(version, request);

    InitTransaction told = transactions.last(InitTransaction.class);
    assertThat(told.transactionalId()).isEqualTo("id");
    assertThat(told.timeoutMs()).isEqualTo(1_000);
    assertThat(told.producerId()).isEqualTo(version >= 3 ? 7 : -1);
    assertThat(told.producerEpoch()).isEqualTo((short) (version >= 3 ? 3 : -1));
    assertThat(response.errorCode()).isEqualTo(ErrorCode.NONE.code());
    assertThat(response.producerId()).isEqualTo(9);
    assertThat(response.producerEpoch()).isEqualTo((short) 4);
  }

  @ParameterizedTest
  @MethodSource("versions")
  void aFencedProducerGetsTheErrorOfItsVersion(short version) {
    transactions.refuseAll(ErrorCode.PRODUCER_FENCED, "refused");

    InitProducerIdResponseData response = call(version, idempotent().setTransactionalId("id"));

    assertThat(ErrorCode.of(response.errorCode()))
        .isEqualTo(version >= 4 ? ErrorCode.PRODUCER_FENCED : ErrorCode.INVALID_PRODUCER_EPOCH);
    assertThat(response.producerId()).isEqualTo(-1);
    assertThat(response.producerEpoch()).isEqualTo((short) -1);
  }

  private InitProducerIdResponseData call(int version, InitProducerIdRequestData request) {
    return HandlerCalls.call(handler, version, request, InitProducerIdResponseData.class);
  }

  private static InitProducerIdRequestData idempotent() {
    return new InitProducerIdRequestData().setTransactionalId(null).setTransactionTimeoutMs(1_000);
  }
}
