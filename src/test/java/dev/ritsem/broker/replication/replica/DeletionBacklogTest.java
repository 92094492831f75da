package dev.ritsem.broker.replication.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.replication.DeleteRecordsResult;
import dev.ritsem.broker.replication.role.Batches;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Requests to delete records that outlast their clients. */
class DeletionBacklogTest extends LogOwnerFixture {
  @Test
  void fewDeletionsWaitForABusyLog() {
    ReplicaHandle partition = partition(LogConfig.defaults());
    spawn(partition, AT_ONCE);

    assertThat(IntStream.range(0, 100).mapToObj(i -> delete(partition, 0)).toList())
        .filteredOn(deletion -> !deletion.isDone())
        .hasSizeBetween(1, 32);
  }

  @Test
  void deletionsTakeEffectWhileEarlierOnesAreNeverConfirmed() {
    ReplicaHandle partition = leading(LogConfig.defaults(), AT_ONCE, SELF);
    List<CompletableFuture<DeleteRecordsResult>> deletions = new ArrayList<>();
    for (int offset = 1; offset <= 100; offset++) {
      partition.append(Batches.leaderOnly("a"), answers);
      deletions.add(delete(partition, offset));
      partition.producers().toCompletableFuture().join();
    }

    assertThat(deletions).filteredOn(deletion -> !deletion.isDone()).hasSizeBetween(1, 32);
    assertThat(deletions.get(0).join().error()).isEqualTo(ErrorCode.REQUEST_TIMED_OUT);
    assertThat(partition.view().leaderLog(-1).logStartOffset()).isEqualTo(100);
  }

  private static CompletableFuture<DeleteRecordsResult> delete(ReplicaHandle partition, long to) {
    return partition.deleteRecords(to).toCompletableFuture();
  }
}
