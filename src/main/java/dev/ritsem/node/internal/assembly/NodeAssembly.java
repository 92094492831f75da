package dev.ritsem.node.internal.assembly;

import akka.Done;
import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.DispatcherSelector;
import com.typesafe.config.Config;
import dev.ritsem.base.BrokerId;
import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.base.concurrent.CoalescedTask;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.base.concurrent.Heap;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.config.SettingsCatalogue;
import dev.ritsem.base.config.SettingsException;
import dev.ritsem.base.file.FileFaults;
import dev.ritsem.base.limit.HeapGuard;
import dev.ritsem.base.limit.MemoryArea;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.time.ClockAndRandomness;
import dev.ritsem.broker.akkainternal.SystemActors;
import dev.ritsem.broker.coordinator.CoordinatorLoads;
import dev.ritsem.broker.keyindex.KeyIndexExtension;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.config.LogSettings;
import dev.ritsem.broker.log.directory.LogDirectories;
import dev.ritsem.broker.log.directory.LogDirectory;
import dev.ritsem.broker.log.directory.LogDirectoryException;
import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.log.disk.LogIoException;
import dev.ritsem.broker.metadata.config.DynamicBrokerSettings;
import dev.ritsem.broker.metadata.config.EffectiveSettings;
import dev.ritsem.broker.metadata.controller.Controller;
import dev.ritsem.broker.metadata.controller.Policies;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.metrics.Metrics;
import dev.ritsem.broker.replication.Replicas;
import dev.ritsem.broker.replication.ReplicationSettings;
import dev.ritsem.broker.replication.dispatch.ActorDispatchers;
import dev.ritsem.broker.replication.dispatch.ClosableExecutor;
import dev.ritsem.broker.replication.hosting.LocalReplicas;
import dev.ritsem.broker.replication.journal.LocalJournalSetup;
import dev.ritsem.broker.security.StoredScramCredentials;
import dev.ritsem.broker.security.TokenPasswords;
import dev.ritsem.broker.security.access.PolicyPlugins;
import dev.ritsem.broker.server.ConnectionLimits;
import dev.ritsem.broker.server.RequestDispatcher;
import dev.ritsem.broker.server.RequestServices;
import dev.ritsem.broker.server.SocketServer;
import dev.ritsem.broker.server.SocketServerSettings;
import dev.ritsem.broker.server.plugin.ReconfigurablePlugins;
import dev.ritsem.broker.supervision.Restarts;
import dev.ritsem.broker.supervision.SupervisionTree;
import dev.ritsem.client.internal.transport.LocalBroker;
import dev.ritsem.node.BoundEndpoint;
import dev.ritsem.node.NodeStartException;
import dev.ritsem.node.internal.NodeIdentity;
import dev.ritsem.node.internal.NodeSettings;
import dev.ritsem.node.internal.StartObserver;
import dev.ritsem.node.internal.SystemResources;
import dev.ritsem.node.internal.akka.NodeActorSystem;
import dev.ritsem.node.internal.cluster.ClusterSettings;
import dev.ritsem.node.internal.cluster.ClusteredControl;
import dev.ritsem.node.internal.cluster.FirstMetadata;
import dev.ritsem.node.internal.cluster.NodeControl;
import dev.ritsem.node.internal.cluster.StandaloneControl;
import dev.ritsem.node.internal.feature.Feature;
import dev.ritsem.node.internal.feature.NodeContext;
import dev.ritsem.node.internal.feature.NodeFeatures;
import dev.ritsem.node.internal.feature.RequestHandlers;
import dev.ritsem.node.internal.memory.BudgetedController;
import dev.ritsem.node.internal.memory.MetadataMemory;
import dev.ritsem.node.internal.takeover.KafkaTakeover;
import dev.ritsem.wire.transport.BrokerAddress;
import dev.ritsem.wire.transport.EventLoops;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.slf4j.LoggerFactory;

