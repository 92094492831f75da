package dev.ritsem.broker.liveness;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.AskPattern;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.liveness.BrokerFailureDetectorCore.Fence;
import dev.ritsem.broker.metadata.broker.BrokerRegistration;
import dev.ritsem.broker.metadata.broker.BrokerRequest.BrokerHeartbeat;
import dev.ritsem.broker.metadata.broker.BrokerRequest.DemoteBroker;
import dev.ritsem.broker.metadata.broker.BrokerRequest.FenceBroker;
import dev.ritsem.broker.metadata.broker.BrokerRequest.FenceBrokers;
import dev.ritsem.broker.metadata.broker.BrokersImage;
import dev.ritsem.broker.metadata.broker.HeartbeatReply;
import dev.ritsem.broker.metadata.controller.ControllerActor;
import dev.ritsem.broker.metadata.controller.ControllerReply;
import dev.ritsem.broker.metadata.image.ClusterImage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The controller's failure detector, on its node: runs {@link BrokerFailureDetectorCore} with the
 * brokers' heartbeats and the events of Akka Cluster, and requests fencing from the controller. It
 * responds to heartbeats that need no decision, so these do not wait for the controller's journal.
 */
final class BrokerFailureDetector extends AbstractBehavior<BrokerFailureDetector.Command> {
  private static final Duration DECISION_LIMIT = Duration.ofSeconds(5);

  sealed interface Command {}

  /** A broker's heartbeat, with the receiver of the responses. */
  record HeartbeatReceived(SessionHeartbeat heartbeat, Consumer<HeartbeatResponse> responses)
      implements Command {}

  /** A broker says that a heartbeat has reached the voters, but not this node. */
  record HeartbeatMissed(HeartbeatUnanswered notice) implements Command {}

  /** A broker has crashed, see {@link BrokerLivenessListener#crashed}. */
  record BrokerCrashed(BrokerId broker, long brokerEpoch) implements Command {}

  /** The controller has committed another image. */
  record ImageChanged(ClusterImage image) implements Command {}

  private record MemberChanged(ClusterMembers.Node node) implements Command {}

  private record MemberRemoved(long uid) implements Command {}

  /** The controller's decision about a heartbeat; null after the time limit. */
  private record Decided(
      HeartbeatReceived received,
      long askedAtNanos,
      @Nullable ControllerReply<HeartbeatReply> reply)
      implements Command {}

  private record Check() implements Command {}

  private final BrokerFailureDetectorCore core;
  private final DemotionCore demotions;
  private final PendingDecisions pending = new PendingDecisions();
  private final ClusterMembers members;
  private final HeartbeatReceiver heartbeats;
  private final ActorRef<ControllerActor.Command> controller;
  private final Consumer<BrokerFailureDetectorCore.Brokers> brokers;
  private final Clock clock;

  private ClusterImage image = ClusterImage.EMPTY;

  /**
   * @param heartbeats of this node
   * @param number identifies this controller in its responses
   * @param brokers receives their state whenever it may have changed
   */
  static Behavior<Command> create(
      ClusterTimings timings,
      ClusterMembers members,
      HeartbeatReceiver heartbeats,
      long number,
      ActorRef<ControllerActor.Command> controller,
      Consumer<BrokerFailureDetectorCore.Brokers> brokers,
      Clock clock) {
    return Behaviors.setup(context ->
        Behaviors.withTimers(timers -> {
          timers.startTimerWithFixedDelay(
              new Check(), Duration.ofNanos(BrokerFailureDetectorCore.checkInterval(timings)));
          return new BrokerFailureDetector(
              context, timings, members, heartbeats, number, controller, brokers, clock);
        }));
  }

  private BrokerFailureDetector(
      ActorContext<Command> context,
      ClusterTimings timings,
      ClusterMembers members,
      HeartbeatReceiver heartbeats,
      long number,
      ActorRef<ControllerActor.Command> controller,
      Consumer<BrokerFailureDetectorCore.Brokers> brokers,
      Clock clock) {
    super(context);
    context.setLoggerName(BrokerFailureDetector.class);
    this.core = new BrokerFailureDetectorCore(timings, number, clock.nanoTime());
    this.demotions = new DemotionCore(timings);
    this.members = members;
    this.heartbeats = heartbeats;
    this.controller = controller;
    this.brokers = brokers;
    this.clock = clock;
    members.all().forEach(this::seen);
    ActorRef<Command> self = context.getSelf();
    members.watch(
        context,
        new ClusterMembers.Listener() {
          @Override
          public void changed(ClusterMembers.Node node) {
            self.tell(new MemberChanged(node));
          }

          @Override
          public void removed(long uid) {
            self.tell(new MemberRemoved(uid));
          }
        });
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(HeartbeatReceived.class, this::onHeartbeatReceived)
        .onMessage(HeartbeatMissed.class, this::onHeartbeatMissed)
        .onMessage(BrokerCrashed.class, this::onBrokerCrashed)
        .onMessage(ImageChanged.class, this::onImageChanged)
        .onMessage(MemberChanged.class, this::onMemberChanged)
        .onMessage(MemberRemoved.class, this::onMemberRemoved)
        .onMessage(Decided.class, this::onDecided)
        .onMessage(Check.class, this::onCheck)
        .build();
  }

