package dev.ritsem.broker.replication.healing;

import akka.actor.DeadLetterSuppression;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.base.time.Backoff;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.config.LogSettings;
import dev.ritsem.broker.metadata.topic.ContentDifference;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.replication.fetch.DigestRequest.Occasion;
import dev.ritsem.broker.replication.healing.ComparisonCore.Portion;
import dev.ritsem.broker.replication.healing.ReplicaComparison.Result;
import dev.ritsem.broker.replication.replica.ReplicaComparer;
import dev.ritsem.broker.replication.replica.ReplicaHandle;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Schedules the {@link ReplicaComparison}s of this broker, one per partition and a few per {@link
 * Occasion} at a time. Some are requested. A leader also compares while a follower waits to join
 * the ISR, and with growing pauses while a reassignment or a known difference waits for equal
 * digests.
 */
public final class ReplicaComparisons extends AbstractBehavior<ReplicaComparisons.Command> {
  private static final Logger logger = LoggerFactory.getLogger(ReplicaComparisons.class);
  private static final Backoff BACKOFF = Backoff.of(Duration.ofMillis(250), Duration.ofMinutes(30));

  /** How long a turn of a scrub reads a log without compaction. */
  private static final long TURN_SECONDS = 10;

  sealed interface Command {}

  /** A partition may need a comparison. */
  record Check(TopicIdPartition id) implements Command, DeadLetterSuppression {}

  /**
   * Compare the replicas of a partition.
   *
   * @param portion null for all records. Only {@link BackgroundComparisons} names one, and it has
   *     one such request at a time
   */
  public record Request(
      TopicIdPartition id,
      Occasion occasion,
      @Nullable Portion portion,
      CompletableFuture<Result> reply)
      implements Command, DeadLetterSuppression {}

  private record RetryDue(TopicIdPartition id) implements Command {}

  private record Ended(TopicIdPartition id, Result result)
      implements Command, DeadLetterSuppression {}

  private record Running(
      Occasion occasion, ActorRef<ReplicaComparison.Command> actor, List<Request> requests) {}

  /** The comparisons of a partition since the last change that may have let one succeed. */
  private record Attempts(List<Object> situation, int count) {}

  private final SelfHealing.Parts parts;
  private final TimerScheduler<Command> timers;
  private final ReplicaComparer local;
  private final Map<Occasion, Map<TopicIdPartition, List<Request>>> waiting =
      new EnumMap<>(Occasion.class);
  private final Map<TopicIdPartition, Running> running = new HashMap<>();
  private final Map<TopicIdPartition, Attempts> attempts = new HashMap<>();

  private ReplicaComparisons(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      SelfHealing.Parts parts,
      ReplicaComparer local) {
    super(context);
    this.timers = timers;
    this.parts = parts;
    this.local = local;
  }

  /** A failure restarts the node, because others wait for its results. */
  static Behavior<Command> create(SelfHealing.Parts parts, ReplicaComparer local) {
    return Behaviors.setup(context ->
        Behaviors.withTimers(timers -> new ReplicaComparisons(context, timers, parts, local)));
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(Check.class, this::onCheck)
        .onMessage(Request.class, this::onRequest)
        .onMessage(RetryDue.class, this::onRetryDue)
        .onMessage(Ended.class, this::onEnded)
        .build();
  }

  private Behavior<Command> onCheck(Check check) {
    TopicIdPartition id = check.id();
    if (hasWaitingFollowers(id)) {
      enqueue(id, Occasion.REJOIN);
    }
    List<Object> situation = situation(id);
    Attempts before = attempts.get(id);
    if (situation == null) {
      attempts.remove(id);
    } else if (before == null || !before.situation().equals(situation)) {
      attempts.put(id, new Attempts(situation, 0));
      timers.cancel(id);
      enqueue(id, Occasion.VERIFICATION);
    }
    return startWaiting();
  }

  private boolean hasWaitingFollowers(TopicIdPartition id) {
    ReplicaHandle replica = parts.replica(id);
    return replica != null
        && !replica
            .rejoinGate()
            .waiting(replica.view().leaderEpoch(), parts.clock().nanoTime())
            .isEmpty();
  }

