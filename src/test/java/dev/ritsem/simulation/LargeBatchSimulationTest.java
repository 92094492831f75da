package dev.ritsem.simulation;

import dev.ritsem.broker.replication.fetch.FollowerFetchResponse;
import dev.ritsem.broker.replication.fetch.FollowerFetchTarget;
import dev.ritsem.broker.replication.fetch.FollowerFetchTargets;
import dev.ritsem.testing.QuietLogs;
import dev.ritsem.testing.Seeds;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * The cluster simulation with some batches that exceed a partition's turn on a follower's
 * connection, on top of all other faults.
 */
@ExtendWith(QuietLogs.class)
class LargeBatchSimulationTest {
  /** As in {@code FollowerFetchSession}. */
  private static final int FAIR_BYTES = 262_144;

  private static final int SEGMENT_BYTES = FAIR_BYTES + 10_000;
  private static final int ONE_IN_BURSTS = 400;

  /** Large batches come together, so that they meet on a connection. */
  private static final int BURST = 10;

  private enum Mechanism {
    OVERSIZED_BATCH_QUEUED
  }

  private static final class LargeBatches extends ClusterMutation {
    /** How many more large batches the leaders have read than they have sent. */
    private int putBack;

    private int restOfBurst;

    @Override
    ClusterScenario scenario(ClusterScenario drawn) {
      // More partitions than brokers, so that some share a connection.
      return drawn.withLargeSegments(SEGMENT_BYTES, drawn.brokers() + 1);
    }

    @Override
    int padding(Random random) {
      restOfBurst = random.nextInt(ONE_IN_BURSTS) == 0 ? BURST : Math.max(0, restOfBurst - 1);
      return restOfBurst > 0 ? FAIR_BYTES : 0;
    }

    @Override
    FollowerFetchTargets fetchTargets(BrokerProcess process) {
      return InterceptedReplicas.replacing(
          FollowerFetchTargets.class,
          super.fetchTargets(process),
          "find",
          found -> counting((FollowerFetchTarget) found));
    }

    private FollowerFetchTarget counting(FollowerFetchTarget target) {
      FollowerFetchTarget counted =
          InterceptedReplicas.listening(
              FollowerFetchTarget.class,
              target,
              "sent",
              arguments -> putBack -= (int) arguments[0] > FAIR_BYTES ? 1 : 0);
      for (String read : List.of("answer", "continueStream")) {
        counted =
            InterceptedReplicas.replacing(FollowerFetchTarget.class, counted, read, this::count);
      }
      return counted;
    }

    private Object count(Object answer) {
      putBack += ((FollowerFetchResponse) answer).payload().sizeInBytes() > FAIR_BYTES ? 1 : 0;
      return answer;
    }
  }

  @Test
  @Tag("pre-merge")
  void invariantsHoldAndABatchWaitsForItsTurn() {
    Coverage.runUntilAllAreReached(getClass(), Mechanism.class, this::run);
  }

  @Test
  @Tag("nightly")
  void invariantsHoldForManySeeds() {
    Seeds.forEach(getClass(), 50, this::run);
  }

  private Set<Mechanism> run(long seed) {
    LargeBatches batches = new LargeBatches();
    new Simulation(seed, batches, Simulation.invariants()).run();
    return batches.putBack > 0 ? Set.of(Mechanism.OVERSIZED_BATCH_QUEUED) : Set.of();
  }
}
