package dev.ritsem.broker.coordinator.transaction;

import static dev.ritsem.broker.coordinator.transaction.TransactionDriver.FIRST_ID;
import static dev.ritsem.broker.coordinator.transaction.TransactionDriver.t;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.ProducerIdAndEpoch;
import dev.ritsem.broker.coordinator.Answer;
import dev.ritsem.broker.coordinator.transaction.record.TransactionEvent;
import dev.ritsem.broker.coordinator.transaction.record.TransactionRecordFormat;
import dev.ritsem.broker.coordinator.transaction.record.TransactionState;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Requests that get a final response without changing the transaction. */
class UnchangedTransactionTest {
  private static final int PARTITIONS = 1_000;
  private static final ProducerIdAndEpoch PRODUCER = new ProducerIdAndEpoch(FIRST_ID, (short) 0);
  private static final ProducerIdAndEpoch OTHER_ID =
      new ProducerIdAndEpoch(FIRST_ID + 1, (short) 0);
  private static final ProducerIdAndEpoch OTHER_EPOCH = new ProducerIdAndEpoch(FIRST_ID, (short) 7);

  private final TransactionDriver id = new TransactionDriver();

  enum IdleRequest {
    END_WITH_OTHER_ID,
    END_WITH_OTHER_EPOCH,
    INIT_WITH_OTHER_EPOCH,
    ADD_WITH_OTHER_EPOCH,
    ADD_AGAIN,
    VERIFY_MISSING
  }

  @BeforeEach
  void openWideTransaction() {
    id.add(id.begun(), t(IntStream.range(0, PARTITIONS).toArray()));
  }

  @ParameterizedTest
  @EnumSource
  void theTransactionIsNotWrittenAgain(IdleRequest request) {
    int before = id.driver.events().size();

    assertThat(send(request).isOpen()).isFalse();

    List<TransactionEvent> events = id.driver.events();
    TransactionRecordFormat format = new TransactionRecordFormat();
    assertThat(events.subList(before, events.size()))
        .singleElement()
        .matches(event -> format.value(event) == null && format.key(event).length < 8);
    assertIsUnchanged();
    id.reload();
    assertIsUnchanged();
    id.driver.compact();
    id.reload();
    assertIsUnchanged();
  }

  @ParameterizedTest
  @EnumSource
  void aReplacedCoordinatorSendsNoFinalResponse(IdleRequest request) {
    id.driver.holdAppends();

    Answer<?> answer = send(request);

    assertThat(answer.isOpen()).isTrue();
    id.driver.unload();
    assertThat(answer.refusal()).isEqualTo(ErrorCode.NOT_COORDINATOR);
  }

  private void assertIsUnchanged() {
    assertThat(id.state()).isEqualTo(TransactionState.ONGOING);
    assertThat(id.describe().response().partitions()).hasSize(PARTITIONS);
  }

  private Answer<?> send(IdleRequest request) {
    return switch (request) {
      case END_WITH_OTHER_ID -> id.commit(OTHER_ID);
      case END_WITH_OTHER_EPOCH -> id.commit(OTHER_EPOCH);
      case INIT_WITH_OTHER_EPOCH -> id.init(OTHER_EPOCH);
      case ADD_WITH_OTHER_EPOCH -> id.add(OTHER_EPOCH, t(0));
      case ADD_AGAIN -> id.add(PRODUCER, t(0));
      case VERIFY_MISSING -> id.verify(PRODUCER, t(PARTITIONS));
    };
  }
}
