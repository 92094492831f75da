package dev.ritsem.tier;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.log.Log;
import dev.ritsem.log.OpenState;
import dev.ritsem.log.TestBatches;
import dev.ritsem.log.disk.NioDisk;
import dev.ritsem.record.BatchBuilder;
import dev.ritsem.record.ControlRecordType;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RemoteTransactionsTest extends TieredPartitionInMemory {
  private static final long PRODUCER = 7;

  @Test
  void recordsInMemoryStayAbortedWhenTheirMarkerLeavesTheDisk(@TempDir Path directory)
      throws Exception {
    Log log = Log.open(NioDisk.INSTANCE, directory, ID, config, clock, OpenState.UNKNOWN);
    TieredPartition partition = lead(log, 1);
    log.appendAsLeader(TestBatches.transactional(PRODUCER, 0, 0, clock.nowMs(), 1), 0);
    log.roll();
    log.appendAsLeader(
        TestBatches.validated(
            BatchBuilder.endTransaction(
                ControlRecordType.ABORT, 0, PRODUCER, (short) 0, clock.nowMs()),
            clock.nowMs()),
        0);
    moveClosedSegments(log, partition);
    assertThat(log.view().localLogStartOffset()).isOne();
    assertThat(abortedAtTheStart(log)).isOne();

    log.roll();
    log.appendAsLeader(TestBatches.of(clock.nowMs(), "later"), 0);
    moveClosedSegments(log, partition);

    assertThat(log.view().localLogStartOffset()).isEqualTo(2);
    assertThat(abortedAtTheStart(log)).isOne();
    log.abandon();
  }

  private void moveClosedSegments(Log log, TieredPartition partition) throws Exception {
    log.advanceHighWatermark(Long.MAX_VALUE);
    log.flush();
    work(partition);
    assertThat(log.applyRetention()).isOne();
  }

  private static int abortedAtTheStart(Log log) {
    log.view().remote().fetch(0, 1_000).toCompletableFuture().join();
    return log.view().abortedTransactions(0, 1).size();
  }
}
