package dev.ritsem.broker.link;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.OffsetRange;
import dev.ritsem.broker.log.TestBatches;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class BatchComparisonTest {
  private static final OffsetRange ALL = OffsetRange.startingAt(0);

  @Test
  void itEndsWhereTheShorterResponseDoes() {
    ByteBuffer cut = joined(batch(0, 1, "a", "b"), batch(2, 1, "c"));
    cut.limit(cut.limit() - 1);

    assertThat(BatchComparison.of(joined(batch(0, 1, "a", "b"), batch(2, 1, "c")), cut, ALL, false))
        .isEqualTo(new BatchComparison(2, false, 1, 0));
  }

  @Test
  void itEndsWithTheRange() {
    assertThat(
            BatchComparison.of(
                joined(batch(0, 1, "a"), batch(1, 1, "b")),
                joined(batch(0, 1, "a"), batch(1, 1, "x")),
                new OffsetRange(0, 1),
                false))
        .isEqualTo(new BatchComparison(1, false, 1, 0));
  }

  @Test
  void anotherValueOrEpochOrAMissingBatchDiffers() {
    for (ByteBuffer second : List.of(batch(1, 1, "x"), batch(1, 2, "b"), batch(2, 1, "c"))) {
      assertThat(
              BatchComparison.of(
                  joined(batch(0, 1, "a"), batch(1, 1, "b"), batch(2, 1, "c")),
                  joined(batch(0, 1, "a"), second),
                  ALL,
                  false))
          .isEqualTo(new BatchComparison(1, true, 1, 0));
    }
  }

  @Test
  void compactionExplainsMissingBatchesButNoOtherValues() {
    assertThat(
            BatchComparison.of(
                joined(batch(1, 1, "b"), batch(2, 1, "c"), batch(3, 1, "d")),
                joined(batch(0, 1, "a"), batch(2, 1, "c"), batch(3, 1, "x")),
                ALL,
                true))
        .isEqualTo(new BatchComparison(3, true, 1, 2));
  }

  private static ByteBuffer batch(long offset, int epoch, String... values) {
    return TestBatches.placed(offset, epoch, 1_000, values);
  }

  private static ByteBuffer joined(ByteBuffer... batches) {
    ByteBuffer all = ByteBuffer.allocate(1_000);
    Stream.of(batches).forEach(all::put);
    return all.flip();
  }
}
