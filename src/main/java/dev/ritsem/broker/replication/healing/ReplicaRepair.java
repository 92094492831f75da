package dev.ritsem.broker.replication.healing;

import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import dev.ritsem.base.BrokerId;
import dev.ritsem.base.OffsetRange;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.repair.DamageDiscard;
import dev.ritsem.broker.log.repair.LogRepair;
import dev.ritsem.broker.log.repair.SegmentPatch;
import dev.ritsem.broker.metadata.broker.BrokersImage;
import dev.ritsem.broker.metadata.topic.LogReport;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.replication.RepairMetrics;
import dev.ritsem.broker.replication.replica.ReplicaHandle;
import dev.ritsem.broker.supervision.Supervised;
import dev.ritsem.wire.record.BatchIterator;
import dev.ritsem.wire.record.RecordBatch;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One attempt to repair the damaged ranges of a log. It fills a {@link SegmentPatch} for each range
 * from the other replicas and the tier, in turn, and has the log's owner apply those that are
 * complete.
 *
 * <p>If the copies do not fit, because they are compacted differently, a follower copies its whole
 * log again. It first reads through the leader's log, so that it gives up nothing that only it has
 * intact.
 */
final class ReplicaRepair extends AbstractBehavior<ReplicaRepair.Command> {
  private static final Logger logger = LoggerFactory.getLogger(ReplicaRepair.class);

  private static final Duration READ_TIMEOUT = Duration.ofSeconds(10);
  private static final int PATCHES_MAX = 64;

  sealed interface Command {}

  /** The result of one read, after it was added to the patch. */
  private enum Progress {
    ADDED,
    UNAVAILABLE,
    REJECTED
  }

  private record Copied(Progress progress) implements Command {}

  private record Discarded(List<SegmentPatch> patches) implements Command {}

  private record LeaderRead(long fromOffset, ByteBuffer batches) implements Command {}

  private record ReadTimedOut(CompletableFuture<ByteBuffer> read) implements Command {}

  private record Ended(boolean applied, @Nullable Throwable fault) implements Command {}

  private final SelfHealing.Parts parts;
  private final TimerScheduler<Command> timers;
  private final ReplicaHandle replica;
  private final Log log;
  private final CompletableFuture<Void> ended;
  private final List<SegmentPatch> patches;
  private final List<RepairSource> sources = new ArrayList<>();

  /** The patches that were handed to the log's owner. */
  private List<SegmentPatch> offered = List.of();

  /** The ranges for which this attempt has found an intact copy. */
  private final List<OffsetRange> restored = new ArrayList<>();

  /** The log end, because records above this replica's high watermark may be committed too. */
  private final long readUpTo;

  private int patch;
  private int source;
  private int failuresInARow;

  /** Whether a source has sent batches that contradict this log. */
  private boolean contradicted;

  private boolean hasRemovedFiles;

  private ReplicaRepair(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      SelfHealing.Parts parts,
      ReplicaHandle replica,
      Log log,
      CompletableFuture<Void> ended) {
    super(context);
    this.timers = timers;
    this.parts = parts;
    this.replica = replica;
    this.log = log;
    this.ended = ended;
    this.readUpTo = log.view().logEndOffset();
    this.patches = SegmentPatch.forDamageOf(log).stream().limit(PATCHES_MAX).toList();
  }

  /**
   * @param ended completed when the attempt is over, whatever it has achieved
   */
  static Behavior<Command> create(
      SelfHealing.Parts parts, ReplicaHandle replica, Log log, CompletableFuture<Void> ended) {
    return Supervised.replaceable(
        "repair",
        Behaviors.setup(context ->
            Behaviors.withTimers(
                timers -> new ReplicaRepair(context, timers, parts, replica, log, ended).begin())));
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(Copied.class, this::onCopied)
        .onMessage(Discarded.class, this::onDiscarded)
        .onMessage(LeaderRead.class, this::onLeaderRead)
        .onMessage(ReadTimedOut.class, this::onReadTimedOut)
        .onMessage(Ended.class, this::onEnded)
        .onSignal(PostStop.class, signal -> onPostStop())
        .build();
  }

  private @Nullable PartitionRegistration registration() {
    return SelfHealing.Parts.registration(parts.image().get(), replica.id(), parts.self());
  }

