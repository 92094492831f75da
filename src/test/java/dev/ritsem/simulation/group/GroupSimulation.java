package dev.ritsem.simulation.group;

import dev.ritsem.testing.Seeds;
import java.util.List;
import java.util.Random;

/**
 * One run of a group: members join and work while faults happen. Then all faults end, and the
 * sessions of dead members expire. Within a bounded number of heartbeats every partition must have
 * exactly one owner, which does not change any more. Equal seeds give equal runs.
 */
final class GroupSimulation {
  private static final int FAULTS_MS = 90_000;

  /** The session and the rebalance timeout of dead members are over after this time. */
  private static final int MISSED_CLASSIC_MS =
      ClassicClient.SESSION_MS + GroupClient.REBALANCE_MS + 2_000;

  private static final int MISSED_CONSUMER_MS = 45_000 + GroupClient.REBALANCE_MS + 2_000;

  /** A session is six heartbeats of a classic member; two rebalances follow. */
  private static final int HEARTBEATS_CLASSIC_MAX = 20;

  /**
   * A member that waits for a dead member's partitions sends frequent heartbeats during its
   * session.
   */
  private static final int HEARTBEATS_CONSUMER_MAX = 120;

  private static final int CONVERGED_MS = 120_000;
  private static final int CALM_MS = 20_000;

  /** Ten times as many as a long run has. */
  private static final long EVENTS_MAX = 1_000_000;

  private final Random random;
  private final GroupScenario scenario;
  private final GroupObserver observer;
  private final GroupEnvironment environment;
  private final Population population;
  private long events;

  GroupSimulation(long seed) {
    this(seed, GroupMutation.NONE);
  }

  GroupSimulation(long seed, GroupMutation mutation) {
    this.random = Seeds.random(seed);
    this.scenario = GroupScenario.of(random);
    this.observer =
        new GroupObserver(
            List.of(
                new OneOwnerPerGeneration(),
                new CommittedOffsetsNeverGoBack(this::nowMs),
                new EachRequestIsAnsweredOnce()));
    this.environment = new GroupEnvironment(random, scenario, mutation, observer);
    this.population = new Population(environment, scenario);
  }

  private long nowMs() {
    return environment.scheduler.nowMs();
  }

  /**
   * What a run was, to see that it was not empty.
   *
   * @param acknowledged offsets of single partitions
   * @param generation the last one
   * @param failovers of the coordinator
   * @param heartbeats from the repair until it was settled, of the busiest member
   */
  record Summary(
      GroupScenario.Course course,
      long events,
      int acknowledged,
      int generation,
      int failovers,
      int heartbeats) {}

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
                      population.clients(),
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
    environment.log.elect(random.nextInt(GroupScenario.BROKERS));
    for (int i = 0; i < scenario.members(); i++) {
      environment.scheduler.afterMs(random.nextInt(2_000), population::add);
    }
    GroupFaults faults = new GroupFaults(environment, population);
    environment.scheduler.afterMs(random.nextInt(20_000), faults::start);
    environment.scheduler.afterMs(FAULTS_MS / 2, population::late);
    if (random.nextBoolean() && !(scenario.isStatic() && scenario.changesProtocol())) {
      // A static member that changes a group back to the classic protocol does not learn that it is
      // the leader, so no member would
      // look for new partitions. This is the same in Kafka.
      environment.scheduler.afterMs(
          random.nextInt(FAULTS_MS), () -> environment.grow(1 + random.nextInt(3)));
    }
    until(FAULTS_MS, () -> false);
    faults.repair();
    int heartbeats = heartbeatsUntilSettled();
    staysSettled();
    environment.unloadAll();
    observer.ended();
    return new Summary(
        scenario.course(),
        events,
        observer.acknowledged(),
        population.generations().stream().mapToInt(Integer::intValue).max().orElse(0),
        faults.failovers(),
        heartbeats);
  }

  /**
   * Waits until dead members are removed and all others have their assignment.
   *
   * @return the highest number of heartbeats of a member until the group was stable
   */
  private int heartbeatsUntilSettled() {
    int missed = scenario.mayBeConsumer() ? MISSED_CONSUMER_MS : MISSED_CLASSIC_MS;
    int before = population.heartbeats();
    int[] needed = new int[1];
    until(
        FAULTS_MS + missed,
        () -> {
          if (!population.isSettled()) {
            needed[0] = population.heartbeats() - before;
          }
          return false;
        });
    if (!until(nowMs() + CONVERGED_MS, population::isSettled)) {
      throw new AssertionError("it does not settle");
    }
    if (needed[0] > (scenario.mayBeConsumer() ? HEARTBEATS_CONSUMER_MAX : HEARTBEATS_CLASSIC_MAX)) {
      throw new AssertionError("it took " + needed[0] + " heartbeats to settle");
    }
    return needed[0];
  }

  /** The assignment does not change any more, and no member waits without end. */
  private void staysSettled() {
    List<Integer> generations = population.generations();
    until(nowMs() + CALM_MS, () -> false);
    if (!population.isSettled() || !population.generations().equals(generations)) {
      throw new AssertionError(
          "it moved again: " + generations + ", then " + population.generations());
    }
  }

  /** Lets events happen until a time, or until something is so; whether it became so. */
  private boolean until(long ms, Condition condition) {
    while (!condition.holds()) {
      if (!environment.scheduler.step(ms)) {
        return false;
      }
      events++;
      if (events > EVENTS_MAX) {
        throw new AssertionError("it never ends");
      }
      observer.believed(population.clients(), scenario.changesProtocol());
    }
    return true;
  }

  private interface Condition {
    boolean holds();
  }
}
