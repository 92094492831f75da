package dev.ritsem.node.internal.feature;

import akka.actor.Cancellable;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.DispatcherSelector;
import dev.ritsem.base.BrokerId;
import dev.ritsem.base.LeadershipLease;
import dev.ritsem.base.concurrent.FairExecutor;
import dev.ritsem.base.concurrent.Heap;
import dev.ritsem.base.concurrent.HeapExhaustion;
import dev.ritsem.base.concurrent.PeriodicTask;
import dev.ritsem.base.concurrent.Waiter;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.config.SettingsCatalogue;
import dev.ritsem.base.limit.DirectoryThreads;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.limit.MemoryUse;
import dev.ritsem.base.time.Clock;
import dev.ritsem.base.time.ClockAndRandomness;
import dev.ritsem.base.time.Timers;
import dev.ritsem.broker.coordinator.CoordinatorLoads;
import dev.ritsem.broker.coordinator.CoordinatorLocator;
import dev.ritsem.broker.coordinator.CoordinatorRuntime;
import dev.ritsem.broker.coordinator.CoordinatorTopic;
import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.metadata.config.EffectiveSettings;
import dev.ritsem.broker.metadata.controller.Controller;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.metrics.Metrics;
import dev.ritsem.broker.replication.Partition;
import dev.ritsem.broker.replication.Replicas;
import dev.ritsem.broker.replication.ReplicationSettings;
import dev.ritsem.broker.replication.dispatch.ActorDispatchers;
import dev.ritsem.broker.server.ClientConnection;
import dev.ritsem.broker.server.plugin.ReconfigurablePlugins;
import dev.ritsem.node.internal.memory.MetadataMemory;
import dev.ritsem.wire.routing.BrokerClient;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The parts of a node that its features use.
 *
 * @param clients the connections of clients at the moment
 * @param metrics of the node, shown through JMX
 * @param handlers the registry of request handlers, and of the services that requests pass through
 * @param shutdown the registry of shutdown steps, by phase
 */
