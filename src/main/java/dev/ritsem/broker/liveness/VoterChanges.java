package dev.ritsem.broker.liveness;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.liveness.VoterChangeSteps.ChangeMembers;
import dev.ritsem.broker.liveness.VoterChangeSteps.Name;
import dev.ritsem.broker.liveness.VoterChangeSteps.Step;
import dev.ritsem.broker.liveness.VoterReplacement.Decision;
import dev.ritsem.broker.metadata.broker.BrokerRegistration;
import dev.ritsem.broker.metadata.broker.BrokersImage;
import dev.ritsem.broker.metadata.controller.ChangeVoters;
import dev.ritsem.broker.metadata.controller.ControllerActor;
import dev.ritsem.broker.metadata.controller.ControllerActor.Ask;
import dev.ritsem.broker.metadata.controller.ControllerReply;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.quorum.QuorumNode;
import dev.ritsem.broker.metadata.quorum.QuorumStatus;
import dev.ritsem.broker.metadata.quorum.Voter;
import dev.ritsem.broker.metadata.quorum.VoterChange;
import dev.ritsem.broker.metadata.voter.VotersImage;
import dev.ritsem.broker.metadata.voter.VotersRequest.NameVoters;
import dev.ritsem.broker.supervision.Supervised;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Changes the voters of the metadata on request (KIP-853), and when one is lost or there are too
 * few ({@link VoterReplacement}), one at a time, in the order of {@link VoterChangeSteps}. It runs
 * beside the controller, on the node of the journal's writer.
 *
 * <p>Before each step all active brokers have learned of the one before, and a session's time has
 * passed, in which the lease of a broker that was cut off has ended. So the voters that any lease
 * counts differ from those that commit by one at most.
 */
final class VoterChanges extends AbstractBehavior<VoterChanges.Command> {
  private static final Duration STEP_INTERVAL = Duration.ofMillis(100);

  /** For the controller's response to a step; then the next status shows whether it is done. */
  private static final Duration RESPONSE_LIMIT = Duration.ofSeconds(5);

  /** When a change that has not ended is undone: its controller or its new voter has ended. */
  private static final Duration UNFINISHED = Duration.ofMinutes(1);

  /** Below the time that a sender waits for the response. */
  private static final Duration LIMIT = Duration.ofSeconds(20);

  /** The actor's protocol. */
  sealed interface Command {}

  /** A request for another voter, or for one less. */
  record Requested(Ask<QuorumStatus> ask) implements Command {
    @SuppressWarnings("unchecked") // the request determines the type of the response
    static Requested of(Ask<?> ask) {
      return new Requested((Ask<QuorumStatus>) ask);
    }
  }

  /** The controller has committed another image. */
  record ImageChanged(ClusterImage image) implements Command {}

  private record Check() implements Command {}

  private record Checked(@Nullable QuorumStatus status) implements Command {}

  private record Continue() implements Command {}

  private record StatusArrived(@Nullable QuorumStatus status) implements Command {}

  private record Named(ControllerReply<Integer> reply) implements Command {}

  private record MembersChanged(@Nullable QuorumStatus status, @Nullable Throwable failure)
      implements Command {}

  /**
   * The dependencies of the actor.
   *
   * @param configured the voters in this node's settings
   * @param followed the version of the metadata that all active brokers have
   */
  record Parts(
      ActorRef<ControllerActor.Command> controller,
      List<Voter> configured,
      ClusterMembers members,
      LongSupplier followed,
      ClusterTimings timings,
      VoterPolicy voterPolicy,
      Clock clock) {}

  private final TimerScheduler<Command> timers;
  private final Parts parts;
  private final VoterCandidates candidates;
  private final ActorRef<ControllerReply<Integer>> named;
  private final VoterReplacement replacement;
  private ClusterImage image = ClusterImage.EMPTY;

  /** When one of the two sets was changed last, as far as this node knows. */
  private long changedAt;

  /** The version of the metadata that names the current voters. */
  private long namedVersion;

  /** The request that is carried out; null if there is none. */
  private @Nullable Ask<QuorumStatus> request;

  /** Whether a step is under way, or the next one is scheduled. */
  private boolean working;

  /** When the current work began. */
  private long workingSince;

  /** What the log says last about a lost voter; empty if none is lost. */
  private String logged = "";

