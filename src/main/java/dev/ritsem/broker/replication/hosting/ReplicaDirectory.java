package dev.ritsem.broker.replication.hosting;

import dev.ritsem.base.OffsetRange;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.concurrent.FairExecutor;
import dev.ritsem.base.concurrent.PrefixExecutor;
import dev.ritsem.base.limit.DirectoryThreads;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.log.Checkpointed;
import dev.ritsem.broker.log.ClosedLog;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.compaction.LogCompaction;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.config.LogSettings;
import dev.ritsem.broker.log.directory.Checkpoints;
import dev.ritsem.broker.log.directory.DiskReserve;
import dev.ritsem.broker.log.directory.LogDirectory;
import dev.ritsem.broker.log.directory.LogMove;
import dev.ritsem.broker.log.directory.PartitionDirectory;
import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.log.disk.IndependentOperations;
import dev.ritsem.broker.log.disk.LogIoException;
import dev.ritsem.broker.log.manifest.LogManifest;
import dev.ritsem.broker.log.manifest.OpenState;
import dev.ritsem.broker.log.manifest.StoredTopicId;
import dev.ritsem.broker.log.manifest.StoredTopicId.Checksum;
import dev.ritsem.broker.log.recovery.PartitionFiles;
import dev.ritsem.broker.log.repair.LogRepair;
import dev.ritsem.broker.replication.extension.ReplicaExtension;
import dev.ritsem.broker.replication.replica.FlushRounds;
import dev.ritsem.broker.replication.replica.LogHome;
import dev.ritsem.broker.replication.replica.ReplayThreads;
import dev.ritsem.broker.replication.replica.ReplicaHandle;
import dev.ritsem.broker.replication.replica.ReplicaState;
import dev.ritsem.broker.replication.replica.ReplicaState.Leader;
import dev.ritsem.wire.transport.BoundedLog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One log directory with its replicas. Opens up to {@code num.recovery.threads.per.data.dir} logs
 * at the same time. Once its disk has failed, nothing is written to it until the node restarts.
 */
final class ReplicaDirectory implements LogHome {
  private static final Logger logger = LoggerFactory.getLogger(ReplicaDirectory.class);

  private final LogDirectory directory;
  private final Disk disk;
  private final Clock clock;

  /**
   * Opens and reads, as many at a time as the directory has threads. The openings take turns with
   * the other work.
   */
  private final FairExecutor openers;

  private final PrefixExecutor openings;
  private final PrefixExecutor reads;

  private final DirectoryThreads threads;
  private final FlushRounds flushes = new FlushRounds();
  private final ReplayThreads replays = new ReplayThreads();
  private final DiskReserve reserve = new DiskReserve();
  private final BoundedLog deletions;

  private final TruncationCheckpoints truncations;
  private final DirectoryTrash trash;

  /** A failed open may have left files of these names that are not in {@link #found} yet. */
  private final Set<TopicPartition> uninspected = ConcurrentHashMap.newKeySet();

  /**
   * Directories of partitions that lay here when the node started or were made since, until they
   * are removed.
   */
  private final Map<TopicPartition, PartitionDirectory> found = new ConcurrentHashMap<>();

  private volatile boolean failed;

  /**
   * Whether another directory of the node was offline at the start; it may have the missing logs.
   */
  private final boolean othersOffline;

  /** The node's other directories that were usable at the start. */
  private final List<LogDirectory> others;

  /** Whether a directory of the node was empty at a start; its disk may not be mounted. */
  private final boolean anyAdded;

  /**
   * Replicas whose records no other broker has, until they are open: whether they may have had a
   * role that the journal lacks.
   */
  private final Map<TopicIdPartition, Boolean> onlyHere = new ConcurrentHashMap<>();

  /** The replicas that a reassignment is adding, and on whose records nothing relies yet. */
  private final Set<TopicIdPartition> arriving = ConcurrentHashMap.newKeySet();

  /** Replicas with files in another directory as well, and the path of those. */
  private final Map<TopicIdPartition, Path> duplicates = new ConcurrentHashMap<>();

  /** Whether the second log of such a replica is here. Nothing recovers or flushes it. */
  private volatile boolean hasUnopenedLog;

