package dev.ritsem.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.testing.QuietLogs;
import dev.ritsem.testing.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * A system under injected faults, each run from a seed, with every invariant checked after each
 * event.
 *
 * <p>{@code -Dritsem.simulation.seeds=10000 -Dritsem.test.timeout=24h} runs many more than a build
 * does, and notes those that fail among the regression seeds.
 *
 * @param <S> what happened in one run
 */
@ExtendWith(QuietLogs.class)
public abstract class SimulationContract<S> {
  private static final String SEEDS = "ritsem.simulation.seeds";
  private static final int EQUAL_RUNS = 5;

  private final int seedsPerBuild;
  private final RegressionSeeds regressions = new RegressionSeeds(getClass());

  protected SimulationContract(int seedsPerBuild) {
    this.seedsPerBuild = seedsPerBuild;
  }

  /**
   * Runs the simulation once.
   *
   * @throws AssertionError if an invariant is broken
   */
  protected abstract S run(long seed);

  /** Verifies that enough happened: a simulation in which nothing happens would pass too. */
  protected abstract void assertNotEmpty(List<S> runs);

  protected static <S> long sum(List<S> runs, ToLongFunction<S> figure) {
    return runs.stream().mapToLong(figure).sum();
  }

  @Test
  void invariantsHoldWithAllFaults() {
    boolean many = System.getProperty(SEEDS) != null;
    List<S> runs = new ArrayList<>();
    Seeds.forEach(
        getClass(),
        Integer.getInteger(SEEDS, seedsPerBuild),
        seed -> {
          try {
            runs.add(run(seed));
          } catch (AssertionError | RuntimeException failure) {
            if (many) {
              regressions.add(seed, failure);
            }
            throw failure;
          }
        });
    assertNotEmpty(runs);
  }

  @Test
  @Tag("pre-merge")
  void earlierFailuresDoNotReturn() {
    for (long seed : regressions.all()) {
      run(seed);
    }
  }

  @Test
  @Tag("pre-merge")
  void equalSeedsGiveEqualRuns() {
    for (long seed = 1; seed <= EQUAL_RUNS; seed++) {
      assertThat(run(seed)).isEqualTo(run(seed));
    }
  }
}
