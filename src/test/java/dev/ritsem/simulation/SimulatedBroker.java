package dev.ritsem.simulation;

import akka.Done;
import akka.actor.typed.ActorSystem;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.broker.keyindex.KeyIndexExtension;
import dev.ritsem.broker.log.directory.LogDirectories;
import dev.ritsem.broker.log.directory.LogDirectory;
import dev.ritsem.broker.metadata.broker.BrokerRequest.RegisterBroker;
import dev.ritsem.broker.metadata.broker.Endpoint;
import dev.ritsem.broker.metadata.broker.RegisteredLogDir;
import dev.ritsem.broker.metadata.controller.Controller;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.metadata.kraft.KraftTakeover;
import dev.ritsem.broker.metadata.topic.DeletedTopicsImage;
import dev.ritsem.broker.replication.Replicas;
import dev.ritsem.broker.replication.Role;
import dev.ritsem.broker.replication.hosting.LocalReplicas;
import dev.ritsem.broker.replication.replica.ReplicaHandle;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/**
 * The data plane of a broker process: the product's log directories and {@link LocalReplicas},
 * assembled as in {@code NodeAssembly}, behind the {@link FrontEnd}.
 */
final class SimulatedBroker {
  /** Also has the replicas' journal, the image file and the voter's files. */
  static final Path FIRST_DIRECTORY = Path.of("/data");

  private final Cluster cluster;
  private final Machine machine;

  private final ImagePublisher images = new ImagePublisher();
  private final MemoryBudget memory;
  private final PeerTraffic peers;
  private final Replicas replicas;
  private final FrontEnd frontEnd;
  private final RegisterBroker registration;

  /** A leader that a reassignment has removed may still commit records before it stops. */
  private final Set<ReplicaHandle> watched = new LinkedHashSet<>();

  SimulatedBroker(BrokerProcess process) {

    this.cluster = process.cluster();
    this.machine = process.machine();
    this.memory = cluster.mutation().memory(machine);
    SimulatedThreads threads = process.threads();
    ControlPlane control = process.control();
    control.images().subscribe(this::imageChanged);

    this.peers = new PeerTraffic(process, threads);
    Settings settings = cluster.scenario().settings();
    LogDirectories locked =
        LogDirectories.lock(machine.disk(), cluster.scenario().logDirectories(), machine.id());
    // As a node does at this point, for the file that keeps Apache Kafka out.
    machine.disk().createDirectories(locked.paths().get(0).resolve(KraftTakeover.DIRECTORY));
    List<LogDirectory> directories =
        locked.open(Cluster.CLUSTER_ID, cluster.ids(), machine.clock());
    ActorSystem<Void> system = process.system();
    Controller controller = control.controller();
    this.replicas =
        LocalReplicas.start(
            system,
            new LocalReplicas.Parts(
                machine.id(),
                () -> settings,
                machine.clock(),
                machine.disk(),
                memory,
                cluster.mutation().earlyExpirationMs(),
                directories,
                locked.offline(),
                images,
                SimulatedThreads.EVENT_LOOPS,
                cluster.mutation().lease(control.session()),
                peers,
                controller,
                control.session()::brokerEpoch,
                cluster.random()::nextLong,
                cluster.mutation().replicaHost(),
                List.of(new KeyIndexExtension(Runtime.getRuntime().maxMemory()))));
    FrontEnd.Parts parts =
        new FrontEnd.Parts(threads, system, images, controller, replicas, memory);
    this.frontEnd = new FrontEnd(process, parts);
    cluster.mutation().started(process, replicas, memory);
    this.registration =
        new RegisterBroker(
            machine.id(),
            Cluster.CLUSTER_ID,
            cluster.ids().nextUuid(),
            List.of(new Endpoint(FrontEnd.LISTENER, "PLAINTEXT", "localhost", 9092)),
            cluster.mutation().rack(machine.id()),
            RegisteredLogDir.of(locked.paths(), directories, settings),
            locked.previousBrokerEpoch(directories),
            locked.clusterId().isEmpty(),
            directories.stream().anyMatch(LogDirectory::hadPartitions));
    if (cluster.scenario().tiered()) {
      BrokerTier.start(process, parts, frontEnd::sendToBroker);
    }
  }

  private void imageChanged(ClusterImage image) {
    if (!cluster.mutation().ignores(image, images.current(), machine.id())) {
      images.publish(image);
    }
  }

  /** Completes when the replicas have applied all that they get to see of a version. */
  CompletionStage<Done> following(long version) {
    return replicas.following(Math.min(version, images.current().version()));
  }

  CompletionStage<Done> stop() {
    return frontEnd.stop().thenCompose(unbound -> replicas.close());
  }

  Replicas replicas() {
    return replicas;
  }

  MemoryBudget memory() {
    return memory;
  }

  FrontEnd frontEnd() {
    return frontEnd;
  }

  PeerTraffic peers() {
    return peers;
  }

  RegisterBroker registration() {
    return registration;
  }

  void afterAction() {
    replicas.all().forEach(replica -> watched.add((ReplicaHandle) replica));
    watched.forEach(replica -> cluster.observer().look(machine.id(), replica));
    // So may one whose topic is deleted before it has begun to lead.
    DeletedTopicsImage deleted = DeletedTopicsImage.of(cluster.observer().image());
    watched.removeIf(replica ->
        replica.status().role() != Role.LEADER && !deleted.contains(replica.id().topicId()));
  }
}
