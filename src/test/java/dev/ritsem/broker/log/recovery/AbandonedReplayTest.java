package dev.ritsem.broker.log.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.broker.log.LogFixture;
import dev.ritsem.broker.log.RemoteStarts;
import dev.ritsem.broker.log.TestBatches;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.disk.LogFileNames;
import dev.ritsem.broker.log.manifest.OpenState;
import dev.ritsem.wire.record.ControlRecordType;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A replay gives up after the files have changed, and the next recovery completes the work. */
@SuppressWarnings("try") // A replay is stuck for the length of a block.
class AbandonedReplayTest extends LogFixture {
  private static final int PRODUCERS = StuckReplay.MANY_PRODUCERS;
  private static final long END = PRODUCERS + 2;

  @BeforeEach
  void writeManyProducersAndAnAbortedTransaction() {
    config = LogConfig.defaults();
    closeAndReopen();
    for (int id = 1; id <= PRODUCERS; id++) {
      log.appendAsLeader(TestBatches.idempotent(id, 0, 0, NOW_MS, 1), 0);
    }
    log.appendAsLeader(TestBatches.transactional(1, 0, 1, NOW_MS, 1), 0);
    log.appendAsLeader(TestBatches.marker(1, ControlRecordType.ABORT, NOW_MS), 0);
    log.advanceHighWatermark(END);
    log.roll();
  }

  @Test
  void aTruncationKeepsTheEarlierRecordsAndTheirProducers() throws IOException {
    log.appendAsLeader(TestBatches.idempotent(2, 0, 1, NOW_MS, 1), 0);

    givesUp(() -> log.truncateTo(END));

    assertThat(log.isBroken()).isTrue();
    log.abandon();
    reopensIntact(new OpenState(false, log.recoveryPoint(), 0, END));
    assertThat(log.appendAsLeader(TestBatches.idempotent(2, 0, 1, NOW_MS, 1), 0).duplicate())
        .isFalse();
  }

  @Test
  void aTransactionIndexThatARecoveryHasEmptiedIsRebuilt() throws IOException {
    log.close();
    disk.delete(LogFileNames.file(DIRECTORY, 0, LogFileNames.TRANSACTION_INDEX));
    OpenState state = new OpenState(true, log.recoveryPoint(), 0, END);

    givesUp(() -> open(state));

    reopensIntact(state);
  }

  @Test
  void aRestartFromRemoteStorageWaitsForItsTurnBeforeItRemovesAnything() throws IOException {
    ByteBuffer producers =
        ByteBuffer.wrap(
            disk.content(LogFileNames.file(DIRECTORY, END, LogFileNames.PRODUCER_SNAPSHOT)));

    givesUp(() -> log.truncateFullyAndStartAt(RemoteStarts.of(0, END, producers)));

    log.abandon();
    reopensIntact(new OpenState(false, log.recoveryPoint(), 0, END));
  }

  private void givesUp(Runnable work) throws IOException {
    try (var _ = new StuckReplay(disk, Path.of("/data"))) {
      assertThatThrownBy(work::run).hasRootCauseInstanceOf(InterruptedIOException.class);
    }
  }

  private void reopensIntact(OpenState state) {
    log = open(state);
    assertThat(log.view().logEndOffset()).isEqualTo(END);
    assertThat(log.producers().listing()).hasSize(PRODUCERS);
    assertThat(log.view().abortedTransactions(0, END)).hasSize(1);
  }
}
