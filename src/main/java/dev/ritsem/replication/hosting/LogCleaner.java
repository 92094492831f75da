package dev.ritsem.replication.hosting;

import akka.Done;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import dev.ritsem.config.Settings;
import dev.ritsem.log.CleanableLog;
import dev.ritsem.log.CleanerLimits;
import dev.ritsem.log.Log;
import dev.ritsem.log.LogCompaction;
import dev.ritsem.log.config.CleanerSettings;
import dev.ritsem.log.disk.IoThrottle;
import dev.ritsem.log.disk.LogIoException;
import dev.ritsem.model.Clock;
import dev.ritsem.model.CompletionCause;
import dev.ritsem.model.TopicPartition;
import dev.ritsem.replication.PartitionHandle;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compacts the logs of compacted topics, of leaders and followers: periodically selects the most
 * urgent ones, up to {@code log.cleaner.threads} at once. Each step runs on the blocking-I/O
 * dispatcher; the log's owner starts the compaction and installs the segments.
 *
 * <p>A damaged log is skipped until the node restarts. After a disk error the cleaner retries
 * later.
 */
final class LogCleaner extends AbstractBehavior<LogCleaner.Command> {
  private static final Logger logger = LoggerFactory.getLogger(LogCleaner.class);

  sealed interface Command {}

  /** From {@link LogDirectoryMaintenance}: end all compactions, complete, then stop. */
  record Stop(CompletableFuture<Done> done) implements Command {}

  private record LookDue() implements Command {}

  private record Looked(List<Found> found, @Nullable Throwable fault) implements Command {}

  private record Begun(Run run, Optional<LogCompaction> cleaning) implements Command {}

  private record StepDone(Run run, LogCompaction.@Nullable Step step, @Nullable Throwable fault)
      implements Command {}

  private record StepDue(Run run) implements Command {}

  private record Replaced(Run run, long bytes) implements Command {}

  private record Finished(Run run, @Nullable Throwable fault) implements Command {}

  /** What the cleaner is built with. */
  record Parts(
      Supplier<Settings> settings, ReplicaRegistry registry, Clock clock, Executor blockingIo) {}

  /** A log that is dirty enough. */
  private record Found(PartitionHandle partition, CleanableLog target) {}

  /** One compaction. */
  private static final class Run {
    private final PartitionHandle partition;
    private final CleanableLog target;
    private final long sinceNanos;
    private @Nullable LogCompaction cleaning;
    private boolean resting;

    Run(Found found, long sinceNanos) {
      this.partition = found.partition();
      this.target = found.target();
      this.sinceNanos = sinceNanos;
    }

    TopicPartition name() {
      return partition.id().topicPartition();
    }
  }

  private final Parts parts;
  private final TimerScheduler<Command> timers;
  private final IoThrottle throttle;

  /** Dynamic, like all settings below {@link CleanerSettings#ENABLE}. */
  private Settings settings;

  /** Running compactions, by partition name: a deleted topic and its successor share a path. */
  private final Map<TopicPartition, Run> runs = new HashMap<>();

  private boolean looking;
  private @Nullable CompletableFuture<Done> stopped;

  private LogCleaner(ActorContext<Command> context, TimerScheduler<Command> timers, Parts parts) {
    super(context);
    this.timers = timers;
    this.parts = parts;
    this.settings = parts.settings().get();
    this.throttle = new IoThrottle(parts.clock());
    lookLater();
  }

  /** An exception in this actor is a broken invariant, so it is not restarted. */
  static Behavior<Command> create(Parts parts) {
    return Behaviors.setup(
        context -> Behaviors.withTimers(timers -> new LogCleaner(context, timers, parts)));
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(LookDue.class, message -> onLookDue())
        .onMessage(Looked.class, this::onLooked)
        .onMessage(Begun.class, this::onBegun)
        .onMessage(StepDone.class, this::onStepDone)
        .onMessage(StepDue.class, this::onStepDue)
        .onMessage(Replaced.class, this::onReplaced)
        .onMessage(Finished.class, this::onFinished)
        .onMessage(Stop.class, this::onStop)
        .build();
  }

  // Which logs.

  private Behavior<Command> onLookDue() {
    settings = parts.settings().get();
    if (looking || stopped != null) {
      return this;
    }
    if (runs.size() >= runsMax()) {
      // Not all compactions look for the next log when they end.
      lookLater();
    } else {
      looking = true;
      Set<TopicPartition> underWay = Set.copyOf(runs.keySet());
      getContext()
          .pipeToSelf(
              onBlockingIo(() -> look(underWay)),
              (found, fault) -> new Looked(found == null ? List.of() : found, fault));
    }
    return this;
  }

  /** On the blocking-I/O dispatcher. */
  private List<Found> look(Set<TopicPartition> underWay) {
    List<Found> found = new ArrayList<>();
    for (PartitionHandle partition : parts.registry().all()) {
      Log log = partition.status().log();
      if (log != null
          && log.config().compacts()
          && !partition.isUncleanable()
          && !underWay.contains(partition.id().topicPartition())) {
        lookAt(partition, log).ifPresent(found::add);
      }
    }
    found.sort(Comparator.comparing(Found::target));
    return found;
  }

  private static Optional<Found> lookAt(PartitionHandle partition, Log log) {
    try {
      CleanableLog target = log.cleaning().candidate(partition.home().cleanedUpTo(log));
      return target.isWorthCleaning()
          ? Optional.of(new Found(partition, target))
          : Optional.empty();
    } catch (LogIoException e) {
      // The fault is reported where the log is used; here it is only skipped.
      logger.debug("{}: skipped by the cleaner", partition.id(), e);
      return Optional.empty();
    }
  }

