package dev.ritsem.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.liveness.BrokerCondition;
import dev.ritsem.broker.liveness.ProgressProbe;
import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.metadata.broker.BrokerRegistration;
import dev.ritsem.broker.metadata.broker.BrokersImage;
import dev.ritsem.broker.metadata.broker.NodeRoom;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import dev.ritsem.broker.replication.Replicas;
import dev.ritsem.broker.replication.role.AppendResult;
import dev.ritsem.broker.server.SlowClients;
import dev.ritsem.simulation.SimulatedThreads.EventLoop;
import dev.ritsem.testing.QuietLogs;
import dev.ritsem.testing.Seeds;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * The cluster simulation with brokers that are sick but alive, on top of all other faults: their
 * disks are at the reserve, their heaps are nearly full, their requests are slow and take turns,
 * their event loops stall, they report stalled disks, or their listeners cannot be reached. {@code
 * -Dritsem.simulation.seeds=1000} runs more seeds.
 */
@ExtendWith(QuietLogs.class)
class ShortageSimulationTest {
  private static final int STEP_MS = 250;
  private static final int SHORTAGE_MS_MAX = 6_000;
  private static final long DISK_BYTES = 1_000_000_000;
  private static final int STALL_MS = 5_000;
  private static final int FAILOVER_MS_MAX = 10_000;

  /** Too short for one controller to watch a stall to the end. */
  private static final int CONTROLLER_MS = 2_500;

  /** No shortage begins later. */
  private static final long LAST_MS = Simulation.FAULTS_MS - SHORTAGE_MS_MAX / 2;

  private enum Shortage {
    NONE,
    MEMORY,
    CPU,
    SPACE,
    PROGRESS,
    LOOP,
    PORT,
    /** Of all links from the other nodes, or to them. Other seeds have cuts among their faults. */
    CUT
  }

  /** A full disk is drawn apart and more often, because no seed has a lasting one. */
  private static final List<Shortage> BY_CHANCE =
      List.copyOf(EnumSet.complementOf(EnumSet.of(Shortage.SPACE, Shortage.CUT)));

  private enum Mechanism {
    DEMOTED_FOR_A_STALL,
    DEMOTED_FOR_ITS_EVENT_LOOP,
    DEMOTED_FOR_ITS_PORT,
    DEMOTED_FOR_A_FULL_DISK,
    RESTORED,
    STALLED_DISK_REPLACED_IN_TIME,
    STALLED_LOOP_REPLACED_IN_TIME,
    CLOSED_PORT_REPLACED_IN_TIME,
    CUT_OFF_LEADER_REPLACED_IN_TIME,
    DEAF_CONTROLLER_MOVED,
    REFUSED_AT_THE_RESERVE,
    REFUSED_FOR_A_FULL_HEAP
  }

  private record Outcome(Set<Mechanism> reached, int demoted, int selfDownings) {}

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

    private final Set<Mechanism> reached = EnumSet.noneOf(Mechanism.class);

    /**
     * What the chosen broker has until it is replaced as leader, in a run without anything else
     * that demotes or restarts a broker: chance rarely lets it last long enough. Null if chance
     * decides all.
     */
    private final @Nullable Shortage lasting;

    /** Otherwise the first leader is chosen. */
    private final boolean choosesController;

    /** Otherwise the controller changes only by chance. */
    private final boolean movesController;

    private @Nullable BrokerId chosen;
    private boolean isOver;
    private IntSupplier selfDownings = () -> 0;

    Shortages(long seed) {
      this.choosesController = Math.floorMod(seed, 16) == 3;
      this.movesController = Set.of(0, 2).contains(Math.floorMod(seed, 32));
      this.lasting =
          switch (Math.floorMod(seed, 16)) {
            case 0 -> Shortage.PROGRESS;
            case 1, 3 -> Shortage.PORT;
            case 2 -> Shortage.LOOP;
            case 4 -> Shortage.CUT;
            default -> null;
          };
    }

    /** The shortages of one process. */
    private final class Course {
      private final BrokerProcess process;
      private final Replicas replicas;
      private final MemoryBudget memory;
      private final List<ProgressProbe> probes;
      private List<EventLoop> stalled = List.of();
      private Shortage shortage = Shortage.NONE;
      private long untilMs;

      /** Of the registration that was last seen demoted. */
      private long demotedEpoch = -1;

      Course(BrokerProcess process, Replicas replicas, MemoryBudget memory) {
        this.process = process;
        this.replicas = replicas;
        this.memory = memory;
        this.probes = process.threads().eventLoops().stream().map(this::probeOf).toList();
      }

