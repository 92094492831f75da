package dev.ritsem.broker.liveness;

import akka.Done;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.liveness.BrokerSessionCore.State;
import dev.ritsem.broker.metadata.broker.BrokerRegistration;
import dev.ritsem.broker.metadata.broker.BrokerRequest.FenceBroker;
import dev.ritsem.broker.metadata.broker.BrokerRequest.RegisterBroker;
import dev.ritsem.broker.metadata.broker.BrokersImage;
import dev.ritsem.broker.metadata.controller.ControllerActor;
import dev.ritsem.broker.metadata.controller.ControllerReply;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.metadata.voter.VotersImage;
import dev.ritsem.broker.supervision.Supervised;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Runs the session of a broker: sends the requests that {@link BrokerSessionCore} decides on,
 * renews the lease of {@link LeaseCore} with the responses, and has the replicas apply new images.
 */
final class BrokerSessionActor extends AbstractBehavior<BrokerSessionActor.Command> {
  /** Heartbeats whose responses still count. */
  private static final int SENT_REMEMBERED = 64;

  sealed interface Command {}

  /** Begins to register. */
  record Register(RegisterBroker request) implements Command {}

  /** The logs are open, and the replicas apply images from now on. */
  record Ready(LongFunction<CompletionStage<Done>> following) implements Command {}

  /** The broker stops in order. */
  record Leave(Duration limit) implements Command {}

  private record LeaveTimedOut() implements Command {}

  /** The process of a broker, perhaps a voter, has ended. */
  record BrokerCrashed(BrokerId broker) implements Command {}

  private record Registered(ControllerReply<BrokerRegistration> reply) implements Command {}

  private record Fenced(ControllerReply<BrokerRegistration> reply) implements Command {}

  private record Responded(HeartbeatResponse response) implements Command {}

  private record ImageArrived(ClusterImage image) implements Command {}

  private record Followed(ClusterImage image, @Nullable Throwable failure) implements Command {}

  /** A request may be due, or the lease may have expired. */
  private record TimeElapsed() implements Command {}

  /**
   * A heartbeat.
   *
   * @param confirmedSentAt the send time of the earlier heartbeat whose response it confirms
   */
  private record Sent(long number, long sentAt, long confirmedSentAt) {}

  private final BrokerSession session;
  private final BrokerSession.Parts parts;
  private final TimerScheduler<Command> timers;
  private final Clock clock;
  private final BrokerSessionCore core;
  private final LeaseCore lease;
  private final ImagePublisher.Subscription images;
  private final ActorRef<ControllerReply<BrokerRegistration>> registrations;
  private final ActorRef<ControllerReply<BrokerRegistration>> fencings;

  private final Deque<Sent> sent = new ArrayDeque<>();
  private final SymptomHistory symptoms = new SymptomHistory();

  /** The send time of the heartbeat whose response the next heartbeat confirms. */
  private long confirmedSentAt;

  private @Nullable RegisterBroker request;

  /** When the timer expires; null if there is none. */
  private @Nullable Long timerAt;

  private boolean leaseExpired = true;
  private boolean leaseHeldBefore;

  /** Null until the logs are open. */
  private @Nullable LongFunction<CompletionStage<Done>> following;

  /** The newest image, if the replicas have not begun to apply it. */
  private @Nullable ClusterImage newest;

  /** Whether the replicas are applying an image. */
  private boolean applying;

  static Behavior<Command> create(BrokerSession session) {
    return Behaviors.setup(context ->
        Behaviors.withTimers(timers -> new BrokerSessionActor(context, timers, session)));
  }

  private BrokerSessionActor(
      ActorContext<Command> context, TimerScheduler<Command> timers, BrokerSession session) {
    super(context);
    context.setLoggerName(BrokerSessionActor.class);
    this.session = session;
    this.parts = session.parts();
    this.timers = timers;
    this.clock = parts.clock();
    long now = clock.nanoTime();
    this.core = new BrokerSessionCore(parts.self(), parts.timings(), now);
    this.lease = new LeaseCore(parts.voters(), parts.timings(), now);
    this.confirmedSentAt = now - 1;
    // Both have the same type of reply.
    this.registrations =
        Supervised.child(context, forwarding(context.getSelf(), Registered::new), "registrations");
    this.fencings =
        Supervised.child(context, forwarding(context.getSelf(), Fenced::new), "fencings");

    this.images =
        parts.images().subscribe(image -> context.getSelf().tell(new ImageArrived(image)));
  }

