package dev.ritsem.wire.registryclient;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.time.Clock;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.wire.schema.SchemaType;
import java.util.List;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.junit.jupiter.api.Test;

class ValueEncoderTest {
  @Test
  void validationEndsAtTheDeadline() throws Exception {
    ValueEncoder encoder =
        new ValueEncoder(1, SchemaType.JSON.parse("{\"items\":{\"minimum\":0}}", List.of()));
    String value = "[" + "1,".repeat(1_000) + "1]";
    ManualClock time = new ManualClock(0);
    Clock racing =
        new Clock() {
          @Override
          public long nowMs() {
            return time.nowMs();
          }

          @Override
          public long nanoTime() {
            time.advanceMs(1_000);
            return time.nanoTime();
          }
        };

    assertThat(encoder.encode(value, time).remaining()).isGreaterThan(value.length());
    assertThatThrownBy(() -> encoder.encode(value, racing))
        .isInstanceOf(InvalidRequestException.class)
        .hasMessageContaining("took too long");
  }
}