  /** Logs that this process has used, here or in another directory, until they are open again. */
  private final Map<TopicIdPartition, OpenState> reopening = new ConcurrentHashMap<>();

  /** Replicas that have failed here, until they are open again. */
  private final Set<TopicIdPartition> recovering = ConcurrentHashMap.newKeySet();

  /** Logs that have failed here, until they are open again. */
  private final Map<TopicIdPartition, Log> failedLogs = new ConcurrentHashMap<>();

  ReplicaDirectory(
      LogDirectory directory,
      Disk disk,
      Clock clock,
      DirectoryThreads threads,
      FairExecutor openers,
      List<LogDirectory> others,
      boolean othersOffline) {
    this.others = List.copyOf(others);
    this.othersOffline = othersOffline;
    this.directory = directory;
    this.anyAdded = findAdded().isPresent();
    this.disk = disk;
    this.clock = clock;
    this.deletions = new BoundedLog(LoggerFactory.getLogger("Retention"), clock);
    this.threads = threads;
    this.openers = openers;
    this.openings = new PrefixExecutor(openers.of("openings"));
    this.reads = new PrefixExecutor(openers.of("reads"));
    this.truncations = new TruncationCheckpoints(directory.checkpoints()::writeTruncations);
    this.trash = new DirectoryTrash(directory, found, openers.of(directory));
    directory.partitions().forEach(partition -> found.put(partition.partition(), partition));
  }

  Path path() {
    return directory.path();
  }

  String clusterId() {
    return directory.clusterId();
  }

  boolean hasFailed() {
    return failed;
  }

  boolean lacksOthers() {
    return othersOffline;
  }

  void fail() {
    failed = true;
  }

  /**
   * Probes the directory after a failed operation. Blocks.
   *
   * @throws LogIoException with the reason if it cannot
   */
  void probe() {
    try {
      directory.restoreIfEmptied();
      directory.probe();
    } catch (IOException e) {
      throw new LogIoException("write to", path(), e);
    }
  }

  /** See {@link LogDirectory#restoreIfEmptied}. Blocks. */
  int restoreIfEmptied() {
    return directory.restoreIfEmptied();
  }

  DirectoryTrash trash() {
    return trash;
  }

  /** The partitions that lie here. */
  Collection<PartitionDirectory> found() {
    return List.copyOf(found.values());
  }

  /** Whether files of this replica lie here. */
  boolean holds(TopicIdPartition id) {
    PartitionDirectory known = found.get(id.topicPartition());
    return known != null && known.belongsTo(id.topicId());
  }

  /**
   * Whether the files of this name have a topic id; those of a log that was never made have none.
   */
  boolean namesTopicOf(TopicIdPartition id) {
    PartitionDirectory known = found.get(id.topicPartition());
    return known != null && known.topicId().isPresent();
  }

  /** Whether files of this name lie here that have another topic id, or none. */
  boolean mayHoldOtherTopic(TopicIdPartition id) {
    PartitionDirectory known = found.get(id.topicPartition());
    return known != null && (known.topicId().isEmpty() || !known.belongsTo(id.topicId()));
  }

  /**
   * Whether files of this name lay here when the node started that say another topic id, but have
   * no checksum for it: what the replica has journaled decides whose they are.
   */
  boolean holdsUnconfirmed(TopicPartition partition) {
    PartitionDirectory known = found.get(partition);
    return known != null && known.isUnconfirmed();
  }

  /**
   * The state of a log that need not be opened now; null if it must be. One without files was never
   * used, unless a disk is missing.
   */
  @Nullable ClosedLog takeClosed(TopicIdPartition id) {
    if (failed || othersOffline || trash.contains(id)) {
      return null;
    }
    if (holds(id)) {
      ClosedLog closed = directory.takeClosed(id);
      return isOnItsWay(id.topicPartition()) || duplicates.containsKey(id) ? null : closed;
    }
    return !anyAdded
            && !found.containsKey(id.topicPartition())
            && Stream.concat(Stream.of(directory), others.stream())
                .noneMatch(one -> one.checkpoints().hasLost(id.topicPartition()))
        ? ClosedLog.unwritten(id)
        : null;
  }

  /** Whether the last stop has interrupted its move to another directory. */
  private boolean isOnItsWay(TopicPartition partition) {
    return others.stream().anyMatch(other -> other.interruptedMoves().contains(partition));
  }