  private static Behavior<ControllerReply<BrokerRegistration>> forwarding(
      ActorRef<Command> to, Function<ControllerReply<BrokerRegistration>, Command> as) {
    return Behaviors.receiveMessage(reply -> {
      to.tell(as.apply(reply));
      return Behaviors.same();
    });
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(Responded.class, this::onResponded)
        .onMessage(TimeElapsed.class, this::onTimeElapsed)
        .onMessage(ImageArrived.class, this::onImageArrived)
        .onMessage(Followed.class, this::onFollowed)
        .onMessage(BrokerCrashed.class, this::onBrokerCrashed)
        .onMessage(Register.class, this::onRegister)
        .onMessage(Registered.class, this::onRegistered)
        .onMessage(Ready.class, this::onReady)
        .onMessage(Leave.class, this::onLeave)
        .onMessage(LeaveTimedOut.class, this::onLeaveTimedOut)
        .onMessage(Fenced.class, this::onFenced)
        .onSignal(PostStop.class, this::onPostStop)
        .build();
  }

  private Behavior<Command> onRegister(Register command) {
    request = command.request();
    return act();
  }

  private Behavior<Command> onRegistered(Registered command) {
    ControllerReply<BrokerRegistration> reply = command.reply();
    BrokerRegistration registration = reply.value();
    if (core.state() == State.REGISTERING && registration != null) {
      getContext()
          .getLog()
          .debug("Broker {} registered with epoch {}", registration.id(), registration.epoch());
      core.registered(registration.epoch(), clock.nanoTime());
      request = request == null ? null : request.repeated();
      session.registered(registration, reply.imageVersion());
    } else if (registration == null) {
      String message = reply.message();
      core.refused(reply.error(), message == null ? "" : message, clock.nanoTime());
    }
    return act();
  }

  private Behavior<Command> onReady(Ready command) {
    core.ready(clock.nanoTime());
    following = command.following();
    followNewest();
    return act();
  }

  private Behavior<Command> onResponded(Responded command) {
    HeartbeatResponse response = command.response();
    HeartbeatResponse.FromController controller = response.controller();
    parts.follower().newerVersionSeen(response.voter().imageVersion());
    Sent heartbeat = null;
    for (Sent one : sent) {
      heartbeat = one.number() == response.number() ? one : heartbeat;
    }
    if (heartbeat != null) {
      lease.voterResponded(heartbeat.sentAt(), response.voter(), clock.nanoTime());
      if (controller != null) {
        onControllerResponded(heartbeat, controller);
      }
    }
    return act();
  }

  private void onControllerResponded(Sent heartbeat, HeartbeatResponse.FromController response) {
    long now = clock.nanoTime();
    core.responded(heartbeat.number(), response, now);
    if (response.error() != ErrorCode.NONE) {
      getContext()
          .getLog()
          .warn("The controller rejected a heartbeat: {} {}", response.error(), response.message());
      return;
    }
    if (response.token().equals(core.confirmed())) {
      confirmedSentAt = heartbeat.sentAt();
    }
    parts.follower().newerVersionSeen(response.imageVersion());
    lease.controllerResponded(heartbeat.confirmedSentAt(), response.imageVersion(), now);
    if (lease.needsController()) {
      core.sendHeartbeatNow(now);
    }
    if (core.isReady() && core.isActive()) {
      session.active(response.imageVersion());
    }
  }

  private Behavior<Command> onBrokerCrashed(BrokerCrashed command) {
    lease.voterCrashed(command.broker(), clock.nanoTime());
    return act();
  }

  private Behavior<Command> onLeave(Leave command) {
    if (!core.isLeaving()) {
      timers.startSingleTimer(new LeaveTimedOut(), command.limit());
    }
    core.leave(clock.nanoTime());
    return act();
  }

  private Behavior<Command> onLeaveTimedOut(LeaveTimedOut command) {
    session.left();
    return this;
  }

  private Behavior<Command> onFenced(Fenced command) {
    ErrorCode error = command.reply().error();
    if (error == ErrorCode.NONE
        || error == ErrorCode.STALE_BROKER_EPOCH
        || error == ErrorCode.BROKER_ID_NOT_REGISTERED) {
      core.fenced();
    }
    return act();
  }

  private Behavior<Command> onTimeElapsed(TimeElapsed command) {
    timerAt = null;
    followNewest();
    return act();
  }

  private Behavior<Command> onPostStop(PostStop stopped) {
    images.cancel();
    session.heldUntil(clock.nanoTime());
    session.left();
    return this;
  }

