package dev.ritsem.base.limit;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class TokenBucketTest {
  private static final long SECOND = 1_000_000_000;

  @Test
  void idleTimeIsSavedUpToTheBurst() {
    TokenBucket bucket = new TokenBucket(Duration.ofSeconds(1));
    assertThat(bucket.available(100, 0)).isEqualTo(100);
    bucket.take(150, 100, 0);
    assertThat(bucket.available(100, 0)).isZero();
    assertThat(bucket.available(100, SECOND)).isEqualTo(50);
    assertThat(bucket.available(100, 0)).as("an earlier time").isEqualTo(50);
    assertThat(bucket.available(100, 60 * SECOND)).isEqualTo(100);
  }

  @Test
  void aHigherRateShortensThePauseAtOnce() {
    TokenBucket bucket = new TokenBucket(Duration.ZERO);
    assertThat(bucket.pauseMsAfter(200, 100, 0)).isEqualTo(2_000);
    assertThat(bucket.pauseMsAfter(0, 400, 0)).isEqualTo(500);
    assertThat(bucket.pauseMsAfter(200, Double.MAX_VALUE, SECOND)).isZero();
    assertThat(bucket.pauseMsAfter(100, 100, 60 * SECOND)).isEqualTo(1_000);
  }
}
