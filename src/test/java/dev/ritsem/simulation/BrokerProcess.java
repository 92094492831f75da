package dev.ritsem.simulation;

import akka.Done;
import dev.ritsem.metadata.broker.BrokerRegistration;
import dev.ritsem.metadata.broker.BrokersImage;
import dev.ritsem.metadata.image.ClusterImage;
import dev.ritsem.metadata.image.ImagePublisher;
import dev.ritsem.metadata.quorum.QuorumMessage;
import dev.ritsem.metadata.quorum.QuorumParticipant;
import dev.ritsem.model.BrokerId;
import dev.ritsem.replication.Replicas;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * A node's process from its start to its end: its voter, its controller, its session and its
 * broker.
 */
final class BrokerProcess {
  private final Cluster cluster;
  private final Machine machine;
  private final SessionDriver session;
  private final ControllerHost controller;
  private final QuorumParticipant quorum;
  private final ImagePublisher images = new ImagePublisher();
  private boolean ticking;
  private boolean stopping;

  /** Null until the process has opened its log directories. */
  private @Nullable SimulatedBroker broker;

  BrokerProcess(Cluster cluster, Machine machine) {
    this.cluster = cluster;
    this.machine = machine;
    this.quorum =
        new QuorumParticipant(
            machine.id(),
            cluster.brokers(),
            cluster.sabotage().votersDisk(machine),
            cluster.ids(),
            cluster.random(),
            this::sendToPeer);
    this.session = new SessionDriver(machine, cluster, this);
    this.controller = new ControllerHost(this);
  }

  void start(@Nullable ClusterImage first) {
    SimulatedBroker started = new SimulatedBroker(this, images);
    broker = started;
    session.start(started.registration(), first);
  }

  /**
   * Stops in order, as after SIGTERM. Then the process must be ended, also if the stop has failed.
   */
  void stop(Runnable stopped) {
    if (!stopping) {
      stopping = true;
      session
          .leave()
          .thenCompose(left -> broker().frontEnd().stop())
          .thenCompose(unbound -> replicas().close())
          .whenComplete((closed, failure) -> machine.afterMs(0, stopped));
    }
  }

  boolean isStopping() {
    return stopping;
  }

  Cluster cluster() {
    return cluster;
  }

  Machine machine() {
    return machine;
  }

  ControllerHost controller() {
    return controller;
  }

  SessionDriver session() {
    return session;
  }

  SimulatedBroker broker() {
    return Objects.requireNonNull(broker);
  }

  Replicas replicas() {
    return broker().replicas();
  }

  void imageChanged(ClusterImage image) {
    if (!cluster.sabotage().ignores(image, images.current(), machine.id())) {
      images.publish(image);
    }
  }

  /** Completes when the replicas have applied all that they get to see of an image. */
  CompletionStage<Done> following(ClusterImage image) {
    return replicas().following(Math.min(image.version(), images.current().version()));
  }

  /** Shows the observer what the last action has changed. */
  void afterAction() {
    if (broker != null) {
      broker.afterAction();
    }
  }

  /** Another broker's process has ended, and this one has detected it by its connections. */
  void brokerEnded(BrokerId other) {
    session.lease().voterCrashed(other);
    BrokerRegistration known = BrokersImage.of(image()).find(other);
    if (known != null && !known.fenced()) {
      controller.brokerEnded(other, known.epoch());
    }
  }

  ClusterImage image() {
    return session.image();
  }

  // The quorum.

  QuorumParticipant quorum() {
    return quorum;
  }

  /** A time that never goes back, in milliseconds. */
  long nowMs() {
    return machine.clock().nanoTime() / 1_000_000L;
  }

  private void sendToPeer(BrokerId to, QuorumMessage message) {
    Runnable delivery = () -> cluster.inProcess(to, there -> there.receive(message));
    if (to.equals(machine.id())) {
      cluster.scheduler().afterMs(0, delivery);
    } else {
      cluster.network().send(machine.id().value(), to.value(), delivery);
    }
  }

  private void receive(QuorumMessage message) {
    cluster.sabotage().quorumReceives(this, message);
  }

  /** The writer is active and needs ticks. */
  void keepTicking() {
    if (!ticking) {
      ticking = true;
      tick();
    }
  }

  private void tick() {
    quorum.tick(nowMs());
    ticking = !quorum.isIdle();
    if (ticking) {
      machine.afterMs(QuorumParticipant.TICK_MS, this::tick);
    }
  }
}
