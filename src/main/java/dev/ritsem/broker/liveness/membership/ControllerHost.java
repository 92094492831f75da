package dev.ritsem.broker.liveness.membership;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.eventstream.EventStream;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import akka.cluster.ClusterEvent.CurrentClusterState;
import akka.cluster.ClusterEvent.MemberEvent;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import akka.cluster.UniqueAddress;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.GetCurrentState;
import akka.cluster.typed.Subscribe;
import dev.ritsem.base.ControlMessage;
import dev.ritsem.broker.liveness.ClusterRoles;
import dev.ritsem.broker.liveness.ControllerSingleton;
import dev.ritsem.broker.metadata.controller.CommitListener;
import dev.ritsem.broker.metadata.controller.ControllerMessage;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.MetadataEvent;
import dev.ritsem.broker.supervision.Supervised;
import dev.ritsem.broker.supervision.SupervisionTree;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The actor of {@link ControllerHostCore}, on every node. It starts and stops the node's {@link
 * ControllerSingleton}, and tells the {@link ControllerForwarder} where the controller runs.
 *
 * <p>Akka's Cluster Singleton would move only after its member was removed, so a node that was
 * paused for some seconds would have to restart.
 */
public final class ControllerHost extends AbstractBehavior<ControllerHost.Command> {
  private static final String NAME = "controller-host";
  private static final String FORWARDER = "controller-forwarder";

  /** The interval at which claims and appointments are repeated. */
  private static final Duration REPEAT = Duration.ofMillis(250);

  /** A message to this actor. */
  sealed interface Command {}

  /** A message between the hosts of two nodes. Members are identified by their uids. */
  public sealed interface HostMessage extends Command, ControlMessage {}

  /** The controller of this member has committed its epoch. */
  record ControllerClaim(long member, int epoch, ActorRef<ControllerMessage> controller)
      implements HostMessage {}

  /** This member has received the claim. */
  record ControllerClaimReceived(long member, int epoch) implements HostMessage {}

  /** The receiver is to replace the controller of this epoch. */
  record ControllerAppointment(int afterEpoch) implements HostMessage {}

  /** The majority has given up these members, but does not down them yet. */
  record MembersLost(List<Long> members) implements HostMessage {}

  /** The same from this node's resolver. */
  private record Lost(Set<UniqueAddress> members) implements Command {}

  /** This member has seen the process of the controller of this epoch end. */
  record ControllerEnded(long witness, int epoch) implements HostMessage {}

  /** This node has seen the process of a member end. */
  record MemberEnded(long member) implements Command {}

  private record MemberChanged() implements Command {}

  private record Members(CurrentClusterState state) implements Command {}

  private record Elected(int epoch) implements Command {}

  private record Stopped() implements Command {}

  private record Repeat() implements Command {}

  private final ControllerSingleton.Parts parts;
  private final ActorRef<ControllerMessage> forwarder;
  private final TimerScheduler<Command> timers;
  private final Cluster cluster;
  private final ActorRef<CurrentClusterState> states;
  private final long self;
  private final ControllerHostCore core;

  /** By uid; without those that are down. */
  private final Map<Long, Member> members = new HashMap<>();

  private @Nullable ControllerClaim newest;
  private @Nullable ActorRef<ControllerMessage> forwardedTo;

  /** This node's controller, until it has stopped. */
  private @Nullable ActorRef<ControllerMessage> running;

  private boolean stopping;

  /**
   * Starts the host. The controller may run on this node if it has the role {@link
   * ClusterRoles#VOTER}.
   *
   * @return reaches the controller on any node. Messages wait while there is none, and may be lost
   */
  public static ActorRef<ControllerMessage> start(
      ActorSystem<?> system, ControllerSingleton.Parts parts) {
    SupervisionTree tree = SupervisionTree.of(system);
    ActorRef<ControllerMessage> forwarder =
        tree.spawn(Supervised.resuming(FORWARDER, ControllerForwarder.create()), FORWARDER);
    ActorRef<Command> host =
        tree.spawn(
            Behaviors.setup(context ->
                Behaviors.withTimers(
                    timers -> new ControllerHost(context, timers, parts, forwarder))),
            NAME);
    DowningByMajority.reportLostMembers(system, lost -> host.tell(new Lost(Set.copyOf(lost))));
    return forwarder;
  }

