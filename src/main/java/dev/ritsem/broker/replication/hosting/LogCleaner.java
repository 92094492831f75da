package dev.ritsem.broker.replication.hosting;

import akka.Done;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.limit.PeakMemory;
import dev.ritsem.base.limit.TokenBucket;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.log.CleanableLog;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.compaction.CleanerLimits;
import dev.ritsem.broker.log.compaction.LogCompaction;
import dev.ritsem.broker.log.config.CleanerSettings;
import dev.ritsem.broker.log.directory.DiskReserve;
import dev.ritsem.broker.log.disk.LogIoException;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import dev.ritsem.broker.replication.replica.LogHome;
import dev.ritsem.broker.replication.replica.LogWorkers;
import dev.ritsem.broker.replication.replica.ReplicaHandle;
import dev.ritsem.broker.replication.replica.ReplicaRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compacts the logs of one log directory, of leaders and followers: periodically selects the next
 * ones by {@link OverdueShare} and {@link CleaningTurns}, up to {@code log.cleaner.threads} at
 * once. A {@code LogWorker} runs each.
 *
 * <p>A damaged log is skipped until it is repaired. After a disk error the cleaner retries later.
 */
final class LogCleaner extends AbstractBehavior<LogCleaner.Command> {
  private static final Logger logger = LoggerFactory.getLogger(LogCleaner.class);

  /** Akka refuses timers of many months, and the setting may be lowered again. */
  private static final long BACKOFF_MS_MAX = Duration.ofDays(1).toMillis();

  /** In the memory budget. */
  private static final String ACCOUNT = "(compaction)";

  sealed interface Command {}

  /** From {@link LogDirectoryMaintenance}: end all compactions, complete, then stop. */
  record Stop(CompletableFuture<Done> done) implements Command {}

  private record ScanDue() implements Command {}

  private record GrowthCheckDue() implements Command {}

  private record SpaceCheckDue() implements Command {}

  private record Scanned(List<Found> found, @Nullable Throwable fault) implements Command {}

  private record Ended(
      RunningCompaction run, @Nullable LogCompaction done, @Nullable Throwable fault)
      implements Command {}

  private record Checkpointed(RunningCompaction run, @Nullable Throwable fault)
      implements Command {}

  /**
   * What the cleaner is built with.
   *
   * @param cleaners how many the node has; they share its memory for compaction and the throttle
   */
  record Parts(
      LogHome directory,
      int cleaners,
      TokenBucket throttle,
      Supplier<Settings> settings,
      Supplier<ClusterImage> image,
      ReplicaRegistry registry,
      Clock clock,
      LongSupplier salts,
      Executor blockingIo) {}

  /** A log that is dirty enough. */
  private record Found(ReplicaHandle partition, CleanableLog target) {}

  /** One compaction. */
  private record RunningCompaction(
      Found found, long sinceNanos, LogWorkers.Started<LogCompaction> work) {
    TopicPartition name() {
      return found.partition().id().topicPartition();
    }
  }

  private final Parts parts;
  private final TimerScheduler<Command> timers;
  private final Executor threads;
  private final LogWorkers workers;
  private final InternalLogGrowth growth;

  /** Dynamic, like all settings below {@link CleanerSettings#ENABLE}. */
  private Settings settings;

  /** Running compactions, by partition name: a deleted topic and its successor share a path. */
  private final Map<TopicPartition, RunningCompaction> runs = new HashMap<>();

  /** Logs that had an I/O error, the oldest failure first. They must not keep others waiting. */
  private final Set<TopicPartition> failing = new LinkedHashSet<>();

  private final OverdueShare overdueShare = new OverdueShare();
  private final CleaningTurns overdueTurns = new CleaningTurns();
  private final CleaningTurns otherTurns = new CleaningTurns();

  private boolean scanning;
  private @Nullable CompletableFuture<Done> stopped;

  private LogCleaner(ActorContext<Command> context, TimerScheduler<Command> timers, Parts parts) {
    super(context);
    this.timers = timers;
    this.parts = parts;
    this.settings = parts.settings().get();
    this.threads = parts.directory().threads().of(parts.blockingIo());
    this.workers =
        new LogWorkers(
            context,
            parts.blockingIo(),
            parts.clock(),
            () -> parts.settings().get().get(CleanerSettings.IO_MAX_BYTES_PER_SECOND),
            parts.throttle());
    this.growth = new InternalLogGrowth(parts.registry());
    if (settings.get(CleanerSettings.ENABLE)) {
      timers.startTimerWithFixedDelay(new GrowthCheckDue(), InternalLogGrowth.INTERVAL);
    }
    scheduleScan();
  }

