package dev.ritsem.broker.replication.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.broker.log.LogFixture;
import dev.ritsem.broker.log.config.TopicSettings;
import org.junit.jupiter.api.Test;

class LogTasksTest extends LogFixture {
  @Test
  void aFlushOfClosedSegmentsDoesNotHoldUpTheRoundsOfOtherLogs() {
    log.reconfigure(config.with(TopicSettings.FLUSH_MESSAGES, 1_000L));
    append("first");
    assertThat(LogTasks.flushesInRound(log)).isTrue();

    log.roll();
    assertThat(LogTasks.flushesInRound(log)).isFalse();

    log.flush();
    assertThat(LogTasks.flushesInRound(log)).isTrue();
  }
}
