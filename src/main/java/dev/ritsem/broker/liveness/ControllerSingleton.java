package dev.ritsem.broker.liveness;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.PostStop;
import akka.actor.typed.PreRestart;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import dev.ritsem.base.BrokerId;
import dev.ritsem.base.IdSource;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.metadata.broker.BrokerLiveness;
import dev.ritsem.broker.metadata.broker.BrokerRegistration;
import dev.ritsem.broker.metadata.broker.NodeRoom;
import dev.ritsem.broker.metadata.controller.ChangeVoters;
import dev.ritsem.broker.metadata.controller.CommitListener;
import dev.ritsem.broker.metadata.controller.ControllerActor;
import dev.ritsem.broker.metadata.controller.ControllerCore;
import dev.ritsem.broker.metadata.controller.ControllerDeployment;
import dev.ritsem.broker.metadata.controller.ControllerEntrance;
import dev.ritsem.broker.metadata.controller.ControllerMessage;
import dev.ritsem.broker.metadata.controller.ControllerSettings;
import dev.ritsem.broker.metadata.controller.ControllerThread;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.MetadataEvent;
import dev.ritsem.broker.metadata.publishing.ImageFeed;
import dev.ritsem.broker.metadata.publishing.ImageFetchRequest;
import dev.ritsem.broker.metadata.quorum.ObserverStatus;
import dev.ritsem.broker.metadata.quorum.Voter;
import dev.ritsem.broker.supervision.Restarts;
import dev.ritsem.broker.supervision.Supervised;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongUnaryOperator;
import java.util.function.UnaryOperator;

/**
 * The one controller of a cluster: {@code ControllerHost} starts it on one of the voters. Two may
 * run for a while, for example when the cluster is cut in two; then the quorum journal lets only
 * one of them commit.
 *
 * <p>It restarts together with the controller itself, the {@link BrokerFailureDetector}, the {@link
 * ImageFeed} and {@link VoterChanges}, and passes each message to its receiver. Heartbeats reach
 * the detector through the node's {@link HeartbeatReceiver}, so they do not wait for the
 * controller's journal.
 */
public final class ControllerSingleton extends AbstractBehavior<ControllerMessage> {
  private final ControllerEntrance entrance = new ControllerEntrance();
  private final ActorRef<ControllerActor.Command> controller;
  private final ActorRef<ImageFeed.Command> feed;
  private final ActorRef<BrokerFailureDetector.Command> detector;
  private final ActorRef<VoterChanges.Command> voters;
  private final HeartbeatReceiver heartbeats;

  /**
   * The dependencies of a controller.
   *
   * @param voters those in this node's settings
   * @param core created each time that the controller starts on this node
   * @param heartbeats of this node
   * @param ids for the number that identifies this controller in its responses
   */
  public record Parts(
      ControllerDeployment deployment,
      ControllerSettings settings,
      List<Voter> voters,
      Function<BrokerLiveness, ControllerCore> core,
      ClusterTimings timings,
      VoterPolicy voterPolicy,
      ClusterMembers members,
      HeartbeatReceiver heartbeats,
      Clock clock,
      IdSource ids) {}

  /**
   * Creates the actor. The caller decides where it runs.
   *
   * @param commits wraps the listener that passes commits on to the brokers
   */
  public static Behavior<ControllerMessage> create(
      Parts parts, UnaryOperator<CommitListener> commits) {
    return Supervised.restarting(
        Restarts.CONTROLLER,
        Behaviors.setup(context -> new ControllerSingleton(context, parts, commits)));
  }

  private ControllerSingleton(
      ActorContext<ControllerMessage> context, Parts parts, UnaryOperator<CommitListener> commits) {
    super(context);
    context.setLoggerName(ControllerSingleton.class);
    BrokerStates brokers = new BrokerStates();
    // The detector and the feed receive the first commit, so they start before the controller. The
    // detector sends its requests to this actor, which passes them on.
    this.feed = Supervised.child(context, ImageFeed.create(), "image-feed");
    this.detector =
        Supervised.child(
            context,
            BrokerFailureDetector.create(
                parts.timings(),
                parts.members(),
                parts.heartbeats(),
                parts.ids().nextUuid().getMostSignificantBits(),
                context.getSelf().narrow(),
                brokers,
                parts.clock()),
            "failure-detector",
            DispatcherSelector.fromConfig(BrokerSession.DISPATCHER));
    this.voters =
        Supervised.child(
            context,
            VoterChanges.create(
                new VoterChanges.Parts(
                    context.getSelf().narrow(),
                    parts.voters(),
                    parts.members(),
                    brokers::followed,
                    parts.timings(),
                    parts.voterPolicy(),
                    parts.clock())),
            "voters");
    this.controller =
        Supervised.child(
            context,
            ControllerActor.create(
                parts.deployment(),
                parts.settings(),
                parts.core().apply(brokers),
                () -> brokers.observers(parts.clock()),
                commits.apply(new Listener(feed, detector, voters)),
                entrance),
            "core",
            ControllerThread.PROPS);
    this.heartbeats = parts.heartbeats();
    heartbeats.open(detector);
  }

