package dev.ritsem.broker.replication.healing;

import akka.actor.DeadLetterSuppression;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.digest.DigestScope;
import dev.ritsem.broker.log.digest.LogDigest;
import dev.ritsem.broker.metadata.topic.ComparedDigests;
import dev.ritsem.broker.metadata.topic.PartitionRef;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.metadata.topic.TopicRequest.ReportDigests;
import dev.ritsem.broker.replication.fetch.DigestRequest;
import dev.ritsem.broker.replication.fetch.DigestRequest.Occasion;
import dev.ritsem.broker.replication.fetch.FollowerFetchRequest;
import dev.ritsem.broker.replication.fetch.FollowerFetchResponse;
import dev.ritsem.broker.replication.replica.RejoinGate;
import dev.ritsem.broker.replication.replica.ReplicaComparer;
import dev.ritsem.broker.replication.replica.ReplicaHandle;
import dev.ritsem.broker.supervision.Supervised;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One comparison of a partition's replicas: asks them for what {@link ComparisonCore} needs, and
 * reports the digests to the controller if they differ or the controller waits for them. Any
 * replica's broker can run it.
 */
final class ReplicaComparison extends AbstractBehavior<ReplicaComparison.Command> {
  private static final Logger logger = LoggerFactory.getLogger(ReplicaComparison.class);
  private static final Duration RETRY_DELAY = Duration.ofMillis(300);
  private static final Duration OFFER_TIMEOUT = Duration.ofSeconds(2);

  /** A large log takes hours. A replica that fails closes its connection, which ends the wait. */
  private static final Duration READING_TIMEOUT = Duration.ofHours(24);

  /** Half a minute. The verification of objects goes on until the next comparison. */
  private static final int STALLS_MAX = 100;

  sealed interface Command {}

  private record RoundDue() implements Command {}

  private record Answered(Round round, ComparisonCore.@Nullable Read read)
      implements Command, DeadLetterSuppression {}

  private record TimedOut(Optional<LogDigest> answer) implements Command {}

  /**
   * @param stalls how often in a row no further object was verified
   */
  private record ObjectsDue(
      PartitionRegistration partition, ComparedDigests digests, long verifiedUpTo, int stalls)
      implements Command {}

  private record Reported(
      ComparedDigests digests, @Nullable PartitionRegistration after, @Nullable Throwable fault)
      implements Command, DeadLetterSuppression {}

  /**
   * What a comparison has found.
   *
   * @param differing the replicas that differed from the majority, or else from the leader
   * @param failure why not all replicas were compared; null if they were
   * @param covered what was compared; null if nothing was
   */
  record Result(
      List<BrokerId> differing,
      @Nullable String failure,
      ComparisonCore.@Nullable Conclude covered) {
    static final Result EQUAL = new Result(List.of(), null, null);

    static Result failed(String failure) {
      return new Result(List.of(), failure, null);
    }

    boolean areAllEqual() {
      return differing.isEmpty() && failure == null;
    }
  }

  /** The partition as it was when a round began. */
  private record Round(PartitionRegistration partition, BrokerId leader, List<BrokerId> expected) {}

  private final SelfHealing.Parts parts;
  private final TimerScheduler<Command> timers;
  private final ReplicaComparer local;
  private final ReplicaHandle replica;
  private final ComparisonCore core;
  private final CompletableFuture<Result> result;
  private final Map<BrokerId, CompletableFuture<Optional<LogDigest>>> requests = new TreeMap<>();

  /** The followers that waited at the {@link RejoinGate} when the round began. */
  private List<BrokerId> joining = List.of();

  private ComparisonCore.@Nullable Conclude conclusion;
  private Result outcome = Result.failed("the comparison was stopped");

  private ReplicaComparison(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      SelfHealing.Parts parts,
      ReplicaComparer local,
      ReplicaHandle replica,
      ComparisonCore core,
      CompletableFuture<Result> result) {
    super(context);
    this.timers = timers;
    this.parts = parts;
    this.local = local;
    this.replica = replica;
    this.core = core;
    this.result = result;
    context.getSelf().tell(new RoundDue());
  }

  static Behavior<Command> create(
      SelfHealing.Parts parts,
      ReplicaComparer local,
      ReplicaHandle replica,
      ComparisonCore core,
      CompletableFuture<Result> result) {
    return Supervised.replaceable(
        "comparison",
        Behaviors.setup(context ->
            Behaviors.withTimers(timers ->
                new ReplicaComparison(context, timers, parts, local, replica, core, result))));
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(RoundDue.class, message -> onRoundDue())
        .onMessage(Answered.class, this::onAnswered)
        .onMessage(TimedOut.class, this::onTimedOut)
        .onMessage(ObjectsDue.class, this::onObjectsDue)
        .onMessage(Reported.class, this::onReported)
        .onSignal(PostStop.class, signal -> onPostStop())
        .build();
  }

