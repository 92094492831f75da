package dev.ritsem.simulation.group;

import dev.ritsem.simulation.group.GroupEnvironment.FaultRates;
import java.util.List;

/** The random faults of the group simulation, which all end before the final checks. */
final class GroupFaults {
  private static final int PAUSE_MIN_MS = 300;
  private static final int PAUSE_MAX_MS = 6_000;
  private static final int STANDS_MAX_MS = 12_000;
  private static final int STANDS_LONG_MAX_MS = 70_000;
  private static final int BACK_WITHIN_MS = 8_000;
  private static final int ELECTED_WITHIN_MS = 3_000;
  private static final int LEARNS_WITHIN_MS = 2_000;
  private static final int RESTARTED_WITHIN_MS = 10_000;

  private final GroupEnvironment environment;
  private final Population population;
  private boolean isRepaired;
  private int failovers;

  GroupFaults(GroupEnvironment environment, Population population) {
    this.environment = environment;
    this.population = population;
  }

  /** How often another broker became the coordinator. */
  int failovers() {
    return failovers;
  }

  void start() {
    environment.injected(new FaultRates(30, 15, 15, 15));
    next();
  }

  void repair() {
    isRepaired = true;
    environment.injected(FaultRates.NONE);
    List.copyOf(population.clients()).forEach(GroupClient::goOn);
    if (population.clients().isEmpty()) {
      population.add();
    }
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
    List<GroupClient> clients = population.clients();
    int choice = environment.random.nextInt(clients.isEmpty() ? 4 : 10);
    if (choice == 0) {
      killCoordinator();
    } else if (choice == 1) {
      moveCoordinator();
    } else if (choice <= 3) {
      if (clients.size() < GroupScenario.MEMBERS_MAX) {
        population.add();
      }
    } else {
      happenTo(clients.get(environment.random.nextInt(clients.size())), choice);
    }
  }

  private void happenTo(GroupClient client, int choice) {
    if (choice <= 5) {
      environment.trace.note(client.name() + " crashes");
      client.die();
      comesBack(client);
    } else if (choice == 6) {
      environment.trace.note(client.name() + " leaves");
      client.leave();
      comesBack(client);
    } else if (choice <= 8) {
      boolean isLong = environment.random.nextInt(4) == 0;
      int ms = environment.random.nextInt(isLong ? STANDS_LONG_MAX_MS : STANDS_MAX_MS);
      environment.trace.note(client.name() + " stands still for " + ms + " ms");
      client.stand(ms);
    } else {
      client.wire().breakDown();
    }
  }

  private void comesBack(GroupClient client) {
    environment.scheduler.afterMs(
        environment.random.nextInt(BACK_WITHIN_MS),
        () -> {
          if (population.clients().size() < GroupScenario.MEMBERS_MAX) {
            population.addAgain(client);
          }
        });
  }

  private void killCoordinator() {
    int victim = environment.log.leader();
    if (environment.isDown(victim)) {
      return;
    }
    environment.trace.note("broker " + victim + " is killed");
    environment.kill(victim);
    environment.scheduler.afterMs(
        environment.random.nextInt(ELECTED_WITHIN_MS), () -> electOther(victim));
    environment.scheduler.afterMs(
        ELECTED_WITHIN_MS + environment.random.nextInt(RESTARTED_WITHIN_MS),
        () -> environment.restart(victim));
  }

  private void electOther(int than) {
    failovers++;
    int next =
        (than + 1 + environment.random.nextInt(GroupScenario.BROKERS - 1)) % GroupScenario.BROKERS;
    if (environment.isDown(next)) {
      next = GroupScenario.BROKERS - next - than;
    }
    if (environment.isDown(next)) {
      environment.scheduler.afterMs(ELECTED_WITHIN_MS, () -> electOther(than));
    } else {
      environment.log.elect(next);
    }
  }

  /** Another leads, and the one before does not know it yet. */
  private void moveCoordinator() {
    int before = environment.log.leader();
    SimulatedGroupCoordinator old = environment.coordinatorAt(before);
    if (environment.isDown(before) || old == null) {
      return;
    }
    electOther(before);
    environment.scheduler.afterMs(environment.random.nextInt(LEARNS_WITHIN_MS), old::resign);
  }
}
