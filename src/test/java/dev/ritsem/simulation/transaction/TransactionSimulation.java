package dev.ritsem.simulation.transaction;

import dev.ritsem.simulation.transaction.Attempt.Fate;
import dev.ritsem.testing.Seeds;
import java.util.List;
import java.util.Random;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/**
 * One run: producers work while things go wrong, then all is fixed, and within a bounded time no
 * transaction is open any more, committed readers are at the end of every partition, and have been
 * given each transaction whole or not at all. Equal seeds give equal runs.
 */
final class TransactionSimulation {
  private static final int FAULTS_MS = 30_000;

  /** Paused processes continue, and abandoned transactions reach their timeout. */
  private static final int QUIET_WITHIN_MS = 40_000;

  private static final int CALM_MS = 10_000;

  /** Ten times as many as a long run has. */
  private static final long EVENTS_MAX = 1_000_000;

  private final TransactionScenario scenario;
  private final TransactionObserver observer;
  private final TransactionEnvironment environment;
  private final TransactionFaults faults;
  private final List<SimulatedCommittedReader> readers;
  private long events;

  TransactionSimulation(long seed) {
    this(seed, TransactionMutation.NONE);
  }

  TransactionSimulation(long seed, TransactionMutation mutation) {
    Random random = Seeds.random(seed);
    this.scenario = TransactionScenario.of(random);
    this.observer =
        new TransactionObserver(
            List.of(
                new WholeOrNotAtAll(),
                new NothingUndecidedIsDelivered(),
                new EpochsOnlyRise(),
                new OffsetsGoWithRecords()));
    this.environment = new TransactionEnvironment(random, scenario, mutation, observer);
    this.faults = new TransactionFaults(environment, scenario);
    this.readers =
        environment.partitions().stream()
            .map(each -> new SimulatedCommittedReader(environment, each))
            .toList();
  }

  /**
   * The statistics of a run, which show that it was not empty.
   *
   * @param committed transactions whose commit was acknowledged
   * @param aborted transactions whose abort was acknowledged
   * @param delivered records
   * @param failovers of coordinators and of partition leaders
   * @param moved how often a transactional id got another producer id
   */
  record Summary(
      TransactionScenario.Protocol protocol,
      long events,
      long committed,
      long aborted,
      int delivered,
      int failovers,
      int moved) {}

  Summary run() {
    try {
      return runToTheEnd();
    } catch (AssertionError | RuntimeException failure) {
      failure.addSuppressed(
          new WhatHappened(
              "%s%n%s%n%s%n%s"
                  .formatted(
                      scenario,
                      environment.describe(),
                      faults.producers(),
                      environment.trace.text())));
      throw failure;
    }
  }

  /** Goes with a failure. */
  private static final class WhatHappened extends RuntimeException {
    private static final long serialVersionUID = 1L;

    WhatHappened(String trace) {
      super(trace, null, false, false);
    }
  }

  private Summary runToTheEnd() {
    faults.start();
    readers.forEach(SimulatedCommittedReader::start);
    until(FAULTS_MS, () -> false);
    faults.repair();
    if (!until(FAULTS_MS + QUIET_WITHIN_MS, this::isQuiet)) {
      throw new AssertionError("it does not become quiet");
    }
    until(environment.scheduler.nowMs() + CALM_MS, () -> false);
    if (!isQuiet()) {
      throw new AssertionError("it moved again");
    }
    observer.ended(committed());
    return new Summary(
        scenario.protocol(),
        events,
        observer.count(Fate.COMMITTED),
        observer.count(Fate.ABORTED),
        observer.delivered(),
        faults.failovers(),
        observer.moved());
  }

  /** By input, what the group has committed. */
  private List<Long> committed() {
    return IntStream.range(0, scenario.ids())
        .mapToObj(input -> environment.group().committed(input).orElseThrow())
        .toList();
  }

  /** Whether all producers have finished, and consumers have all records. */
  private boolean isQuiet() {
    return faults.producers().stream().allMatch(SimulatedTransactionalProducer::isDone)
        && environment.logs().stream().allMatch(DataPartition::isQuiet)
        && readers.stream().allMatch(SimulatedCommittedReader::isAtTheEnd);
  }

  /** Lets events happen until a time, or until something is so; whether it became so. */
  private boolean until(long ms, BooleanSupplier condition) {
    while (!condition.getAsBoolean()) {
      if (!environment.scheduler.step(ms)) {
        return false;
      }
      events++;
      if (events > EVENTS_MAX) {
        throw new AssertionError("it never ends");
      }
    }
    return true;
  }
}
