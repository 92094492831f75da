package dev.ritsem.node.internal.cluster;

import akka.Done;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import dev.ritsem.base.BrokerId;
import dev.ritsem.base.IdSource;
import dev.ritsem.base.LeadershipLease;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.time.ClockAndRandomness;
import dev.ritsem.broker.coordinator.group.GroupTypes;
import dev.ritsem.broker.log.config.LogSettings;
import dev.ritsem.broker.log.directory.LogDirectories;
import dev.ritsem.broker.log.directory.LogDirectory;
import dev.ritsem.broker.metadata.ConfigRules;
import dev.ritsem.broker.metadata.MetadataSubjects;
import dev.ritsem.broker.metadata.broker.BrokerRequest.RegisterBroker;
import dev.ritsem.broker.metadata.broker.BrokerRequest.UnfenceBroker;
import dev.ritsem.broker.metadata.broker.Endpoint;
import dev.ritsem.broker.metadata.broker.NodeRoom;
import dev.ritsem.broker.metadata.broker.RegisteredLogDir;
import dev.ritsem.broker.metadata.config.EffectiveSettings;
import dev.ritsem.broker.metadata.controller.CommitListener;
import dev.ritsem.broker.metadata.controller.Controller;
import dev.ritsem.broker.metadata.controller.ControllerActor;
import dev.ritsem.broker.metadata.controller.ControllerCore;
import dev.ritsem.broker.metadata.controller.ControllerDeployment;
import dev.ritsem.broker.metadata.controller.ControllerProxy;
import dev.ritsem.broker.metadata.controller.ControllerSettings;
import dev.ritsem.broker.metadata.controller.ControllerThread;
import dev.ritsem.broker.metadata.controller.Policies;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.metadata.quorum.QuorumNode;
import dev.ritsem.broker.metadata.quota.MutationQuotas;
import dev.ritsem.broker.metadata.topic.LogConfigRules;
import dev.ritsem.broker.metadata.topic.TopicRequest.CreateTopics;
import dev.ritsem.broker.replication.Replicas;
import dev.ritsem.broker.replication.fetch.PeerLinks;
import dev.ritsem.broker.replication.hosting.ReplicaHost;
import dev.ritsem.broker.server.SocketServer;
import dev.ritsem.broker.supervision.SupervisionTree;
import dev.ritsem.broker.tier.config.TierSettings;
import dev.ritsem.node.internal.NodeIdentity;
import dev.ritsem.node.internal.memory.MetadataRoom;
import dev.ritsem.wire.routing.BrokerClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.NetworkException;

/** The {@link NodeControl} of a single node, which runs the controller and is the only voter. */
public final class StandaloneControl implements NodeControl {
  private final BrokerId nodeId;
  private final Settings settings;
  private final String clusterId;
  private final boolean isFormatted;

  /** Whether the controller may have to commit metadata before the replicas start. */
  private final boolean takesOver;

  private final ImagePublisher images;
  private final IdSource ids;
  private final ActorSystem<?> system;
  private final ActorRef<ControllerActor.Command> actor;
  private final Controller controller;

  /** The broker epoch; -1 before {@link #register}. */
  private volatile long brokerEpoch = -1;