      private ProgressProbe probeOf(EventLoop loop) {
        return new ProgressProbe(
            () -> CompletableFuture.runAsync(() -> {}, loop), process.machine().clock());
      }

      void step() {
        Machine machine = process.machine();
        long nowMs = machine.scheduler().nowMs();
        if (nowMs >= untilMs || isChosen()) {
          change(nowMs);
        }
        stalled.forEach(loop -> loop.stallFor(STEP_MS + 1));
        replicas.measureFreeSpace();
        conditions.put(
            machine.id(),
            new BrokerCondition(
                probes.stream().mapToInt(ProgressProbe::delayMs).max().orElseThrow(),
                shortage == Shortage.PROGRESS ? STALL_MS : 0,
                !replicas.fullDirectories().isEmpty(),
                process.cluster().unreachableFrom(machine.id()),
                NodeRoom.UNLIMITED));
        BrokerRegistration own =
            BrokersImage.of(process.control().images().current()).find(machine.id());
        if (own != null) {
          note(own);
        }
        if (memory.refusals() > 0) {
          reached.add(Mechanism.REFUSED_FOR_A_FULL_HEAP);
        }
        machine.afterMs(STEP_MS, this::step);
      }

      private void note(BrokerRegistration own) {
        String reason = own.demotion();
        if (reason != null) {
          demoted.add(own.id());
          demotedEpoch = own.epoch();
          reached.add(
              switch (reason) {
                case "a disk is stalled or very slow" -> Mechanism.DEMOTED_FOR_A_STALL;
                case "an event loop is stalled or very slow" ->
                    Mechanism.DEMOTED_FOR_ITS_EVENT_LOOP;
                case "other brokers cannot connect to it" -> Mechanism.DEMOTED_FOR_ITS_PORT;
                case "a disk is full" -> Mechanism.DEMOTED_FOR_A_FULL_DISK;
                default -> throw new AssertionError("demoted because " + reason);
              });
        } else if (own.epoch() == demotedEpoch && !own.fenced() && !own.inControlledShutdown()) {
          reached.add(Mechanism.RESTORED);
        }
      }

      private boolean isChosen() {
        return lasting != null && process.machine().id().equals(chosen);
      }

      private Shortage draw(Random random, long nowMs) {
        if (lasting != null && isChosen()) {
          return isOver ? Shortage.NONE : lasting;
        } else if (untilMs == 0 || nowMs >= LAST_MS) {
          return Shortage.NONE;
        } else if (lasting == null) {
          return random.nextInt(3) == 0
              ? Shortage.SPACE
              : BY_CHANCE.get(random.nextInt(BY_CHANCE.size()));
        }
        return random.nextBoolean() ? Shortage.MEMORY : Shortage.CPU;
      }

      /** A lasting stall is of all loops, or always of the same one. */
      private List<EventLoop> drawLoops(Random random) {
        if (isChosen() && !stalled.isEmpty()) {
          return stalled;
        }
        List<EventLoop> all = process.threads().eventLoops();
        return isChosen() && random.nextBoolean()
            ? all
            : List.of(all.get(random.nextInt(all.size())));
      }

