package dev.ritsem.broker.replication.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.testing.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Both sides of the protocol, from a seed: a slow connection that breaks, growing logs, changing
 * leaders, and followers that are slow, stop and return.
 */
@Tag("pre-merge")
class FollowerFetchRequestSimulationTest {
  private static final int SEEDS = 100;

  @Test
  void followersGetEveryRecordOnceInOrderAndIdlePartitionsSendNothing() {
    Seeds.forEach(
        FollowerFetchRequestSimulationTest.class,
        SEEDS,
        seed -> {
          SimulatedReplication run = new SimulatedReplication(Seeds.random(seed));
          run.storm(20_000);
          run.calm();
          assertThat(run.recordFrames()).isPositive();
          assertThat(run.framesAhead).isPositive();
          run.expectSilence();
          run.expectNothingLeftBehind();
        });
  }
}
