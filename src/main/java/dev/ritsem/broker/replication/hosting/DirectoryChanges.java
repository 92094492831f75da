package dev.ritsem.broker.replication.hosting;

import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.ActorContext;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.broker.replication.hosting.ReplicaSupervisor.CopyInPlace;
import dev.ritsem.broker.replication.hosting.ReplicaSupervisor.CopyReady;
import dev.ritsem.broker.replication.replica.ReplicaEntity;
import dev.ritsem.broker.replication.replica.ReplicaHandle;
import dev.ritsem.broker.replication.replica.ReplicaRegistry;
import dev.ritsem.broker.supervision.Supervised;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replicas that change their log directory (KIP-113). {@link ReplicaMoves} copies them while they
 * are in use; then each is closed, its copy takes its place, and it is opened again. Used on the
 * supervisor's thread only.
 */
final class DirectoryChanges {
  private static final Logger logger = LoggerFactory.getLogger(DirectoryChanges.class);

  private final ActorContext<ReplicaSupervisor.Command> supervisor;
  private final LogDirectoryPlacement placement;
  private final ReplicaRegistry registry;
  private final OfflineReplicas offline;
  private final Executor blockingIo;
  private final ActorRef<ReplicaMoves.Command> moves;

  /** Replicas that are closed, or being closed, while their copies take their place. */
  private final Map<TopicPartition, CopyReady> switching = new HashMap<>();

  DirectoryChanges(
      ActorContext<ReplicaSupervisor.Command> supervisor,
      LogDirectoryPlacement placement,
      ReplicaRegistry registry,
      OfflineReplicas offline,
      ReplicaMoves.Parts parts) {
    this.supervisor = supervisor;
    this.placement = placement;
    this.registry = registry;
    this.offline = offline;
    this.blockingIo = parts.blockingIo();
    this.moves = Supervised.child(supervisor, ReplicaMoves.create(parts), "moves");
  }

  /** Whether the replica must not be started, because it is opened again soon. */
  boolean contains(TopicPartition partition) {
    return switching.containsKey(partition);
  }

  boolean isEmpty() {
    return switching.isEmpty();
  }

  /** Moves that the last stop of the node has interrupted begin again. */
  void continueInterrupted() {
    for (ReplicaDirectory directory : placement.directories()) {
      directory
          .interruptedMoves()
          .forEach(partition -> begin(partition, directory.path().toAbsolutePath()));
    }
  }

  /** Begins a move that a client requests, unless it answers another code than NONE. */
  ErrorCode request(TopicPartition partition, Path directory) {
    ReplicaDirectory to = placement.find(directory);
    return to != null && placement.isCordoned(to)
        ? ErrorCode.INVALID_REPLICA_ASSIGNMENT
        : begin(partition, directory);
  }

  private ErrorCode begin(TopicPartition partition, Path directory) {
    ReplicaDirectory to = placement.find(directory);
    if (to == null) {
      return ErrorCode.LOG_DIR_NOT_FOUND;
    }
    if (placement.isAnyOffline()) {
      return ErrorCode.KAFKA_STORAGE_ERROR;
    }
    ReplicaHandle replica = registry.find(partition);
    if (replica == null || replica.isOpening()) {
      placement.want(partition, to);
      return ErrorCode.REPLICA_NOT_AVAILABLE;
    }
    if (offline.contains(replica.id())) {
      return ErrorCode.KAFKA_STORAGE_ERROR;
    }
    if (replica.isMovingTo(to)) {
      // Clients repeat the request, also while the finished copy takes the replica's place.
      return ErrorCode.NONE;
    }
    replica.movesTo(replica.home() == to ? null : to);
    moves.tell(
        replica.home() == to
            ? new ReplicaMoves.Cancel(partition)
            : new ReplicaMoves.Move(replica, to));
    return ErrorCode.NONE;
  }

  /**
   * The copy has almost everything: closes the replica.
   *
   * @param replica the running replica of that partition, or null
   */
  void close(CopyReady copy, @Nullable ReplicaEntityRef replica, ReplicaEntity.Close close) {
    TopicIdPartition id = copy.partition().id();
    if (offline.contains(id)) {
      copy.files().abandonFailedLog();
      return;
    }
    if (replica == null || replica.partition() != copy.partition()) {
      copy.files().abandon();
      return;
    }
    if (isOutdated(copy)) {
      copy.files().abandon();
      moves.tell(new ReplicaMoves.Move(copy.partition(), copy.to()));
      return;
    }
    switching.put(id.topicPartition(), copy);
    replica.tell(close);
  }

  /**
   * A replica has stopped.
   *
   * @param clean whether its log was closed in order
   * @return whether its copy takes its place now
   */
  boolean stopped(ReplicaHandle partition, boolean clean) {
    CopyReady copy = switching.get(partition.id().topicPartition());
    if (copy == null || copy.partition() != partition) {
      return false;
    }
    if (!clean) {
      switching.remove(partition.id().topicPartition());
      copy.files().abandonFailedLog();
      return false;
    }
    ReplicaDirectory from = (ReplicaDirectory) partition.home();
    supervisor.pipeToSelf(
        CompletableFuture.supplyAsync(() -> complete(copy, from), blockingIo),
        (moved, fault) -> new CopyInPlace(copy, Boolean.TRUE.equals(moved), fault));
    return true;
  }

  /** Whether a repair has changed the files, and opened the log again, since the copy began. */
  private static boolean isOutdated(CopyReady copy) {
    return copy.files().log() != copy.partition().log();
  }

  /** Blocks; returns whether the replica has moved. */
  private static boolean complete(CopyReady copy, ReplicaDirectory from) {
    if (isOutdated(copy)) {
      logger.warn(
          "{}: repaired just before its move to {} was complete; request the move again",
          copy.partition().id(),
          copy.to().path());
      copy.files().abandon();
      return false;
    }
    return from.completeMove(copy.files(), copy.to());
  }

  /** The replica to open again, in its new directory or, after a fault, in the old one; or null. */
  @Nullable ReplicaHandle ended(CopyInPlace result) {
    CopyReady copy = result.copy();
    TopicIdPartition id = copy.partition().id();
    switching.remove(id.topicPartition());
    if (result.fault() != null && copy.files().isInPlace()) {
      // The disk does not even tell whether the original is left.
      offline.add(List.of(id));
      offline.explain(copy.partition(), "the move to another directory failed", result.fault());
      return null;
    }
    if (result.fault() != null) {
      logger.warn("{}: cannot be moved to {}", id, copy.to().path(), result.fault());
    } else if (result.moved()) {
      placement.moved(id, copy.to());
      logger.info("{}: moved to {}", id, copy.to().path());
    }
    return offline.contains(id) ? null : copy.partition().movedTo(placement.place(id));
  }
}