/**
 * Starts a node, and stops what has started if a later step fails. Used once, on a thread that may
 * block.
 *
 * <ol>
 *   <li>Lock the log directories; start the event loops and the actor system.
 *   <li>Bind the sockets: their ports are known from now on, and clients wait.
 *   <li>Join the cluster, which waits for a majority of the voters; format new directories.
 *   <li>Start the replicas, then the features.
 *   <li>Register with the controller; open and recover the logs; become a leader. A node that is
 *       only a controller omits this step.
 *   <li>Serve clients.
 * </ol>
 *
 * <p>{@link NodeShutdown} has the order of a stop.
 */
public final class NodeAssembly implements RestartingNode.NodeStart {
  private static final Set<String> ANY_ADDRESS = Set.of("", "0.0.0.0", "::");

  /** How long requests that were received before a stop may take. */
  private static final Duration ANSWER_LIMIT = Duration.ofSeconds(10);

  private static final Duration LOOPS_LIMIT = Duration.ofSeconds(5);
  private static final Duration FILE_WORK_LIMIT = Duration.ofSeconds(10);

  private final Settings settings;
  private final Config akka;
  private final Map<String, Integer> ports;
  private final Metrics metrics;
  private final Restarts restarts;
  private final StartObserver observer;
  private final ClockAndRandomness sources;
  private final Disk disk;
  private final Heap heap;
  private final MemoryBudget memory;
  private final ImagePublisher images = new ImagePublisher();
  private final EffectiveSettings effective;
  private final CompletableFuture<Done> ended = new CompletableFuture<>();

  /** The actor whose failure has ended the node. */
  private final CompletableFuture<String> failedActor = new CompletableFuture<>();

  /**
   * @param akka overrides the node's own configuration of Akka
   * @param ports of listeners that were bound before, by name; others as in the settings
   * @param metrics of the node, kept over restarts
   * @param restarts kept as well
   */
  public NodeAssembly(
      Settings settings,
      Config akka,
      SystemResources machine,
      Map<String, Integer> ports,
      Metrics metrics,
      Restarts restarts,
      StartObserver observer) {
    this.settings = settings;
    this.effective =
        new EffectiveSettings(
            settings,
            new DynamicBrokerSettings(NodeSettings.catalogue().settings()),
            images,
            NodeIdentity.nodeId(settings));
    this.akka = akka;
    this.sources = ClockAndRandomness.of(machine.clock(), new SecureRandom());
    this.disk = machine.disk();
    this.heap = machine.heap();
    this.memory =
        new MemoryBudget(MemoryArea.ACCOUNTS.bytes(settings), new HeapGuard(heap, machine.clock()));
    this.ports = Map.copyOf(ports);
    this.metrics = metrics;
    this.restarts = restarts;
    this.observer = observer;
  }

  @Override
  public void abort() {
    ended.complete(Done.getInstance());
  }

  @Override
  public NodeRun run() {
    SocketServerSettings sockets = SocketServerSettings.of(settings).withPorts(ports);
    LogDirectories directories = lockDirectories();
    observer.locked(NodeIdentity.nodeId(settings), directories.paths());
    EventLoops loops = EventLoops.of(settings);
    SocketServer server = null;
    ActorSystem<?> system;
    try {
      // First: a port in use ends the start before anything is written, and clients that are
      // refused wait longer with each attempt.
      server = bind(sockets, loops);
      system = startSystem(server, loops, directories.paths().get(0));
    } catch (RuntimeException | Error failure) {
      if (server != null) {
        server.stop(Duration.ZERO).toCompletableFuture().join();
      }
      loops.close(LOOPS_LIMIT).toCompletableFuture().join();
      directories.close();
      throw explained(failure);
    }
    SocketServer bound = server;
    NodeRun run =
        run(
            sockets,
            () -> bound,
            directories,
            loops,
            system,
            new OwnSystemShutdown(system, loops, directories, OwnSystemShutdown.SYSTEM_LIMIT));
    SystemActors.ESSENTIAL.forEach(SupervisionTree.of(system)::watchAll);
    return run;
  }

  private ActorSystem<?> startSystem(SocketServer server, EventLoops loops, Path firstDirectory) {
    return ClusterSettings.clustered(settings, NodeIdentity.nodeId(settings))
        ? NodeActorSystem.startBehindPort(parts(), loops, firstDirectory, server)
        : NodeActorSystem.start(parts(), loops, firstDirectory);
  }

