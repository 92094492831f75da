package dev.ritsem.broker.coordinator.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.ProducerIdAndEpoch;
import dev.ritsem.base.TransactionEnd;
import dev.ritsem.base.WireException;
import dev.ritsem.base.limit.PatternThread;
import dev.ritsem.broker.coordinator.Answer;
import dev.ritsem.broker.coordinator.Coordinators;
import dev.ritsem.broker.coordinator.transaction.record.TransactionState;
import dev.ritsem.testing.ManualClock;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The door for handlers. */
class TransactionCoordinatorTest {
  private static final long NOW_MS = 1_700_000_000_000L;

  private final List<TransactionRequest> told = new ArrayList<>();
  private final Deque<CompletableFuture<Long>> asked = new ArrayDeque<>();
  private final TransactionCoordinator coordinator =
      new TransactionCoordinator(
          new Told(),
          this::nextId,
          () -> 0,
          new ManualClock(NOW_MS),
          (delayMs, task) -> {},
          new PatternThread(Runnable::run, () -> 0));
  private List<TransactionListing> listed = List.of();

  private CompletionStage<Long> nextId() {
    CompletableFuture<Long> id = new CompletableFuture<>();
    asked.add(id);
    return id;
  }

  /** Records its calls. */
  private final class Told implements Coordinators<TransactionRequest, TransactionStateMachine> {
    @Override
    public void tell(TransactionRequest request) {
      told.add(request);
    }

    @Override
    public int partitionFor(String entityId) {
      return 7;
    }

    @Override
    @SuppressWarnings("unchecked") // The coordinator collects nothing but listings.
    public <T> CompletionStage<List<T>> collect(
        Function<? super TransactionStateMachine, ? extends @Nullable T> view) {
      return CompletableFuture.completedFuture((List<T>) listed);
    }

    @Override
    public CompletionStage<ErrorCode> endTransaction(int partition, TransactionEnd end) {
      throw new UnsupportedOperationException();
    }
  }

  @Test
  void aProducerIdIsFetchedOnDemandAndTheRequestIsRepeatedWithIt() {
    Answer<InitTransactionResult> answer = new Answer<>();
    coordinator.tell(
        new InitTransaction("id", 1_000, ProducerIdAndEpoch.NONE, false, false, answer));
    ((InitTransaction) told.get(0)).reply().send(InitTransactionResult.PRODUCER_ID_NEEDED);
    assertThat(answer.isOpen()).isTrue();
    asked.remove().complete(42L);
    InitTransaction again = (InitTransaction) told.get(1);
    assertThat(again.freshProducerId()).isEqualTo(42);
    assertThat(again.timeoutMs()).isEqualTo(1_000);
    again.reply().send(new InitTransactionResult(42, (short) 0));
    assertThat(answer.response()).isEqualTo(new InitTransactionResult(42, (short) 0));
    assertThat(asked).isEmpty();
  }

  @Test
  void anEndMayNeedAProducerIdToo() {
    Answer<EndTransactionResult> answer = new Answer<>();
    coordinator.tell(new EndTransaction("id", 1, Short.MAX_VALUE, true, 2, answer));
    ((EndTransaction) told.get(0)).reply().send(EndTransactionResult.PRODUCER_ID_NEEDED);
    asked.remove().complete(42L);
    EndTransaction again = (EndTransaction) told.get(1);
    assertThat(again.freshProducerId()).isEqualTo(42);
    again.reply().refuse(ErrorCode.PRODUCER_FENCED, "late");
    assertThat(answer.refusal()).isEqualTo(ErrorCode.PRODUCER_FENCED);
  }

  @Test
  void withoutAProducerIdTheClientMustRetry() {
    for (RuntimeException failure :
        List.of(
            new IllegalStateException("lost"),
            new WireException(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS, "none"))) {
      Answer<InitTransactionResult> answer = new Answer<>();
      coordinator.tell(
          new InitTransaction("id", 1_000, ProducerIdAndEpoch.NONE, false, false, answer));
      InitTransaction request = (InitTransaction) told.getLast();
      request.reply().send(InitTransactionResult.PRODUCER_ID_NEEDED);
      asked.remove().completeExceptionally(failure);
      assertThat(answer.refusal()).isEqualTo(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
    }
  }

  @Test
  void anEmptyIdIsNoId() {
    Answer<TransactionDescription> answer = new Answer<>();
    coordinator.tell(new DescribeTransaction("", answer));
    assertThat(answer.refusal()).isEqualTo(ErrorCode.INVALID_REQUEST);
    assertThat(told).isEmpty();
  }

  @Test
  void aFilterAppliesAllItsConditions() {
    TransactionListing open =
        new TransactionListing("orders-1", 1, TransactionState.ONGOING, NOW_MS - 5_000, NOW_MS);
    TransactionListing done =
        new TransactionListing("orders-2", 2, TransactionState.COMPLETE_ABORT, NOW_MS - 50, NOW_MS);
    List<TransactionListing> all = List.of(open, done);

    listed = all;

    assertThat(list(TransactionFilter.ALL)).isEqualTo(all);
    assertThat(list(filter(Set.of(2L), Set.of(), -1, null))).containsExactly(done);
    assertThat(list(filter(Set.of(), Set.of("Ongoing"), -1, null))).containsExactly(open);
    assertThat(list(filter(Set.of(), Set.of(), 4_999, null))).containsExactly(open);
    assertThat(list(filter(Set.of(), Set.of(), 5_000, null))).isEmpty();
    assertThat(list(filter(Set.of(), Set.of(), -1, "orders-."))).isEqualTo(all);
    assertThat(list(filter(Set.of(), Set.of(), -1, "orders"))).isEmpty();
    assertThat(list(filter(Set.of(), Set.of(), -1, ""))).isEqualTo(all);
    assertThat(list(filter(Set.of(1L), Set.of("CompleteAbort"), -1, null))).isEmpty();
    assertThat(filter(Set.of(), Set.of("Ongoing", "Dead", "Gone"), -1, null).unknownStates())
        .containsExactly("Gone");
  }

  private List<TransactionListing> list(TransactionFilter filter) {
    return coordinator.list("ada", filter, id -> true).toCompletableFuture().join();
  }

  @Test
  void onlyVisibleIdsAreMatched() {
    TransactionListing hidden =
        new TransactionListing("hidden", 1, TransactionState.ONGOING, NOW_MS, NOW_MS);
    listed = List.of(hidden);

    assertThat(
            coordinator
                .list("ada", filter(Set.of(), Set.of(), -1, ".*"), id -> false)
                .toCompletableFuture()
                .join())
        .isEmpty();
  }

  @Test
  void anInvalidPatternIsRejected() {
    assertThat(coordinator.list("ada", filter(Set.of(), Set.of(), -1, "("), id -> true))
        .failsWithin(Duration.ZERO)
        .withThrowableThat()
        .havingRootCause()
        .isInstanceOfSatisfying(
            WireException.class,
            refusal -> assertThat(refusal.error()).isEqualTo(ErrorCode.INVALID_REGULAR_EXPRESSION));
  }

  private static TransactionFilter filter(
      Set<Long> producerIds, Set<String> states, long durationMs, @Nullable String pattern) {
    return new TransactionFilter(producerIds, states, durationMs, pattern);
  }
}
