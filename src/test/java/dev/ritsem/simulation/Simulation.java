package dev.ritsem.simulation;

import dev.ritsem.simulation.invariant.AcknowledgedRecordsStay;
import dev.ritsem.simulation.invariant.CleanMarksAreTrue;
import dev.ritsem.simulation.invariant.CommittedMetadataStays;
import dev.ritsem.simulation.invariant.CommittedOffsetsStay;
import dev.ritsem.simulation.invariant.ConsumersMissNothing;
import dev.ritsem.simulation.invariant.DeletedRecordsStayDeleted;
import dev.ritsem.simulation.invariant.InSyncReplicasAgree;
import dev.ritsem.simulation.invariant.Invariant;
import dev.ritsem.simulation.invariant.JournalLosesNothingSilently;
import dev.ritsem.simulation.invariant.LogStartMovesForAReason;
import dev.ritsem.simulation.invariant.NoFalseAlarms;
import dev.ritsem.simulation.invariant.NobodyServesThePast;
import dev.ritsem.simulation.invariant.OldRecordsAreVerified;
import dev.ritsem.simulation.invariant.OneIntactCopyRemains;
import dev.ritsem.simulation.invariant.OneLeaderPerEpoch;
import dev.ritsem.simulation.invariant.OneWriterPerEpoch;
import dev.ritsem.simulation.invariant.OnlyAlteredReplicasDiffer;
import dev.ritsem.simulation.invariant.ReadCommittedIsExact;
import dev.ritsem.simulation.invariant.RefusedBatchesMayComeAgain;
import dev.ritsem.simulation.invariant.SequencesAreWhole;
import dev.ritsem.simulation.invariant.TimeSearchesSkipNothing;
import dev.ritsem.simulation.invariant.TransactionsEndAsAcknowledged;
import dev.ritsem.simulation.invariant.UndeleteLosesNothing;
import dev.ritsem.testing.Seeds;
import java.util.List;
import java.util.Random;
import java.util.function.BooleanSupplier;

/**
 * One run of a cluster: it starts and creates a topic; clients work while faults happen; then all
 * faults end, all clients must finish, and all replicas must become equal. Equal seeds give equal
 * runs.
 */
final class Simulation {
  private static final long FORMED_MS = 10_000;
  static final long FAULTS_MS = 12_000;
  private static final long FINISHED_MS = 40_000;

  /** A running voter verifies its files once a minute. */
  private static final long VOTERS_REPAIRED_MS = 70_000;

  /** The interval at which all disks are compared with the committed logs. */
  private static final long CHECK_MS = 150;

  /** After so long a pause no lease is left, however fast the clocks are. */
  static final long LONG_PAUSE_MS = 2 * ClusterScenario.TIMINGS.lease().toMillis();

  /** A controller that works on although its successor is at work makes the news late. */
  static final long SILENT_AFTER_MS = 8_000;

  /** Several times as many as a long run has, so only a busy loop reaches it. */
  private static final long EVENTS_MAX = 300_000;

  /** The share of the runs that end with an {@link AlteredRecord}. */
  private static final int ONE_IN_ALTERED = 3;

  private final Cluster cluster;
  private final ClusterObserver observer;
  private final Workload workload;
  private long events;
  private long fingerprint;

  Simulation(long seed) {
    this(seed, ClusterMutation.NONE, invariants());
  }

  Simulation(long seed, ClusterMutation mutation, List<Invariant> invariants) {
    Random random = Seeds.random(Seeds.scramble(seed));
    this.cluster =
        new Cluster(
            random, mutation.scenario(ClusterScenario.of(seed, random)), mutation, invariants);
    this.observer = cluster.observer();
    this.workload = new Workload(cluster);
  }

  /** Everything that is promised; each is for one run. */
  static List<Invariant> invariants() {
    return List.of(
        new CommittedMetadataStays(),
        new OneWriterPerEpoch(),
        new OneLeaderPerEpoch(),
        new AcknowledgedRecordsStay(),
        new OneIntactCopyRemains(),
        new ConsumersMissNothing(),
        new OldRecordsAreVerified(),
        new TimeSearchesSkipNothing(),
        new ReadCommittedIsExact(),
        new TransactionsEndAsAcknowledged(),
        new CommittedOffsetsStay(),
        new LogStartMovesForAReason(),
        new DeletedRecordsStayDeleted(),
        new UndeleteLosesNothing(),
        new NobodyServesThePast(SILENT_AFTER_MS),
        new InSyncReplicasAgree(),
        new OnlyAlteredReplicasDiffer(),
        new CleanMarksAreTrue(),
        new JournalLosesNothingSilently(),
        new NoFalseAlarms(),
        new SequencesAreWhole(),
        new RefusedBatchesMayComeAgain());
  }

