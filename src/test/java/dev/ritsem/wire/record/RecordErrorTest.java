package dev.ritsem.wire.record;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RecordErrorTest {
  @Test
  void aMessageThatQuotesALongNameIsCut() {
    assertThat(new RecordError(0, "no field " + "x".repeat(400_000)).message())
        .startsWith("no field x")
        .hasSizeLessThan(1_000);
  }
}
