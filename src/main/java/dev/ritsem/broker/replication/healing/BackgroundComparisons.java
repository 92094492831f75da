package dev.ritsem.broker.replication.healing;

import akka.actor.DeadLetterSuppression;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import dev.ritsem.base.OffsetRange;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.replication.fetch.DigestRequest.Occasion;
import dev.ritsem.broker.replication.healing.ComparisonSchedule.Turn;
import dev.ritsem.broker.replication.healing.ReplicaComparison.Result;
import dev.ritsem.broker.replication.replica.ReplicaHandle;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Requests the background comparisons, one at a time, as the {@link ComparisonSchedule} decides:
 * after a scrub, after a crash, and to confirm the records that a replica has copied. A partition
 * waits until all its replicas are in sync. An operator's comparison passes through this actor,
 * because it settles what the broker owes.
 */
final class BackgroundComparisons extends AbstractBehavior<BackgroundComparisons.Command> {
  private static final Logger logger = LoggerFactory.getLogger(BackgroundComparisons.class);

  private static final Duration SCAN_INTERVAL = Duration.ofSeconds(2);

  /**
   * A comparison wakes idle replicas, so thousands of small logs must not follow each other at
   * once.
   */
  private static final Duration PAUSE = Duration.ofMillis(200);

  /**
   * Only the whole of a compacted log confirms its end. The delay lets one comparison cover several
   * steps of a rolling restart.
   */
  private static final Duration WHOLE_LOG_DELAY = Duration.ofMinutes(5);

  sealed interface Command {}

  /** The scrubber has verified this broker's replica. */
  record Scrubbed(TopicIdPartition id) implements Command, DeadLetterSuppression {}

  /**
   * An operator wants all records compared. One broker is responsible for that. Another one
   * compares only if it needs the result itself, for its copies or for an overdue comparison.
   */
  record Requested(ReplicaComparisons.Request request) implements Command, DeadLetterSuppression {}

  private record Verified(ReplicaComparisons.Request request, Result result)
      implements Command, DeadLetterSuppression {}

  private record ScanDue() implements Command {}

  private record Compared(Turn turn, Result result) implements Command, DeadLetterSuppression {}

  private record PauseEnded() implements Command {}

  private final SelfHealing.Parts parts;
  private final TimerScheduler<Command> timers;
  private final ActorRef<ReplicaComparisons.Command> comparisons;
  private final ComparisonSchedule schedule;

  /** Whether a turn, or the pause after it, is under way. */
  private boolean busy;

  private BackgroundComparisons(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      SelfHealing.Parts parts,
      ActorRef<ReplicaComparisons.Command> comparisons) {
    super(context);
    this.timers = timers;
    this.parts = parts;
    this.comparisons = comparisons;
    this.schedule = new ComparisonSchedule(parts.salts());
    timers.startTimerWithFixedDelay(new ScanDue(), SCAN_INTERVAL);
  }

  /** A failure restarts the node, because only this actor knows which comparisons are due. */
  static Behavior<Command> create(
      SelfHealing.Parts parts, ActorRef<ReplicaComparisons.Command> comparisons) {
    return Behaviors.setup(context ->
        Behaviors.withTimers(
            timers -> new BackgroundComparisons(context, timers, parts, comparisons)));
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(Scrubbed.class, this::onScrubbed)
        .onMessage(Requested.class, this::onRequested)
        .onMessage(Verified.class, this::onVerified)
        .onMessage(ScanDue.class, message -> onScanDue())
        .onMessage(Compared.class, this::onCompared)
        .onMessage(PauseEnded.class, message -> onPauseEnded())
        .build();
  }

  private Behavior<Command> onScrubbed(Scrubbed scrubbed) {
    if (parts.comparesAll(scrubbed.id()) || (hasCopies(scrubbed.id()) && compacts(scrubbed.id()))) {
      schedule.add(scrubbed.id(), 0, parts.clock().nowMs());
    }
    return startNext();
  }

  private boolean compacts(TopicIdPartition id) {
    ReplicaHandle replica = parts.replica(id);
    return replica != null && replica.status().config().compacts();
  }

  private static boolean hasCopiedCompactedEnd(Log log) {
    return log.config().compacts()
        && log.copyMark().exists()
        && log.copyMark().from() > log.view().logStartOffset();
  }

  private Behavior<Command> onRequested(Requested requested) {
    ReplicaComparisons.Request request = requested.request();
    TopicIdPartition id = request.id();
    boolean needsResult = hasCopies(id) || schedule.isOverdue(id, parts.clock().nowMs());
    if (parts.comparesAll(id) || (needsResult && isReplicated(id) && isInSync(id))) {
      getContext()
          .pipeToSelf(
              compare(id, request.occasion(), request.portion()),
              (result, fault) -> new Verified(request, result));
    } else {
      request.reply().complete(Result.EQUAL);
    }
    return this;
  }