  /**
   * The replica is deleted, so a later one of its partition must not inherit what is known of it.
   */
  void forget(TopicIdPartition id) {
    Log failedLog = failedLogs.get(id);
    if (failedLog != null) {
      failedLog.abandon();
    }
    forgetEarlierLog(id);
  }

  /**
   * Moves the files of a replica without an actor to the trash.
   *
   * @param log null if the replica has not opened one
   * @param isClean false if the replica has failed
   */
  void moveToTrash(TopicIdPartition id, @Nullable Log log, boolean isClean) {
    Log broken = isClean ? null : log == null ? failedLogs.get(id) : log;
    if (holds(id) && !failed) {
      OpenState state = lastState(id, log);
      trash.add(id, isClean && !recovering.contains(id) ? state : state.afterCrash(), broken);
      forgetEarlierLog(id);
    } else {
      trash.cancel(id);
      Optional.ofNullable(broken).ifPresent(Log::abandon);
      forget(id);
    }
  }

  private OpenState lastState(TopicIdPartition id, @Nullable Log log) {
    OpenState notOpenedSince = reopening.get(id);
    if (notOpenedSince != null) {
      return notOpenedSince;
    }
    // The checkpoints may be the only evidence of a loss.
    return log == null || log.hasUnjournaledLoss()
        ? directory.stateOfUnopened(id)
        : new OpenState(true, log.recoveryPoint(), log.logStartOffset(), log.highWatermark());
  }

  /** Must be called before a replica is opened that another directory holds, too. */
  void markDuplicate(TopicIdPartition id, ReplicaDirectory other) {
    duplicates.put(id, other.directory.pathOf(id.topicPartition()));
    other.hasUnopenedLog = true;
  }

  /** The log of an idle replica is opened next. */
  void reopens(ClosedLog log) {
    if (!log.isUnwritten()) {
      reopening.put(log.id(), log.openState());
    }
  }

  @Override
  public CompletionStage<Log> open(ReplicaHandle partition, ReplicaState decided) {
    return CompletableFuture.supplyAsync(
        () -> openNow(partition, decided), openings.of(partition.id().topic()));
  }

  /**
   * Must be called before a replica is opened again after a fault: its last records may be
   * incomplete, so the log is recovered as after a crash.
   *
   * @param failed the replica as it was; its actor has stopped
   */
  void recoverNext(ReplicaHandle failed) {
    Log log = failed.log();
    if (log != null) {
      failedLogs.put(failed.id(), log);
      reopening.put(
          failed.id(),
          new OpenState(false, log.recoveryPoint(), log.logStartOffset(), log.highWatermark()));
    }
    recovering.add(failed.id());
  }

  /** Whether the directory was empty when the node had data in others. */
  boolean wasAdded() {
    return anyAdded && directory.wasAdded();
  }

  /** A directory of the node that has the mark {@link LogDirectory#ADDED} now. Blocks. */
  private Optional<Path> findAdded() {
    return Stream.concat(Stream.of(directory), others.stream())
        .filter(LogDirectory::wasAdded)
        .map(LogDirectory::path)
        .findFirst();
  }

  /**
   * Must be called before a replica is opened whose records no other broker has.
   *
   * @param rolesLost whether it may have had roles that are not in the journal
   */
  void hasOnlyCopy(TopicIdPartition id, boolean rolesLost) {
    onlyHere.put(id, rolesLost);
  }

  /**
   * Must be called before a replica is opened that a reassignment is adding. The journal may
   * describe an earlier replica, which was moved away while the node was down.
   */
  void arrives(TopicIdPartition id) {
    arriving.add(id);
  }

