package dev.ritsem.broker.replication.hosting;

import akka.Done;
import akka.actor.CoordinatedShutdown;
import akka.actor.DeadLetterSuppression;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.eventstream.EventStream;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.LeadershipLease;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.file.FileFaults;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.limit.TokenBucket;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.log.config.LogSettings;
import dev.ritsem.broker.log.directory.LogMove;
import dev.ritsem.broker.metadata.controller.Controller;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.topic.DeletedTopicsImage;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import dev.ritsem.broker.replication.extension.ReplicaExtension;
import dev.ritsem.broker.replication.healing.ReplicaComparisons;
import dev.ritsem.broker.replication.healing.RequestedVerifications;
import dev.ritsem.broker.replication.healing.SelfHealing;
import dev.ritsem.broker.replication.hosting.DirectoryProbes.Fault;
import dev.ritsem.broker.replication.journal.LocalJournalSetup;
import dev.ritsem.broker.replication.replica.IdleRoles;
import dev.ritsem.broker.replication.replica.IdleState;
import dev.ritsem.broker.replication.replica.LogOwner;
import dev.ritsem.broker.replication.replica.LogOwnerCommand;
import dev.ritsem.broker.replication.replica.ReplicaEntity;
import dev.ritsem.broker.replication.replica.ReplicaHandle;
import dev.ritsem.broker.replication.replica.ReplicaListener;
import dev.ritsem.broker.replication.replica.ReplicaPhase;
import dev.ritsem.broker.replication.replica.ReplicaRegistry;
import dev.ritsem.broker.supervision.Supervised;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The parent of this broker's replicas, which get their roles from {@link ReplicaAssigner}. Takes
 * the replicas of a failed log directory offline, triggers periodic work, and stops all replicas in
 * order.
 */
final class ReplicaSupervisor extends AbstractBehavior<ReplicaSupervisor.Command> {

  sealed interface Command {}

  /** The cluster's metadata have changed. Several changes may be followed at once. */
  record ImageChanged(Supplier<ClusterImage> newest) implements Command {}

  /** Complete when all replicas have the roles of an image of at least this version. */
  record AwaitImage(long version, CompletableFuture<Done> done) implements Command {}

  /** From a replica: its actor has started. */
  record ReplicaStarted(ReplicaHandle partition, ActorRef<ReplicaEntity.Command> actor)
      implements Command {}

  /** From a replica: its log is closed or deleted, and it waits for its passivation. */
  record ReplicaEnded(ReplicaHandle partition) implements Command {}

  /** From a replica: it has applied its oldest open assignment, or skipped it for the next. */
  record ReplicaSettled(ReplicaHandle partition, boolean skipped) implements Command {}

  /** From a replica: it is offline until it is opened again. */
  record ReplicaFailed(ReplicaHandle partition, String what, @Nullable Throwable fault)
      implements Command {}

  /** From a replica: its log has become suspect, or has ceased to be. */
  record IntegrityChanged(ReplicaHandle partition) implements Command {}

  /** From {@link RequestedVerifications}. */
  record CompareReplicas(ReplicaComparisons.Request request)
      implements Command, DeadLetterSuppression {}

  /** From {@link Reopenings}: failed replicas can be tried again. */
  record ReopeningDue() implements Command {}

  /** From an {@link IdleState}: something needs its log. */
  record ReplicaNeeded(ReplicaHandle partition) implements Command {}

  /** From the owner of a log that was to be closed because it was not used. */
  record ReplicaStaysInUse(ReplicaHandle partition) implements Command {}

  /** From {@link LogDirectoryMaintenance}: an operation on a directory's own files has failed. */
  record DirectoryFaulted(ReplicaDirectory directory, String what, Throwable fault)
      implements Command {}

  /**
   * From {@link OfflineReplicas}: a directory was tried after these faults.
   *
   * @param broken why it cannot be used; null if it can
   */
  record DirectoryProbed(ReplicaDirectory directory, List<Fault> faults, @Nullable Throwable broken)
      implements Command {}

