package dev.ritsem.simulation;

import akka.actor.typed.ActorSystem;
import dev.ritsem.config.Settings;
import dev.ritsem.log.LogRead;
import dev.ritsem.log.LogView;
import dev.ritsem.log.directory.LogDirectories;
import dev.ritsem.log.directory.LogDirectory;
import dev.ritsem.log.disk.LogIoException;
import dev.ritsem.metadata.broker.BrokerRequest.RegisterBroker;
import dev.ritsem.metadata.broker.Endpoint;
import dev.ritsem.metadata.broker.RegisteredLogDir;
import dev.ritsem.metadata.controller.Controller;
import dev.ritsem.metadata.image.ImagePublisher;
import dev.ritsem.metadata.topic.PartitionRegistration;
import dev.ritsem.metadata.topic.TopicsImage;
import dev.ritsem.model.ErrorCode;
import dev.ritsem.model.Sources;
import dev.ritsem.model.TopicIdPartition;
import dev.ritsem.model.TransactionEnd;
import dev.ritsem.model.WireException;
import dev.ritsem.record.BatchValidator;
import dev.ritsem.record.Origin;
import dev.ritsem.record.RecordBatch;
import dev.ritsem.record.ValidatedBatches;
import dev.ritsem.replication.Partition;
import dev.ritsem.replication.PartitionHandle;
import dev.ritsem.replication.PartitionRead;
import dev.ritsem.replication.PartitionView;
import dev.ritsem.replication.Replicas;
import dev.ritsem.replication.Role;
import dev.ritsem.replication.hosting.LocalReplicas;
import dev.ritsem.replication.hosting.ReplicaHost;
import dev.ritsem.replication.role.AppendRequest;
import dev.ritsem.replication.role.AppendResult;
import dev.ritsem.replication.role.VerificationGuard;
import dev.ritsem.server.handler.ColdReads;
import dev.ritsem.tier.TieredStorage;
import dev.ritsem.tier.TieredStorageOnExecutors;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The data plane of a broker process: the product's log directories and {@link LocalReplicas},
 * assembled as in {@code NodeAssembly}, with the few lines of the request handlers that clients
 * need.
 */
final class SimulatedBroker implements BrokerService {
  /** Also has the replicas' journal and the image file. */
  static final Path FIRST_DIRECTORY = Path.of("/data");

  private static final int ACKS_TIMEOUT_MS = 1_000;
  private static final int FETCH_BYTES_MAX = 700;

  private final BrokerProcess process;
  private final Cluster cluster;
  private final Machine machine;
  private final ExecutorService blockingIo;
  private final PeerTraffic peers;
  private final Replicas replicas;
  private final RegisterBroker registration;

  /** Reports to the observer. They wait, because an actor would catch a violation. */
  private final Deque<Runnable> reports = new ArrayDeque<>();

  /** A leader that a reassignment has removed may still commit records before it stops. */
  private final Set<PartitionHandle> watched = new LinkedHashSet<>();

  SimulatedBroker(BrokerProcess process, ImagePublisher images) {
    this.process = process;
    this.cluster = process.cluster();
    this.machine = process.machine();
    SimulatedThreads threads = new SimulatedThreads(machine, cluster.random());
    this.blockingIo = threads.blockingPool();
    this.peers = new PeerTraffic(process, threads);
    Settings settings = cluster.scenario().settings();
    LogDirectories locked =
        LogDirectories.lock(machine.disk(), cluster.scenario().logDirectories(), machine.id());
    List<LogDirectory> directories =
        locked.open(Cluster.CLUSTER_ID, cluster.ids(), machine.clock());
    ActorSystem<Void> system =
        SimulatedActorSystem.start(machine, threads, FIRST_DIRECTORY.resolve("ritsem-decisions"));
    Controller controller = new ControllerProcess(cluster, machine, images);
    this.replicas =
        LocalReplicas.start(
            system,
            new LocalReplicas.Parts(
                machine.id(),
                () -> settings,
                machine.clock(),
                machine.disk(),
                directories,
                locked.offline(),
                images,
                SimulatedThreads.EVENT_LOOPS,
                cluster.sabotage().lease(process.session()),
                peers,
                controller,
                process.session()::brokerEpoch,
                ReplicaHost.spawned()));
    this.registration =
        new RegisterBroker(
            machine.id(),
            Cluster.CLUSTER_ID,
            cluster.ids().nextUuid(),
            List.of(new Endpoint("PLAINTEXT", "PLAINTEXT", "", 9092)),
            null,
            RegisteredLogDir.of(locked.paths(), directories, settings),
            locked.previousBrokerEpoch(directories),
            locked.clusterId().isEmpty());
    if (cluster.scenario().tiered()) {
      startTier(threads, images, controller);
    }
  }

  private void startTier(SimulatedThreads threads, ImagePublisher images, Controller controller) {
    TieredStorageOnExecutors.of(
            new TieredStorage.Parts(
                machine.id(),
                NonBlockingReplicas.of(replicas),
                images,
                controller,
                new RemoteObjects(cluster.tier(), machine),
                new RemoteMetadata(cluster.tier(), machine, cluster.random()),
                cluster.scenario()::settings,
                Sources.of(machine.clock(), cluster.random())),
            threads.timer(),
            threads.blockingPool())
        .start();
  }

  Replicas replicas() {
    return replicas;
  }

  PeerTraffic peers() {
    return peers;
  }

  RegisterBroker registration() {
    return registration;
  }