  /** A failure restarts the node, because its compactions may be half done. */
  static Behavior<Command> create(Parts parts) {
    return Behaviors.setup(
        context -> Behaviors.withTimers(timers -> new LogCleaner(context, timers, parts)));
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(SpaceCheckDue.class, due -> onSpaceCheckDue())
        .onMessage(ScanDue.class, message -> onScanDue())
        .onMessage(GrowthCheckDue.class, due -> onGrowthCheckDue())
        .onMessage(Scanned.class, this::onScanned)
        .onMessage(Ended.class, this::onEnded)
        .onMessage(Checkpointed.class, this::onCheckpointed)
        .onMessage(Stop.class, this::onStop)
        .build();
  }

  // Which logs.

  private Behavior<Command> onGrowthCheckDue() {
    return growth.isQuick() ? onScanDue() : this;
  }

  private Behavior<Command> onScanDue() {
    settings = parts.settings().get();
    if (scanning || stopped != null) {
      return this;
    }
    if (runs.size() >= runsMax()) {
      // Not all compactions look for the next log when they end.
      scheduleScan();
    } else {
      scanning = true;
      Set<TopicPartition> underWay = Set.copyOf(runs.keySet());
      getContext()
          .pipeToSelf(
              CompletableFuture.supplyAsync(() -> scan(underWay), threads),
              (found, fault) -> new Scanned(found == null ? List.of() : found, fault));
    }
    return this;
  }

  /** On the blocking-I/O dispatcher. */
  @SuppressWarnings("ReferenceEquality")
  private List<Found> scan(Set<TopicPartition> underWay) {
    List<Found> found = new ArrayList<>();
    for (ReplicaHandle partition : parts.registry().all()) {
      Log log = partition.status().log();
      if (log != null
          && partition.home() == parts.directory()
          && log.config().compacts()
          && hasRoom(partition)
          && !partition.isUncleanable()
          && !log.integrity().isSuspect()
          && !log.digests().isReading()
          && !underWay.contains(partition.id().topicPartition())) {
        examine(partition, log).ifPresent(found::add);
      }
    }
    found.sort(Comparator.comparing(Found::target));
    return found;
  }

  private static boolean hasRoom(ReplicaHandle partition) {
    return partition.home().reserve().admits(DiskReserve.Writer.COMPACTION);
  }

  /** A compaction must not take the last of a disk. What it has replaced so far stays. */
  private Behavior<Command> onSpaceCheckDue() {
    runs.values().stream()
        .filter(run -> !hasRoom(run.found().partition()))
        .forEach(run -> run.work().cancel());
    if (runs.isEmpty()) {
      timers.cancel(new SpaceCheckDue());
    }
    return this;
  }

