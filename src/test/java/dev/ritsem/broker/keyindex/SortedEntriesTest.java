package dev.ritsem.broker.keyindex;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.function.LongUnaryOperator;
import org.junit.jupiter.api.Test;

class SortedEntriesTest {
  private static final int SIZE_BITS = 30;
  private static final long SIZE = 1L << SIZE_BITS;

  /** Entries whose sequence number is their index, and which count how often they are read. */
  private static final class Computed implements SortedEntries {
    private final LongUnaryOperator hashAt;
    private int probes;

    Computed(LongUnaryOperator hashAt) {
      this.hashAt = hashAt;
    }

    @Override
    public long size() {
      return SIZE;
    }

    @Override
    public KeyEntry get(long index) {
      probes++;
      return new KeyEntry(new KeyHash(hashAt.applyAsLong(index), 0), index, index);
    }
  }

  @Test
  void aSearchIsLogarithmicHoweverTheHashesAreDistributed() throws IOException {
    List<LongUnaryOperator> distributions =
        List.of(
            index -> 0,
            index -> index,
            index -> Long.MIN_VALUE + index,
            index -> Long.MAX_VALUE - SIZE + index,
            index -> index < SIZE / 2 ? Long.MIN_VALUE : Long.MAX_VALUE,
            index -> 1L << (index * 62 / SIZE));
    for (LongUnaryOperator hashAt : distributions) {
      for (long index = 0; index < SIZE; index += SIZE / 101) {
        long hash = hashAt.applyAsLong(index);
        assertThat(countInFewProbes(hashAt, hash, index)).isEqualTo(index + 1);
        assertThat(countInFewProbes(hashAt, ~hash, index)).isBetween(0L, SIZE);
      }
    }
  }

  private static long countInFewProbes(LongUnaryOperator hashAt, long hash, long sequence)
      throws IOException {
    Computed entries = new Computed(hashAt);
    long count = entries.countUpTo(new KeyHash(hash, 0), sequence);
    assertThat(entries.probes).isLessThanOrEqualTo(SIZE_BITS + 9);
    return count;
  }
}
