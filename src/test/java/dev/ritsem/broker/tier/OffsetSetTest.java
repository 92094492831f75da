package dev.ritsem.broker.tier;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.OffsetRange;
import dev.ritsem.testing.Seeds;
import java.util.BitSet;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class OffsetSetTest {
  private static final int OFFSETS = 40;

  @Test
  void agreesWithABitSet() {
    Seeds.forEach(
        getClass(),
        200,
        seed -> {
          Random random = Seeds.random(seed);
          OffsetSet set = new OffsetSet();
          BitSet expected = new BitSet();
          for (int i = 0; i < 8; i++) {
            int from = random.nextInt(OFFSETS);
            int to = from + random.nextInt(10);
            set.add(from, to);
            expected.set(from, to);
            int offset = random.nextInt(OFFSETS);
            assertThat(bits(set.ranges())).isEqualTo(expected);
            assertThat(set.firstAbsentFrom(offset)).isEqualTo(expected.nextClearBit(offset));
            BitSet absent = new BitSet();
            absent.set(offset, OFFSETS);
            absent.andNot(expected);
            assertThat(bits(set.absent(offset, OFFSETS))).isEqualTo(absent);
          }
        });
  }

  private static BitSet bits(List<OffsetRange> ranges) {
    BitSet bits = new BitSet();
    ranges.forEach(range -> bits.set((int) range.from(), (int) range.to()));
    return bits;
  }
}
