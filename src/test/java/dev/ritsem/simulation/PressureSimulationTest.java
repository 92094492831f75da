package dev.ritsem.simulation;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.limit.MemoryUse;
import dev.ritsem.base.limit.SharedBudget;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.coordinator.group.GroupSettings;
import dev.ritsem.broker.coordinator.share.ShareCoordinatorSettings;
import dev.ritsem.broker.liveness.BrokerCondition;
import dev.ritsem.broker.metadata.broker.BrokerLiveness;
import dev.ritsem.broker.metadata.controller.GrowthLimit;
import dev.ritsem.broker.metadata.topic.NewTopic;
import dev.ritsem.broker.replication.Replicas;
import dev.ritsem.broker.replication.fetch.FollowerFetchTargets;
import dev.ritsem.broker.server.InProcessConnection;
import dev.ritsem.simulation.SimulatedThreads.EventLoop;
import dev.ritsem.testing.QuietLogs;
import dev.ritsem.testing.Seeds;
import dev.ritsem.wire.routing.PayerTag;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.message.InitializeShareGroupStateRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * The cluster simulation with users who want too much, on top of all other faults: they fill the
 * transient memory and the heap, grow the metadata, pose as followers, and give coordinators slow
 * work.
 */
@ExtendWith(QuietLogs.class)
class PressureSimulationTest {
  private static final long BUDGET_BYTES = 10_000_000;
  private static final int LEVEL_MS_MAX = 1_000;
  private static final int WATCH_MS = 20;
  private static final String GREEDY = "User:greedy";

  enum Mechanism {
    WAITING_FETCH_SHED,
    FETCH_SESSION_SHED,
    HEAVIER_USER_SHED_INSTEAD,
    REFUSED_MEMBER_JOINED_AND_RELEASED,
    SHARE_STATE_REFUSED,
    SHARE_STATE_CHARGED_TO_ITS_USER,
    PARTITION_REFUSED,
    REFUSED_PARTITION_CREATED_LATER,
    REFUSED_FOR_THE_SNAPSHOT,
    TOKEN_REFUSED_FOR_ITS_USER,
    TOKEN_REFUSED_FOR_ALL_USERS,
    FOLLOWER_FETCH_WITHOUT_A_PLACE,
    IMPOSTOR_CHARGED,
    COORDINATOR_WORK_QUEUED
  }

  /** A coordinator's work sometimes takes longer than a turn, and holds up its event loop. */
  private static final class SlowCoordinators implements Clock {
    private static final String TURNS = "dev.ritsem.broker.coordinator.CoordinatorTurns";
    private static final int ONE_IN_SLOW = 16;
    private static final long SLOW_MS = 60;
    private static final long SLOW_NANOS = SLOW_MS * 1_000_000;

    private final BrokerProcess process;
    private final Set<Mechanism> reached;

    /** The clock has jumped to the end of the slow work, and stands until that time has come. */
    private long busyUntilNanos;

    SlowCoordinators(BrokerProcess process, Set<Mechanism> reached) {
      this.process = process;
      this.reached = reached;
    }

    @Override
    public long nowMs() {
      return process.machine().clock().nowMs();
    }

    @Override
    public long nanoTime() {
      long nanos = Math.max(busyUntilNanos, process.machine().clock().nanoTime());
      List<String> callers = callersInTurns();
      if (callers.contains("next")) {
        reached.add(Mechanism.COORDINATOR_WORK_QUEUED);
      }
      if (!callers.isEmpty() && process.cluster().random().nextInt(ONE_IN_SLOW) == 0) {
        busyUntilNanos = nanos + SLOW_NANOS;
        process.threads().eventLoops().stream()
            .filter(EventLoop::isCurrent)
            .forEach(loop -> loop.stallFor(SLOW_MS));
      }
      return nanos;
    }

    /** Only the stack shows whose work is measured, and whether it has waited for its turn. */
    private static List<String> callersInTurns() {
      return StackWalker.getInstance()
          .walk(frames ->
              frames
                  .skip(2)
                  .takeWhile(frame -> frame.getClassName().equals(TURNS))
                  .map(StackWalker.StackFrame::getMethodName)
                  .toList());
    }
  }

  private static final class Pressures extends ClusterMutation {
    private final Set<Mechanism> reached = EnumSet.noneOf(Mechanism.class);
    private final MetadataGrower grower = new MetadataGrower(reached);
    private final List<PassingMember> members = new ArrayList<>();
    private final Map<BrokerId, Impostor> impostors = new HashMap<>();
    private final TokenHoarders tokens = new TokenHoarders(reached);
    private boolean hasInitializedForUser;

    @Override
    boolean hasShareGroups() {
      return true;
    }

    @Override
    List<NewTopic> topics(ClusterScenario scenario) {
      return Stream.concat(
              Stream.of(GroupSettings.TOPIC, ShareCoordinatorSettings.TOPIC)
                  .map(scenario::internalTopic),
              scenario.topics().stream())
          .distinct()
          .toList();
    }

    @Override
    List<SimulatedProducer> moreProducers(
        Cluster cluster, Supplier<Client> clients, LongSupplier producerIds) {
      Client client = clients.get();
      // An unclean election can lose a group and leave its share state.
      if (client.partition().partition() > 0
          || cluster.scenario().operations().contains(Operator.Operation.ACCEPT_LOSS)) {
        return List.of();
      }
      // One member of the share group joins while the other deletes it.
      List<PassingMember> all =
          List.of(
              new PassingMember(client, "member", /* shares= */ false),
              new PassingMember(clients.get(), "member", /* shares= */ true),
              new PassingMember(clients.get(), "rival", /* shares= */ true));
      members.addAll(all);
      return List.copyOf(all);
    }

