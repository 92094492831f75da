package dev.ritsem.broker.replication.hosting;

import akka.Done;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import dev.ritsem.base.BrokerId;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.base.config.Setting;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.limit.TokenBucket;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.log.config.LogSettings;
import dev.ritsem.broker.log.disk.LogIoException;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.replication.ReplicationSettings;
import dev.ritsem.broker.replication.healing.SelfHealing;
import dev.ritsem.broker.replication.hosting.ReplicaDirectory.Checkpoint;
import dev.ritsem.broker.replication.replica.ReplicaHandle;
import dev.ritsem.broker.replication.replica.ReplicaRegistry;
import dev.ritsem.broker.supervision.Supervised;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Periodic tasks of one log directory: checks open files, writes checkpoint files, removes deleted
 * files, runs the cleaner, and closes the directory at shutdown. One task at a time, on the
 * blocking-I/O dispatcher.
 */
final class LogDirectoryMaintenance extends AbstractBehavior<LogDirectoryMaintenance.Command> {
  private static final Logger logger = LoggerFactory.getLogger(LogDirectoryMaintenance.class);

  /** How long a file may stay after its delete delay; less if that delay is short. */
  private static final Duration REMOVAL_INTERVAL_MAX = Duration.ofSeconds(15);

  private static final Duration REMOVAL_INTERVAL_MIN = Duration.ofMillis(100);

  sealed interface Command {}

  /** From the supervisor, when no replica is left: close the directory, then stop. */
  record Close(Set<ReplicaHandle> closedCleanly, CompletableFuture<Done> done) implements Command {}

  private record CleanerStopped() implements Command {}

  private record WorkDue(Work work) implements Command {}

  private record WorkDone(Work work, @Nullable Throwable failure) implements Command {}

  /** In order of urgency. */
  private enum Work {
    FILE_CHECK,
    HIGH_WATERMARKS,
    RECOVERY_POINTS,
    LOG_START_OFFSETS,
    REMOVAL,
    CLOSE
  }

  /**
   * The parts that it needs.
   *
   * @param directories how many the node has
   * @param compactions their common throttle
   * @param allOpened complete when the registry has all replicas of the broker; before that,
   *     nothing replaces the checkpoints, and a stop is not an orderly one
   * @param supervisor gets the faults
   */
  record Parts(
      BrokerId self,
      Supplier<Settings> settings,
      Supplier<ClusterImage> image,
      ReplicaDirectory directory,
      int directories,
      TokenBucket compactions,
      ReplicaRegistry registry,
      Clock clock,
      LongSupplier salts,
      Executor blockingIo,
      CompletableFuture<Done> allOpened,
      LongSupplier brokerEpoch,
      ActorRef<ReplicaSupervisor.Command> supervisor) {}

  private final Parts parts;
  private final ReplicaDirectory directory;
  private final TimerScheduler<Command> timers;
  private final ActorRef<LogCleaner.Command> cleaner;
  private final Set<Work> due = EnumSet.noneOf(Work.class);
  private final OpenFileChecks fileChecks;
  private @Nullable Work running;
  private @Nullable Close closing;

  private LogDirectoryMaintenance(
      ActorContext<Command> context, TimerScheduler<Command> timers, Parts parts) {
    super(context);
    this.parts = parts;
    this.directory = parts.directory();
    this.fileChecks = new OpenFileChecks(directory);
    this.timers = timers;
    this.cleaner =
        Supervised.child(
            context,
            LogCleaner.create(
                new LogCleaner.Parts(
                    directory,
                    parts.directories(),
                    parts.compactions(),
                    parts.settings(),
                    parts.image(),
                    parts.registry(),
                    parts.clock(),
                    parts.salts(),
                    parts.blockingIo())),
            "cleaner");
    every(OpenFileChecks.INTERVAL, Work.FILE_CHECK);
    every(ReplicationSettings.HIGH_WATERMARK_CHECKPOINT_INTERVAL_MS, Work.HIGH_WATERMARKS);
    every(LogSettings.FLUSH_OFFSET_CHECKPOINT_INTERVAL_MS, Work.RECOVERY_POINTS);
    every(LogSettings.FLUSH_START_OFFSET_CHECKPOINT_INTERVAL_MS, Work.LOG_START_OFFSETS);
    every(
        removalInterval(parts.settings().get().get(LogSettings.SEGMENT_DELETE_DELAY_MS)),
        Work.REMOVAL);
  }

  /** A failure restarts the node, because it may still be writing a checkpoint. */
  static Behavior<Command> create(Parts parts) {
    return Behaviors.setup(context ->
        Behaviors.withTimers(timers -> new LogDirectoryMaintenance(context, timers, parts)));
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(WorkDue.class, this::onWorkDue)
        .onMessage(WorkDone.class, this::onWorkDone)
        .onMessage(Close.class, this::onClose)
        .onMessage(CleanerStopped.class, message -> onCleanerStopped())
        .build();
  }

  private Behavior<Command> onWorkDue(WorkDue message) {
    due.add(message.work());
    workOn();
    return this;
  }

