package dev.ritsem.simulation;

import akka.actor.AbstractScheduler;
import akka.actor.BootstrapSetup;
import akka.actor.Cancellable;
import akka.actor.setup.ActorSystemSetup;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import akka.dispatch.DispatcherPrerequisites;
import akka.dispatch.ExecutorServiceConfigurator;
import akka.dispatch.ExecutorServiceFactory;
import akka.event.Logging;
import akka.event.LoggingAdapter;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValue;
import dev.ritsem.broker.metadata.controller.ControllerThread;
import dev.ritsem.broker.metadata.quorum.QuorumSetup;
import dev.ritsem.broker.replication.dispatch.EventLoopsSetup;
import dev.ritsem.broker.replication.journal.LocalJournalSetup;
import dev.ritsem.node.internal.akka.SingleNodeAkkaConfig;
import java.net.URL;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Enumeration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadFactory;
import org.jspecify.annotations.Nullable;
import scala.concurrent.ExecutionContext;
import scala.concurrent.duration.FiniteDuration;

/**
 * The actor system of a simulated broker process. It has the configuration of a real node, but no
 * thread: its dispatchers are {@link SimulatedThreads}, and its timers are those of the {@link
 * Machine}. So it needs no shutdown, and is garbage once its process has ended.
 */
final class SimulatedActorSystem {
  private static final String BLOCKING = "simulated-blocking";

  // So small that every run closes and compacts journal segments, and writes snapshots.
  private static final int JOURNAL_SEGMENT_BYTES = 2_048;
  private static final int EVENTS_PER_SNAPSHOT = 10;

  private static final Config CONFIG = withSimulatedThreads(nodeConfig());
  private static final ClassLoader WITHOUT_RESOURCES = new WithoutResources();

  private SimulatedActorSystem() {}

  static ActorSystem<Void> start(BrokerProcess process, Path decisions, QuorumSetup quorum) {
    Machine machine = process.machine();
    SimulatedThreads threads = process.threads();
    Config config = process.cluster().mutation().actorConfig(CONFIG);
    ActorSystem<Void> system =
        ActorSystem.create(
            Behaviors.empty(),
            "ritsem",
            ActorSystemSetup.create(
                BootstrapSetup.create(
                    Optional.of(WITHOUT_RESOURCES), Optional.of(config), Optional.empty()),
                threads,
                quorum,
                new ObservedJournal.Owner(process),
                new EventLoopsSetup(threads.eventLoops(), threads.pool()),
                new LocalJournalSetup(machine.disk(), decisions, machine.clock())));
    ((Timers) system.classicSystem().scheduler()).machine = machine;
    return system;
  }

  /** Any logger but this one is an actor, for whose start Akka would block. */
  private static Config nodeConfig() {
    return SingleNodeAkkaConfig.of(
        ConfigFactory.parseMap(
            Map.of(
                "akka.loggers",
                List.of(Logging.StandardOutLogger.class.getName()),
                "akka.use-slf4j",
                false,
                "akka.loglevel",
                "OFF",
                "akka.library-extensions",
                List.of(),
                "ritsem.journal.class",
                ObservedJournal.class.getName(),
                "ritsem.journal.segment-bytes",
                JOURNAL_SEGMENT_BYTES,
                "ritsem.snapshots.events-per-snapshot",
                EVENTS_PER_SNAPSHOT,
                "akka.scheduler.implementation",
                Timers.class.getName())),
        SimulatedThreads.EVENT_LOOPS);
  }

  private static Config withSimulatedThreads(Config node) {
    Map<String, Object> changes = new HashMap<>();
    for (Map.Entry<String, ConfigValue> entry : node.entrySet()) {
      String executor = String.valueOf(entry.getValue().unwrapped());
      boolean isPool =
          executor.endsWith("-executor") || executor.equals(ControllerThread.class.getName());
      if (entry.getKey().endsWith(".executor") && isPool) {
        changes.put(entry.getKey(), Pools.class.getName());
        changes.put(
            entry.getKey().replaceFirst("executor$", BLOCKING),
            executor.equals("thread-pool-executor"));
      }
      if (entry.getKey().endsWith(".throughput-deadline-time")) {
        // Akka measures it with the real clock. In simulated time, a message takes none.
        changes.put(entry.getKey(), "0 ms");
      }
    }
    return ConfigFactory.parseMap(changes).withFallback(node);
  }

  /** Keeps Akka from reading the defaults and manifests of all jars at each start. */
  private static final class WithoutResources extends ClassLoader {
    WithoutResources() {
      super(SimulatedActorSystem.class.getClassLoader());
    }

    @Override
    public Enumeration<URL> getResources(String name) {
      return Collections.emptyEnumeration();
    }
  }

  /** The executor of all dispatchers that are not event loops. Akka creates it by reflection. */
  public static final class Pools extends ExecutorServiceConfigurator {
    private final ExecutorService pool;

    public Pools(Config config, DispatcherPrerequisites prerequisites) {
      super(config, prerequisites);
      SimulatedThreads threads =
          prerequisites.settings().setup().get(SimulatedThreads.class).orElseThrow();
      this.pool = config.getBoolean(BLOCKING) ? threads.blockingPool() : threads.pool();
    }

    @Override
    public ExecutorServiceFactory createExecutorServiceFactory(String id, ThreadFactory threads) {
      return () -> pool;
    }
  }

  /** Akka's scheduler. Akka creates it by reflection, and sets no timer while it starts. */
  public static final class Timers extends AbstractScheduler {
    private static final double PER_SECOND_MAX = 1_000;
    private static final long NANOS_PER_MS = 1_000_000;

    private @Nullable Machine machine;

    @SuppressWarnings("UnusedVariable")
    public Timers(Config config, LoggingAdapter log, ThreadFactory threads) {}

    @Override
    public Cancellable scheduleOnce(
        FiniteDuration delay, Runnable task, ExecutionContext executor) {
      Timer timer = new Timer();
      after(delay, timer, () -> executor.execute(task));
      return timer;
    }

    @Override
    @SuppressWarnings("deprecation")
    public Cancellable schedule(
        FiniteDuration initialDelay,
        FiniteDuration interval,
        Runnable task,
        ExecutionContext executor) {
      Timer timer = new Timer();
      repeat(initialDelay, interval, timer, () -> executor.execute(task));
      return timer;
    }

    private void repeat(FiniteDuration delay, FiniteDuration interval, Timer timer, Runnable task) {
      after(
          delay,
          timer,
          () -> {
            task.run();
            repeat(interval, interval, timer, task);
          });
    }

    private void after(FiniteDuration delay, Timer timer, Runnable task) {
      Objects.requireNonNull(machine)
          .afterMs(
              Math.floorDiv(delay.toNanos() + NANOS_PER_MS - 1, NANOS_PER_MS),
              () -> {
                if (!timer.isCancelled()) {
                  task.run();
                }
              });
    }

    @Override
    public double maxFrequency() {
      return PER_SECOND_MAX;
    }
  }

  private static final class Timer implements Cancellable {
    private boolean cancelled;

    @Override
    public boolean cancel() {
      boolean first = !cancelled;
      cancelled = true;
      return first;
    }

    @Override
    public boolean isCancelled() {
      return cancelled;
    }
  }
}
