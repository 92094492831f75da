package dev.ritsem.simulation;

import dev.ritsem.log.Log;
import dev.ritsem.log.OpenState;
import dev.ritsem.metadata.broker.BrokerRegistration;
import dev.ritsem.metadata.broker.BrokersImage;
import dev.ritsem.metadata.image.ClusterImage;
import dev.ritsem.metadata.quorum.QuorumMessage;
import dev.ritsem.metadata.quorum.QuorumParticipant;
import dev.ritsem.metadata.topic.AlterPartitionResult;
import dev.ritsem.metadata.topic.IsrProposal;
import dev.ritsem.metadata.topic.PartitionRegistration;
import dev.ritsem.metadata.topic.TopicImage;
import dev.ritsem.metadata.topic.TopicsImage;
import dev.ritsem.model.BrokerId;
import dev.ritsem.model.ErrorCode;
import dev.ritsem.model.LeadershipLease;
import dev.ritsem.model.TopicId;
import dev.ritsem.model.TopicIdPartition;
import dev.ritsem.record.BatchRules;
import dev.ritsem.record.BatchValidator;
import dev.ritsem.record.Origin;
import dev.ritsem.replication.peer.FollowedPartition;
import dev.ritsem.replication.peer.FollowerFetchListener;
import dev.ritsem.replication.peer.FollowerFetchTarget;
import dev.ritsem.replication.role.AppendRequest;
import dev.ritsem.replication.role.AppendResult;
import dev.ritsem.replication.role.IsrCandidates;
import dev.ritsem.replication.role.IsrRules;
import dev.ritsem.replication.role.LeaderReplica;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A broker from its start to its end: its session, its controller, its replicas and its links. It
 * takes the roles of the metadata image, also of an image from before its start, but does not
 * continue to lead in an earlier leader epoch.
 */
final class BrokerProcess implements BrokerService {
  private static final int ACKS_TIMEOUT_MS = 1_000;
  private static final int LAG_MAX_MS = 2_000;
  private static final int PROPOSE_AGAIN_MS = 400;
  private static final Path DATA = Path.of("/data");

  private final Cluster cluster;
  private final Machine machine;
  private final SessionDriver session;
  private final ControllerHost controller;
  private final QuorumParticipant quorum;
  private final PeerTraffic peers;
  private boolean ticking;
  private boolean upToDate;
  private final Map<TopicIdPartition, SimulatedReplica> replicas = new TreeMap<>(Durable.ORDER);

  BrokerProcess(Cluster cluster, Machine machine, UUID incarnation) {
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
    this.session = new SessionDriver(machine, cluster, this, incarnation);
    this.controller = new ControllerHost(this);
    this.peers = new PeerTraffic(this);
  }