  private ControllerHost(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      ControllerSingleton.Parts parts,
      ActorRef<ControllerMessage> forwarder) {
    super(context);
    context.setLoggerName(ControllerHost.class);
    this.timers = timers;
    this.parts = parts;
    this.forwarder = forwarder;
    this.self = parts.members().selfUid();
    this.core = new ControllerHostCore(self);
    this.cluster = Cluster.get(context.getSystem());
    context
        .getSystem()
        .eventStream()
        .tell(new EventStream.Subscribe<>(MemberEnded.class, context.getSelf().narrow()));
    this.states = context.messageAdapter(CurrentClusterState.class, Members::new);
    cluster
        .subscriptions()
        .tell(
            Subscribe.create(
                context.messageAdapter(MemberEvent.class, event -> new MemberChanged()),
                MemberEvent.class));
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(MemberChanged.class, changed -> onMemberChanged())
        .onMessage(Members.class, this::onMembers)
        .onMessage(Lost.class, this::onLost)
        .onMessage(MembersLost.class, this::onMembersLost)
        .onMessage(MemberEnded.class, this::onMemberEnded)
        .onMessage(ControllerEnded.class, this::onControllerEnded)
        .onMessage(ControllerAppointment.class, this::onControllerAppointment)
        .onMessage(Elected.class, this::onElected)
        .onMessage(ControllerClaim.class, this::onControllerClaim)
        .onMessage(ControllerClaimReceived.class, this::onControllerClaimReceived)
        .onMessage(Stopped.class, stopped -> onStopped())
        .onMessage(Repeat.class, repeat -> onRepeat())
        .build();
  }

  /** One change of the gossip is many events. After the first, a node may only seem the oldest. */
  private Behavior<Command> onMemberChanged() {
    cluster.subscriptions().tell(new GetCurrentState(states));
    return this;
  }

  private Behavior<Command> onMembers(Members now) {
    members.clear();
    for (Member member : now.state().getMembers()) {
      if (!member.status().equals(MemberStatus.down())) {
        members.put(member.uniqueAddress().longUid(), member);
      }
    }
    core.membersAre(
        Set.copyOf(members.keySet()),
        members.values().stream()
            .filter(member -> member.status().equals(MemberStatus.up()))
            .filter(member -> member.hasRole(ClusterRoles.VOTER))
            .sorted(Member.ageOrdering())
            .map(member -> member.uniqueAddress().longUid())
            .toList());
    return sendWhatIsDue();
  }

  /** This node may have missed the last claim, so each candidate decides by its own. */
  private Behavior<Command> onLost(Lost lost) {
    List<Long> uids = lost.members().stream().map(UniqueAddress::longUid).toList();
    core.candidatesBesides(Set.copyOf(uids)).forEach(uid -> send(uid, new MembersLost(uids)));
    return this;
  }

  private Behavior<Command> onMembersLost(MembersLost lost) {
    appointSuccessor(Set.copyOf(lost.members()));
    return this;
  }

  /** After a crash, the successor need not wait until the gossip is stable. */
  private Behavior<Command> onMemberEnded(MemberEnded ended) {
    if (core.host().equals(Optional.of(ended.member()))) {
      core.successor(Set.of(ended.member()))
          .ifPresent(successor -> send(successor, new ControllerEnded(self, core.epoch())));
    }
    return this;
  }

  private Behavior<Command> onControllerEnded(ControllerEnded ended) {
    core.hostEnded(ended.epoch(), ended.witness(), nowMs());
    return follow();
  }

  private Behavior<Command> onControllerAppointment(ControllerAppointment appointment) {
    core.appointed(appointment.afterEpoch(), nowMs());
    return follow();
  }

