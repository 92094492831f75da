package dev.ritsem.simulation;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.limit.MemoryUse;
import dev.ritsem.broker.log.SimulatedDisk;
import dev.ritsem.broker.log.producer.ProducerListing;
import dev.ritsem.broker.log.producer.ProducerStates;
import dev.ritsem.broker.log.read.LogView;
import dev.ritsem.broker.replication.Partition;
import dev.ritsem.broker.replication.Replicas;
import dev.ritsem.broker.server.InProcessConnection;
import dev.ritsem.simulation.invariant.CommittedLog;
import dev.ritsem.simulation.invariant.StoredBatch;
import dev.ritsem.testing.QuietLogs;
import dev.ritsem.testing.Seeds;
import dev.ritsem.wire.routing.PayerTag;
import java.nio.file.Path;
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
import java.util.stream.Collectors;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * The cluster simulation with small memory budgets, on top of all other faults. A changing part of
 * each budget is taken, as if by other topics of the same user, and many producers come and go.
 */
@ExtendWith(QuietLogs.class)
class CrowdedMemorySimulationTest {
  private static final long BUDGET_BYTES = 10_000_000;
  private static final long PERCENT_OF_DURABLE_BYTES = BUDGET_BYTES / 5 * 4 / 100;

  /** A node is crowded from 50, short from 80, refuses state in use from 90, and is overfull. */
  private static final List<Integer> PERCENTS = List.of(5, 20, 35, 55, 70, 79, 85, 95, 105);

  /** The cluster must heal with memory that is still crowded, but not short. */
  private static final int LAST_PERCENT_MAX = 55;

  private static final int LEVEL_MS_MAX = 2_500;
  private static final int WATCH_MS = 10;
  private static final int OVERFILLED_BYTES = 2_000;

  /**
   * In place of an hour on the node's clocks. Timestamps must still be an hour old, so only {@link
   * PassingProducers} expire, which never retry; the checkers excuse no duplicate for it.
   */
  private static final long EARLY_EXPIRATION_MS = 1_500;

  private enum Mechanism {
    OLD_PRODUCER_SHED,
    PRODUCER_WITHOUT_RECORDS_SHED,
    REFUSED_FOR_SHORT_FOLLOWER,
    REFUSED_FOR_ABSENT_FOLLOWER,
    STATE_IN_USE_REFUSED,
    ROLL_DEFERRED,
    DEFERRED_ROLL_MADE_UP,
    RELAYED_BATCH_REFUSED_FOR_ITS_USER,
    PARTITION_ADDED_FOR_A_USER
  }

  private static final class SmallBudgets extends ClusterMutation {
    private final Set<Mechanism> reached = EnumSet.noneOf(Mechanism.class);

    /** Outlasts a process, so that logs are also opened without memory. */
    private final Map<BrokerId, Integer> percents = new HashMap<>();

    private final List<PassingProducers> passing = new ArrayList<>();

    @Override
    ClusterScenario scenario(ClusterScenario drawn) {
      // The checker cannot give up transactions after an unclean election.
      return drawn.operations().contains(Operator.Operation.ACCEPT_LOSS)
          ? drawn
          : drawn.withCoordinators();
    }

    @Override
    MemoryBudget memory(Machine machine) {
      return new MemoryBudget(BUDGET_BYTES);
    }

    @Override
    long earlyExpirationMs() {
      return EARLY_EXPIRATION_MS;
    }

    @Override
    List<SimulatedProducer> moreProducers(
        Cluster cluster, Supplier<Client> clients, LongSupplier producerIds) {
      PassingProducers producers = new PassingProducers(clients.get(), producerIds, cluster);
      passing.add(producers);
      return List.of(producers);
    }

    @Override
    void started(BrokerProcess process, Replicas replicas, MemoryBudget memory) {
      keep(process, memory.charge(InProcessConnection.ACCOUNT, MemoryUse.PRODUCERS));
      watchRefusals(process.machine(), memory, 0);
    }

    /** Batches outside of transactions come as from the HTTP service of another node. */
    @Override
    String received(int address, ApiMessage request) {
      if (address >= Workload.FIRST_ADDRESS
          && request instanceof ProduceRequestData produce
          && produce.transactionalId() == null) {
        PayerTag.add(produce, InProcessConnection.ACCOUNT);
        return Payers.NODE;
      }
      return Payers.accountOf(address, request);
    }

    @Override
    void responded(String account, ApiMessage response) {
      if (!account.equals(Payers.NODE)) {
        return;
      }
      if (response instanceof ProduceResponseData produced
          && produced.responses().stream()
              .flatMap(topic -> topic.partitionResponses().stream())
              .map(one -> String.valueOf(one.errorMessage()))
              .anyMatch(message -> message.contains(InProcessConnection.ACCOUNT))) {
        reached.add(Mechanism.RELAYED_BATCH_REFUSED_FOR_ITS_USER);
      } else if (response instanceof AddPartitionsToTxnResponseData added
          && added.resultsByTransaction().stream()
              .flatMap(transaction -> transaction.topicResults().stream())
              .flatMap(topic -> topic.resultsByPartition().stream())
              .anyMatch(one -> one.partitionErrorCode() == ErrorCode.NONE.code())) {
        reached.add(Mechanism.PARTITION_ADDED_FOR_A_USER);
      }
    }

