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
  void keysThatCountDownCollideBelowZero() {
    assertThat(KeyCollisions.isSlow(countDown(32_030, 32_031).toArray())).isFalse();
    assertThat(KeyCollisions.isSlow(countDown(27_824, 32_031).toArray())).isTrue();
  }

  @Test
  void aRunGoesOnAtTheStartOfTheTable() {
    IntStream lastSlots = countDown(16_014, 6_000);
    IntStream firstSlots = IntStream.generate(() -> 10_015).limit(200);
    IntStream scattered = IntStream.range(0, 1_807).map(i -> 1_000 + 4 * i);
    int[] hashes = IntStream.concat(IntStream.concat(lastSlots, firstSlots), scattered).toArray();

    assertThat(KeyCollisions.isSlow(hashes)).isTrue();
  }

  private static IntStream countDown(int first, int count) {
    return IntStream.range(0, count).map(i -> first - i);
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
