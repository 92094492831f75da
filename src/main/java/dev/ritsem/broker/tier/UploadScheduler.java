package dev.ritsem.broker.tier;

import dev.ritsem.base.concurrent.TaskSlot;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.time.Backoff;
import dev.ritsem.base.time.ClockAndRandomness;
import dev.ritsem.broker.log.ClosedSegment;
import dev.ritsem.broker.log.read.RemoteLogState;
import dev.ritsem.broker.replication.Partition;
import dev.ritsem.broker.replication.PartitionView;
import dev.ritsem.broker.replication.Role;
import dev.ritsem.broker.tier.config.TierSettings;
import java.io.IOException;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.server.log.remote.storage.RemoteStorageException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The scheduler of one partition's uploads and expiry: one task at a time, with backoff after
 * failures. Its state belongs to the tier's timer thread, to which each task reports its end.
 */
final class UploadScheduler {
  private static final Logger logger = LoggerFactory.getLogger(UploadScheduler.class);

  /** The metadata is loaded within seconds; until then readers of old records wait. */
  private static final long NOT_LOADED_MS = 100;

  /** Each attempt costs a whole upload and download, so the usual maximum pause is too short. */
  private static final long DAMAGED_UPLOAD_PAUSE_MS_MAX = TimeUnit.HOURS.toMillis(1);

  private final TieredPartition tiered;
  private final TierThreads threads;
  private final TransferLimit copyLimit;
  private final Supplier<Settings> settings;
  private final ClockAndRandomness sources;

  /** The task that waits for a thread. The queue holds nothing else of this object. */
  private final TaskSlot queued = new TaskSlot();

  /** Also read by tasks, metrics and requests. */
  private volatile Role role = Role.OFFLINE;

  private int leaderEpoch = -1;
  private boolean led;
  private boolean expires;
  private boolean deletes;
  private boolean busy;
  private long nextNanos;

  // While busy, the fields below belong to the task.
  private boolean deleted;
  private long nextExpirationNanos;

  /** Whether an expiration has another slice, which does not wait for a pause of the copies. */
  private boolean expiresMore;

  private final CopyDelay delay;

  /** Failures in a row; only the running task counts them. */
  private int failures;

  /** The same for expirations, which have pauses of their own: copies go on meanwhile. */
  private int expirationFailures;

  /**
   * Uploads in a row that were damaged, and the time of the next one; expirations go on meanwhile.
   */
  private int damagedUploads;

  private long nextUploadNanos;

  /** The leader epoch in which nothing is copied any more. */
  private int stoppedEpoch = -1;

  UploadScheduler(
      TieredPartition tiered,
      TierThreads threads,
      TransferLimit copyLimit,
      Supplier<Settings> settings,
      ClockAndRandomness sources) {
    this.tiered = tiered;
    this.threads = threads;
    this.copyLimit = copyLimit;
    this.settings = settings;
    this.sources = sources;
    this.delay = new CopyDelay(sources.clock());
    this.nextNanos = sources.clock().nanoTime();
    this.nextExpirationNanos = nextNanos;
    tiered.log().describedBy(this::state);
  }

  /** A task with the remote storage. */
  private interface Task {
    /** Returns the pause before the next task in ms; 0 if there is more to do at once. */
    long run() throws RemoteStorageException, IOException, InterruptedException;
  }

  Partition partition() {
    return tiered.partition();
  }

  TopicIdPartition name() {
    return tiered.name();
  }

  /** Whether this object works on copies of that tiered epoch, and not on their deletion. */
  boolean isOfEpoch(int tieredEpoch) {
    return !deletes && tiered.log().tieredEpoch() == tieredEpoch;
  }

  int tieredEpoch() {
    return tiered.log().tieredEpoch();
  }

  /** Starts no further task, because the topic is deleted. */
  void stop() {
    deletes = true;
    role = Role.OFFLINE;
    if (queued.drop()) {
      busy = false;
    }
  }

  /** Whether this replica led when it was last seen with a role. */
  boolean wasLeader() {
    return led;
  }

  /** The remote log, if this replica is online and its topic is still tiered. */
  Optional<TieredLog> activeLog() {
    return role != Role.OFFLINE && !deletes ? Optional.of(tiered.log()) : Optional.empty();
  }

  boolean isDeleted() {
    return !busy && deleted;
  }

  boolean isBusy() {
    return busy;
  }

