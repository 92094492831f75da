package dev.ritsem.broker.server.share;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.broker.server.share.ShareSimulation.Summary;
import dev.ritsem.simulation.SimulationContract;
import dev.ritsem.testing.Seeds;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Members of a share group consume one partition, while leaders and the share coordinator fail. See
 * {@link ShareSimulation} for the rules.
 */
class SharePartitionSimulationTest extends SimulationContract<Summary> {
  private static final int SEEDS_MAX = 100;

  SharePartitionSimulationTest() {
    super(100);
  }

  @Override
  protected Summary run(long seed) {
    return new ShareSimulation(seed, ShareMutation.NONE).run();
  }

  @Override
  protected void assertNotEmpty(List<Summary> runs) {
    int count = runs.size();
    assertThat(sum(runs, Summary::accepted)).as("accepted records").isGreaterThan(50L * count);
    if (count > 50) {
      assertThat(sum(runs, Summary::deadLetters)).as("dead letters").isGreaterThan(count);
      assertThat(sum(runs, Summary::leaders)).as("leaders").isGreaterThan(2L * count);
    }
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
  void brokenRulesAreNoticed(ShareMutation mutation) {
    Seeds.firstFailure(
        SEEDS_MAX,
        AssertionError.class::isInstance,
        seed -> new ShareSimulation(seed, mutation).run());
  }
}