  void start() {
    session.start();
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

  PeerTraffic peers() {
    return peers;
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

  long brokerEpoch() {
    return session.brokerEpoch();
  }

  LeadershipLease lease() {
    return cluster.sabotage().lease(session.lease());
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

  // Replicas.

  void imageChanged(ClusterImage image) {
    BrokerRegistration self = BrokersImage.of(image).find(machine.id());
    boolean ofThisLife = self != null && self.incarnation().equals(session.incarnation());
    for (TopicImage topic : TopicsImage.of(image).all()) {
      for (int number = 0; number < topic.partitions().size(); number++) {
        PartitionRegistration registration = topic.partitions().get(number);
        TopicIdPartition id = new TopicIdPartition(topic.id(), topic.name(), number);
        if (registration.hasReplica(machine.id())) {
          SimulatedReplica replica = replica(id);
          if (ofThisLife || !registration.isLedBy(machine.id())) {
            replica.assign(registration);
          }
        } else if (isUpToDate()) {
          remove(id);
        } else {
          SimulatedReplica replica = replicas.get(id);
          if (replica != null) {
            replica.standDown();
          }
        }
      }
    }
  }

  /**
   * Until a process has had the lease, its image may be of before it started, and a partition that
   * goes with it be here again by now.
   */
  private boolean isUpToDate() {
    upToDate = upToDate || lease().held();
    return upToDate;
  }

  private SimulatedReplica replica(TopicIdPartition id) {
    SimulatedReplica known = replicas.get(id);
    if (known != null) {
      return known;
    }
    Durable durable = cluster.durable(machine.id());
    Log log =
        Log.open(
            machine.disk(),
            DATA.resolve(id.topic() + "-" + id.partition()),
            id,
            cluster.scenario().logConfig(),
            machine.clock(),
            durable.checkpoint(id));
    SimulatedReplica opened = new SimulatedReplica(this, id, log, durable.decisions(id));
    replicas.put(id, opened);
    opened.start();
    return opened;
  }

  /** The partition is elsewhere now: also what an earlier life has left of it goes. */
  private void remove(TopicIdPartition id) {
    Durable durable = cluster.durable(machine.id());
    if (durable.knows(id)) {
      SimulatedReplica leaving = replica(id);
      replicas.remove(id);
      leaving.remove();
      durable.forget(id);
      cluster.observer().closed(id, machine.id());
    }
  }

  /** Writes the checkpoints of a log. */
  void noteCheckpoint(TopicIdPartition id, Log log) {
    cluster
        .durable(machine.id())
        .note(
            id,
            new OpenState(
                /* cleanShutdown= */ false,
                log.recoveryPoint(),
                log.view().logStartOffset(),
                log.view().highWatermark()));
  }

  @Nullable FollowerFetchTarget find(TopicId topicId, int partition) {
    return replicas.entrySet().stream()
        .filter(
            entry ->
                entry.getKey().topicId().equals(topicId) && entry.getKey().partition() == partition)
        .map(entry -> (FollowerFetchTarget) entry.getValue())
        .findFirst()
        .orElse(null);
  }

  FollowedPartition follow(BrokerId leader, TopicIdPartition id, FollowerFetchListener listener) {
    return peers.link(leader).follow(id.topicId(), id.partition(), listener);
  }

  /** What a leadership on this broker knows of it. */
  LeaderReplica.Node leaderNode() {
    return new LeaderReplica.Node(
        machine.id(),
        machine.clock(),
        lease(),
        IsrRules.of(LAG_MAX_MS),
        IsrCandidates.in(this::image),
        this::brokerEpoch);
  }

  /** Sends an ISR proposal to the controller, until there is a response or a newer registration. */
  void propose(IsrProposal proposal, Consumer<AlterPartitionResult> answered) {
    boolean[] over = {false};
    proposeUntil(
        proposal,
        over,
        result -> {
          over[0] = true;
          answered.accept(result);
        });
  }

  private void proposeUntil(
      IsrProposal proposal, boolean[] over, Consumer<AlterPartitionResult> answered) {
    if (over[0] || isOutdated(proposal)) {
      return;
    }
    cluster.<List<AlterPartitionResult>>askController(
        machine,
        (there, answer) ->
            there.alterPartitions(machine.id(), brokerEpoch(), List.of(proposal), answer),
        results -> {
          AlterPartitionResult result = results.get(0);
          if (!over[0] && result.error() != ErrorCode.NOT_CONTROLLER) {
            answered.accept(result);
          }
        });
    machine.afterMs(PROPOSE_AGAIN_MS, () -> proposeUntil(proposal, over, answered));
  }

  private boolean isOutdated(IsrProposal proposal) {
    TopicImage topic = TopicsImage.of(image()).find(proposal.topicId());
    PartitionRegistration now = topic == null ? null : topic.partition(proposal.partition());
    return now == null || now.partitionEpoch() > proposal.partitionEpoch();
  }

  // Clients.

  @Override
  public @Nullable PartitionRegistration locate(TopicIdPartition partition) {
    return TopicsImage.of(image()).partition(partition.topicPartition());
  }

  @Override
  public void produce(TopicIdPartition partition, ByteBuffer batch, Consumer<AppendResult> answer) {
    SimulatedReplica replica = replicas.get(partition);
    if (replica == null) {
      answer.accept(AppendResults.refused(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, -1));
      return;
    }
    replica.append(
        new AppendRequest(
            BatchValidator.validate(
                batch, BatchRules.DEFAULTS, machine.clock().nowMs(), Origin.CLIENT),
            AppendRequest.ACKS_ALL,
            ACKS_TIMEOUT_MS),
        answer);
  }

  @Override
  public void fetch(TopicIdPartition partition, long offset, Consumer<Fetched> answer) {
    SimulatedReplica replica = replicas.get(partition);
    if (replica == null) {
      answer.accept(new Fetched(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, -1, List.of()));
    } else {
      replica.fetch(offset, answer);
    }
  }
}
