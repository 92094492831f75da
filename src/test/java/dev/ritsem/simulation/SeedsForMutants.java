package dev.ritsem.simulation;

import dev.ritsem.testing.QuietLogs;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * The cluster simulation for {@code scripts/mutate}, with the seeds of one part. No build runs this
 * class. PIT begins with the fastest tests, so it gets here with the mutants that those miss.
 */
@ExtendWith(QuietLogs.class)
class SeedsForMutants {
  /** One test for all seeds, so that PIT's timeout for it includes the loading of the classes. */
  @Test
  void invariantsHold() {
    for (String seed : System.getProperty("ritsem.mutation.seeds").split(":", -1)) {
      new Simulation(Long.parseLong(seed)).run();
    }
  }
}
