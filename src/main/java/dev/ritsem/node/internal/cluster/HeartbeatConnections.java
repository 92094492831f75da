package dev.ritsem.node.internal.cluster;

import akka.actor.typed.ActorSystem;
import dev.ritsem.base.BrokerId;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.liveness.BrokerLivenessListener;
import dev.ritsem.broker.liveness.BrokerSession;
import dev.ritsem.broker.liveness.ClusterTimings;
import dev.ritsem.broker.liveness.HeartbeatClients;
import dev.ritsem.broker.liveness.HeartbeatReceiver;
import dev.ritsem.broker.liveness.SuspectedBrokers;
import dev.ritsem.broker.liveness.membership.MemberDetectorUpdates;
import dev.ritsem.broker.metadata.broker.BrokerRegistration;
import dev.ritsem.broker.metadata.broker.BrokersImage;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.metadata.voter.VotersImage;
import dev.ritsem.broker.replication.fetch.PeerAddresses;
import dev.ritsem.broker.server.peer.BrokerCrashDetector;
import dev.ritsem.broker.server.peer.HeartbeatUpgrade;
import dev.ritsem.broker.server.peer.TcpHeartbeatClients;
import dev.ritsem.wire.transport.BrokerAddress;
import dev.ritsem.wire.transport.BrokerConnector;
import dev.ritsem.wire.transport.ConnectionUpgrade;
import dev.ritsem.wire.transport.EventLoops;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The heartbeat connections of this node, to the voters and from other brokers. What they show
 * about a broker goes to all components that decide about it: the controller's failure detector,
 * the lease, Akka Cluster and the list of suspected brokers. Thread-safe.
 */
final class HeartbeatConnections implements BrokerLivenessListener, AutoCloseable {
  private final BrokerId self;

  /** The voters in this node's settings. */
  private final List<BrokerId> configured;

  private final ImagePublisher images;
  private final EventLoops loops;
  private final HeartbeatReceiver receiver;
  private final SuspectedBrokers suspectedBrokers;
  private final MemberDetectorUpdates members;
  private final BrokerCrashDetector crashes;
  private final TcpHeartbeatClients clients;
  private final ImagePublisher.Subscription subscription;
  private volatile @Nullable BrokerSession session;

  /**
   * Whether this node is a voter that does not run the controller. Such a node takes no response as
   * a sign of life for Akka Cluster: a controller that cannot connect to the voters still responds,
   * but commits nothing, and is replaced only if they find it unreachable. The controller's node
   * counts responses, so that it can tell when its own port is cut off.
   */
  private volatile boolean isStandby;

  HeartbeatConnections(
      ActorSystem<?> system,
      BrokerId self,
      List<BrokerId> voters,
      ClusterTimings timings,
      ImagePublisher images,
      PeerAddresses addresses,
      BrokerConnector dialler,
      EventLoops loops,
      Clock clock) {
    this.self = self;
    this.configured = voters;
    this.images = images;
    this.loops = loops;
    this.receiver = new HeartbeatReceiver(self, images);
    this.suspectedBrokers = new SuspectedBrokers(timings, clock);
    this.members = new MemberDetectorUpdates(system);
    this.crashes = new BrokerCrashDetector(images, addresses, dialler, this);
    this.clients =
        new TcpHeartbeatClients(
            new TcpHeartbeatClients.Parts(
                () -> images.current().clusterId(),
                self,
                receiver,
                voter -> addressOf(voter, addresses),
                dialler,
                this,
                crashes,
                // The heartbeat before has renewed the lease, and the one after can still do so.
                timings.lease().minus(timings.heartbeat().multipliedBy(2)),
                clock),
            Set.copyOf(voters),
            loops);
    this.subscription = images.subscribe(this::follow);
  }

  /** A voter that is no broker has not registered its address. */
  private @Nullable BrokerAddress addressOf(BrokerId voter, PeerAddresses brokers) {
    BrokerAddress registered = brokers.find(voter);
    InetSocketAddress other = registered == null ? members.heartbeatAddressOf(voter) : null;
    return other == null
        ? registered
        : new BrokerAddress(voter.value(), other.getHostString(), other.getPort());
  }

  /** Receives the heartbeats at this node. */
  HeartbeatReceiver receiver() {
    return receiver;
  }

  /** Sends this broker's heartbeats to the voters. */
  HeartbeatClients clients() {
    return clients;
  }

  /**
   * Sends heartbeats to the voters in an image. A former voter may still run the controller, which
   * needs them, too.
   */
  private void follow(ClusterImage image) {
    Set<BrokerId> receivers = new TreeSet<>(VotersImage.idsIn(image, configured));
    isStandby = receivers.contains(self) && !self.equals(image.controllerId());
    if (image.controllerId() != null) {
      receivers.add(image.controllerId());
    }
    clients.receiversAre(receivers);
  }

  /** Accepts the heartbeat connections of other brokers, if this node is or can be a voter. */
  ConnectionUpgrade upgrade(String clusterId) {
    return new HeartbeatUpgrade(
        clusterId, self, this::isNode, receiver, this, crashes, loops.aside());
  }

  /**
   * Whether a connection comes from a node. Without an authorizer, nothing else tells it from a
   * client. Gossip or the metadata may know a new process first.
   */
  boolean isNode(BrokerId broker, long memberUid) {
    BrokerRegistration registration = BrokersImage.of(images.current()).find(broker);
    return (registration != null && registration.memberUid() == memberUid)
        || members.isMember(broker, memberUid);
  }

  /** The session whose lease depends on the voters. */
  void renew(BrokerSession ownSession) {
    session = ownSession;
  }

  /** See {@link MemberDetectorUpdates#stays}. */
  boolean stays(BrokerId broker) {
    return members.stays(broker);
  }

  boolean isSuspected(BrokerId broker) {
    return suspectedBrokers.contains(broker);
  }

  @Override
  public boolean isMember(BrokerId broker) {
    return members.isMember(broker);
  }

  @Override
  public boolean isMember(BrokerId broker, long memberUid) {
    return members.isMember(broker, memberUid);
  }

  @Override
  public void received(BrokerId broker) {
    suspectedBrokers.received(broker);
    members.received(broker);
  }

  @Override
  public void responded(BrokerId voter) {
    suspectedBrokers.received(voter);
    if (!isStandby) {
      members.received(voter);
    }
  }

  @Override
  public void disconnected(BrokerId broker) {
    suspectedBrokers.disconnected(broker);
  }

  @Override
  public void crashed(BrokerId broker, long brokerEpoch) {
    // A node that stops in order closes its port before it leaves the cluster.
    BrokerRegistration registration = BrokersImage.of(images.current()).find(broker);
    if (registration == null || !registration.inControlledShutdown()) {
      members.crashed(broker);
    }
    receiver.crashed(broker, brokerEpoch);
    BrokerSession own = session;
    if (own != null) {
      own.crashed(broker);
    }
  }

  /** Closes the connections to the voters. */
  @Override
  public void close() {
    subscription.cancel();
    clients.close();
  }
}
