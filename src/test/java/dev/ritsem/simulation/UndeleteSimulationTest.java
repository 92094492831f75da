package dev.ritsem.simulation;

import dev.ritsem.simulation.Undeletes.Mechanism;
import dev.ritsem.testing.QuietLogs;
import dev.ritsem.testing.Seeds;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The cluster simulation with a topic that is deleted and undeleted: see {@link Undeletes}. */
@ExtendWith(QuietLogs.class)
class UndeleteSimulationTest {
  private static final int SEEDS = 100;

  @Test
  @Tag("pre-merge")
  void anUndeleteLosesNothing() {
    Coverage.runUntilAllAreReached(getClass(), Mechanism.class, UndeleteSimulationTest::run);
  }

  @Test
  @Tag("nightly")
  void anUndeleteLosesNothingForManySeeds() {
    Seeds.forEach(getClass(), SEEDS, UndeleteSimulationTest::run);
  }

  static Set<Mechanism> run(long seed) {
    Undeletes undeletes = new Undeletes();
    new Simulation(seed, undeletes, Simulation.invariants()).run();
    return undeletes.reached();
  }
}