  /**
   * Move a replica to another log directory (KIP-113). A partition without a replica here gets it
   * there later.
   *
   * @param reply whether the move has begun, or why not
   */
  record MoveReplica(TopicPartition partition, Path directory, CompletableFuture<ErrorCode> reply)
      implements Command {}

  /** From {@link ReplicaMoves}: the copy lacks only the newest records. */
  record CopyReady(ReplicaHandle partition, LogMove files, ReplicaDirectory to)
      implements Command {}

  /** From {@link DirectoryChanges}: the copy has taken the place of the replica, or has not. */
  record CopyInPlace(CopyReady copy, boolean moved, @Nullable Throwable fault) implements Command {}

  /** Stop everything; complete when that is done. */
  record Shutdown(CompletableFuture<Done> done) implements Command {}

  private record ReplicaClosed(LogOwner.Closed closed) implements Command {}

  private record ReplicaStopped(ReplicaHandle partition) implements Command {}

  private record MaintenanceDue(LogOwnerCommand.Maintenance task) implements Command {}

  /**
   * @param unused the replicas whose logs were found unused before the round
   */
  private record MaintenanceEnded(LogOwnerCommand.Maintenance task, List<ReplicaEntityRef> unused)
      implements Command, DeadLetterSuppression {}

  /**
   * The parts that it needs.
   *
   * @param brokerEpoch of this broker's registration since it started; -1 before that
   * @param lease while it is held the image is up to date, so that files may be deleted
   * @param controller gets reports of offline replicas
   * @param replicas makes what all replicas share, given the listener for their reports
   */
  record Parts(
      BrokerId self,
      Supplier<Settings> settings,
      LogDirectoryPlacement placement,
      ReplicaRegistry registry,
      MemoryBudget memory,
      long earlyExpirationMs,
      ReplicaHost host,
      List<ReplicaExtension> extensions,
      LongSupplier brokerEpoch,
      LeadershipLease lease,
      Controller controller,
      Function<ReplicaListener, ReplicaEntity.Node> replicas,
      LongSupplier salts,
      Executor blockingIo,
      int eventLoops,
      CompletableFuture<Done> ready) {}

  private final Parts parts;
  private final TimerScheduler<Command> timers;
  private final ActorRef<LogOwner.Closed> closed;
  private final ReplicaEntities replicas;
  private final IdleReplicas idle;
  private final MaintenanceRounds rounds;
  private final SettlingReplicas settling = new SettlingReplicas();
  private final OfflineReplicas offline;
  private final DirectoryChanges directoryChanges;
  private final Reopenings reopenings;
  private final ReplicaAssigner assigner;
  private final WakingReplicas waking;
  private final SelfHealing healing;
  private final Set<ReplicaHandle> closedCleanly = new HashSet<>();
  private final List<ActorRef<LogDirectoryMaintenance.Command>> directoryMaintenance;
  private final AtomicReference<ClusterImage> image = new AtomicReference<>(ClusterImage.EMPTY);

  /** Later than {@link Parts#ready} if the first images are older than some files. */
  private final CompletableFuture<Done> allOpened = new CompletableFuture<>();

  /** The {@link SettlingReplicas#mark} of the changes that belong to the start of the node. */
  private long startMark;

  private @Nullable CompletableFuture<Done> shutdown;
  private boolean closingDirectories;
  private boolean isFirstDropDue = true;

