package dev.ritsem.broker.replication.hosting;

import akka.Done;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.LeadershipLease;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.concurrent.FairExecutor;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.limit.DirectoryThreads;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.config.LogSettings;
import dev.ritsem.broker.log.directory.LogDirectory;
import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.metadata.broker.BrokersImage;
import dev.ritsem.broker.metadata.controller.Controller;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.replication.BrokerTopicMetrics;
import dev.ritsem.broker.replication.Partition;
import dev.ritsem.broker.replication.RepairMetrics;
import dev.ritsem.broker.replication.Replicas;
import dev.ritsem.broker.replication.ReplicationSettings;
import dev.ritsem.broker.replication.dispatch.ActorDispatchers;
import dev.ritsem.broker.replication.extension.ReplicaExtension;
import dev.ritsem.broker.replication.fetch.FollowerFetchTarget;
import dev.ritsem.broker.replication.fetch.FollowerFetchTargets;
import dev.ritsem.broker.replication.fetch.PeerLinks;
import dev.ritsem.broker.replication.healing.RequestedVerifications;
import dev.ritsem.broker.replication.journal.LocalJournalSetup;
import dev.ritsem.broker.replication.replica.IsrProposals;
import dev.ritsem.broker.replication.replica.IsrWatch;
import dev.ritsem.broker.replication.replica.ReplicaEntity;
import dev.ritsem.broker.replication.replica.ReplicaHandle;
import dev.ritsem.broker.replication.replica.ReplicaListener;
import dev.ritsem.broker.replication.replica.ReplicaRegistry;
import dev.ritsem.broker.replication.replica.UndeliveredRequests;
import dev.ritsem.broker.replication.role.IsrCandidates;
import dev.ritsem.broker.replication.role.IsrRules;
import dev.ritsem.broker.replication.role.LeaderRole;
import dev.ritsem.broker.supervision.SupervisionTree;
import dev.ritsem.wire.calls.VerificationStatus;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The replicas of a running node. */
public final class LocalReplicas implements Replicas {
  /** The part of the memory budget that bounds the fetches which no partition has accepted. */
  private static final int UNCONFIRMED_PART = 16;

  private final ActorSystem<?> system;
  private final ReplicaRegistry registry;
  private final MemoryBudget memory;
  private final ImagePublisher images;
  private final Semaphore unconfirmedFetches;
  private final ActorRef<ReplicaSupervisor.Command> supervisor;
  private final ActorRef<RequestedVerifications.Command> verifications;
  private final CompletableFuture<Done> ready;
  private final List<ReplicaDirectory> directories;
  private final List<Path> offlineDirectories;
  private final List<FreeSpaceWatch> space;
  private final Executor blockingIo;
  private final DirectoryThreads anyDirectory;
  private final CompletableFuture<Done> closed = new CompletableFuture<>();
  private final ImagePublisher.Subscription subscription;

  private LocalReplicas(
      ActorSystem<?> system,
      ReplicaRegistry registry,
      ActorRef<ReplicaSupervisor.Command> supervisor,
      ActorRef<IsrProposals.Command> proposals,
      ActorRef<RequestedVerifications.Command> verifications,
      CompletableFuture<Done> ready,
      List<ReplicaDirectory> directories,
      Parts parts,
      Executor blockingIo) {
    this.system = system;
    this.memory = parts.memory();
    this.images = parts.images();
    long places = memory.limit() / UNCONFIRMED_PART / FollowerFetchTargets.FETCH_BYTES;
    this.unconfirmedFetches = new Semaphore((int) Math.min(places, Integer.MAX_VALUE));
    this.blockingIo = blockingIo;
    this.anyDirectory = newShare(parts);
    this.space =
        directories.stream()
            .map(one ->
                new FreeSpaceWatch(
                    one,
                    parts.disk(),
                    parts.settings(),
                    new TrashSpace(one, images::current, parts.controller())))
            .toList();
    space.forEach(FreeSpaceWatch::measure);
    this.registry = registry;
    this.supervisor = supervisor;
    this.verifications = verifications;
    this.ready = ready;
    this.directories = directories;
    this.offlineDirectories = parts.offlineDirectories();
    this.subscription =
        images.subscribe(image -> {
          supervisor.tell(new ReplicaSupervisor.ImageChanged(images::current));
          proposals.tell(new IsrProposals.ControllerKnown(image.controllerEpoch()));
        });
  }