  private Behavior<Command> onElected(Elected elected) {
    if (running != null && !stopping) {
      take(new ControllerClaim(self, elected.epoch(), running));
    }
    return sendWhatIsDue();
  }

  private Behavior<Command> onControllerClaim(ControllerClaim claim) {
    take(claim);
    send(claim.member(), new ControllerClaimReceived(self, claim.epoch()));
    return follow();
  }

  private void take(ControllerClaim claim) {
    if (core.claimed(claim.member(), claim.epoch())) {
      newest = claim;
    }
  }

  private Behavior<Command> onControllerClaimReceived(ControllerClaimReceived received) {
    core.confirmed(received.member(), received.epoch());
    return this;
  }

  private Behavior<Command> onStopped() {
    if (!stopping) {
      throw new IllegalStateException("the controller has stopped by itself");
    }
    running = null;
    stopping = false;
    return follow();
  }

  private Behavior<Command> onRepeat() {
    return sendWhatIsDue();
  }

  private Behavior<Command> sendWhatIsDue() {
    appointSuccessor(Set.of());
    core.uninformed().forEach(member -> send(member, Objects.requireNonNull(newest)));
    return follow();
  }

  private void appointSuccessor(Set<Long> lost) {
    core.successor(lost).ifPresent(member -> send(member, new ControllerAppointment(core.epoch())));
  }

  /** Brings this node's controller and the forwarder in line with the core. */
  private Behavior<Command> follow() {
    long nowMs = nowMs();
    if (running == null && core.runsHere(nowMs)) {
      startController();
    } else if (running != null && !stopping && !core.runsHere(nowMs)) {
      getContext().getLog().info("Stopping the controller on this node: {}", whyStopped());
      stopping = true;
      getContext().stop(running);
    }
    ActorRef<ControllerMessage> target =
        core.host().map(host -> Objects.requireNonNull(newest).controller()).orElse(null);
    if (!Objects.equals(target, forwardedTo)) {
      forwardedTo = target;
      forwarder.tell(new ControllerForwarder.Moved(target));
    }
    if (!core.isSettled(nowMs) && !timers.isTimerActive(new Repeat())) {
      timers.startSingleTimer(new Repeat(), REPEAT);
    }
    return this;
  }

  private String whyStopped() {
    return core.host()
        .map(members::get)
        .flatMap(host -> ClusterRoles.broker(host.getRoles()))
        .map(id -> "node %s runs it in epoch %s".formatted(id, core.epoch()))
        .orElse("the node leaves the cluster, or was not elected in time");
  }

  private void startController() {
    ActorRef<Command> host = getContext().getSelf();
    Behavior<ControllerMessage> controller =
        ControllerSingleton.create(parts, brokers -> new EpochReports(brokers, host));
    running = Supervised.reportingChild(getContext(), controller, "controller", new Stopped());
  }

  private void send(long uid, HostMessage message) {
    Member member = members.get(uid);
    if (uid == self) {
      getContext().getSelf().tell(message);
    } else if (member != null) {
      getContext()
          .getSystem()
          .classicSystem()
          .actorSelection(getContext().getSelf().path().toStringWithAddress(member.address()))
          .tell(message, akka.actor.ActorRef.noSender());
    }
  }

  private long nowMs() {
    return TimeUnit.NANOSECONDS.toMillis(parts.clock().nanoTime());
  }

  /** Tells the host when its controller has committed a new epoch. */
  private static final class EpochReports implements CommitListener {
    private final CommitListener brokers;
    private final ActorRef<Command> host;
    private int reported = -1;

    EpochReports(CommitListener brokers, ActorRef<Command> host) {
      this.brokers = brokers;
      this.host = host;
    }

    @Override
    public void recovered(ClusterImage image) {
      brokers.recovered(image);
    }

    @Override
    public void committed(List<MetadataEvent> events, ClusterImage after) {
      brokers.committed(events, after);
      if (after.controllerEpoch() != reported) {
        reported = after.controllerEpoch();
        host.tell(new Elected(reported));
      }
    }
  }
}
