package dev.ritsem.broker.tier;

import dev.ritsem.base.concurrent.HeapExhaustion;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.log.read.RemoteLog.Verification;
import dev.ritsem.broker.tier.config.TierSettings;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentId;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteStorageException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The background verification of the objects of the partitions that this node leads, and of those
 * that it could upload again as a follower, one object at a time.
 *
 * <p>An object is due whenever a whole number of intervals has passed since its upload. That
 * spreads the downloads evenly, and a restart neither repeats them nor begins with the same objects
 * again.
 */
final class RemoteScrubber {
  private static final Logger logger = LoggerFactory.getLogger(RemoteScrubber.class);

  /** For an object that was damaged or could not be read: it may have been restored. */
  private static final long RETRY_MS = TimeUnit.DAYS.toMillis(1);

  private final ObjectScans scans;
  private final Executor thread;
  private final Supplier<Settings> settings;
  private final Clock clock;
  private final TransferLimit limit;

  /** At most one request for each partition waits for the thread. */
  private final Map<TieredLog, CompletableFuture<Verification>> requested =
      new ConcurrentHashMap<>();

  /** For each object; only the running task uses it. */
  private Map<RemoteLogSegmentId, Visit> visits = new HashMap<>();

  private volatile boolean busy;

  private volatile long nextNanos;

  /** The last attempt to verify an object, or else when it was first seen. */
  private record Visit(long atMs, boolean failed) {}

  private record Due(TieredLog log, RemoteLogSegmentMetadata segment, long sinceMs) {}

  /**
   * @param thread runs one task at a time
   */
  RemoteScrubber(ObjectScans scans, Executor thread, Supplier<Settings> settings, Clock clock) {
    this.scans = scans;
    this.thread = thread;
    this.settings = settings;
    this.clock = clock;
    this.limit = new TransferLimit(clock, settings, TierSettings.SCRUB_BYTES_PER_SECOND);
    this.nextNanos = clock.nanoTime();
  }

  /** Starts the verification of the next object that is due. For the timer's thread. */
  void runDue(List<TieredLog> logs) {
    long intervalMs = settings.get().get(TierSettings.SCRUB_INTERVAL_MS);
    if (busy || intervalMs == 0 || nextNanos - clock.nanoTime() > 0) {
      return;
    }

    busy = true;
    thread.execute(() -> {
      try {
        long pauseMs =
            Math.min(
                scrubNext(logs, intervalMs), settings.get().get(TierSettings.TASK_INTERVAL_MS));
        nextNanos = Clock.later(clock.nanoTime(), TimeUnit.MILLISECONDS.toNanos(pauseMs));
      } finally {
        busy = false;
      }
    });
  }

  /** Returns the pause before the next object in ms. */
  // A plugin may throw anything; the other objects are verified all the same.
  private long scrubNext(List<TieredLog> logs, long intervalMs) {
    Due next = mostOverdue(logs, intervalMs);
    if (next == null) {
      return Long.MAX_VALUE;
    }
    RemoteLogSegmentMetadata segment = next.segment();
    long waitMs = limit.begin(segment.segmentSizeInBytes());
    if (waitMs > 0) {
      return waitMs;
    }
    boolean failed = false;
    try {
      scans.verify(segment);
      next.log().updateDamage();
    } catch (Exception | LinkageError e) {
      failed = true;
      logger.warn(
          "The remote segment {} cannot be verified; retrying within a day",
          segment.remoteLogSegmentId(),
          e);
    }
    visits.put(segment.remoteLogSegmentId(), new Visit(clock.nowMs(), failed));
    return failed ? Long.MAX_VALUE : 0;
  }

  private @Nullable Due mostOverdue(List<TieredLog> logs, long intervalMs) {
    long nowMs = clock.nowMs();
    Map<RemoteLogSegmentId, Visit> present = new HashMap<>();
    Due first = null;
    for (TieredLog log : logs) {
      RemoteSegments segments = Objects.requireNonNullElse(log.segments(), RemoteSegments.NONE);
      for (RemoteLogSegmentMetadata segment : log.scrubbed(segments)) {
        Visit last = visits.getOrDefault(segment.remoteLogSegmentId(), new Visit(nowMs, false));
        present.put(segment.remoteLogSegmentId(), last);
        long afterMs =
            intervalMs - Math.floorMod(last.atMs() - segment.eventTimestampMs(), intervalMs);
        if (last.failed() || segments.isDamaged(segment)) {
          afterMs = Math.min(afterMs, RETRY_MS);
        }
        if (nowMs - last.atMs() >= afterMs
            && (first == null || last.atMs() + afterMs < first.sinceMs())) {
          first = new Due(log, segment, last.atMs() + afterMs);
        }
      }
    }
    visits = present;
    return first;
  }

  /** See {@link dev.ritsem.broker.log.read.RemoteLog#verify}. Any thread. */
  CompletionStage<Verification> verify(TieredLog log) {
    CompletableFuture<Verification> result = new CompletableFuture<>();
    CompletableFuture<Verification> waiting = requested.putIfAbsent(log, result);
    if (waiting != null) {
      return waiting.minimalCompletionStage();
    }
    try {
      thread.execute(() -> verifyNow(log, result));
    } catch (RejectedExecutionException e) {
      requested.remove(log, result);
      result.completeExceptionally(e);
    }
    return result.minimalCompletionStage();
  }

  // A plugin may throw anything, and the request needs a response.
  private void verifyNow(TieredLog log, CompletableFuture<Verification> result) {
    requested.remove(log, result);
    try {
      result.complete(verifyAll(log));
    } catch (Throwable failure) {
      HeapExhaustion.report(failure);
      result.completeExceptionally(failure);
    }
  }

  /** Damage in one object can put an older object with the same records back into use. */
  private Verification verifyAll(TieredLog log) throws IOException, RemoteStorageException {
    Set<RemoteLogSegmentId> verified = new HashSet<>();
    long bytes = 0;
    for (int pass = 0; pass < 2; pass++) {
      for (RemoteLogSegmentMetadata segment : log.loaded().all()) {
        if (verified.add(segment.remoteLogSegmentId())) {
          scans.verify(segment);
          log.updateDamage();
          bytes += segment.segmentSizeInBytes();
        }
      }
    }
    return new Verification(bytes, log.loaded().damaged());
  }

  /** Fails the requests that still wait; the thread has ended. */
  void close() {
    IOException stopping = new IOException("the node is stopping");
    requested.values().forEach(result -> result.completeExceptionally(stopping));
  }
}