  private Behavior<Command> onRoundDue() {
    PartitionRegistration partition = parts.registration(replica.id());
    if (partition == null) {
      return finish(Result.failed("the replica was removed from the node"));
    }
    BrokerId leader = partition.leader();
    if (leader == null) {
      return finish(Result.failed("the partition has no leader"));
    }
    joining = replica.rejoinGate().waiting(partition.leaderEpoch(), parts.clock().nanoTime());
    boolean isRejoin = core.occasion() == Occasion.REJOIN;
    List<BrokerId> expected =
        parts.onlineReplicas(partition).stream()
            .filter(id -> !isRejoin || id.equals(leader) || joining.contains(id))
            .toList();
    // Any other replica may not have truncated the records of a deposed leader yet.
    List<BrokerId> asked =
        expected.stream()
            .filter(id ->
                partition.isr().contains(id)
                    || joining.contains(id)
                    || partition.recovery().differs(id))
            .toList();
    return ask(new Round(partition, leader, expected), asked, null);
  }

  /**
   * @param read null to ask for offers
   */
  private Behavior<Command> ask(
      Round round, List<BrokerId> replicas, ComparisonCore.@Nullable Read read) {
    DigestRequest request =
        new DigestRequest(core.occasion(), read == null ? DigestScope.NOTHING : read.scope());
    requests.clear();
    replicas.forEach(
        id -> requests.put(id, digestOf(id, round.partition().leaderEpoch(), request)));
    Duration readingTimeout =
        core.occasion() == Occasion.REJOIN ? RejoinGate.WAIT_MAX : READING_TIMEOUT;
    boolean isThrottled = read != null && core.occasion() == Occasion.SCRUB;
    timers.startSingleTimer(
        TimedOut.class,
        new TimedOut(isThrottled ? Optional.of(LogDigest.TOO_LATE) : Optional.empty()),
        read == null ? OFFER_TIMEOUT : readingTimeout);
    getContext()
        .pipeToSelf(
            CompletableFuture.allOf(requests.values().toArray(CompletableFuture<?>[]::new))
                .handle((all, fault) -> new Answered(round, read)),
            (answered, fault) -> answered);
    return this;
  }

  private CompletableFuture<Optional<LogDigest>> digestOf(
      BrokerId broker, int leaderEpoch, DigestRequest request) {
    return broker.equals(parts.self())
        ? local.digest(replica.id(), leaderEpoch, request)
        : PeerRequest.send(
            parts.links().link(broker),
            FollowerFetchRequest.forDigest(replica.id(), leaderEpoch, request),
            response ->
                response instanceof FollowerFetchResponse.Digest found
                    ? Optional.of(found.digest())
                    : Optional.empty(),
            Optional.empty());
  }

  private Behavior<Command> onTimedOut(TimedOut timedOut) {
    requests.values().forEach(request -> request.complete(timedOut.answer()));
    return this;
  }

  private Behavior<Command> onAnswered(Answered answered) {
    timers.cancelAll();
    SortedMap<BrokerId, LogDigest> answers = new TreeMap<>();
    requests.forEach(
        (id, request) -> request.getNow(Optional.empty()).ifPresent(one -> answers.put(id, one)));
    Round round = answered.round();
    ComparisonCore.Read read = answered.read();
    if (read == null && isTooEarly(round.partition(), answers.keySet())) {
      return finish(Result.failed("the replicas that differ are not available"));
    }
    ComparisonCore.Next next =
        read == null
            ? core.offered(round.leader(), round.expected(), answers)
            : core.computed(round.leader(), read, answers);
    if (core.hasSeenDifference()) {
      replica.rejoinGate().hold(joining);
    }
    return proceed(round, next);
  }

  /** While an outvoted replica copies the log, reading the others again would find no news. */
  private boolean isTooEarly(PartitionRegistration partition, Set<BrokerId> available) {
    return partition.recovery().difference() != null
        && !partition.awaitsComparison()
        && joining.isEmpty()
        && available.stream().noneMatch(partition.recovery()::differs);
  }