  private Behavior<Command> onHeartbeatReceived(HeartbeatReceived command) {
    SessionHeartbeat heartbeat = command.heartbeat();
    BrokerFailureDetectorCore.Verdict verdict = core.received(heartbeat, clock.nanoTime());
    demotions.received(heartbeat, clock.nanoTime());
    if (verdict != BrokerFailureDetectorCore.Verdict.RESPOND) {
      // The state of the voter, which renews the lease, does not wait for the controller.
      command.responses().accept(heartbeats.response(heartbeat, null));
    }
    switch (verdict) {
      case IGNORE -> {}
      case SUPERSEDED -> controller.tell(new ControllerActor.NewerImage(heartbeat.imageVersion()));
      case RESPOND -> {
        BrokerRegistration broker =
            Objects.requireNonNull(BrokersImage.of(image).find(heartbeat.broker()));
        respond(command, ErrorCode.NONE, null, broker.fenced(), false);
      }
      case DECIDE -> askController(command);
    }
    return this;
  }

  private void askController(HeartbeatReceived received) {
    long now = clock.nanoTime();
    if (!pending.tryBegin(received.heartbeat().broker(), now)) {
      return;
    }
    // Before the broker is unfenced: from then on no other process may register with its id.
    brokers.accept(core.brokers(now));
    ActorRef<Command> self = getContext().getSelf();
    Callbacks.onComplete(
        AskPattern.<ControllerActor.Command, ControllerReply<HeartbeatReply>>ask(
            controller,
            replyTo -> new ControllerActor.Ask<>(forController(received.heartbeat()), replyTo),
            DECISION_LIMIT,
            getContext().getSystem().scheduler()),
        (reply, late) -> self.tell(new Decided(received, now, reply)),
        getContext().getExecutionContext());
  }

  private Behavior<Command> onHeartbeatMissed(HeartbeatMissed command) {
    core.missed(command.notice(), clock.nanoTime());
    return this;
  }

  private Behavior<Command> onBrokerCrashed(BrokerCrashed command) {
    core.crashed(command.broker(), command.brokerEpoch(), clock.nanoTime());
    return onCheck(new Check());
  }

  private Behavior<Command> onImageChanged(ImageChanged command) {
    image = command.image();
    core.imageChanged(image, clock.nanoTime());
    demotions.imageChanged(image);
    return this;
  }

  private Behavior<Command> onMemberChanged(MemberChanged command) {
    seen(command.node());
    return this;
  }

  private Behavior<Command> onMemberRemoved(MemberRemoved command) {
    core.memberRemoved(command.uid());
    return onCheck(new Check());
  }

  private Behavior<Command> onDecided(Decided command) {
    pending.end(command.received().heartbeat().broker(), command.askedAtNanos());
    ControllerReply<HeartbeatReply> reply = command.reply();
    if (reply == null) {
      return this;
    }
    HeartbeatReply value = reply.value();
    if (value == null) {
      respond(command.received(), reply.error(), reply.message(), true, false);
    } else {
      boolean mayStop =
          value.shouldShutDown()
              && core.mayStop(command.received().heartbeat().broker(), value.imageVersion());
      respond(command.received(), ErrorCode.NONE, null, value.fenced(), mayStop);
    }
    return this;
  }

  private Behavior<Command> onCheck(Check command) {
    long now = clock.nanoTime();
    List<FenceBroker> due = new ArrayList<>();
    for (Fence fence : core.due(now)) {
      getContext()
          .getLog()
          .warn(
              "Fencing broker {} (epoch {}): {}",
              fence.broker(),
              fence.brokerEpoch(),
              fence.reason());
      due.add(new FenceBroker(fence.broker(), fence.brokerEpoch()));
    }
    if (!due.isEmpty()) {
      controller.tell(
          new ControllerActor.Ask<>(new FenceBrokers(due), getContext().getSystem().ignoreRef()));
    }
    demotions.due(now).forEach(this::request);
    brokers.accept(core.brokers(now));
    if (core.isDeaf(now)) {
      logDeafness();
      members.downSelf();
      return Behaviors.ignore();
    }
    return this;
  }

  /** A stopping node closes its port before its logs, which may take long. */
  private void logDeafness() {
    boolean isStopping =
        BrokersImage.of(image).byId().values().stream()
            .anyMatch(one -> one.memberUid() == members.selfUid() && one.inControlledShutdown());
    Logger log = getContext().getLog();
    if (isStopping) {
      log.info("Leaving the cluster before all logs are closed, so that the controller moves");
    } else {
      log.error(
          "No heartbeats arrive, although the other nodes are running: check that they can connect"
              + " to this node's inter-broker listener. Restarting, so that the controller moves");
    }
  }

  private void request(DemoteBroker change) {
    if (change.reason().isEmpty()) {
      getContext().getLog().info("Broker {} is well again, and may lead", change.broker());
    } else {
      getContext().getLog().warn("Broker {} is demoted: {}", change.broker(), change.reason());
    }
    controller.tell(new ControllerActor.Ask<>(change, getContext().getSystem().ignoreRef()));
  }

  private void respond(
      HeartbeatReceived received,
      ErrorCode error,
      @Nullable String message,
      boolean fenced,
      boolean shouldShutDown) {
    HeartbeatResponse.FromController controllerPart =
        new HeartbeatResponse.FromController(
            error, message, fenced, shouldShutDown, image.version(), core.token(clock.nanoTime()));
    received.responses().accept(heartbeats.response(received.heartbeat(), controllerPart));
  }

  private void seen(ClusterMembers.Node node) {
    core.member(node.uid(), node.id(), node.reachable());
    if (node.voter() != null && node.uid() != members.selfUid()) {
      core.replaceableOn(members.selfUid());
    }
  }

  private static BrokerHeartbeat forController(SessionHeartbeat heartbeat) {
    return new BrokerHeartbeat(
        heartbeat.broker(),
        heartbeat.brokerEpoch(),
        heartbeat.imageVersion(),
        heartbeat.ready(),
        heartbeat.wantsShutdown());
  }
}
