package dev.ritsem.simulation.transaction;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.TransactionEnd;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.coordinator.transaction.TransactionMeters;
import dev.ritsem.broker.coordinator.transaction.TransactionSettings;
import dev.ritsem.broker.metrics.Metrics;
import dev.ritsem.simulation.Scheduler;
import dev.ritsem.simulation.Trace;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The environment of simulated transactions: clock, random numbers, network, coordinators' logs and
 * partitions.
 */
final class TransactionEnvironment {
  /** The simulation begins in 2023, so that no time is 0. */
  private static final long START_MS = 1_700_000_000_000L;

  private static final long NANOS_PER_US = 1_000L;
  private static final int QUICK_US = 2_000;
  private static final int SLOW_US = 150_000;
  private static final int ONE_IN_SLOW = 25;
  private static final int LATE_MS = 6_000;

  final Scheduler scheduler = new Scheduler();
  final Trace trace = new Trace(scheduler);
  final Random random;
  final TransactionMutation mutation;
  final TransactionObserver observer;
  final Clock clock = new SimulatedClock();
  final TransactionSettings settings = TransactionSettings.of(Settings.defaults());
  final TransactionMeters meters = new TransactionMeters(new Metrics());
  private final List<StateLog> stateLogs = new ArrayList<>();
  private final List<DataPartition> partitions = new ArrayList<>();
  private final GroupPartition group;
  private FaultRates injected = FaultRates.NONE;
  private long lastProducerId = 1_000;

  /**
   * The frequencies of faults, per thousand.
   *
   * @param lost messages
   * @param late messages, which arrive long after their timeout
   * @param doubled messages, of which the second one is late
   * @param refusedAppends of a coordinator
   * @param slowAppends whose result the coordinator gets too late
   */
  record FaultRates(int lost, int late, int doubled, int refusedAppends, int slowAppends) {
    static final FaultRates NONE = new FaultRates(0, 0, 0, 0, 0);
  }

  TransactionEnvironment(
      Random random,
      TransactionScenario scenario,
      TransactionMutation mutation,
      TransactionObserver observer) {
    this.random = random;
    this.mutation = mutation;
    this.observer = observer;
    for (int i = 0; i < scenario.ids(); i++) {
      stateLogs.add(new StateLog(this, "id-" + i, scenario.epochsLeft()));
    }
    for (int i = 0; i < scenario.partitions(); i++) {
      partitions.add(new DataPartition(this, i));
    }
    group = new GroupPartition(this);
  }

  private final class SimulatedClock implements Clock {
    @Override
    public long nowMs() {
      return START_MS + scheduler.nowMs();
    }

    @Override
    public long nanoTime() {
      return scheduler.nowUs() * NANOS_PER_US;
    }
  }

  List<StateLog> stateLogs() {
    return stateLogs;
  }

  List<DataPartition> partitions() {
    return partitions;
  }

  GroupPartition group() {
    return group;
  }

  /** All that transactions write to: records, and offsets of the group. */
  List<DataPartition> logs() {
    return Stream.concat(partitions.stream(), Stream.of(group.log())).toList();
  }

  /** A marker has arrived at a partition. */
  void end(TopicPartition partition, TransactionEnd end, Consumer<ErrorCode> answer) {
    if (partition.partition() == GroupPartition.NUMBER) {
      group.end(end, answer);
    } else {
      partitions.get(partition.partition()).end(end, answer);
    }
  }

  /** The log of the coordinators of a transactional id. */
  StateLog stateLog(String id) {
    return stateLogs.stream().filter(log -> log.id().equals(id)).findFirst().orElseThrow();
  }

  /** A new producer id. */
  long freshProducerId() {
    return lastProducerId++;
  }

  void injected(FaultRates next) {
    injected = next;
  }

  FaultRates injected() {
    return injected;
  }

  boolean happens(int perThousand) {
    return random.nextInt(1_000) < perThousand;
  }

  /** A message in flight: it arrives in time, late, twice or never. */
  void carry(Runnable arrival) {
    if (happens(injected.lost())) {
      return;
    }
    scheduler.afterUs(happens(injected.late()) ? lateUs() : delayUs(), arrival);
    if (happens(injected.doubled())) {
      scheduler.afterUs(lateUs(), arrival);
    }
  }

  private long lateUs() {
    return random.nextInt(LATE_MS) * 1_000L;
  }

  private int delayUs() {
    return 50 + random.nextInt(random.nextInt(ONE_IN_SLOW) == 0 ? SLOW_US : QUICK_US);
  }

  String describe() {
    return stateLogs.stream().map(StateLog::toString).collect(Collectors.joining("; "))
        + "; "
        + logs().stream().map(DataPartition::toString).collect(Collectors.joining("; "));
  }
}