  private ReplicaSupervisor(
      ActorContext<Command> context, TimerScheduler<Command> timers, Parts parts) {
    super(context);
    this.timers = timers;
    this.parts = parts;
    this.rounds = new MaintenanceRounds(context.getSystem().dispatchers(), parts.eventLoops());
    parts.memory().logsAreOpening(true);

    Settings settings = parts.settings().get();
    every(
        settings.get(LogSettings.RETENTION_CHECK_INTERVAL_MS),
        new MaintenanceDue(LogOwnerCommand.Maintenance.RETENTION));
    every(
        settings.get(LogSettings.FLUSH_SCHEDULER_INTERVAL_MS),
        new MaintenanceDue(LogOwnerCommand.Maintenance.FLUSH));
    every(
        settings.get(LogSettings.PRODUCER_ID_EXPIRATION_CHECK_INTERVAL_MS),
        new MaintenanceDue(LogOwnerCommand.Maintenance.PRODUCER_EXPIRATION));
    ReplicaEntity.Node node = parts.replicas().apply(new SupervisorReports(context.getSelf()));
    this.closed = context.messageAdapter(LogOwner.Closed.class, ReplicaClosed::new);
    this.replicas = new ReplicaEntities(context, parts, node, closed);
    this.healing =
        new SelfHealing(
            context,
            new SelfHealing.Parts(
                parts.self(),
                parts.brokerEpoch(),
                parts.settings(),
                image::get,
                parts.registry(),
                node.links(),
                parts.controller(),
                node.leading().clock(),
                parts.salts(),
                parts.blockingIo()));
    this.directoryMaintenance = maintainDirectories(node.leading().clock());
    this.offline =
        new OfflineReplicas(
            context,
            parts.self(),
            parts.blockingIo(),
            Supervised.child(
                context,
                OfflineReplicaReporter.create(
                    parts.controller(), parts.self(), parts.brokerEpoch()),
                "offline-replicas"));
    this.directoryChanges =
        new DirectoryChanges(
            context,
            parts.placement(),
            parts.registry(),
            offline,
            new ReplicaMoves.Parts(
                parts.settings(), node.leading().clock(), parts.blockingIo(), context.getSelf()));
    this.reopenings = new Reopenings(timers, node.leading().clock());
    this.idle =
        new IdleReplicas(
            new IdleRoles(node, this::after),
            parts.placement(),
            parts.registry(),
            node.leading().clock(),
            node.listener()::needed);
    this.assigner =
        new ReplicaAssigner(
            parts, replicas, idle, settling, offline, directoryChanges, reopenings, healing);
    this.waking = new WakingReplicas(parts.host().wakingMax(), settling, assigner::startIdle);
  }

  /** Each directory has its own actors, so that a hung disk stops no work of the others. */
  private List<ActorRef<LogDirectoryMaintenance.Command>> maintainDirectories(Clock clock) {
    List<ReplicaDirectory> directories = parts.placement().directories();
    TokenBucket compactions = new TokenBucket(Duration.ZERO);
    List<ActorRef<LogDirectoryMaintenance.Command>> all = new ArrayList<>();
    for (ReplicaDirectory directory : directories) {
      all.add(
          Supervised.child(
              getContext(),
              LogDirectoryMaintenance.create(
                  new LogDirectoryMaintenance.Parts(
                      parts.self(),
                      parts.settings(),
                      image::get,
                      directory,
                      directories.size(),
                      compactions,
                      parts.registry(),
                      clock,
                      parts.salts(),
                      parts.blockingIo(),
                      allOpened,
                      parts.brokerEpoch(),
                      getContext().getSelf())),
              "directory-" + all.size()));
    }
    return all;
  }

