package dev.ritsem.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.liveness.BrokerCondition;
import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.metadata.broker.BrokersImage;
import dev.ritsem.broker.replication.Replicas;
import dev.ritsem.broker.server.SlowClients;
import dev.ritsem.testing.QuietLogs;
import dev.ritsem.testing.Seeds;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.IntSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * The cluster simulation with brokers that are sick but alive, on top of all other faults: their
 * disks are at the reserve, their heaps are nearly full, their requests are slow and take turns,
 * they report stalls, or their listeners cannot be reached. {@code -Dritsem.simulation.seeds=1000}
 * runs more seeds.
 */
@ExtendWith(QuietLogs.class)
class ShortageSimulationTest {
  private static final int STEP_MS = 250;
  private static final int SHORTAGE_MS_MAX = 6_000;
  private static final long DISK_BYTES = 1_000_000_000;
  private static final int STALL_MS = 5_000;

  private enum Shortage {
    NONE,
    MEMORY,
    CPU,
    SPACE,
    PROGRESS,
    PORT
  }

  private record Outcome(int demoted, int selfDownings) {}

  /** Simulated work takes no time, unless this clock says that it did. */
  private static final class WorkClock implements Clock {
    private final Machine machine;
    private long workedNanos;
    private @Nullable Random slowWork;

    WorkClock(Machine machine) {
      this.machine = machine;
    }

    @Override
    public long nowMs() {
      return machine.clock().nowMs();
    }

    @Override
    public long nanoTime() {
      if (slowWork != null && slowWork.nextInt(4) == 0) {
        workedNanos += SlowClients.TURN_NANOS + 1;
      }
      return machine.clock().nanoTime() + workedNanos;
    }
  }

  private static final class Shortages extends ClusterMutation {
    private final Map<BrokerId, BrokerCondition> conditions = new HashMap<>();
    private final Set<BrokerId> demoted = new HashSet<>();
    private final Map<BrokerId, WorkClock> clocks = new HashMap<>();

    private IntSupplier selfDownings = () -> 0;

    /** The shortages of one process. */
    private final class Course {
      private final BrokerProcess process;
      private final Replicas replicas;
      private final MemoryBudget memory;
      private Shortage shortage = Shortage.NONE;
      private long untilMs;

      Course(BrokerProcess process, Replicas replicas, MemoryBudget memory) {
        this.process = process;
        this.replicas = replicas;
        this.memory = memory;
      }

      void step() {
        Machine machine = process.machine();
        long nowMs = machine.scheduler().nowMs();
        if (nowMs >= untilMs) {
          change(nowMs);
        }
        replicas.measureFreeSpace();
        conditions.put(
            machine.id(),
            new BrokerCondition(
                0,
                shortage == Shortage.PROGRESS ? STALL_MS : 0,
                !replicas.fullDirectories().isEmpty(),
                unreachable()));
        if (BrokersImage.of(process.control().images().current()).isDemoted(machine.id())) {
          demoted.add(machine.id());
        }
        machine.afterMs(STEP_MS, this::step);
      }

      private Set<BrokerId> unreachable() {
        SimulatedNetwork network = process.cluster().network();
        BrokerId self = process.machine().id();
        return process.cluster().brokers().stream()
            .filter(other -> !other.equals(self))
            .filter(
                other ->
                    !network.isListening(other.value())
                        || network.isCut(self.value(), other.value()))
            .collect(Collectors.toSet());
      }

      private void change(long nowMs) {
        Random random = process.cluster().random();
        boolean isTime = untilMs > 0 && nowMs < Simulation.FAULTS_MS - SHORTAGE_MS_MAX / 2;
        shortage =
            isTime ? Shortage.values()[random.nextInt(Shortage.values().length)] : Shortage.NONE;
        untilMs = nowMs + 1 + random.nextInt(SHORTAGE_MS_MAX);
        process
            .cluster()
            .network()
            .setListening(process.machine().id().value(), shortage != Shortage.PORT);
        frontEndClock(process.machine()).slowWork = shortage == Shortage.CPU ? random : null;
        memory.heapIsNearlyFull(shortage == Shortage.MEMORY);
        // The reserve is a tenth, so each of its thresholds is passed now and then.
        process
            .machine()
            .disk()
            .reportSpace(
                shortage == Shortage.SPACE
                    ? new Disk.Space(DISK_BYTES, random.nextLong(DISK_BYTES / 10))
                    : null);
      }
    }

    @Override
    void started(BrokerProcess process, Replicas replicas, MemoryBudget memory) {
      process.machine().afterMs(1, new Course(process, replicas, memory)::step);
    }

    @Override
    WorkClock frontEndClock(Machine machine) {
      return clocks.computeIfAbsent(machine.id(), first -> new WorkClock(machine));
    }

    @Override
    void formed(Cluster cluster) {
      selfDownings = cluster.membership()::selfDownings;
    }

    @Override
    boolean movesDeafControllers() {
      return true;
    }

    @Override
    BrokerCondition condition(Machine machine) {
      return conditions.getOrDefault(machine.id(), BrokerCondition.WELL);
    }
  }

  @Test
  void invariantsHold() {
    run(Integer.getInteger("ritsem.simulation.seeds", 3));
  }

  @Test
  @Tag("nightly")
  void invariantsHoldForManySeeds() {
    List<Outcome> runs = run(300);
    assertThat(runs).filteredOn(run -> run.demoted() > 0).hasSizeGreaterThan(30);
    assertThat(runs).anyMatch(run -> run.selfDownings() > 0);
  }

  private List<Outcome> run(int seeds) {
    List<Outcome> outcomes = new CopyOnWriteArrayList<>();
    Seeds.forEach(
        getClass(),
        seeds,
        seed -> {
          Shortages shortages = new Shortages();
          new Simulation(seed, shortages, Simulation.invariants()).run();
          outcomes.add(new Outcome(shortages.demoted.size(), shortages.selfDownings.getAsInt()));
        });
    return outcomes;
  }
}