  private Log openNow(ReplicaHandle partition, ReplicaState decided) {
    TopicIdPartition id = partition.id();
    LogConfig config = partition.status().config();
    if (failed) {
      throw new LogIoException("open a log in", path(), new IOException("the disk has failed"));
    }
    directory.restoreIfEmptied();
    trash.makeWayFor(id.topicPartition());
    inspectLeftFiles(id.topicPartition());
    if (trash.contains(id)) {
      takeFromTrash(id);
    }
    LogMove.keepOne(disk, id, directory, others, !othersOffline);
    requireOnlyLog(id);
    if (reopening.containsKey(id)) {
      noteReplacement(id);
    }
    boolean hadRole = decided.hadRole();
    PartitionDirectory before = found.get(id.topicPartition());
    // Without a role a replica never had records, so files that name no topic are not its own.
    if (before != null
        && (!holds(id) || (before.topicId().isEmpty() && !hadRole && hasRecords(before.path())))) {
      if (before.isUnconfirmed() && hadRole && hasRecords(before.path())) {
        LogIoException failure = unclear(before, id);
        // The next attempt must see what the operator has changed.
        noteLeftFiles(id.topicPartition(), failure);
        throw failure;
      }
      setAside(before);
    }
    requireNoMissingDisk(id, hadRole);
    Log failedLog = failedLogs.get(id);
    if (failedLog != null) {
      failedLog.prepareReopening();
      adoptSetAside(failedLog);
      failedLog.abandon();
    }
    OpenState used = reopening.get(id);
    OpenState last =
        used == null
            ? directory.stateOf(id.topicPartition(), decided.log().generation() > 0)
            : used;
    OpenState state = recovering.contains(id) ? last.afterCrash() : last;
    boolean beginsEmpty =
        arriving.contains(id) && !hasRecords(directory.pathOf(id.topicPartition()));
    // A failed log still knows the manifest that the journal has lost meanwhile.
    LogManifest manifest =
        decided.log().isLost() && failedLog != null
            ? failedLog.integrity().journaled()
            : decided.log();
    int leaderEpoch = decided.leaderEpoch().value();
    OpenState known =
        beginsEmpty
            ? OpenState.UNKNOWN.with(
                LogManifest.EMPTY.withGeneration(manifest.generation()), leaderEpoch)
            : state.with(manifest, leaderEpoch);
    boolean wasStray = failedLog == null && wasSetAside(id, manifest);
    Log log;
    try {
      log = Log.open(disk, directory.pathOf(id.topicPartition()), id, config, clock, known);
      extend(log, partition.extension());
    } catch (LogIoException e) {
      noteLeftFiles(id.topicPartition(), e);
      throw e;
    }
    if (arriving.contains(id)) {
      log.integrity().markLeftOver();
    }
    forgetEarlierLog(id);
    log.integrity().journaled(decided.log());
    adoptSetAside(log);

    if (!wasStray) {
      reportLosses(log, manifest, failedLog);
    }
    noteOwner(id);
    if (decided.role() instanceof Leader leader && !config.isMirror()) {
      // Mostly it leads in the same epoch again; then its owner has nothing to write on its loop.
      log.startEpoch(leader.leaderEpoch().value());
    }
    return log;
  }

  private void takeFromTrash(TopicIdPartition id) {
    if (holds(id) && namesTopicOf(id)) {
      // The log was copied anew while this one was missing.
      directory.trash().setAside(id);
      return;
    }
    Optional.ofNullable(found.get(id.topicPartition())).ifPresent(this::setAside);
    OpenState state = trash.takeOut(id);
    if (state != null) {
      reopening.put(id, state);
      noteOwner(id);
    }
  }

  private static void extend(Log log, @Nullable ReplicaExtension extension) {
    try {
      if (extension != null) {
        log.attach(extension.open(log));
      }
    } catch (IOException e) {
      log.abandon();
      throw new LogIoException("open the log in", log.directory(), e);
    }
  }

  /**
   * An old metadata image can still assign a replica that was moved away or deleted. A later topic
   * of its name may have left checkpoints and a directory since.
   */
  private boolean wasSetAside(TopicIdPartition id, LogManifest manifest) {
    return directory.hasSetAside(id, manifest)
        || (directory.hasStrayOf(id)
            && !directory.checkpoints().hasLost(id.topicPartition())
            && !isThere(directory.pathOf(id.topicPartition())));
  }