  /** A failure restarts the node: only a start finds out what state the logs are in. */
  static Behavior<Command> create(Parts parts) {
    return Behaviors.setup(
        context -> Behaviors.withTimers(timers -> new ReplicaSupervisor(context, timers, parts)));
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(ImageChanged.class, this::onImageChanged)
        .onMessage(AwaitImage.class, this::onAwaitImage)
        .onMessage(ReplicaStarted.class, this::onReplicaStarted)
        .onMessage(ReplicaEnded.class, this::onReplicaEnded)
        .onMessage(ReplicaSettled.class, this::onReplicaSettled)
        .onMessage(ReplicaFailed.class, this::onReplicaFailed)
        .onMessage(IntegrityChanged.class, this::onIntegrityChanged)
        .onMessage(CompareReplicas.class, this::onCompareReplicas)
        .onMessage(ReopeningDue.class, message -> onReopeningDue())
        .onMessage(ReplicaNeeded.class, this::onReplicaNeeded)
        .onMessage(ReplicaStaysInUse.class, this::onReplicaStaysInUse)
        .onMessage(DirectoryFaulted.class, this::onDirectoryFaulted)
        .onMessage(DirectoryProbed.class, this::onDirectoryProbed)
        .onMessage(ReplicaClosed.class, this::onReplicaClosed)
        .onMessage(ReplicaStopped.class, this::onReplicaStopped)
        .onMessage(MaintenanceDue.class, this::onMaintenanceDue)
        .onMessage(MaintenanceEnded.class, this::onMaintenanceEnded)
        .onMessage(MoveReplica.class, this::onMoveReplica)
        .onMessage(CopyReady.class, this::onCopyReady)
        .onMessage(CopyInPlace.class, this::onCopyInPlace)
        .onMessage(Shutdown.class, this::onShutdown)
        .onSignal(PostStop.class, signal -> onPostStop())
        .build();
  }

  private Behavior<Command> onImageChanged(ImageChanged changed) {
    ClusterImage newest = changed.newest().get();
    if (shutdown == null && newest.version() > assigner.version()) {
      boolean isStarting = !assigner.isNewerThanFiles();
      image.set(newest);
      assigner.follow(newest);
      offline.follow(newest);
      assigner.removeStrayReplicasOnce();
      if (isStarting) {
        startMark = settling.mark();
      }
      settling.assigned(newest.version());
      completeWhenSettled();
      if (assigner.hasManyDeletions()) {
        dropDeletedTopics();
      }
    }
    return this;
  }

  private Behavior<Command> onReplicaStarted(ReplicaStarted message) {
    getContext().watchWith(message.actor(), new ReplicaStopped(message.partition()));
    return this;
  }

  private Behavior<Command> onReplicaEnded(ReplicaEnded message) {
    replicas.passivate(message.partition());
    return this;
  }

  private Behavior<Command> onAwaitImage(AwaitImage request) {
    settling.await(request);
    completeWhenSettled();
    return this;
  }

  private Behavior<Command> onReplicaSettled(ReplicaSettled settled) {
    removeStrayReplicasOnce();
    settling.settled(
        settled.partition(),
        settled.skipped(),
        () -> {
          if (shutdown == null) {
            assigner.followAgain(settled.partition().id());
          }
        });
    if (!settled.partition().isOpening()) {
      offline.settled(settled.partition().id());
    }
    completeWhenSettled();
    return this;
  }

  private void removeStrayReplicasOnce() {
    if (shutdown == null) {
      assigner.removeStrayReplicasOnce();
    }
  }

  private void completeWhenSettled() {
    if (shutdown == null) {
      assigner.reconfigureNext();
    }
    if (settling.hasApplied(startMark) && assigner.version() > 0) {
      parts.ready().complete(Done.getInstance());
      if (!allOpened.isDone() && assigner.hasAllLogs()) {
        parts.memory().logsAreOpening(false);
        allOpened.complete(Done.getInstance());
        directoryChanges.continueInterrupted();
      }
    }
    dropOnceAfterStart();
    settling.completeRequests();
    wakeNext();
  }

  /** A journal that was opened has indexed the entries of deleted topics again. */
  private void dropOnceAfterStart() {
    if (isFirstDropDue && shutdown == null && allOpened.isDone() && assigner.hasSetStraysAside()) {
      isFirstDropDue = false;
      if (LocalJournalSetup.indexBytesOf(getContext().getSystem()) > 0) {
        dropDeletedTopics();
      }
    }
  }

  private void wakeNext() {
    if (shutdown == null) {
      waking.startNext();
    }
  }

  private Behavior<Command> onReplicaFailed(ReplicaFailed failed) {
    settling.remove(failed.partition());
    completeWhenSettled();
    boolean hosted = replicas.find(failed.partition().id()) != null;
    if (hosted) {
      offline.add(List.of(failed.partition().id()));
    }
    endClosing(failed.partition());
    // All replicas lack file handles or memory together, so the first one speaks for them.
    if (reopenings.isEmpty() || !FileFaults.isPassing(failed.fault())) {
      offline.explain(failed.partition(), failed.what(), failed.fault());
    }
    if (hosted && shutdown == null) {
      reopenings.add(failed.partition());
    }
    return this;
  }

