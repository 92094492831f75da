package dev.ritsem.broker.log.compaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.broker.log.LogFixture;
import dev.ritsem.broker.log.TestBatches;
import dev.ritsem.broker.log.index.AbortedTransaction;
import dev.ritsem.wire.record.ControlRecordType;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class MarkerScanTest extends LogFixture {
  private static final long PRODUCER = 7;

  @BeforeEach
  void abortATransactionAfterOneRecord() {
    append("plain");
    log.appendAsLeader(TestBatches.transactional(PRODUCER, 0, 0, NOW_MS, 1), 0);
    log.appendAsLeader(TestBatches.marker(PRODUCER, ControlRecordType.ABORT, NOW_MS), 0);
  }

  @Test
  void anAbortedTransactionIsReportedOnce() throws IOException {
    MarkerScan scan = scanUpTo(3);

    assertThat(scan.run(2, Long.MAX_VALUE)).isEqualTo(log.view().sizeInBytes());
    assertThat(scan.takeAborted()).containsExactly(new AbortedTransaction(PRODUCER, 1, 2, 3));
    assertThat(scan.takeAborted()).isEmpty();
  }

  @Test
  void aMarkerThatIsNotCommittedDecidesNothing() {
    MarkerScan scan = scanUpTo(2);

    assertThatThrownBy(() -> scan.run(2, Long.MAX_VALUE))
        .hasMessageContaining("has no committed marker");
    assertThat(scan.hasDecided(1)).as("the records before the transaction").isTrue();
  }

  private MarkerScan scanUpTo(long highWatermark) {
    log.advanceHighWatermark(highWatermark);
    return new MarkerScan(log.published(), 0, ByteBuffer.allocate(4096));
  }
}