  @Override
  public Receive<ControllerMessage> createReceive() {
    return newReceiveBuilder()
        .onMessage(ControllerActor.Command.class, this::onCommand)
        .onMessage(ImageFetchRequest.class, this::onImagePull)
        .onMessage(HeartbeatUnanswered.class, this::onHeartbeatUnanswered)
        .onSignal(PreRestart.class, signal -> onEnd())
        .onSignal(PostStop.class, signal -> onEnd())
        .build();
  }

  private Behavior<ControllerMessage> onCommand(ControllerActor.Command command) {
    if (command instanceof ControllerActor.Ask<?> ask && ask.request() instanceof ChangeVoters) {
      voters.tell(VoterChanges.Requested.of(ask));
    } else {
      entrance.pass(command, controller);
    }
    return this;
  }

  private Behavior<ControllerMessage> onImagePull(ImageFetchRequest pull) {
    feed.tell(new ImageFeed.FetchReceived(pull));
    return this;
  }

  private Behavior<ControllerMessage> onHeartbeatUnanswered(HeartbeatUnanswered notice) {
    detector.tell(new BrokerFailureDetector.HeartbeatMissed(notice));
    return this;
  }

  private Behavior<ControllerMessage> onEnd() {
    heartbeats.close();
    return this;
  }

  /** The state of the brokers, from the detector for the other actors, which have other threads. */
  private static final class BrokerStates
      implements BrokerLiveness, Consumer<BrokerFailureDetectorCore.Brokers> {
    private volatile BrokerFailureDetectorCore.Brokers newest =
        new BrokerFailureDetectorCore.Brokers(Set.of(), 0, Map.of());

    @Override
    public void accept(BrokerFailureDetectorCore.Brokers now) {
      newest = now;
    }

    @Override
    public boolean isAlive(BrokerRegistration registered) {
      return newest.alive().contains(registered.id());
    }

    @Override
    public Optional<NodeRoom> roomOf(BrokerId broker) {
      return newest.roomOf(broker);
    }

    List<ObserverStatus> observers(Clock clock) {
      BrokerFailureDetectorCore.Brokers now = newest;
      long nowMs = clock.nowMs();
      long nowNanos = clock.nanoTime();
      LongUnaryOperator toMs = nanos -> nowMs - TimeUnit.NANOSECONDS.toMillis(nowNanos - nanos);
      List<ObserverStatus> observers = new ArrayList<>();
      new TreeMap<>(now.progress())
          .forEach((id, progress) -> {
            Long caughtUpAt = progress.caughtUpAt();
            if (now.alive().contains(id)) {
              observers.add(
                  new ObserverStatus(
                      id,
                      Math.max(0, progress.newestVersion() - progress.version()),
                      toMs.applyAsLong(progress.at()),
                      caughtUpAt == null ? -1 : toMs.applyAsLong(caughtUpAt)));
            }
          });
      return observers;
    }

    long followed() {
      return newest.followed();
    }
  }

  private record Listener(
      ActorRef<ImageFeed.Command> feed,
      ActorRef<BrokerFailureDetector.Command> detector,
      ActorRef<VoterChanges.Command> voters)
      implements CommitListener {
    @Override
    public void recovered(ClusterImage image) {
      feed.tell(new ImageFeed.Recovered(image));
      detector.tell(new BrokerFailureDetector.ImageChanged(image));
      voters.tell(new VoterChanges.ImageChanged(image));
    }

    @Override
    public void committed(List<MetadataEvent> events, ClusterImage after) {
      feed.tell(new ImageFeed.Committed(events, after));
      detector.tell(new BrokerFailureDetector.ImageChanged(after));
      voters.tell(new VoterChanges.ImageChanged(after));
    }
  }
}