  private Behavior<Command> onVerified(Verified verified) {
    TopicIdPartition id = verified.request().id();
    ComparisonCore.Conclude covered = verified.result().covered();
    if (covered != null && verified.result().areAllEqual()) {
      schedule.removeIf(id::equals);
      confirm(id, new OffsetRange(0, covered.offsets().to()));
      reportOverdue();
    }
    verified.request().reply().complete(verified.result());
    return this;
  }

  private Behavior<Command> onScanDue() {
    long nowMs = parts.clock().nowMs();
    for (ReplicaHandle replica : parts.registry().all()) {
      Log log = replica.log();
      if (log != null && log.digests().takeComparisonDue()) {
        schedule.add(replica.id(), 0, nowMs);
      } else if (log != null && log.copyMark().exists() && isOnlyReplica(replica.id())) {
        // The only replica has nothing to differ from.
        confirm(replica.id(), OffsetRange.startingAt(0));
      } else if (log != null && log.copyMark().exists()) {
        long delayMs = hasCopiedCompactedEnd(log) ? WHOLE_LOG_DELAY.toMillis() : 0;
        schedule.add(replica.id(), log.copyMark().from(), nowMs + delayMs);
      }
    }
    schedule.removeIf(id -> !isReplicated(id));
    schedule.excuse(id -> !isInSync(id), nowMs);
    reportOverdue();
    return startNext();
  }

  private void reportOverdue() {
    parts.registry().repairMetrics().setUncompared(schedule.overdue(parts.clock().nowMs()));
  }

  private boolean hasCopies(TopicIdPartition id) {
    ReplicaHandle replica = parts.replica(id);
    Log log = replica == null ? null : replica.log();
    return log != null && log.copyMark().exists();
  }

  private boolean isReplicated(TopicIdPartition id) {
    PartitionRegistration partition = parts.registration(id);
    return partition != null && partition.replicas().size() > 1;
  }

  private boolean isOnlyReplica(TopicIdPartition id) {
    PartitionRegistration partition = parts.registration(id);
    return partition != null && partition.replicas().size() == 1;
  }

  private boolean isInSync(TopicIdPartition id) {
    PartitionRegistration partition = parts.registration(id);
    return partition != null
        && partition.leader() != null
        && partition.isr().size() == partition.replicas().size()
        && partition.recovery().reports().isEmpty()
        && partition.recovery().difference() == null;
  }

  private Behavior<Command> startNext() {
    Turn turn = busy ? null : nextTurn();
    if (turn != null) {
      busy = true;
      getContext()
          .pipeToSelf(
              compare(turn.id(), Occasion.SCRUB, turn.portion()),
              (result, fault) -> new Compared(turn, result));
    }
    return this;
  }

  /** Copies come first, because they have no vote until they are confirmed. */
  private @Nullable Turn nextTurn() {
    long nowMs = parts.clock().nowMs();
    Turn ofCopies = schedule.next(id -> hasCopies(id) && isInSync(id), nowMs);
    return ofCopies != null ? ofCopies : schedule.next(this::isInSync, nowMs);
  }

  private CompletionStage<Result> compare(
      TopicIdPartition id, Occasion occasion, ComparisonCore.@Nullable Portion portion) {
    CompletableFuture<Result> reply = new CompletableFuture<>();
    comparisons.tell(new ReplicaComparisons.Request(id, occasion, portion, reply));
    return reply;
  }

  private Behavior<Command> onCompared(Compared compared) {
    Turn turn = compared.turn();
    ComparisonCore.Conclude covered = compared.result().covered();
    long nowMs = parts.clock().nowMs();
    if (covered != null && compared.result().areAllEqual()) {
      confirm(turn.id(), schedule.succeeded(turn, covered.offsets().to(), covered.rest(), nowMs));
    } else {
      String reason =
          Objects.requireNonNullElse(compared.result().failure(), "the replicas differ");
      logger.info(
          "{}: the comparison of the replicas will be repeated: {}",
          turn.id().topicPartition(),
          reason);
      schedule.failed(turn, reason, nowMs);
    }
    timers.startSingleTimer(new PauseEnded(), PAUSE);
    return this;
  }

  /** If the mark remains, the next scan finds it again. */
  private void confirm(TopicIdPartition id, @Nullable OffsetRange equal) {
    ReplicaHandle replica = parts.replica(id);
    if (equal != null && replica != null && hasCopies(id)) {
      CompletionStage<?> _ =
          replica.runOnLog(
              "the confirmation of copied records", log -> log.copyMark().confirm(equal));
    }
  }

  private Behavior<Command> onPauseEnded() {
    busy = false;
    return startNext();
  }
}