  /** How far the copy is, if this replica leads. */
  RemoteLogState state() {
    return role == Role.LEADER ? tiered.state(delay.now()) : RemoteLogState.NONE;
  }

  /** Notes the role; returns whether it is another one, or of another epoch. */
  boolean changedTo(PartitionView view) {
    if (view.role() == Role.OFFLINE || (view.role() == role && view.leaderEpoch() == leaderEpoch)) {
      return false;
    }
    role = view.role();
    leaderEpoch = view.leaderEpoch();
    led = role == Role.LEADER;
    nextNanos = sources.clock().nanoTime();
    return true;
  }

  /** See {@link TieredPartition#charge}. */
  void charge() {
    tiered.charge();
  }

  /** Starts the task that is due. */
  void runDue() {
    long now = sources.clock().nanoTime();
    boolean pauses = nextNanos - now > 0;
    if (busy
        || deletes
        || role == Role.OFFLINE
        || (pauses && !(expiresMore && role == Role.LEADER))) {
      return;
    }
    if (role == Role.LEADER) {
      // In turn, so that none of the two keeps the other from its work.
      expires = pauses || (!expires && nextExpirationNanos - now <= 0);
      int epoch = leaderEpoch;
      if (expires) {
        long copyNanos = nextNanos;
        start(threads.expirations(), () -> expireNow(copyNanos));
      } else {
        start(threads.copiers(), () -> attempt(() -> copy(epoch)));
      }
    } else {
      int epoch = leaderEpoch;
      start(threads.followers(), () -> attempt(() -> follow(epoch)));
    }
  }

  /** Deletes all segments, if it is time for an attempt. */
  void deleteAll() {
    deletes = true;
    if (!busy && nextNanos - sources.clock().nanoTime() <= 0) {
      start(threads.expirations(), () -> attempt(this::deleteNow));
    }
  }

  private long deleteNow() throws RemoteStorageException, IOException, InterruptedException {
    deleted = !tiered.deleteAll();
    return deleted ? intervalMs() : 0;
  }

  private long follow(int epoch) throws RemoteStorageException, IOException, InterruptedException {
    if (!tiered.refresh()) {
      return NOT_LOADED_MS;
    }
    return tiered.nextToCopy(sources.clock().nowMs()).isPresent() ? copy(epoch) : intervalMs();
  }

  /**
   * Deletes what has expired, and sets the time for that again.
   *
   * @param copyNanos when copies are due; returns the pause until then
   */
  // A plugin may throw anything; the next attempt follows.
  private long expireNow(long copyNanos) {
    expiresMore = false;
    long pauseMs = NOT_LOADED_MS;
    try {
      if (tiered.refresh()) {
        expiresMore = tiered.expire(sources.clock().nowMs());
        pauseMs = expiresMore ? 0 : intervalMs();
      }
      expirationFailures = 0;
    } catch (Exception | LinkageError e) {
      pauseMs = pauseAfter(e, expirationFailures++, "expired remote segments cannot be deleted");
    }
    nextExpirationNanos = sources.clock().nanoTime() + TimeUnit.MILLISECONDS.toNanos(pauseMs);
    return Math.max(0, TimeUnit.NANOSECONDS.toMillis(copyNanos - sources.clock().nanoTime()));
  }

  private long copy(int epoch) throws RemoteStorageException, IOException, InterruptedException {
    if (!tiered.refresh()) {
      delay.because(
          tiered.metadataProblem(),
          "Uploads resume when the metadata is loaded. If the metadata topic has no"
              + " leader, start the nodes that host it");
      return NOT_LOADED_MS;
    }
    if (stoppedEpoch == epoch
        || (damagedUploads > 0 && nextUploadNanos - sources.clock().nanoTime() > 0)) {
      return intervalMs();
    }
    try {
      return copyAll();
    } catch (SegmentTransfer.CustomMetadataException e) {
      stoppedEpoch = epoch;
      throw e;
    } catch (SegmentTransfer.DamagedUploadException e) {
      long pauseMs = backoffMs(damagedUploads++, DAMAGED_UPLOAD_PAUSE_MS_MAX);
      nextUploadNanos = sources.clock().nanoTime() + TimeUnit.MILLISECONDS.toNanos(pauseMs);
      throw e;
    }
  }

