package dev.ritsem.node.internal.cluster;

import akka.Done;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.DispatcherSelector;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Down;
import dev.ritsem.base.BrokerId;
import dev.ritsem.base.LeadershipLease;
import dev.ritsem.base.WireException;
import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.time.Clock;
import dev.ritsem.base.time.ClockAndRandomness;
import dev.ritsem.broker.coordinator.group.GroupTypes;
import dev.ritsem.broker.liveness.AkkaClusterMembers;
import dev.ritsem.broker.liveness.BrokerCondition;
import dev.ritsem.broker.liveness.BrokerSession;
import dev.ritsem.broker.liveness.ClusterMembers;
import dev.ritsem.broker.liveness.ClusterTimings;
import dev.ritsem.broker.liveness.ControllerSingleton;
import dev.ritsem.broker.liveness.VoterCandidates;
import dev.ritsem.broker.liveness.VoterPolicy;
import dev.ritsem.broker.liveness.membership.ControllerHost;
import dev.ritsem.broker.liveness.membership.DowningByMajority;
import dev.ritsem.broker.liveness.membership.LastToLeave;
import dev.ritsem.broker.liveness.membership.RemovalNotice;
import dev.ritsem.broker.log.directory.LogDirectories;
import dev.ritsem.broker.log.directory.LogDirectory;
import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.metadata.ConfigRules;
import dev.ritsem.broker.metadata.MetadataSubjects;
import dev.ritsem.broker.metadata.broker.BrokerRequest.RegisterBroker;
import dev.ritsem.broker.metadata.broker.BrokersImage;
import dev.ritsem.broker.metadata.broker.Endpoint;
import dev.ritsem.broker.metadata.broker.NodeRoom;
import dev.ritsem.broker.metadata.broker.RegisteredLogDir;
import dev.ritsem.broker.metadata.config.EffectiveSettings;
import dev.ritsem.broker.metadata.controller.Controller;
import dev.ritsem.broker.metadata.controller.ControllerDeployment;
import dev.ritsem.broker.metadata.controller.ControllerMessage;
import dev.ritsem.broker.metadata.controller.ControllerProxy;
import dev.ritsem.broker.metadata.controller.ControllerSettings;
import dev.ritsem.broker.metadata.controller.Policies;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.metadata.image.MetadataEvent;
import dev.ritsem.broker.metadata.publishing.ImageFile;
import dev.ritsem.broker.metadata.publishing.ImageFollower;
import dev.ritsem.broker.metadata.quorum.QuorumNode;
import dev.ritsem.broker.metadata.quorum.Voter;
import dev.ritsem.broker.metadata.quota.MutationQuotas;
import dev.ritsem.broker.metadata.topic.LogConfigRules;
import dev.ritsem.broker.metadata.voter.VotersImage;
import dev.ritsem.broker.replication.Replicas;
import dev.ritsem.broker.replication.ReplicationSettings;
import dev.ritsem.broker.replication.dispatch.ActorDispatchers;
import dev.ritsem.broker.replication.fetch.ImageThrottleRules;
import dev.ritsem.broker.replication.fetch.PeerAddresses;
import dev.ritsem.broker.replication.fetch.PeerLinks;
import dev.ritsem.broker.replication.fetch.PeerSettings;
import dev.ritsem.broker.replication.fetch.PeerUpgrade;
import dev.ritsem.broker.replication.fetch.ReplicationThrottle;
import dev.ritsem.broker.replication.fetch.TcpPeerLinks;
import dev.ritsem.broker.replication.hosting.ReplicaHost;
import dev.ritsem.broker.server.Listener;
import dev.ritsem.broker.server.SocketServer;
import dev.ritsem.broker.server.SocketServerSettings;
import dev.ritsem.broker.server.peer.InterBrokerClient;
import dev.ritsem.broker.tier.config.TierSettings;
import dev.ritsem.node.NodeStartException;
import dev.ritsem.node.internal.NodeIdentity;
import dev.ritsem.node.internal.StartObserver;
import dev.ritsem.node.internal.memory.MetadataRoom;
import dev.ritsem.wire.routing.BrokerClient;
import dev.ritsem.wire.transport.BrokerConnector;
import dev.ritsem.wire.transport.ConnectionUpgrade;
import dev.ritsem.wire.transport.EventLoops;
import dev.ritsem.wire.transport.TransportOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The {@link NodeControl} of a node in a cluster: it joins the cluster, runs a metadata voter if
 * configured, follows the controller on any node, and connects to other brokers.
 */