  private Behavior<Command> begin() {
    PartitionRegistration partition = registration();
    BrokersImage brokers = BrokersImage.of(parts.image().get());
    if (partition != null) {
      partition.replicas().stream()
          .filter(id -> !id.equals(parts.self()) && partition.isOnline(id, brokers))
          .sorted(Comparator.comparing(id -> !partition.isr().contains(id)))
          .forEach(id -> sources.add(new RepairSource.Replica(id, parts.links(), replica.id())));
    }
    if (log.config().isTiered()) {
      sources.add(new RepairSource.Tier(log.view().remote()));
    }
    sources.add(new RepairSource.SetAside(log, parts.blockingIo()));
    sources.add(new RepairSource.Enclosed(patches, parts.blockingIo()));
    return copyNext();
  }

  // Patches.

  private Behavior<Command> copyNext() {
    while (patch < patches.size()
        && (patches.get(patch).isComplete() || failuresInARow >= sources.size())) {
      patch++;
      failuresInARow = 0;
    }
    if (patch == patches.size()) {
      return applyPatches();
    }
    SegmentPatch current = patches.get(patch);
    getContext()
        .pipeToSelf(
            read(sources.get(source), current.nextOffset())
                .thenApplyAsync(batches -> add(current, batches), parts.blockingIo()),
            (progress, fault) -> fault == null ? new Copied(progress) : new Ended(false, fault));
    return this;
  }

  private CompletableFuture<ByteBuffer> read(RepairSource from, long offset) {
    CompletableFuture<ByteBuffer> read = from.read(offset);
    timers.startSingleTimer(ReadTimedOut.class, new ReadTimedOut(read), READ_TIMEOUT);
    return read;
  }

  private Behavior<Command> onReadTimedOut(ReadTimedOut timeout) {
    timeout.read().complete(RepairSource.nothing());
    return this;
  }

  private static Progress add(SegmentPatch patch, ByteBuffer batches) {
    if (!batches.hasRemaining()) {
      return Progress.UNAVAILABLE;
    }
    return patch.add(batches) ? Progress.ADDED : Progress.REJECTED;
  }

  private Behavior<Command> onCopied(Copied copied) {
    contradicted |=
        copied.progress() == Progress.REJECTED
            && sources.get(source) instanceof RepairSource.Replica other
            && other.broker().equals(intactLeader());
    failuresInARow = copied.progress() == Progress.ADDED ? 0 : failuresInARow + 1;
    // The damaged segment supplies a batch only if no other source has it.
    if (failuresInARow > 0 || sources.get(source) instanceof RepairSource.Enclosed) {
      source = (source + 1) % sources.size();
    }
    return copyNext();
  }

  private Behavior<Command> applyPatches() {
    List<SegmentPatch> usable = new ArrayList<>();
    for (SegmentPatch one : patches) {
      one.endAtEnclosed();
      if (one.isComplete() && one.fits()) {
        logger.info(
            one.copiesLoss()
                ? "{}: an operator has given up records at offsets {}; copying the remaining {} bytes"
                : "{}: repairing offsets {} with {} bytes from other copies",
            replica.id().topicPartition(),
            one.offsets(),
            one.sizeInBytes());
        usable.add(one);
        noteRestored(one);
      } else {
        contradicted |= one.isComplete();
      }
    }
    if (!usable.isEmpty()) {
      return apply(usable);
    }
    List<SegmentPatch> lost =
        patches.stream().takeWhile(one -> isLossAccepted(one.offsets())).toList();
    if (!lost.isEmpty()) {
      getContext()
          .pipeToSelf(
              CompletableFuture.supplyAsync(
                  () -> new DamageDiscard(log).of(lost), parts.blockingIo()),
              (ready, fault) -> fault == null ? new Discarded(ready) : new Ended(false, fault));
      return this;
    }
    return contradicted ? readLeader(log.tiering().verifiedUpTo()) : finish(null, patches);
  }

  private void noteRestored(SegmentPatch replaced) {
    if (!replaced.copiesLoss()) {
      restored.add(replaced.offsets());
    }
  }

  private Behavior<Command> onDiscarded(Discarded discarded) {
    return apply(discarded.patches());
  }

  private Behavior<Command> apply(List<SegmentPatch> usable) {
    offered = usable;
    return finish(
        usable.isEmpty() ? null : new LogRepair.Patch(usable),
        patches.stream().filter(one -> !usable.contains(one)).toList());
  }