  /**
   * The parts of a node that its replicas need.
   *
   * @param self this broker
   * @param settings the node's settings as they are now
   * @param disk on which the directories lie
   * @param earlyExpirationMs see {@link dev.ritsem.broker.log.config.LogConfig#earlyExpirationMs}
   * @param directories open and locked; closed by {@link Replicas#close}
   * @param offlineDirectories directories that were unusable when the node started
   * @param images the metadata images, which assign replicas to this broker
   * @param eventLoops how many loops the system's {@link
   *     dev.ritsem.broker.replication.dispatch.EventLoopsSetup} has; replicas are spread over them
   * @param lease required to acknowledge, to read, and to remove stray replicas
   * @param links to the brokers whose partitions are followed here
   * @param controller decides on proposed ISRs
   * @param brokerEpoch of this broker's registration in its present life; -1 before that. While the
   *     image has another one, this broker does not become leader
   * @param salts unpredictable numbers, for compaction and for the digests by which replicas are
   *     compared
   * @param host where the replicas' actors live
   * @param extensions a replica gets the first one that applies to its topic
   */
  public record Parts(
      BrokerId self,
      Supplier<Settings> settings,
      Clock clock,
      Disk disk,
      MemoryBudget memory,
      long earlyExpirationMs,
      List<LogDirectory> directories,
      List<Path> offlineDirectories,
      ImagePublisher images,
      int eventLoops,
      LeadershipLease lease,
      PeerLinks links,
      Controller controller,
      LongSupplier brokerEpoch,
      LongSupplier salts,
      ReplicaHost host,
      List<ReplicaExtension> extensions) {
    public Parts {
      directories = List.copyOf(directories);
      offlineDirectories = List.copyOf(offlineDirectories);
    }
  }

  /**
   * Starts following the images. The system must have been started with {@link
   * ActorDispatchers#config}, {@link
   * dev.ritsem.broker.replication.replica.ReplicaEventSerializer#config}, an {@link
   * dev.ritsem.broker.replication.dispatch.EventLoopsSetup} and the plugins {@code ritsem.journal}
   * and {@code ritsem.snapshots}.
   */
  public static Replicas start(ActorSystem<?> system, Parts parts) {
    return start(system, parts, system.dispatchers().lookup(ActorDispatchers.blockingIo()));
  }

  /** The same, with an executor for all work on files. */
  public static Replicas start(ActorSystem<?> system, Parts parts, Executor blockingIo) {
    ReplicaRegistry registry = new ReplicaRegistry();
    CompletableFuture<Done> ready = new CompletableFuture<>();
    UndeliveredRequests.listen(system);
    LocalJournalSetup.repairsOf(system)
        .reportTo(() -> registry.repairMetrics().journalRepaired(parts.clock().nowMs()));
    ActorRef<IsrProposals.Command> proposals =
        SupervisionTree.of(system)
            .spawn(
                IsrProposals.create(parts.controller(), parts.self(), parts.brokerEpoch()),
                "isr-proposals");
    IsrWatch isrWatch = new IsrWatch(proposals);
    parts.lease().onLapse(isrWatch::checkNow);
    LogDirectoryPlacement placement = placement(parts, blockingIo);
    ActorRef<ReplicaSupervisor.Command> supervisor =
        SupervisionTree.of(system)
            .spawn(
                ReplicaSupervisor.create(
                    new ReplicaSupervisor.Parts(
                        parts.self(),
                        parts.settings(),
                        placement,
                        registry,
                        parts.memory(),
                        parts.earlyExpirationMs(),
                        parts.host(),
                        parts.extensions(),
                        parts.brokerEpoch(),
                        parts.lease(),
                        parts.controller(),
                        listener -> node(parts, isrWatch, blockingIo, listener),
                        parts.salts(),
                        blockingIo,
                        parts.eventLoops(),
                        ready)),
                "replicas");
    return new LocalReplicas(
        system,
        registry,
        supervisor,
        proposals,
        SupervisionTree.of(system)
            .spawn(
                RequestedVerifications.create(
                    registry,
                    parts.images()::current,
                    parts.clock(),
                    blockingIo,
                    request -> supervisor.tell(new ReplicaSupervisor.CompareReplicas(request))),
                "verifications"),
        ready,
        placement.directories(),
        parts,
        blockingIo);
  }

  private static ReplicaEntity.Node node(
      Parts parts, IsrWatch isrWatch, Executor blockingIo, ReplicaListener listener) {
    Settings settings = parts.settings().get();
    return new ReplicaEntity.Node(
        new LeaderRole.Node(
            parts.self(),
            parts.clock(),
            parts.lease(),
            IsrRules.of(settings.get(ReplicationSettings.LAG_TIME_MAX_MS)),
            IsrCandidates.in(parts.images()::current),
            parts.brokerEpoch()),
        isrWatch,
        parts.links(),
        settings.get(ReplicationSettings.FETCH_BYTES_MAX),
        blockingIo,
        listener);
  }

  private static ReplicaDirectory home(LogDirectory directory, Parts parts, Executor blockingIo) {
    Settings settings = parts.settings().get();
    List<LogDirectory> others =
        parts.directories().stream().filter(one -> one != directory).toList();
    boolean othersOffline = !parts.offlineDirectories().isEmpty();
    DirectoryThreads threads = newShare(parts);
    return new ReplicaDirectory(
        directory,
        parts.disk(),
        parts.clock(),
        threads,
        FairExecutor.inOrder(
            threads.of(blockingIo), settings.get(LogSettings.RECOVERY_THREADS_PER_DATA_DIR)),
        others,
        othersOffline);
  }

