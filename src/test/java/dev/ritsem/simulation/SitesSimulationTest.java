package dev.ritsem.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.simulation.Sites.Mechanism;
import dev.ritsem.simulation.invariant.CommittedRecordsSpanRacks;
import dev.ritsem.simulation.invariant.Invariant;
import dev.ritsem.simulation.invariant.OneIntactCopyRemains;
import dev.ritsem.simulation.invariant.Violation;
import dev.ritsem.testing.QuietLogs;
import dev.ritsem.testing.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The cluster simulation with racks, of which one is destroyed: see {@link Sites}. */
@ExtendWith(QuietLogs.class)
class SitesSimulationTest {
  private static final int SEEDS = 100;

  /** The brokers commit by min.insync.replicas alone. */
  private static final class RacksIgnored extends Sites {
    RacksIgnored(long seed) {
      super(seed);
    }

    @Override
    int minRacks() {
      return 1;
    }
  }

  @Test
  @Tag("pre-merge")
  void theLossOfARackLosesNothing() {
    Coverage.runUntilAllAreReached(getClass(), Mechanism.class, SitesSimulationTest::run);
  }

  @Test
  @Tag("nightly")
  void theLossOfARackLosesNothingForManySeeds() {
    Seeds.forEach(getClass(), SEEDS, SitesSimulationTest::run);
  }

  @Test
  void withoutTheRuleRecordsAreCommittedInOneRack() {
    assertCaught(sites -> new CommittedRecordsSpanRacks(sites.racks()));
  }

  @Test
  void withoutTheRuleTheLossOfARackLosesRecords() {
    assertCaught(sites -> new OneIntactCopyRemains());
  }

  private static Set<Mechanism> run(long seed) {
    Sites sites = new Sites(seed);
    List<Invariant> invariants = new ArrayList<>(Simulation.invariants());
    invariants.add(new CommittedRecordsSpanRacks(sites.racks()));
    new Simulation(seed, sites, invariants).run();
    return sites.reached();
  }

  private static void assertCaught(Function<Sites, Invariant> alone) {
    assertThat(
            Seeds.firstFailure(
                SEEDS,
                Violation.class::isInstance,
                seed -> {
                  Sites sites = new RacksIgnored(seed);
                  new Simulation(seed, sites, List.of(alone.apply(sites))).run();
                }))
        .hasMessageContaining("offset");
  }
}