  /** Starts the node in an actor system that was made with {@link NodeActorSystem#setup}. */
  public NodeRun runIn(ActorSystem<?> system, LogDirectories directories, EventLoops loops) {
    SocketServerSettings sockets = SocketServerSettings.of(settings).withPorts(ports);
    return run(
        sockets,
        () -> bind(sockets, loops),
        directories,
        loops,
        system,
        new HostedShutdown(system, loops, directories));
  }

  private NodeRun run(
      SocketServerSettings sockets,
      Supplier<SocketServer> bound,
      LogDirectories directories,
      EventLoops loops,
      ActorSystem<?> system,
      NodeShutdown shutdown) {
    BrokerId nodeId = NodeIdentity.nodeId(settings);
    boolean clustered = ClusterSettings.clustered(settings, nodeId);
    Callbacks.logFailure(
        Escalation.install(system, restarts, shutdown, clustered)
            .thenAccept(failedActor::complete));
    try {
      Callbacks.onComplete(shutdown.finished(), (done, failure) -> abort());
      SocketServer server = bound.get();
      shutdown.onUnbind("sockets", () -> done(server.stop(ANSWER_LIMIT)));
      shutdown.onEnd(server::closeSecured);
      NodeControl control =
          control(nodeId, sockets, directories, loops, system, policies(nodeId, shutdown));
      server.explainWith(control::lostQuorum);
      return assemble(nodeId, sockets, server, directories, loops, system, control, shutdown);
    } catch (RuntimeException | Error failure) {
      // A system that was ending, because the cluster downed the node, refuses new actors.
      boolean ending = CoordinatedShutdown.get(system).getShutdownReason().isPresent();
      shutdown.run().toCompletableFuture().join();
      if (failedActor.isDone()) {
        throw new NodeStartException(
            "The node cannot start: its actor %s has failed; see the log"
                .formatted(failedActor.join()),
            failure);
      }
      if (ending && !clustered) {
        throw new NodeStartException(
            "The node cannot start: its actor system has terminated", failure);
      }
      throw ending ? new NodeEndedException() : explained(failure);
    }
  }

  /** The parts of this node's actor system. */
  public NodeActorSystem.Parts parts() {
    return new NodeActorSystem.Parts(NodeIdentity.nodeId(settings), settings, akka, disk, sources);
  }

  public LogDirectories lockDirectories() {
    new KafkaTakeover(disk, settings).checkUsable();
    LogDirectories locked;
    try {
      locked =
          LogDirectories.lock(
              disk, LogSettings.directories(settings), NodeIdentity.nodeId(settings));
    } catch (LogDirectoryException | LogIoException e) {
      throw new NodeStartException(String.valueOf(e.getMessage()), e);
    }
    try {
      new OnlyMetadata(disk, settings).check(locked);
      return locked;
    } catch (RuntimeException e) {
      locked.close();
      throw e;
    }
  }

