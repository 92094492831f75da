package dev.ritsem.simulation;

import akka.Done;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import dev.ritsem.base.BrokerId;
import dev.ritsem.base.concurrent.Heap;
import dev.ritsem.base.config.SettingsCatalogue;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.time.ClockAndRandomness;
import dev.ritsem.broker.coordinator.CoordinatorLoads;
import dev.ritsem.broker.metadata.config.DynamicBrokerSettings;
import dev.ritsem.broker.metadata.config.EffectiveSettings;
import dev.ritsem.broker.metadata.controller.Controller;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.metrics.Metrics;
import dev.ritsem.broker.replication.Replicas;
import dev.ritsem.broker.server.Connection;
import dev.ritsem.broker.server.InProcessConnection;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.RequestDispatcher;
import dev.ritsem.broker.server.plugin.ReconfigurablePlugins;
import dev.ritsem.node.internal.NodeSettings;
import dev.ritsem.node.internal.StartObserver;
import dev.ritsem.node.internal.feature.Feature;
import dev.ritsem.node.internal.feature.GroupFeature;
import dev.ritsem.node.internal.feature.HttpFeature;
import dev.ritsem.node.internal.feature.LinkFeature;
import dev.ritsem.node.internal.feature.NodeContext;
import dev.ritsem.node.internal.feature.RecordFeature;
import dev.ritsem.node.internal.feature.RegistryFeature;
import dev.ritsem.node.internal.feature.RequestHandlers;
import dev.ritsem.node.internal.feature.ShareFeature;
import dev.ritsem.node.internal.feature.StopOrder;
import dev.ritsem.node.internal.feature.TopicFeature;
import dev.ritsem.node.internal.feature.TransactionFeature;
import dev.ritsem.node.internal.memory.MetadataMemory;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * The request handlers and coordinators of a broker process: the product's features, started as in
 * {@code NodeAssembly}. Requests reach the dispatcher as those of a client in the same JVM do.
 */
final class FrontEnd {
  static final String LISTENER = "PLAINTEXT";

  static final SettingsCatalogue CATALOGUE = NodeSettings.catalogue();
  private static final DynamicBrokerSettings DYNAMIC =
      new DynamicBrokerSettings(CATALOGUE.settings());
  private static final int BROKER_TIMEOUT_MS = 1_500;

  private final BrokerProcess process;
  private final Cluster cluster;
  private final Machine machine;
  private final List<InProcessConnection> connections;
  private final RequestDispatcher dispatcher;
  private final Shutdown shutdown = new Shutdown();

  /** The parts of the process that the features use. */
  record Parts(
      SimulatedThreads threads,
      ActorSystem<?> system,
      ImagePublisher images,
      Controller controller,
      Replicas replicas,
      MemoryBudget memory) {}

  FrontEnd(BrokerProcess process, Parts parts) {
    this.process = process;
    this.cluster = process.cluster();
    this.machine = process.machine();
    this.connections =
        parts.threads().eventLoops().stream()
            .map(loop -> new InProcessConnection(LISTENER, parts.threads().timer(loop)))
            .toList();
    NodeContext node = context(parts);
    List<Feature> features = features();
    features.forEach(feature -> feature.start(node));
    this.dispatcher =
        new RequestDispatcher(
            node.handlers()
                .all(machine.id(), parts.images(), node.cluster().suspected(), machine.clock()),
            node.handlers().services());
    features.stream()
        .filter(LinkFeature.class::isInstance)
        .forEach(feature -> feature.startServed(node));
  }

  private List<Feature> features() {
    RegistryFeature registry = new RegistryFeature(new HttpFeature(StartObserver.NONE));
    GroupFeature groups = new GroupFeature();
    TransactionFeature transactions = new TransactionFeature(groups);
    List<Feature> features =
        new ArrayList<>(
            List.of(
                registry,
                groups,
                transactions,
                new RecordFeature(transactions, registry, NodeContext::blockingIo),
                new TopicFeature()));
    if (cluster.mutation().hasShareGroups()) {
      features.add(new ShareFeature(groups));
    }
    features.addAll(cluster.mutation().moreFeatures(cluster, transactions));
    return features;
  }