  /** What the result depends on; null unless the controller waits for this broker's comparison. */
  private @Nullable List<Object> situation(TopicIdPartition id) {
    PartitionRegistration partition = parts.registration(id);
    ContentDifference difference = partition == null ? null : partition.recovery().difference();
    if (partition == null
        || !partition.isLedBy(parts.self())
        || (difference == null && !partition.awaitsComparison())) {
      return null;
    }
    return List.of(
        partition.leaderEpoch(),
        partition.isr(),
        partition.removingReplicas(),
        parts.onlineReplicas(partition),
        partition.recovery().reports(),
        difference != null && difference.outvoted());
  }

  private Behavior<Command> onRequest(Request request) {
    enqueue(request.id(), request.occasion()).add(request);
    return startWaiting();
  }

  private Behavior<Command> onRetryDue(RetryDue due) {
    if (attempts.containsKey(due.id())) {
      enqueue(due.id(), Occasion.VERIFICATION);
    }
    return startWaiting();
  }

  /** Returns the requests that the comparison will answer. A slow scrub makes way for it. */
  private List<Request> enqueue(TopicIdPartition id, Occasion occasion) {
    Running other = running.get(id);
    if (other != null && other.occasion() == Occasion.SCRUB && occasion != Occasion.SCRUB) {
      enqueue(id, Occasion.SCRUB).addAll(other.requests());
      other.requests().clear();
      getContext().stop(other.actor());
    }
    return waiting
        .computeIfAbsent(occasion, key -> new LinkedHashMap<>())
        .computeIfAbsent(id, key -> new ArrayList<>());
  }

  private Behavior<Command> startWaiting() {
    waiting.forEach(this::startWaiting);
    return this;
  }

  private void startWaiting(Occasion occasion, Map<TopicIdPartition, List<Request>> queue) {
    for (var entries = queue.entrySet().iterator(); entries.hasNext() && hasRoom(occasion); ) {
      var entry = entries.next();
      if (!running.containsKey(entry.getKey())) {
        start(entry.getKey(), occasion, entry.getValue());
        entries.remove();
      }
    }
  }

  private boolean hasRoom(Occasion occasion) {
    return running.values().stream().filter(one -> one.occasion() == occasion).count()
        < occasion.runningMax();
  }

  private void start(TopicIdPartition id, Occasion occasion, List<Request> requests) {
    ReplicaHandle replica = parts.replica(id);
    boolean isNeeded =
        occasion == Occasion.REJOIN
            ? hasWaitingFollowers(id)
            : !requests.isEmpty() || attempts.containsKey(id);
    if (!isNeeded) {
      return;
    }
    if (replica == null) {
      ended(id, requests, Result.failed("the replica is offline"));
      return;
    }
    Portion portion = requests.isEmpty() ? null : requests.get(0).portion();
    ComparisonCore core =
        new ComparisonCore(
            occasion,
            portion == null ? Portion.all(parts.salts().getAsLong()) : portion,
            end -> startOfTurn(replica, end));
    CompletableFuture<Result> result = new CompletableFuture<>();
    ActorRef<ReplicaComparison.Command> actor =
        getContext().spawnAnonymous(ReplicaComparison.create(parts, local, replica, core, result));
    running.put(id, new Running(occasion, actor, requests));
    getContext().pipeToSelf(result, (found, fault) -> new Ended(id, found));
  }

  /** On any thread. */
  private long startOfTurn(ReplicaHandle replica, long endOffset) {
    Log log = replica.log();
    long rate = parts.settings().get().get(LogSettings.SCRUB_BYTES_PER_SECOND);
    return log == null
        ? 0
        : log.digests().startOfLast(Math.min(rate, Integer.MAX_VALUE) * TURN_SECONDS, endOffset);
  }

  private Behavior<Command> onEnded(Ended ended) {
    ended(
        ended.id(), Objects.requireNonNull(running.remove(ended.id())).requests(), ended.result());
    return onCheck(new Check(ended.id()));
  }

  private void ended(TopicIdPartition id, List<Request> requests, Result result) {
    requests.forEach(request -> request.reply().complete(result));
    Attempts before = attempts.get(id);
    if (before == null) {
      return;
    }
    Duration pause = BACKOFF.pause(before.count() + 1);
    attempts.put(id, new Attempts(before.situation(), before.count() + 1));
    timers.startSingleTimer(id, new RetryDue(id), pause);
    if (result.failure() != null) {
      logger.info("{}: not all replicas were compared: {}", id.topicPartition(), result.failure());
    }
  }
}
