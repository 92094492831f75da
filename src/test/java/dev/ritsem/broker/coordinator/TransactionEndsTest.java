package dev.ritsem.broker.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.SystemTopics;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.TransactionEnd;
import dev.ritsem.broker.replication.role.AppendRequest;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.testing.ReplicasInMemory;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TransactionEndsTest {
  private static final TransactionEnd END = new TransactionEnd(7, (short) 1, 3, true, (short) 2);

  private final FakePartition partition =
      new FakePartition(new TopicIdPartition(new TopicId(1, 1), "t", 0));
  private final List<Integer> groupPartitions = new ArrayList<>();
  private CompletionStage<ErrorCode> groupsAnswer =
      CompletableFuture.completedFuture(ErrorCode.NONE);
  private final TransactionEnds ends =
      new TransactionEnds(
          new ReplicasInMemory(List.of(partition)), new Groups(), new ManualClock(1_000));

  @Test
  void aMarkerIsAnsweredWhenItIsCommitted() {
    partition.lead(1);
    partition.hold();
    CompletableFuture<ErrorCode> done =
        ends.end(new TopicPartition("t", 0), END).toCompletableFuture();
    assertThat(done).isNotDone();
    partition.commit();
    assertThat(done).isCompletedWithValue(ErrorCode.NONE);
    assertThat(partition.batchCount()).isOne();
    partition.refuseWith(ErrorCode.INVALID_PRODUCER_EPOCH);
    assertThat(end("t", 0)).isEqualTo(ErrorCode.INVALID_PRODUCER_EPOCH);
  }

  /** Otherwise the retries of a marker would pile up in front of a key index. */
  @Test
  void aMarkerWaitsNoLongerThanItsRequest() {
    partition.lead(1);

    assertThat(end("t", 0)).isEqualTo(ErrorCode.NONE);

    assertThat(partition.lastTimeoutMs()).isEqualTo(3_000);
  }

  @Test
  void aWaitingMarkerKeepsOnlyItsOwnBytes() {
    ByteBuffer marker = AppendRequest.ending(END, 0, 0, AppendRequest.ANY_EPOCH).batches().buffer();

    assertThat(marker.array().length).isEqualTo(marker.remaining());
  }

  @ParameterizedTest
  @CsvSource({
    "NONE, NONE",
    "NOT_COORDINATOR, NOT_LEADER_OR_FOLLOWER",
    "COORDINATOR_LOAD_IN_PROGRESS, NOT_LEADER_OR_FOLLOWER",
    "COORDINATOR_NOT_AVAILABLE, NOT_LEADER_OR_FOLLOWER",
    "FENCED_LEADER_EPOCH, NOT_LEADER_OR_FOLLOWER",
    "INVALID_PRODUCER_EPOCH, INVALID_PRODUCER_EPOCH",
    "TRANSACTION_COORDINATOR_FENCED, TRANSACTION_COORDINATOR_FENCED"
  })
  void groups_end_transactions_of_offsets_themselves(ErrorCode answer, ErrorCode told) {
    groupsAnswer = CompletableFuture.completedFuture(answer);
    assertThat(end(SystemTopics.CONSUMER_OFFSETS, 4)).isEqualTo(told);
    assertThat(groupPartitions).containsExactly(4);
  }

  @Test
  void anExceptionIsAResultToo() {
    groupsAnswer = CompletableFuture.failedFuture(new IllegalStateException("broken"));
    assertThat(end(SystemTopics.CONSUMER_OFFSETS, 0)).isEqualTo(ErrorCode.UNKNOWN_SERVER_ERROR);
  }

  @Test
  void withoutATransactionTheEndHasNoEffect() {
    assertThat(end("absent", 0)).isEqualTo(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    assertThat(end("t", 0)).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    assertThat(end(SystemTopics.TRANSACTION_STATE, 0)).isEqualTo(ErrorCode.INVALID_TOPIC_EXCEPTION);
  }

  private ErrorCode end(String topic, int number) {
    CompletableFuture<ErrorCode> done =
        ends.end(new TopicPartition(topic, number), END).toCompletableFuture();
    assertThat(done).isDone();
    return done.join();
  }

  /** Group coordinators that only end transactions. */
  private final class Groups implements Coordinators<CoordinatorRequest, Object> {
    @Override
    public void tell(CoordinatorRequest request) {
      throw new UnsupportedOperationException();
    }

    @Override
    public int partitionFor(String entityId) {
      throw new UnsupportedOperationException();
    }

    @Override
    public <T> CompletionStage<List<T>> collect(
        Function<? super Object, ? extends @Nullable T> view) {
      throw new UnsupportedOperationException();
    }

    @Override
    public CompletionStage<ErrorCode> endTransaction(int number, TransactionEnd end) {
      assertThat(end).isEqualTo(END);
      groupPartitions.add(number);
      return groupsAnswer;
    }
  }
}