  /**
   * Starts the controller.
   *
   * @param firstMetadata with which a new cluster begins
   */
  public StandaloneControl(
      ActorSystem<?> system,
      BrokerId nodeId,
      FirstMetadata firstMetadata,
      EffectiveSettings effective,
      LogDirectories directories,
      ImagePublisher images,
      ClockAndRandomness sources,
      Policies policies) {
    this.nodeId = nodeId;
    this.settings = effective.atStart();
    this.images = images;
    this.ids = sources.ids();
    this.isFormatted = directories.clusterId().isPresent();
    this.takesOver = !firstMetadata.events().isEmpty();
    this.clusterId =
        directories.clusterId().orElseGet(() -> sources.ids().nextTopicId().toString());
    ControllerSettings controllerSettings = ControllerSettings.of(settings);
    ControllerCore core =
        MetadataSubjects.control(
                controllerSettings,
                new ConfigRules(
                    LogConfigRules.following(effective, TierSettings::isEnabled),
                    effective.dynamic(),
                    GroupTypes.configs(settings)),
                // The only registered broker is an earlier incarnation of this node.
                registered -> false,
                new MutationQuotas(settings, sources.clock()),
                sources)
            .withPolicies(policies)
            // This node admits every request itself.
            .within(new MetadataRoom(self -> Optional.of(NodeRoom.UNLIMITED), settings));
    this.system = system;
    this.actor =
        SupervisionTree.of(system)
            .spawn(
                ControllerActor.create(
                    new ControllerDeployment(
                        clusterId,
                        isFormatted,
                        nodeId,
                        QuorumNode.JOURNAL_PLUGIN_ID,
                        QuorumNode.SNAPSHOT_PLUGIN_ID,
                        () -> Optional.of(firstMetadata.events())),
                    controllerSettings,
                    core,
                    List::of,
                    CommitListener.publishingTo(images)),
                "controller",
                ControllerThread.PROPS);
    this.controller = new ControllerProxy(actor, system, images);
  }

  /**
   * Returns the cluster id of the data directories. For new directories it comes from the
   * controller: an earlier start may have been killed between writing the id to the journal and to
   * the directories.
   */
  @Override
  public CompletionStage<String> join() {
    return isFormatted && !takesOver
        ? CompletableFuture.completedFuture(clusterId)
        : controller
            .ask(new CreateTopics(List.of(), /* validateOnly= */ true))
            .thenApply(answered -> images.current().clusterId());
  }

  @Override
  public Controller controller() {
    return controller;
  }

  @Override
  public LeadershipLease lease() {
    return LeadershipLease.ALWAYS;
  }

  @Override
  public boolean isSilent(BrokerId broker) {
    return false;
  }

  @Override
  public long brokerEpoch() {
    return brokerEpoch;
  }

  @Override
  public ReplicaHost replicaHost() {
    return ReplicaHost.spawned();
  }

  @Override
  public PeerLinks links(String clusterId) {
    return PeerLinks.NONE;
  }

  @Override
  public BrokerClient otherBrokers() {
    return (broker, api, request, highestVersion) ->
        CompletableFuture.failedFuture(
            new NetworkException("this is a standalone node; there is no broker " + broker));
  }

  @Override
  public void takeBrokers(
      String clusterId, SocketServer server, Replicas replicas, Supplier<NodeRoom> room) {
    // A single node has no other brokers.
  }

  @Override
  public CompletionStage<Done> register(
      String clusterId, List<Endpoint> endpoints, List<LogDirectory> opened) {
    return controller
        .ask(
            new RegisterBroker(
                nodeId,
                clusterId,
                ids.nextUuid(),
                endpoints,
                settings.optional(NodeIdentity.BROKER_RACK).orElse(null),
                RegisteredLogDir.of(LogSettings.directories(settings), opened, settings)))
        .thenApply(registration -> {
          brokerEpoch = registration.epoch();
          return Done.getInstance();
        });
  }

  @Override
  public CompletionStage<Done> ready(LongFunction<CompletionStage<Done>> following) {
    // Unfencing makes this broker the leader of its partitions.
    return controller
        .ask(new UnfenceBroker(nodeId, brokerEpoch))
        .thenCompose(registration -> following.apply(images.current().version()));
  }

  @Override
  public CompletionStage<Done> leave() {
    return CompletableFuture.completedFuture(Done.getInstance());
  }

  @Override
  public void close() {
    // There are no connections.
  }

  @Override
  public List<ActorRef<?>> actors() {
    List<ActorRef<?>> actors = new ArrayList<>(List.of(actor));
    actors.addAll(QuorumNode.start(system).actors());
    return actors;
  }
}
