package dev.ritsem.simulation;

import akka.Done;
import akka.actor.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Adapter;
import dev.ritsem.broker.log.directory.LogDirectoryException;
import dev.ritsem.broker.log.disk.LogIoException;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.ImageArrivals;
import dev.ritsem.broker.metadata.quorum.QuorumMessage;
import dev.ritsem.broker.metadata.quorum.QuorumNode;
import dev.ritsem.broker.metadata.quorum.QuorumSetup;
import dev.ritsem.broker.metadata.quorum.Voter;
import dev.ritsem.broker.replication.Replicas;
import dev.ritsem.broker.supervision.Restarts;
import dev.ritsem.broker.supervision.SupervisionTree;
import dev.ritsem.testing.RunningActors;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A node's process from its start to its end: an actor system with the {@link ControlPlane} and,
 * from the first image on, the {@link SimulatedBroker}. The order is that of {@code NodeAssembly}.
 */
final class BrokerProcess {
  static final Path METADATA = SimulatedBroker.FIRST_DIRECTORY.resolve("ritsem-metadata");
  static final Path JOURNAL = SimulatedBroker.FIRST_DIRECTORY.resolve("ritsem-decisions");
  static final Path JOURNAL_CHECKPOINT = JOURNAL.resolve("journal-checkpoint");

  private static final Duration LEAVE_LIMIT = Duration.ofSeconds(2);
  private static final int RESTART_MS = 500;

  /**
   * The simulation's own actors, and one whose end cannot be replayed; see {@link #afterAction}.
   */
  private static final Set<String> NOT_FAILED =
      Set.of("singleton", "proxy", "eventstream", "node-guardian");

  private final Cluster cluster;
  private final Machine machine;
  private final SimulatedThreads threads;
  private final ActorSystem<Void> system;
  private final ControlPlane control;

  /** Checks that wait for the end of the action, because an actor would catch a violation. */
  private final Deque<Runnable> checks = new ArrayDeque<>();

  /** Null until the process has opened its log directories. */
  private @Nullable SimulatedBroker broker;

  private boolean registered;
  private boolean stopping;

  /** Whether an actor was made to fail. Otherwise each failure is a bug. */
  private boolean isFailing;

  private final Restarts restarts;

  /**
   * @param outdated the first image that the broker receives; null for the controller's
   */
  BrokerProcess(Cluster cluster, Machine machine, @Nullable ClusterImage outdated) {
    this.cluster = cluster;
    this.machine = machine;
    this.threads = new SimulatedThreads(machine, cluster.random(), cluster.mutation());
    this.system =
        SimulatedActorSystem.start(
            this,
            JOURNAL,
            new QuorumSetup(
                machine.id(),
                cluster.voters(),
                (from, to, path, message) -> sendToQuorum(to, path, message),
                cluster.mutation().votersDisk(machine),
                METADATA,
                machine.clock(),
                cluster.ids(),
                cluster.random()));
    this.restarts = new Restarts(machine.clock());
    SupervisionTree.of(system).reportTo(restarts, this::onActorStopped);
    this.control = new ControlPlane(this, outdated);
    QuorumNode.start(system)
        .opened()
        .whenComplete((opened, failure) -> {
          if (failure != null) {
            exit(failure);
          }
        });
    new ImageArrivals(control.images())
        .reached(1)
        .thenRun(() -> machine.afterMs(0, this::startBroker));
  }

  private void sendToQuorum(Voter to, String path, QuorumMessage message) {
    cluster
        .network()
        .send(
            machine.id().value(),
            to.id().value(),
            () ->
                cluster.inProcess(
                    to.id(),
                    there ->
                        Adapter.toClassic(there.system)
                            .actorSelection(path)
                            .tell(
                                cluster.mutation().delivered(there, message),
                                ActorRef.noSender())));
  }

  private void startBroker() {
    if (stopping) {
      return;
    }
    SimulatedBroker started;
    try {
      started = new SimulatedBroker(this);
    } catch (LogDirectoryException | LogIoException failure) {
      exit(failure);
      return;
    }
    broker = started;
    control
        .session()
        .register(started.registration())
        .thenRun(() -> registered = true)
        .thenCompose(done -> started.replicas().ready())
        .thenCompose(open -> control.session().ready(started::following))
        .whenComplete((ready, failure) -> {
          if (failure != null && !stopping) {
            exit(failure);
          }
        });
  }

