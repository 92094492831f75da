package dev.ritsem.broker.liveness;

import akka.Done;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.DispatcherSelector;
import dev.ritsem.base.BrokerId;
import dev.ritsem.base.LeadershipLease;
import dev.ritsem.base.WireException;
import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.metadata.broker.BrokerRegistration;
import dev.ritsem.broker.metadata.broker.BrokerRequest.RegisterBroker;
import dev.ritsem.broker.metadata.broker.BrokersImage;
import dev.ritsem.broker.metadata.controller.ControllerMessage;
import dev.ritsem.broker.metadata.image.ImageArrivals;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.metadata.publishing.ImageFollower;
import dev.ritsem.broker.supervision.SupervisionTree;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongFunction;
import java.util.function.Supplier;

/**
 * The session of this broker with the controller, from its start to its stop: it registers, sends
 * heartbeats to the voters, and transfers its leaderships before it stops. It is also the {@link
 * LeadershipLease} of this broker. If the controller no longer knows the broker, it registers
 * again. Thread-safe.
 */
public final class BrokerSession implements LeadershipLease {
  /**
   * The dispatcher of all actors that handle heartbeats: the thread of the heartbeat connections.
   * So heartbeats wait neither for records nor for another thread.
   */
  public static final String DISPATCHER = "ritsem.aside";

  private final Parts parts;
  private final ImageArrivals arrivals;
  private final CompletableFuture<BrokerRegistration> registered = new CompletableFuture<>();

  /** The version of the image in which this broker was first seen unfenced. */
  private final CompletableFuture<Long> active = new CompletableFuture<>();

  private final CompletableFuture<Done> left = new CompletableFuture<>();
  private final CompletableFuture<WireException> lost = new CompletableFuture<>();
  private final ActorRef<BrokerSessionActor.Command> actor;

  private final List<Runnable> lapseListeners = new CopyOnWriteArrayList<>();
  private volatile long brokerEpoch = -1;

  /** When the lease ends, by the clock's nanoTime; in the past if it is not held. */
  private volatile long heldUntil;

  /**
   * The dependencies of a session.
   *
   * @param controller wherever it runs
   * @param voters those in this node's settings, which decide until others are named
   * @param memberUid of this node in the Akka cluster
   * @param condition asked for each heartbeat; must not block
   * @param follower of this node; fetches the images that voters name
   */
  public record Parts(
      BrokerId self,
      ActorRef<ControllerMessage> controller,
      List<BrokerId> voters,
      long memberUid,
      HeartbeatClients heartbeats,
      Supplier<BrokerCondition> condition,
      ClusterTimings timings,
      ImagePublisher images,
      ImageFollower follower,
      Clock clock) {
    public Parts {
      voters = List.copyOf(voters);
    }
  }

  /** Starts a session. It sends nothing before {@link #register}, and the lease is not held. */
  public static BrokerSession start(ActorSystem<?> system, Parts parts) {
    return new BrokerSession(system, parts);
  }

  private BrokerSession(ActorSystem<?> system, Parts parts) {
    this.parts = parts;
    this.arrivals = new ImageArrivals(parts.images());
    this.heldUntil = parts.clock().nanoTime();
    this.actor =
        SupervisionTree.of(system)
            .spawn(
                BrokerSessionActor.create(this),
                "broker-session",
                DispatcherSelector.fromConfig(DISPATCHER));
  }

  /**
   * Registers with the controller, and repeats this until the controller responds.
   *
   * @return completes when this node's image has the registration; fails with a {@link
   *     WireException} whose text is for the operator: another cluster's data, or an id that
   *     another broker uses
   */
  public CompletionStage<BrokerRegistration> register(RegisterBroker broker) {
    RegisterBroker request = broker.ofMember(parts.memberUid());
    // The image may contain the registration before the controller's response arrives.
    parts
        .images()
        .subscribe(image -> {
          BrokerRegistration own = BrokersImage.of(image).find(parts.self());
          if (own != null && own.incarnation().equals(request.incarnation())) {
            epochIs(own.epoch());
          }
        });
    actor.tell(new BrokerSessionActor.Register(request));
    return registered.minimalCompletionStage();
  }

  /**
   * Reports that the logs are open.
   *
   * @param following completes when the replicas have applied the image of a version; the lease is
   *     restored only after that
   * @return completes when the controller has unfenced this broker, and the replicas have applied
   *     that image
   */
  public CompletionStage<Done> ready(LongFunction<CompletionStage<Done>> following) {
    actor.tell(new BrokerSessionActor.Ready(following));
    return active
        .thenCompose(arrivals::reached)
        .thenCompose(image -> following.apply(image.version()));
  }

  /**
   * Transfers this broker's leaderships, then requests to be fenced, and sends nothing more.
   *
   * @return always completes normally, at the latest after the limit
   */
  public CompletionStage<Done> leave(Duration limit) {
    actor.tell(new BrokerSessionActor.Leave(limit));
    return left.copy();
  }

  /**
   * Completes if the controller ends the session, because another broker has this id. Then the node
   * must stop.
   */
  public CompletionStage<WireException> lost() {
    return lost.minimalCompletionStage();
  }

  /** The epoch of the newest registration that this node's image has, or -1 before the first. */
  public long brokerEpoch() {
    return brokerEpoch;
  }

  @Override
  public boolean held() {
    return heldUntil - parts.clock().nanoTime() > 0;
  }

  Parts parts() {
    return parts;
  }

  void heldUntil(long nanoTime) {
    heldUntil = nanoTime;
  }

  /** The process of another broker has ended. If it was a voter, its responses no longer count. */
  public void crashed(BrokerId broker) {
    actor.tell(new BrokerSessionActor.BrokerCrashed(broker));
  }

  @Override
  public void onLapse(Runnable listener) {
    lapseListeners.add(listener);
  }

  void notifyLapse() {
    lapseListeners.forEach(Runnable::run);
  }

  void registered(BrokerRegistration registration, long imageVersion) {
    Callbacks.onSuccess(
        arrivals.reached(imageVersion),
        image -> {
          epochIs(registration.epoch());
          registered.complete(registration);
        });
  }

  private synchronized void epochIs(long epoch) {
    brokerEpoch = Math.max(brokerEpoch, epoch);
  }

  void active(long imageVersion) {
    active.complete(imageVersion);
  }

  void left() {
    left.complete(Done.getInstance());
  }

  void failed(WireException reason) {
    registered.completeExceptionally(reason);
    active.completeExceptionally(reason);
    left.complete(Done.getInstance());
    lost.complete(reason);
  }
}