      private void change(long nowMs) {
        Random random = process.cluster().random();
        shortage = draw(random, nowMs);
        stalled = shortage == Shortage.LOOP ? drawLoops(random) : List.of();
        untilMs =
            nowMs + 1 + random.nextInt(lasting == null ? SHORTAGE_MS_MAX : SHORTAGE_MS_MAX / 2);
        process
            .cluster()
            .network()
            .setListening(process.machine().id().value(), shortage != Shortage.PORT);
        frontEndClock(process).slowWork = shortage == Shortage.CPU ? random : null;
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
    ClusterScenario scenario(ClusterScenario drawn) {
      return lasting == null ? drawn : drawn.with(Set.of(), Set.of());
    }

    @Override
    void started(BrokerProcess process, Replicas replicas, MemoryBudget memory) {
      process.machine().afterMs(1, new Course(process, replicas, memory)::step);
    }

    @Override
    @SuppressWarnings("unchecked")
    Replicas seenByFrontEnd(Replicas replicas) {
      return InterceptedReplicas.before(
          replicas,
          "append",
          (replica, arguments) ->
              arguments[1] = ((Consumer<AppendResult>) arguments[1]).andThen(this::noteResult));
    }

    private void noteResult(AppendResult result) {
      if (String.valueOf(result.message()).startsWith("The leader's disk is full")) {
        reached.add(Mechanism.REFUSED_AT_THE_RESERVE);
      }
    }

    @Override
    WorkClock frontEndClock(BrokerProcess process) {
      Machine machine = process.machine();
      return clocks.computeIfAbsent(machine.id(), first -> new WorkClock(machine));
    }

    @Override
    void formed(Cluster cluster) {
      selfDownings = cluster.membership()::selfDownings;
      if (lasting != null) {
        beginWhenInSync(cluster, lasting);
      }
    }

    /** A topic that is created before all brokers are active has no replica to fail over to. */
    private void beginWhenInSync(Cluster cluster, Shortage shortage) {
      if (replicated(cluster).stream().anyMatch(one -> one.isr().size() < one.replicas().size())) {
        cluster.scheduler().afterMs(STEP_MS, () -> beginWhenInSync(cluster, shortage));
        return;
      }
      BrokerId firstLeader =
          TopicsImage.of(cluster.observer().image()).all().stream()
              .flatMap(topic -> topic.partitions().stream())
              .max(Comparator.comparingInt(partition -> partition.replicas().size()))
              .orElseThrow()
              .leader();
      chosen = choosesController ? cluster.controllers().get(0) : firstLeader;
      if (shortage == Shortage.CUT) {
        cutOff(cluster, Objects.requireNonNull(chosen).value());
      } else if (movesController) {
        keepMovingController(cluster);
      }
      awaitFailover(cluster, cluster.scheduler().nowMs() + FAILOVER_MS_MAX);
    }

    private static List<PartitionRegistration> replicated(Cluster cluster) {
      return cluster.observer().partitions().stream()
          .map(cluster.observer()::registration)
          .filter(partition -> partition.replicas().size() > 1)
          .toList();
    }

    private void keepMovingController(Cluster cluster) {
      if (!isOver) {
        cluster.membership().handOver();
        cluster.scheduler().afterMs(CONTROLLER_MS, () -> keepMovingController(cluster));
      }
    }

    private static void cutOff(Cluster cluster, int leader) {
      boolean isInbound = cluster.random().nextBoolean();
      cluster.brokers().stream()
          .map(BrokerId::value)
          .filter(other -> other != leader)
          .forEach(other ->
              cluster.network().cut(isInbound ? other : leader, isInbound ? leader : other));
    }

    /** Each partition with several replicas must get another leader. */
    private void awaitFailover(Cluster cluster, long deadlineMs) {
      List<PartitionRegistration> replicated = replicated(cluster);
      long nowMs = cluster.scheduler().nowMs();
      if (replicated.stream()
          .anyMatch(one -> one.leader() == null || one.leader().equals(chosen))) {
        assertThat(nowMs)
            .as("the failover from broker %s with %s", chosen, lasting)
            .isLessThan(deadlineMs);
        cluster.scheduler().afterMs(STEP_MS, () -> awaitFailover(cluster, deadlineMs));
        return;
      }
      if (!replicated.isEmpty() && !choosesController) {
        reached.add(
            switch (Objects.requireNonNull(lasting)) {
              case PROGRESS -> Mechanism.STALLED_DISK_REPLACED_IN_TIME;
              case LOOP -> Mechanism.STALLED_LOOP_REPLACED_IN_TIME;
              case PORT -> Mechanism.CLOSED_PORT_REPLACED_IN_TIME;
              default -> Mechanism.CUT_OFF_LEADER_REPLACED_IN_TIME;
            });
      }
      cluster.scheduler().afterMs(Math.max(0, LAST_MS - nowMs), () -> isOver = true);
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
  @Tag("pre-merge")
  void invariantsHoldAndEachMechanismIsReached() {
    Coverage.runUntilAllAreReached(getClass(), Mechanism.class, seed -> run(seed).reached());
  }

  @Test
  @Tag("nightly")
  void invariantsHoldForManySeeds() {
    List<Outcome> runs = new CopyOnWriteArrayList<>();
    Seeds.forEach(getClass(), 300, seed -> runs.add(run(seed)));
    if (!Seeds.isReplay()) {
      assertThat(runs).filteredOn(run -> run.demoted() > 0).hasSizeGreaterThan(30);
      assertThat(runs).anyMatch(run -> run.selfDownings() > 0);
    }
  }

  private static Outcome run(long seed) {
    Shortages shortages = new Shortages(seed);
    new Simulation(seed, shortages, Simulation.invariants()).run();
    if (shortages.selfDownings.getAsInt() > 0) {
      shortages.reached.add(Mechanism.DEAF_CONTROLLER_MOVED);
    }
    return new Outcome(
        shortages.reached, shortages.demoted.size(), shortages.selfDownings.getAsInt());
  }
}