public record NodeContext(
    BrokerId nodeId,
    Configuration configuration,
    Cluster cluster,
    Machine machine,
    ActorSystem<?> system,
    CoordinatorLoads coordinatorLoads,
    Replicas replicas,
    MetadataMemory metadataMemory,
    Supplier<List<ClientConnection>> clients,
    Metrics metrics,
    RequestHandlers handlers,
    StopOrder shutdown) {
  /**
   * The node's settings.
   *
   * @param effective the settings as they are now
   * @param catalogue all settings that the node declares
   * @param plugins the plugins that follow changed settings
   */
  public record Configuration(
      EffectiveSettings effective, SettingsCatalogue catalogue, ReconfigurablePlugins plugins) {}

  /**
   * The cluster as this node knows it.
   *
   * @param id also before this node has an image
   * @param controller completes a change when this node's image and replicas contain it
   * @param brokers sends requests to all brokers
   * @param suspected brokers without heartbeats at the moment; metadata responses name no leader
   *     there
   * @param voters the number of voters
   * @param emptyVoters see {@link dev.ritsem.node.internal.cluster.NodeControl#emptyVoters}
   * @param lease held while this broker may act as a leader
   */
  public record Cluster(
      String id,
      ImagePublisher images,
      Controller controller,
      BrokerClient brokers,
      Predicate<BrokerId> suspected,
      int voters,
      Supplier<List<BrokerId>> emptyVoters,
      LeadershipLease lease) {}

  /**
   * What the node runs on.
   *
   * @param eventLoops the number of event loops
   */
  public record Machine(
      int eventLoops, Disk disk, Heap heap, MemoryBudget memory, ClockAndRandomness sources) {}

  private static final Logger log = LoggerFactory.getLogger(NodeContext.class);

  // What almost every feature uses.

  /** The settings at the node's start. */
  public Settings settings() {
    return configuration.effective().atStart();
  }

  public Clock clock() {
    return machine.sources().clock();
  }

  public MemoryBudget memory() {
    return machine.memory();
  }

  public ImagePublisher images() {
    return cluster.images();
  }

  public Controller controller() {
    return cluster.controller();
  }

  /** Runs what reads or writes files. An error ends one task; Akka would end the node. */
  public Executor blockingIo() {
    return blockingIoOf(system);
  }

  /** The same before there is a context. */
  public static Executor blockingIoOf(ActorSystem<?> system) {
    return containingErrors(system.dispatchers().lookup(ActorDispatchers.blockingIo()));
  }

  /**
   * For one kind of administrative request that may block, as on a hung disk or a name server. It
   * gets two threads of {@link #blockingIo}, so that flushes do not wait behind a flood of it.
   */
  FairExecutor blockingIoInTurn() {
    return FairExecutor.inOrder(blockingIo(), 2);
  }

  /**
   * Runs reads that clients cause, in any log directory. Its queue is in order, so each kind of
   * read must limit how many tasks it has there.
   */
  Executor blockingReads() {
    return containingErrors(replicas.threadsOfAnyDirectory().of(readPool()));
  }

  /** For one kind of reads, which may use all threads that a partition's log directory has. */
  Function<Partition, FairExecutor> blockingReadsInTurn() {
    int threadsMax = settings().get(ReplicationSettings.BACKGROUND_THREADS);
    Map<DirectoryThreads, FairExecutor> turns = new ConcurrentHashMap<>();
    return partition ->
        turns.computeIfAbsent(
            partition.threads(),
            directory ->
                FairExecutor.inOrder(containingErrors(directory.of(readPool())), threadsMax));
  }

  private Executor readPool() {
    return system
        .dispatchers()
        .lookup(DispatcherSelector.fromConfig(ActorDispatchers.BLOCKING_READS));
  }

  private static Executor containingErrors(Executor dispatcher) {
    return task ->
        dispatcher.execute(() -> {
          try {
            task.run();
          } catch (Error e) {
            log.error("A task failed", e);
            HeapExhaustion.report(e);
          }
        });
  }

  /** Runs a task again and again until the node ends, for the first time after the interval. */
  void every(Duration interval, Runnable task) {
    Cancellable timer =
        system
            .scheduler()
            .scheduleWithFixedDelay(
                interval,
                interval,
                PeriodicTask.of("run a periodic task", task),
                system.executionContext());
    shutdown.onEnd(timer::cancel);
  }

  Timers timers() {
    return timersOf(system);
  }

  /** The scheduler of an actor system, for code that does not know Akka. */
  public static Timers timersOf(ActorSystem<?> system) {
    return (delayMs, task) -> afterMs(system, delayMs, task);
  }

  /** Like {@link Timers#afterMs}, for a task that may be cancelled. */
  static Waiter afterMs(ActorSystem<?> system, long delayMs, Runnable task) {
    try {
      Cancellable timer =
          system
              .scheduler()
              .scheduleOnce(Duration.ofMillis(delayMs), task, system.executionContext());
      return timer::cancel;
    } catch (IllegalStateException terminated) {
      throw new RejectedExecutionException("The node has stopped", terminated);
    }
  }

  /** What the coordinators of any kind need; they are spread over the event loops. */
  public CoordinatorRuntime.Parts coordinatorParts(MemoryUse use) {
    return new CoordinatorRuntime.Parts(
        nodeId,
        images(),
        replicas,
        cluster.lease(),
        clock(),
        coordinatorLoads.of(use),
        partition -> ActorDispatchers.eventLoopOf(partition, machine.eventLoops()),
        memory(),
        use);
  }

  /**
   * Finds the coordinators whose state is in a topic, and creates the topic when it is first
   * needed.
   */
  public CoordinatorLocator coordinatorLocator(CoordinatorTopic topic) {
    return new CoordinatorLocator(topic, images(), controller(), clock());
  }
}
