package dev.ritsem.simulation.transaction;

import dev.ritsem.simulation.transaction.TransactionEnvironment.FaultRates;
import dev.ritsem.simulation.transaction.TransactionScenario.Protocol;
import java.util.ArrayList;
import java.util.List;

/**
 * The producers and random faults of the transaction simulation. All faults end before the final
 * checks.
 */
final class TransactionFaults {
  private static final int PAUSE_MIN_MS = 100;
  private static final int PAUSE_MAX_MS = 1_500;
  private static final int STANDS_MAX_MS = 9_000;
  private static final int BACK_WITHIN_MS = 8_000;
  private static final int ELECTED_WITHIN_MS = 2_000;

  private final TransactionEnvironment environment;
  private final TransactionScenario scenario;
  private final List<SimulatedTransactionalProducer> producers = new ArrayList<>();
  private boolean isRepaired;
  private int failovers;
  private int named;

  TransactionFaults(TransactionEnvironment environment, TransactionScenario scenario) {
    this.environment = environment;
    this.scenario = scenario;
  }

  /** The producers that were ever started. */
  List<SimulatedTransactionalProducer> producers() {
    return producers;
  }

  /** How often a coordinator or a partition's leader was lost. */
  int failovers() {
    return failovers;
  }

  void start() {
    environment.stateLogs().forEach(StateLog::elect);
    environment.logs().forEach(DataPartition::lead);
    environment.stateLogs().forEach(log -> startProducer(log.id()));
    environment.scheduler.afterMs(
        environment.random.nextInt(3_000),
        () -> {
          environment.injected(new FaultRates(25, 10, 10, 10, 10));
          next();
        });
  }

  /** No more faults happen, and no new transactions begin. */
  void repair() {
    isRepaired = true;
    environment.injected(FaultRates.NONE);
    producers.forEach(SimulatedTransactionalProducer::stop);
    environment.trace.note("repaired");
  }

  private void startProducer(String id) {
    if (isRepaired) {
      return;
    }
    boolean isNew =
        scenario.protocol() == Protocol.TWO
            || (scenario.protocol() == Protocol.MIXED && environment.random.nextBoolean());
    SimulatedTransactionalProducer producer =
        new SimulatedTransactionalProducer(environment, id, id + "/" + named++, isNew);
    producers.add(producer);
    environment.trace.note(producer + " starts");
    producer.start();
  }

  private void next() {
    environment.scheduler.afterMs(
        PAUSE_MIN_MS + environment.random.nextInt(PAUSE_MAX_MS),
        () -> {
          if (!isRepaired) {
            happen();
            next();
          }
        });
  }

  private void happen() {
    StateLog log =
        environment.stateLogs().get(environment.random.nextInt(environment.stateLogs().size()));
    switch (environment.random.nextInt(8)) {
      case 0 -> {
        failovers++;
        environment.trace.note(log.id() + ": its coordinator is killed");
        log.killCoordinator();
        environment.scheduler.afterMs(
            environment.random.nextInt(ELECTED_WITHIN_MS), () -> electAgain(log));
      }
      case 1 -> {
        if (log.coordinator() != null) {
          failovers++;
          log.moveCoordinator();
        }
      }
      case 2, 3 -> {
        failovers++;
        environment.logs().get(environment.random.nextInt(environment.logs().size())).loseLeader();
      }
      default -> happenTo(log.id());
    }
  }

  private void electAgain(StateLog log) {
    if (log.coordinator() == null) {
      log.elect();
    }
  }

  /** The producers of an id: one dies, stands still, or finds another one beside it. */
  private void happenTo(String id) {
    List<SimulatedTransactionalProducer> live =
        producers.stream().filter(one -> one.id().equals(id) && !one.isDone()).toList();
    if (live.isEmpty()) {
      startProducer(id);
      return;
    }
    SimulatedTransactionalProducer victim = live.getLast();
    switch (environment.random.nextInt(4)) {
      case 0 -> {
        environment.trace.note(victim + " crashes");
        victim.process().crash();
        environment.scheduler.afterMs(
            environment.random.nextInt(BACK_WITHIN_MS), () -> startProducer(id));
      }
      case 1 -> {
        int ms = environment.random.nextInt(STANDS_MAX_MS);
        environment.trace.note(victim + " stands still for " + ms + " ms");
        victim.process().stand(ms);
        if (environment.random.nextBoolean()) {
          environment.scheduler.afterMs(
              environment.random.nextInt(ms + 1), () -> startProducer(id));
        }
      }
      case 2 -> startProducer(id);
      default -> {
        int ms = environment.random.nextInt(1_000);
        victim.process().stand(ms);
      }
    }
  }
}
