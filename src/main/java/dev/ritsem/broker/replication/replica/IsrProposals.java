package dev.ritsem.broker.replication.replica;

import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicId;
import dev.ritsem.broker.metadata.controller.Controller;
import dev.ritsem.broker.metadata.topic.AlterPartitionResult;
import dev.ritsem.broker.metadata.topic.IsrProposal;
import dev.ritsem.broker.metadata.topic.TopicRequest.AlterPartitions;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the ISR proposals of this broker's leaders to the controller, like Kafka's
 * AlterPartitionManager: one request at a time, with all pending proposals. A proposal is repeated
 * until the controller responds, because only the response says whether it was committed. Also
 * triggers the leaders' periodic check for lagging followers.
 */
public final class IsrProposals extends AbstractBehavior<IsrProposals.Command> {
  private static final Logger logger = LoggerFactory.getLogger(IsrProposals.class);

  /** How many partitions one request may name: far below what a message between nodes may hold. */
  static final int PARTITIONS_PER_REQUEST_MAX = 1_000;

  /** How often leaders with a lagging follower look at it. */
  static final Duration CHECK_INTERVAL = Duration.ofMillis(500);

  private static final Duration RETRY_DELAY = Duration.ofMillis(200);

  /** Errors after which the proposal is sent again. */
  private static final Set<ErrorCode> RETRIABLE =
      EnumSet.of(
          ErrorCode.NOT_CONTROLLER,
          ErrorCode.REQUEST_TIMED_OUT,
          ErrorCode.THROTTLING_QUOTA_EXCEEDED,
          ErrorCode.STALE_BROKER_EPOCH,
          ErrorCode.UNKNOWN_SERVER_ERROR);

  public sealed interface Command {}

  /** From a leader, whose listener must not block. */
  record Propose(IsrProposal proposal, Consumer<LogOwnerCommand.IsrAnswered> replyTo)
      implements Command {}

  /** The first leader is in {@link IsrWatch} since it was empty. */
  record WatchBegun(IsrWatch watch) implements Command {}

  /**
   * The image names a controller of this epoch. A new controller has not received what was sent to
   * the one before, so the open proposals are sent again.
   */
  public record ControllerKnown(int epoch) implements Command {}

  private record CheckDue(IsrWatch watch) implements Command {}

  private record RetryDue() implements Command {}

  private record Answered(
      int attempt,
      List<IsrProposal> asked,
      @Nullable List<AlterPartitionResult> results,
      @Nullable Throwable fault)
      implements Command {}

  private record Key(TopicId topicId, int partition) {}

  private final Controller controller;
  private final BrokerId self;
  private final LongSupplier brokerEpoch;
  private final TimerScheduler<Command> timers;

  /** Not answered yet, oldest first; at most one per partition. */
  private final Map<Key, Propose> open = new LinkedHashMap<>();

  private boolean asking;

  /** Number of the newest request; the result of an older one does not end the wait for it. */
  private int attempt;

  /** Whether an open proposal was in a request that is no longer waited for. */
  private boolean repeats;

  private int controllerEpoch;

  private IsrProposals(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      Controller controller,
      BrokerId self,
      LongSupplier brokerEpoch) {
    super(context);
    this.timers = timers;
    this.controller = controller;
    this.self = self;
    this.brokerEpoch = brokerEpoch;
  }

  /** A failure restarts the node, because leaders wait for its answers. */
  public static Behavior<Command> create(
      Controller controller, BrokerId self, LongSupplier brokerEpoch) {
    return Behaviors.setup(context ->
        Behaviors.withTimers(
            timers -> new IsrProposals(context, timers, controller, self, brokerEpoch)));
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(Propose.class, this::onPropose)
        .onMessage(Answered.class, this::onAnswered)
        .onMessage(ControllerKnown.class, this::onControllerKnown)
        .onMessage(RetryDue.class, message -> onRetryDue())
        .onMessage(WatchBegun.class, this::onWatchBegun)
        .onMessage(CheckDue.class, this::onCheckDue)
        .build();
  }

  private Behavior<Command> onPropose(Propose propose) {
    open.put(key(propose.proposal()), propose);
    if (!asking) {
      ask();
    }
    return this;
  }

  private void ask() {
    List<IsrProposal> proposals =
        open.values().stream().limit(PARTITIONS_PER_REQUEST_MAX).map(Propose::proposal).toList();
    if (proposals.isEmpty()) {
      repeats = false;
      return;
    }
    asking = true;
    int number = ++attempt;
    getContext()
        .pipeToSelf(
            controller.ask(new AlterPartitions(self, brokerEpoch.getAsLong(), proposals, repeats)),
            (results, fault) -> new Answered(number, proposals, results, fault));
  }

  private Behavior<Command> onControllerKnown(ControllerKnown known) {
    if (known.epoch() > controllerEpoch) {
      controllerEpoch = known.epoch();
      timers.cancel(new RetryDue());
      // Also if nothing is open now: later proposals must not wait for the cancelled retry.
      askAgain();
    }
    return this;
  }

  private Behavior<Command> onAnswered(Answered answered) {
    List<AlterPartitionResult> results = answered.results();
    if (answered.attempt() != attempt) {
      if (results != null) {
        // A refusal says nothing about the later request, which may be accepted.
        handOut(
            answered.asked(),
            results.stream().filter(result -> result.error() == ErrorCode.NONE).toList());
      }
      return this;
    }
    boolean again;
    if (results == null) {
      logger.info(
          "No response from the controller to {} ISR proposals ({}); retrying in {} ms",
          answered.asked().size(),
          String.valueOf(answered.fault()),
          RETRY_DELAY.toMillis());
      again = true;
    } else {
      again = handOut(answered.asked(), results);
    }
    if (again) {
      // New proposals wait too: the controller does not answer.
      timers.startSingleTimer(new RetryDue(), RETRY_DELAY);
    } else {
      asking = false;
      ask();
    }
    return this;
  }

  /** Answers the leaders; returns whether some proposals have to be sent again. */
  private boolean handOut(List<IsrProposal> asked, List<AlterPartitionResult> results) {
    Map<Key, IsrProposal> sent = new HashMap<>();
    asked.forEach(proposal -> sent.put(key(proposal), proposal));
    Set<Key> unanswered = new HashSet<>(sent.keySet());
    for (AlterPartitionResult result : results) {
      Key key = new Key(result.topicId(), result.partition());
      IsrProposal proposal = sent.get(key);
      if (proposal != null && !RETRIABLE.contains(result.error())) {
        unanswered.remove(key);
        handOut(key, proposal, result);
      }
    }
    return !unanswered.isEmpty();
  }

  private void handOut(Key key, IsrProposal proposal, AlterPartitionResult result) {
    Propose known = open.get(key);
    if (known != null && known.proposal().equals(proposal)) {
      open.remove(key);
      known.replyTo().accept(new LogOwnerCommand.IsrAnswered(proposal, result));
    }
  }

  private Behavior<Command> onRetryDue() {
    askAgain();
    return this;
  }

  private void askAgain() {
    asking = false;
    repeats = true;
    ask();
  }

  private Behavior<Command> onWatchBegun(WatchBegun begun) {
    checkLater(begun.watch());
    return this;
  }

  private Behavior<Command> onCheckDue(CheckDue due) {
    if (due.watch().checkAll()) {
      checkLater(due.watch());
    }
    return this;
  }

  private void checkLater(IsrWatch watch) {
    timers.startSingleTimer(watch, new CheckDue(watch), CHECK_INTERVAL);
  }

  private static Key key(IsrProposal proposal) {
    return new Key(proposal.topicId(), proposal.partition());
  }
}
