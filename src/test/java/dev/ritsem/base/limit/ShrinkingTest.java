package dev.ritsem.base.limit;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ShrinkingTest {
  @Test
  void linkedMapKeepsItsEntriesAndTheirOrderWhileItShrinks() throws Exception {
    Random random = new Random(1);
    Map<Integer, Integer> expected = new LinkedHashMap<>();
    Map<Integer, Integer> map = Shrinking.linkedMap();
    for (int round = 0; round < 90; round++) {
      for (int i = random.nextInt(2_000); i > 0; i--) {
        int key = random.nextInt(2_000);
        assertThat(map.put(key, i)).isEqualTo(expected.put(key, i));
      }
      int kept = 1 + random.nextInt(100);
      if (round % 9 == 0) {
        expected.clear();
        map.clear();
      } else if (round % 2 == 0) {
        expected.values().removeIf(value -> value % kept != 0);
        map.values().removeIf(value -> value % kept != 0);
      } else {
        for (int key = kept; key < 2_000; key++) {
          assertThat(map.remove(key)).isEqualTo(expected.remove(key));
        }
      }

      assertThat(map.entrySet()).containsExactlyElementsOf(expected.entrySet());
      assertThat(ArraySlots.of(map)).isLessThanOrEqualTo(64 + 11L * map.size());
    }
  }
}