  private Behavior<Command> proceed(Round round, ComparisonCore.Next next) {
    return switch (next) {
      case ComparisonCore.Repeat repeat -> {
        timers.startSingleTimer(new RoundDue(), repeat.pauses() ? RETRY_DELAY : Duration.ZERO);
        yield this;
      }
      case ComparisonCore.Read read -> ask(round, read.replicas(), read);
      case ComparisonCore.Conclude end -> {
        conclusion = end;
        PartitionRegistration partition = round.partition();
        ComparedDigests digests =
            new ComparedDigests(
                partition.leaderEpoch(),
                partition.removingReplicas(),
                end.offsets(),
                end.digests());
        yield partition.awaitsComparison()
                && core.occasion() == Occasion.VERIFICATION
                && digests.areEqual()
            ? onObjectsDue(new ObjectsDue(partition, digests, -1, 0))
            : conclude(partition, digests);
      }
      default -> finish(Result.failed(((ComparisonCore.GiveUp) next).reason()));
    };
  }

  /**
   * A new replica of a tiered log does not copy the records that have objects. So those objects are
   * verified, and uploaded again if necessary, before a reassignment deletes the local records.
   */
  private Behavior<Command> onObjectsDue(ObjectsDue due) {
    if (!replica.status().config().isTiered()) {
      return conclude(due.partition(), due.digests());
    }
    Log log = replica.log();
    if (log == null) {
      return finish(Result.failed("the log was closed before its remote copies were verified"));
    }
    long comparedFrom = due.digests().offsets().from();
    long verified = log.tiering().verifiedUpTo(comparedFrom);
    if (verified >= comparedFrom) {
      return conclude(due.partition(), due.digests());
    }
    if (due.verifiedUpTo() < 0) {
      // After a failed DeleteRecords request, a replica can begin within this log's active segment.
      var _ = replica.runOnLog("a roll", open -> open.tiering().rollIfActiveBefore(comparedFrom));
    }
    int stalls = verified > due.verifiedUpTo() ? 0 : due.stalls() + 1;
    if (stalls > STALLS_MAX) {
      return finish(
          Result.failed("offset %s has no verified copy in remote storage".formatted(verified)));
    }
    timers.startSingleTimer(
        ObjectsDue.class,
        new ObjectsDue(due.partition(), due.digests(), verified, stalls),
        RETRY_DELAY);
    return this;
  }

  private Behavior<Command> conclude(PartitionRegistration partition, ComparedDigests digests) {
    // Only a verification covers all records.
    boolean isAwaited =
        core.occasion() == Occasion.VERIFICATION
            && (partition.awaitsComparison() || partition.recovery().difference() != null);
    if (digests.areEqual() && !isAwaited) {
      return finish(digests, partition);
    }
    if (!digests.areEqual()) {
      logger.error(
          "{}: the replicas have different records within offsets {}: {}. Run 'ritsem health'",
          replica.id().topicPartition(),
          digests.offsets(),
          digests.digests());
    }
    PartitionRef ref = new PartitionRef(replica.id().topicId(), replica.id().partition());
    getContext()
        .pipeToSelf(
            parts.controller().onBehalfOfNode(parts.self()).ask(new ReportDigests(ref, digests)),
            (after, fault) -> new Reported(digests, after, fault));
    return this;
  }

  private Behavior<Command> onReported(Reported reported) {
    PartitionRegistration after = reported.after();
    if (after != null) {
      return finish(reported.digests(), after);
    }
    Throwable fault = Objects.requireNonNull(reported.fault());
    return finish(
        Result.failed(
            "the controller has not accepted the digests: "
                + ReplicaVerification.Result.reason(fault)));
  }

  private Behavior<Command> finish(ComparedDigests digests, PartitionRegistration partition) {
    List<BrokerId> compared = digests.replicas();
    // Also those that have outvoted the leader: only an in-sync replica can replace it.
    List<BrokerId> agreeing =
        compared.stream().filter(id -> !partition.recovery().differs(id)).toList();
    replica.rejoinGate().letIn(agreeing, parts.clock().nanoTime());
    List<BrokerId> missing =
        partition.replicas().stream().filter(id -> !compared.contains(id)).toList();
    return finish(
        new Result(
            compared.stream().filter(partition.recovery()::differs).toList(),
            missing.isEmpty()
                ? null
                : "the replicas on nodes %s are out of sync or unavailable".formatted(missing),
            conclusion));
  }

  private Behavior<Command> finish(Result found) {
    if (core.occasion() == Occasion.REJOIN) {
      replica.rejoinGate().letIn(joining, parts.clock().nanoTime());
    }
    outcome = found;
    return Behaviors.stopped();
  }

  private Behavior<Command> onPostStop() {
    replica.rejoinGate().turnAwayHeld();
    if (!joining.isEmpty()) {
      replica.checkFollowers();
    }
    result.complete(outcome);
    return onTimedOut(new TimedOut(Optional.empty()));
  }
}
