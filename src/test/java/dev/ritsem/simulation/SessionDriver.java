package dev.ritsem.simulation;

import dev.ritsem.liveness.HeartbeatReplyToken;
import dev.ritsem.liveness.SimulatedLease;
import dev.ritsem.liveness.SimulatedLease.Status;
import dev.ritsem.liveness.SimulatedWatch;
import dev.ritsem.metadata.broker.BrokerRegistration;
import dev.ritsem.metadata.broker.BrokerRequest.BrokerHeartbeat;
import dev.ritsem.metadata.broker.BrokerRequest.FenceBroker;
import dev.ritsem.metadata.broker.BrokerRequest.RegisterBroker;
import dev.ritsem.metadata.controller.ControllerRequest;
import dev.ritsem.metadata.image.ClusterImage;
import dev.ritsem.metadata.image.MetadataEvent;
import dev.ritsem.metadata.publishing.ImageFile;
import dev.ritsem.model.BrokerId;
import dev.ritsem.model.LeadershipLease;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A broker's session with the controller and the voters: it registers, follows the metadata, sends
 * heartbeats, and renews its lease.
 */
final class SessionDriver implements LeadershipLease {
  private static final int REGISTER_AGAIN_MS = 300;
  private static final int ASK_AGAIN_MS = 500;
  private static final int LEAVE_AGAIN_MS = 100;
  private static final int LEAVE_LIMIT_MS = 2_000;

  /** The image is written down now and then. */
  private static final int ONE_IN_WRITTEN = 3;

  private final Machine machine;
  private final Cluster cluster;
  private final BrokerProcess process;
  private final SimulatedLease lease;

  private final ImageFile imageFile;
  private final List<Runnable> lapseListeners = new ArrayList<>();

  private ClusterImage image = ClusterImage.EMPTY;
  private long brokerEpoch = -1;

  /** Whether the logs are open, so that the broker can lead. */
  private boolean ready;

  private boolean leaving;
  private boolean heldLease;
  private long heartbeats;
  private long asked;
  private @Nullable HeartbeatReplyToken confirmed;

  SessionDriver(Machine machine, Cluster cluster, BrokerProcess process) {
    this.machine = machine;
    this.cluster = cluster;
    this.process = process;
    this.imageFile = new ImageFile(machine.disk(), SimulatedBroker.FIRST_DIRECTORY);
    this.lease = new SimulatedLease(cluster.brokers(), machine.clock());
  }

  SimulatedLease lease() {
    return lease;
  }

  @Override
  public boolean held() {
    return lease.held();
  }

  @Override
  public void onLapse(Runnable listener) {
    lapseListeners.add(listener);
  }

  ClusterImage image() {
    return image;
  }

  long brokerEpoch() {
    return brokerEpoch;
  }

  /** Begins with the given image, or else with the one in the broker's file; both may be old. */
  void start(RegisterBroker registration, @Nullable ClusterImage first) {
    image = first != null ? first : imageFile.read(Cluster.CLUSTER_ID).orElse(ClusterImage.EMPTY);
    process.imageChanged(image);
    register(registration);
    askForEvents();
  }

  private void register(RegisterBroker request) {
    if (brokerEpoch < 0 && !leaving) {
      ask(request, this::registered);
      machine.afterMs(REGISTER_AGAIN_MS, () -> register(request));
    }
  }

  private void registered(BrokerRegistration registration) {
    if (brokerEpoch < 0) {
      brokerEpoch = registration.epoch();
      heartbeat();
      process.replicas().ready().thenRun(this::logsAreOpen);
    }
  }

  private void logsAreOpen() {
    ready = true;
    follow(image);
  }

  /** Hands over the leaderships and has the broker fenced, for a limited time. */
  CompletionStage<Void> leave() {
    CompletableFuture<Void> left = new CompletableFuture<>();
    leaving = true;
    machine.afterMs(brokerEpoch < 0 ? 0 : LEAVE_LIMIT_MS, () -> left.complete(null));
    askToLeave(left);
    return left;
  }