  private NodeRun assemble(
      BrokerId nodeId,
      SocketServerSettings sockets,
      SocketServer server,
      LogDirectories locked,
      EventLoops loops,
      ActorSystem<?> system,
      NodeControl control,
      NodeShutdown shutdown) {
    shutdown.onSystemLeft(() -> LocalJournalSetup.plugins(system));
    shutdown.onSystemLeft(control::actors);
    String clusterId = await(control.join());
    // Directories of another cluster are refused next, and have to stay usable for Kafka.
    if (locked.clusterId().orElse(clusterId).equals(clusterId)) {
      new KafkaTakeover(disk, settings).finish();
    }
    List<LogDirectory> directories = openDirectories(locked, clusterId);
    ClosableExecutor fileWork = fileWork(system, shutdown);
    Replicas replicas =
        LocalReplicas.start(
            system,
            new LocalReplicas.Parts(
                nodeId,
                effective,
                sources.clock(),
                disk,
                memory,
                LogConfig.EARLY_EXPIRATION_MS,
                directories,
                locked.offline(),
                images,
                loops.executors().size(),
                control.lease(),
                control.links(clusterId),
                control.controller(),
                control::brokerEpoch,
                sources.random()::nextLong,
                control.replicaHost(),
                List.of(
                    new KeyIndexExtension(
                        MemoryArea.KEY_INDEXES.bytes(settings),
                        settings.get(ReplicationSettings.BACKGROUND_THREADS)))),
            fileWork);
    shutdown.onEnd(() -> {
      if (fileWork.close(Duration.ZERO)) {
        replicas.abandon();
      }
    });
    shutdown.onServiceStop(
        "replicas", () -> replicas.close().whenComplete((closed, failure) -> control.close()));
    MetadataMemory metadataMemory = new MetadataMemory(memory, images, replicas, effective);
    Controller controller =
        new BudgetedController(
            new ReplicaAwaitingController(control.controller(), images, replicas), metadataMemory);
    NodeBrokerClient brokers =
        new NodeBrokerClient(nodeId, control.otherBrokers(), NodeContext.timersOf(system));
    RequestHandlers handlers = new RequestHandlers(sources.clock());
    NodeContext context =
        new NodeContext(
            nodeId,
            configuration(system),
            new NodeContext.Cluster(
                clusterId,
                images,
                controller,
                brokers,
                control::isSilent,
                ClusterSettings.voterCount(settings, nodeId),
                control::emptyVoters,
                control.lease()),
            new NodeContext.Machine(loops.executors().size(), disk, heap, memory, sources),
            system,
            new CoordinatorLoads(NodeContext.blockingIoOf(system)),
            replicas,
            metadataMemory,
            server::clients,
            metrics,
            handlers,
            shutdown);
    List<Feature> features = NodeFeatures.all(observer);
    features.forEach(feature -> feature.start(context));
    RequestServices services = handlers.services();
    RequestDispatcher dispatcher =
        new RequestDispatcher(
            handlers.all(nodeId, images, control::isSilent, sources.clock()), services);
    List<BoundEndpoint> endpoints = boundEndpoints(sockets, server);
    LocalBroker localBroker = localBroker(nodeId, endpoints.get(0), dispatcher, loops);
    brokers.serve(localBroker);
    control.takeBrokers(clusterId, server, replicas, metadataMemory::room);
    server.metrics().forEach(metrics::add);
    // The limits may name hosts, which are looked up.
    CoalescedTask limiting =
        new CoalescedTask(
            context.blockingIo(), () -> server.limit(ConnectionLimits.of(effective.get())));
    effective.onChange(limiting::request);
    Map<String, CompletableFuture<Void>> authorizerReady =
        services.authorizer() == null
            ? Map.of()
            : AuthorizerStart.start(
                services.authorizer(),
                clusterId,
                nodeId,
                server.endpoints(),
                ClusterSettings.interBrokerListener(settings, sockets.listeners()).name());
    server.serveBrokers(dispatcher, authorizerReady);
    if (ClusterSettings.isBroker(settings)) {
      await(control.register(clusterId, server.endpoints(), directories));
      shutdown.onHandOver("leaderships", control::leave);
      await(replicas.ready());
      await(control.ready(replicas::following));
    }
    server.serve(dispatcher);
    control.started();
    await(CompletableFuture.allOf(authorizerReady.values().toArray(new CompletableFuture<?>[0])));
    server.serveControllerListener(
        new RequestDispatcher(handlers.ofControllerListener(nodeId, images), services));
    features.forEach(feature -> feature.startServed(context));
    return new NodeRun(
        clusterId,
        endpoints,
        locked.paths(),
        localBroker,
        shutdown,
        () -> ClusterSettings.clustered(settings, nodeId) || failedActor.isDone());
  }

  /** Work on the logs ends before the directories are unlocked, also after a kill. */
  private static ClosableExecutor fileWork(ActorSystem<?> system, NodeShutdown shutdown) {
    ClosableExecutor work =
        new ClosableExecutor(system.dispatchers().lookup(ActorDispatchers.blockingIo()));
    shutdown.onEnd(() -> {
      if (!work.close(FILE_WORK_LIMIT)) {
        LoggerFactory.getLogger("Node")
            .warn(
                "Log I/O did not finish within {} s; check the disks", FILE_WORK_LIMIT.toSeconds());
      }
    });
    return work;
  }