  static Behavior<Command> create(Parts parts) {
    return Behaviors.setup(
        context -> Behaviors.withTimers(timers -> new VoterChanges(context, timers, parts)));
  }

  private VoterChanges(ActorContext<Command> context, TimerScheduler<Command> timers, Parts parts) {
    super(context);
    context.setLoggerName(VoterChanges.class);
    this.timers = timers;
    this.parts = parts;
    this.candidates = new VoterCandidates(parts.members());
    this.named = Supervised.child(context, forwarding(context.getSelf()), "named");
    this.changedAt = parts.clock().nanoTime();
    this.workingSince = changedAt;
    this.replacement = new VoterReplacement(parts.voterPolicy(), changedAt);
    timers.startTimerWithFixedDelay(new Check(), VoterReplacement.CHECK_INTERVAL);
  }

  private static Behavior<ControllerReply<Integer>> forwarding(ActorRef<Command> to) {
    return Behaviors.receiveMessage(reply -> {
      to.tell(new Named(reply));
      return Behaviors.same();
    });
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(Requested.class, this::onRequested)
        .onMessage(ImageChanged.class, this::onImageChanged)
        .onMessage(Check.class, this::onCheck)
        .onMessage(Checked.class, this::onChecked)
        .onMessage(Continue.class, this::onContinue)
        .onMessage(StatusArrived.class, this::onStatusArrived)
        .onMessage(Named.class, this::onNamed)
        .onMessage(MembersChanged.class, this::onMembersChanged)
        .build();
  }

  private Behavior<Command> onRequested(Requested command) {
    if (request != null) {
      refuse(
          command.ask(),
          timedOut("Another voter change is in progress; voters change one at a time"));
      return this;
    }
    request = command.ask();
    boolean waits = working;
    begin();
    return waits ? this : onContinue(new Continue());
  }

  private Behavior<Command> onImageChanged(ImageChanged command) {
    ClusterImage next = command.image();
    if (image.version() == 0 || !next.get(VotersImage.PART).equals(image.get(VotersImage.PART))) {
      namedVersion = next.version();
      changedAt = parts.clock().nanoTime();
    }
    image = next;
    return this;
  }

  private Behavior<Command> onCheck(Check command) {
    boolean due =
        haveChanged() || replacement.isEnabled(VotersImage.in(image, parts.configured()).size());
    if (due && !working && image.version() > 0) {
      getContext().pipeToSelf(quorum().status(), (status, failure) -> new Checked(status));
    }
    return this;
  }

  /** Voters that were never changed are as the operator has named them. */
  private boolean haveChanged() {
    return !image.get(VotersImage.PART).voters().isEmpty();
  }

  private Behavior<Command> onChecked(Checked command) {
    if (working) {
      return this;
    }
    VoterChange change = command.status() == null ? null : replacement(command.status());
    if (change != null) {
      return onRequested(
          new Requested(new Ask<>(new ChangeVoters(change), getContext().getSystem().ignoreRef())));
    }
    if (haveChanged() && parts.clock().nanoTime() - workingSince >= UNFINISHED.toNanos()) {
      begin();
      return onContinue(new Continue());
    }
    return this;
  }

  /** The change that replaces a lost voter; null if there is none now. */
  private @Nullable VoterChange replacement(QuorumStatus status) {
    BrokersImage brokers = BrokersImage.of(image);
    Optional<Decision> decision =
        replacement.next(
            status,
            parts.clock().nowMs(),
            parts.clock().nanoTime(),
            candidates.ready(image),
            id -> {
              BrokerRegistration broker = brokers.find(id);
              return broker == null ? "" : Objects.requireNonNullElse(broker.rack(), "");
            });
    String reason = decision.map(Decision::reason).orElse("");
    if (!reason.equals(logged) && !reason.isEmpty()) {
      getContext().getLog().warn("{}", reason);
    }
    logged = reason;
    return decision.map(Decision::change).orElse(null);
  }

  private void begin() {
    working = true;
    workingSince = parts.clock().nanoTime();
  }

  private Behavior<Command> onContinue(Continue command) {
    timers.cancel(new Continue());
    getContext().pipeToSelf(quorum().status(), (status, failure) -> new StatusArrived(status));
    return this;
  }