  private NodeContext context(Parts parts) {
    EffectiveSettings settings =
        new EffectiveSettings(cluster.scenario().settings(), DYNAMIC, parts.images(), machine.id());
    return new NodeContext(
        machine.id(),
        new NodeContext.Configuration(
            settings,
            CATALOGUE,
            new ReconfigurablePlugins(settings, CATALOGUE, parts.threads().blockingPool())),
        new NodeContext.Cluster(
            Cluster.CLUSTER_ID,
            parts.images(),
            parts.controller(),
            this::sendToBroker,
            broker -> false,
            cluster.brokers().size(),
            List::of,
            cluster.mutation().lease(process.control().session())),
        new NodeContext.Machine(
            SimulatedThreads.EVENT_LOOPS,
            machine.disk(),
            Heap.REAL,
            parts.memory(),
            ClockAndRandomness.of(cluster.mutation().frontEndClock(process), cluster.random())),
        parts.system(),
        new CoordinatorLoads(NodeContext.blockingIoOf(parts.system())),
        cluster.mutation().seenByFrontEnd(parts.replicas()),
        new MetadataMemory(
            parts.memory(), parts.images(), parts.replicas(), cluster.scenario()::settings),
        List::of,
        new Metrics(),
        new RequestHandlers(machine.clock(), parts.threads().blockingPool()),
        shutdown);
  }

  /** Handles a request. Those from one address are handled in order. */
  void dispatch(int from, ApiMessage request, short version, Consumer<ApiMessage> respond) {
    dispatch(connectionOf(from), from, request, version, respond);
  }

  Connection connectionOf(int address) {
    return cluster.mutation().connection(address, connections.get(address % connections.size()));
  }

  void dispatch(
      Connection connection,
      int from,
      ApiMessage request,
      short version,
      Consumer<ApiMessage> respond) {
    RequestContext context =
        new RequestContext(
            connection, ApiKeys.forId(request.apiKey()), version, 0, "client-" + from, false);
    Responder responder =
        new Responder(
            cluster.mutation().received(from, request),
            cluster.mutation().handling(process, connection, request, respond));
    connection.eventLoop().execute(() -> dispatcher.dispatch(context, request, responder));
  }

  CompletionStage<ApiMessage> sendToBroker(
      BrokerId broker, ApiKeys api, ApiMessage request, short version) {
    CompletableFuture<ApiMessage> response = new CompletableFuture<>();
    int self = machine.id().value();
    if (broker.equals(machine.id())) {
      dispatch(self, request, version, response::complete);
    } else {
      cluster.<ApiMessage>ask(
          machine,
          broker,
          (there, respond) -> {
            if (there.hasBroker()) {
              there.broker().frontEnd().dispatch(self, request, version, respond);
            }
          },
          response::complete);
    }
    machine.afterMs(
        BROKER_TIMEOUT_MS,
        () -> response.completeExceptionally(new TimeoutException(api.name + " has timed out")));
    return cluster.mutation().sent(process, broker, request, response);
  }

  /** Stops the coordinators, before the replicas are closed. */
  CompletionStage<Void> stop() {
    return CompletableFuture.allOf(
        shutdown.steps.stream()
            .map(step -> step.get().toCompletableFuture())
            .toArray(CompletableFuture<?>[]::new));
  }

  /** All requests of the simulation are well-formed and need exactly one response. */
  private final class Responder implements Reply {
    private final String account;
    private final Consumer<ApiMessage> respond;
    private boolean responded;

    Responder(String account, Consumer<ApiMessage> respond) {
      this.account = account;
      this.respond = respond;
    }

    @Override
    public void send(ApiMessage response) {
      if (responded) {
        process.fail("responds twice: " + response);
      }
      responded = true;
      cluster.mutation().responded(account, response);
      respond.accept(response);
    }

    @Override
    public String account() {
      return account;
    }

    @Override
    public void sendNothing() {
      process.fail("sends no response");
    }

    @Override
    public void closeConnection(String reason) {
      process.fail("closes a connection: " + reason);
    }
  }

  /** The features stop in one phase; whatever they release later ends with the process. */
  private static final class Shutdown implements StopOrder {
    private final List<Supplier<CompletionStage<Done>>> steps = new ArrayList<>();

    @Override
    public void onUnbind(String what, Supplier<CompletionStage<Done>> stop) {
      steps.add(stop);
    }

    @Override
    public void onHandOver(String what, Supplier<CompletionStage<Done>> stop) {
      throw new UnsupportedOperationException(what);
    }

    @Override
    public void onServiceStop(String what, Supplier<CompletionStage<Done>> stop) {
      throw new UnsupportedOperationException(what);
    }

    @Override
    public void onSystemLeft(Supplier<List<ActorRef<?>>> actors) {}

    @Override
    public void onEnd(Runnable release) {}
  }
}