  private Behavior<Command> onLooked(Looked looked) {
    looking = false;
    if (looked.fault() != null) {
      logger.warn("Cannot look for logs to compact; trying again later", looked.fault());
    }
    for (Found found : looked.found()) {
      if (runs.size() < runsMax() && stopped == null) {
        begin(new Run(found, parts.clock().nanoTime()));
      }
    }
    lookLater();
    return stopIfDone();
  }

  private void lookLater() {
    if (settings.get(CleanerSettings.ENABLE) && stopped == null) {
      long backoffMs = Math.max(1, settings.get(CleanerSettings.BACKOFF_MS));
      timers.startSingleTimer(new LookDue(), Duration.ofMillis(backoffMs));
    }
  }

  private int runsMax() {
    return settings.get(CleanerSettings.ENABLE) ? settings.get(CleanerSettings.THREADS) : 0;
  }

  // One log.

  private void begin(Run run) {
    runs.put(run.name(), run);
    getContext()
        .pipeToSelf(
            run.partition.beginCleaning(run.target, CleanerLimits.of(settings)),
            (cleaning, fault) -> new Begun(run, cleaning == null ? Optional.empty() : cleaning));
  }

  private Behavior<Command> onBegun(Begun begun) {
    Run run = begun.run();
    run.cleaning = begun.cleaning().orElse(null);
    return stepOrEnd(run);
  }

  private Behavior<Command> onStepDue(StepDue due) {
    Run run = due.run();
    if (!run.resting) {
      return this;
    }
    run.resting = false;
    return stepOrEnd(run);
  }

  private Behavior<Command> stepOrEnd(Run run) {
    LogCompaction cleaning = run.cleaning;
    if (cleaning == null) {
      return ended(run);
    }
    if (stopped != null) {
      finish(run, cleaning::abandon);
    } else {
      getContext()
          .pipeToSelf(
              onBlockingIo(cleaning::step), (step, fault) -> new StepDone(run, step, fault));
    }
    return this;
  }

  private Behavior<Command> onStepDone(StepDone done) {
    Run run = done.run();
    LogCompaction cleaning = run.cleaning;
    LogCompaction.Step step = done.step();
    if (cleaning == null || done.fault() != null) {
      failed(run, done.fault());
      return ended(run);
    }
    if (step instanceof LogCompaction.More more) {
      return rest(run, more.bytes());
    }
    if (step instanceof LogCompaction.Replace replace) {
      getContext()
          .pipeToSelf(
              run.partition.replace(replace.cleaned()),
              (replaced, fault) -> new Replaced(run, replace.bytes()));
      return this;
    }
    if (step instanceof LogCompaction.Done finished) {
      tell(run, finished);
      long upTo = finished.cleanedUpToOffset();
      finish(run, () -> run.partition.home().checkpointCleaned(cleaning, upTo));
      return this;
    }
    logger.debug("{}: the log has changed while it was compacted", run.name());
    return ended(run);
  }

  /** The compaction detects whether the segment was installed. */
  private Behavior<Command> onReplaced(Replaced replaced) {
    return rest(replaced.run(), replaced.bytes());
  }

  private Behavior<Command> rest(Run run, long bytes) {
    long restMs = throttle.restMs(bytes, settings.get(CleanerSettings.IO_MAX_BYTES_PER_SECOND));
    if (restMs <= 0 || stopped != null) {
      return stepOrEnd(run);
    }
    run.resting = true;
    timers.startSingleTimer(run, new StepDue(run), Duration.ofMillis(restMs));
    return this;
  }

  private void finish(Run run, Runnable last) {
    getContext()
        .pipeToSelf(
            CompletableFuture.runAsync(last, parts.blockingIo()),
            (nothing, fault) -> new Finished(run, fault));
  }

  private Behavior<Command> onFinished(Finished finished) {
    runs.remove(finished.run().name());
    if (finished.fault() != null) {
      failed(finished.run(), finished.fault());
    } else if (stopped == null) {
      getContext().getSelf().tell(new LookDue());
    }
    return stopIfDone();
  }

  private Behavior<Command> ended(Run run) {
    runs.remove(run.name());
    return stopIfDone();
  }

  private void tell(Run run, LogCompaction.Done done) {
    long tookMs = Duration.ofNanos(parts.clock().nanoTime() - run.sinceNanos).toMillis();
    logger.debug(
        "{}: compacted offsets {} to {} in {} ms, from {} to {} bytes",
        run.name(),
        run.target.firstDirtyOffset(),
        done.cleanedUpToOffset(),
        tookMs,
        done.bytesBefore(),
        done.bytesAfter());
  }

  private void failed(Run run, @Nullable Throwable fault) {
    Throwable cause = CompletionCause.ofNullable(fault);
    if (cause instanceof LogIoException) {
      logger.warn("{}: compaction failed; trying again later", run.name(), cause);
    } else {
      run.partition.markUncleanable();
      logger.error(
          "{}: compaction failed; not compacted again before the node restarts", run.name(), cause);
    }
  }

  // The end.

  private Behavior<Command> onStop(Stop stop) {
    stopped = stop.done();
    timers.cancelAll();
    for (Run run : List.copyOf(runs.values())) {
      if (run.resting) {
        run.resting = false;
        stepOrEnd(run);
      }
    }
    return stopIfDone();
  }

  private Behavior<Command> stopIfDone() {
    if (stopped == null || looking || !runs.isEmpty()) {
      return this;
    }
    stopped.complete(Done.getInstance());
    return Behaviors.stopped();
  }

  private <T> CompletionStage<T> onBlockingIo(Supplier<T> work) {
    return CompletableFuture.supplyAsync(work, parts.blockingIo());
  }
}
