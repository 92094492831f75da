package dev.ritsem.broker.backup.write;

import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.base.time.Backoff;
import dev.ritsem.broker.backup.BackupArchive;
import dev.ritsem.broker.backup.BackupEntry;
import dev.ritsem.broker.backup.BackupEntry.Kind;
import dev.ritsem.broker.backup.BackupException;
import dev.ritsem.broker.backup.BackupThreads;
import dev.ritsem.broker.backup.ClusterTopology;
import dev.ritsem.broker.backup.DamagedObject;
import dev.ritsem.wire.calls.BackupMessages;
import dev.ritsem.wire.calls.BackupStatus;
import dev.ritsem.wire.calls.RitsemCalls;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.UnsupportedVersionException;

/**
 * Backs up a cluster until it is stopped. One generation gets a restore point in each interval.
 * While its successor makes a full copy, both run, so that there is no time without points.
 */
public final class BackupProcess {
  /** After a partial point, the next one comes sooner. */
  private static final long RETRY_MS = 1_000;

  private static final int TAKEOVER_ATTEMPTS = 5;
  private static final long CLOCK_STEP_MS_MAX = 10_000;

  private final BackupParts parts;
  private final BackupThreads threads;
  private final CompletableFuture<Void> ended = new CompletableFuture<>();

  /** No other process may have begun a higher one. */
  private final AtomicInteger newestGeneration = new AtomicInteger();

  /** The generations before it need no further points. */
  private final AtomicInteger newestComplete = new AtomicInteger();

  private final AtomicLong lastCompleteMs = new AtomicLong();
  private final AtomicBoolean hasWarned = new AtomicBoolean();

  public BackupProcess(BackupParts parts) {
    this.parts = parts;
    this.threads = parts.threads();
  }

  /**
   * Takes over the backup, and runs it on other threads.
   *
   * @return fails if the process is fenced; complete it to stop after the current point
   * @throws BackupException or a KafkaException, if the store or the cluster cannot be used
   */
  public CompletableFuture<Void> start() {
    String clusterId = ClusterTopology.read(parts.cluster(), threads).clusterId();
    requirePermission();
    parts.archive().probe(parts.writer());
    List<Integer> generations = parts.archive().generations();
    newestGeneration.set(generations.isEmpty() ? 0 : generations.getLast());
    List<GenerationWriter> writers = takeOver(generations, clusterId);
    boolean hasNewest =
        !writers.isEmpty() && writers.getFirst().last().generation() == newestGeneration.get();
    if (!hasNewest || parts.options().beginsFull()) {
      writers.add(begin(clusterId));
    }
    report("");
    writers.forEach(writer -> inBackground(() -> write(writer)));
    inBackground(() -> new GenerationExpiry(parts).runUntil(ended));
    return ended;
  }

  /** A process that could never make a complete point must not fence one that can. */
  private void requirePermission() {
    try {
      var _ =
          threads.await(
              parts
                  .cluster()
                  .call(
                      parts.cluster().any(),
                      RitsemCalls.RELEASE_COMMITS,
                      new BackupMessages.CommitHold(0)));
    } catch (ClusterAuthorizationException e) {
      throw new BackupException(
          "the user may not take restore points. Grant that with 'ritsem acls allow --user USER --backup'",
          e);
    } catch (KafkaException e) {
      // There is no such hold, or the cluster is Apache Kafka.
    }
  }

  /** The newest generation, and the newest one with a complete point. */
  private List<GenerationWriter> takeOver(List<Integer> generations, String clusterId) {
    List<GenerationWriter> writers = new ArrayList<>();
    for (int number : generations.reversed()) {
      BackupArchive.Generation generation = parts.archive().generation(number);
      Optional<BackupEntry> known = generation.newestFirst().findFirst();
      known.ifPresent(entry -> requireSameCluster(parts, entry, clusterId));
      long completeMs = known.map(entry -> entry.totals().lastCompleteMs()).orElse(0L);
      if (known.isPresent() && (completeMs > 0 || number == newestGeneration.get())) {
        resume(number).ifPresent(writers::add);
      }
      if (completeMs > 0) {
        newestComplete.set(number);
        lastCompleteMs.set(completeMs);
        break;
      }
    }
    return writers;
  }

  /**
   * The earlier writer may take the next number first. Failing that, a new generation fences it.
   */
  private Optional<GenerationWriter> resume(int number) {
    for (int attempt = 1; attempt <= TAKEOVER_ATTEMPTS; attempt++) {
      BackupArchive.Generation generation = parts.archive().generation(number);
      try {
        BackupEntry last = generation.entry(generation.lastEntry());
        Optional<GenerationWriter> writer =
            GenerationWriter.resume(parts, last, parts.archive().snapshotOf(last));
        if (writer.isPresent()) {
          parts.log().accept("Generation %s: resumed".formatted(number));
          return writer;
        }
      } catch (DamagedObject e) {
        parts
            .log()
            .accept("Generation %s cannot be continued: %s".formatted(number, e.getMessage()));
        return Optional.empty();
      }
    }
    parts
        .log()
        .accept(
            "Generation %s cannot be continued: another process never pauses".formatted(number));
    return Optional.empty();
  }

