package dev.ritsem.broker.log.index;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.broker.log.LogFixture;
import dev.ritsem.broker.log.TestBatches;
import dev.ritsem.wire.record.ControlRecordType;
import org.junit.jupiter.api.Test;

class AbortedCountTest extends LogFixture {
  /** The count closes the segment, and an idle log is reopened any number of times. */
  @Test
  void theAbortedTransactionsOfASegmentAreCountedAcrossReopenings() {
    for (int id = 0; id < 3; id++) {
      closeAndReopen();
      log.appendAsLeader(TestBatches.transactional(id, 0, 0, NOW_MS, 1), 0);
      log.appendAsLeader(TestBatches.marker(id, ControlRecordType.ABORT, NOW_MS), 0);
    }

    assertThat(log.published().segments().get(0).transactionIndex().appended()).isEqualTo(3);
  }
}
