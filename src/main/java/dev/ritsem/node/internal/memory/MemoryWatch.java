package dev.ritsem.node.internal.memory;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.base.concurrent.Heap;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.time.Clock;
import dev.ritsem.wire.calls.ResourceReport.MemoryShortage;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the memory budget informed of the heap and the metadata, and tells operators when it
 * refuses or sheds something. Thread-safe.
 */
public final class MemoryWatch {
  /** How often {@link #check} is to be called. */
  public static final Duration INTERVAL = Duration.ofSeconds(1);

  private static final Logger logger = LoggerFactory.getLogger("Memory");

  /**
   * The JVM may not collect its old generation until that is full, so a collection is requested at
   * this share. The distance from {@link Heap#NEARLY_FULL} bounds how often that happens in vain.
   */
  private static final double WORTH_COLLECTING = 0.9;

  private static final Duration MEASUREMENT_INTERVAL = Duration.ofSeconds(5);

  /** How long a shortage stays in the health report, and how often it is logged. */
  private static final Duration REMEMBERED = Duration.ofMinutes(1);

  /** A heap that was freed shows it only after a collection, which may be long in coming. */
  private static final Duration COLLECTION_INTERVAL = Duration.ofSeconds(30);

  /** Collections that only look for garbage take at most a tenth of the time. */
  private static final int PAUSE_FACTOR = 10;

  private static final int HOLDERS_NAMED = 3;

  private final MemoryBudget budget;
  private final MetadataMemory metadata;
  private final Heap heap;
  private final Executor collector;
  private final Clock clock;

  /** Guarded by this, like all below. */
  private boolean isNearlyFull;

  private CompletableFuture<?> collection = CompletableFuture.completedFuture(null);
  private Duration pause = Duration.ZERO;
  private long refusals;
  private long lostClaims;
  private @Nullable Long measuredAt;
  private @Nullable Long collectedAt;
  private @Nullable Long loggedAt;
  private @Nullable Long shortAt;

  /** Null without a recent shortage. */
  private volatile @Nullable MemoryShortage shortage;

  /**
   * Creates a watch that has not checked the heap yet.
   *
   * @param collector waits for garbage collections, so that the checks go on during concurrent ones
   */
  public MemoryWatch(
      MemoryBudget budget, MetadataMemory metadata, Heap heap, Executor collector, Clock clock) {
    this.budget = budget;
    this.metadata = metadata;
    this.heap = heap;
    this.collector = collector;
    this.clock = clock;
  }

  /** Does not wait for the garbage collection that it may request. */
  public synchronized void check() {
    long now = clock.nanoTime();
    if (isDue(measuredAt, MEASUREMENT_INTERVAL, now)) {
      measuredAt = now;
      metadata.measure();
    }
    checkHeap(now);
    Optional<String> reason = reason();
    if (reason.isPresent()) {
      shortAt = now;
      report(reason.get(), now);
    } else if (isDue(shortAt, REMEMBERED, now)) {
      shortage = null;
    }
  }

  private void checkHeap(long now) {
    boolean collects =
        heap.isFullerThan(Heap.NEARLY_FULL)
            ? isDue(collectedAt, COLLECTION_INTERVAL, now)
            : isDue(collectedAt, pause, now) && heap.isFullerWithGarbageThan(WORTH_COLLECTING);
    if (collects && collection.isDone()) {
      collectedAt = now;
      collection = CompletableFuture.runAsync(() -> collect(now), collector);
      Callbacks.logFailure(collection);
    }
    informBudget();
  }

  private void collect(long requestedAt) {
    heap.collect();
    synchronized (this) {
      pause = Duration.ofNanos(clock.nanoTime() - requestedAt).multipliedBy(PAUSE_FACTOR);
      informBudget();
    }
  }

  private void informBudget() {
    boolean was = isNearlyFull;
    isNearlyFull = heap.isFullerThan(Heap.NEARLY_FULL);
    budget.heapIsNearlyFull(isNearlyFull);
    if (was && !isNearlyFull) {
      logger.info("The heap has room again: accepting new state");
    }
  }

  /** What has happened since the last call. */
  private Optional<String> reason() {
    boolean hasRefused = budget.refusals() > refusals;
    boolean hasShed = budget.transients().lostClaims() > lostClaims;
    refusals = budget.refusals();
    lostClaims = budget.transients().lostClaims();
    if (isNearlyFull) {
      return Optional.of("its heap is nearly full, so it refuses all new state");
    } else if (hasRefused) {
      return budget.lastRefusal().map(MemoryWatch::refusing);
    }
    return hasShed
        ? Optional.of("it closes connections and sessions of its heaviest user")
        : Optional.empty();
  }

  private static String refusing(MemoryBudget.Refusal last) {
    BrokerId follower = last.follower();
    return "it refuses more %s of %s".formatted(last.use().text(), last.subject())
        + (follower == null
            ? ""
            : ", which node %s has no room to replicate".formatted(follower.value()));
  }

  private void report(String reason, long now) {
    MemoryShortage found =
        new MemoryShortage(
            reason,
            budget.heaviest(HOLDERS_NAMED).stream()
                .map(one ->
                    "%s: %s MB, mostly %s".formatted(one.owner(), one.bytes() >> 20, one.mostly()))
                .toList());
    shortage = found;
    if (isDue(loggedAt, REMEMBERED, now)) {
      loggedAt = now;
      logger.warn(
          "The node is short of memory: {}. The heaviest users are {}",
          reason,
          String.join("; ", found.heaviest()));
    }
  }

  private static boolean isDue(@Nullable Long last, Duration interval, long now) {
    return last == null || now - last >= interval.toNanos();
  }

  /** What memory was lacking for in the last minute; null if for nothing. */
  public @Nullable MemoryShortage shortage() {
    return shortage;
  }
}
