package dev.ritsem.simulation;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Props;
import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.liveness.BrokerSession;
import dev.ritsem.broker.liveness.HeartbeatReceiver;
import dev.ritsem.broker.liveness.HeartbeatResponse;
import dev.ritsem.broker.liveness.SessionHeartbeat;
import dev.ritsem.broker.metadata.broker.BrokerRegistration;
import dev.ritsem.broker.metadata.broker.BrokersImage;
import dev.ritsem.broker.metadata.controller.Controller;
import dev.ritsem.broker.metadata.controller.ControllerMessage;
import dev.ritsem.broker.metadata.controller.ControllerProxy;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.metadata.publishing.ImageFile;
import dev.ritsem.broker.metadata.publishing.ImageFollower;
import dev.ritsem.broker.metadata.quorum.QuorumNode;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The control plane of a broker process: the product's voter, image follower and session, assembled
 * as in {@code ClusteredControl}, with their messages on the simulated network.
 */
final class ControlPlane {
  private final Cluster cluster;
  private final Machine machine;
  private final ImagePublisher images = new ImagePublisher();
  private final HeartbeatReceiver heartbeats;
  private final SingletonHost singleton;
  private final Controller controller;
  private final BrokerSession session;

  /**
   * @param outdated the first image that the broker receives; null for the controller's
   */
  ControlPlane(BrokerProcess process, @Nullable ClusterImage outdated) {
    this.cluster = process.cluster();
    this.machine = process.machine();
    ActorSystem<?> system = process.system();
    QuorumNode.start(system);
    this.heartbeats = new HeartbeatReceiver(machine.id(), images);
    this.singleton = new SingletonHost(process, heartbeats);
    ActorRef<ControllerMessage> proxy =
        system.systemActorOf(SingletonProxy.create(process, outdated), "proxy", Props.empty());
    this.controller = new ControllerProxy(proxy.narrow(), system, images);
    ImageFollower follower =
        ImageFollower.start(
            system,
            new ImageFollower.Parts(
                machine.id(),
                proxy,
                ClusterScenario.TIMINGS.session(),
                /* savedVersion= */ 0,
                images,
                new ImageFile(machine.disk(), SimulatedBroker.FIRST_DIRECTORY),
                process.threads().blockingPool(),
                machine.clock()));
    this.session =
        BrokerSession.start(
            system,
            new BrokerSession.Parts(
                machine.id(),
                proxy,
                cluster.brokers(),
                SimulatedMembership.uid(machine),
                this::sendHeartbeat,
                () -> cluster.mutation().condition(machine),
                ClusterScenario.TIMINGS,
                images,
                follower,
                machine.clock()));
    images.subscribe(image ->
        process.checkAfterAction(() -> cluster.observer().metadataApplied(machine.id(), image)));
    session
        .lost()
        .thenAccept(reason -> process.fail("has lost its session: " + reason.getMessage()));
  }

  ImagePublisher images() {
    return images;
  }

  SingletonHost singleton() {
    return singleton;
  }

  Controller controller() {
    return controller;
  }

  BrokerSession session() {
    return session;
  }

  private void sendHeartbeat(SessionHeartbeat heartbeat, Consumer<HeartbeatResponse> responses) {
    for (BrokerId voter : cluster.brokers()) {
      if (cluster.mutation().losesHeartbeat(machine.id(), voter)) {
        continue;
      }
      if (voter.equals(machine.id())) {
        heartbeats.receive(heartbeat, responses);
      } else if (cluster.network().isListening(voter.value())) {
        cluster.ask(
            machine,
            voter,
            (there, respond) -> there.control().heartbeats.receive(heartbeat, respond),
            responses);
      }
    }
  }

  /** Another broker's process has ended, and this one has detected it by its connections. */
  void brokerEnded(BrokerId other) {
    BrokerRegistration known = BrokersImage.of(images.current()).find(other);
    if (known != null) {
      heartbeats.crashed(other, known.epoch());
      session.crashed(other);
    }
  }

  /** Its state, for people. */
  String describe() {
    return "image %d, %s lease%s"
        .formatted(
            images.current().version(),
            session.held() ? "with" : "no",
            singleton.isRunning() ? ", runs a controller" : "");
  }
}
