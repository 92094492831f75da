package dev.ritsem.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.simulation.Simulation.Summary;
import java.util.List;

/** Whole clusters with their clients. */
class ClusterSimulationTest extends SimulationContract<Summary> {
  ClusterSimulationTest() {
    super(30);
  }

  @Override
  protected Summary run(long seed) {
    return new Simulation(seed).run();
  }

  @Override
  protected void assertNotEmpty(List<Summary> runs) {
    int count = runs.size();
    assertThat(sum(runs, Summary::acknowledged))
        .as("batches acknowledged")
        .isGreaterThan(50L * count);
    if (count > 1) {
      assertThat(sum(runs, Summary::leaderships)).as("leaderships").isGreaterThan(2L * count);
      assertThat(sum(runs, Summary::controllerEpochs)).as("controllers").isGreaterThan(count);
      assertThat(sum(runs, Summary::damages)).as("damaged disks").isPositive();
    }
  }
}
