package dev.ritsem.broker.replication.healing;

import akka.actor.DeadLetterSuppression;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.OffsetRange;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.base.time.Backoff;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.digest.LogDigest;
import dev.ritsem.broker.log.read.LogView;
import dev.ritsem.broker.log.repair.LogRepair;
import dev.ritsem.broker.log.repair.LogVerification;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.replication.RepairMetrics;
import dev.ritsem.broker.replication.replica.LogWorkers;
import dev.ritsem.broker.replication.replica.ReplicaHandle;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Schedules the work on suspect logs, a few at a time: first the verification of segments in which
 * a reader has met damage, then a {@link ReplicaRepair}. A repair that finds no intact copy is
 * retried with growing pauses, and at once when the partition's registration changes. A log that
 * the other replicas have outvoted is copied again.
 */
final class LogRepairs extends AbstractBehavior<LogRepairs.Command> {
  private static final Logger logger = LoggerFactory.getLogger(LogRepairs.class);

  private static final int RUNNING_MAX = 4;

  private static final Duration RETRY_DELAY_MAX = Duration.ofSeconds(15);
  private static final Backoff BACKOFF = Backoff.of(Duration.ofMillis(250), RETRY_DELAY_MAX);

  sealed interface Command {}

  /** A log may need work. */
  record Check(TopicIdPartition id) implements Command, DeadLetterSuppression {}

  private record Ended(TopicIdPartition id, @Nullable Throwable fault) implements Command {}

  /**
   * A log with damage.
   *
   * @param logged the ranges that the last log line named
   */
  private record Damaged(List<OffsetRange> logged, long sinceNanos, int attempts) {}

  private final SelfHealing.Parts parts;
  private final TimerScheduler<Command> timers;
  private final LogWorkers verifications;
  private final Set<TopicIdPartition> waiting = new LinkedHashSet<>();
  private final Set<TopicIdPartition> running = new HashSet<>();
  private final Map<TopicIdPartition, Damaged> damaged = new HashMap<>();

  private LogRepairs(
      ActorContext<Command> context, TimerScheduler<Command> timers, SelfHealing.Parts parts) {
    super(context);
    this.timers = timers;
    this.parts = parts;
    this.verifications =
        new LogWorkers(context, parts.blockingIo(), parts.clock(), () -> Double.MAX_VALUE);
  }

  /** A failure restarts the node, because its repairs may be half done. */
  static Behavior<Command> create(SelfHealing.Parts parts) {
    return Behaviors.setup(
        context -> Behaviors.withTimers(timers -> new LogRepairs(context, timers, parts)));
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(Check.class, this::onCheck)
        .onMessage(Ended.class, this::onEnded)
        .build();
  }

  private Behavior<Command> onCheck(Check check) {
    waiting.add(check.id());
    return startWaiting();
  }

  private Behavior<Command> startWaiting() {
    for (Iterator<TopicIdPartition> ids = waiting.iterator();
        ids.hasNext() && running.size() < RUNNING_MAX; ) {
      TopicIdPartition id = ids.next();
      if (!running.contains(id)) {
        ids.remove();
        start(id);
      }
    }
    return this;
  }

  private void start(TopicIdPartition id) {
    ReplicaHandle replica = parts.replica(id);
    Log log = replica == null ? null : replica.log();
    if (replica == null
        || log == null
        || replica.status().offlineReason() == ErrorCode.KAFKA_STORAGE_ERROR) {
      damaged.remove(id);
    } else if (!log.isOpen()) {
      // The replica reports its log when it has opened it again.
      return;
    } else if (log.integrity().needsVerification()) {
      await(
          id,
          verifications
              .start(
                  replica,
                  CompletableFuture.completedStage(
                      Optional.of(LogVerification.of(log, /* suspectOnly= */ true))))
              .end());
    } else if (!noteDamage(id, log.integrity().damage())) {
      if (log.integrity().awaitsReplay()) {
        await(id, replica.repair(new LogRepair.Replay(log)));
      } else {
        recopyIfOutvoted(replica, log);
      }
    } else if (log.integrity().lacksRemoteProducers() && !isTurnOfRanges(id, log)) {
      await(id, restoreProducers(replica, log));
    } else {
      await(id, repairRanges(replica, log));
    }
  }