  private NodeContext.Configuration configuration(ActorSystem<?> system) {
    SettingsCatalogue catalogue = NodeSettings.catalogue();
    Executor blockingIo =
        system.dispatchers().lookup(DispatcherSelector.fromConfig(ActorDispatchers.BLOCKING_IO));
    return new NodeContext.Configuration(
        effective, catalogue, new ReconfigurablePlugins(effective, catalogue, blockingIo));
  }

  private NodeControl control(
      BrokerId nodeId,
      SocketServerSettings sockets,
      LogDirectories directories,
      EventLoops loops,
      ActorSystem<?> system,
      Policies policies) {
    FirstMetadata firstMetadata = new KafkaTakeover(disk, settings).firstMetadata();
    return ClusterSettings.clustered(settings, nodeId)
        ? new ClusteredControl(
            new ClusteredControl.Parts(
                nodeId,
                firstMetadata,
                effective,
                sockets,
                directories,
                loops,
                images,
                disk,
                memory,
                sources,
                policies,
                observer),
            system)
        : new StandaloneControl(
            system, nodeId, firstMetadata, effective, directories, images, sources, policies);
  }

  /** The operator's policies, where the controller may run. */
  private Policies policies(BrokerId nodeId, NodeShutdown shutdown) {
    PolicyPlugins plugins =
        ClusterSettings.mayControl(settings, nodeId) ? PolicyPlugins.of(settings) : null;
    if (plugins == null) {
      return Policies.NONE;
    }
    shutdown.onEnd(plugins::close);
    return plugins;
  }

  private List<LogDirectory> openDirectories(LogDirectories locked, String clusterId) {
    try {
      return locked.open(clusterId, sources.ids(), sources.clock());
    } catch (LogDirectoryException | LogIoException e) {
      throw new NodeStartException(String.valueOf(e.getMessage()), e);
    }
  }

  private LocalBroker localBroker(
      BrokerId nodeId, BoundEndpoint first, RequestDispatcher dispatcher, EventLoops loops) {
    return new NodeLocalBroker(
        new BrokerAddress(nodeId.value(), first.host(), first.port()),
        first.listenerName(),
        dispatcher,
        loops.executors(),
        memory,
        sources.clock());
  }

  private SocketServer bind(SocketServerSettings sockets, EventLoops loops) {
    SocketServer server = new SocketServer(sockets, loops, memory, sources.clock());
    server.secure(
        settings,
        new StoredScramCredentials(
            images, TokenPasswords.of(settings).orElse(null), sources.clock()));
    try {
      server.bind();
    } catch (IOException e) {
      throw new NodeStartException(String.valueOf(e.getMessage()), e);
    }
    return server;
  }

  // A listener on all interfaces is reached at localhost from the same machine.
  private static List<BoundEndpoint> boundEndpoints(
      SocketServerSettings sockets, SocketServer server) {
    return sockets.listeners().stream()
        .map(listener ->
            new BoundEndpoint(
                listener.name(),
                ANY_ADDRESS.contains(listener.host()) ? "localhost" : listener.host(),
                server.port(listener.name())))
        .toList();
  }

  /** Waits for a stage or the end of the node, after which the stage may never complete. */
  private <T> T await(CompletionStage<T> stage) {
    CompletableFuture<T> awaited = stage.toCompletableFuture();
    CompletableFuture.anyOf(awaited, ended).join();
    if (!awaited.isDone()) {
      throw new NodeEndedException();
    }
    return awaited.join();
  }

  private static CompletionStage<Done> done(CompletionStage<Void> stage) {
    return stage.thenApply(nothing -> Done.getInstance());
  }

  /** The exception for the operator: a known one as it is, of others the cause. */
  private static RuntimeException explained(Throwable failure) {
    Throwable cause = CompletionCause.of(failure);
    if (cause instanceof NodeStartException
        || cause instanceof NodeEndedException
        || cause instanceof SettingsException) {
      return (RuntimeException) cause;
    }
    String message = cause.getMessage();
    return new NodeStartException(
        "The node cannot start: "
            + FileFaults.find(failure).orElse(message == null ? cause.toString() : message),
        cause);
  }
}