  void afterAction() {
    replicas.all().forEach(replica -> watched.add((PartitionHandle) replica));
    watched.forEach(replica -> cluster.observer().look(machine.id(), replica));
    watched.removeIf(replica -> replica.status().role() != Role.LEADER);
    while (!reports.isEmpty()) {
      reports.removeFirst().run();
    }
  }

  @Override
  public @Nullable PartitionRegistration locate(TopicIdPartition partition) {
    return TopicsImage.of(process.image()).partition(partition.topicPartition());
  }

  private @Nullable Partition find(TopicIdPartition partition) {
    return replicas.find(partition.topicId(), partition.partition());
  }

  @Override
  public void produce(TopicIdPartition partition, ByteBuffer batch, Consumer<AppendResult> answer) {
    Partition replica = find(partition);
    if (replica == null) {
      answer.accept(AppendResults.refused(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, -1));
      return;
    }
    try {
      RecordBatch header = RecordBatch.at(batch, batch.position());
      replica.checkAppendable(header);
      ValidatedBatches valid =
          BatchValidator.validate(
              batch, replica.view().config().batchRules(), machine.clock().nowMs(), Origin.CLIENT);
      append(
          replica,
          new AppendRequest(
              valid,
              AppendRequest.ACKS_ALL,
              ACKS_TIMEOUT_MS,
              AppendRequest.ANY_EPOCH,
              header.isTransactional() ? verified(replica, header) : null,
              (short) 0),
          answer);
    } catch (WireException refused) {
      answer.accept(AppendResults.refused(refused.error(), replica.view().leaderEpoch()));
    }
  }

  /**
   * The coordinator agrees at once; the producer epoch fences a batch that comes after its marker.
   */
  private static @Nullable VerificationGuard verified(Partition replica, RecordBatch batch) {
    VerificationGuard guard =
        replica.verificationGuard(
            batch.producerId(), batch.producerEpoch(), batch.baseSequence(), /* adds= */ true);
    if (guard != null && guard.await(verdict -> {})) {
      guard.settle(ErrorCode.NONE);
    }
    return guard;
  }

  @Override
  public void endTransaction(
      TopicIdPartition partition, TransactionEnd end, Consumer<AppendResult> answer) {
    Partition replica = find(partition);
    if (replica == null) {
      answer.accept(AppendResults.refused(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, -1));
    } else {
      append(
          replica,
          AppendRequest.ending(
              end, machine.clock().nowMs(), ACKS_TIMEOUT_MS, AppendRequest.ANY_EPOCH),
          answer);
    }
  }

  private void append(Partition replica, AppendRequest request, Consumer<AppendResult> answer) {
    replica.append(
        cluster.sabotage().appends(replica, request),
        result -> {
          if (result.isStored()) {
            served(replica.id(), result.currentLeaderEpoch());
          }
          answer.accept(result);
        });
  }

  @Override
  public void fetch(
      TopicIdPartition partition, long offset, boolean readCommitted, Consumer<Fetched> answer) {
    Partition replica = find(partition);
    if (replica == null) {
      answer.accept(Fetched.refused(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, -1, -1));
      return;
    }
    ColdReads cold = new ColdReads(blockingIo, task -> machine.afterMs(0, task));
    cold.addIfCold(replica, offset, FETCH_BYTES_MAX);
    cold.then(() -> answer.accept(read(partition, replica.view(), offset, readCommitted)));
  }

  private Fetched read(
      TopicIdPartition partition, PartitionView view, long offset, boolean readCommitted) {
    LogView known = view.log();
    long logStartOffset = known == null ? -1 : known.logStartOffset();
    try {
      LogView log = view.leaderLog(PartitionRead.NO_EPOCH);
      served(partition, view.leaderEpoch());
      reports.add(() -> cluster.observer().offered(partition, view.leaderEpoch(), logStartOffset));
      LogRead read =
          log.read(
              offset,
              FETCH_BYTES_MAX,
              true,
              readCommitted ? log.lastStableOffset() : cluster.sabotage().readableEnd(log));
      try {
        return new Fetched(
            ErrorCode.NONE,
            view.leaderEpoch(),
            logStartOffset,
            read.records().toByteBuffer(),
            readCommitted && !read.isEmpty()
                ? log.abortedTransactions(offset, read.upToOffset())
                : List.of());
      } finally {
        read.records().release();
      }
    } catch (WireException refused) {
      return Fetched.refused(refused.error(), view.leaderEpoch(), logStartOffset);
    } catch (IOException | LogIoException e) {
      return Fetched.refused(ErrorCode.KAFKA_STORAGE_ERROR, view.leaderEpoch(), logStartOffset);
    }
  }

  @Override
  public void deleteRecords(
      TopicIdPartition partition, long beforeOffset, Consumer<Deleted> answer) {
    Partition replica = find(partition);
    if (replica == null) {
      answer.accept(new Deleted(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, -1));
      return;
    }
    replica
        .deleteRecords(cluster.sabotage().deletesBefore(beforeOffset))
        .thenAccept(
            result -> answer.accept(new Deleted(result.error(), replica.view().leaderEpoch())));
  }

  private void served(TopicIdPartition partition, int leaderEpoch) {
    reports.add(
        () ->
            cluster
                .observer()
                .served(
                    partition,
                    machine.id(),
                    leaderEpoch,
                    cluster.scheduler().nowMs(),
                    machine.stoodStillUntilMs(Simulation.LONG_PAUSE_MS)));
  }
}