  private Behavior<Command> onStatusArrived(StatusArrived command) {
    QuorumStatus status = command.status();
    if (status == null || status.members().isEmpty() || image.version() == 0) {
      return later(timedOut("The controller has not loaded the metadata yet"));
    }
    VoterChange change = change();
    BrokerId added = change != null && change.added() ? change.voter() : null;
    Voter candidate = added == null ? null : candidates.find(added);
    if (added != null && candidate == null && !status.members().contains(added)) {
      return later(
          timedOut(
              "Node %s is not in the cluster, or its process.roles does not include controller"
                  .formatted(added)));
    }
    Step step =
        VoterChangeSteps.next(
            VotersImage.in(image, parts.configured()), status.members(), change, candidate);
    if (step instanceof VoterChangeSteps.Done) {
      working = false;
      return this;
    }
    if (!isLastChangeKnown()) {
      return later(timedOut("The previous voter change has not reached all nodes yet"));
    }
    if (step instanceof Name name) {
      name(name.voters());
    } else if (step instanceof ChangeMembers members) {
      getContext().pipeToSelf(quorum().change(members.change()), MembersChanged::new);
    }
    return this;
  }

  /** A controller whose journal fails meanwhile sends no response. */
  private void name(List<Voter> voters) {
    timers.startSingleTimer(new Continue(), RESPONSE_LIMIT);
    getContext().getLog().info("Publishing the metadata quorum voters: {}", voters);
    Ask<QuorumStatus> current = request;
    String client = current == null ? null : current.client();
    parts.controller().tell(new Ask<>(new NameVoters(voters), named, client, null));
  }

  private Behavior<Command> onNamed(Named command) {
    ControllerReply<Integer> reply = command.reply();
    return reply.value() == null
        ? later(new WireException(reply.error(), String.valueOf(reply.message())))
        : onContinue(new Continue());
  }

  private Behavior<Command> onMembersChanged(MembersChanged command) {
    QuorumStatus status = command.status();
    if (status == null) {
      WireException refusal = refusal(command.failure());
      if (refusal.error() == ErrorCode.REQUEST_TIMED_OUT) {
        return later(refusal);
      }
      return end(refusal);
    }
    changedAt = parts.clock().nanoTime();
    Ask<QuorumStatus> done = request;
    request = null;
    if (done != null) {
      done.replyTo()
          .tell(
              new ControllerReply<>(
                  ChangeVoters.class, ErrorCode.NONE, null, image.version(), status));
    }
    // A voter that was taken out is still named.
    begin();
    return onContinue(new Continue());
  }

  /** Waits before the next attempt; after too many of them the request fails with the reason. */
  private Behavior<Command> later(WireException reason) {
    if (parts.clock().nanoTime() - workingSince >= LIMIT.toNanos()) {
      return end(reason);
    }
    timers.startSingleTimer(new Continue(), STEP_INTERVAL);
    return this;
  }

  /**
   * Ends the work. A new voter that has not caught up stays named for a minute, and a second
   * request continues with it.
   */
  private Behavior<Command> end(WireException reason) {
    getContext().getLog().info("Voters not changed: {}", reason.getMessage());
    Ask<QuorumStatus> refused = request;
    request = null;
    working = false;
    if (refused != null) {
      refuse(refused, reason);
    }
    return this;
  }

  /** The writer of the journal is on this node, too. */
  private QuorumNode quorum() {
    return QuorumNode.start(getContext().getSystem());
  }

  private @Nullable VoterChange change() {
    return request != null && request.request() instanceof ChangeVoters wanted
        ? wanted.change()
        : null;
  }

  private boolean isLastChangeKnown() {
    return parts.followed().getAsLong() >= namedVersion
        && parts.clock().nanoTime() - changedAt >= parts.timings().session().toNanos();
  }

  private void refuse(Ask<QuorumStatus> ask, WireException reason) {
    ask.replyTo()
        .tell(
            new ControllerReply<>(
                ChangeVoters.class, reason.error(), reason.getMessage(), image.version(), null));
  }

  private static WireException refusal(@Nullable Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    return cause instanceof WireException refused
        ? refused
        : timedOut("The writer of the metadata quorum did not respond in time");
  }

  private static WireException timedOut(String message) {
    return new WireException(ErrorCode.REQUEST_TIMED_OUT, message);
  }
}