  /** Two kinds of damage take turns, because either may have no intact source. */
  private boolean isTurnOfRanges(TopicIdPartition id, Log log) {
    Damaged known = damaged.get(id);
    return known != null && known.attempts() % 2 == 1 && log.integrity().damage().size() > 1;
  }

  private CompletionStage<Void> repairRanges(ReplicaHandle replica, Log log) {
    CompletableFuture<Void> ended = new CompletableFuture<>();
    getContext().spawnAnonymous(ReplicaRepair.create(parts, replica, log, ended));
    return ended;
  }

  private static CompletionStage<Boolean> restoreProducers(ReplicaHandle replica, Log log) {
    LogView view = log.view();
    long offset = view.localLogStartOffset();
    return view.remote()
        .producersBefore(offset, log.config().producerIdExpirationMs())
        .thenCompose(
            producers -> replica.repair(new LogRepair.FirstSnapshot(log, offset, producers)))
        .exceptionally(fault -> {
          logger.warn(
              "{}: cannot restore the producer snapshot at offset {} from remote storage ({}); retrying",
              replica.id().topicPartition(),
              offset,
              CompletionCause.of(fault).getMessage());
          return false;
        });
  }

  /**
   * The decision must be about this very log, and not about the one that an earlier copy has
   * replaced. So the replica must have computed the deviating digest since the log was opened.
   */
  private void recopyIfOutvoted(ReplicaHandle replica, Log log) {
    PartitionRegistration partition = parts.registration(replica.id());
    LogDigest own = log.digests().latest();
    if (partition == null
        || own == null
        || !partition.mustRecopy(parts.self(), own.offsets(), own.value())) {
      return;
    }
    logger.error(
        "{}: offsets {} differ from those of the other replicas; setting the log aside and copying"
            + " it from broker {}. Check the disk",
        replica.id().topicPartition(),
        own.offsets(),
        partition.leader());
    RepairMetrics metrics = parts.registry().repairMetrics();
    RepairMetrics.Repair repair =
        new RepairMetrics.Repair(
            replica.id().topicPartition(), own.offsets(), parts.clock().nowMs());
    await(
        replica.id(),
        replica
            .repair(new LogRepair.Recopy(log))
            .thenAccept(started -> {
              if (started) {
                metrics.foundDamage(1);
                metrics.repaired(repair);
              }
            }));
  }

  private void await(TopicIdPartition id, CompletionStage<?> work) {
    running.add(id);
    getContext().pipeToSelf(work, (result, fault) -> new Ended(id, fault));
  }

  /** Logs each change of the damage; returns whether there is any. */
  private boolean noteDamage(TopicIdPartition id, List<OffsetRange> damage) {
    Damaged before = damaged.get(id);
    long now = parts.clock().nanoTime();
    if (damage.isEmpty() && before != null) {
      damaged.remove(id);
      logger.info(
          "{}: all damaged offsets resolved {} ms after detection",
          id.topicPartition(),
          Duration.ofNanos(now - before.sinceNanos()).toMillis());
    } else if (!damage.isEmpty() && (before == null || !before.logged().equals(damage))) {
      long found =
          damage.stream().filter(range -> before == null || isNew(range, before.logged())).count();
      parts.registry().repairMetrics().foundDamage(found);
      damaged.put(id, new Damaged(damage, before == null ? now : before.sinceNanos(), 0));
      logger.error(
          "{}: offsets {} are damaged on this broker; looking for an intact copy. Check the disk",
          id.topicPartition(),
          damage);
    }
    return !damage.isEmpty();
  }

  /** A known range shrinks when the log start offset moves into it. */
  private static boolean isNew(OffsetRange range, List<OffsetRange> known) {
    return known.stream().noneMatch(one -> one.from() <= range.from() && range.to() <= one.to());
  }

  private Behavior<Command> onEnded(Ended ended) {
    TopicIdPartition id = ended.id();
    running.remove(id);
    if (ended.fault() != null) {
      logger.warn(
          "{}: the verification or repair failed; retrying", id.topicPartition(), ended.fault());
    }
    Damaged known = damaged.get(id);
    int attempts = known == null ? 1 : known.attempts() + 1;
    if (known != null) {
      damaged.put(id, new Damaged(known.logged(), known.sinceNanos(), attempts));
    }
    timers.startSingleTimer(
        id, new Check(id), ended.fault() == null ? BACKOFF.pause(attempts) : RETRY_DELAY_MAX);
    return startWaiting();
  }
}
