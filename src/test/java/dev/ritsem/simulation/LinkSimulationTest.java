package dev.ritsem.simulation;

import dev.ritsem.simulation.Links.Mechanism;
import dev.ritsem.testing.QuietLogs;
import dev.ritsem.testing.Seeds;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The cluster simulation with a link: see {@link Links}. */
@ExtendWith(QuietLogs.class)
class LinkSimulationTest {
  private static final int SEEDS = 100;

  @Test
  @Tag("pre-merge")
  void mirrorsMatchTheirSources() {
    Coverage.runUntilAllAreReached(getClass(), Mechanism.class, LinkSimulationTest::run);
  }

  @Test
  @Tag("nightly")
  void mirrorsMatchTheirSourcesForManySeeds() {
    Seeds.forEach(getClass(), SEEDS, LinkSimulationTest::run);
  }

  static Set<Mechanism> run(long seed) {
    Links links = new Links();
    new Simulation(
            seed,
            links,
            Stream.concat(Simulation.invariants().stream(), Stream.of(links.listener())).toList())
        .run();
    return links.reached();
  }
}
