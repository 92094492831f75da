package dev.ritsem.base.limit;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class HeapSizeTest {
  private record Subscription(Map<String, List<byte[]>> byTopic) {}

  @Test
  void followsFieldsAndCollectionsAndCountsSharedValuesOnce() {
    byte[] large = new byte[100_000];

    assertThat(HeapSize.of(new Subscription(Map.of("rides", List.of(large, large)))))
        .isBetween(100_000L, 101_000L);
  }

  @Test
  void textOutsideOfLatin1TakesTwice() {
    assertThat(HeapSize.of("€".repeat(1_000)) - HeapSize.of("e".repeat(1_000))).isEqualTo(1_000);
  }
}