  /** Compares a log that was just opened with what the replica had before. */
  private static void reportLosses(Log log, LogManifest manifest, @Nullable Log failedLog) {
    TopicPartition partition = log.id().topicPartition();
    if (failedLog != null && failedLog.hasUnjournaledLoss()) {
      log.integrity().inheritLoss(failedLog.integrity());
    }
    if (failedLog != null && log.view().logEndOffset() < failedLog.integrity().confirmedEnd()) {
      // The leader may have committed records that this replica had confirmed and has now lost.
      log.integrity().doubtEnd();
    }
    // The entries of a deleted topic are gone too, and an old metadata image may still have it.
    if (manifest.isLost() && log.view().sizeInBytes() > 0) {
      logger.error(
          "{}: the replica journal has lost entries of this replica; verifying its log. It cannot lead or join the ISR until it has been compared with the other replicas",
          partition);
    }
    OffsetRange lost = log.integrity().lostEnd();
    if (lost != null) {
      logger.error(
          "{}: the log has lost offsets {}; this replica cannot lead or join the ISR until it has been compared with the other replicas",
          partition,
          lost);
    }
  }

  /** A backup of a deleted topic may have taken the place of the log while the node was running. */
  private void noteReplacement(TopicIdPartition id) {
    TopicPartition partition = id.topicPartition();
    Path path = directory.pathOf(partition);
    try {
      Optional<StoredTopicId> other = StoredTopicId.ofOtherTopic(disk, path, id.topicId());
      if (other.isPresent()) {
        found.put(partition, new PartitionDirectory(partition, path, other));
      }
    } catch (IOException e) {
      throw new LogIoException("inspect", path, e);
    }
  }

  private void forgetEarlierLog(TopicIdPartition id) {
    reopening.remove(id);
    recovering.remove(id);
    arriving.remove(id);
    failedLogs.remove(id);
  }

  /** Refuses to create an empty log in place of one that may be on a disk that is missing. */
  private void requireNoMissingDisk(TopicIdPartition id, boolean hadRole) {
    Path path = directory.pathOf(id.topicPartition());
    if (othersOffline && !holds(id) && hadRole && !reopening.containsKey(id)) {
      // An empty log in its place could be elected, and acknowledged records would be lost.
      throw new LogIoException(
          "find the log of", path, new IOException("it may be in a log directory that is offline"));
    }
    Boolean rolesLost = onlyHere.remove(id);
    Optional<Path> added =
        rolesLost != null && (hadRole || rolesLost) && !isThere(path)
            ? findAdded()
            : Optional.empty();
    if (added.isPresent()) {
      // An empty log would be served as if it had never had records.
      throw new LogIoException(
          "find the log of",
          path,
          new IOException(
              "no other broker has its records, and %s was found empty. If a disk is not mounted, mount it and restart the node. If the records are lost, delete %s in that directory"
                  .formatted(added.get(), LogDirectory.ADDED)));
    }
  }

  /**
   * After a start without one of the disks, a replica can have a log that lacks the newer records.
   */
  private void requireOnlyLog(TopicIdPartition id) {
    Path duplicate = duplicates.get(id);
    if (duplicate != null && isThere(duplicate)) {
      throw new LogIoException(
          "choose the log of",
          directory.pathOf(id.topicPartition()),
          new IOException(
              "%s is a log of the same replica. Nothing was removed. Move the one with the older files out of its log directory, and restart the node"
                  .formatted(duplicate)));
    }
    duplicates.remove(id);
  }

  /** Partitions that were on their way to this directory when the node stopped. */
  List<TopicPartition> interruptedMoves() {
    return directory.interruptedMoves();
  }

  /** Begins to move an open log from here. Blocks. */
  LogMove beginMove(Log log, ReplicaDirectory to) {
    return new LogMove(disk, log, directory, to.directory);
  }

  /**
   * Ends the move of a closed log. Blocks.
   *
   * @return whether the log lies in the other directory now; false if it is still here
   * @throws LogIoException if the log must not be opened before the node starts again
   */
  boolean completeMove(LogMove move, ReplicaDirectory to) {
    TopicIdPartition id = move.log().id();
    try {
      to.trash.makeWayFor(id.topicPartition());
      move.complete();
    } catch (LogIoException e) {
      if (isThere(directory.pathOf(id.topicPartition()))) {
        logger.warn(
            "{}: cannot be moved to {}; it remains in its current directory", id, to.path(), e);
        move.abandon();
        return false;
      }
      if (!move.isInPlace()) {
        Path copy = move.setCopyAside();
        logger.error(
            "{}: the log vanished during its move, and will be replicated again. If no other broker has its records, stop the node and rename the copy in {} to the partition's name",
            id,
            copy,
            e);
        return false;
      }
      logger.warn("{}: the move to {} is completed when the log is opened", id, to.path(), e);
    }
    to.reopening.put(id, move.state());
    found.remove(id.topicPartition());
    // What lay there at the start is gone, and the moved log must not be set aside in its place.
    to.found.remove(id.topicPartition());
    return true;
  }

