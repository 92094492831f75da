package dev.ritsem.wire.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class KeyCollisionsTest {
  @Test
  void aLongRunOfConsecutiveKeysIsSlowWithoutAnyCollision() {
    assertThat(KeyCollisions.isSlow(IntStream.range(0, 6_000).toArray())).isFalse();
    assertThat(KeyCollisions.isSlow(IntStream.range(0, 10_000).toArray())).isTrue();
  }

  @Test
  void manyNumberedNamesAreNot() {
    for (String prefix : new String[] {"t", "topic-", "team.orders."}) {
      assertThat(
              KeyCollisions.isSlow(
                  IntStream.range(0, 10_000).map(i -> (prefix + i).hashCode()).toArray()))
          .isFalse();
    }
  }
}
