package dev.ritsem.client.internal.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class HoldingTransactionTest {
  /** Each of thousands of groups has these sentences in its verdict. */
  @Test
  void aHugeIdIsNotRepeatedInSentences() {
    HoldingTransaction held =
        new HoldingTransaction("orders", 0, 1, 7, "'".repeat(32_000), 60L, 10L);

    assertThat(held.describe()).hasSizeLessThan(500).contains("producer 7 in orders-0");
    assertThat(held.next()).hasSizeLessThan(500).contains("ritsem transactions list");
  }
}