  private long copyAll() throws RemoteStorageException, IOException, InterruptedException {
    do {
      Optional<ClosedSegment> next = tiered.nextToCopy(sources.clock().nowMs());
      if (next.isEmpty()) {
        noneIsDue();
        return intervalMs();
      }
      Optional<MemoryBudget.Refusal> refusal = tiered.refusalOf(next.get());
      if (refusal.isPresent()) {
        delay.because(
            refusal.get().message(),
            "Raise segment.ms and segment.bytes, and shorten the retention or delete records");
        return intervalMs();
      }
      long waitMs = copyLimit.begin(next.get().sizeInBytes());
      if (waitMs > 0) {
        delay.because(
            "%s is throttling this node's uploads"
                .formatted(TierSettings.COPY_MAX_BYTES_PER_SECOND),
            "Raise the limit, or wait");
        return Math.min(waitMs, intervalMs());
      }
      if (!tiered.copy(next.get())) {
        return intervalMs();
      }
      damagedUploads = 0;
      delay.end();
    } while (nextExpirationNanos - sources.clock().nanoTime() > 0);
    return 0;
  }

  private void noneIsDue() {
    OptionalLong undecided = tiered.openTransaction();
    if (tiered.awaitsListing(sources.clock().nowMs())) {
      delay.because(
          "the remote segment metadata does not list the last upload",
          "Run 'ritsem health __remote_log_metadata'");
    } else if (undecided.isPresent()) {
      delay.because(
          "a transaction has been open since offset " + undecided.getAsLong(),
          "'ritsem transactions find-hanging' shows whether its producer is gone");
    } else {
      delay.end();
    }
  }

  /**
   * @param task returns the pause before the next one, as a {@link Task}
   */
  private void start(TierThreads.Pool pool, LongSupplier task) {
    busy = true;
    queued.offer(() -> run(task), pool.of(name().topic()));
  }

  private void run(LongSupplier task) {
    OptionalLong pauseMs = OptionalLong.empty();
    try {
      pauseMs = OptionalLong.of(task.getAsLong());
    } finally {
      OptionalLong result = pauseMs;
      threads.onTimer(() -> onTaskEnded(result));
    }
  }

  /**
   * @param pauseMs empty if the task threw an error; the next periodic check then starts another
   */
  private void onTaskEnded(OptionalLong pauseMs) {
    busy = false;
    nextNanos = sources.clock().nanoTime() + TimeUnit.MILLISECONDS.toNanos(pauseMs.orElse(0));
    if ((expiresMore || pauseMs.equals(OptionalLong.of(0)))
        && role == Role.LEADER
        && tiered.log().segments() != null) {
      runDue();
    }
  }

  // A plugin may throw anything; the next attempt follows.
  private long attempt(Task task) {
    try {
      long pauseMs = task.run();
      failures = 0;
      return pauseMs;
    } catch (Exception | LinkageError e) {
      if (role == Role.LEADER && !deletes) {
        delay.because(
            "the remote storage failed: " + e.getMessage(),
            e instanceof SegmentTransfer.CustomMetadataException
                ? "Raise the limit and restart the nodes: uploads resume with the next leader"
                : "Check the remote storage, its credentials and its settings: uploads are"
                    + " retried automatically");
      }
      return pauseAfter(e, failures++, "the remote storage failed");
    }
  }

  /**
   * The pause after a failure, in ms. The first one in a row is logged.
   *
   * @param before the failures in a row before this one
   */
  private long pauseAfter(Throwable failure, int before, String what) {
    Settings now = settings.get();
    long pauseMs = backoffMs(before, now.get(TierSettings.TASK_RETRY_BACKOFF_MAX_MS));
    double jitter = now.get(TierSettings.TASK_RETRY_JITTER);
    long nextMs = (long) (pauseMs * (1 + jitter * (2 * sources.random().nextDouble() - 1)));
    if (before == 0) {
      logger.warn(
          "{}-{}: {}; retrying in {} ms",
          name().topic(),
          name().partition(),
          what,
          nextMs,
          failure);
    }
    return nextMs;
  }

  private long backoffMs(int failuresBefore, long msMax) {
    return new Backoff(settings.get().get(TierSettings.TASK_RETRY_BACKOFF_MS), msMax, null)
        .pauseMs(failuresBefore + 1);
  }

  private long intervalMs() {
    return settings.get().get(TierSettings.TASK_INTERVAL_MS);
  }
}
