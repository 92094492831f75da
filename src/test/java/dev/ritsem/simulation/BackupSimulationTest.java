package dev.ritsem.simulation;

import dev.ritsem.simulation.Backups.Mechanism;
import dev.ritsem.testing.QuietLogs;
import dev.ritsem.testing.Seeds;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The cluster simulation with backups and restores: see {@link Backups}. */
@ExtendWith(QuietLogs.class)
class BackupSimulationTest {
  private static final int SEEDS = 100;

  @Test
  @Tag("pre-merge")
  void restorePointsMatchTheirSources() {
    Coverage.runUntilAllAreReached(getClass(), Mechanism.class, BackupSimulationTest::run);
  }

  @Test
  @Tag("nightly")
  void restorePointsMatchTheirSourcesForManySeeds() {
    Seeds.forEach(getClass(), SEEDS, BackupSimulationTest::run);
  }

  static Set<Mechanism> run(long seed) {
    Backups backups = new Backups();
    new Simulation(
            seed,
            backups,
            Stream.concat(Simulation.invariants().stream(), Stream.of(backups.listener())).toList())
        .run();
    return backups.reached();
  }
}