  /**
   * What a run was, to see that it was not empty.
   *
   * @param fingerprint a hash of the times of all events, on which every random decision has an
   *     effect
   * @param acknowledged batches
   * @param damages how often stored bytes were damaged
   */
  record Summary(
      long events,
      long fingerprint,
      int acknowledged,
      int leaderships,
      int controllerEpochs,
      int damages) {}

  ClusterScenario scenario() {
    return cluster.scenario();
  }

  Summary run() {
    Baton baton = cluster.baton();
    try (ProductLog log = new ProductLog(cluster);
        baton) {
      return runToTheEnd(log);
    } catch (AssertionError | RuntimeException failure) {
      failure.addSuppressed(
          new WhatHappened(
              "%s%n%s%n%s%s"
                  .formatted(
                      cluster.scenario(),
                      cluster.trace().text(),
                      cluster.describe(),
                      observer.describeDisks())));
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

  private Summary runToTheEnd(ProductLog log) {
    FaultBudget budget = new FaultBudget(cluster);
    ClusterFaults faults = new ClusterFaults(cluster, budget);
    Operator operator = new Operator(cluster, faults, workload);
    cluster.mutation().assembled(cluster);
    cluster.brokers().forEach(cluster::start);
    cluster.membership().start();
    operator.keepTopics();
    if (!runUntil(FORMED_MS, log, this::isFormed)) {
      throw new AssertionError("the cluster did not form");
    }
    faults.start();
    cluster.mutation().formed(cluster);
    operator.start();
    LogDirectoryRemedies.watch(cluster);
    runUntil(cluster.mutation().faultsMs(), log, () -> false);
    faults.repair();
    operator.stop();
    workload.end();
    DifferenceRemedy.watch(cluster);
    Convergence convergence = new Convergence(cluster, workload);
    await(convergence, log);
    if (cluster.random().nextInt(ONE_IN_ALTERED) == 0) {
      AlteredRecord.readRestoredMarks(cluster);
      if (!runUntil(
          FINISHED_MS,
          log,
          () -> convergence.obstacle() == null && AlteredRecord.areCopiesConfirmed(cluster))) {
        throw new AssertionError("copied records were not confirmed: " + convergence.obstacle());
      }
      if (AlteredRecord.inject(cluster)) {
        await(convergence, log);
      }
    }
    if (!runUntil(VOTERS_REPAIRED_MS, log, () -> convergence.brokenVoter() == null)) {
      throw new AssertionError("the quorum did not recover: " + convergence.brokenVoter());
    }
    return new Summary(
        events,
        fingerprint,
        workload.acknowledged(),
        observer.leaderships(),
        observer.image().controllerEpoch(),
        faults.damages());
  }

  private void await(Convergence convergence, ProductLog log) {
    if (!runUntil(FINISHED_MS, log, () -> convergence.obstacle() == null)) {
      throw new AssertionError(
          "the cluster did not recover: %s; unfinished clients: %s"
              .formatted(convergence.obstacle(), workload.unfinished()));
    }
  }

  private boolean isFormed() {
    return !observer.clientPartitions().isEmpty();
  }

  /** Lets events happen for some time, or until a condition holds; returns whether it does. */
  private boolean runUntil(long forMs, ProductLog log, BooleanSupplier condition) {
    Scheduler scheduler = cluster.scheduler();
    long endMs = scheduler.nowMs() + forMs;
    while (scheduler.nowMs() < endMs) {
      long checkMs = scheduler.nowMs() + CHECK_MS;
      while (scheduler.step(checkMs)) {
        fingerprint = 31 * fingerprint + scheduler.nowUs();
        log.check();
        if (++events > EVENTS_MAX) {
          throw new AssertionError("it never ends");
        }
      }
      observer.checkDisks();
      workload.update();
      if (condition.getAsBoolean()) {
        return true;
      }
    }
    return false;
  }
}
