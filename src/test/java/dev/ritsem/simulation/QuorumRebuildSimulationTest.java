package dev.ritsem.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorSystem;
import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.quorum.VoterFiles;
import dev.ritsem.node.internal.cluster.QuorumRebuild;
import dev.ritsem.testing.QuietLogs;
import dev.ritsem.testing.Seeds;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * The cluster simulation in which, under load, a majority of the voters lose their files, and the
 * operator rebuilds the quorum from a voter that has all entries. The command may be killed at any
 * write, and is then repeated. {@code -Dritsem.simulation.seeds=1000} runs more seeds.
 */
@ExtendWith(QuietLogs.class)
class QuorumRebuildSimulationTest {
  private static final Set<Fault> OTHER_FAULTS =
      EnumSet.of(Fault.KILL, Fault.CLEAN_STOP, Fault.PAUSE, Fault.NETWORK_CUT);
  private static final int RETRY_MS = 100;
  private static final int COMMAND_CHANGES_MAX = 12;

  private static final class LostQuorum extends ClusterMutation {
    private boolean isRebuilt;

    @Override
    ClusterScenario scenario(ClusterScenario drawn) {
      Set<Fault> faults = EnumSet.copyOf(OTHER_FAULTS);
      faults.retainAll(drawn.faults());
      return drawn.with(faults, Set.of());
    }

    @Override
    void formed(Cluster cluster) {
      later(cluster, cluster.random().nextInt((int) Simulation.FAULTS_MS / 2));
    }

    private void later(Cluster cluster, int delayMs) {
      cluster.scheduler().afterMs(delayMs, () -> strike(cluster));
    }

    private void strike(Cluster cluster) {
      List<BrokerId> voters = new ArrayList<>(cluster.brokers());
      Collections.shuffle(voters, cluster.random());
      BrokerId survivor = voters.remove(0);
      if (cluster.scheduler().nowMs() > Simulation.FAULTS_MS) {
        return;
      } else if (!cluster.isRunning(survivor) || !hasAllEntries(cluster, survivor)) {
        later(cluster, RETRY_MS);
        return;
      }
      ActorSystem<Void> serializers = cluster.process(survivor).system();
      cluster.brokers().forEach(cluster::kill);
      List<BrokerId> lost = voters.subList(0, cluster.brokers().size() / 2 + 1);
      cluster.trace().fault("voters %s are lost; rebuilding from %s".formatted(lost, survivor));
      lost.forEach(id -> cluster.machine(id).disk().loseDirectory(BrokerProcess.METADATA));
      while (!isRebuilt) {
        isRebuilt = rebuild(cluster, cluster.machine(survivor), serializers);
      }
      cluster.brokers().forEach(cluster::start);
    }

    private static boolean hasAllEntries(Cluster cluster, BrokerId survivor) {
      return files(cluster, survivor)
          .hasNewestEntryOf(cluster.brokers().stream().map(id -> files(cluster, id)).toList());
    }

    private static VoterFiles files(Cluster cluster, BrokerId id) {
      return VoterFiles.read(id, cluster.machine(id).disk(), BrokerProcess.METADATA);
    }

    /** Returns false if the command was killed. */
    private static boolean rebuild(Cluster cluster, Machine machine, ActorSystem<?> serializers) {
      Random random = cluster.random();
      AtomicInteger left =
          new AtomicInteger(
              random.nextBoolean() ? random.nextInt(COMMAND_CHANGES_MAX) : Integer.MAX_VALUE);
      machine
          .disk()
          .beforeChange(() -> {
            if (left.decrementAndGet() < 0) {
              throw new UncheckedIOException(new IOException("the command is killed"));
            }
          });
      try {
        return new QuorumRebuild(machine.disk(), machine.id(), SimulatedBroker.FIRST_DIRECTORY)
            .run(/* execute= */ true, ClusterImage.EMPTY, serializers, cluster.ids())
            .map(found -> true)
            .orElseThrow();
      } catch (IOException | UncheckedIOException e) {
        assertThat(left).as("changes left after %s", e).hasNegativeValue();
        return false;
      } finally {
        machine.killed();
      }
    }
  }

  @Test
  @Tag("pre-merge")
  void invariantsHold() {
    run(Integer.getInteger("ritsem.simulation.seeds", 3));
  }

  @Test
  @Tag("nightly")
  void invariantsHoldForManySeeds() {
    assertThat(run(300)).as("rebuilds").isGreaterThan(200);
  }

  /** Returns how many quorums were rebuilt. */
  private int run(int seeds) {
    AtomicInteger rebuilds = new AtomicInteger();
    Seeds.forEach(
        getClass(),
        seeds,
        seed -> {
          LostQuorum lost = new LostQuorum();
          new Simulation(seed, lost, Simulation.invariants()).run();
          rebuilds.addAndGet(lost.isRebuilt ? 1 : 0);
        });
    return rebuilds.get();
  }
}