  /** Files belong to this replica for sure once its log is open. They stay if its actor fails. */
  private void noteOwner(TopicIdPartition id) {
    found.put(
        id.topicPartition(),
        new PartitionDirectory(
            id.topicPartition(),
            directory.pathOf(id.topicPartition()),
            Optional.of(new StoredTopicId(id.topicId(), Checksum.CONFIRMED))));
  }

  /** The replica had a role here before, so the files may be its own log. */
  private static LogIoException unclear(PartitionDirectory stray, TopicIdPartition id) {
    return new LogIoException(
        "identify the topic of the files in",
        stray.path(),
        new IOException(
            ("partition.metadata has no checksum and contains a topic id other than %s."
                    + " Nothing was removed. If the records belong to this topic, delete"
                    + " partition.metadata; if not, move the directory out of the log directory."
                    + " Then restart the broker")
                .formatted(id.topicId())));
  }

  /** Sets the files of a stray partition aside, on another thread. */
  CompletionStage<Void> setAsideLater(PartitionDirectory stray) {
    return CompletableFuture.runAsync(() -> setAside(stray), openers.of(directory));
  }

  /** Once per directory: by then another topic of the same name may live in its place. */
  private void setAside(PartitionDirectory stray) {
    synchronized (found) {
      if (stray.equals(found.get(stray.partition()))) {
        rename(stray);
        // Also if an earlier attempt has failed just after the rename.
        directory.checkpoints().forget(stray.partition());
        found.remove(stray.partition());
      }
    }
  }

  private void rename(PartitionDirectory stray) {
    if (isThere(stray.path())) {
      TopicId topicId = stray.topicId().map(StoredTopicId::id).orElse(TopicId.ZERO);
      Path aside = directory.setAside(new TopicIdPartition(topicId, stray.partition()));
      logger.warn(
          "{}: the cluster metadata assigns no replica of topic id {} to this broker;"
              + " set aside as {}. It will be deleted after {}; to keep its records, move it"
              + " out of the log directory",
          stray.path(),
          topicId,
          aside.getFileName(),
          LogSettings.STRAY_RETENTION_MS.name());
    }
  }

  /** A log that could not be created has files without records. */
  private boolean hasRecords(Path path) {
    return !PartitionFiles.segmentSizes(disk, path).isEmpty();
  }

  private boolean isThere(Path path) {
    try {
      return disk.exists(path);
    } catch (IOException e) {
      throw new LogIoException("look for", path, e);
    }
  }

  @Override
  public CompletionStage<Void> checkpointTruncation(Log log) {
    adoptSetAside(log);
    return truncations.write(log);
  }

  /** Lets the records that were set aside expire like other stray partitions. */
  private void adoptSetAside(Log log) {
    log.integrity().takeAsideDirectories().forEach(directory::adoptStray);
  }

  @Override
  public CompletionStage<Void> repair(Log log, LogRepair repair) {
    repair.run(log);
    reopening.put(
        log.id(),
        new OpenState(true, log.recoveryPoint(), log.logStartOffset(), log.highWatermark()));
    // A log that the repair has made short lowers its checkpoints when it is open again.
    if (log.hasUnjournaledLoss()) {
      adoptSetAside(log);
      return CompletableFuture.completedStage(null);
    }
    return checkpointTruncation(log);
  }

  @Override
  public long cleanedUpTo(Log log) {
    return directory.checkpoints().cleanedUpTo(log.id().topicPartition());
  }

  @Override
  public void checkpointCleaned(LogCompaction cleaning, long cleanedUpToOffset) {
    if (!failed) {
      directory.checkpoints().writeCleaned(cleaning, cleanedUpToOffset);
    }
  }

  @Override
  public Executor reads(String topic) {
    return reads.of(topic);
  }

  @Override
  public BoundedLog deletions() {
    return deletions;
  }

  @Override
  public DiskReserve reserve() {
    return reserve;
  }

  @Override
  public DirectoryThreads threads() {
    return threads;
  }

