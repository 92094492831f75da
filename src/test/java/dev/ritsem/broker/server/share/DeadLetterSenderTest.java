package dev.ritsem.broker.server.share;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class DeadLetterSenderTest {
  @Test
  void aRecordThatExceedsTheLimitForABatchIsNotCopied() {
    assertThat(DeadLetterSender.recordBytesMax(27 << 20, 8 << 20)).isEqualTo(8 << 20);
    assertThat(DeadLetterSender.recordBytesMax(27 << 20, 32 << 20)).isEqualTo(16 << 20);
  }
}
