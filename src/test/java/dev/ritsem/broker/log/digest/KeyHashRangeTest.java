package dev.ritsem.broker.log.digest;

import static dev.ritsem.broker.log.digest.KeyHashRange.END;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class KeyHashRangeTest {
  @Test
  void eachHashIsInOneOfTwoAdjacentRanges() {
    KeyHashRange range = new KeyHashRange(1, 10, 14);

    assertThat(LongStream.range(0, 20).filter(range::contains)).containsExactly(10L, 11L, 12L, 13L);
    assertThat(range.next()).isEqualTo(new KeyHashRange(1, 14, 18));
  }

  @Test
  void theLastRangeMayBeNarrower() {
    assertThat(new KeyHashRange(1, END - 10, END - 2).next())
        .isEqualTo(new KeyHashRange(1, END - 2, END));
  }

  @Test
  void noRangeIsEmpty() {
    assertThatThrownBy(() -> new KeyHashRange(1, 5, 5))
        .isInstanceOf(IllegalArgumentException.class);
  }
}