  private void askToLeave(CompletableFuture<Void> left) {
    if (left.isDone() || brokerEpoch < 0) {
      return;
    }
    ask(
        new BrokerHeartbeat(
            machine.id(), brokerEpoch, image.version(), ready, /* wantsShutdown= */ true),
        reply -> {
          if (reply.shouldShutDown()) {
            ask(new FenceBroker(machine.id(), brokerEpoch), fenced -> left.complete(null));
          }
        });
    machine.afterMs(LEAVE_AGAIN_MS, () -> askToLeave(left));
  }

  /** Sends a request that the caller repeats until it is accepted. */
  private <R> void ask(ControllerRequest<R> request, Consumer<R> accepted) {
    cluster.<ControllerHost.Reply<R>>askController(
        machine,
        (controller, answer) -> controller.ask(request, answer),
        reply -> Optional.ofNullable(reply.value()).ifPresent(accepted));
  }

  // The metadata.

  private void askForEvents() {
    long number = ++asked;
    long version = image.version();
    cluster.<List<MetadataEvent>>askController(
        machine,
        (controller, answer) -> controller.eventsSince(machine.id(), version, answer),
        events -> learned(version, events));
    machine.afterMs(
        ASK_AGAIN_MS,
        () -> {
          if (asked == number) {
            askForEvents();
          }
        });
  }

  private void learned(long after, List<MetadataEvent> events) {
    if (after != image.version()) {
      return;
    }
    for (MetadataEvent event : events) {
      image = image.apply(event);
      cluster.observer().metadataApplied(machine.id(), image.version(), event);
    }
    process.imageChanged(image);
    if (cluster.random().nextInt(ONE_IN_WRITTEN) == 0) {
      writeImage();
    }
    follow(image);
    askForEvents();
  }

  private void writeImage() {
    try {
      imageFile.write(image);
    } catch (IOException e) {
      cluster.trace().note("broker %s cannot write its image: %s".formatted(machine.id(), e));
    }
  }

  /** The lease counts an image once the replicas have its roles. */
  private void follow(ClusterImage newest) {
    if (ready) {
      process.following(newest).thenRun(() -> lease.followed(newest));
    }
  }

  private void noticeLapse() {
    if (heldLease && !lease.held()) {
      lapseListeners.forEach(Runnable::run);
    }
    heldLease = lease.held();
  }

  // Heartbeats.

  private void heartbeat() {
    noticeLapse();
    long sentAt = machine.clock().nanoTime();
    Beat beat =
        new Beat(
            new SimulatedWatch.Beat(
                machine.id(),
                brokerEpoch,
                Cluster.uid(machine),
                ++heartbeats,
                image.version(),
                ready && !leaving,
                confirmed));
    cluster.<BeatAnswer>askController(
        machine,
        (controller, answer) -> controller.heartbeat(beat, answer),
        answer -> {
          confirmed = answer.token();
          lease.controllerResponded(sentAt, answer.voter(), answer.imageVersion());
        });
    BrokerId self = machine.id();
    long epoch = brokerEpoch;
    lease.voterResponded(sentAt, Status.of(self, image, self, epoch));
    for (BrokerId voter : cluster.brokers()) {
      if (!voter.equals(self)) {
        cluster.<Status>ask(
            machine,
            voter,
            (there, response) -> response.accept(Status.of(voter, there.image(), self, epoch)),
            status -> lease.voterResponded(sentAt, status));
      }
    }
    machine.afterMs(SimulatedWatch.TIMINGS.heartbeat().toMillis(), this::heartbeat);
  }

  /** A heartbeat on its way. */
  record Beat(SimulatedWatch.Beat heartbeat) {
    BrokerHeartbeat toController() {
      return new BrokerHeartbeat(
          heartbeat.broker(),
          heartbeat.brokerEpoch(),
          heartbeat.imageVersion(),
          heartbeat.ready(),
          /* wantsShutdown= */ false);
    }
  }

  /** The controller's response, with the state of the voter on its node. */
  record BeatAnswer(long imageVersion, HeartbeatReplyToken token, Status voter) {}
}
