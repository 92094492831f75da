package dev.ritsem.simulation;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.limit.PeakMemory;
import dev.ritsem.base.limit.SharedBudget;
import dev.ritsem.broker.metadata.topic.NewTopic;
import dev.ritsem.broker.replication.Replicas;
import dev.ritsem.testing.QuietLogs;
import dev.ritsem.testing.Seeds;
import dev.ritsem.wire.record.Compression;
import dev.ritsem.wire.record.RecordBatch;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * The cluster simulation with a few batches that need {@link PeakMemory}, which other users hold
 * for a while, on top of all other faults.
 */
@ExtendWith(QuietLogs.class)
class PeakMemorySimulationTest {
  /** Its reserve for light users admits one large buffer of an operation, but not two. */
  private static final long BUDGET_BYTES = 30_000_000;

  private static final int PADDING_BYTES = PeakMemory.ORDINARY_BYTES_MAX + 1;
  private static final int SEGMENT_BYTES = PADDING_BYTES + 200_000;
  private static final int ONE_IN_LARGE = 60;
  private static final int LARGE_MAX = 4;
  private static final int LEVEL_MS_MAX = 1_500;

  private enum Mechanism {
    PRODUCE_REFUSED,
    FETCH_REFUSED,
    COMPACTION_WAITED
  }

  private static final class ShortPeaks extends ClusterMutation {
    private final Set<Mechanism> reached = EnumSet.noneOf(Mechanism.class);
    private int large;

    /** The tier answers fetches with the same error. */
    private boolean isTiered;

    @Override
    ClusterScenario scenario(ClusterScenario drawn) {
      isTiered = drawn.tiered();
      return drawn.withLargeSegments(SEGMENT_BYTES, 1);
    }

    /** No record expires, but each fetch has to look. Few segments fill up, so they roll by age. */
    @Override
    NewTopic created(NewTopic topic) {
      Map<String, @Nullable String> configs = new TreeMap<>(topic.configs());
      configs.put("segment.ms", "1000");
      if (topic.name().equals(ClusterScenario.TOPIC)) {
        configs.put("max.message.bytes", String.valueOf(SEGMENT_BYTES));
        configs.put("ritsem.record.ttl.ms", "86400000");
      }
      return new NewTopic(topic.name(), topic.partitions(), topic.replicationFactor(), configs);
    }

    @Override
    MemoryBudget memory(Machine machine) {
      return new MemoryBudget(BUDGET_BYTES);
    }

    @Override
    int padding(Random random) {
      return random.nextInt(ONE_IN_LARGE) == 0 && large++ < LARGE_MAX ? PADDING_BYTES : 0;
    }

    @Override
    void started(BrokerProcess process, Replicas replicas, MemoryBudget memory) {
      holdForAWhile(process, memory.transients());
    }

    /** Others hold nothing, or all but the reserve for light users, or that too. */
    private static void holdForAWhile(BrokerProcess process, SharedBudget<String> budget) {
      Machine machine = process.machine();
      if (machine.scheduler().nowMs() >= Simulation.FAULTS_MS) {
        return;
      }
      Random random = process.cluster().random();
      List<SharedBudget<String>.Claim> held = new ArrayList<>();
      int level = random.nextInt(3);
      if (level > 0) {
        held.add(budget.pin("User:heavy", budget.limit()));
      }
      while (level > 1) {
        SharedBudget<String>.Claim light = budget.tryPin("User:" + held.size(), PADDING_BYTES);
        if (light == null) {
          break;
        }
        held.add(light);
      }
      machine.afterMs(
          1 + random.nextInt(LEVEL_MS_MAX),
          () -> {
            held.forEach(SharedBudget.Claim::release);
            holdForAWhile(process, budget);
          });
    }

    /** The response would not tell this refusal from a timeout. */
    @Override
    Replicas seenByFrontEnd(Replicas replicas) {
      return InterceptedReplicas.before(
          replicas,
          "refused",
          (replica, arguments) -> {
            if (arguments[1] == ErrorCode.REQUEST_TIMED_OUT
                && Compression.inflatedAtOnce((RecordBatch) arguments[0]) > PADDING_BYTES) {
              reached.add(Mechanism.PRODUCE_REFUSED);
            }
          });
    }

    @Override
    void responded(String account, ApiMessage response) {
      if (!isTiered
          && response instanceof FetchResponseData fetched
          && fetched.responses().stream()
              .flatMap(topic -> topic.partitions().stream())
              .anyMatch(one -> one.errorCode() == ErrorCode.REPLICA_NOT_AVAILABLE.code())) {
        reached.add(Mechanism.FETCH_REFUSED);
      }
    }

    @Override
    void logged(String message) {
      if (message.endsWith("waits for memory for a large batch")) {
        reached.add(Mechanism.COMPACTION_WAITED);
      }
    }

    /** An operation gives its buffers back however it ends. */
    @Override
    @Nullable String obstacle(Cluster cluster) {
      return cluster.brokers().stream()
          .map(broker -> cluster.process(broker).broker().memory().transients())
          .filter(budget -> budget.used() >= PADDING_BYTES)
          .map(budget -> "large buffers are still charged: " + budget.byOwner())
          .findFirst()
          .orElse(null);
    }
  }

  @Test
  @Tag("pre-merge")
  void invariantsHoldAndEachMechanismIsReached() {
    Coverage.runUntilAllAreReached(getClass(), Mechanism.class, this::run);
  }

  @Test
  @Tag("nightly")
  void invariantsHoldForManySeeds() {
    Seeds.forEach(getClass(), 50, this::run);
  }

  private Set<Mechanism> run(long seed) {
    ShortPeaks peaks = new ShortPeaks();
    new Simulation(seed, peaks, Simulation.invariants()).run();
    return peaks.reached;
  }
}
