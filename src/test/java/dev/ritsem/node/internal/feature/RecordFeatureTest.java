package dev.ritsem.node.internal.feature;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RecordFeatureTest {
  @Test
  void aSmallHeapHasFewerThreadsForReadsByKey() {
    assertThat(RecordFeature.keyReaderCount(1)).isEqualTo(2);
    assertThat(RecordFeature.keyReaderCount(32 << 20)).isEqualTo(2);
    assertThat(RecordFeature.keyReaderCount(128 << 20)).isEqualTo(4);
  }
}
