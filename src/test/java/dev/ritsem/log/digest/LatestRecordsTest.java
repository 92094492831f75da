package dev.ritsem.log.digest;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A producer can search for keys with the hashes that cause the most work. */
class LatestRecordsTest {
  @Test
  void aClusterOfHashesDoesNotNarrowAllLaterPasses() {
    long[] clustered = LongStream.rangeClosed(1, 5).map(i -> i << 48).toArray();
    LatestRecords records = new LatestRecords(4);
    long sum = 0;
    int passes = 0;
    do {
      LongStream.of(clustered).forEach(hash -> records.put(hash, 1));
      sum += records.sum();
      passes++;
    } while (records.moveToNextKeys());

    assertThat(passes).isLessThan(20);
    assertThat(sum)
        .isEqualTo(LongStream.of(clustered).map(hash -> DigestCalculation.mix(hash + 1)).sum());
  }

  @Test
  @Timeout(10)
  void hashesWithTheSameSlotDoNotFormOneChain() {
    LatestRecords records = new LatestRecords(1 << 20);

    LongStream.rangeClosed(1, 200_000).forEach(i -> records.put(i << 21, LatestRecords.DELETED));

    assertThat(records.sum()).isZero();
  }
}
