package dev.ritsem.broker.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.base.TransactionEnd;
import dev.ritsem.broker.coordinator.share.ShareCoordinatorMetrics;
import dev.ritsem.broker.coordinator.share.ShareCoordinatorSettings;
import dev.ritsem.broker.coordinator.share.SharePartitionKey;
import dev.ritsem.broker.coordinator.share.ShareStateMachine;
import dev.ritsem.broker.coordinator.share.ShareStatePruning;
import dev.ritsem.broker.coordinator.share.ShareStateRequest;
import dev.ritsem.broker.coordinator.share.ShareStateRequest.RewriteShareState;
import dev.ritsem.broker.metrics.Metrics;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.testing.ReplicasInMemory;
import dev.ritsem.wire.record.BatchBuilder;
import dev.ritsem.wire.record.Compression;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ShareStatePruningTest {
  private static final TopicId TOPIC = new TopicId(1, 2);
  private static final int KEYS = 250;

  private final Queue<RewriteShareState> waiting = new ArrayDeque<>();
  private final ShareStatePruning pruning =
      new ShareStatePruning(
          new States(),
          log -> keys(),
          new ReplicasInMemory(List.of(grown(0), grown(1))),
          new ShareCoordinatorMetrics(new Metrics(), new ManualClock(0)),
          Runnable::run);

  @Test
  void fewRewritesWaitAtATime() {
    pruning.run();
    pruning.run();

    for (int i = 0; i < KEYS; i++) {
      assertThat(waiting.size()).isBetween(1, 100);
      waiting.remove().reply().send(ErrorCode.NONE);
    }
  }

  /** The partitions would throw if their records were deleted. */
  @Test
  void aRefusalEndsOnlyThePruningOfItsPartition() {
    pruning.run();

    int refused = 0;
    for (; !waiting.isEmpty(); refused++) {
      waiting.remove().reply().refuse(ErrorCode.COORDINATOR_NOT_AVAILABLE, null);
    }
    pruning.run();

    assertThat(refused).isEqualTo(2 * waiting.size()).isPositive();
  }

  private static Set<String> keys() {
    return IntStream.range(0, KEYS)
        .mapToObj(i -> new SharePartitionKey("g", TOPIC, i).text())
        .collect(Collectors.toSet());
  }

  private static FakePartition grown(int number) {
    FakePartition partition =
        new FakePartition(new TopicIdPartition(TOPIC, ShareCoordinatorSettings.TOPIC_NAME, number));
    partition.lead(1);
    try (BatchBuilder builder = new BatchBuilder(Compression.NONE)) {
      for (int i = 0; i < 10 * KEYS; i++) {
        builder.append(1, ByteBuffer.allocate(1), null, List.of());
      }
      partition.store(builder.build());
    }
    return partition;
  }

  private final class States implements Coordinators<ShareStateRequest, ShareStateMachine> {
    @Override
    public void tell(ShareStateRequest request) {
      waiting.add((RewriteShareState) request);
    }

    @Override
    public int partitionFor(String entityId) {
      throw new UnsupportedOperationException();
    }

    @Override
    public <T> CompletionStage<List<T>> collect(
        Function<? super ShareStateMachine, ? extends @Nullable T> view) {
      throw new UnsupportedOperationException();
    }

    @Override
    public CompletionStage<ErrorCode> endTransaction(int partition, TransactionEnd end) {
      throw new UnsupportedOperationException();
    }
  }
}