public final class ClusteredControl implements NodeControl {
  private static final Logger logger = LoggerFactory.getLogger("Cluster");

  private static final Set<String> ANY_ADDRESS = Set.of("", "0.0.0.0", "::");

  /** The time limit for handing over leaderships before the node stops. */
  private static final Duration LEAVE_LIMIT = Duration.ofSeconds(20);

  /** Longer than an available broker takes to respond. */
  private static final int REQUEST_TIMEOUT_MS = 8_000;

  private static final int CONNECT_TIMEOUT_MS = 1_000;

  private static final long RECONNECT_BACKOFF_MS = 20;
  private static final long RECONNECT_BACKOFF_MAX_MS = 1_000;

  private final Parts parts;
  private final ClusterSettings cluster;
  private final ActorSystem<?> system;
  private final UUID incarnation;
  private final long memberUid;

  /** The voters in the settings, which decide until the metadata names others. */
  private final List<BrokerId> voters;

  private final Executor blockingIo;

  /** Creates all connections to other brokers. */
  private final BrokerConnector dialler;

  private final CompletionStage<Done> joined;
  private final Controller controller;
  private final BrokerSession session;
  private final HeartbeatConnections heartbeats;
  private final InterBrokerClient otherBrokers;
  private final NamedVoters named;
  private final EmptyVoters emptyVoters;

  /** Null until the cluster id is known. */
  private volatile @Nullable TcpPeerLinks links;

  /** Null until the node has replicas. */
  private volatile @Nullable ConditionWatch condition;

  /** Whether this node has formed the cluster, and so has the newest of a majority's metadata. */
  private volatile boolean founder;

  private volatile boolean hasStarted;

  /**
   * The dependencies provided by the node.
   *
   * @param firstMetadata with which a new cluster begins
   * @param directories locked; some may not be formatted yet
   * @param images publishes the controller's commits
   */
  public record Parts(
      BrokerId nodeId,
      FirstMetadata firstMetadata,
      EffectiveSettings effective,
      SocketServerSettings sockets,
      LogDirectories directories,
      EventLoops loops,
      ImagePublisher images,
      Disk disk,
      MemoryBudget memory,
      ClockAndRandomness sources,
      Policies policies,
      StartObserver observer) {
    Clock clock() {
      return sources.clock();
    }

    /** The settings at the node's start. */
    Settings settings() {
      return effective.atStart();
    }
  }

