package dev.ritsem.base.limit;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MemoryAreaTest {
  @ParameterizedTest
  @CsvSource({"1000, 800", "400, 320", "256, 176", "128, 64"})
  void aSmallHeapLeavesMoreOutsideOfTheBudget(long heapMb, long budgetMb) {
    assertThat(MemoryArea.defaultBudget(heapMb << 20) >> 20).isEqualTo(budgetMb);
  }
}