  private static DirectoryThreads newShare(Parts parts) {
    return parts.directories().size() + parts.offlineDirectories().size() > 1
        ? new DirectoryThreads(parts.settings().get().get(ReplicationSettings.BACKGROUND_THREADS))
        : DirectoryThreads.ALL;
  }

  private static LogDirectoryPlacement placement(Parts parts, Executor blockingIo) {
    List<ReplicaDirectory> homes =
        parts.directories().stream().map(directory -> home(directory, parts, blockingIo)).toList();
    return new LogDirectoryPlacement(
        parts.self(), homes, path -> LogSettings.isCordoned(parts.settings().get(), path));
  }

  @Override
  public @Nullable Partition find(TopicPartition topicPartition) {
    return registry.find(topicPartition);
  }

  @Override
  public @Nullable Partition find(TopicId topicId, int partition) {
    return registry.find(topicId, partition);
  }

  @Override
  public FollowerFetchTargets followerFetchTargets() {
    return new FollowerFetchTargets() {
      @Override
      public @Nullable FollowerFetchTarget find(TopicId topicId, int partition) {
        ReplicaHandle found = registry.find(topicId, partition);
        return found == null ? null : found.fetchTarget();
      }

      @Override
      public boolean reserveUnconfirmed() {
        return unconfirmedFetches.tryAcquire();
      }

      @Override
      public void releaseUnconfirmed() {
        unconfirmedFetches.release();
      }

      @Override
      public void memoryReported(BrokerId follower, boolean isShort) {
        memory.followerIsShort(follower, isShort);
      }

      @Override
      public void disconnected(BrokerId follower) {
        if (BrokersImage.of(images.current()).find(follower) == null) {
          // The ID may be invented. A real follower repeats its report.
          memory.followerIsShort(follower, false);
        }
        memory.followerIsAway(follower);
      }
    };
  }

  @Override
  public Collection<? extends Partition> all() {
    return registry.all();
  }

  @Override
  public long historyBytes() {
    return registry.metricsBytes() + LocalJournalSetup.indexBytesOf(system);
  }

  @Override
  public BrokerTopicMetrics metrics() {
    return registry.metricsOfAllTopics();
  }

  @Override
  public RepairMetrics repairMetrics() {
    return registry.repairMetrics();
  }

  @Override
  public CompletionStage<VerificationStatus> verify(@Nullable String topic, boolean start) {
    CompletableFuture<VerificationStatus> reply = new CompletableFuture<>();
    verifications.tell(new RequestedVerifications.Request(topic, start, reply));
    return reply;
  }

  @Override
  public boolean isOffline(Path logDirectory) {
    return offlineDirectories.contains(logDirectory)
        || directories.stream().anyMatch(one -> one.path().equals(logDirectory) && one.hasFailed());
  }

  @Override
  public DirectoryThreads threadsOfAnyDirectory() {
    return anyDirectory;
  }

  @Override
  public void measureFreeSpace() {
    space.forEach(one -> one.measureOn(blockingIo));
  }

  @Override
  public List<Path> fullDirectories() {
    return space.stream().filter(FreeSpaceWatch::isFull).map(FreeSpaceWatch::path).toList();
  }

  @Override
  public Collection<TopicPartition> withoutFiles(Path logDirectory) {
    return registry.all().stream()
        .filter(one -> one.isUnwritten() || one.isOpening())
        .filter(one -> one.home() instanceof ReplicaDirectory at && at.path().equals(logDirectory))
        .map(one -> one.id().topicPartition())
        .toList();
  }

  @Override
  public CompletionStage<ErrorCode> move(TopicPartition partition, Path logDirectory) {
    CompletableFuture<ErrorCode> reply = new CompletableFuture<>();
    supervisor.tell(new ReplicaSupervisor.MoveReplica(partition, logDirectory, reply));
    return reply;
  }

  @Override
  public CompletionStage<Done> ready() {
    return ready.copy();
  }

  @Override
  public CompletionStage<Done> following(long imageVersion) {
    CompletableFuture<Done> done = new CompletableFuture<>();
    supervisor.tell(new ReplicaSupervisor.AwaitImage(imageVersion, done));
    return done;
  }

  @Override
  public CompletionStage<Done> close() {
    subscription.cancel();
    verifications.tell(new RequestedVerifications.Close());
    supervisor.tell(new ReplicaSupervisor.Shutdown(closed));
    return closed.copy();
  }

  @Override
  public void abandon() {
    registry.all().stream()
        .map(ReplicaHandle::log)
        .filter(Objects::nonNull)
        .filter(Log::isOpen)
        .forEach(Log::abandon);
  }
}