  // Images.

  private Behavior<Command> onImageArrived(ImageArrived command) {
    newest = command.image();
    followNewest();
    return this;
  }

  private Behavior<Command> onFollowed(Followed command) {
    applying = false;
    ClusterImage image = command.image();
    Throwable failure = command.failure();
    if (failure == null) {
      lease.votersAre(VotersImage.idsIn(image, parts.voters()), clock.nanoTime());
      lease.followed(image.version(), image.controllerEpoch(), clock.nanoTime());
      followNewest();
    } else {
      if (!core.isLeaving()) {
        getContext().getLog().warn("Replicas did not apply image {}", image.version(), failure);
      }
      // Retried with the next heartbeat.
      newest = newest == null ? image : newest;
    }
    return act();
  }

  private void followNewest() {
    LongFunction<CompletionStage<Done>> follow = following;
    ClusterImage image = newest;
    if (follow != null && image != null && !applying) {
      newest = null;
      applying = true;
      getContext()
          .pipeToSelf(
              follow.apply(image.version()), (done, failure) -> new Followed(image, failure));
    }
  }

  // Requests, the lease and the timer.

  private Behavior<Command> act() {
    publishLease();
    RegisterBroker registration = request;
    if (registration == null) {
      return this;
    }
    BrokerSessionCore.Due due = core.next(clock.nanoTime());
    if (due != null) {
      switch (due) {
        case REGISTER ->
            parts.controller().tell(new ControllerActor.Ask<>(registration, registrations));
        case HEARTBEAT -> sendHeartbeat();
        case FENCE ->
            parts
                .controller()
                .tell(
                    new ControllerActor.Ask<>(
                        new FenceBroker(parts.self(), core.brokerEpoch()), fencings));
      }
    }
    WireException failure = core.failure();
    if (failure != null) {
      session.failed(failure);
    } else if (core.state() == State.LEFT) {
      session.left();
    }
    setTimer();
    return this;
  }

  private void publishLease() {
    long now = clock.nanoTime();
    session.heldUntil(lease.heldUntil(now));
    if (lease.isExpired() == leaseExpired) {
      return;
    }
    leaseExpired = lease.isExpired();
    if (leaseExpired) {
      if (!core.isLeaving()) {
        getContext()
            .getLog()
            .warn("Lease expired: rejecting requests for the partitions that this broker leads");
      }
      session.notifyLapse();
      core.sendHeartbeatNow(now);
    } else {
      if (leaseHeldBefore) {
        getContext()
            .getLog()
            .info("Lease renewed: serving the partitions that this broker leads again");
      }
      leaseHeldBefore = true;
    }
  }

  private void setTimer() {
    long now = clock.nanoTime();
    Long next = core.dueAt();
    if (!leaseExpired) {
      long expiry = lease.heldUntil(now);
      next = next == null || expiry - next < 0 ? Long.valueOf(expiry) : next;
    }
    if (next != null && !next.equals(timerAt)) {
      timers.startSingleTimer(
          TimeElapsed.class, new TimeElapsed(), Duration.ofNanos(Math.max(0, next - now)));
      timerAt = next;
    }
  }

  /** A controller that hears no broker cannot tell by itself whether its own port is at fault. */
  private void reportIfUnanswered(@Nullable Sent last) {
    if (last != null
        && core.isActive()
        && !core.hasResponseTo(last.number())
        && lease.hasMajoritySince(last.sentAt())) {
      parts.controller().tell(new HeartbeatUnanswered(parts.self(), core.brokerEpoch()));
    }
  }

  private void sendHeartbeat() {
    reportIfUnanswered(sent.peekLast());
    sent.addLast(new Sent(core.number(), clock.nanoTime(), confirmedSentAt));
    if (sent.size() > SENT_REMEMBERED) {
      sent.removeFirst();
    }
    ActorRef<Command> self = getContext().getSelf();
    ClusterImage image = parts.images().current();
    boolean isDemoted = BrokersImage.of(image).isDemoted(parts.self());
    parts
        .heartbeats()
        .send(
            new SessionHeartbeat(
                parts.self(),
                core.brokerEpoch(),
                parts.memberUid(),
                core.number(),
                image.version(),
                core.isReady(),
                core.isLeaving(),
                symptoms.report(parts.condition().get(), isDemoted, clock.nanoTime()),
                core.confirmed()),
            response -> self.tell(new Responded(response)));
  }
}