  /** Chooses a kind first, so that the many replicas do not crowd out the others. */
  void failAnyActor() {
    Map<String, List<ActorRef>> kinds =
        RunningActors.of(system).stream()
            .filter(actor ->
                RunningActors.isTyped(actor) && !NOT_FAILED.contains(RunningActors.kindOf(actor)))
            .collect(
                Collectors.groupingBy(RunningActors::kindOf, TreeMap::new, Collectors.toList()));
    if (!kinds.isEmpty()) {
      List<ActorRef> actors =
          List.copyOf(kinds.values()).get(cluster.random().nextInt(kinds.size()));
      ActorRef actor = actors.get(cluster.random().nextInt(actors.size()));
      cluster
          .trace()
          .fault("broker %s fails in %s".formatted(machine.id(), RunningActors.kindOf(actor)));
      isFailing = true;
      RunningActors.fail(actor);
    }
  }

  /** As in a real node, the other actors go on for a moment. */
  private void onActorStopped(String actor) {
    if (!isFailing) {
      fail("has lost its actor " + actor);
    }
    int life = machine.life();
    cluster
        .scheduler()
        .afterMs(
            cluster.random().nextInt(RESTART_MS),
            () -> {
              if (machine.life() == life) {
                restart();
              }
            });
  }

  private void restart() {
    cluster.kill(machine.id());
    cluster.scheduler().afterMs(RESTART_MS, () -> cluster.start(machine.id()));
  }

  /** A node whose start fails ends, and its supervisor starts it again. */
  private void exit(Throwable failure) {
    cluster.trace().note("broker %s cannot start: %s".formatted(machine.id(), failure));
    int life = machine.life();
    cluster
        .scheduler()
        .afterMs(
            0,
            () -> {
              if (machine.life() == life) {
                cluster.kill(machine.id());
                LogDirectoryRemedies.afterFailedStart(cluster, machine.id(), failure);
                cluster.scheduler().afterMs(RESTART_MS, () -> cluster.start(machine.id()));
              }
            });
  }

  /**
   * Stops in order, as after SIGTERM. Then the process must be ended, also if the stop has failed.
   */
  void stop(Runnable stopped) {
    if (stopping) {
      return;
    }
    stopping = true;
    CompletionStage<Done> done = CompletableFuture.completedStage(Done.getInstance());
    SimulatedBroker started = broker;
    (registered ? control.session().leave(LEAVE_LIMIT) : done)
        .thenCompose(left -> started == null ? done : started.stop())
        .whenComplete((closed, failure) -> machine.afterMs(0, stopped));
  }

  boolean isStopping() {
    return stopping;
  }

  Cluster cluster() {
    return cluster;
  }

  Machine machine() {
    return machine;
  }

  SimulatedThreads threads() {
    return threads;
  }

  ActorSystem<Void> system() {
    return system;
  }

  ControlPlane control() {
    return control;
  }

  boolean hasBroker() {
    return broker != null;
  }

  SimulatedBroker broker() {
    return Objects.requireNonNull(broker);
  }

  Replicas replicas() {
    return broker().replicas();
  }

  void checkAfterAction(Runnable check) {
    checks.add(check);
  }

  /** Fails the simulation at the end of the action. */
  void fail(String what) {
    checkAfterAction(() -> {
      throw new AssertionError("broker %s %s".formatted(machine.id(), what));
    });
  }

  /** Shows the observer what the last action has changed. */
  void afterAction() {
    if (broker != null) {
      broker.afterAction();
    }
    if (!isFailing && !machine.isDying() && restarts.actorCount() > 0) {
      fail("has a failed actor: " + restarts.recent());
    }
    while (!checks.isEmpty()) {
      checks.removeFirst().run();
    }
    // A stopping actor unwatches others in the order of their ids, which Akka draws at random.
    if (isFailing && RunningActors.isStoppingTree(system)) {
      restart();
    }
  }
}
