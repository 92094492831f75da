package dev.ritsem.log;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.log.disk.LogFileNames;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class ProducerReplayTest extends LogFixture {
  private static final long PRODUCER = 7;

  @Test
  void aTransactionWhoseMarkerWasCompactedAwayIsNotOpenedAgain() throws IOException {
    Path snapshot = LogFileNames.file(DIRECTORY, 1, LogFileNames.PRODUCER_SNAPSHOT);
    beginTransaction();
    byte[] withOpenTransaction = disk.content(snapshot);
    log.truncateTo(0);
    // As after the compaction: neither records nor marker of the transaction are left.
    appendAndRoll();
    appendAndRoll();
    disk.put(snapshot, withOpenTransaction);

    killAndReopen();

    assertThat(log.hasOpenTransaction(PRODUCER, (short) 0)).isFalse();
  }

  @Test
  void aTransactionThatIsOpenStaysSo() {
    beginTransaction();
    appendAndRoll();

    killAndReopen();

    assertThat(log.hasOpenTransaction(PRODUCER, (short) 0)).isTrue();
  }

  private void beginTransaction() {
    log.appendAsLeader(TestBatches.transactional(PRODUCER, 0, 0, NOW_MS, 1), 0);
    log.roll();
    log.flush();
  }

  private void appendAndRoll() {
    append("value");
    log.roll();
    log.flush();
  }
}