  static void requireSameCluster(BackupParts parts, BackupEntry entry, String clusterId) {
    if (!entry.clusterId().equals(clusterId)) {
      throw new BackupException(
          "%s has the backup of cluster %s, but this is cluster %s. Give each cluster a location of its own"
              .formatted(parts.archive().location(), entry.clusterId(), clusterId));
    }
  }

  private GenerationWriter begin(String clusterId) {
    int number = newestGeneration.incrementAndGet();
    GenerationWriter writer = GenerationWriter.begin(parts, clusterId, number);
    parts.log().accept("Generation %s: beginning a full copy".formatted(number));
    return writer;
  }

  private void inBackground(Runnable task) {
    Callbacks.onComplete(
        CompletableFuture.runAsync(task, threads.pool()),
        (done, failure) -> {
          if (failure != null) {
            ended.completeExceptionally(CompletionCause.of(failure));
          }
        });
  }

  private void write(GenerationWriter writer) {
    int generation = writer.last().generation();
    Duration interval = parts.options().interval();
    Backoff backoff =
        Backoff.of(Duration.ofMillis(Math.min(RETRY_MS, interval.toMillis())), interval);
    int failures = 0;
    while (!ended.isDone() && generation >= newestComplete.get()) {
      long begunMs = threads.elapsedMs();
      if (parts.persistently(parts.archive()::generations).stream()
          .anyMatch(number -> number > newestGeneration.get())) {
        throw parts.fenced();
      }
      failures = makePoint(writer) ? 0 : failures + 1;
      if (failures == 0 && generation == newestGeneration.get() && needsSuccessor(writer.last())) {
        GenerationWriter successor = begin(writer.last().clusterId());
        inBackground(() -> write(successor));
      }
      long pauseMs =
          failures == 0
              ? interval.toMillis() - (threads.elapsedMs() - begunMs)
              : backoff.pauseMs(failures);
      var _ = threads.endsWithin(ended, Duration.ofMillis(Math.max(0, pauseMs)));
    }
  }

  /** The times of a generation only rise, so they would be wrong after the clock was set back. */
  private boolean needsSuccessor(BackupEntry last) {
    long nowMs = threads.nowMs();
    return nowMs - last.totals().firstCompleteMs() >= parts.options().fullEvery().toMillis()
        || last.timeMs() - nowMs > CLOCK_STEP_MS_MAX;
  }

  /** Returns whether the point is complete. */
  private boolean makePoint(GenerationWriter writer) {
    BackupEntry point;
    try {
      point = writer.makePoint();
    } catch (KafkaException e) {
      parts.log().accept("Retrying: cannot read the cluster: " + e.getMessage());
      return false;
    }
    boolean isComplete = point.kind() == Kind.COMPLETE;
    if (isComplete
        && newestComplete.accumulateAndGet(point.generation(), Math::max) == point.generation()) {
      lastCompleteMs.set(point.timeMs());
    }
    parts
        .log()
        .accept(
            "Generation %s: %s restore point %s%s"
                .formatted(
                    point.generation(),
                    isComplete ? "complete" : "partial",
                    point.time(),
                    isComplete ? "" : "; " + String.join("; ", point.problems())));
    if (isComplete && !point.isAtomic() && !hasWarned.getAndSet(true)) {
      parts
          .log()
          .accept(
              "Transactions may be torn in these restore points: only Ritsem can hold commits, and not those of mirror topics");
    }
    report(isComplete ? "" : point.problems().getFirst());
    return isComplete;
  }

  /** Tells the cluster, whose health then shows the age of the last point. */
  private void report(String problem) {
    BackupStatus status =
        new BackupStatus(
            parts.archive().location(),
            parts.options().interval().toMillis(),
            lastCompleteMs.get(),
            problem.substring(0, Math.min(problem.length(), BackupStatus.CHARACTERS_MAX)));
    Callbacks.onComplete(
        parts.cluster().call(parts.cluster().any(), RitsemCalls.NOTE_BACKUP, status),
        (done, failure) -> {
          if (failure != null
              && !(CompletionCause.of(failure) instanceof UnsupportedVersionException)) {
            parts
                .log()
                .accept(
                    "Cannot report the backup to the cluster: "
                        + CompletionCause.messageOf(failure));
          }
        });
  }
}