  /**
   * Only the leader discards records. The followers copy the result, so that all logs are equal.
   */
  private boolean isLossAccepted(OffsetRange offsets) {
    PartitionRegistration partition = registration();
    LogReport report =
        partition == null || !partition.isLedBy(parts.self())
            ? null
            : partition.recovery().reportOf(parts.self());
    return report != null
        && report.lossAccepted()
        && report.damaged().stream()
            .anyMatch(range ->
                range.to() >= offsets.to()
                    && range.from() <= Math.max(offsets.from(), log.logStartOffset()));
  }

  // The whole log.

  /**
   * The leader, if it has reported no damage and the controller does not count on this replica's
   * records; else null.
   */
  private @Nullable BrokerId intactLeader() {
    PartitionRegistration partition = registration();
    BrokerId leader = partition == null ? null : partition.leader();
    return partition == null
            || leader == null
            || isCountedOn(partition)
            || partition.recovery().reportOf(leader) != null
        ? null
        : leader;
  }

  /** An eligible leader stays one until its report of the damage has arrived. */
  private boolean isCountedOn(PartitionRegistration partition) {
    LogReport own = partition.recovery().reportOf(parts.self());
    return partition.isr().contains(parts.self())
        || (partition.isComplete(parts.self()) && (own == null || !own.isDamaged()));
  }

  private Behavior<Command> readLeader(long offset) {
    BrokerId leader = intactLeader();
    if (leader == null) {
      return finish(null, patches);
    }
    if (offset >= readUpTo) {
      logger.warn(
          "{}: the records of the other replicas do not fit into this log; copying the whole log from broker {}",
          replica.id().topicPartition(),
          leader);
      patches.forEach(this::noteRestored);
      return finish(new LogRepair.Recopy(log), patches);
    }
    getContext()
        .pipeToSelf(
            read(new RepairSource.Replica(leader, parts.links(), replica.id()), offset),
            (batches, fault) ->
                fault == null ? new LeaderRead(offset, batches) : new Ended(false, fault));
    return this;
  }

  private Behavior<Command> onLeaderRead(LeaderRead read) {
    long nextOffset = read.fromOffset();
    for (RecordBatch batch : BatchIterator.over(read.batches())) {
      if (!batch.hasValidCrc()) {
        break;
      }
      nextOffset = batch.nextOffset();
    }
    return nextOffset > read.fromOffset() ? readLeader(nextOffset) : finish(null, patches);
  }

  // The end.

  /**
   * Removes the files of unused patches, then hands a repair to the log's owner, if there is one.
   */
  private Behavior<Command> finish(@Nullable LogRepair repair, List<SegmentPatch> unused) {
    getContext()
        .pipeToSelf(
            CompletableFuture.runAsync(
                    () -> unused.forEach(SegmentPatch::abandon), parts.blockingIo())
                .thenCompose(removed ->
                    repair == null
                        ? CompletableFuture.completedStage(false)
                        : replica.repair(repair)),
            (started, fault) -> new Ended(fault == null && started, fault));
    return this;
  }

  private Behavior<Command> onEnded(Ended end) {
    if (!end.applied() && !hasRemovedFiles && (end.fault() != null || !offered.isEmpty())) {
      return removeFilesAfter(end);
    }
    if (end.fault() != null) {
      ended.completeExceptionally(end.fault());
    } else if (end.applied()) {
      for (OffsetRange offsets : restored) {
        parts
            .registry()
            .repairMetrics()
            .repaired(
                new RepairMetrics.Repair(
                    replica.id().topicPartition(), offsets, parts.clock().nowMs()));
      }
    }
    return Behaviors.stopped();
  }

  /** Each attempt has its own files, so those of failed ones would pile up. */
  private Behavior<Command> removeFilesAfter(Ended failed) {
    hasRemovedFiles = true;
    List<SegmentPatch> all = Stream.concat(patches.stream(), offered.stream()).toList();
    getContext()
        .pipeToSelf(
            CompletableFuture.runAsync(
                () -> all.forEach(SegmentPatch::abandon), parts.blockingIo()),
            (removed, fault) -> failed.fault() == null ? new Ended(false, fault) : failed);
    return this;
  }

  private Behavior<Command> onPostStop() {
    ended.complete(null);
    return this;
  }
}
