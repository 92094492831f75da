package dev.ritsem.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.LeadershipLease;
import dev.ritsem.broker.keyindex.KeyLookup;
import dev.ritsem.broker.metadata.topic.NewTopic;
import dev.ritsem.broker.replication.Partition;
import dev.ritsem.broker.replication.Replicas;
import dev.ritsem.broker.replication.role.LeaderClaim;
import dev.ritsem.simulation.invariant.Invariant;
import dev.ritsem.simulation.invariant.KeysAreLinearizable;
import dev.ritsem.simulation.invariant.Violation;
import dev.ritsem.testing.QuietLogs;
import dev.ritsem.testing.Seeds;
import dev.ritsem.wire.calls.KeySequences;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * The cluster simulation with a topic that has a key index. {@code -Dritsem.simulation.seeds=1000}
 * runs more seeds.
 */
@ExtendWith(QuietLogs.class)
class KeyIndexSimulationTest {
  private static final int SEEDS_MAX = 100;

  private static class WithKeyIndex extends ClusterMutation {
    @Override
    ClusterScenario scenario(ClusterScenario drawn) {
      return drawn.withKeyIndex();
    }
  }

  /** The brokers store every record. */
  private static final class ConditionsIgnored extends WithKeyIndex {
    @Override
    NewTopic created(NewTopic topic) {
      Map<String, @Nullable String> configs = new TreeMap<>(topic.configs());
      configs.remove(KeySequences.TOPIC_CONFIG);
      return new NewTopic(topic.name(), topic.partitions(), topic.replicationFactor(), configs);
    }
  }

  /** Deposed leaders keep their lease, which makes a short window of real clusters long. */
  private static class EndlessLease extends ClusterMutation {
    @Override
    ClusterScenario scenario(ClusterScenario drawn) {
      return drawn.with(EnumSet.of(Fault.NETWORK_CUT), Set.of()).withKeyIndex();
    }

    @Override
    LeadershipLease lease(LeadershipLease lease) {
      return () -> true;
    }
  }

  /** Such a leader also reads without asking its followers. */
  private static final class ReadsUnconfirmed extends EndlessLease {
    @Override
    Replicas seenByFrontEnd(Replicas replicas) {
      return InterceptedReplicas.of(
          replicas,
          replica ->
              InterceptedReplicas.replacing(
                  Partition.class,
                  replica,
                  "askLeader",
                  lookup ->
                      ((CompletionStage<?>) lookup)
                          .thenApply(found ->
                              new KeyLookup(
                                  ((KeyLookup) found).page(),
                                  new LeaderClaim(replica.id(), 0, List.of())))));
    }
  }

  @Test
  @Tag("pre-merge")
  void invariantsHoldWithAllFaults() {
    runWithAllFaults(Integer.getInteger("ritsem.simulation.seeds", 5));
  }

  @Test
  @Tag("nightly")
  void invariantsHoldForManySeeds() {
    runWithAllFaults(SEEDS_MAX);
  }

  private void runWithAllFaults(int seeds) {
    List<Simulation.Summary> runs = new ArrayList<>();
    Seeds.forEach(
        getClass(),
        seeds,
        seed -> {
          List<Invariant> invariants = new ArrayList<>(Simulation.invariants());
          invariants.add(new KeysAreLinearizable());
          runs.add(new Simulation(seed, new WithKeyIndex(), invariants).run());
        });
    assertThat(runs.stream().mapToInt(Simulation.Summary::acknowledged).sum())
        .isGreaterThan(20 * runs.size());
  }

  @Test
  @Tag("nightly")
  void readsAndConflictsDoNotDependOnTheLease() {
    Seeds.forEach(getClass(), 20, seed -> run(seed, new EndlessLease()));
  }

  @Test
  void theCheckerFindsASequenceNumberThatIsStoredTwice() {
    assertThat(firstViolation(1, new ConditionsIgnored())).hasMessageContaining("of its key");
  }

  @Test
  void theCheckerFindsAStaleRead() {
    assertThat(firstViolation(1, new ReadsUnconfirmed())).hasMessageContaining("stale");
  }

  private static Throwable firstViolation(int knownSeed, ClusterMutation bug) {
    return Seeds.firstFailure(
        knownSeed, SEEDS_MAX, Violation.class::isInstance, seed -> run(seed, bug));
  }

  private static void run(long seed, ClusterMutation mutation) {
    new Simulation(seed, mutation, List.of(new KeysAreLinearizable())).run();
  }
}