  private Behavior<Command> onIntegrityChanged(IntegrityChanged changed) {
    healing.check(changed.partition().id());
    return this;
  }

  private Behavior<Command> onCompareReplicas(CompareReplicas message) {
    healing.comparer().compare(message.request());
    return this;
  }

  private Behavior<Command> onReplicaNeeded(ReplicaNeeded needed) {
    waking.add(needed.partition());
    wakeNext();
    return this;
  }

  private Behavior<Command> onReplicaStaysInUse(ReplicaStaysInUse message) {
    endClosing(message.partition());
    return this;
  }

  /** If the log of a replica was being closed, that is over: it follows the metadata again. */
  private void endClosing(ReplicaHandle partition) {
    if (idle.isClosing(partition.id().topicPartition())) {
      List<Command> waited = idle.closed(partition);
      if (shutdown == null && !systemEnds()) {
        assigner.followAgain(partition.id());
        if (TopicsImage.of(currentImage()).find(partition.id().topicId()) == null) {
          assigner.followAgain(partition.id().topicPartition());
        }
      }
      waited.forEach(getContext().getSelf()::tell);
    }
  }

  private Behavior<Command> onReopeningDue() {

    for (ReplicaHandle partition : reopenings.begin(offline::awaitsSuccessor)) {
      ReplicaEntityRef replica = replicas.find(partition.id());
      if (replica != null && replica.partition() == partition) {
        reopenings.closes(partition);
        replica.tell(new ReplicaEntity.Close(ErrorCode.KAFKA_STORAGE_ERROR, closed));
      } else if (replica == null && offline.contains(partition.id())) {
        // Its actor has stopped by itself, because it could not use the journal.
        openAgain(partition);
      }
    }
    return this;
  }

  private void openAgain(ReplicaHandle partition) {
    offline.reopened(partition.id());
    if (!replicas.isDeleting(partition.id().topicPartition())) {
      assigner.reopenAfterFault(partition);
    }
  }

  private Behavior<Command> onDirectoryFaulted(DirectoryFaulted faulted) {
    offline.suspect(faulted.directory(), faulted.what(), faulted.fault());
    return this;
  }

  private Behavior<Command> onDirectoryProbed(DirectoryProbed probed) {
    if (probed.broken() != null) {
      takeOffline(probed.directory());
    }
    offline.probed(probed);
    return this;
  }

  /** A disk that cannot be written is not used for its other partitions either. */
  private void takeOffline(ReplicaDirectory directory) {
    directory.fail();
    List<ReplicaEntityRef> here =
        replicas.assigned().stream().filter(one -> one.partition().home() == directory).toList();
    for (ReplicaEntityRef replica : here) {
      settling.remove(replica.partition());
      replica.tell(new ReplicaEntity.GoOffline("The log directory has failed"));
    }
    offline.add(here.stream().map(replica -> replica.partition().id()).toList());
    here.forEach(replica -> endClosing(replica.partition()));
    offline.add(idle.fail(directory));
    getContext()
        .getSystem()
        .eventStream()
        .tell(
            new EventStream.Publish<>(
                new LogDirectoryFailed(directory.path(), parts.placement().allHaveFailed())));
    completeWhenSettled();
  }

  private Behavior<Command> onReplicaClosed(ReplicaClosed closed) {
    if (closed.closed().clean()) {
      closedCleanly.add(closed.closed().partition());
    }
    return this;
  }

  private Behavior<Command> onReplicaStopped(ReplicaStopped stopped) {
    ReplicaHandle partition = stopped.partition();
    TopicIdPartition id = partition.id();
    if (replicas.stopped(partition)) {
      afterDeletion(partition);
    } else if (partition.phase() == ReplicaPhase.IDLE
        && idle.isClosing(id.topicPartition())
        && !offline.contains(id)) {
      afterIdling(partition);
    } else {
      afterClosing(partition);
    }
    wakeNext();
    closeDirectoriesWhenAllAreGone();
    return this;
  }

