package dev.ritsem.broker.log.compaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.broker.log.LogFixture;
import dev.ritsem.broker.log.TestBatches;
import dev.ritsem.broker.log.index.AbortedTransaction;
import dev.ritsem.wire.record.ControlRecordType;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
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
    assertThat(scan.takeAborted(2)).containsExactly(new AbortedTransaction(PRODUCER, 1, 2, 3));
    assertThat(scan.takeAborted(2)).isEmpty();
  }

  @Test
  void aMarkerThatIsNotCommittedDecidesNothing() {
    MarkerScan scan = scanUpTo(2);

    assertThatThrownBy(() -> scan.run(2, Long.MAX_VALUE))
        .hasMessageContaining("has no committed marker");
    assertThat(scan.hasDecided(1)).as("the records before the transaction").isTrue();
  }

  @Test
  void aScanWithLittleMemoryFindsTheSameTransactions() throws IOException {
    Random random = new Random(1);
    int[] sequences = new int[4];
    for (int i = 0; i < 300; i++) {
      // The first producer's transactions are long.
      int producer = random.nextInt(30) == 0 ? 0 : 1 + random.nextInt(3);
      log.appendAsLeader(
          random.nextBoolean()
              ? TestBatches.transactional(100 + producer, 0, sequences[producer]++, NOW_MS, 1)
              : TestBatches.marker(100 + producer, ControlRecordType.ABORT, NOW_MS),
          0);
    }
    for (int producer = 100; producer < 104; producer++) {
      log.appendAsLeader(TestBatches.marker(producer, ControlRecordType.ABORT, NOW_MS), 0);
    }
    log.advanceHighWatermark(log.view().logEndOffset());

    List<List<AbortedTransaction>> all = abortedInSteps(Integer.MAX_VALUE);

    assertThat(all.stream().mapToInt(List::size).sum()).isGreaterThan(50);
    assertThat(abortedInSteps(2)).isEqualTo(all);
    assertThat(abortedInSteps(0)).isEqualTo(all);
  }

  @Test
  void theSearchForALateMarkerNotesFewLaterTransactions() throws IOException {
    log.appendAsLeader(TestBatches.transactional(100, 0, 0, NOW_MS, 1), 0);
    for (int producer = 101; producer < 106; producer++) {
      log.appendAsLeader(TestBatches.transactional(producer, 0, 0, NOW_MS, 1), 0);
      log.appendAsLeader(TestBatches.marker(producer, ControlRecordType.ABORT, NOW_MS), 0);
    }
    log.appendAsLeader(TestBatches.marker(100, ControlRecordType.ABORT, NOW_MS), 0);
    log.advanceHighWatermark(log.view().logEndOffset());
    MarkerScan scan = new MarkerScan(log.published(), 0, ByteBuffer.allocate(4096), 2);

    var _ = scan.run(4, Long.MAX_VALUE);

    assertThat(scan.takeAborted(Long.MAX_VALUE))
        .map(AbortedTransaction::producerId)
        .containsExactly(PRODUCER, 101L, 100L);
    scan.close();
  }

  private List<List<AbortedTransaction>> abortedInSteps(int abortedMax) throws IOException {
    MarkerScan scan = new MarkerScan(log.published(), 0, ByteBuffer.allocate(4096), abortedMax);
    List<List<AbortedTransaction>> steps = new ArrayList<>();
    for (long upTo = 5; upTo <= log.highWatermark(); upTo += 5) {
      while (!scan.hasDecided(upTo)) {
        var _ = scan.run(upTo, 200);
      }
      steps.add(
          scan.takeAborted(upTo).stream()
              .sorted(Comparator.comparingLong(AbortedTransaction::firstOffset))
              .toList());
    }
    scan.close();
    return steps;
  }

  private MarkerScan scanUpTo(long highWatermark) {
    log.advanceHighWatermark(highWatermark);
    return new MarkerScan(log.published(), 0, ByteBuffer.allocate(4096));
  }
}