  private Behavior<Command> onClose(Close close) {
    closing = close;
    timers.cancelAll();
    due.clear();
    CompletableFuture<Done> stopped = new CompletableFuture<>();
    getContext().unwatch(cleaner);
    cleaner.tell(new LogCleaner.Stop(stopped));
    getContext().pipeToSelf(stopped, (done, fault) -> new CleanerStopped());
    return this;
  }

  private Behavior<Command> onCleanerStopped() {
    due.add(Work.CLOSE);
    workOn();
    return this;
  }

  private void workOn() {
    if (running == null && !due.isEmpty()) {
      Work next = due.iterator().next();
      due.remove(next);
      running = next;
      Close last = closing;
      getContext()
          .pipeToSelf(
              CompletableFuture.runAsync(
                  () -> work(next, last), directory.threads().of(parts.blockingIo())),
              (nothing, failure) -> new WorkDone(next, CompletionCause.ofNullable(failure)));
    }
  }

  private Behavior<Command> onWorkDone(WorkDone done) {
    running = null;
    if (done.work() == Work.CLOSE && closing != null) {
      return closed(closing.done(), done.failure());
    }
    if (done.failure() instanceof LogIoException fault) {
      report(done.work(), fault);
    } else if (done.failure() != null) {
      logger.error("{}: {} failed", directory.path(), done.work(), done.failure());
    }
    workOn();
    return this;
  }

  /** The next run retries; until then a restart scans more of the logs. */
  private void report(Work work, LogIoException fault) {
    String what = work + " failed";
    logger.warn("{}: {}", directory.path(), what, fault);
    parts.supervisor().tell(new ReplicaSupervisor.DirectoryFaulted(directory, what, fault));
  }

  private static Behavior<Command> closed(CompletableFuture<Done> done, @Nullable Throwable fault) {
    if (fault == null) {
      done.complete(Done.getInstance());
    } else {
      done.completeExceptionally(fault);
    }
    return Behaviors.stopped();
  }

  /** On the blocking-I/O dispatcher. */
  private void work(Work work, @Nullable Close last) {
    List<ReplicaHandle> here = replicas();
    switch (work) {
      case FILE_CHECK -> fileChecks.run(here);
      case REMOVAL -> {
        long strayRetentionMs = parts.settings().get().get(LogSettings.STRAY_RETENTION_MS);
        directory.removeDeleted(
            here.stream().map(ReplicaHandle::log).filter(Objects::nonNull).toList(),
            strayRetentionMs);
        if (strayRetentionMs >= 0) {
          directory.removeSpares(here.stream().filter(this::mayDropSpares));
        }
      }
      case CLOSE ->
          directory.close(
              here,
              last != null && areAllClosed(here, last.closedCleanly()),
              parts.brokerEpoch().getAsLong());
      case HIGH_WATERMARKS -> write(Checkpoint.HIGH_WATERMARKS, here);
      case RECOVERY_POINTS -> write(Checkpoint.RECOVERY_POINTS, here);
      case LOG_START_OFFSETS -> write(Checkpoint.LOG_START_OFFSETS, here);
    }
  }

  private boolean mayDropSpares(ReplicaHandle replica) {
    if (replica.status().config().removalLagMs() == Long.MAX_VALUE
        || !(replica.isIdle() || (replica.log() != null && !replica.isSuspect()))) {
      return false;
    }
    PartitionRegistration partition =
        SelfHealing.Parts.registration(parts.image().get(), replica.id(), parts.self());
    // Without the lease, the image may be from before the replica left the ISR.
    return partition != null
        && replica.holdsLease()
        && partition.isr().contains(parts.self())
        && partition.leader() != null
        && replica.lag() == 0;
  }

  private List<ReplicaHandle> replicas() {
    return parts.registry().all().stream().filter(one -> one.home() == directory).toList();
  }

  private boolean areAllClosed(List<ReplicaHandle> here, Set<ReplicaHandle> closedCleanly) {
    return parts.allOpened().isDone()
        && here.stream().allMatch(one -> one.hasClosedLog() || closedCleanly.contains(one));
  }

  /** A checkpoint replaces the previous one, so it is only written when all logs are open. */
  private void write(Checkpoint checkpoint, List<ReplicaHandle> here) {
    if (parts.allOpened().isDone() && here.stream().noneMatch(ReplicaHandle::isOpening)) {
      directory.write(checkpoint, () -> directory.checkpointed(replicas()));
    }
  }

  private void every(Setting<? extends Number> interval, Work work) {
    every(Duration.ofMillis(parts.settings().get().get(interval).longValue()), work);
  }

  private static Duration removalInterval(long deleteDelayMs) {
    return Duration.ofMillis(
        Math.max(
            REMOVAL_INTERVAL_MIN.toMillis(),
            Math.min(REMOVAL_INTERVAL_MAX.toMillis(), deleteDelayMs)));
  }

  private void every(Duration interval, Work work) {
    // Kafka's way to say "never" is the largest number, which Akka refuses.
    if (interval.compareTo(Duration.ofDays(365)) < 0) {
      timers.startTimerWithFixedDelay(new WorkDue(work), interval);
    }
  }
}