  public ClusteredControl(Parts parts, ActorSystem<?> system) {
    this.parts = parts;
    this.system = system;
    this.cluster = ClusterSettings.of(parts.settings(), parts.nodeId());
    this.incarnation = parts.sources().ids().nextUuid();
    this.blockingIo =
        system.dispatchers().lookup(DispatcherSelector.fromConfig(ActorDispatchers.BLOCKING_IO));
    this.dialler =
        new BrokerConnector(
            InterBrokerSecurity.of(parts.settings(), interBrokerListener(), system),
            blockingIo,
            parts.loops().allocator());
    ClusterTimings timings = ClusterTimings.of(parts.settings());
    this.voters = cluster.voters().stream().map(ClusterSettings.VoterAddress::id).toList();
    this.heartbeats =
        new HeartbeatConnections(
            system,
            parts.nodeId(),
            voters,
            timings,
            parts.images(),
            brokerAddresses(),
            dialler,
            parts.loops(),
            parts.clock());
    this.otherBrokers = interBrokerClient();
    this.emptyVoters =
        new EmptyVoters(
            () -> VotersImage.idsIn(parts.images().current(), voters),
            () -> parts.images().current().version(),
            () -> hasStarted || parts.directories().clusterId().isPresent());
    ClusterMembers members = new AkkaClusterMembers(system);
    this.memberUid = members.selfUid();
    CompletionStage<Done> formed =
        ClusterFormation.start(
            system,
            new ClusterFormation.Parts(
                cluster,
                () -> ClusterSettings.votersIn(parts.images().current(), cluster.voters()),
                parts.firstMetadata().end(),
                Long.toString(memberUid),
                this::clusterId,
                parts.clock(),
                () -> founder = true,
                GrownCluster.listenMs(parts.settings(), cluster, parts.directories().clusterId()),
                this::announced,
                all ->
                    blockingIo.execute(() ->
                        GrownCluster.rejoin(
                            all,
                            new KnownVoters(parts.disk(), parts.settings()),
                            system::terminate)),
                parts.observer()::waitingFor));
    DowningByMajority.countVoters(
        system, () -> Set.copyOf(VotersImage.idsIn(parts.images().current(), voters)));
    LastToLeave.watchWhenLeaving(system);
    Consumer<List<Voter>> journal = _ -> {};
    CompletionStage<Done> usable = CompletableFuture.completedFuture(Done.getInstance());
    if (cluster.controls()) {
      RemovalNotice.sendToDownedMembers(system);
      QuorumNode quorum = QuorumNode.start(system);
      quorum.findOthersBy(new VoterCandidates(members)::find);
      journal = quorum::votersAre;
      usable = quorum.opened().exceptionally(ClusteredControl::unusableJournal);
    }
    this.joined = usable.thenCompose(open -> formed);
    this.named =
        new NamedVoters(
            parts.images(), journal, new KnownVoters(parts.disk(), parts.settings()), blockingIo);
    ActorRef<ControllerMessage> singleton =
        ControllerHost.start(system, controllerParts(timings, members));
    this.controller = new ControllerProxy(singleton.narrow(), system, parts.images());
    ImageFollower follower = ImageFollower.start(system, followerParts(singleton, timings));
    this.session =
        BrokerSession.start(
            system,
            new BrokerSession.Parts(
                parts.nodeId(),
                singleton,
                voters,
                memberUid,
                heartbeats.clients(),
                this::condition,
                timings,
                parts.images(),
                follower,
                parts.clock()));
    heartbeats.renew(session);
    Callbacks.onSuccess(session.lost(), this::onSessionLost);
    DiskWatch.start(system, parts.directories().paths().get(0), () -> session.leave(LEAVE_LIMIT));
  }

  /** The directories tell only what they had at the start. */
  private Optional<String> clusterId() {
    ClusterImage image = parts.images().current();
    return parts
        .directories()
        .clusterId()
        .or(() -> Optional.of(image.clusterId()).filter(id -> image.isFormatted()));
  }

  private void announced(NodeAnnouncement node) {
    boolean wasLost = !emptyVoters().isEmpty();
    emptyVoters.announced(node);
    if (!wasLost) {
      lostQuorum().ifPresent(logger::error);
    }
  }

  @Override
  public List<BrokerId> emptyVoters() {
    return emptyVoters.ifTooMany();
  }

  private BrokerCondition condition() {
    ConditionWatch watch = condition;
    return watch == null ? BrokerCondition.WELL : watch.get();
  }

  /** Fails the start: as the oldest member this node would run a controller that cannot recover. */
  private static Done unusableJournal(Throwable failure) {
    throw new NodeStartException(
        ("Cannot open the metadata journal: %s. Check the disk. If this node is the only voter"
                + " and its files are corrupt, restore the data directory from a backup")
            .formatted(CompletionCause.of(failure).getMessage()),
        failure);
  }

  private InterBrokerClient interBrokerClient() {
    return new InterBrokerClient(
        parts.images(),
        brokerAddresses(),
        dialler,
        new TransportOptions(
            "broker-" + parts.nodeId(),
            REQUEST_TIMEOUT_MS,
            CONNECT_TIMEOUT_MS,
            RECONNECT_BACKOFF_MS,
            RECONNECT_BACKOFF_MAX_MS,
            -1,
            -1,
            parts.sockets().requestBytesMax(),
            parts.loops(),
            parts.clock(),
            parts.sources().random()));
  }

  @Override
  public BrokerClient otherBrokers() {
    return otherBrokers;
  }

  private PeerAddresses brokerAddresses() {
    return PeerAddresses.registered(parts.images(), interBrokerListener().name());
  }