    private void keep(BrokerProcess process, MemoryBudget.Charge others) {
      Machine machine = process.machine();
      Random random = process.cluster().random();
      others.resize(percents.getOrDefault(machine.id(), 0) * PERCENT_OF_DURABLE_BYTES);
      if (hasFaults(machine) || percents.getOrDefault(machine.id(), 0) > LAST_PERCENT_MAX) {
        machine.afterMs(
            1 + random.nextInt(LEVEL_MS_MAX),
            () -> {
              lookForShedProducers(process);
              lookForDeferredRolls(process);
              percents.put(
                  machine.id(),
                  hasFaults(machine)
                      ? PERCENTS.get(random.nextInt(PERCENTS.size()))
                      : random.nextInt(LAST_PERCENT_MAX + 1));
              keep(process, others);
            });
      }
    }

    private static boolean hasFaults(Machine machine) {
      return machine.scheduler().nowMs() < Simulation.FAULTS_MS;
    }

    private void watchRefusals(Machine machine, MemoryBudget memory, long seen) {
      Payers.checkThatTheNodePaysNothing(memory);
      long refusals = memory.refusals();
      memory.lastRefusal().filter(any -> refusals > seen).ifPresent(this::note);
      if (hasFaults(machine)) {
        machine.scheduler().afterMs(WATCH_MS, () -> watchRefusals(machine, memory, refusals));
      }
    }

    private void note(MemoryBudget.Refusal refusal) {
      if (refusal.follower() != null) {
        reached.add(
            refusal.isAway()
                ? Mechanism.REFUSED_FOR_ABSENT_FOLLOWER
                : Mechanism.REFUSED_FOR_SHORT_FOLLOWER);
      } else if (refusal.use() == MemoryUse.GROUPS
          && passing.stream().anyMatch(PassingProducers::wasOffsetRefused)) {
        reached.add(Mechanism.STATE_IN_USE_REFUSED);
      }
    }

    /** Markers can overfill a segment too, but not by that much. */
    private void lookForDeferredRolls(BrokerProcess process) {
      SimulatedDisk disk = process.machine().disk();
      ClusterScenario scenario = process.cluster().scenario();
      if (scenario.faults().stream().anyMatch(Fault::isDamage)) {
        return;
      }
      List<Path> segments = disk.files().stream().filter(SegmentScanner::isSegment).toList();
      for (Path segment : segments) {
        if (disk.sizeOf(segment) > scenario.segmentBytes() + OVERFILLED_BYTES) {
          reached.add(Mechanism.ROLL_DEFERRED);
          if (segments.stream()
              .filter(other -> Objects.equals(other.getParent(), segment.getParent()))
              .anyMatch(other -> other.compareTo(segment) > 0)) {
            reached.add(Mechanism.DEFERRED_ROLL_MADE_UP);
          }
        }
      }
    }

    private void lookForShedProducers(BrokerProcess process) {
      for (ObservedPartition partition : process.cluster().observer().clientPartitions()) {
        Partition replica =
            process.replicas().find(partition.id().topicId(), partition.id().partition());
        LogView view = replica == null ? null : replica.view().log();
        if (replica != null && view != null) {
          long committed = view.highWatermark();
          replica.producers().thenAccept(known -> noteShed(partition.log(), committed, known));
        }
      }
    }

    private void noteShed(CommittedLog log, long before, List<ProducerListing> known) {
      Map<Long, List<StoredBatch>> byProducer =
          log.batches().stream()
              .filter(batch -> batch.nextOffset() <= before)
              .collect(Collectors.groupingBy(StoredBatch::producerId));
      known.forEach(producer -> byProducer.remove(producer.producerId()));
      for (List<StoredBatch> batches : byProducer.values()) {
        StoredBatch only = batches.get(0);
        if (batches.size() > 1 || log.mayForgetProducerOf(only)) {
          continue;
        }
        if (only.kind() == StoredBatch.Kind.ABORT_MARKER) {
          reached.add(Mechanism.PRODUCER_WITHOUT_RECORDS_SHED);
        } else if (MachineClock.START_MS - only.timestampMs()
            > ProducerStates.CROWDED_EXPIRATION_MS) {
          reached.add(Mechanism.OLD_PRODUCER_SHED);
        }
      }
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
    SmallBudgets budgets = new SmallBudgets();
    new Simulation(seed, budgets, Simulation.invariants()).run();
    return budgets.reached;
  }
}
