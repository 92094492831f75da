package dev.ritsem.broker.log.compaction;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.testing.Seeds;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class OffsetMapTest {
  @Test
  void returnsTheNewestOffsetOfEachKeyLikeAMap() {
    Seeds.forEach(
        OffsetMapTest.class,
        20,
        seed -> {
          Random random = Seeds.random(seed);
          OffsetMap map = OffsetMap.forKeys(500, 1 << 20, 0.9, seed);
          Map<Integer, Long> plain = new HashMap<>();
          for (long offset = 0; offset < 2_000; offset++) {
            int key = random.nextInt(500);
            assertThat(map.put(key(key), offset)).isTrue();
            plain.put(key, offset);
          }
          for (int key = 0; key < 600; key++) {
            assertThat(map.get(key(key))).isEqualTo(plain.getOrDefault(key, -1L));
          }
          assertThat(map.size()).isEqualTo(plain.size());
          assertThat(map.latestOffset()).isEqualTo(1_999);
        });
  }

  @Test
  void respectsTheMemoryLimitAndThenRejectsKeys() {
    OffsetMap map = OffsetMap.forKeys(Long.MAX_VALUE, 100L * OffsetMap.ENTRY_BYTES, 0.9, 0);

    int taken = 0;
    while (map.put(key(taken), taken)) {
      taken++;
    }

    assertThat(taken).isEqualTo(90).isEqualTo(map.sizeMax());
    assertThat(map.latestOffset()).isEqualTo(89);
    assertThat(map.put(key(3), 1_000)).as("a key that is known needs no room").isTrue();
    assertThat(map.get(key(3))).isEqualTo(1_000);
    assertThat(map.get(key(taken))).isEqualTo(OffsetMap.NO_OFFSET);
  }

  @Test
  void usesOnlyTheMemoryThatItsKeysNeed() {
    assertThat(OffsetMap.forKeys(10, 1 << 30, 0.5, 0).sizeMax()).isBetween(10, 12);
  }

  @Test
  void hasRoomForAKeyWithAnyMemoryLimit() {
    OffsetMap map = OffsetMap.forKeys(10, 1, 0.0, 0);

    assertThat(map.put(key(1), 7)).isTrue();
    assertThat(map.put(key(2), 8)).isFalse();
    assertThat(map.get(key(2))).isEqualTo(OffsetMap.NO_OFFSET);
  }

  @Test
  void keysThatCrowdInOneMapAreSpreadInAnother() {
    OffsetMap known = OffsetMap.forKeys(10_000, 1 << 20, 0.9, 1);
    OffsetMap other = OffsetMap.forKeys(10_000, 1 << 20, 0.9, 2);

    int[] crowding = IntStream.range(0, 20_000).filter(i -> known.find(key(i)) < 300).toArray();

    assertThat(crowding).hasSizeGreaterThan(100);
    assertThat(IntStream.of(crowding).filter(i -> other.find(key(i)) < 300)).hasSizeLessThan(10);
  }

  private static ByteBuffer key(int number) {
    return ByteBuffer.allocate(4).putInt(number).flip();
  }
}