  private ControllerSingleton.Parts controllerParts(
      ClusterTimings timings, ClusterMembers members) {
    ControllerSettings settings = ControllerSettings.of(parts.settings());
    String clusterId =
        parts
            .directories()
            .clusterId()
            .orElseGet(() -> parts.sources().ids().nextTopicId().toString());
    return new ControllerSingleton.Parts(
        new ControllerDeployment(
            clusterId,
            parts.directories().clusterId().isPresent(),
            parts.nodeId(),
            QuorumNode.JOURNAL_PLUGIN_ID,
            QuorumNode.SNAPSHOT_PLUGIN_ID,
            this::firstMetadata),
        settings,
        cluster.quorum(),
        liveness ->
            MetadataSubjects.control(
                    settings,
                    new ConfigRules(
                        LogConfigRules.following(parts.effective(), TierSettings::isEnabled),
                        parts.effective().dynamic(),
                        GroupTypes.configs(parts.settings())),
                    liveness,
                    new MutationQuotas(parts.settings(), parts.clock()),
                    parts.sources())
                .withPolicies(parts.policies())
                .within(new MetadataRoom(liveness::roomOf, parts.settings())),
        timings,
        VoterPolicy.of(parts.settings()),
        members,
        heartbeats.receiver(),
        parts.clock(),
        parts.sources().ids());
  }

  /**
   * If the founder of a cluster that takes over Kafka nodes ends before its metadata are committed,
   * the controller moves to a node whose own may be older. Then the cluster has to form anew.
   */
  private Optional<List<MetadataEvent>> firstMetadata() {
    List<MetadataEvent> events = parts.firstMetadata().events();
    if (events.isEmpty() || founder) {
      return Optional.of(events);
    }
    logger.warn(
        "Leaving the cluster: the founding node stopped before it imported Kafka's metadata, and"
            + " this node's copy may be stale");
    Cluster membership = Cluster.get(system);
    membership.manager().tell(new Down(membership.selfMember().address()));
    return Optional.empty();
  }

  private ImageFollower.Parts followerParts(
      ActorRef<ControllerMessage> singleton, ClusterTimings timings) {
    ImageFile file = new ImageFile(parts.disk(), parts.directories().paths().get(0));
    return new ImageFollower.Parts(
        parts.nodeId(),
        singleton,
        timings.session(),
        parts.directories().clusterId().flatMap(file::read).map(ClusterImage::version).orElse(0L),
        parts.images(),
        file,
        blockingIo,
        parts.clock());
  }

  /** Waits for membership, then for the controller's first image, which has the cluster id. */
  @Override
  public CompletionStage<String> join() {
    FirstImage first =
        new FirstImage(
            system,
            parts.images(),
            this::missingVoters,
            this::lostQuorum,
            parts.directories(),
            parts.observer());
    return joined.thenCompose(member -> first.arrival());
  }

  private List<BrokerId> missingVoters() {
    return voters.stream()
        .filter(voter -> !voter.equals(parts.nodeId()) && !heartbeats.isMember(voter))
        .toList();
  }

  /** Stops the node, because another broker has registered with its id. */
  private void onSessionLost(WireException reason) {
    logger.error(
        "Stopping: the controller terminated this node's session: {}", reason.getMessage());
    system.terminate();
  }

  @Override
  public Controller controller() {
    return controller;
  }

  @Override
  public LeadershipLease lease() {
    return session;
  }

  @Override
  public boolean isSilent(BrokerId broker) {
    return broker.equals(parts.nodeId()) ? !session.held() : heartbeats.isSuspected(broker);
  }

  @Override
  public long brokerEpoch() {
    return session.brokerEpoch();
  }

  @Override
  public ReplicaHost replicaHost() {
    return ReplicaHost.sharded();
  }

  @Override
  public PeerLinks links(String clusterId) {
    TcpPeerLinks made =
        new TcpPeerLinks(
            new TcpPeerLinks.Parts(
                clusterId,
                parts.nodeId(),
                memberUid,
                session::brokerEpoch,
                brokerAddresses(),
                dialler,
                PeerSettings.of(parts.settings()),
                Math.max(
                    parts.sockets().requestBytesMax(),
                    parts.settings().get(ReplicationSettings.FETCH_BYTES_MAX)),
                throttle(ImageThrottleRules.ofFollower(parts.images(), parts.nodeId())),
                parts.memory(),
                parts.clock()),
            parts.loops());
    links = made;
    return made;
  }

  private ReplicationThrottle throttle(ReplicationThrottle.Rules operators) {
    return new ReplicationThrottle(
        new BalancerThrottle(operators, parts.images(), parts.effective()));
  }