  private static Optional<Found> examine(ReplicaHandle partition, Log log) {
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

  private Behavior<Command> onScanned(Scanned scanned) {
    scanning = false;
    if (scanned.fault() != null) {
      logger.warn("Cannot select logs to compact; retrying later", scanned.fault());
    }
    for (Found found : inOrder(scanned.found())) {
      if (runs.size() < runsMax() && stopped == null) {
        begin(found);
      }
    }
    scheduleScan();
    return stopIfDone();
  }

  /** The kind of logs whose time it is, then the other kind, and the failing logs last. */
  private List<Found> inOrder(List<Found> byUrgency) {
    List<Found> overdue = new ArrayList<>();
    List<Found> others = new ArrayList<>();
    Map<TopicPartition, Found> failed = new HashMap<>();
    for (Found found : byUrgency) {
      TopicPartition name = found.partition().id().topicPartition();
      if (failing.contains(name)) {
        failed.put(name, found);
      } else {
        (found.target().overdue() ? overdue : others).add(found);
      }
    }
    failing.retainAll(failed.keySet());
    Stream<Found> healthy =
        overdueShare.isNext(!overdue.isEmpty(), !others.isEmpty(), parts.clock().nanoTime())
            ? Stream.concat(inTurns(overdue, overdueTurns), others.stream())
            : Stream.concat(inTurns(others, otherTurns), overdue.stream());
    return Stream.concat(healthy, failing.stream().map(failed::get)).toList();
  }

  /** Topics in turns, and the logs of each by urgency. */
  private Stream<Found> inTurns(List<Found> byUrgency, CleaningTurns turns) {
    Map<String, List<Found>> byTopic = new LinkedHashMap<>();
    for (Found found : byUrgency) {
      byTopic
          .computeIfAbsent(found.partition().id().topic(), first -> new ArrayList<>())
          .add(found);
    }
    return turns.order(byTopic.keySet(), parts.clock().nanoTime()).stream()
        .map(byTopic::get)
        .flatMap(List::stream);
  }

  private void scheduleScan() {
    if (settings.get(CleanerSettings.ENABLE) && stopped == null) {
      long backoffMs =
          Math.max(1, Math.min(BACKOFF_MS_MAX, settings.get(CleanerSettings.BACKOFF_MS)));
      timers.startSingleTimer(new ScanDue(), Duration.ofMillis(backoffMs));
    }
  }

  private int runsMax() {
    return settings.get(CleanerSettings.ENABLE) ? settings.get(CleanerSettings.THREADS) : 0;
  }

  // One log.

  private void begin(Found found) {
    ReplicaHandle partition = found.partition();
    CleanerLimits limits = CleanerLimits.of(settings, parts.cleaners());
    PeakMemory memory = new PeakMemory(partition.memory().transients(), ACCOUNT);
    long salt = parts.salts().getAsLong();
    boolean deletionsExpire = areAllInSync(partition);
    CompletionStage<Optional<LogCompaction>> begun =
        partition.runOnLog(
            "a compaction",
            log -> LogCompaction.begin(log, found.target(), limits, memory, salt, deletionsExpire));
    RunningCompaction run =
        new RunningCompaction(found, parts.clock().nanoTime(), workers.start(partition, begun));
    runs.put(run.name(), run);
    timers.startTimerWithFixedDelay(new SpaceCheckDue(), DiskReserve.INTERVAL);
    failing.remove(run.name());
    getContext()
        .pipeToSelf(
            run.work().end(),
            (done, fault) -> new Ended(run, done == null ? null : done.orElse(null), fault));
  }

  /**
   * A replica that never got a tombstone would keep the value, and one without a marker would end
   * the transaction with the producer's next one.
   */
  private boolean areAllInSync(ReplicaHandle partition) {
    PartitionRegistration known =
        TopicsImage.of(parts.image().get()).partition(partition.id().topicPartition());
    return known != null && known.isr().containsAll(known.replicas());
  }

  private Behavior<Command> onEnded(Ended ended) {
    RunningCompaction run = ended.run();
    LogCompaction done = ended.done();
    if (done == null) {
      return end(run, ended.fault());
    }
    LogCompaction.Result result = done.result();
    tell(run, result);
    getContext()
        .pipeToSelf(
            CompletableFuture.runAsync(
                () -> parts.directory().checkpointCleaned(done, result.cleanedUpToOffset()),
                threads),
            (nothing, fault) -> new Checkpointed(run, fault));
    return this;
  }

  private Behavior<Command> onCheckpointed(Checkpointed checkpointed) {
    if (checkpointed.fault() == null) {
      getContext().getSelf().tell(new ScanDue());
    }
    return end(checkpointed.run(), checkpointed.fault());
  }

  private Behavior<Command> end(RunningCompaction run, @Nullable Throwable fault) {
    runs.remove(run.name());
    if (fault != null) {
      failed(run, fault);
    }
    return stopIfDone();
  }

  private void tell(RunningCompaction run, LogCompaction.Result done) {
    long tookMs = Duration.ofNanos(parts.clock().nanoTime() - run.sinceNanos()).toMillis();
    logger.debug(
        "{}: compacted offsets {} to {} in {} ms, from {} to {} bytes",
        run.name(),
        run.found().target().firstDirtyOffset(),
        done.cleanedUpToOffset(),
        tookMs,
        done.bytesBefore(),
        done.bytesAfter());
  }

  private void failed(RunningCompaction run, @Nullable Throwable fault) {
    Throwable cause = CompletionCause.ofNullable(fault);
    if (cause instanceof LogIoException) {
      failing.add(run.name());
      logger.warn("{}: compaction failed; retrying later", run.name(), cause);
    } else {
      run.found().partition().markUncleanable();
      logger.error(
          "{}: compaction failed and is suspended until the log is repaired or the node"
              + " restarts",
          run.name(),
          cause);
    }
  }

  // The end.

  private Behavior<Command> onStop(Stop stop) {
    stopped = stop.done();
    timers.cancelAll();
    runs.values().forEach(run -> run.work().cancel());
    return stopIfDone();
  }

  private Behavior<Command> stopIfDone() {
    if (stopped == null || scanning || !runs.isEmpty()) {
      return this;
    }
    stopped.complete(Done.getInstance());
    return Behaviors.stopped();
  }
}