  private void afterDeletion(ReplicaHandle partition) {
    ReplicaDirectory directory = (ReplicaDirectory) partition.home();
    boolean isClean = closedCleanly.remove(partition);
    if (directory.trash().expects(partition.id())) {
      directory.moveToTrash(partition.id(), partition.log(), isClean);
      partition.logDeleted();
    } else {
      directory.forget(partition.id());
    }
    if (shutdown == null) {
      assigner.deletionEnded(partition.id().topicPartition());
      if (assigner.hasManyDeletions()) {
        dropDeletedTopics();
      }
    }
  }

  private void afterIdling(ReplicaHandle partition) {
    endClosing(partition);
    if (shutdown != null) {
      partition.goOffline(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    }
  }

  /** The replica has stopped for a move, a reopening or the shutdown, or else it has failed. */
  private void afterClosing(ReplicaHandle partition) {
    boolean moves = directoryChanges.stopped(partition, closedCleanly.contains(partition));
    boolean opensAgain =
        reopenings.stopped(partition)
            || (!moves && idle.isClosing(partition.id().topicPartition()));
    idle.closed(partition).forEach(getContext().getSelf()::tell);
    if (shutdown == null && !systemEnds()) {
      if (opensAgain) {
        openAgain(partition);
      } else if (!moves) {
        afterUnexpectedStop(partition);
      }
    }
    settling.remove(partition);
    completeWhenSettled();
  }

  private void afterUnexpectedStop(ReplicaHandle partition) {
    partition.goOffline(ErrorCode.KAFKA_STORAGE_ERROR);
    offline.add(List.of(partition.id()));
    if (!reopenings.isWaiting(partition)) {
      offline.explain(partition, "the replica has stopped", null);
      reopenings.add(partition);
    }
    assigner.followAgain(partition.id().topicPartition());
  }

  /** Replicas stop before this actor gets {@link Shutdown}. */
  private boolean systemEnds() {
    return parts.host().isShutOut(getContext().getSystem())
        || CoordinatedShutdown.get(getContext().getSystem()).getShutdownReason().isPresent();
  }

  private Behavior<Command> onMoveReplica(MoveReplica request) {
    ReplicaHandle replica = parts.registry().find(request.partition());
    if (replica != null && idle.defer(request.partition(), request)) {
      return this;
    }
    IdleState idleState = replica == null || shutdown != null ? null : replica.idle();
    if (idleState == null) {
      request.reply().complete(directoryChanges.request(request.partition(), request.directory()));
    } else {
      getContext().pipeToSelf(idleState.whenOpen(), (done, fault) -> request);
    }
    return this;
  }

  private Behavior<Command> onCopyReady(CopyReady copy) {
    TopicIdPartition id = copy.partition().id();
    // Only a cancelled move can meet a log that is being closed because it was not used.
    boolean continues = shutdown == null && !idle.isClosing(id.topicPartition());
    ReplicaEntityRef replica = continues ? replicas.find(id) : null;
    directoryChanges.close(
        copy, replica, new ReplicaEntity.Close(ErrorCode.NOT_LEADER_OR_FOLLOWER, closed));
    return this;
  }

  private Behavior<Command> onCopyInPlace(CopyInPlace result) {
    ReplicaHandle moved = directoryChanges.ended(result);
    if (moved != null && shutdown == null) {
      assigner.reopen(moved);
    }
    closeDirectoriesWhenAllAreGone();
    return this;
  }

  private Behavior<Command> onMaintenanceDue(MaintenanceDue due) {
    removeStrayReplicasOnce();
    LogOwnerCommand.Maintenance task = due.task();
    if (task == LogOwnerCommand.Maintenance.FLUSH) {
      // It must not be late, and touches no file on an event loop.
      replicas.assigned().forEach(replica -> replica.partition().maintain(task));
    } else if (!rounds.defer(task)) {
      List<ReplicaEntityRef> unused = replicas.assigned().stream().filter(idle::isUnused).toList();
      getContext()
          .pipeToSelf(
              rounds.begin(task, replicas.assigned()),
              (nothing, fault) -> new MaintenanceEnded(task, unused));
    }
    return this;
  }

  private Behavior<Command> onMaintenanceEnded(MaintenanceEnded ended) {
    if (shutdown != null) {
      return this;
    }
    if (ended.task() == LogOwnerCommand.Maintenance.RETENTION) {
      SettledDeletions.report(parts, currentImage());
      idle.startExpired();
      idle.closeUnused(
          ended.unused().stream()
              .filter(replica -> replicas.find(replica.partition().id()) == replica));
      dropDeletedTopics();
    }
    return rounds.ended(ended.task()) ? onMaintenanceDue(new MaintenanceDue(ended.task())) : this;
  }

  private void dropDeletedTopics() {
    if (assigner.takeDeletions()) {
      // A topic that is deleted before the journal acts still has its replicas.
      ClusterImage assigned = currentImage();
      Set<TopicId> withLogs = new HashSet<>(replicas.deletingTopics());
      withLogs.addAll(assigner.sparedTopics());
      parts.registry().all().forEach(replica -> withLogs.add(replica.id().topicId()));
      ReplicaEntity.dropDeletedTopics(
          getContext().getSystem(),
          topic ->
              withLogs.contains(topic)
                  || DeletedTopicsImage.findUnpurged(assigned, topic) != null
                  || DeletedTopicsImage.findUnpurged(currentImage(), topic) != null);
    }
  }

  /** Any thread. */
  private ClusterImage currentImage() {
    return Objects.requireNonNull(image.get());
  }

  private Behavior<Command> onShutdown(Shutdown request) {
    if (shutdown != null) {
      // A second request waits for the same end.
      return this;
    }
    shutdown = request.done();
    settling.abandon();
    healing.stop();
    timers.cancelAll();

    replicas.abandonStarts();
    idle.close();
    for (ReplicaEntityRef replica : replicas.assigned()) {
      replica.tell(new ReplicaEntity.Close(ErrorCode.NOT_LEADER_OR_FOLLOWER, closed));
    }
    closeDirectoriesWhenAllAreGone();
    return this;
  }

  private void closeDirectoriesWhenAllAreGone() {
    CompletableFuture<Done> done = shutdown;
    if (done != null && !closingDirectories && replicas.isEmpty() && directoryChanges.isEmpty()) {
      closingDirectories = true;
      Callbacks.onComplete(
          CompletableFuture.allOf(
              directoryMaintenance.stream().map(this::close).toArray(CompletableFuture<?>[]::new)),
          (closed, fault) -> {
            if (fault == null) {
              done.complete(Done.getInstance());
            } else {
              done.completeExceptionally(CompletionCause.of(fault));
            }
          });
    }
  }

  private CompletableFuture<Done> close(ActorRef<LogDirectoryMaintenance.Command> directory) {
    CompletableFuture<Done> closed = new CompletableFuture<>();
    getContext().unwatch(directory);
    directory.tell(new LogDirectoryMaintenance.Close(closedCleanly, closed));
    return closed;
  }

  /** Idle followers have no actor that would end with the system. */
  private Behavior<Command> onPostStop() {
    idle.close();
    return this;
  }

  /** On any thread. */
  private void after(Duration delay, Runnable task) {
    ActorSystem<Void> system = getContext().getSystem();
    var _ = system.scheduler().scheduleOnce(delay, task, system.executionContext());
  }

  private void every(long intervalMs, Command command) {
    // Kafka's way to say "never" is the largest number.
    if (intervalMs < Duration.ofDays(365).toMillis()) {
      timers.startTimerWithFixedDelay(command, Duration.ofMillis(intervalMs));
    }
  }
}