  @Override
  public void takeBrokers(
      String clusterId, SocketServer server, Replicas replicas, Supplier<NodeRoom> room) {
    condition =
        new ConditionWatch(
            new ConditionWatch.Parts(
                parts.nodeId(),
                parts.loops().executors(),
                server::hangUp,
                parts.disk(),
                parts.directories().paths(),
                replicas,
                room,
                Objects.requireNonNull(links)::unreachable,
                parts.images(),
                otherBrokers,
                parts.clock()));
    List<ConnectionUpgrade> upgrades = new ArrayList<>();
    upgrades.add(
        new PeerUpgrade(
            clusterId,
            parts.nodeId(),
            heartbeats::isNode,
            replicas.followerFetchTargets(),
            throttle(ImageThrottleRules.ofLeader(parts.images(), parts.nodeId())),
            parts.clock()));
    if (cluster.controls()) {
      upgrades.add(heartbeats.upgrade(clusterId));
    }
    for (Listener listener :
        ClusterSettings.listenersForBrokers(parts.settings(), parts.sockets().listeners())) {
      upgrades.forEach(upgrade -> server.offer(listener.name(), upgrade));
    }
  }

  @Override
  public CompletionStage<Done> register(
      String clusterId, List<Endpoint> endpoints, List<LogDirectory> opened) {
    return session
        .register(
            new RegisterBroker(
                parts.nodeId(),
                clusterId,
                incarnation,
                endpoints.stream().map(this::withHost).toList(),
                parts.settings().optional(NodeIdentity.BROKER_RACK).orElse(null),
                RegisteredLogDir.of(parts.directories().paths(), opened, parts.settings()),
                parts.directories().previousBrokerEpoch(opened),
                parts.directories().clusterId().isEmpty(),
                opened.stream().anyMatch(LogDirectory::hadPartitions)))
        .thenApply(registration -> Done.getInstance());
  }

  @Override
  public CompletionStage<Done> ready(LongFunction<CompletionStage<Done>> following) {
    return session.ready(following);
  }

  @Override
  public void started() {
    hasStarted = true;
    DowningByMajority.nodeHasStarted(system);
  }

  @Override
  public CompletionStage<Done> leave() {
    CompletableFuture<Done> left = session.leave(LEAVE_LIMIT).toCompletableFuture();
    stopWaitingWithoutMajority(left, new HandOverWait(heartbeats::stays));
    return left;
  }

  private void stopWaitingWithoutMajority(CompletableFuture<Done> left, HandOverWait wait) {
    if (left.isDone()) {
      return;
    }
    ClusterImage image = parts.images().current();
    switch (wait.check(session.held(), VotersImage.idsIn(image, voters), BrokersImage.of(image))) {
      case WAIT -> {
        system
            .scheduler()
            .scheduleOnce(
                HandOverWait.CHECK_INTERVAL,
                () -> stopWaitingWithoutMajority(left, wait),
                system.executionContext());
        return;
      }
      case MAJORITY_HAS_STOPPED ->
          logger.info("Stopping without handing over leaderships: the other voters have stopped");
      case MAJORITY_IS_UNREACHABLE ->
          logger.warn(
              "Stopping without handing over leaderships: cannot reach a majority of the voters");
    }
    left.complete(Done.getInstance());
  }

  @Override
  public void close() {
    ConditionWatch watch = condition;
    if (watch != null) {
      watch.close();
    }
    named.close();
    heartbeats.close();
    otherBrokers.close();
    TcpPeerLinks made = links;
    if (made != null) {
      made.close();
    }
  }

  @Override
  public List<ActorRef<?>> actors() {
    // They stop with the node's actor system.
    return List.of();
  }

  private Listener interBrokerListener() {
    return ClusterSettings.interBrokerListener(parts.settings(), parts.sockets().listeners());
  }

  /**
   * Clients get the endpoints of all brokers, so each one needs a host: that of the listener or,
   * for a listener on all interfaces, that of this node's cluster address.
   */
  private Endpoint withHost(Endpoint endpoint) {
    if (!endpoint.host().isEmpty()) {
      return endpoint;
    }
    String host =
        parts.sockets().listeners().stream()
            .filter(listener -> listener.name().equals(endpoint.listenerName()))
            .map(Listener::host)
            .filter(name -> !ANY_ADDRESS.contains(name))
            .findFirst()
            .orElse(cluster.address().host());
    return new Endpoint(
        endpoint.listenerName(), endpoint.securityProtocol(), host, endpoint.port());
  }
}
