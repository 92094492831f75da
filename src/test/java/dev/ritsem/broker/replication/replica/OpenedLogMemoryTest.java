package dev.ritsem.broker.replication.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.broker.log.LogFixture;
import dev.ritsem.broker.log.TestBatches;
import org.junit.jupiter.api.Test;

class OpenedLogMemoryTest extends LogFixture {
  private static final int PRODUCERS = 100;

  @Test
  void idleProducersDoNotReturnIfMemoryIsShort() {
    for (int id = 0; id < PRODUCERS; id++) {
      log.appendAsLeader(TestBatches.idempotent(id, 0, 0, clock.nowMs(), 1), 0);
    }
    clock.advanceMs(3_600_000);
    log.appendAsLeader(TestBatches.idempotent(PRODUCERS, 0, 0, clock.nowMs(), 1), 0);
    killAndReopen();

    new LogMemory(MemoryBudget.unlimited()).opened(log);
    assertThat(log.producerCount()).isEqualTo(PRODUCERS + 1);

    new LogMemory(new MemoryBudget(30_000)).opened(log);
    assertThat(log.producerCount()).isEqualTo(16);
  }

  @Test
  void aProducerOfOldRecordsCanRetryAfterARestart() {
    long longAgoMs = clock.nowMs() - 7_200_000;
    log.appendAsLeader(TestBatches.idempotent(1, 0, 0, longAgoMs, 1), 0);
    killAndReopen();

    new LogMemory(new MemoryBudget(100)).opened(log);
    log.appendAsLeader(TestBatches.idempotent(1, 0, 0, longAgoMs, 1), 0);

    assertThat(log.view().logEndOffset()).isOne();
  }
}