  @Override
  public FlushRounds flushes() {
    return flushes;
  }

  @Override
  public ReplayThreads replays() {
    return replays;
  }

  @Override
  public void delete(Log log) {
    try {
      directory.delete(log);
      // A log of a newer topic may be moved into its place.
      found.remove(log.id().topicPartition());
    } catch (LogIoException e) {
      noteLeftFiles(log.id().topicPartition(), e);
      throw e;
    }
  }

  /** A new topic of the same name must delete these files first. */
  private void noteLeftFiles(TopicPartition partition, LogIoException failure) {
    uninspected.add(partition);
    try {
      inspectLeftFiles(partition);
    } catch (LogIoException e) {
      failure.addSuppressed(e);
    }
  }

  private void inspectLeftFiles(TopicPartition partition) {
    if (uninspected.contains(partition)) {
      directory.partitions().stream()
          .filter(one -> one.partition().equals(partition))
          .forEach(one -> found.put(partition, one));
      uninspected.remove(partition);
    }
  }

  /**
   * Removes the files of deleted partitions and segments after their delay, and those of stray
   * partitions after the given time. Blocks.
   */
  void removeDeleted(Collection<Log> logs, long strayRetentionMs) {
    if (!failed) {
      IndependentOperations removals = new IndependentOperations();
      removals.attempt(trash::retry);
      removals.attempt(directory::removeDeleted);
      removals.attempt(() -> directory.settleAbandonedCopies(others));
      removals.attempt(() -> directory.removeStrays(strayRetentionMs));
      logs.forEach(log -> removals.attempt(log::removeDeletedFiles));
      removals.reportFailure();
    }
  }

  /**
   * A topic that promises to remove records within a time must not keep them in spare copies.
   *
   * @param complete replicas that have all committed records, so that no spare is the last copy
   */
  void removeSpares(Stream<ReplicaHandle> complete) {
    if (!failed) {
      IndependentOperations removals = new IndependentOperations();
      complete.forEach(replica ->
          removals.attempt(() ->
              directory.removeSpares(replica.id(), replica.status().config().removalLagMs())));
      removals.reportFailure();
    }
  }

  /** The replicas with their offsets. One whose log could not be opened keeps those that it had. */
  List<Checkpointed> checkpointed(List<ReplicaHandle> replicas) {
    List<Checkpointed> logs = new ArrayList<>();
    for (ReplicaHandle replica : replicas) {
      Checkpointed log = replica.checkpointed();
      if (log != null) {
        logs.add(log);
      } else if (holds(replica.id())) {
        logs.add(directory.checkpoints().last(replica.id()));
      }
    }
    trash.arriving().forEach(id -> logs.add(directory.checkpoints().last(id)));
    return logs;
  }

  /** Writes the checkpoint files. Blocks. */
  void write(Checkpoint checkpoint, Checkpoints.AllLogs logs) {
    if (!failed) {
      switch (checkpoint) {
        case HIGH_WATERMARKS -> directory.checkpoints().writeHighWatermarks(logs);
        case RECOVERY_POINTS -> directory.checkpoints().writeRecoveryPoints(logs);
        case LOG_START_OFFSETS -> directory.checkpoints().writeLogStartOffsets(logs);
      }
    }
  }

  /** The checkpoint files of a directory. */
  enum Checkpoint {
    HIGH_WATERMARKS,
    RECOVERY_POINTS,
    LOG_START_OFFSETS
  }

  /**
   * Ends the use of the directory. Blocks.
   *
   * @param replicas those of this directory
   * @param allClosed whether all their logs were closed cleanly; otherwise the next start checks
   *     them
   */
  void close(List<ReplicaHandle> replicas, boolean allClosed, long brokerEpoch) {
    boolean isTrashSettled = !failed && trash.finish();
    List<Checkpointed> logs = checkpointed(replicas);
    // The controller may not know of the loss yet, and trusts a broker after a clean shutdown.
    boolean anyShort =
        logs.stream().anyMatch(one -> one instanceof Log log && log.integrity().isShort());
    if (allClosed && isTrashSettled && !anyShort && !hasUnopenedLog) {
      directory.closeCleanly(logs, brokerEpoch);
    } else {
      directory.close();
    }
  }
}