    /** The members have deleted their groups by now. */
    @Override
    @Nullable String obstacle(Cluster cluster) {
      boolean hasOffsets = cluster.scenario().groups();
      for (BrokerId broker : cluster.brokers()) {
        MemoryBudget memory = cluster.process(broker).broker().memory();
        if (memory.used(MemoryUse.SHARE_STATE) != 0
            || (!hasOffsets && memory.used(MemoryUse.GROUPS) != 0)) {
          return "broker %s charges %s bytes of share state and %s of groups"
              .formatted(broker, memory.used(MemoryUse.SHARE_STATE), memory.used(MemoryUse.GROUPS));
        }
        Impostor impostor = impostors.get(broker);
        if (impostor != null && impostor.hasLeftSomething()) {
          return "broker %s still holds memory for the fetches of an impostor".formatted(broker);
        }
      }
      if (!hasOffsets && members.stream().anyMatch(PassingMember::hasJoinedAfterRefusal)) {
        reached.add(Mechanism.REFUSED_MEMBER_JOINED_AND_RELEASED);
      }
      return null;
    }

    @Override
    MemoryBudget memory(Machine machine) {
      return new MemoryBudget(BUDGET_BYTES);
    }

    @Override
    String received(int address, ApiMessage request) {
      hasInitializedForUser |=
          request instanceof InitializeShareGroupStateRequestData
              && PayerTag.in(request).filter(InProcessConnection.ACCOUNT::equals).isPresent();
      return Payers.accountOf(address, request);
    }

    @Override
    boolean chargesFetches() {
      return true;
    }

    @Override
    void fetchWasShed() {
      reached.add(Mechanism.WAITING_FETCH_SHED);
    }

    @Override
    void sessionWasShed() {
      reached.add(Mechanism.FETCH_SESSION_SHED);
    }

    @Override
    void started(BrokerProcess process, Replicas replicas, MemoryBudget memory) {
      pressSoon(
          process, memory.transients(), memory.transients().pin(InProcessConnection.ACCOUNT, 0));
      fillHeapSoon(process, memory, 0);
      Impostor impostor = new Impostor(process, replicas.followerFetchTargets(), reached);
      impostors.put(process.machine().id(), impostor);
      impostor.start();
    }

    @Override
    FollowerFetchTargets fetchTargets(BrokerProcess process) {
      return Objects.requireNonNull(impostors.get(process.machine().id())).seenByFollowers();
    }

    /** Looks at the refusals often, because only the last one is known. */
    private void fillHeapSoon(BrokerProcess process, MemoryBudget memory, long untilMs) {
      Machine machine = process.machine();
      Random random = process.cluster().random();
      long nowMs = machine.scheduler().nowMs();
      if (memory.lastRefusal().filter(one -> one.use() == MemoryUse.SHARE_STATE).isPresent()) {
        reached.add(Mechanism.SHARE_STATE_REFUSED);
      }
      Payers.checkThatTheNodePaysNothing(memory);
      if (memory.used(MemoryUse.SHARE_STATE) > 0 && hasInitializedForUser) {
        reached.add(Mechanism.SHARE_STATE_CHARGED_TO_ITS_USER);
      }
      if (nowMs >= Simulation.FAULTS_MS) {
        memory.heapIsNearlyFull(false);
        return;
      }
      if (nowMs >= untilMs) {
        memory.heapIsNearlyFull(random.nextInt(3) == 0);
      }
      long nextMs = nowMs < untilMs ? untilMs : nowMs + random.nextInt(LEVEL_MS_MAX);
      machine.afterMs(WATCH_MS, () -> fillHeapSoon(process, memory, nextMs));
    }

    /**
     * @param work of the consumers' own user, which cannot be taken back, so their fetches are
     */
    private void pressSoon(
        BrokerProcess process, SharedBudget<String> budget, SharedBudget<String>.Claim work) {
      Machine machine = process.machine();
      Random random = process.cluster().random();
      machine.afterMs(
          1 + random.nextInt(LEVEL_MS_MAX),
          () -> {
            work.resize(0);
            if (machine.scheduler().nowMs() < Simulation.FAULTS_MS) {
              if (random.nextBoolean()) {
                work.resize(
                    budget.limit() - random.nextInt(3) * (ChargedConnection.BYTES * 2L / 3));
              } else {
                pressAsAnotherUser(process, budget);
              }
              pressSoon(process, budget, work);
            }
          });
    }

    private void pressAsAnotherUser(BrokerProcess process, SharedBudget<String> budget) {
      long before = budget.byOwner().getOrDefault(InProcessConnection.ACCOUNT, 0L);
      boolean isLost = budget.claim(GREEDY, budget.limit() - before / 2, () -> {}).isLost();
      if (budget.byOwner().getOrDefault(InProcessConnection.ACCOUNT, 0L) < before) {
        process.fail("sheds the fetches of a light user for a heavy one");
      } else if (isLost && before > 0) {
        reached.add(Mechanism.HEAVIER_USER_SHED_INSTEAD);
      }
    }

    @Override
    Clock frontEndClock(BrokerProcess process) {
      return new SlowCoordinators(process, reached);
    }

    @Override
    void formed(Cluster cluster) {
      grower.start(cluster);
      tokens.start(cluster);
    }

    @Override
    GrowthLimit growthLimit(BrokerLiveness liveness, Settings settings) {
      return tokens.watched(grower.limit(liveness, settings));
    }

    @Override
    BrokerCondition condition(Machine machine) {
      return new BrokerCondition(0, 0, false, Set.of(), grower.room(machine));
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
    Seeds.forEach(getClass(), 100, this::run);
  }

  private Set<Mechanism> run(long seed) {
    Pressures pressures = new Pressures();
    new Simulation(seed, pressures, Simulation.invariants()).run();
    return pressures.reached;
  }
}
